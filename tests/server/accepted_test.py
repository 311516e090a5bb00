"""Sends unusual requests that a single Qdrant accepts, over REST and gRPC."""

import math
import pathlib
import shutil

import pytest
from client_test import QdrantClient, grpc, m, messages
from server_support import Server, wait_until

VECTORS = m.VectorParams(size=2, distance="Cosine")


def connect(server, **options):
    return QdrantClient(server.host, port=server.port, grpc_port=server.grpc_port, check_compatibility=False,
                        timeout=120, **options)


def with_both_apis(folder, check):
    with Server(folder) as server:
        for prefer_grpc in (False, True):
            client = connect(server, prefer_grpc=prefer_grpc)
            check(client)
            client.delete_collection("c")
            client.close()


def check_large_limits(client):
    client.create_collection("c", VECTORS, shard_number=2)
    client.create_payload_index("c", "n", "integer")
    client.upsert("c", [m.PointStruct(id=i, vector=[i, i * i], payload={"n": i % 3}) for i in range(9)])

    def answers(limit):
        page = min(limit, 2**32 - 1)  # the maximum of a scroll in gRPC
        inner = [m.Prefetch(query=[1, 0], limit=limit), m.Prefetch(query=[0, 0], limit=limit)]
        searches = [{}, {"query": [1, 0]}, {"query": m.OrderByQuery(order_by="n")},
                    {"query": m.NearestQuery(nearest=[1, 0], mmr=m.Mmr())},
                    {"query": m.FusionQuery(fusion="rrf"), "prefetch": inner}]
        return [client.scroll("c", limit=page), client.scroll("c", limit=page, order_by="n"),
                client.facet("c", "n", limit=limit), client.search_matrix_pairs("c", sample=limit, limit=limit),
                client.query_batch_points("c", [m.QueryRequest(limit=limit, **each) for each in searches * 3]),
                [client.query_points("c", limit=limit, offset=offset, **each)
                 for each in searches for offset in (2, limit)],
                [client.query_points_groups("c", "n", limit=limit, group_size=limit, **each)
                 for each in (searches[1], searches[4])]]

    expected = answers(100)
    assert len(expected[0][0]) == 9
    for limit in (999_999_999, 2**32, 2**63 - 1, 2**64 - 1):
        assert answers(limit) == expected, limit


def check_bytes(client):
    client.create_collection("c", {"b": m.VectorParams(size=2, distance="Dot", datatype="uint8"),
                                   "f": m.VectorParams(size=2, distance="Dot")}, shard_number=2)
    client.upsert("c", [m.PointStruct(id=i, vector={"b": [-3, 256.2], "f": [-3, 300]}) for i in range(4)])
    assert [each.vector for each in client.scroll("c", with_vectors=True)[0]] == [{"b": [0, 255], "f": [-3, 300]}] * 4
    assert client.query_points("c", [-1, 300], using="b").points[0].score == 255 * 255
    client.upsert("c", [m.PointStruct(id="6F9619FF8B86D011B42D00C04FC964FF", vector={"b": [1.7, 2.2]})])
    last = client.scroll("c", with_vectors=True)[0][-1]
    assert (last.id, last.vector) == ("6f9619ff-8b86-d011-b42d-00c04fc964ff", {"b": [1, 2]})
    for lost in ([0.9, 0.2], [-9, 1], [999, 1]):
        with pytest.raises(Exception, match="datatype uint8"):
            client.upsert("c", [m.PointStruct(id=1, vector={"b": lost})])
        with pytest.raises(Exception, match="datatype uint8"):
            client.query_points("c", lost, using="b")


def large_limits_return_everything(folder):
    with_both_apis(folder, check_large_limits)


def bytes_are_clamped(folder):
    with_both_apis(folder, check_bytes)


def settings_are_reported_back(folder):
    def check(client):
        client.create_collection("c", m.VectorParams(size=2, distance="Dot", on_disk=True, datatype="turbo4"),
                                 shard_number=2**32 - 1, replication_factor=3, write_consistency_factor=3,
                                 hnsw_config=m.HnswConfigDiff(full_scan_threshold=0))
        client.update_collection("c", collection_params=m.CollectionParamsDiff(replication_factor=5))
        info = client.get_collection("c")
        params = info.config.params
        assert (params.shard_number, params.replication_factor, params.write_consistency_factor) == (2**32 - 1, 5, 3)
        assert (params.vectors.on_disk, params.vectors.datatype) == (True, "turbo4")
        assert info.config.hnsw_config.full_scan_threshold == 0
        assert not client.list_shard_keys("c").shard_keys

    with_both_apis(folder, check)


def aliases_hints_and_zero_vectors(folder):
    def check(client):
        client.create_collection("c", VECTORS)
        alias = m.CreateAlias(collection_name="c", alias_name="c:prod")
        client.update_collection_aliases([m.CreateAliasOperation(create_alias=alias)])
        client.upsert("c:prod", [m.PointStruct(id=1, vector=[0, 0], payload={"old": 1})])
        change = m.SetPayload(points=[1], payload={"new": 2})
        client.batch_update_points("c:prod", [m.OverwritePayloadOperation(overwrite_payload=change)])
        hint = m.SearchParams(acorn=m.AcornSearchParams(enable=True, max_selectivity=0.5))
        [point] = client.query_points("c:prod", [-1, -1], search_params=hint).points
        assert (str(point.score), point.payload) == ("0.0", {"new": 2})
        assert client.create_snapshot("c:prod").name

    with_both_apis(folder, check)


def a_missing_alias_can_be_deleted(folder):
    def check(client):
        client.create_collection("c", VECTORS)
        delete = m.DeleteAliasOperation(delete_alias=m.DeleteAlias(alias_name="live"))
        create = m.CreateAliasOperation(create_alias=m.CreateAlias(collection_name="c", alias_name="live"))
        for actions, count in (([delete], 0), ([delete, create], 1), ([delete, create], 1), ([delete, delete], 0)):
            assert client.update_collection_aliases(actions)
            assert len(client.get_aliases().aliases) == count

    with_both_apis(folder, check)


def other_names_and_options_are_accepted(folder):
    with Server(folder) as server:
        server.fill()
        index = {"field_name": "n", "field_schema": {"type": "integer", "is_tenant": True}}
        assert server.send("PUT", "/collections/c/index", index).result
        assert server.send("POST", "/collections/c/points/vectors/delete", {"points": [1], "vectors": [""]}).result


def call(server, method, message):
    with grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        return channel.unary_unary(f"/qdrant.{method}").future(message).code()


def a_nested_index_changes_is_empty(folder):
    payloads = [{"a": [{"b": "x"}, {}]}, {"a": [{"b": "x"}]}, {"a": []}, {}]
    empty = {"filter": {"must": [{"is_empty": {"key": "a[].b"}}]}}
    with Server(folder) as server:
        server.fill(count=0)
        points = [{"id": i, "vector": {}, "payload": each} for i, each in enumerate(payloads)]
        assert server.send("PUT", "/collections/c/points", {"points": points}).result
        for schema, ids in [({"type": "keyword"}, [2, 3]), ({"type": "keyword", "nested": "a"}, [0]),
                            ({"type": "text", "nested": "a[]"}, [0])]:
            assert server.send("PUT", "/collections/c/index", {"field_name": "a[].b", "field_schema": schema}).result
            found = server.send("POST", "/collections/c/points/scroll", empty).result["points"]
            assert [each["id"] for each in found] == ids, schema
        assert server.send("GET", "/collections/c").result["payload_schema"]["a[].b"]["params"]["nested"] == "a"
        outside = {"field_name": "c[].b", "field_schema": {"type": "keyword", "nested": "a"}}
        assert b"must begin with 'a[].'" in server.send("PUT", "/collections/c/index", outside).body


def turbo_datatypes_save_space(folder):
    sizes = {}
    with Server(folder) as server:
        for name in ("float32", "turbo8", "turbo4"):
            config = {"vectors": {"size": 64, "distance": "Cosine", "datatype": name},
                      "optimizers_config": {"indexing_threshold": 1}}
            assert server.send("PUT", f"/collections/{name}", config).result
            points = [{"id": i, "vector": [math.sin(i * (k + 1)) * 1e6 for k in range(64)]} for i in range(1, 500)]
            assert server.send("PUT", f"/collections/{name}/points", {"points": points}).result
            found = server.send("POST", f"/collections/{name}/points/query", {"query": points[6]["vector"]}).result
            assert found["points"][0]["id"] == 7
            wait_until(lambda name=name: server.send("GET", f"/collections/{name}").result["indexed_vectors_count"])
            info = server.send("GET", f"/collections/{name}").result
            stored = server.send("GET", f"/collections/{name}/points/7").result["vector"]
            length = math.hypot(*points[6]["vector"])
            error = math.dist(stored, [each / length for each in points[6]["vector"]])
            coarseness = sum(error > each for each in (1e-6, 0.02, 0.2))
            sizes[name] = coarseness, info["grape"]["graphs"][""]["codes"] == "quantized"
            assert info["config"]["params"]["vectors"]["datatype"] == name and "warnings" not in info
    assert sizes == {"float32": (0, False), "turbo8": (1, False), "turbo4": (2, True)}, sizes


def bounds_of_dates_begin_with_the_year(folder):
    with Server(folder) as server:
        server.fill()
        for date, status in [("2024-03-01T12:00+01:00", 200), ("-0044-03-15", 200), ("20240301T120000Z", 400),
                             ("Fri, 01 Mar 2024 12:00:00 GMT", 400), ("1 Mar 2024 07:00 -0500", 400)]:
            body = {"filter": {"must": [{"key": "d", "range": {"gte": date}}]}}
            assert server.send("POST", "/collections/c/points/count", body).status == status, date


def reads_need_a_tenant(folder):
    with Server(folder) as server:
        server.fill()
        # `enabled` and `require_tenant_filter`
        mode = messages.StrictModeConfig.FromString(b"\x08\x01\xb8\x01\x01")
        update = messages.UpdateCollection(collection_name="c", strict_mode_config=mode)
        assert call(server, "Collections/Update", update.SerializeToString()) == grpc.StatusCode.OK
        assert server.count() == 3
        index = {"field_name": "t", "field_schema": {"type": "keyword", "is_tenant": True}}
        assert server.send("PUT", "/collections/c/index", index).result
        one = {"key": "t", "match": {"value": "a"}}
        for condition, status in [(None, 400), ({"must": [one]}, 200), ({"must_not": [one]}, 400),
                                  ({"must": [{"key": "t", "match": {"any": ["a"]}}]}, 200),
                                  ({"must": [{"key": "t", "match": {"except": ["a"]}}]}, 400),
                                  ({"must": [{"key": "n", "match": {"value": 1}}]}, 400)]:
            one_read = {"filter": condition, "key": "n", "group_by": "n"}
            for path in ("facet", "points/scroll", "points/count", "points/query", "points/query/batch",
                         "points/query/groups", "points/search/matrix/pairs"):
                body = {"searches": [{"filter": condition}]} if path.endswith("batch") else one_read
                reply = server.send("POST", f"/collections/c/{path}", body)
                assert reply.status == status, (path, condition, reply)
        assert server.send("GET", "/collections/c/points/1").result["id"] == 1


def limits_of_memory_and_disk(folder):
    disk = shutil.disk_usage(folder)
    used = 100 * (disk.total - disk.free) // disk.total
    with Server(folder) as server:
        server.fill()
        for percent in (100, 1):
            mode = {"enabled": True, "max_resident_memory_percent": 100, "max_disk_usage_percent": percent}
            assert server.send("PATCH", "/collections/c", {"strict_mode_config": mode}).result
            reply = server.send("PUT", "/collections/c/points", {"points": [{"id": 9, "vector": [1, 1]}]})
            assert reply.status == (200 if used < percent else 400), reply
            assert server.send("POST", "/collections/c/points/delete", {"points": [9]}).result


def erasing_needs_full_access(folder):
    def has_secret():
        return any(secret.encode() in file.read_bytes() for file in pathlib.Path(folder).rglob("*") if file.is_file())

    secret = "q7Zk2VxW9pLm4RtY"
    full, reader = {"api-key": "full-access"}, {"api-key": "read-access"}
    with Server(folder, service__api_key=full["api-key"], service__read_only_api_key=reader["api-key"]) as server:
        assert server.send("PUT", "/collections/c", {"vectors": {"size": 1, "distance": "Dot"}}, full).result
        point = {"id": 1, "vector": [1], "payload": {"text": secret}}
        assert server.send("PUT", "/collections/c/points", {"points": [point]}, full).result
        assert server.send("POST", "/collections/c/points/delete", {"points": [1]}, full).result
        assert server.send("POST", "/erase_deleted", None, reader).status == 403 and has_secret()
        assert server.send("POST", "/erase_deleted", None, full).result is True and not has_secret()

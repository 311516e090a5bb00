"""Tests the server with Qdrant's Python client, over REST and gRPC."""

import datetime
import glob
import math
import os
import queue
import re
import signal
import subprocess
import warnings

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory
from qdrant_client import QdrantClient, grpc as messages, models as m
from server_support import ROOT, Server

warnings.simplefilter("ignore")
UUID = "6f9619ff-8b86-d011-b42d-00c04fc964ff"
PAYLOAD = {"text": "Grüße aus dem Süden", "none": None, "numbers": [0, -1, 2**62, 1.0, 0.5], "yes": False,
           "nested": {"": [[], {}, {"a": ""}]}, "day": "1969-07-20T20:17:00Z", "at": {"lon": 0.0, "lat": 1.5}}


def connect(server, **options):
    return QdrantClient("127.0.0.1", port=server.port, grpc_port=server.grpc_port, https=False,
                        check_compatibility=False, timeout=120, **options)


def create(client):
    yield client.create_collection(
        "c", {"dense": m.VectorParams(size=2, distance="Dot", datatype="float16", on_disk=True),
              "multi": m.VectorParams(size=2, distance="Euclid", multivector_config={"comparator": "max_sim"})},
        sparse_vectors_config={"words": m.SparseVectorParams(modifier="idf")}, metadata={"a": [1]},
        hnsw_config=m.HnswConfigDiff(m=8), optimizers_config=m.OptimizersConfigDiff(max_optimization_threads=2),
        quantization_config=m.ScalarQuantization(scalar={"type": "int8", "quantile": 0.5}))
    yield client.create_collection("d", m.VectorParams(size=1, distance="Cosine"))
    text = m.TextIndexParams(type="text", tokenizer="word", stopwords="english", phrase_matching=True,
                             stemmer={"type": "snowball", "language": "german"}, scoring=True)
    for field, schema in [("n", "integer"), ("day", "datetime"), ("at", "geo"), ("yes", "bool"), ("text", text),
                          ("tag", m.KeywordIndexParams(type="keyword", is_tenant=True, prefix=True))]:
        yield client.create_payload_index("c", field, schema)
    yield client.update_collection_aliases([m.CreateAliasOperation(
        create_alias={"collection_name": "c", "alias_name": "e"})])
    yield client.get_aliases(), client.get_collection_aliases("c"), client.get_collections()
    yield client.collection_exists("c"), client.collection_exists("x")
    yield client.get_collection("c").config, client.get_collection("d").config.params.vectors
    yield {name: index.data_type for name, index in client.get_collection("c").payload_schema.items()}
    index = client.get_collection("c").payload_schema["text"].params
    yield index.tokenizer, index.stemmer, index.phrase_matching, bool(index.scoring), bool(index.stopwords)


def change(client):
    def points():
        return client.scroll("e", limit=100, with_vectors=True)

    yield client.upsert("c", [m.PointStruct(id=key, payload={**PAYLOAD, "n": n, "tag": f"t{n % 2}"}, vector={
        "dense": [n, 1], "multi": [[1, n], [3, 4]], "words": m.SparseVector(indices=[0, 300], values=[1, n + 1])})
        for n, key in enumerate([0, 1, 2, 3, 4, 5, 2**64 - 1, UUID])])
    yield points(), client.scroll("c", limit=2, offset=1), client.retrieve("c", [UUID, 0, 77], m.PayloadSelectorExclude(
        exclude=["nested"]), ["multi"])
    odd = m.Filter(must=m.FieldCondition(key="tag", match=m.MatchValue(value="t1")))
    yield client.set_payload("c", {"b": 1}, [0], key="nested"), client.overwrite_payload("c", {}, [2])
    yield client.delete_payload("c", ["none"], odd), client.clear_payload("c", [4]), points()
    yield client.update_vectors("c", [m.PointVectors(id=0, vector={"dense": [7, 7]})])
    yield client.delete_vectors("c", ["multi"], [0]), client.delete("c", [5]), client.delete("c", []), points()
    yield client.batch_update_points("c", [
        m.UpsertOperation(upsert=m.PointsList(points=[m.PointStruct(id=8, vector={}, payload={"a": 1})])),
        m.SetPayloadOperation(set_payload=m.SetPayload(payload={"b": 2}, points=[8])),
        m.OverwritePayloadOperation(overwrite_payload=m.SetPayload(payload={"c": 2}, points=[2])),
        m.DeletePayloadOperation(delete_payload=m.DeletePayload(keys=["a"], points=[8])),
        m.ClearPayloadOperation(clear_payload=m.PointIdsList(points=[2])),
        m.UpdateVectorsOperation(update_vectors=m.UpdateVectors(points=[{"id": 8, "vector": {"dense": [1, 2]}}])),
        m.DeleteVectorsOperation(delete_vectors=m.DeleteVectors(vector=["words"], filter=odd)),
        m.DeleteOperation(delete=m.PointIdsList(points=[4]))]), points()
    before = m.Filter(must=m.FieldCondition(key="day", range=m.DatetimeRange(lt=datetime.datetime(1969, 12, 31))))
    yield client.count("c", before), client.facet("c", "tag"), client.facet("c", "n"), client.facet("c", "yes")
    yield client.scroll("c", order_by=m.OrderBy(key="n", direction="desc", start_from=6))


def clean_up(client):
    yield client.create_vector_name("d", "more", m.DenseVectorNameConfig(dense={"size": 3, "distance": "Dot"}))
    yield client.update_collection("c", quantization_config=m.Disabled.DISABLED, metadata={"b": 2},
                                   vectors_config={"dense": m.VectorParamsDiff(on_disk=False)})
    yield client.get_collection("c").config, client.get_collection("d").config
    yield client.delete_vector_name("d", "more"), client.delete_payload_index("c", "n")
    yield client.collection_cluster_info("c").local_shards
    snapshot, full = client.create_snapshot("c"), client.create_full_snapshot()
    yield client.list_snapshots("c") == [snapshot], client.list_full_snapshots() == [full]
    yield client.delete_snapshot("c", snapshot.name), client.delete_full_snapshot(full.name)
    yield client.delete_collection("c"), client.delete_collection("c"), client.get_collections()


def plain(value):
    """Removes differences that the client makes: it reports missing settings in several ways."""
    if hasattr(value, "model_dump"):
        value = value.model_dump(mode="json")
    if isinstance(value, dict):
        # The server never sends this setting. Only for REST, the client fills in its default.
        members = {key: plain(each) for key, each in value.items() if (key, each) != ("wal_retain_closed", 1)}
        return {key: each for key, each in members.items() if each not in (None, {}) or key in PAYLOAD}
    return [plain(each) for each in value] if isinstance(value, (list, tuple)) else value


def rest_and_grpc_give_the_same_answers(folder):
    answers = []
    for name, options in [("rest", {}), ("grpc", {"prefer_grpc": True}),
                          ("gzip", {"prefer_grpc": True, "grpc_compression": grpc.Compression.Gzip})]:
        os.mkdir(f"{folder}/{name}")
        with Server(f"{folder}/{name}", service__api_key="k") as server:
            client = connect(server, api_key="k", **options)
            answers.append([plain(each) for part in (create, change, clean_up) for each in part(client)])
            assert (server.metric("grpc_responses_total") > 40) == (name != "rest")
            client.close()
    for rest, *others in zip(*answers):
        assert others == [rest, rest], f"\nREST: {rest}\ngRPC: {others[0]}"


def code_of(call, *arguments, **options):
    try:
        call(*arguments, **options)
    except grpc.RpcError as error:
        return error.code().name
    return "OK"


def request(name, **fields):
    return json_format.ParseDict({"collection_name": "c", **fields}, getattr(messages, name)())


def the_methods_of_older_clients_work(folder):
    def ids(points):
        return [point.id.num for point in points]

    pair = {"positive": {"id": {"num": 3}}, "negative": {"vector": {"data": [-1, 1]}}}
    groups = {"group_by": "n", "group_size": 1}
    with Server(folder) as server:
        server.fill()
        client = connect(server)
        points = client.grpc_points
        points.Upsert(request("UpsertPoints", points=[{"id": {"num": 4}, "vectors": {"vector": {"data": [4, 1]}}}]))
        for kind, fields, expected in [
                ("Search", {"vector": [1, 0]}, [4, 3]),
                ("Recommend", {"positive": [{"num": 4}], "positive_vectors": [{"data": [1, 0]}]}, [3, 2]),
                ("Discover", {"target": {"single": {"id": {"num": 1}}}, "context": [pair]}, [4, 2])]:
            fields["limit"] = 2
            assert ids(getattr(points, kind)(request(kind + "Points", **fields)).result) == expected
            batch = request(kind + "BatchPoints", **{kind.lower() + "_points": [fields]})
            assert ids(getattr(points, kind + "Batch")(batch).result[0].result) == expected
            if kind != "Discover":
                found = getattr(points, kind + "Groups")(request(kind + "PointGroups", **fields, **groups))
                assert [group.id.unsigned_value for group in found.result.groups] == [3, 2]


def invalid_requests_change_nothing(folder):
    with Server(folder) as server:
        server.fill()
        client = connect(server, prefer_grpc=True)
        for number in (math.nan, math.inf):
            upsert = request("UpsertPoints", points=[{"id": {"num": 9}}])
            upsert.points[0].vectors.vector.dense.data.extend([1, number])
            change_payload = request("SetPayloadPoints", points_selector={"filter": {}})
            change_payload.payload["a"].double_value = number
            assert code_of(client.grpc_points.Upsert, upsert) == "INVALID_ARGUMENT"
            assert code_of(client.grpc_points.SetPayload, change_payload) == "INVALID_ARGUMENT"
            assert code_of(client.query_points, "c", [1.0, number]) == "INVALID_ARGUMENT"
        for points in ({}, {"points": {}}, *({"points": {"filter": {"must": [condition]}}} for condition in (
                {}, {"field": {"key": "n"}}, {"field": {"key": "n", "match": {}}},
                {"field": {"key": "n", "range": {"gt": 0}, "datetime_range": {}}}))):
            assert code_of(client.grpc_points.Delete, request("DeletePoints", **points)) == "INVALID_ARGUMENT", points
        assert code_of(client.grpc_points.ClearPayload, request("ClearPayloadPoints")) == "INVALID_ARGUMENT"
        assert code_of(client.count, "ä%") == "NOT_FOUND"
        assert code_of(client.create_collection, "c", {}) == "ALREADY_EXISTS"
        assert code_of(client.create_snapshot, "") == "INVALID_ARGUMENT"
        assert code_of(client.create_shard_key, "c", "a") == "INVALID_ARGUMENT"
        assert [point.payload for point in client.scroll("c")[0]] == [{"n": 1}, {"n": 2}, {"n": 3}]


def an_entry_without_a_value_has_the_default_message(folder):
    with Server(folder) as server, grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        # The collection "c" with the sparse vector "s", as the client for Rust sends it.
        channel.unary_unary("/qdrant.Collections/Create")(b"\x0a\x01c\x82\x01\x05\x0a\x03\x0a\x01s")
        assert server.send("GET", "/collections/c").result["config"]["params"]["sparse_vectors"] == {"s": {}}


def unknown_members_of_strict_mode_are_refused(folder):
    with Server(folder) as server, grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        server.fill()
        collections = messages.CollectionsStub(channel)
        for part in (lambda c: c, lambda c: c.sparse_config, lambda c: c.sparse_config.sparse_config["s"],
                     lambda c: c.multivector_config, lambda c: c.multivector_config.multivector_config["m"]):
            limits = messages.StrictModeConfig(enabled=True)
            part(limits).MergeFromString(b"\x98\x06\x01")
            for call, kind, name in ((collections.Update, messages.UpdateCollection, "c"),
                                     (collections.Create, messages.CreateCollection, "d")):
                refused = call.future(kind(collection_name=name, strict_mode_config=limits))
                assert refused.code().name == "INVALID_ARGUMENT", refused.code()
                assert "unknown field 99" in refused.details(), refused.details()


def strict_mode_has_its_status_codes(folder):
    limits = m.StrictModeConfig(enabled=True, max_timeout=1, max_query_limit=2, read_rate_limit=1,
                                sparse_config={"s": m.StrictModeSparse(max_length=3)})
    with Server(folder) as server:
        server.fill()
        client = connect(server, prefer_grpc=True)
        client.update_collection("c", strict_mode_config=limits)
        reported = [each.get_collection("c").config.strict_mode_config for each in (client, connect(server))]
        assert reported[0] == reported[1] and reported[0].sparse_config["s"].max_length == 3, reported
        scroll = client.grpc_points.Scroll
        assert code_of(scroll, request("ScrollPoints", limit=3)) == "INVALID_ARGUMENT"
        # Neither the deadline of the call nor the default of the server counts as `timeout`.
        assert code_of(scroll, request("ScrollPoints", limit=2), timeout=100) == "OK"
        with grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
            refused = channel.unary_unary("/qdrant.Points/Scroll").future(
                request("ScrollPoints", limit=2).SerializeToString())
            assert refused.code().name == "RESOURCE_EXHAUSTED" and "retry-after" in dict(refused.trailing_metadata())
        reply = server.send("POST", "/collections/c/points/count", {})
        assert reply.status == 429 and 0 < int(reply.headers["retry-after"]) <= 60


def a_stream_upserts_until_its_first_error(folder):
    def upserts(ids, **fields):
        return [request("UpsertPoints", points=[{"id": {"num": i}, "payload": {"a": {"string_value": "b" * 50_000}}}],
                        **fields).SerializeToString() for i in ids]

    with Server(folder, service__api_key="k", service__read_only_api_key="r", service__max_request_size_mb=1) as server, \
            grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        server.fill("c", 0)
        call = channel.stream_unary("/grape.Streams/Upsert", None, messages.PointsOperationResponse.FromString)
        key = [("api-key", "k")]
        assert code_of(call, iter(upserts([1]))) == "UNAUTHENTICATED"
        assert code_of(call, iter(upserts([1])), metadata=[("api-key", "r")]) == "PERMISSION_DENIED"
        assert call(iter(upserts(range(100))), metadata=key).result.operation_id == 100
        failed = call.future(iter(upserts([100]) + upserts([101], collection_name="x") + upserts([102])), metadata=key)
        assert failed.code().name == "NOT_FOUND" and failed.details().startswith("after 1 written messages")
        for wrong in ([], [b"\xff"], [bytes(3 << 20)]):
            assert code_of(call, iter(wrong), metadata=key) == "INVALID_ARGUMENT"
        assert server.count() == 101


def a_stream_answers_each_search_before_the_next(folder):
    def search(number, **fields):
        return request("QueryPoints", query={"nearest": {"dense": {"data": [1, 0]}}}, limit=number, **fields)

    def open_stream(requests, key, **options):
        return channel.stream_stream("/grape.Streams/Query", messages.QueryPoints.SerializeToString,
                                     messages.QueryResponse.FromString)(requests, metadata=[("api-key", key)], **options)

    with Server(folder, service__api_key="k", service__read_only_api_key="r") as server, \
            grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        server.fill("c", 500)
        for options in ({}, {"compression": grpc.Compression.Gzip}):
            waiting = queue.SimpleQueue()
            stream = open_stream(iter(waiting.get, None), "r", **options)
            for limit in (1, 500, 3):
                waiting.put(search(limit))
                assert [each.id.num for each in next(stream).result] == list(range(500, 500 - limit, -1))
            waiting.put(None)
            assert not list(stream) and stream.code().name == "OK"
        assert [len(each.result) for each in open_stream(map(search, range(1, 400)), "r")] == list(range(1, 400))
        assert not list(open_stream(iter([]), "r"))
        assert code_of(next, open_stream(iter([search(1)]), "wrong")) == "UNAUTHENTICATED"
        assert code_of(next, open_stream(iter([search(1, collection_name="x")]), "r")) == "NOT_FOUND"
        stream = open_stream(iter([search(2), search(1, collection_name="x"), search(1)]), "r")
        assert len(next(stream).result) == 2 and code_of(next, stream) == "NOT_FOUND"
        # Idle streams delay neither other streams nor the end of the server.
        queues = [queue.SimpleQueue() for _ in range(20)]
        idle = [open_stream(iter(each.get, None), "k") for each in queues]
        for each, stream in zip(queues, idle):
            each.put(search(1))
            assert len(next(stream).result) == 1
        assert server.send("GET", "/collections/c/shards/0/snapshot").status == 200
        server.stop()
        assert {each.details() for each in idle} == {"the server is stopping"}
        for each in queues:
            each.put(None)


def changes_messages():
    """Returns the classes of the request and the response of grape.Streams/Changes, as in docs/changes.md."""
    kinds = descriptor_pb2.FieldDescriptorProto
    file = descriptor_pb2.FileDescriptorProto(name="changes.proto", package="grape", syntax="proto3",
                                              dependency=[messages.PointId.DESCRIPTOR.file.name])
    with open(os.path.join(ROOT, "docs", "changes.md"), encoding="utf-8") as page:
        definitions = re.findall(r"^message (\w+) \{(.*?)\}", page.read(), re.M | re.S)
    for name, body in definitions:
        message = file.message_type.add(name=name)
        for repeated, kind, field, number in re.findall(r"(repeated )?([\w.]+) (\w+) = (\d+);", body):
            scalar = getattr(kinds, "TYPE_" + kind.upper(), None)
            message.field.add(name=field, number=int(number), type=scalar or kinds.TYPE_MESSAGE,
                              type_name=None if scalar else kind,
                              label=kinds.LABEL_REPEATED if repeated else kinds.LABEL_OPTIONAL)
    types = descriptor_pool.Default().AddSerializedFile(file.SerializeToString()).message_types_by_name
    return [message_factory.GetMessageClass(types[name]) for name in ("ChangesRequest", "ChangesResponse")]


def a_stream_delivers_changes(folder):
    wanted, response = changes_messages()
    with Server(folder, service__api_key="k", service__read_only_api_key="r") as server, \
            grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        def follow(key="r", collection_name="c", **fields):
            return channel.unary_stream("/grape.Streams/Changes", wanted.SerializeToString, response.FromString)(
                wanted(collection_name=collection_name, **fields), metadata=[("api-key", key)], timeout=100)

        server.fill()
        assert follow().code().name == "INVALID_ARGUMENT"
        assert server.send("PATCH", "/collections/c", {"change_feed_commits": 9}).result
        assert follow("wrong").code().name == "UNAUTHENTICATED"
        assert follow(from_version=1).code().name == follow(collection_name="x").code().name == "NOT_FOUND"
        stream = follow()
        start = next(stream)
        assert not start.commits
        assert server.send("POST", "/collections/c/points/batch", {"operations": [
            {"upsert": {"points": [{"id": i, "vector": [1, 1]} for i in (0, UUID)]}},
            {"delete": {"points": [2]}}]}).result
        changes = next(stream)
        assert [json_format.MessageToDict(each) for each in changes.commits] == [{
            "version": "2", "commit": "4", "upserted": [{"num": "0"}, {"uuid": UUID}], "deleted": [{"num": "2"}],
            "complete": True}]
        assert next(follow(position=start.position)) == next(follow(from_version=2)) == changes
        server.stop()
        assert code_of(next, stream) == "UNAVAILABLE"


def services():
    pool = descriptor_pool.Default()
    return [pool.FindServiceByName("qdrant." + name) for name in ("Collections", "Points", "Snapshots", "Qdrant")]


def every_method_needs_a_key(folder):
    with Server(folder, service__api_key="k", service__read_only_api_key="r") as server, \
            grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        for service in services():
            for method in service.methods:
                call = channel.unary_unary(f"/{service.full_name}/{method.name}")
                assert code_of(call, b"") == ("OK" if service.name == "Qdrant" else "UNAUTHENTICATED"), method.name
                if method.name.startswith(("Create", "Delete", "Up", "Set", "Overwrite", "Clear")):
                    assert code_of(call, b"", metadata=[("api-key", "r")]) in ("PERMISSION_DENIED", "UNIMPLEMENTED")
        health = channel.unary_unary("/grpc.health.v1.Health/Check")
        assert health(b"") == health(b"\x0a\x0dqdrant.Points") == b"\x08\x01"
        assert code_of(health, b"\x0a\x05other") == "NOT_FOUND" and code_of(health, b"x" * 300) == "INVALID_ARGUMENT"


def the_wire_format_is_that_of_the_client(folder):
    others = {"max_disk_usage_percent"}  # only older clients have it

    def shared(items):
        return sorted((each for each in items if each.name not in others), key=lambda each: each.name)

    def outline(message):
        return ([(field.name, field.number, field.type, field.label, field.type_name, field.proto3_optional,
                  field.HasField("oneof_index") and message.oneof_decl[field.oneof_index].name)
                 for field in shared(message.field)],
                sorted((each.name, outline(each)) for each in message.nested_type), enums(message))

    def enums(parent):
        return {each.name: [(value.name, value.number) for value in each.value
                            if value.name not in ("DatatypeInt8", "Hamming")]  # only Grape has them
                for each in shared(parent.enum_type)}

    source = os.path.join(ROOT, "net", "server", "grpc", "proto")
    subprocess.run(["protoc", "-I", source, "-o", folder + "/set", *glob.glob(source + "/*.proto")], check=True)
    with open(folder + "/set", "rb") as file:
        files = [each for each in descriptor_pb2.FileDescriptorSet.FromString(file.read()).file
                 if each.package == "qdrant"]
    for own in files:
        other = descriptor_pb2.FileDescriptorProto()
        descriptor_pool.Default().FindFileByName(own.name).CopyToProto(other)
        assert enums(own) == enums(other)
        for ours, theirs in zip(shared(own.message_type), shared(other.message_type), strict=True):
            assert (ours.name, outline(ours)) == (theirs.name, outline(theirs))


def reflection_describes_the_services(folder):
    questions = [b"\x3a\x00", b"\x22\x13qdrant.Points.Query", b"\x1a\x0chealth.proto", b"\x22\x01x", b"\xff"]
    with Server(folder, service__api_key="k") as server, \
            grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        for version in ("v1", "v1alpha"):
            call = channel.stream_stream(f"/grpc.reflection.{version}.ServerReflection/ServerReflectionInfo")
            assert code_of(list, call(iter(questions))) == "UNAUTHENTICATED"
            answers = list(call(iter(questions), metadata=[("api-key", "k")]))
            expected = [b"qdrant.Snapshots", b"Timestamp", b"SERVING", b"not found", b"not found"]
            assert all(text in answer for text, answer in zip(expected, answers, strict=True))


def an_idle_reflection_stream_ends_with_its_key(folder):
    def set_key(key):
        with open(folder + "/config.yaml", "w", encoding="ascii") as file:
            file.write(f"service: {{api_key: {key}}}")

    set_key("old")
    questions = queue.Queue()
    with Server(folder, "--config", "config.yaml") as server, \
            grpc.insecure_channel(f"127.0.0.1:{server.grpc_port}") as channel:
        call = channel.stream_stream("/grpc.reflection.v1.ServerReflection/ServerReflectionInfo")
        answers = call(iter(questions.get, None), metadata=[("api-key", "old")], timeout=20)
        questions.put(b"\x3a\x00")
        assert b"qdrant.Snapshots" in next(answers)
        set_key("new")
        server.process.send_signal(signal.SIGHUP)
        code = code_of(next, answers)
        questions.put(None)
        assert code == "UNAUTHENTICATED", code


def the_example_of_the_documentation_works(folder):
    with open(os.path.join(ROOT, "docs", "server.md"), encoding="utf-8") as file:
        [program] = re.findall(r"^```python\n(.*?)^```", file.read(), re.M | re.S)
    with Server(folder) as server:
        server.fill("words", 6038)
        server.send("POST", "/collections/words/points/payload", {"payload": {"words": "oak"}, "points": [6037]})
        printed = []
        ports = {"port": server.port, "grpc_port": server.grpc_port}
        exec(program.replace('"localhost"', '"127.0.0.1", **ports'), {"ports": ports, "print": printed.append})
    assert printed == ["oak"]


def large_messages_pass_flow_control(folder):
    with Server(folder) as server:
        server.fill()
        payload = {"a": "b" * 3_000_000}
        for options in ({"prefer_grpc": True}, {}):
            client = connect(server, **options)
            client.upsert("c", [m.PointStruct(id=i, vector=[1, 1], payload=payload) for i in range(8)])
            assert [point.payload for point in client.scroll("c")[0]] == [payload] * 8
            client.close()

"""Checks collections with shard keys against one ordinary collection for each key."""

import concurrent.futures
import os
import random
import threading

from client_test import QdrantClient, m
from server_support import Server, wait_until

SEED = int(os.environ.get("GRAPE_SEED", random.SystemRandom().randrange(1 << 32)))
KEYS = ["eu", 7, "7", "a@b#%0", ""]
IDS = [*range(8), 2**64 - 1, "00000000-0000-4000-8000-000000000001", "me@host"]
VECTORS = {"vectors": {"size": 2, "distance": "Euclid"}}


def some_write(pick):
    ids = pick.sample(IDS, pick.randrange(1, 6))
    chosen = pick.choice([{"points": ids[:1]}, {"filter": {"should": [{"has_id": ids}]}},
                          {"filter": {"must": [{"key": "n", "range": {"lt": 2}}]}}])
    points = [{"id": each, "vector": [pick.random(), pick.random()], "payload": {"n": pick.randrange(6)}}
              for each in ids]
    return pick.choice([("PUT", "points", {"points": points})] * 4 + [
        ("POST", "points/delete", chosen), ("POST", "points/payload/clear", chosen),
        ("POST", "points/payload", {"payload": {"m": 1}, **chosen}),
        ("PUT", "points/payload", {"payload": {"n": 5}, **chosen})])


def some_read(pick):
    some = pick.choice([None, {"must_not": [{"has_id": pick.sample(IDS, 3)}]}])
    search = {"query": pick.choice([[0.3, 0.6], pick.choice(IDS)]), "filter": some, "with_payload": True}
    bonus = {"formula": {"sum": ["$score", {"has_id": IDS[:3]}]}}
    return pick.choice([
        ("points", {"ids": pick.sample(IDS, 4)}), ("points/count", {"filter": some}), ("points/query", search),
        ("points/scroll", {"filter": some, "limit": 3, "offset": pick.choice([None, *IDS])}),
        ("points/query", {"prefetch": {"query": [0.3, 0.6], "filter": some, "limit": 5}, "query": bonus}),
        ("points/query/groups", {**search, "group_by": "n"})])


def without(value, names):
    if isinstance(value, list):
        return [without(each, names) for each in value]
    if isinstance(value, dict):
        return {name: without(each, names) for name, each in value.items() if name not in names}
    return value


def all_ids(server, name, limit):
    ids, offset = [], None
    while True:
        page = server.send("POST", f"/collections/{name}/points/scroll", {"limit": limit, "offset": offset}).result
        ids += [each["id"] for each in page["points"]]
        offset = page["next_page_offset"]
        if offset is None:
            return ids
        assert len(page["points"]) == limit


def check_keys(server, plain, **options):
    """`plain` gets the ordinary collections."""
    print("seed", SEED)
    pick = random.Random(SEED)
    assert server.send("PUT", "/collections/c", {**VECTORS, "sharding_method": "custom"}).result
    for number, key in enumerate(KEYS):
        assert server.send("PUT", "/collections/c/shards", {"shard_key": key, **options}).result
        assert plain.send("PUT", f"/collections/p{number}", VECTORS).result
    for step in range(500):
        number = pick.randrange(len(KEYS))
        method, path, body = some_write(pick) if step % 2 else ("POST", *some_read(pick))
        got = server.send(method, f"/collections/c/{path}", {**body, "shard_key": KEYS[number]})
        expected = plain.send(method, f"/collections/p{number}/{path}", body)
        assert got.status == expected.status, (path, body, got.body, expected.body)
        if got.status == 200 and not step % 2:
            assert without(got.result, ("version", "shard_key")) == without(expected.result, ("version",)), body
    stored = [all_ids(plain, f"p{number}", 100) for number in range(len(KEYS))]
    for limit in (1, 2, 100):
        assert all_ids(server, "c", limit) == [each for each in IDS if any(each in ids for ids in stored)]
    assert server.count() == sum(map(len, stored))
    made = server.send("POST", "/collections/c/snapshots").result["name"]
    assert b'snapshot_created_total{id="c"} 1' in server.send("GET", "/metrics").body
    assert server.send("PUT", "/collections/d/snapshots/recover", {"location": f"file:///c/{made}"}).result
    assert server.send("POST", "/collections/d/shards/delete", {"shard_key": "eu"}).result
    assert server.count("d") == sum(map(len, stored[1:])) and server.count() == sum(map(len, stored))
    left = [each["key"] for each in server.send("GET", "/collections/d/shards").result["shard_keys"]]
    assert sorted(map(repr, left)) == sorted(map(repr, KEYS[1:]))


def check_clients(server):
    for name, prefer_grpc in (("rest", False), ("grpc", True)):
        client = QdrantClient(server.host, port=server.port, grpc_port=server.grpc_port, prefer_grpc=prefer_grpc)
        client.create_collection(name, m.VectorParams(size=2, distance="Dot"), sharding_method=m.ShardingMethod.CUSTOM)
        client.create_shard_key(name, "all")
        client.create_shard_key(name, 5, shards_number=2)
        for key, point in (("all", 1), (5, 2), (m.ShardKeyWithFallback(target="new", fallback="all"), 3)):
            client.upsert(name, [m.PointStruct(id=point, vector=[point, 0])], shard_key_selector=key)
        found = client.query_points(name, [1, 0], with_payload=True).points
        assert [(each.id, each.shard_key, each.payload or {}) for each in found] == [
            (3, "all", {}), (2, 5, {}), (1, "all", {})], (name, found)
        assert [each.id for each in client.query_points(name, 1, shard_key_selector=["all", 5]).points] == [3, 2]
        assert client.count(name, shard_key_selector=5).count == 1
        info = client.collection_cluster_info(name)
        assert {each.shard_key for each in info.local_shards + info.remote_shards} == {"all", 5}
        assert not client.get_collection(name).payload_schema
        client.create_shard_key(name, "new", initial_state=m.ReplicaState.PARTIAL)
        assert {each.key for each in client.list_shard_keys(name).shard_keys} == {"all", 5, "new"}
        assert client.cluster_collection_update(name, m.ReplicatePointsOperation(replicate_points=m.ReplicatePoints(
            from_shard_key="all", to_shard_key="new", filter=m.Filter(must=[m.HasIdCondition(has_id=[3])]))))
        assert [each.id for each in client.scroll(name, shard_key_selector="new")[0]] == [3]
        client.delete_shard_key(name, "new")
        client.delete_shard_key(name, "all")
        assert [each.key for each in client.list_shard_keys(name).shard_keys] == [5] and client.count(name).count == 1


def change_own_points(nodes, tenant, first, points, is_over):
    """Keeps `points` equal to the payloads of the 400 ids from `first` on, and reads each change back."""
    pick, selector = random.Random(SEED + first), {"shard_key": {"target": tenant, "fallback": "all"}}
    while not is_over.is_set():
        payload, kind = {"tenant": tenant, "n": pick.randrange(1 << 40)}, pick.randrange(4) if points else 0
        ids = pick.sample(range(first, first + 400) if kind < 2 else sorted(points), 300 if kind == 0 else 1)
        if kind < 2:
            request = "PUT", "points", {"points": [{"id": each, "vector": [1, 2], "payload": payload} for each in ids]}
        else:
            request = "POST", "points/payload" if kind == 2 else "points/delete", {"points": ids, "payload": payload}
        assert pick.choice(nodes).send(request[0], f"/collections/c/{request[1]}", request[2] | selector).result
        points.update(dict.fromkeys(ids, payload))
        if kind == 3:
            del points[ids[0]]
        found = pick.choice(nodes).send("POST", "/collections/c/points", {"ids": ids[:1]} | selector).result
        assert [each["payload"] for each in found] == [payload] * (kind != 3), (request, found)


def check_promotion(nodes, tenants):
    """Moves tenants from a shared key to their own ones, while clients change their points."""
    def state_of(key):
        info = nodes[-1].send("GET", "/collections/c/cluster").result
        return {each["state"] for each in info["local_shards"] + info["remote_shards"] if each["shard_key"] == key}

    print("seed", SEED)
    assert nodes[0].send("PUT", "/collections/c", {**VECTORS, "sharding_method": "custom"}).result
    assert nodes[0].send("PUT", "/collections/c/shards", {"shard_key": "all", "shards_number": 2}).result
    for tenant in range(tenants):
        assert nodes[0].send("PUT", "/collections/c/shards", {"shard_key": tenant, "initial_state": "Partial"}).result
        assert state_of(tenant) == {"Partial"}
        copy = {"from_shard_key": "all", "to_shard_key": tenant,
                "filter": {"must": [{"key": "tenant", "match": {"value": tenant}}]}}
        parts, is_over = [{} for _ in range(4)], threading.Event()
        with concurrent.futures.ThreadPoolExecutor(len(parts)) as pool:
            writers = [pool.submit(change_own_points, nodes, tenant, 10000 * tenant + 1000 * number, part, is_over)
                       for number, part in enumerate(parts)]
            try:
                wait_until(lambda parts=parts, writers=writers: all(parts) or any(each.done() for each in writers))
                assert nodes[0].send("POST", "/collections/c/cluster", {"replicate_points": copy}).result
            finally:
                is_over.set()
        assert all(each.result() is None for each in writers) and state_of(tenant) == {"Active"}
        found = nodes[-1].send("POST", "/collections/c/points/scroll",
                               {"shard_key": tenant, "limit": 9999, "with_vector": True}).result["points"]
        assert {each["id"]: each["payload"] for each in found} == {k: v for part in parts for k, v in part.items()}
        assert all(each["vector"] == [1, 2] for each in found)


def keys_behave_as_separate_collections(folder):
    with Server(folder) as server:
        check_keys(server, server)


def both_apis_have_keys(folder):
    with Server(folder) as server:
        check_clients(server)


def tenants_get_their_own_keys_under_load(folder):
    with Server(folder) as server:
        check_promotion([server], 8)


def mistakes_are_named(folder):
    point = {"id": 1, "vector": [1, 2]}
    with Server(folder) as server:
        server.fill("plain")
        assert server.send("PUT", "/collections/c", {**VECTORS, "sharding_method": "custom"}).result
        assert server.send("PUT", "/collections/c/shards", {"shard_key": "a"}).result
        assert server.send("PUT", "/collections/c/shards", {"shard_key": "p", "initial_state": "Partial"}).result
        for method, path, body, status, text in [
                ("PUT", "c/points", {"points": [point]}, 400, "Shard key not specified"),
                ("POST", "plain/points/pairs", {"other": "c"}, 501, "not supported with shard keys"),
                ("PUT", "c/points", {"points": [point], "shard_key": "b"}, 400, "not found"),
                ("PUT", "c/points", {"points": [{**point, "payload": {"_shard_key": "b"}}], "shard_key": "a"}, 400,
                 "reserved"),
                ("POST", "c/points/payload/delete", {"points": [1], "keys": ["_shard_key"], "shard_key": "a"}, 400,
                 "reserved"),
                ("POST", "c/points/query", {"query": 9, "shard_key": "a"}, 404, "No point with id 9 found"),
                ("PUT", "c/shards", {"shard_key": "a"}, 400, "already exists"),
                ("PUT", "c/shards", {"shard_key": "p"}, 400, "already exists"),
                ("PUT", "c/shards", {"shard_key": "b", "initial_state": "Dead"}, 400, "Active or Partial"),
                ("POST", "c/cluster", {"replicate_points": {"from_shard_key": "a", "to_shard_key": "a"}}, 400,
                 "different"),
                ("POST", "c/cluster", {"replicate_points": {"from_shard_key": "p", "to_shard_key": "a"}}, 404,
                 "not found"),
                ("PUT", "c/shards", {"shard_key": -1}, 400, "whole number"),
                ("POST", "c/shards/delete", {"shard_key": "b"}, 400, "does not exist"),
                ("POST", "plain/points/count", {"shard_key": "a"}, 400, "sharding_method"),
                ("POST", "none/points/count", {"shard_key": "a"}, 404, "doesn't exist")]:
            reply = server.send(method, f"/collections/{path}", body)
            assert reply.status == status and text.encode() in reply.body, (path, body, reply)
        assert server.send("PUT", "/collections/c/points/stream?shard_key=a", b'{"id": 1, "vector": [1, 2]}').result
        assert server.count() == 1

"""Tests collections whose points are placed by the range of a field, or by the nearest centroid."""

import concurrent.futures
import random

from cluster_support import Client, Cluster
from server_support import Server, wait_until
from snapshots_test import restore, take_snapshot

BY_YEAR = {"by": "range", "key": "book.year", "bounds": [10, 20.5, 30]}
SPLIT = {"start_resharding": {"direction": "up"}}
DIM, CLUMPS = 12, 24


def asked_shards(node, body, name="c"):
    """Returns the ids that a search finds, and the number of shards that it has asked."""
    before = node.metric("cluster_shard_searches_total")
    points = node.send("POST", f"/collections/{name}/points/query", body).result["points"]
    return [each["id"] for each in points], node.metric("cluster_shard_searches_total") - before


def random_payload(rng):
    year = rng.choice([rng.randrange(40), rng.randrange(40), 10, 20.5, 30.0, [11, 12], "new", None])
    return {"book": {} if year is None else {"year": year}, "n": rng.randrange(3)}


def random_filter(rng, depth=2):
    def condition():
        kind = rng.randrange(6 if depth else 5)
        if kind < 3:
            names = rng.sample(["lt", "lte", "gt", "gte"], rng.randint(1, 2))
            bounds = {each: rng.choice([10, 20.5, 30, rng.randrange(40)]) for each in names}
            return {"key": "book.year", "range": bounds}
        if kind == 3:
            return {"key": "book.year", "match": rng.choice([{"value": 30}, {"any": [3, 10]}, {"value": "new"}])}
        return {"key": "n", "match": {"value": 1}} if kind == 4 else random_filter(rng, depth - 1)
    return {part: [condition() for _ in range(rng.randint(1, 2))]
            for part in rng.sample(["must", "must", "should", "must_not"], rng.randint(1, 2))}


def random_write(rng):
    ids = [rng.randrange(60) for _ in range(rng.randint(1, 6))]
    selection = rng.choice([{"points": ids[:1]}, {"filter": random_filter(rng)}])
    points = [{"id": each, "vector": [rng.randrange(1000), 1], "payload": random_payload(rng)} for each in ids]
    return rng.choice([("PUT", "", {"points": points})] * 8 + [
        ("PUT", "", {"points": points[:1], "update_mode": rng.choice(["insert_only", "update_only"])}),
        ("PUT", "/vectors", {"points": [{"id": ids[0], "vector": [rng.randrange(1000), 2]}]}),
        ("POST", "/delete", {"points": ids}),
        ("POST", "/delete", {"filter": {"must": [random_filter(rng), {"key": "n", "match": {"value": 2}}]}}),
        ("POST", "/payload", {"payload": {"n": rng.randrange(3)}, **selection}),
        ("POST", "/payload", {"payload": {"year": rng.randrange(40)}, "key": "book", **selection}),
        ("PUT", "/payload", {"payload": random_payload(rng), **selection}),
        ("POST", "/payload/clear", {"points": ids[:1]})])


def answer(server, path, body):
    def plain(value):
        if isinstance(value, dict):
            return {name: plain(each) for name, each in value.items() if name not in ("version", "grape")}
        return [plain(each) for each in value] if isinstance(value, list) else value
    return plain(server.send("POST", f"/collections/c{path}", body).result)


def ranges_give_the_answers_of_a_single_server(folder):
    rng, moves_refused = random.Random(45), 0
    with Cluster(folder) as cluster, Server(folder) as single:
        cluster.create(placement=BY_YEAR)
        config = {"vectors": {"size": 2, "distance": "Dot"}, "placement": BY_YEAR}
        assert single.send("PUT", "/collections/c", config).result
        for step in range(250):
            method, path, body = random_write(rng)
            reply = cluster.any().send(method, f"/collections/c/points{path}", body)
            if reply.status == 412 and (path or "update_mode" in body):
                moves_refused += 1
            else:
                assert reply.status == single.send(method, f"/collections/c/points{path}", body).status, (body, reply)
            if step == 120:
                assert cluster[1].send("POST", "/collections/c/cluster", SPLIT).result
            some = random_filter(rng)
            scroll = {"filter": rng.choice([some, None]), "limit": 50, "with_vector": True}
            for path, body in (("/points/scroll", scroll),
                               ("/points/count", {"filter": some}), ("/points", {"ids": rng.sample(range(60), 5)}),
                               ("/points/query", {"query": [1, 0], "filter": some, "with_payload": True})):
                assert answer(cluster.any(), path, body) == answer(single, path, body), (step, path, body)
        assert moves_refused > 3 and single.count() > 20
        wait_until(lambda: len(cluster.replicas()) == 15)
        cluster.check_agreement()


def a_restore_gives_each_range_its_number_of_shards(folder):
    def regions(name):
        return sorted(each["region"] for each in cluster.replicas(name))

    def split(name, expected):
        assert node.send("POST", f"/collections/{name}/cluster", SPLIT).result
        wait_until(lambda: regions(name) == expected
                   and not node.send("GET", f"/collections/{name}/cluster").result.get("resharding_operations"))

    points = [{"id": each, "vector": [each, 1], "payload": {"book": {"year": 15}}} for each in range(50)]
    with Cluster(folder, size=1) as cluster, Server(folder) as single:
        node = cluster[1]
        cluster.create(placement=BY_YEAR)
        assert node.send("PUT", "/collections/c/points", {"points": points}).result
        expected = [0, 1, 2, 3]
        for name, copy in (("c", "d"), ("d", "e")):
            wait_until(lambda name=name: sum(each["points_count"] for each in cluster.replicas(name)) == 50)
            split(name, expected := sorted([*expected, 1]))
            assert restore(node, copy, take_snapshot(node, f"/collections/{name}")).result
            assert regions(copy) == expected and cluster.ids(copy) == set(range(50))
        # Like older snapshots, that of a single server has no numbers for the regions.
        config = {"vectors": {"size": 2, "distance": "Dot"}, "placement": BY_YEAR, "shard_number": 9}
        assert single.send("PUT", "/collections/c", config).result
        assert restore(node, "old", take_snapshot(single, "/collections/c")).result
        assert regions("old") == [0, 0, 1, 1, 2, 2, 3, 3]


def a_search_asks_only_the_ranges_of_its_filter(folder):
    months = [f"2026-{month:02}-01T00:00:00Z" for month in range(2, 7)]
    with Cluster(folder, size=1) as cluster:
        node = cluster[1]
        cluster.create(placement={"by": "range", "key": "at", "bounds": months})
        points = [{"id": each, "vector": [each, 1], "payload": {"at": f"2026-{each:02}-01"}} for each in range(1, 9)]
        assert node.send("PUT", "/collections/c/points", {"points": points}).result
        for dates, expected in (({"gte": months[0], "lt": months[1]}, ([2], 1)), ({"lte": months[1]}, ([3, 2, 1], 3)),
                                ({"gt": months[4]}, ([8, 7], 1)), ({}, (list(range(8, 0, -1)), 6))):
            assert asked_shards(node, {"query": [1, 0], "filter": {"must": [{"key": "at", "range": dates}]}
                                       if dates else None}) == expected
        assert restore(node, "d", take_snapshot(node, "/collections/c")).result
        assert node.send("GET", "/collections/d/cluster").result["placement"]["bounds"] == months
        wait_until(lambda: [(each["region"], each["points_count"]) for each in cluster.replicas("d")]
                   == list(enumerate([1, 1, 1, 1, 1, 3])))
        two_ranges = {"id": 1, "vector": [1, 1], "payload": {"at": ["2026-01-01", "2026-03-01"]}}
        assert b"one range" in node.send("PUT", "/collections/c/points", {"points": [two_ranges]}).body
        assert node.send("PATCH", "/collections/c", {"change_feed_commits": 5}).status == 501
        for wrong in ({"bounds": [2, 1]}, {"bounds": []}, {"bounds": [1, months[0]]}, {"key": "a[].b"},
                      {"by": "x"}, {"x": 1}):
            reply = node.send("PUT", "/collections/e", {"vectors": {}, "placement": BY_YEAR | wrong})
            assert reply.status == 400 and b"placement" in reply.body, reply


def concurrent_moves_leave_one_copy_of_each_point(folder):
    def move(node, year):
        points = [{"id": each, "vector": [1, 1], "payload": {"book": {"year": year}}} for each in range(4)]
        assert Client().send(node, "PUT", "/collections/c/points", {"points": points})[0] == 200

    with Cluster(folder) as cluster, concurrent.futures.ThreadPoolExecutor(3) as pool:
        cluster.create(placement=BY_YEAR)
        for _ in range(60):
            list(pool.map(move, cluster.nodes.values(), random.sample([0, 15, 25, 35], 3)))
            assert cluster.any().count() == 4 and cluster.ids() == set(range(4))


def a_move_erases_no_vector_by_mistake(folder):
    with Cluster(folder, 1) as cluster:
        cluster.create(placement=BY_YEAR)
        for point, status in (({"id": 1, "vector": [1, 1]}, 400), ({"id": 2}, 200)):
            first = point | {"payload": {"book": {"year": 0}}}
            moved = {"id": point["id"], "payload": {"book": {"year": 35}}}
            assert cluster[1].send("PUT", "/collections/c/points", {"points": [first]}).result
            assert cluster[1].send("PUT", "/collections/c/points", {"points": [moved]}).status == status


def expired_points_in_other_regions_stop_no_write(folder):
    def send(method, path, body):
        return cluster[1].send(method, f"/collections/c/{path}", body).result

    with Cluster(folder, 1) as cluster:
        cluster.create(placement=BY_YEAR, ttl_field="until")
        expired, later = {"book": {"year": 0}, "until": "2001-01-01"}, {"book": {"year": 35}}
        assert send("PUT", "points", {"points": [{"id": i, "vector": [1, 1], "payload": expired} for i in range(4)]})
        assert send("POST", "points/payload", {"payload": later, "filter": {}})["points"] == 0
        for i, (own, mode) in enumerate((({}, "insert_only"), ({"if_version": 0}, "upsert"), ({}, "update_only"))):
            point = {"id": i, "vector": [1, 1], "payload": later, **own}
            assert send("PUT", "points", {"points": [point], "update_mode": mode})
        assert cluster.ids() == {0, 1}


def centroids_spare_shards_and_keep_the_recall(folder):
    rng = random.Random(16)
    centres = [[rng.gauss(0, 1) for _ in range(DIM)] for _ in range(CLUMPS)]

    def vector():
        return [round(each + rng.gauss(0, 0.6), 3) for each in rng.choice(centres)]

    def check_searches(name):
        found = asked = 0
        for query in [vector() for _ in range(250)]:
            best, every = asked_shards(node, {"query": query, "params": {"exact": True}}, name)
            ids, some = asked_shards(node, {"query": query}, name)
            found, asked = found + len(set(best) & set(ids)), asked + some
            assert every == 8 and some <= 3
        assert found >= 0.92 * 2500 and asked <= 2 * 250, (found, asked)

    config = {"vectors": {"size": DIM, "distance": "Euclid"}, "shard_number": 8}
    placed = config | {"placement": {"by": "centroid", "sample": "typical", "shards_max": 3}}
    points = [{"id": each, "vector": vector(), "payload": {"n": each}} for each in range(2000)]
    with Cluster(folder, size=1) as cluster:
        node = cluster[1]
        assert b"no collection" in node.send("PUT", "/collections/c", placed).body
        assert node.send("PUT", "/collections/typical", config | {"shard_number": 1}).result
        bits = placed | {"vectors": {"size": DIM, "distance": "Hamming"}}
        assert b"Hamming distance" in node.send("PUT", "/collections/c", bits).body
        assert b"need at least" in node.send("PUT", "/collections/c", placed).body
        assert node.send("PUT", "/collections/typical/points", {"points": points[:1500]}).result
        assert node.send("PUT", "/collections/c", placed).result
        assert node.send("DELETE", "/collections/typical").result
        assert node.send("PUT", "/collections/c/points", {"points": points[:3]}).result
        assert len(asked_shards(node, {"query": vector()})[0]) == 3  # the nearest shards have too few
        assert restore(node, "few", take_snapshot(node, "/collections/c")).result and node.count("few") == 3
        for batch in (points, [each | {"vector": vector()} for each in points]):
            assert node.send("PUT", "/collections/c/points", {"points": batch}).result
        assert node.count() == len(points)
        check_searches("c")
        assert asked_shards(node, {"query": 7})[1] <= 3
        assert asked_shards(node, {"query": vector(), "filter": {"must": [{"key": "n", "range": {"lt": 500}}]}})[1] == 8
        assert node.send("PUT", "/collections/c/points/vectors", {"points": [
            {"id": each, "vector": vector()} for each in range(20)]}).status == 412
        assert restore(node, "d", take_snapshot(node, "/collections/c")).result
        node.stop()
        cluster.start(1)
        node = cluster[1]
        check_searches("d")
        measured = node.send("GET", "/collections/d/cluster").result["placement"]["searches"][0]
        assert measured["limit"] == 10 and measured["recall"] >= 0.96, measured

"""Seeded property tests of pages and groups over several shards. GRAPE_SEED repeats a run."""

import os
import random

from cluster_support import Cluster
from server_support import Server, wait_until

SEED = int(os.environ.get("GRAPE_SEED", random.SystemRandom().randrange(1 << 32)))
VECTORS = {"size": 48, "distance": "Euclid"}


def some_vector(rng):
    return [round(rng.gauss(0, 1), 2) for _ in range(VECTORS["size"])]


def fill(nodes, rng, count):
    points = [{"id": i, "vector": some_vector(rng), "payload": {"doc": "long" if i % 10 else i % 130}}
              for i in range(count)]
    for node in nodes:
        assert node.send("PUT", "/collections/c/points", {"points": points}).result


def hits_of(points):
    return [(each["id"], each["score"], each.get("payload")) for each in points]


def read_pages(node, search, limit, end):
    return [hit for offset in range(0, end, limit) for hit in hits_of(node.send(
        "POST", "/collections/c/points/query", {**search, "limit": limit, "offset": offset}).result["points"])]


def pages_of_graph_searches_have_each_point_once(folder):
    rng = random.Random(SEED)
    with Cluster(folder, 1) as cluster:
        node = cluster[1]
        cluster.create(shard_number=2, vectors=VECTORS, optimizers_config={"indexing_threshold": 1})
        fill([node], rng, 1500)
        wait_until(lambda: node.send("GET", "/collections/c").result["indexed_vectors_count"] == 1500)
        for limit, end in [(3, 30)] * 10 + [(100, 1500)]:
            found = read_pages(node, {"query": some_vector(rng), "params": {"hnsw_ef": 1}}, limit, end)
            assert len({hit[0] for hit in found}) == len(found) == end


def hybrid_pages_and_groups_are_those_of_one_database(folder):
    rng = random.Random(SEED)
    with Server(folder) as single, Cluster(folder, 1) as cluster:
        assert single.send("PUT", "/collections/c", {"vectors": VECTORS}).result
        cluster.create(shard_number=3, vectors=VECTORS)
        nodes = (single, cluster[1])
        fill(nodes, rng, 300)
        for query in ({"fusion": "rrf"}, {"fusion": "dbsf"}, some_vector(rng)):
            parts = [{"query": some_vector(rng), "limit": rng.randint(3, 9), "expand": True} for _ in range(2)]
            nested = {"query": {"fusion": "rrf"}, "prefetch": parts, "limit": 12, "expand": True}
            search = {"query": query, "prefetch": [parts[0], nested], "with_payload": True}
            expected, got = (read_pages(each, search, 37, 300) for each in nodes)
            assert got == expected and sorted(hit[0] for hit in got) == list(range(300))
            for limit in (5, 20):
                body = {**search, "group_by": "doc", "limit": limit, "group_size": 2}
                expected, got = ([(group["id"], hits_of(group["hits"])) for group in each.send(
                    "POST", "/collections/c/points/query/groups", body).result["groups"]] for each in nodes)
                assert got == expected and [len(hits) for _, hits in got] == [2] * min(limit, 14)


def scans_and_facets_of_numbers_are_those_of_one_database(folder):
    def scan(node):
        found, page = [], {"any_order": True, "limit": 7, "offset": None}
        while not found or page["offset"] is not None:
            result = node.send("POST", "/collections/c/points/scroll", page).result
            found += [each["id"] for each in result["points"]]
            page["offset"] = result["next_page_offset"]
        return sorted(found)

    rng = random.Random(SEED)
    points = [{"id": i, "vector": some_vector(rng), "payload": {"n": 2**54 + rng.randrange(1000)}}
              for i in rng.sample(range(100), 100)]
    with Server(folder) as single, Cluster(folder, 1) as cluster:
        assert single.send("PUT", "/collections/c", {"vectors": VECTORS, "sharding_method": "custom"}).result
        assert single.send("PUT", "/collections/c/shards", {"shard_key": "a"}).result
        assert single.send("PUT", "/collections/c/points", {"points": points, "shard_key": "a"}).result
        cluster.create(shard_number=3, vectors=VECTORS)
        assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        assert scan(single) == scan(cluster[1]) == list(range(100))
        expected, got = (each.send("POST", "/collections/c/facet/numbers", {"key": "n", "interval": 256}).result
                         for each in (single, cluster[1]))
        assert got == expected and got["sum"] == sum(each["payload"]["n"] for each in points)

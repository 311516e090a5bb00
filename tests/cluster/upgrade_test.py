"""Upgrades a cluster node by node under load. GRAPE_OLD_SERVER is the grape-server of the previous release."""

import os

import pytest
from cluster_support import Cluster, Load
from server_support import Server, wait_until

SEARCHES = [{"query": [1, 2], "with_payload": True}, {"query": {"text": "word"}, "using": "text"},
            {"prefetch": [{"query": [1, 2]}, {"query": [2, 1]}], "query": {"fusion": "dbsf"}},
            {"query": {"ask": {"text": "a Word", "vector": [1, 2]}}},
            {"query": {"text": {"query": "wrod", "typos": True}}, "using": "text"},
            {"filter": "text matches 'A W*' ignoring case"}]


class Mixed(Cluster):
    old = frozenset({1, 2, 3})

    def launch(self, number, folder, options, settings):
        return Server(folder, *options, command=[os.environ["GRAPE_OLD_SERVER"]] if number in self.old else None,
                      **settings)


def use_everywhere(cluster, name):
    for number, node in cluster.nodes.items():
        own = f"/collections/{name}{number}"
        assert node.send("PUT", own, {"vectors": {"size": 2, "distance": "Dot"}, "shard_number": 1 + number % 2}).result
        assert node.send("PUT", f"{own}/index", {"field_name": "text", "field_schema": "text"}).result
        points = [{"id": i, "vector": [i, 0], "payload": {"text": "a word"}} for i in range(9)]
        assert node.send("PUT", f"{own}/points", {"points": points}).result
        for other in cluster.nodes.values():
            assert other.send("GET", own).result["points_count"] == 9
            assert all(len(other.send("POST", f"{own}/points/query", each).result["points"]) == 9 for each in SEARCHES)
            assert other.send("POST", f"{own}/points/payload?wait=true", {"points": [99], "payload": {}}).status == 404
            assert other.send("PUT", own, {"vectors": {}}).status == 409


def check_filters(cluster, name, matches):
    """All nodes must agree on the meaning of a filter, which is that of 0.5 until the last one is upgraded."""
    path = f"/collections/{name}"
    assert cluster[1].send("PUT", path, {"vectors": {"size": 1, "distance": "Dot"}}).result
    point = {"id": 1, "vector": [1], "payload": {"at": "2024-02-29T12:00:00Z", "text": "Modern Art"}}
    for selected in ("at = '2024-02-29T13:00:00+01:00'", "text contains art"):
        assert cluster[1].send("PUT", f"{path}/points", {"points": [point]}).result
        for node in cluster.nodes.values():
            assert node.send("POST", f"{path}/points/count", {"filter": selected}).result["count"] == matches
        assert cluster[1].send("POST", f"{path}/points/delete", {"filter": selected}).result
        assert all(node.count(name) == 1 - matches for node in cluster.nodes.values())


def check_small(cluster, node):
    """A replica of 0.5 cannot apply this setting."""
    for method, name in [("PUT", "small"), ("PATCH", "c")]:
        vectors = {"vectors": {"size": 2, "distance": "Dot"}} if method == "PUT" else {}
        reply = node.send(method, f"/collections/{name}", {**vectors, "small": True})
        assert (reply.status == 200) == (not cluster.old)
    assert cluster.old or node.send("GET", "/collections/c").result["config"]["small"]


def wait_for_shards(cluster, count):
    wait_until(lambda: all(each.send("GET", "/collections/c/cluster").result["shard_count"] == count
                           for each in cluster.nodes.values()))


def a_cluster_upgrades_node_by_node(folder):
    if "GRAPE_OLD_SERVER" not in os.environ:
        pytest.skip("needs the server of an earlier version; ./dev upgrade-cluster builds it")
    split, stored = {"start_resharding": {"direction": "up"}}, set()
    with Mixed(folder) as cluster:
        cluster.create(shard_number=3)
        for number in (1, 2, 3):
            with Load(cluster, [each for each in (1, 2, 3) if each != number], first_id=number * 1000000) as load:
                load.wait_for_progress()
                cluster.nodes.pop(number).stop()
                cluster.old -= {number}
                cluster.start(number)
                wait_until(lambda number=number: cluster[number].send("GET", "/readyz").status == 200)
                use_everywhere(cluster, f"during{number}_")
                if cluster.old:
                    check_filters(cluster, f"filters{number}", matches=0)
                    check_small(cluster, cluster[number])
                assert cluster[number].send("POST", "/collections/c/cluster", split).result
                wait_for_shards(cluster, 3 + number)
            stored |= load.acknowledged
            cluster.check_agreement()
        newest = cluster[1].send("GET", "/cluster").result["peers"]["1"]["format"]
        wait_until(lambda: all(each.send("GET", "/cluster").result["format"] == newest
                               for each in cluster.nodes.values()))
        check_filters(cluster, "filters", matches=1)
        check_small(cluster, cluster[1])
        assert cluster.ids() == stored

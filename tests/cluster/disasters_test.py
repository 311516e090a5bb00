"""Tests the commands for a lost majority, for new addresses and secrets, and for a server that becomes a cluster."""

import concurrent.futures
import os
import pathlib
import shutil
import subprocess

from cluster_support import TOKEN, Cluster, Load
from server_support import Server, program, wait_until
from snapshots_test import restore, take_snapshot

POINTS = "/collections/c/points"


def wait_until_ready(cluster):
    wait_until(lambda: all(each.send("GET", "/readyz").status == 200 for each in cluster.nodes.values()))


def peers(node):
    return {int(key): value for key, value in node.send("GET", "/cluster").result["peers"].items()}


def refusal_of(cluster, number, *options):
    words = [program(), f"{cluster.folder}/node{number}/db", "--port=0", "--grpc-port=0", *options,
             "--set", f"cluster.token={TOKEN}", "--set", f"cluster.p2p.host={cluster.address(number)}"]
    done = subprocess.run(words, check=False, text=True, capture_output=True, timeout=60)
    assert done.returncode != 0
    return done.stderr


def survivors_go_on_without_a_lost_majority(folder):
    with Cluster(folder, 5, cluster__rebalance=False) as cluster:
        stored = {"whole": [1, 2, 3], "part": [2, 4, 5], "gone": [3, 4, 5]}
        for name, nodes in stored.items():
            cluster.create(name, sharding_method="custom", replication_factor=5)
            assert cluster[1].send("PUT", f"/collections/{name}/shards",
                                   {"shard_key": "k", "placement": nodes, "replication_factor": 3}).result
            points = {"points": [{"id": each, "vector": [1, 2]} for each in range(50)], "shard_key": "k"}
            assert cluster[1].send("PUT", f"/collections/{name}/points", points, {"x-grape-acknowledge": "all"}).result
        snapshot = take_snapshot(cluster[1], "/collections/gone/shards/1")
        cluster.kill(1)
        assert "node 3 is running" in refusal_of(cluster, 1, "--lost-nodes", "3,4,5")
        assert "such as 2,3" in refusal_of(cluster, 1, "--lost-nodes", "db3")
        for number in (2, 3, 4, 5):
            cluster.kill(number)
        assert "not among the survivors" in refusal_of(cluster, 1, "--lost-nodes", "1,2,3")
        cluster.settings["cluster__lost_nodes"] = "3,4,5"
        cluster.start_all([1, 2])
        wait_until_ready(cluster)
        statement = pathlib.Path(folder, "node1/db/recovery.txt").read_text()
        assert "shard 1 of 'gone' is lost" in statement
        assert "shard 1 of 'part' may lack the writes after 20" in statement
        assert "shard 1 of 'whole'" not in statement and "collections, aliases" in statement
        assert peers(cluster[2]).keys() == {1, 2}
        assert cluster.ids("whole") == cluster.ids("part") == set(range(50))
        assert cluster[1].send("POST", "/collections/gone/points/count?timeout=1", {}).status == 503
        assert restore(cluster[2], "gone/shards/1", snapshot).result and cluster.ids("gone") == set(range(50))
        # A lost node that returns is shut out, and the option has no further effect.
        del cluster.settings["cluster__lost_nodes"]
        cluster.start(4)
        cluster.settings["cluster__lost_nodes"] = "3,4,5"
        cluster.nodes.pop(2).stop()
        cluster.start(2)
        cluster.start(6)
        wait_until(lambda: len(cluster.replicas("part", node=cluster[1])) == 3)
        assert peers(cluster[1]).keys() == {1, 2, 6} and cluster[4].send("GET", "/readyz").status == 503
        assert cluster.ids("part", cluster[6]) == set(range(50))


class Moving(Cluster):
    moved = frozenset()

    def address(self, number):
        return super().address(number + 100 if number in self.moved else number)


def nodes_change_their_addresses(folder):
    def wait_for_addresses():
        wanted = {each: f"{cluster.address(each)}:6335" for each in (1, 2, 3)}
        wait_until(lambda: all({key: value["uri"] for key, value in peers(node).items()} == wanted
                               for node in cluster.nodes.values()))
        wait_until_ready(cluster)

    with Moving(folder) as cluster:
        cluster[1].fill()
        with Load(cluster, [1, 2]) as load:
            cluster.nodes.pop(3).stop()
            cluster.moved = {3}
            cluster.start(3)
            wait_for_addresses()
        for number in (1, 2, 3):
            cluster.kill(number)
        cluster.moved = {1, 2}
        cluster.start_all([1, 2, 3])
        wait_for_addresses()
        assert cluster.ids() == {1, 2, 3} | load.acknowledged


def a_node_learns_that_it_was_removed(folder):
    with Cluster(folder) as cluster:
        cluster[1].fill()
        cluster.start(4)
        cluster.kill(3)
        assert cluster[1].send("DELETE", "/cluster/peer/3").result
        wait_until(lambda: 3 not in peers(cluster[1]))
        cluster.start(3)
        wait_until(lambda: b"was removed" in cluster[3].send("GET", "/readyz").body)
        wait_until(lambda: not os.listdir(f"{folder}/node3/db/shards"))


def the_token_and_the_key_change_under_load(folder):
    keys = []
    for name in ("old", "new"):
        pathlib.Path(folder, name).write_text(os.urandom(32).hex())
        keys.append(f"file:{folder}/{name}")
    tokens, stored = [TOKEN, "the next secret for tests"], set()
    with Cluster(folder, storage__encryption_key=keys[0], cluster__max_log_kb=16) as cluster:
        cluster.create()
        for own, other in ((0, 1), (1, 0), (1, None)):
            cluster.settings = {"cluster__token": tokens[own], "storage__encryption_key": keys[own],
                                "cluster__max_log_kb": 16}
            if other is not None:
                cluster.settings |= {"cluster__alt_token": tokens[other], "storage__alt_encryption_key": keys[other]}
            for number in (1, 2, 3):
                with Load(cluster, [each for each in (1, 2, 3) if each != number], len(stored)) as load:
                    cluster.nodes.pop(number).stop()
                    if (own, other, number) == (1, 0, 1):  # so that it fetches data with the other key
                        shutil.rmtree(f"{folder}/node1/db/shards")
                        wait_until(lambda: len(load.acknowledged) > 100)
                    load.wait_for_progress()
                    cluster.start(number)
                    wait_until_ready(cluster)
                stored |= load.acknowledged
        cluster.check_agreement()
        assert cluster.ids(node=cluster[1]) == stored
        cluster.kill(3)
        assert "key" in refusal_of(cluster, 3, "--set", f"storage.encryption_key={keys[0]}")
        cluster.settings["cluster__token"] = tokens[0]
        cluster.start(3)
        wait_until(lambda: "is cluster.token the same" in cluster[3].log())


def a_single_server_becomes_a_cluster_in_place(folder):
    def state(node):
        scroll = {"limit": 10000, "with_payload": True, "with_vector": True}
        return (node.send("GET", "/aliases").result, node.send("GET", "/collections/c").result["payload_schema"].keys(),
                [node.send("POST", f"/collections/{name}/points/scroll", scroll).result for name in ("live", "keyed")])

    pathlib.Path(folder, "key").write_text(os.urandom(32).hex())
    key = {"storage__encryption_key": f"file:{folder}/key"}
    os.makedirs(f"{folder}/node1")
    with Server(f"{folder}/node1", **key) as single:
        single.fill(count=3000)
        assert single.send("PUT", "/collections/c/index", {"field_name": "n", "field_schema": "integer"}).result
        action = {"create_alias": {"alias_name": "live", "collection_name": "c"}}
        assert single.send("POST", "/collections/aliases", {"actions": [action]}).result
        config = {"vectors": {"size": 2, "distance": "Dot"}, "sharding_method": "custom"}
        assert single.send("PUT", "/collections/keyed", config).result
        assert single.send("PUT", "/collections/keyed/shards", {"shard_key": "k"}).result
        point = {"points": [{"id": 1, "vector": [1, 2]}], "shard_key": "k"}
        assert single.send("PUT", "/collections/keyed/points", point).result
        before = state(single)
        cluster = Cluster(folder, **key)
        assert refusal_of(cluster, 1, "--bootstrap", cluster.address(1))
        assert state(single) == before
    assert "but not join one" in refusal_of(cluster, 1, "--join", cluster.address(2))
    assert "key" in refusal_of(cluster, 1, "--bootstrap", cluster.address(1))
    assert not os.path.exists(f"{folder}/node1/db/single")
    with cluster, concurrent.futures.ThreadPoolExecutor(3) as pool:
        assert list(pool.map(state, cluster.nodes.values())) == [before] * 3
        assert len(cluster.replicas()) == 3 and not os.path.exists(f"{folder}/node1/db/single")

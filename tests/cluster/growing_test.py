"""Checks splits, changes of the replication factor, shard keys, zones, gateways, feeds and encryption."""

import concurrent.futures
import os
import pathlib
import random
import signal
import time

from cluster_support import Cluster, Load
from server_support import Server, wait_until
from shard_keys_test import QdrantClient, check_clients, check_keys, check_promotion, m

SPLIT = {"start_resharding": {"direction": "up"}}


def layout(node):
    return node.send("GET", "/collections/c/cluster").result


def shards_split_under_load_and_kills(folder):
    with Cluster(folder) as cluster:
        cluster.create()
        first = set(range(20000))
        points = [{"id": each, "vector": [1, each], "payload": {"n": each}} for each in first]
        assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        with Load(cluster, [1, 2]) as load:
            for count in (2, 3, 4):
                load.wait_for_progress()
                assert cluster[1].send("POST", "/collections/c/cluster", SPLIT).result
                if count != 2:
                    time.sleep(random.uniform(0, 0.6))
                    cluster.kill(3)
                    cluster.start(3)
                wait_until(lambda count=count: all(layout(cluster[each])["shard_count"] == count for each in (1, 2)))
            load.wait_for_progress()
        cluster.check_agreement()
        assert cluster.ids(node=cluster[3]) == first | load.acknowledged
        sizes = [each["points_count"] for each in layout(cluster[3])["local_shards"]]
        assert sum(sizes) == cluster[3].count() == len(first | load.acknowledged) and min(sizes) > 0.9 * max(sizes)
        wait_until(lambda: not any(os.listdir(f"{folder}/node{each}/db/scratch") for each in (1, 2, 3)))


class Zoned(Cluster):
    """Nodes 1 and 2 share a zone, and node 4 is a gateway."""

    def launch(self, number, folder, options, settings):
        return Server(folder, *options, cluster__zone="aabb"[number - 1], cluster__gateway=number == 4, **settings)


def replicas_follow_their_factor_and_the_zones(folder):
    with Zoned(folder) as cluster:
        cluster.start(4)
        cluster.create(shard_number=2, replication_factor=1)
        points = [{"id": each, "vector": [1, 2]} for each in range(50)]
        assert cluster[4].send("PUT", "/collections/c/points", {"points": points}).result

        def nodes_of(shard):
            return {each["peer_id"] for each in cluster.replicas(shard=shard)}

        for factor, allowed in ((3, [{1, 2, 3}]), (2, [{1, 3}, {2, 3}])):
            assert cluster[4].send("PATCH", "/collections/c", {"params": {"replication_factor": factor}}).result
            wait_until(lambda allowed=allowed: nodes_of(0) in allowed and nodes_of(1) in allowed)
            assert cluster[4].send("GET", "/collections/c").result["config"]["params"]["replication_factor"] == factor
        assert cluster.ids(node=cluster[4]) == set(range(50)) and not os.listdir(f"{folder}/node4/db/shards")


def shard_keys_have_their_own_shards(folder):
    os.makedirs(f"{folder}/plain")
    with Cluster(folder, cluster__rebalance=False) as cluster, Server(f"{folder}/plain") as plain:
        check_keys(cluster[1], plain, shards_number=2, replication_factor=2)
        check_clients(cluster[2])
        assert cluster[1].send("PUT", "/collections/c/shards", {"shard_key": "own", "placement": [1]}).result
        cluster.kill(2)
        cluster.kill(3)
        point = {"points": [{"id": 1, "vector": [1, 2]}], "shard_key": "own"}
        search, eventual = {"query": [1, 2], "shard_key": "own"}, {"x-grape-consistency": "eventual"}
        assert cluster[1].send("PUT", "/collections/c/points", point, eventual).result
        found = cluster[1].send("POST", "/collections/c/points/query", search, eventual).result
        assert [(each["id"], each["shard_key"]) for each in found["points"]] == [(1, "own")]


def tenants_get_their_own_shards_under_load(folder):
    with Cluster(folder) as cluster:
        check_promotion(list(cluster.nodes.values()), 3)
        cluster.check_agreement()


def the_feed_has_the_changes_of_all_shards(folder):
    with Cluster(folder) as cluster:
        cluster.create(shard_number=4, change_feed_commits=100)
        start = cluster[1].send("POST", "/collections/c/changes", {}).result["position"]
        for first in range(0, 60, 20):
            points = [{"id": each, "vector": [1, 2]} for each in range(first, first + 20)]
            assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        for body in ({"position": start}, {"from_version": 1}):
            ids, page = [], cluster[2].send("POST", "/collections/c/changes", {**body, "limit": 7}).result
            while page["commits"]:
                new = [each for commit in page["commits"] for each in commit["upserted"]]
                assert len(new) <= 7
                ids += new
                later = {"position": page["position"], "limit": 7}
                page = cluster.any().send("POST", "/collections/c/changes", later).result
            assert sorted(ids) == list(range(60))
        assert cluster[1].send("POST", "/collections/c/changes", {"from_version": 2}).status == 412
        assert cluster[1].send("POST", "/collections/c/cluster", SPLIT).status == 400


def a_key_encrypts_logs_replicas_and_copies(folder):
    secret, key = os.urandom(20).hex(), pathlib.Path(folder, "key")
    key.write_text(os.urandom(32).hex())
    with Cluster(folder, storage__encryption_key=f"file:{key}", cluster__max_log_kb=16) as cluster:
        cluster.create()
        cluster.kill(3)
        for first in range(0, 2000, 100):
            points = [{"id": each, "vector": [1, 2], "payload": {"text": secret}} for each in range(first, first + 100)]
            assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        wait_until(lambda: cluster[cluster.leader()].send("GET", "/cluster").result["peers"]["3"]["state"] == "silent")
        cluster.start(3)
        wait_until(lambda: "fetched the data" in cluster[3].log())
        assert cluster[1].send("POST", "/collections/c/cluster", SPLIT).result
        wait_until(lambda: layout(cluster[3])["shard_count"] == 2)
        made = cluster[3].send("POST", "/collections/c/snapshots").result["name"]
        assert cluster[3].send("PUT", "/collections/d/snapshots/recover", {"location": f"file:///c/{made}"}).result
        assert cluster.ids("d") == set(range(2000))
    files = [each for each in pathlib.Path(folder).rglob("*") if each.is_file()]
    assert not [each for each in files if secret.encode() in each.read_bytes()]


def grpc_reads_of_a_paused_node_use_the_present_shard_keys(folder):
    with Cluster(folder) as cluster, concurrent.futures.ThreadPoolExecutor() as pool:
        cluster.create(sharding_method="custom")
        client = QdrantClient(cluster[3].host, port=cluster[3].port, grpc_port=cluster[3].grpc_port, prefer_grpc=True,
                              timeout=60)
        for key in (1, 2, 3):
            assert client.count("c").count == key - 1
            cluster[3].process.send_signal(signal.SIGSTOP)
            try:
                assert cluster[1].send("PUT", "/collections/c/shards", {"shard_key": key}).result
                point = {"shard_key": key, "points": [{"id": 1, "vector": [1, 2]}]}
                assert cluster[1].send("PUT", "/collections/c/points", point).result
                counted = pool.submit(client.count, "c", shard_key_selector=key)
                time.sleep(0.1)  # for the request to arrive
            finally:
                cluster[3].process.send_signal(signal.SIGCONT)
            assert counted.result().count == 1


def grpc_changes_replicas(folder):
    with Cluster(folder, cluster__rebalance=False) as cluster:
        cluster.create(replication_factor=1)
        first = cluster.leader()
        second, third = {1, 2, 3} - {first}
        client = QdrantClient(cluster[1].host, port=cluster[1].port, grpc_port=cluster[1].grpc_port, prefer_grpc=True)
        for operation, nodes in [
                (m.ReplicateShardOperation(replicate_shard=m.ReplicateShard(
                    shard_id=0, from_peer_id=first, to_peer_id=second)), [first, second]),
                (m.MoveShardOperation(move_shard=m.MoveShard(
                    shard_id=0, from_peer_id=first, to_peer_id=third)), [second, third]),
                (m.DropReplicaOperation(drop_replica=m.Replica(shard_id=0, peer_id=second)), [third])]:
            assert client.cluster_collection_update("c", operation)
            cluster.wait_for_replicas(nodes)
        copy = {"shard_id": 0, "from_peer_id": third, "to_peer_id": second}
        restart = {"restart_transfer": copy | {"method": "snapshot"}}
        assert cluster[first].send("POST", "/collections/c/cluster", restart).status == 404
        cluster.kill(second)  # so that the copy cannot end
        for operation in ({"replicate_shard": copy}, restart):
            assert cluster[first].send("POST", "/collections/c/cluster", operation).result
        cluster.start(second)
        cluster.wait_for_replicas([second, third])


def words_and_indexes_span_the_shards(folder):
    pick = random.Random(1)
    os.makedirs(f"{folder}/one")

    def text(words):
        return " ".join(f"w{int(pick.paretovariate(0.5)) % 200}" for _ in range(words))

    points = [{"id": i, "payload": {"text": (words := text(pick.randrange(3, 30))), "kind": f"k{i % 7}"},
               "vector": {"": [pick.random(), pick.random()], "words": {"text": words, "model": "qdrant/bm25"}}}
              for i in range(12000)]
    config = {"vectors": {"size": 2, "distance": "Euclid"}, "sparse_vectors": {"words": {"modifier": "idf"}},
              "shard_number": 6}
    with Cluster(folder) as cluster, Server(f"{folder}/one") as one:
        for server in (cluster[1], one):
            assert server.send("PUT", "/collections/c", config).result
            assert server.send("PUT", "/collections/c/index", {"field_name": "text", "field_schema": "text"}).result
            assert server.send("PUT", "/collections/c/points", {"points": points}).result
        for _ in range(15):
            sparse = {"query": {"text": text(3), "model": "qdrant/bm25"}, "using": "words"}
            ranked = {"query": {"text": text(3)}, "using": "text"}
            near = {"query": [pick.random(), pick.random()], "params": {"exact": True},
                    "filter": {"must": [{"key": "kind", "match": {"value": "k1"}}]}}
            both = {"prefetch": [sparse, ranked, near]}
            for search in (sparse, ranked, {**near, "offset": 30}, {**both, "query": {"fusion": "dbsf"}},
                           {**both, "query": {"formula": {"sum": ["$score[0]", {"mult": [3, "$score[1]"]}]}}}):
                got, expected = ([(each["id"], each["score"], each["payload"]) for each in server.send(
                    "POST", "/collections/c/points/query", {**search, "with_payload": True}).result["points"]]
                    for server in (cluster.any(), one))
                assert got == expected, search
        wait_until(lambda: cluster[2].send("GET", "/collections/c").result["payload_schema"].get("kind"))
        wait_until(lambda: cluster[2].send("GET", "/collections/c").result["indexed_vectors_count"])
        cluster.check_agreement()

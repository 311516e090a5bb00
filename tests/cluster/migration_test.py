"""Tests that shards split and move, and that nodes restart, while requests go on."""

import concurrent.futures
import glob
import json
import os
import random
import re
import signal
import threading
import time

from cluster_support import Client, Cluster, Load
from server_support import Server, wait_until
from snapshots_test import restore, take_snapshot

SPLIT = {"start_resharding": {"direction": "up"}}
POINTS = "/collections/c/points"


def layout(node):
    return node.send("GET", "/collections/c/cluster").result


def split(cluster, numbers=(1, 2, 3)):
    count = layout(cluster[numbers[0]])["shard_count"]
    assert cluster[numbers[0]].send("POST", "/collections/c/cluster", SPLIT).result
    wait_until(lambda: all(layout(cluster[each])["shard_count"] == count + 1 for each in numbers))


def contents(node, query=""):
    body = {"limit": 1000000, "with_payload": True, "with_vector": True}
    return {each["id"]: each for each in node.send("POST", f"{POINTS}/scroll{query}", body).result["points"]}


def random_write(pick):
    """Returns a method, a path and a body. Some of them fail as a whole because of one point."""
    ids = pick.sample(range(400), pick.choice([1, 1, 2, 20]))
    group = {"must": {"key": "group", "match": {"value": pick.randrange(40)}}}
    selection = pick.choice([{"points": ids}, {"filter": group}])
    points = [{"id": each, "vector": {"a": [pick.randrange(9), 1]}} for each in ids]
    whole = [each | {"payload": {"group": pick.randrange(40)}} for each in points]
    return pick.choice([
        ("PUT", POINTS, {"points": whole}),
        ("PUT", POINTS, {"points": whole}),
        ("PUT", POINTS, {"points": whole, "update_filter": group}),
        ("PUT", POINTS, {"points": [each | {"if_version": 0} for each in whole]}),
        ("PUT", f"{POINTS}/vectors?wait=true", {"points": [each | {"vector": {"b": [2, 2]}} for each in points]}),
        ("POST", f"{POINTS}/vectors/delete", selection | {"vector": ["b"]}),
        ("POST", f"{POINTS}/payload?wait=true", selection | {"payload": {"n": pick.random()}}),
        ("POST", f"{POINTS}/payload/delete?wait=true", selection | {"keys": ["n"]}),
        ("POST", f"{POINTS}/delete", {"points": ids[:3]}),
        ("POST", f"{POINTS}/batch", {"operations": [{"delete": {"points": ids[:1]}}, {"upsert": {"points": whole}}]}),
        ("PUT", "/collections/c/index", {"field_name": pick.choice(["group", "n"]), "field_schema": "float"}),
        ("DELETE", "/collections/c/index/n", None)])


def a_split_keeps_each_write_and_each_version(folder):
    """A single server gets the same writes, until the first one that the halves may have answered."""
    pick = random.Random(os.environ["GRAPE_SEED"])
    config = {"vectors": {name: {"size": 2, "distance": "Dot"} for name in "ab"}}
    first = [{"id": each, "vector": {"a": [each, 1]}, "payload": {"text": "x" * 200}} for each in range(400, 8400)]
    os.makedirs(f"{folder}/one")
    with Cluster(folder) as cluster, Server(f"{folder}/one") as one:
        for server in (cluster[1], one):
            assert server.send("PUT", "/collections/c", config).result
            assert server.send("PUT", POINTS, {"points": first}).result
        # A split waits only for nodes that have reported their replica, and are not silent.
        cluster.check_agreement()
        paused = time.monotonic()
        cluster[3].process.send_signal(signal.SIGSTOP)  # so it copies while the others follow
        assert cluster[1].send("POST", "/collections/c/cluster", SPLIT).result
        wait_until(lambda: len(os.listdir(f"{folder}/node1/db/shards")) == 3)
        cluster[3].process.send_signal(signal.SIGCONT)
        awaited = [1, 2, 3] if time.monotonic() - paused < 1 else [1, 2]
        writes = 0
        while layout(cluster[1])["shard_count"] == 1:
            write = random_write(pick)
            status = cluster[1].send(*write).status
            if layout(cluster[1])["shard_count"] == 2:
                break
            assert status == one.send(*write).status, write
            writes += 1
        before = contents(one, "?with_version=true")
        one.send(*write)
        after = contents(one)
        for node in cluster.nodes.values():
            found = contents(node, "?with_version=true")
            for each in found.keys() | before.keys():
                plain = found.get(each) and {key: value for key, value in found[each].items() if key != "version"}
                is_last = re.search(rf"\b{each}\b|filter", json.dumps(write[2])) and each < 400
                assert found.get(each) == before.get(each) or (is_last and (status != 200 or plain == after.get(each)))
        cluster.check_agreement()
        print(writes, "writes")
        assert not any(re.search("cannot copy|fetched the data", cluster[each].log()) for each in awaited)
        cluster.kill(2)
        cluster.start(2)
        assert contents(cluster[2], "?with_version=true") == found
        wait_until(lambda: len(glob.glob(f"{folder}/node*/db/shards/*")) == 6)


def async_writes_and_sessions_survive_splits(folder):
    def write(first):
        node, written = cluster[first], set()
        while not is_over.is_set():
            point = first + 10 * len(written)
            body = {"points": [{"id": point, "vector": [1, 2]}]}
            headers = {"x-grape-consistency": "session"} if first == 3 else {"x-grape-acknowledge": "async"}
            reply = node.send("PUT", POINTS, body, headers)
            assert reply.status == 200, reply
            written.add(point)
            if first == 3:
                headers["x-grape-session"] = reply.headers["x-grape-session"]
                assert cluster[2].send("POST", POINTS, {"ids": [point]}, headers).result
        return written

    is_over = threading.Event()
    with Cluster(folder) as cluster, concurrent.futures.ThreadPoolExecutor(3) as pool:
        cluster.create()
        writers = [pool.submit(write, each) for each in (1, 2, 3)]
        try:
            for _ in range(3):
                split(cluster)
        finally:
            is_over.set()
        written = set().union(*(each.result() for each in writers))
        wait_until(lambda: cluster.ids() == written, 20)


def a_split_outlasts_the_first_text_of_a_vector(folder):
    def text(words):
        return {"text": words, "model": "qdrant/bm25", "options": {"language": "german"}}

    with Cluster(folder) as cluster:
        cluster.create(sparse_vectors={"words": {}})
        cluster.check_agreement()
        cluster[3].process.send_signal(signal.SIGSTOP)  # the others wait for it for two seconds
        assert cluster[1].send("POST", "/collections/c/cluster", SPLIT).result
        wait_until(lambda: len(os.listdir(f"{folder}/node1/db/shards")) == 3)
        assert cluster[1].send("PUT", POINTS, {"points": [{"id": 1, "vector": {"words": text("Häuser")}}]}).result
        cluster[3].process.send_signal(signal.SIGCONT)
        wait_until(lambda: "resharding_operations" not in layout(cluster[1]))
        assert layout(cluster[1])["shard_count"] == 2 and cluster.ids() == {1}


def an_aborted_split_leaves_nothing(folder):
    with Cluster(folder) as cluster:
        cluster[1].fill(count=100)
        with Load(cluster, [1, 2]) as load:
            cluster.kill(3)
            assert cluster[1].send("POST", "/collections/c/cluster", SPLIT).result
            aborted = cluster[1].send("POST", "/collections/c/cluster", {"abort_resharding": {}}).status == 200
            wait_until(lambda: "resharding_operations" not in layout(cluster[1]))
            load.wait_for_progress()
        assert layout(cluster[1])["shard_count"] == (1 if aborted else 2)
        wait_until(lambda: len(glob.glob(f"{folder}/node[12]/db/shards/*")) == (2 if aborted else 4))
        assert cluster.ids() == set(range(1, 101)) | load.acknowledged


def the_snapshot_of_a_shard_restores_both_of_its_halves(folder):
    with Cluster(folder) as cluster:
        cluster.create(shard_number=2)
        points = {"points": [{"id": each, "vector": [1, 2]} for each in range(200)]}
        assert cluster[1].send("PUT", POINTS, points).result
        snapshots = [take_snapshot(cluster[1], f"/collections/c/shards/{each}") for each in (0, 1)]
        split(cluster)
        assert cluster[1].send("POST", f"{POINTS}/delete", {"filter": {}}).result
        assert b"another shard" in restore(cluster[1], "c/shards/2", snapshots[1]).body
        assert b"another shard" in restore(cluster[1], "c/shards/1", snapshots[0]).body
        for shard, snapshot in enumerate([*snapshots, snapshots[0]]):
            assert restore(cluster[1], f"c/shards/{shard}", snapshot).result
        assert cluster.ids() == set(range(200)) and cluster[2].count() == 200


def an_interrupted_copy_continues(folder):
    def copied_bytes():
        return sum(os.path.getsize(each) for each in glob.glob(f"{folder}/node{target}/db/copies/*/files/*"))

    with Cluster(folder, cluster__rebalance=False, cluster__max_log_kb=64, cluster__transfer_mb_per_sec=2) as cluster:
        cluster.create(vectors={"size": 256, "distance": "Dot"}, replication_factor=1)
        source = cluster.leader()
        target = source % 3 + 1
        for first in range(0, 8000, 1000):
            points = [{"id": each, "vector": [each % 97] * 256} for each in range(first, first + 1000)]
            assert cluster[source].send("PUT", POINTS, {"points": points}).result
        move = {"move_shard": {"shard_id": 0, "from_peer_id": source, "to_peer_id": target}}
        assert cluster[source].send("POST", "/collections/c/cluster", move).result
        for victim, size in ((target, 2 << 20), (source, 4 << 20)):
            wait_until(lambda size=size: copied_bytes() >= size)
            cluster.kill(victim)
            cluster.start(victim)
        cluster.wait_for_replicas([target])
        assert int(re.search(r"(\d+) KiB were left from an earlier attempt", cluster[target].log())[1]) >= 3 << 10
        assert cluster[target].count() == 8000 and not os.listdir(f"{folder}/node{target}/db/copies")


def a_copy_from_a_hanging_node_goes_on_from_another(folder):
    with Cluster(folder, size=4, cluster__rebalance=False, cluster__max_log_kb=64,
                 cluster__transfer_mb_per_sec=1) as cluster:
        cluster.create(vectors={"size": 256, "distance": "Dot"}, replication_factor=3)
        source, (target,) = cluster.leader(), {1, 2, 3, 4} - {each["peer_id"] for each in cluster.replicas()}
        for first in range(0, 4000, 1000):
            points = [{"id": each, "vector": [each % 97] * 256} for each in range(first, first + 1000)]
            assert cluster[source].send("PUT", POINTS, {"points": points}).result
        copy = {"replicate_shard": {"shard_id": 0, "from_peer_id": source, "to_peer_id": target}}
        assert cluster[source].send("POST", "/collections/c/cluster", copy).result
        wait_until(lambda: glob.glob(f"{folder}/node{target}/db/copies/*/files/*"))
        cluster[source].process.send_signal(signal.SIGSTOP)
        wait_until(lambda: "fetched the data" in cluster[target].log(), 60)
        cluster[source].process.send_signal(signal.SIGCONT)
        assert "that node is silent" in cluster[target].log()


def two_copies_and_an_arbiter_survive_each_restart(folder):
    def arbiter():
        return wait_until(lambda: layout(cluster.any()).get("arbiters"))[0]["peer_id"]

    def restart_each():
        for number in (1, 2, 3):
            others = [each for each in (1, 2, 3) if each != number]
            wait_until(lambda: all(each.send("GET", "/readyz").status == 200 for each in cluster.nodes.values()))
            with Load(cluster, others, first_id=len(stored) + 1000) as load:
                cluster.kill(number)
                load.wait_for_progress()
            stored.update(load.acknowledged)
            cluster.start(number)

    stored = set()
    with Cluster(folder, cluster__rebalance=False, cluster__max_log_kb=16) as cluster:
        cluster.create(replication_factor=2)
        voter = arbiter()
        restart_each()
        assert not os.listdir(f"{folder}/node{voter}/db/shards")
        first, second = {1, 2, 3} - {voter}
        move = {"move_shard": {"shard_id": 0, "from_peer_id": first, "to_peer_id": voter}}
        assert cluster[1].send("POST", "/collections/c/cluster", move).result
        cluster.wait_for_replicas([second, voter])
        wait_until(lambda: arbiter() == first and cluster[1].send("GET", "/cluster").result["shards"]["moving"] == 0)
        split(cluster)
        cluster.check_agreement()
        cluster.kill(second)
        assert cluster.ids() == stored
        assert Client().send(cluster[first], "PUT", POINTS, {"points": [{"id": 1, "vector": [1, 2]}]})[0] == 200

"""Tests the life of a cluster: founding, failures, joining, moving, leaving, and the levels of consistency."""

import concurrent.futures
import datetime
import glob
import os
import random
import shutil
import signal
import subprocess
import time

from cluster_support import TOKEN, Cluster, Load
from access_test import KEYS, token
from server_support import Server, program, wait_until

SMALL_LOG = {"cluster__max_log_kb": 64}
POINT = {"points": [{"id": 1, "vector": [1, 1]}]}


def fill(cluster, count, payload_bytes=1000):
    """The payloads cannot be compressed, so a transfer takes its time."""
    for first in range(0, count, 100):
        points = [{"id": i, "vector": [i, 1], "payload": {"text": random.randbytes(payload_bytes // 2).hex()}}
                  for i in range(first, first + 100)]
        assert cluster.any().send("PUT", "/collections/c/points", {"points": points}).result
    return set(range(count))


def change_shard(cluster, operation, **arguments):
    return cluster.any().send("POST", "/collections/c/cluster", {operation: {"shard_id": 0, **arguments}})


def requests_go_on_when_the_leader_dies(folder):
    with Cluster(folder) as cluster:
        cluster.create()
        for _ in range(2):
            leader = cluster.leader()
            with Load(cluster, cluster.nodes.keys() - {leader}, random.randrange(1 << 40)) as load:
                load.wait_for_progress()
                cluster.kill(leader)
                load.wait_for_progress()
                cluster.start(leader)
                load.wait_for_progress()
            assert load.acknowledged <= cluster.ids(node=cluster[leader])
        cluster.check_agreement()


def all_nodes_restart_without_flags(folder):
    with Cluster(folder) as cluster:
        cluster.create(shard_number=2)
        ids = fill(cluster, 200)
        cluster.nodes.pop(1).stop()
        cluster.kill(2)
        cluster.kill(3)
        for number in (1, 2):
            cluster.nodes[number] = Server(os.path.join(folder, f"node{number}"), cluster__token=TOKEN,
                                           cluster__p2p__host=cluster.address(number))
        assert cluster.ids() == ids


def a_minority_refuses_writes_but_can_read_old_data(folder):
    with Cluster(folder) as cluster:
        cluster.create()
        everywhere = {"x-grape-acknowledge": "all"}
        assert cluster[1].send("PUT", "/collections/c/points", POINT, everywhere).result
        assert cluster.ids(node=cluster[1]) == {1}
        cluster.kill(3)
        assert cluster[1].send("PUT", "/collections/c/points", POINT).result
        reply = cluster[1].send("PUT", "/collections/c/points?timeout=1", POINT, everywhere)
        assert reply.status == 500 and b"may still be applied" in reply.body, reply
        cluster.kill(2)
        assert cluster[1].send("PUT", "/collections/c/points?timeout=1", POINT).status in (500, 503)
        assert cluster[1].send("POST", "/collections/c/points/count?timeout=1", {}).status == 503
        assert cluster.ids(headers={"x-grape-consistency": "eventual"}) == {1}
        assert cluster[1].metric("cluster_peers_total") == 3
        assert cluster[1].metric('cluster_working_state{state="working"}') == 1
        assert abs(cluster[1].metric("cluster_last_update_timestamp_seconds") - time.time()) < 15


def a_minority_does_not_accept_a_token_that_may_be_revoked(folder):
    headers = {**token({"value_exists": {"collection": "c", "matches": [{"key": "n", "value": 2}]}}),
               "x-grape-consistency": "eventual"}
    with Cluster(folder, 2, **KEYS) as cluster:
        cluster[1].fill()
        wait_until(lambda: cluster[1].send("POST", "/collections/c/points/count", {}, headers).status == 200)
        cluster.kill(2)
        assert cluster[1].send("POST", "/collections/c/points/count", {}, headers).status == 503


def a_session_reads_its_own_writes(folder):
    with Cluster(folder) as cluster:
        cluster.create(shard_number=2)
        headers = {"x-grape-consistency": "session"}
        for point in range(30):
            body = {"points": [{"id": point, "vector": [1, 1]}]}
            headers["x-grape-session"] = cluster.any().send("PUT", "/collections/c/points", body, headers).headers[
                "x-grape-session"]
            assert cluster.ids(headers=headers) == set(range(point + 1))
        assert "x-grape-session" not in cluster[1].send("GET", "/healthz", None, headers).headers
        quick = {"x-grape-acknowledge": "async"}
        assert cluster[1].send("POST", "/collections/c/points/delete", {"points": [1]}, quick).result
        wait_until(lambda: 1 not in cluster.ids())
        assert cluster[1].send("PUT", "/collections/c/points", {"points": [{"id": 1, "vector": [1]}]},
                               quick).status == 400
        for name in ("consistency", "acknowledge", "session"):
            assert cluster[1].send("GET", "/collections", None, {f"x-grape-{name}": "x"}).status == 400


def a_session_includes_what_it_has_read(folder):
    def send(method, path, body):
        """Returns the result, and the index in the header of a new session."""
        reply = cluster[1].send(method, f"/collections/c/points{path}", body, {"x-grape-consistency": "session"})
        return reply.result, int(reply.headers["x-grape-session"].partition(".")[2])

    def write(point):
        return send("PUT", "", {"points": [{"id": point, "vector": [1, 1]}]})[1]

    with Cluster(folder, size=1) as cluster, concurrent.futures.ThreadPoolExecutor(8) as pool:
        cluster.create()
        # Each entry after the first write adds one point.
        first, writes = write(0), []
        for point in range(1, 400):
            writes.append(pool.submit(write, point))
        while not writes[-1].done():
            result, index = send("POST", "/count", {})
            assert index >= first + result["count"] - 1
        assert max(each.result() for each in writes) == first + len(writes)


def a_replica_that_is_behind_or_lost_fetches_the_data(folder):
    with Cluster(folder, **SMALL_LOG) as cluster:
        cluster.create()
        cluster.kill(3)
        ids = fill(cluster, 1000)
        for is_lost in (False, True):
            if is_lost:
                cluster.kill(3)
                shutil.rmtree(*glob.glob(f"{folder}/node3/db/shards/*"))
            cluster.start(3)
            wait_until(lambda: "fetched the data" in cluster[3].log())
            assert cluster.ids(node=cluster[3], headers={"x-grape-consistency": "eventual"}) == ids
        cluster.check_agreement()


def the_largest_request_survives_a_restart(folder):
    with Cluster(folder) as cluster:
        cluster.create()
        points = [{"id": i, "vector": [1, 1], "payload": {"text": random.randbytes(15000).hex()}} for i in range(1000)]
        assert cluster[1].send("PUT", "/collections/c/points?timeout=100", {"points": points}).result
        for number in (1, 2, 3):
            cluster.kill(number)
        cluster.start_all((1, 2, 3))
        assert cluster.ids() == set(range(1000))


def a_shard_moves_under_load_while_nodes_die(folder):
    with Cluster(folder, cluster__transfer_mb_per_sec=1, cluster__rebalance=False, **SMALL_LOG) as cluster:
        cluster.create()
        ids = fill(cluster, 1000)
        cluster.start(4)
        holders = {1, 2, 3}
        for role in ("none", "source", "target", "leader"):
            leader, (target,) = cluster.leader(), {1, 2, 3, 4} - holders
            source = leader if role == "none" else min(holders - {leader})
            victim = {"source": source, "target": target, "leader": leader}.get(role)
            with Load(cluster, cluster.nodes.keys() - {victim}, random.randrange(1 << 40)) as load:
                assert change_shard(cluster, "move_shard", from_peer_id=source, to_peer_id=target).result
                if victim:
                    time.sleep(random.uniform(0, 1.5))
                    cluster.kill(victim)
                    load.wait_for_progress()
                if role == "target":
                    cluster.start(victim)
                holders ^= {source, target}
                cluster.wait_for_replicas(holders)
            ids |= load.acknowledged
            if victim not in (None, *cluster.nodes):
                cluster.start(victim)
            assert cluster.ids(node=cluster[target], headers={"x-grape-consistency": "linearizable"}) == ids
            wait_until(lambda: not os.listdir(f"{folder}/node{source}/db/shards"))
        cluster.check_agreement()


def a_move_refuses_no_write_after_its_first_fetch_has_failed(folder):
    with Cluster(folder, cluster__rebalance=False, **SMALL_LOG) as cluster:
        cluster.create(replication_factor=1)
        fill(cluster, 1000)
        source = cluster.leader()
        for target in sorted({1, 2, 3} - {source}):
            os.rmdir(copies := f"{folder}/node{target}/db/copies")
            open(copies, "wb").close()
            assert change_shard(cluster, "move_shard", from_peer_id=source, to_peer_id=target).result
            wait_until(lambda: any(each["is_stalled"] for each in cluster.replicas()))
            os.remove(copies)
            os.mkdir(copies)

            def has_moved(target=target):
                assert cluster[target].send("PUT", "/collections/c/points", POINT).result
                return [each["peer_id"] for each in cluster.replicas()] == [target]

            wait_until(has_moved)
            cluster.wait_for_replicas([target])
            source = target


def a_move_can_be_aborted_and_replicas_added(folder):
    with Cluster(folder, cluster__rebalance=False) as cluster:
        cluster.create(replication_factor=1)
        ids = fill(cluster, 100)
        source = cluster.leader()
        target, other = {1, 2, 3} - {source}
        assert change_shard(cluster, "drop_replica", peer_id=source).status == 400
        assert change_shard(cluster, "move_shard", from_peer_id=source, to_peer_id=9).status == 404
        assert change_shard(cluster, "replicate_shard", from_peer_id=source, to_peer_id=source).status == 400
        assert change_shard(cluster, "start_resharding", direction="down").status == 501
        cluster.kill(target)
        assert change_shard(cluster, "move_shard", from_peer_id=source, to_peer_id=target).result
        assert change_shard(cluster, "replicate_shard", from_peer_id=source, to_peer_id=other).status == 409
        assert change_shard(cluster, "abort_transfer").result
        cluster.wait_for_replicas([source])
        assert change_shard(cluster, "replicate_shard", from_peer_id=source, to_peer_id=other).result
        cluster.wait_for_replicas([source, other])
        assert change_shard(cluster, "drop_replica", peer_id=source).result
        cluster.wait_for_replicas([other])
        assert cluster.ids() == ids


def a_cluster_grows_from_one_node_and_drains_it(folder):
    with Cluster(folder, size=1) as cluster:
        cluster.create(shard_number=3)
        ids = fill(cluster, 300, 10)
        assert cluster[1].send("DELETE", "/cluster/peer/1").status == 400
        for number in (2, 3, 4):
            cluster.start(number)
        with Load(cluster, [2, 3, 4]) as load:
            wait_until(lambda: len({each["peer_id"] for each in cluster.replicas()}) == 3)
            assert cluster[2].send("DELETE", "/cluster/peer/1").result
            wait_until(lambda: "1" not in cluster[2].send("GET", "/cluster").result["peers"])
            cluster.nodes.pop(1).stop()
            load.wait_for_progress()
        assert cluster.ids() == ids | load.acknowledged
        cluster.create("d")


def a_node_with_a_new_disk_is_a_new_member(folder):
    with Cluster(folder) as cluster:
        cluster.create()
        ids = fill(cluster, 100)
        cluster.kill(3)
        shutil.rmtree(f"{folder}/node3")
        cluster.start(3)
        assert cluster[3].send("GET", "/cluster").result["peer_id"] == 4
        cluster.wait_for_replicas([1, 2, 4])
        wait_until(lambda: cluster[1].send("GET", "/cluster").result["peers"].keys() == {"1", "2", "4"})
        cluster.kill(1)
        assert cluster.ids() == ids


def replicas_on_a_dead_node_are_replaced(folder):
    with Cluster(folder, cluster__repair_after_sec=5, cluster__rebalance=False) as cluster:
        cluster.create(ttl_field="expires")
        past = (datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=1)).isoformat()
        points = [{"id": 1, "vector": [1, 1], "payload": {"expires": past}}, {"id": 2, "vector": [1, 1]}]
        assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        cluster.start(4)
        cluster.kill(2)
        cluster.wait_for_replicas([1, 3, 4])
        wait_until(lambda: cluster.ids() == {2})  # expiry is replicated too
        cluster.check_agreement()


def a_replica_that_applies_a_write_after_the_expiry_agrees(folder):
    with Cluster(folder) as cluster:
        cluster.create(ttl_field="expires", shard_number=1, replication_factor=3)
        cluster.kill(3)
        wait_until(lambda: cluster[1].send("POST", "/collections/c/points/count", {}).status == 200)
        soon = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(seconds=2)
        points = [{"id": 1, "vector": [1, 1], "payload": {"expires": soon.isoformat()}}]
        assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        kept = cluster[1].send("POST", "/collections/c/points/payload/clear", {"filter": {}}).result["points"]
        wait_until(lambda: datetime.datetime.now(datetime.timezone.utc) > soon)
        cluster.start(3)
        cluster.check_agreement()
        assert cluster[3].count() == kept


def wrong_starts_are_refused(folder):
    def error_of(directory, *options, token=TOKEN):
        command = [program(), os.path.join(folder, directory), "--port", "0", "--grpc-port", "0", *options]
        done = subprocess.run(command, env={**os.environ, "GRAPE__CLUSTER__TOKEN": token}, timeout=60,
                              stderr=subprocess.PIPE, text=True, check=False)
        assert done.returncode != 0
        return done.stderr

    with Server(folder) as server:
        assert server.send("GET", "/cluster").result == {"status": "disabled"}
        assert server.send("DELETE", "/cluster/peer/1").status == server.send("POST", "/cluster/recover").status == 405
    assert "but not join one" in error_of("db", "--join", "127.0.0.1")
    assert "not the directory of a node" in error_of("db/store", "--bootstrap", "127.0.0.1")
    assert "cluster.token" in error_of("new", "--join", "127.0.0.1", token="short")
    assert "use --join" in error_of("empty")
    assert "not allowed with" in error_of("new", "--join", "a", "--bootstrap", "b")

    address = Cluster(folder).address(1)
    command = [program(), os.path.join(folder, "waiting"), "--port", "0", "--grpc-port", "0", "--set",
               f"cluster.token={TOKEN}", "--set", f"cluster.p2p.host={address}", "--bootstrap", f"{address},{address}:1"]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as waiting:
        assert "waiting for other nodes" in waiting.stderr.readline()
        waiting.send_signal(signal.SIGTERM)
        waiting.wait(60)

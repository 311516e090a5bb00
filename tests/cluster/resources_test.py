"""Tests writes that need more memory or disk space than the nodes have, and the health of nodes."""

import glob
import json
import os
import random
import resource
import subprocess

import pytest
from cluster_support import Cluster
from server_support import HAS_SANITIZER, wait_until
from snapshots_test import restore, take_snapshot

POINT = {"points": [{"id": 1, "vector": [1, 1]}]}


def health(node):
    """Returns the status, and the checks that are not healthy."""
    reply = node.send("GET", "/health")
    checks = json.loads(reply.body)["result"]["checks"]
    return reply.status, {name: each["level"] for name, each in checks.items() if each["level"] != "healthy"}


def set_payload(node, payload, timeout=60, **more):
    body = {"payload": payload, "filter": {}, **more}
    return node.send("POST", f"/collections/c/points/payload?timeout={timeout}", body)


def wait_for_stall(cluster, count):
    wait_until(lambda: all(sum(each["is_stalled"] for each in cluster.replicas()) == count for _ in range(20)))


def a_write_that_would_grow_too_much_is_refused(folder):
    large, flag = {"text": "x" * 2_000_000}, {"must": [{"key": "flag", "match": {"value": True}}]}
    with Cluster(folder) as cluster:
        cluster[1].fill(count=1000)
        assert set_payload(cluster[1], large).status == 400
        operations = [{"set_payload": {"payload": {"flag": True}, "filter": {}}},
                      {"overwrite_payload": {"payload": large, "filter": flag}}]
        assert cluster[2].send("POST", "/collections/c/points/batch", {"operations": operations}).status == 400
        assert set_payload(cluster[3], large, filter={"must": [{"has_id": [1]}]}).result
        one = {"must": [{"has_id": [2]}]}
        assert set_payload(cluster[1], {"list": [{}] * 100_000}, filter=one).result
        assert set_payload(cluster[1], large, filter=one, key="list[]").status == 400
        assert set_payload(cluster[1], {"n": 1}, filter=one, key="list[]").result
        assert set_payload(cluster[2], {"list": [{}] * 30}).result
        assert set_payload(cluster[2], {"n": 1}, key="list[]").result
        assert set_payload(cluster[2], {"text": "x" * 100_000}, key="list[]").status == 400
        by_id = {"filter": None, "points": [*range(1000, 0, -1)], "key": "list[]"}
        assert set_payload(cluster[2], {"text": "x" * 100_000}, **by_id).status == 400
        cluster.check_agreement()


def a_node_keeps_to_its_memory_limit(folder):
    def anonymous_mib():
        with open(f"/proc/{node.process.pid}/status", encoding="ascii") as file:
            return next(int(line.split()[1]) for line in file if line.startswith("RssAnon")) >> 10

    vector, peak = json.dumps([1] * 4096), 0
    with Cluster(folder, size=1, storage__max_memory_mb=128) as cluster:
        node = cluster[1]
        cluster.create("first")  # its replica is opened again with a smaller share
        assert node.send("PUT", "/collections/first/points", POINT).result
        cluster.create(vectors={"size": 4096, "distance": "Dot"}, shard_number=3,
                       optimizers_config={"indexing_threshold": 0})
        for first in range(0, 12_000, 100):
            points = ",".join(f'{{"id": {first + each}, "vector": {vector}}}' for each in range(100))
            assert node.send("PUT", "/collections/c/points", f'{{"points": [{points}]}}'.encode()).result
            peak = max(peak, anonymous_mib())
        print(f"peak memory: {peak} MiB")
        assert HAS_SANITIZER or peak < 128
        for limit, status in ((20, 200), (400, 507)):  # each shard has room for its part of the second
            reply = node.send("POST", "/collections/c/points", {"ids": [*range(limit)], "with_vector": True})
            assert reply.status == status, reply.body[:200]
        assert node.send("POST", "/collections/c/points/payload", {"payload": {"text": "x" * 400_000}, "points": [
            *range(30)]}).result
        assert set_payload(node, {"n": 1}).result  # reading the old payloads needs more than a reply may have
        assert node.count("first") == 1


def a_write_that_cannot_be_applied_stalls_only_its_shard(folder):
    def limit_files(size):
        for node in cluster.nodes.values():
            resource.prlimit(node.process.pid, resource.RLIMIT_FSIZE, (size, resource.RLIM_INFINITY))

    with Cluster(folder) as cluster:
        cluster[1].fill("other")
        for is_deleted in (False, True):
            if not is_deleted:
                cluster[1].fill(count=100)
            limit_files(2 << 20)
            assert set_payload(cluster[1], {"text": random.randbytes(50_000).hex()}, timeout=1).status == 500
            wait_for_stall(cluster, 3)
            assert cluster[2].send("PUT", "/collections/c/points", POINT).status == 507
            assert cluster[2].send("PUT", "/collections/other/points", POINT).result
            assert all(each.count() == 100 for each in cluster.nodes.values())
            # Background work may also have tried to write by now, and `disk` may report the lack of space.
            status, checks = health(cluster[3])
            assert (status, {*checks.values()}) == (200, {"warning"})
            assert checks.keys() - {"background", "disk"} == {"store", "cluster"}
            assert b"\ngrape_background_failures_total " in cluster[3].send("GET", "/metrics").body
            if is_deleted:
                assert cluster[1].send("DELETE", "/collections/c").result
                wait_until(lambda: len(glob.glob(f"{folder}/node*/db/shards/*")) == 3)
            limit_files(resource.RLIM_INFINITY)
            wait_until(lambda: all(health(each) == (200, {}) for each in cluster.nodes.values()))
            if not is_deleted:
                assert "text" in cluster[2].send("GET", "/collections/c/points/100").result["payload"]
                cluster.check_agreement()


def a_node_gets_no_more_replicas_than_it_can_open(folder):
    with Cluster(folder, size=1) as cluster:
        resource.prlimit(cluster[1].process.pid, resource.RLIMIT_NOFILE, (160, 160))
        cluster.create(shard_number=10)
        reply = cluster[1].send("PUT", "/collections/d", {"vectors": {"size": 2, "distance": "Dot"}})
        assert reply.status == 400 and b"too many replicas" in reply.body, reply
        assert cluster[1].count() == 0


def a_replica_that_has_ended_the_process_twice_waits(folder):
    with Cluster(folder) as cluster:
        cluster[1].fill()
        replica = next(each["replica_id"] for each in cluster.replicas() if each["peer_id"] == 3)
        cluster.kill(3)
        with open(f"{folder}/node3/db/attempts/{replica}", "w", encoding="ascii") as file:
            file.write("..")
        assert cluster[1].send("PUT", "/collections/c/points", POINT).result
        assert health(cluster[1])[0] == 200
        cluster.start(3)
        wait_for_stall(cluster, 1)
        assert cluster[3].send("PUT", "/collections/c/points", POINT).result and cluster[3].count() == 3
        cluster.kill(1)
        cluster.kill(2)
        wait_until(lambda: health(cluster[3]) == (503, {"store": "warning", "cluster": "critical"}))


def mount(folder, options):
    subprocess.run(["mount", "-t", "tmpfs", "-o", options, "none", folder], check=True)


def leave_free(folder, size):
    used = os.statvfs(folder)
    mount(folder, f"remount,size={(used.f_blocks - used.f_bfree) * used.f_frsize + size}")


@pytest.mark.mounts
def a_follower_with_too_little_room_stays_up_and_fetches_a_copy(folder):
    os.mkdir(disk := f"{folder}/node3")
    mount(disk, "size=4g")
    try:
        with Cluster(folder, cluster__max_log_kb=64) as cluster:
            cluster[1].fill(count=1)
            assert set_payload(cluster[1], {"text": "x" * 3_000_000}).result
            wait_until(lambda: os.path.exists(f"{disk}/db/ballast"))
            cluster.check_agreement()
            # Each operation writes the large payload again.
            leave_free(disk, 560 << 20)
            operations = [{"delete_payload": {"keys": ["n"], "points": [1]}}] * 160
            cluster[1].send("POST", "/collections/c/points/batch?timeout=3", {"operations": operations})
            wait_until(lambda: "cannot apply" in cluster[3].log())
            wait_until(lambda: cluster.leader() != 3)

            leave_free(disk, 2 << 20)
            for _ in range(4):
                assert set_payload(cluster[1], {"more": random.randbytes(500_000).hex()}).result
            wait_until(lambda: "cannot fetch" in cluster[3].log() or cluster[3].process.poll() is not None)
            assert cluster[3].process.poll() is None

            # This is enough for a copy, but still not for the batch.
            leave_free(disk, 560 << 20)
            wait_for_stall(cluster, 0)
            cluster.check_agreement()
    finally:
        subprocess.run(["umount", "--lazy", disk], check=True)


@pytest.mark.mounts
def copies_and_snapshots_leave_room_for_the_log(folder):
    def is_refused(reply, cause):
        return reply.status == 507 and cause in reply.body

    os.makedirs(snapshots := f"{folder}/node2/db-snapshots")
    os.mkdir(disk := f"{folder}/node1")
    try:
        for each in (disk, snapshots):
            mount(each, "size=4g")
        with Cluster(folder, size=2) as cluster:
            cluster.create(replication_factor=1)
            assert [each["peer_id"] for each in cluster.replicas()] == [1]
            # Below 1 MiB, payloads stay in the store. A copy would only link their files.
            points = [{"id": i, "vector": [1, 1], "payload": {"text": random.randbytes(50_000).hex()}}
                      for i in range(9)]
            assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
            cluster.kill(1)  # The store's estimate of its size leaves out what is only in its log.
            cluster.start(1)
            wait_until(lambda: cluster[2].send("GET", "/collections/c").status == 200)
            snapshot = take_snapshot(cluster[2], "")

            # This is enough for one more copy of the data, but not for two.
            leave_free(snapshots, (512 << 20) + len(snapshot) * 3 // 2)
            assert is_refused(cluster[2].send("POST", "/snapshots"), b"snapshots_path")
            assert restore(cluster[2], "d", snapshot).result  # It is not unpacked.
            assert cluster[2].send("DELETE", "/collections/d").result
            leave_free(snapshots, (512 << 20) + len(snapshot) // 2)
            assert is_refused(restore(cluster[2], "d", snapshot), b"snapshots_path")
            leave_free(snapshots, (512 << 20) + len(snapshot) * 3 // 2)

            def is_refused_by_the_source():
                leave_free(disk, (128 << 20) + 400_000)  # the log's reserve, and less than the payloads
                return is_refused(cluster[2].send("POST", "/snapshots"), b"source of the copy")

            wait_until(is_refused_by_the_source)  # The removal of an earlier copy may free more.
    finally:
        subprocess.run(["umount", "--lazy", disk, snapshots], check=True)


@pytest.mark.mounts
def a_full_disk_refuses_writes_until_it_has_room(folder):
    mount(folder, "size=4g")
    try:
        with Cluster(folder) as cluster:
            cluster[1].fill()
            mount(folder, "remount,size=700m")  # the ballast of the nodes takes 288 MiB
            wait_for_stall(cluster, 3)
            assert cluster[1].send("PUT", "/collections/c/points", POINT).status == 507
            assert cluster[2].count() == 3 and health(cluster[2]) == (503, {"disk": "critical", "cluster": "warning"})
            mount(folder, "remount,size=4g")
            wait_until(lambda: cluster[1].send("PUT", "/collections/c/points", POINT).status == 200)

            # Another program takes all of the space.
            assert len(glob.glob(f"{folder}/node*/db/ballast")) == 3
            for number in (1, 2, 3):
                cluster.kill(number)
            leave_free(folder, 64 << 10)
            cluster.start_all((1, 2, 3))
            assert cluster[1].count() == 3 and cluster[1].send("DELETE", "/collections/c").result
            assert len(glob.glob(f"{folder}/node*/db/ballast")) < 3
    finally:
        subprocess.run(["umount", "--lazy", folder], check=True)

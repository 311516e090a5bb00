"""Checks what a cluster tells its operators, and how it behaves when nodes stop or lack memory."""

import os
import resource
import subprocess

from cluster_support import PEER_PORT, TOKEN, Cluster, Load
from room_test import wait_for_reports
from server_support import HAS_SANITIZER, program, wait_until


def is_ready(node):
    return node.send("GET", "/readyz").status == 200


def state_of(cluster, number):
    return cluster[1].send("GET", "/cluster").result["peers"][str(number)]["state"]


def restart(cluster, number, **settings):
    cluster.nodes.pop(number).stop()
    before, cluster.settings = cluster.settings, {**cluster.settings, **settings}
    cluster.start(number)
    cluster.settings = before


def a_node_that_cannot_answer_says_so(folder):
    with Cluster(folder) as cluster:
        wait_until(lambda: all(map(is_ready, cluster.nodes.values())))
        restart(cluster, 3, cluster__p2p__port=PEER_PORT + 1, cluster__p2p__address=f"{cluster.address(3)}:{PEER_PORT}")
        wait_until(lambda: state_of(cluster, 3) == "unreachable")
        assert not is_ready(cluster[3]) and is_ready(cluster[1])
        assert f"but it has the port {PEER_PORT + 1}" in cluster[3].log()
        restart(cluster, 3, cluster__token="another secret for tests")
        wait_until(lambda: "is cluster.token the same" in cluster[3].log())
        assert not is_ready(cluster[3]) and state_of(cluster, 3) == "silent"
        restart(cluster, 3)
        wait_until(lambda: is_ready(cluster[3]) and "node 3 is up again" in cluster[1].log())
        assert cluster[1].log().count("node 3 has stopped") == 1


def a_copied_configuration_evicts_nobody(folder):
    with Cluster(folder) as cluster:
        settings = [f"cluster.p2p.host={cluster.address(4)}", f"cluster.p2p.address={cluster.address(2)}",
                    "service.http_port=0", "service.grpc_port=0"]
        copy = subprocess.run([program(), "--join", cluster.address(1), os.path.join(folder, "copy"),
                               *(word for each in settings for word in ("--set", each))], check=False,
                              env={**os.environ, "GRAPE__CLUSTER__TOKEN": TOKEN}, capture_output=True, timeout=60)
        assert copy.returncode == 1 and b"is the address of node 2, which is running" in copy.stderr, copy.stderr
        assert [state_of(cluster, each) for each in (1, 2, 3)] == ["up"] * 3


def a_rolling_restart_needs_no_timeout(folder):
    with Cluster(folder) as cluster:
        cluster.create(shard_number=3)
        for number in (1, 2, 3):
            others = [each for each in (1, 2, 3) if each != number]
            with Load(cluster, others, first_id=number * 1000000) as load:
                load.wait_for_progress()
                cluster.nodes.pop(number).stop()
                leaders = {each["peer_id"] for each in cluster.replicas() if each["is_leader"]}
                assert number not in leaders
                cluster.start(number)
                wait_until(lambda number=number: is_ready(cluster[number]))
                load.wait_for_progress()
            assert load.acknowledged <= cluster.ids(node=cluster[number])
        assert not any("is silent" in each.log() for each in cluster.nodes.values())


def limit_memory(node, more_bytes):
    with open(f"/proc/{node.process.pid}/statm", encoding="ascii") as file:
        used = int(file.read().split()[5]) * resource.getpagesize()
    resource.prlimit(node.process.pid, resource.RLIMIT_DATA, (used + more_bytes, resource.RLIM_INFINITY))


def memory_limits_writes_and_leaderships(folder):
    if HAS_SANITIZER:
        return
    with Cluster(folder) as cluster:
        cluster.create()
        points = [{"id": i, "vector": [1, 2]} for i in range(400)]
        assert cluster[1].send("PUT", "/collections/c/points", {"points": points}).result
        leader = cluster.leader()
        limit_memory(cluster[leader], 50 << 20)
        wait_until(lambda: cluster.leader() != leader)
        for node in cluster.nodes.values():
            limit_memory(node, 200 << 20)
        wait_for_reports(cluster, 200 << 20)
        wait_until(lambda: "memory or disk space is short" in cluster[leader].log())
        cluster.check_agreement()
        large = {"payload": {"text": "x" * (1 << 20)}, "filter": {"must_not": [{"has_id": [0]}]}}
        refused = cluster[1].send("POST", "/collections/c/points/payload", large)
        assert refused.status == 400 and b"free memory or disk space" in refused.body, refused
        large["filter"] = {"must": [{"has_id": [0]}]}
        assert cluster[1].send("POST", "/collections/c/points/payload", large).result

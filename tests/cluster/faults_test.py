#!/usr/bin/env python3
"""Kills, pauses and partitions the nodes of a cluster while clients write and read.

usage: faults_test.py GRAPE_SERVER [--nodes N] [--faults N] [--seed N]

Each node runs in a network namespace of its own, and nftables drops its packets. Shards move meanwhile. Afterwards,
all acknowledged points must exist, the history of each shared point must be linearizable, and all replicas must
be equal. The test is skipped if it cannot create namespaces.
"""

import argparse
import collections
import itertools
import math
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time

import histories
from cluster_support import PEER_PORT, Client, Cluster
from server_support import Server, program

SHARED_POINTS = 6
ISOLATE = ["unshare", "--map-root-user", "--net", "--mount"]


def shell(script):
    subprocess.run(["sh", "-ec", script], check=True)


class IsolatedCluster(Cluster):
    def __init__(self, folder, size):
        super().__init__(folder, size, cluster__max_log_kb=256, cluster__rebalance=False)
        self.network = "10.7.0"
        shell("mount -t tmpfs none /run; ip link add hub type bridge; ip address add 10.7.0.254/24 dev hub\n"
              "ip link set hub up")
        for n in range(1, size + 1):
            shell(f"ip netns add n{n}; ip link add v{n} type veth peer name eth0 netns n{n}\n"
                  f"ip link set v{n} master hub up; ip -n n{n} address add {self.address(n)}/24 dev eth0\n"
                  f"ip -n n{n} link set eth0 up; ip -n n{n} link set lo up")

    def launch(self, number, folder, options, settings):
        return Server(folder, *options, host=self.address(number),
                      command=["ip", "netns", "exec", f"n{number}", program()], **settings)

    def block(self, number, senders, one_way):
        """With `one_way`, the node can still use the connections that it opens itself."""
        rules = "".join(f"ip saddr {self.address(each)} {f'tcp dport {PEER_PORT}' if one_way else ''} drop;"
                        for each in senders)
        subprocess.run(["ip", "netns", "exec", f"n{number}", "nft", "-f", "-"], check=True, text=True, input=(
            f"flush ruleset\ntable ip faults {{ chain in {{ type filter hook input priority 0; {rules} }}; }}\n"))


class Clients:
    def __init__(self, cluster):
        self.cluster, self.is_over = cluster, False
        self.values = itertools.count(SHARED_POINTS)
        self.histories = collections.defaultdict(list)
        self.acknowledged, self.refused, self.statuses = set(), set(), collections.Counter()
        self.threads = [threading.Thread(target=self.run, daemon=True) for _ in range(8)]
        for each in self.threads:
            each.start()

    def stop(self):
        self.is_over = True
        for each in self.threads:
            each.join()

    def run(self):
        client = Client(timeout=3)
        while not self.is_over:
            time.sleep(0.02)
            nodes = list(self.cluster.nodes.values())
            if not nodes:
                continue
            node, value = random.choice(nodes), next(self.values)
            point, start = random.randrange(SHARED_POINTS), time.monotonic()
            kind = random.choice(["read", "read", "write", "insert"])
            if kind == "read":
                status, found = client.send(node, "POST", "/collections/c/points?timeout=1", {"ids": [point]})
                if status == 200:
                    seen = found[0]["payload"]["value"] if found else None
                    self.histories[point].append(histories.Operation(False, seen, start, time.monotonic()))
            else:
                written = {"id": point if kind == "write" else value, "vector": [1, 1],
                           "payload": {"value": value, "filling": "x" * 500}}
                status, _ = client.send(node, "PUT", "/collections/c/points?timeout=2", {"points": [written]})
                if kind == "insert" and status in (200, 503):
                    (self.acknowledged if status == 200 else self.refused).add(value)
                elif kind == "write" and status != 503:
                    end = time.monotonic() if status == 200 else math.inf
                    self.histories[point].append(histories.Operation(True, value, start, end))
            self.statuses[status] += 1


def make_fault(cluster, chooser):
    """Lets one fault happen to some nodes for a while, and returns its name."""
    everyone = set(range(1, cluster.size + 1))
    victims = set(chooser.sample(sorted(everyone), chooser.choice([1, 1, 1, 2, cluster.size // 2 + 1])))
    kind = chooser.choice(["kill", "kill", "pause", "partition", "partition", "one-way partition"])
    for each in victims:
        if kind == "kill":
            cluster.kill(each)
        elif kind == "pause":
            cluster[each].process.send_signal(signal.SIGSTOP)
        else:
            cluster.block(each, everyone - victims, kind != "partition")
    time.sleep(chooser.uniform(0.1, 4))
    for each in victims:
        if kind == "kill":
            cluster.start(each)
        elif kind == "pause":
            cluster[each].process.send_signal(signal.SIGCONT)
        else:
            cluster.block(each, [], False)
    time.sleep(chooser.uniform(0, 2))
    return kind


def try_to_move(cluster, chooser):
    shard = chooser.randrange(3)
    holders = sorted({each["peer_id"] for each in cluster.replicas(shard=shard)})
    others = sorted(cluster.nodes.keys() - holders)
    move = others and {"shard_id": shard, "from_peer_id": chooser.choice(holders), "to_peer_id": chooser.choice(others)}
    return bool(move) and Client(3).send(cluster.any(), "POST", "/collections/c/cluster", {"move_shard": move})[0] == 200


def run(arguments, folder):
    chooser, faults, moves = random.Random(arguments.seed), collections.Counter(), 0
    with IsolatedCluster(folder, arguments.nodes) as cluster:
        cluster.create(shard_number=3)
        clients = Clients(cluster)
        for _ in range(arguments.faults):
            moves += chooser.random() < 0.5 and try_to_move(cluster, chooser)
            faults[make_fault(cluster, chooser)] += 1
        time.sleep(1)
        clients.stop()
        print(f"faults: {dict(faults)}; moves: {moves}; statuses: {dict(clients.statuses)}")
        assert clients.acknowledged and clients.statuses.keys() <= {200, 500, 503, None}
        for node in cluster.nodes.values():
            ids = cluster.ids(node=node)
            assert clients.acknowledged <= ids, f"lost: {clients.acknowledged - ids}"
            assert not clients.refused & ids, f"refused, but written: {clients.refused & ids}"
        for point, history in clients.histories.items():
            violation = histories.find_violation(history)
            assert violation is None, f"point {point}: {violation}"
        cluster.check_agreement()
        print(f"{len(clients.acknowledged)} acknowledged points exist; "
              f"{sum(map(len, clients.histories.values()))} operations on shared points are linearizable")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("server")
    parser.add_argument("--nodes", type=int, default=5)
    parser.add_argument("--faults", type=int, default=8)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    parser.add_argument("--is-isolated", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    os.environ["PATH"] += ":/usr/sbin"
    if not arguments.is_isolated:
        probe = "mount -t tmpfs none /run && ip netns add a && ip link add type veth && nft add table ip a"
        if shutil.which("unshare") and subprocess.run([*ISOLATE, "sh", "-c", probe], check=False).returncode == 0:
            os.execvp("unshare", [*ISOLATE, sys.executable, "-B", *sys.argv, "--is-isolated"])
        print("skipped: namespaces: cannot create them with nftables\n0 passed, 0 failed, 1 skipped")
        return
    print(f"--seed {arguments.seed}", flush=True)
    histories.check_itself()
    with tempfile.TemporaryDirectory(prefix="grape-cluster-") as folder:
        run(arguments, folder)
    print("1 passed, 0 failed, 0 skipped")


if __name__ == "__main__":
    main()

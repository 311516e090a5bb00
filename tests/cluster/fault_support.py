"""Shared helpers of the tests with faults: nodes in network namespaces, and clients that record what they see."""

import collections
import contextlib
import itertools
import math
import os
import random
import shutil
import signal
import subprocess
import sys
import threading
import time

import histories
from cluster_support import PEER_PORT, Client, Cluster
from server_support import Server, program, wait_until

SHARED_POINTS = 6
NETWORK = "10.7.0"
ISOLATE = ["unshare", "--map-root-user", "--net", "--mount"]


def shell(script):
    subprocess.run(["sh", "-ec", script], check=True)


def isolate():
    """Runs this program again in new namespaces. Returns True there, or False if they cannot be created."""
    os.environ["PATH"] += ":/usr/sbin"
    if "GRAPE_TEST_IS_ISOLATED" in os.environ:
        return True
    probe = "mount -t tmpfs none /run && ip netns add a && ip link add type veth && nft add table ip a"
    if shutil.which("unshare") and subprocess.run([*ISOLATE, "sh", "-c", probe], check=False).returncode == 0:
        os.environ["GRAPE_TEST_IS_ISOLATED"] = "1"
        os.execvp("unshare", [*ISOLATE, sys.executable, "-B", *sys.argv])
    print("skipped: namespaces: cannot create them with nftables\n0 passed, 0 failed, 1 skipped")
    return False


def create_network(size):
    """Gives each node a namespace. Call this once, after isolate()."""
    shell(f"mount -t tmpfs none /run; ip link add hub type bridge; ip address add {NETWORK}.254/24 dev hub\n"
          "ip link set hub up")
    for n in range(1, size + 1):
        shell(f"ip netns add n{n}; ip link add v{n} type veth peer name eth0 netns n{n}\n"
              f"ip link set v{n} master hub up; ip -n n{n} address add {NETWORK}.{n}/24 dev eth0\n"
              f"ip -n n{n} link set eth0 up; ip -n n{n} link set lo up")


class IsolatedCluster(Cluster):
    """`programs` has the servers of the nodes that do not run the tested one."""

    def __init__(self, folder, size, programs=None, **settings):
        super().__init__(folder, size, cluster__max_log_kb=256, cluster__rebalance=False, **settings)
        self.network, self.programs = NETWORK, programs or {}

    def launch(self, number, folder, options, settings):
        return Server(folder, *options, host=self.address(number),
                      command=["ip", "netns", "exec", f"n{number}", self.programs.get(number, program())], **settings)

    def block(self, number, senders, one_way):
        """With `one_way`, the node can still use the connections that it opens itself."""
        rules = "".join(f"ip saddr {self.address(each)} {f'tcp dport {PEER_PORT}' if one_way else ''} drop;"
                        for each in senders)
        subprocess.run(["ip", "netns", "exec", f"n{number}", "nft", "-f", "-"], check=True, text=True, input=(
            f"flush ruleset\ntable ip faults {{ chain in {{ type filter hook input priority 0; {rules} }}; }}\n"))

    @contextlib.contextmanager
    def fault(self, kind, victims):
        """Within the block, the nodes suffer a "kill", a "pause", a "partition" or a "one-way partition"."""
        for each in victims:
            if kind == "kill":
                self.kill(each)
                continue
            self[each].process.send_signal(signal.SIGSTOP)  # also while nft starts, so that the fault begins at once
            if kind != "pause":
                self.block(each, set(range(1, self.size + 1)) - victims, kind != "partition")
                self[each].process.send_signal(signal.SIGCONT)
        try:
            yield
        finally:
            for each in victims:
                if kind == "kill":
                    self.start(each)
                elif kind == "pause":
                    self[each].process.send_signal(signal.SIGCONT)
                else:
                    self.block(each, [], False)


class Clients:
    """Threads that write and read through all nodes, until the `with` block ends. Requests may fail."""

    def __init__(self, cluster, threads=8):
        self.cluster, self.is_over = cluster, False
        self.values = itertools.count(SHARED_POINTS)
        self.histories = collections.defaultdict(list)
        self.acknowledged, self.refused, self.statuses = set(), set(), collections.Counter()
        self.threads = [threading.Thread(target=self.run, daemon=True) for _ in range(threads)]

    def __enter__(self):
        for each in self.threads:
            each.start()
        return self

    def __exit__(self, *_):
        self.is_over = True
        for each in self.threads:
            each.join()

    def wait_for_progress(self):
        before = len(self.acknowledged)
        wait_until(lambda: len(self.acknowledged) > before + 5)

    def check(self, earlier=frozenset()):
        """Checks the data of all nodes, and what the clients saw. `earlier` are the ids of other points."""
        assert self.acknowledged and self.statuses.keys() <= {200, 500, 503, None}, self.statuses
        for node in self.cluster.nodes.values():
            ids = self.cluster.ids(node=node)
            assert self.acknowledged | earlier <= ids, f"lost: {(self.acknowledged | earlier) - ids}"
            assert not self.refused & ids, f"refused, but written: {self.refused & ids}"
        for point, history in self.histories.items():
            violation = histories.find_violation(history)
            assert violation is None, f"point {point}: {violation}"
        self.cluster.check_agreement()
        assert self.cluster.any().count() == len(self.cluster.ids()), "two shards have the same point"

    def count_operations(self):
        return sum(map(len, self.histories.values()))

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

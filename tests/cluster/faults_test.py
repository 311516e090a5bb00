#!/usr/bin/env python3
"""Kills, pauses and partitions the nodes of a cluster while clients write and read.

usage: faults_test.py GRAPE_SERVER [--nodes N] [--faults N] [--seed N]

Each node runs in a network namespace of its own, and nftables drops its packets. Shards move meanwhile. Afterwards,
all acknowledged points must exist, the history of each shared point must be linearizable, and all replicas must
be equal. The test is skipped if it cannot create namespaces.
"""

import argparse
import collections
import os
import random
import tempfile
import time

import histories
from cluster_support import Client
from fault_support import Clients, IsolatedCluster, create_network, isolate


def make_fault(cluster, chooser):
    """Lets one fault happen to some nodes for a while, and returns its name."""
    everyone = set(range(1, cluster.size + 1))
    victims = set(chooser.sample(sorted(everyone), chooser.choice([1, 1, 1, 2, cluster.size // 2 + 1])))
    kind = chooser.choice(["kill", "kill", "pause", "partition", "partition", "one-way partition"])
    with cluster.fault(kind, victims):
        time.sleep(chooser.uniform(0.1, 4))
    time.sleep(chooser.uniform(0, 2))
    return kind


def try_to_move(cluster, chooser):
    shard = chooser.randrange(3)
    holders = sorted({each["peer_id"] for each in cluster.replicas(shard=shard)})
    others = sorted(cluster.nodes.keys() - holders)
    move = others and {"shard_id": shard, "from_peer_id": chooser.choice(holders), "to_peer_id": chooser.choice(others)}
    body = {"move_shard": move}
    return bool(move) and Client(3).send(cluster.any(), "POST", "/collections/c/cluster", body)[0] == 200


def run(arguments, folder):
    chooser, faults, moves = random.Random(arguments.seed), collections.Counter(), 0
    with IsolatedCluster(folder, arguments.nodes) as cluster:
        cluster.create(shard_number=3)
        with Clients(cluster) as clients:
            for _ in range(arguments.faults):
                moves += chooser.random() < 0.5 and try_to_move(cluster, chooser)
                faults[make_fault(cluster, chooser)] += 1
            clients.wait_for_progress()
        print(f"faults: {dict(faults)}; moves: {moves}; statuses: {dict(clients.statuses)}")
        clients.check()
        print(f"{len(clients.acknowledged)} acknowledged points exist; "
              f"{clients.count_operations()} operations on shared points are linearizable")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("server")
    parser.add_argument("--nodes", type=int, default=5)
    parser.add_argument("--faults", type=int, default=8)
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 32))
    arguments = parser.parse_args()
    os.environ["GRAPE_SERVER"] = arguments.server
    if not isolate():
        return
    create_network(arguments.nodes)
    print(f"--seed {arguments.seed}", flush=True)
    histories.check_itself()
    with tempfile.TemporaryDirectory(prefix="grape-cluster-") as folder:
        run(arguments, folder)
    print("1 passed, 0 failed, 0 skipped")


if __name__ == "__main__":
    main()

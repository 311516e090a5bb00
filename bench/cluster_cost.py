#!/usr/bin/env python3
"""Compares the CPU time of three nodes with that of a single server, for an import and for searches.

All servers run at the same time, and the rounds of searches take turns. The vectors are random, with 16 hidden
dimensions. Searches go to each node in turn, one at a time, and return ten payloads. Filters use an automatic index.
"""

import argparse
import contextlib
import importlib
import json
import os
import statistics
import sys
import tempfile
import time
from typing import Any

import numpy as np

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tests", "cluster"))
support = importlib.import_module("cluster_support")

DIM, BATCH, ROUNDS, SEARCHES = 384, 500, 7, 300
RANDOM = np.random.default_rng(1)
BASIS = RANDOM.normal(size=(16, DIM))


def vectors(count: int) -> list[list[float]]:
    array = RANDOM.normal(size=(count, 16)) @ BASIS + RANDOM.normal(size=(count, DIM))
    rows: list[list[float]] = array.round(2).tolist()
    return rows


def cpu_s(nodes: list[Any]) -> float:
    clocks = [(~each.process.pid << 3) | 2 for each in nodes]  # as clock_getcpuclockid() does
    return sum(time.clock_gettime(each) for each in clocks)


def wait_until_idle(nodes: list[Any]) -> None:
    quiet_s = 0
    while quiet_s < 4:
        before = cpu_s(nodes)
        time.sleep(1)
        quiet_s = quiet_s + 1 if cpu_s(nodes) - before < 0.05 else 0


def search_us(nodes: list[Any], bodies: list[dict[str, Any]], entry: Any = None) -> float:
    client, before = support.Client(), cpu_s(nodes)
    for number, body in enumerate(bodies):
        status, result = client.send(entry or nodes[number % len(nodes)], "POST", "/collections/c/points/query", body)
        assert status == 200 and len(result["points"]) == 10, result
    return (cpu_s(nodes) - before) / len(bodies) * 1e6


def recall(node: Any, bodies: list[dict[str, Any]]) -> float:
    def ids(body: dict[str, Any]) -> set[int]:
        return {each["id"] for each in node.send("POST", "/collections/c/points/query", body).result["points"]}
    return statistics.mean(len(ids(each) & ids(each | {"params": {"exact": True}})) / 10 for each in bodies)


def measure(setups: dict[str, tuple[list[Any], int]], points: int) -> None:
    batches = [json.dumps({"points": [{"id": first + i, "vector": row, "payload": {"kind": f"k{i % 10}"}}
                                      for i, row in enumerate(vectors(BATCH))]}).encode()
               for first in range(0, points, BATCH)]
    costs: dict[str, list[float]] = {}
    for name, (nodes, shards) in setups.items():
        config = {"vectors": {"size": DIM, "distance": "Cosine"}, "shard_number": shards}
        assert nodes[0].send("PUT", "/collections/c", config).result
        before = cpu_s(nodes)
        assert all(nodes[0].send("PUT", "/collections/c/points", each).result for each in batches)
        wait_until_idle(nodes)
        costs[name] = [cpu_s(nodes) - before]
    for some in (None, {"must": [{"key": "kind", "match": {"value": "k1"}}]}):
        bodies = [{"query": each, "filter": some, "with_payload": True} for each in vectors(SEARCHES)]
        for nodes, _ in setups.values():
            search_us(nodes, bodies)
            while some and not nodes[0].send("GET", "/collections/c").result["payload_schema"]:
                search_us(nodes, bodies)  # until the field has an automatic index
        wait_until_idle([node for nodes, _ in setups.values() for node in nodes])
        rounds = [[search_us(nodes, bodies) for nodes, _ in setups.values()] for _ in range(ROUNDS)]
        for name, times in zip(setups, zip(*rounds, strict=True), strict=True):
            costs[name].append(statistics.median(times))
            print(f"{name}, {'with' if some else 'without'} filter: recall {recall(setups[name][0][0], bodies):.3f}")
    print(f"{'':16}{'import, s':>18}{'search, µs':>18}{'with filter, µs':>18}")
    for name, row in costs.items():
        print(f"{name:16}" + "".join(f"{each:11.1f} ({each / base:3.1f}x)"
                                     for each, base in zip(row, costs["single server"], strict=True)))


def measure_gateway(cluster: Any, small: Any) -> None:
    """Each shard is then asked over the network, as in a large cluster. `small` is an empty single server."""
    points = [{"id": i, "vector": row, "payload": {"kind": "k1"}} for i, row in enumerate(vectors(100))]
    assert small.send("PUT", "/collections/c", {"vectors": {"size": DIM, "distance": "Cosine"}}).result
    assert small.send("PUT", "/collections/c/points", {"points": points}).result
    cluster.settings["cluster__gateway"] = True
    cluster.start(4)
    nodes, bodies = list(cluster.nodes.values()), [{"query": each, "with_payload": True} for each in vectors(SEARCHES)]
    wait_until_idle(nodes)
    rounds = [[search_us([small], bodies), *(search_us(nodes, bodies, cluster[entry]) for entry in (1, 4))]
              for _ in range(ROUNDS)]
    least, local, remote = map(statistics.median, zip(*rounds, strict=True))
    print(f"6 shards, through a node that has them: {local:.0f} µs; through a gateway: {remote:.0f} µs")
    print(f"each remote shard adds {(remote - local) / 6:.0f} µs; a search of 100 points takes {least:.0f} µs")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", help="the program grape-server")
    parser.add_argument("--points", type=int, default=50000)
    arguments = parser.parse_args()
    os.environ["GRAPE_SERVER"] = arguments.server
    points = arguments.points
    with contextlib.ExitStack() as stack:
        folders = [stack.enter_context(tempfile.TemporaryDirectory(prefix="grape-bench-")) for _ in range(4)]
        setups = {"single server": ([stack.enter_context(support.Server(folders[0]))], 1)}
        for folder, shards in zip(folders[1:3], (1, 6), strict=True):
            cluster = stack.enter_context(support.Cluster(folder))
            setups[f"{shards} shards"] = (list(cluster.nodes.values()), shards)
        measure(setups, points)
        measure_gateway(cluster, stack.enter_context(support.Server(folders[3])))


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Splits a large shard and moves one half to a fourth node, while one client writes and another searches.

The shard has three replicas, random vectors, and a payload index that the searches use. Each client sends one request
at a time, and then pauses for 10 ms. The run fails if a request fails or a point is missing.
"""

import argparse
import concurrent.futures
import functools
import importlib
import json
import os
import statistics
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from typing import Any

import numpy as np

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "tests", "cluster"))
support = importlib.import_module("cluster_support")
cost = importlib.import_module("cluster_cost")

DIM, BATCH, GROUPS, CALM_S = 128, 5000, 1000, 15
POINTS = "/collections/c/points"
RANDOM = np.random.default_rng(1)
Request = tuple[str, str, dict[str, Any]]


def points(first: int, count: int) -> dict[str, Any]:
    rows = RANDOM.integers(0, 10, size=(count, DIM)).tolist()
    return {"points": [{"id": first + i, "vector": row, "payload": {"group": (first + i) % GROUPS}}
                       for i, row in enumerate(rows)]}


def search(number: int) -> Request:
    group = {"must": {"key": "group", "match": {"value": number % GROUPS}}}
    return "POST", f"{POINTS}/query", {"query": [number % 7 + 1] * DIM, "filter": group, "with_payload": True}


def times_ms(nodes: list[Any], request: Callable[[int], Request], is_over: threading.Event) -> list[float]:
    client, times = support.Client(), list[float]()
    while not is_over.wait(0.01):
        parts, started = request(len(times)), time.perf_counter()
        status, result = client.send(nodes[len(times) % len(nodes)], *parts)
        times.append((time.perf_counter() - started) * 1000)
        assert status == 200, result
    return times


def measure(cluster: Any, title: str, work: Callable[[], object]) -> None:
    def write(number: int) -> Request:
        return "PUT", POINTS, points(count + number, 1)

    nodes, is_over, count = [cluster[each] for each in (1, 2, 3)], threading.Event(), cluster[1].count()
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        clients = [pool.submit(times_ms, nodes, each, is_over) for each in (write, search)]
        started = time.monotonic()
        try:
            work()
        finally:
            is_over.set()
        writes, searches = (each.result() for each in clients)
    figures = [time.monotonic() - started]
    for times in (writes, searches):
        figures += [statistics.median(times), statistics.quantiles(times, n=100)[98], max(times)]
    print(f"{title:10}" + "".join(f"{each:11.1f}" for each in figures), flush=True)
    assert cluster[1].count() == count + len(writes)


def change(cluster: Any, operation: dict[str, Any]) -> None:
    """Also waits for two seconds after the end, in which the new replicas get their first requests."""
    def has_ended() -> bool:
        time.sleep(0.2)
        layout = cluster[1].send("GET", "/collections/c/cluster").result
        return not layout["shard_transfers"] and "resharding_operations" not in layout

    assert cluster[1].send("POST", "/collections/c/cluster", operation).result
    support.wait_until(has_ended, 3600)
    time.sleep(2)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", help="the program grape-server")
    parser.add_argument("--points", type=int, default=1_000_000)
    parser.add_argument("--graphs", action="store_true", help="let the replicas build graphs")
    arguments = parser.parse_args()
    os.environ["GRAPE_SERVER"] = arguments.server
    with tempfile.TemporaryDirectory(prefix="grape-bench-") as folder, \
            support.Cluster(folder, cluster__rebalance=False) as cluster:
        cluster.create(vectors={"size": DIM, "distance": "Dot"},
                       optimizers_config={} if arguments.graphs else {"indexing_threshold": 0})
        assert cluster[1].send("PUT", "/collections/c/index", {"field_name": "group", "field_schema": "integer"}).result
        for first in range(0, arguments.points, BATCH):
            body = json.dumps(points(first, BATCH), separators=(",", ":")).encode()
            assert cluster[1].send("PUT", f"{POINTS}?timeout=120", body).result
        cluster.start(4)
        print(f"{'':10}" + "".join(f"{each:>11}" for each in (
            "seconds", "write, ms", "99th", "longest", "search, ms", "99th", "longest")))
        move = {"move_shard": {"shard_id": 0, "from_peer_id": 3, "to_peer_id": 4}}
        for title, operation in (("split", {"start_resharding": {"direction": "up"}}), ("move", move)):
            measure(cluster, "warm-up", lambda: time.sleep(CALM_S))
            cost.wait_until_idle(list(cluster.nodes.values()))
            measure(cluster, "before", lambda: time.sleep(CALM_S))
            measure(cluster, title, functools.partial(change, cluster, operation))
        assert len(cluster.replicas()) == 6
        cluster.check_agreement()


if __name__ == "__main__":
    main()

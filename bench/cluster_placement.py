#!/usr/bin/env python3
"""Measures the recall of searches, and the number of shards that they ask, when centroids place the points.

One node has all 16 shards. The centroids are learned from a part of the points, and the queries are not among them.
"""

import argparse
import importlib
import os
import sys
import tempfile
import time
from typing import Any

import numpy as np
from cluster_cost import cpu_s, support, wait_until_idle

HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "ann"))
sets = importlib.import_module("sets")

SHARDS, BATCH, QUERIES = 16, 1000, 1000
PLACEMENTS: dict[str, dict[str, Any] | None] = {
    "by id": None, "centroids": {}, "centroids, at most 4 shards": {"shards_max": 4, "recall": 1}}


def fill(node: Any, name: str, vectors: Any) -> None:
    for first in range(0, len(vectors), BATCH):
        rows = vectors[first:first + BATCH].astype(float).round(5).tolist()
        points = [{"id": first + i, "vector": row} for i, row in enumerate(rows)]
        assert node.send("PUT", f"/collections/{name}/points", {"points": points}).result
    wait_until_idle([node])


def search(node: Any, queries: Any, limit: int) -> tuple[Any, float, float]:
    """Returns the ids, and the shards and microseconds of CPU time for each search."""
    client, asked, before = support.Client(), node.metric("cluster_shard_searches_total"), cpu_s([node])
    found = [client.send(node, "POST", "/collections/c/points/query", {"query": each, "limit": limit})[1]["points"]
             for each in queries.astype(float).round(5).tolist()]
    used_us = (cpu_s([node]) - before) / len(queries) * 1e6
    return (np.array([[point["id"] for point in each] for each in found]),
            (node.metric("cluster_shard_searches_total") - asked) / len(queries), used_us)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("server", help="the program grape-server")
    parser.add_argument("--data", default=os.path.join(HERE, "..", "build", "data"))
    parser.add_argument("--set", default="gloss")
    parser.add_argument("--sample", type=int, default=40_000)
    options = parser.parse_args()
    os.environ["GRAPE_SERVER"] = options.server
    vectors, queries, distance = sets.load(options.data, options.set, None, QUERIES)
    config = {"vectors": {"size": vectors.shape[1], "distance": distance}}
    with tempfile.TemporaryDirectory(prefix="grape-bench-") as folder, support.Cluster(folder, size=1) as cluster:
        node = cluster[1]
        assert node.send("PUT", "/collections/sample", config).result
        fill(node, "sample", np.random.default_rng(1).permutation(vectors)[:options.sample])
        print(f"{'':28}{'creation, s':>12}{'skew':>6}{'limit':>6}{'recall':>8}{'shards':>8}{'CPU, µs':>9}")
        for name, more in PLACEMENTS.items():
            placement = None if more is None else {"by": "centroid", "sample": "sample", **more}
            started = time.monotonic()
            assert node.send("PUT", "/collections/c", config | {"shard_number": SHARDS, "placement": placement}).result
            seconds = time.monotonic() - started
            fill(node, "c", vectors)
            skew = max(each["points_count"] for each in cluster.replicas()) * SHARDS / len(vectors)
            for limit in (10, 100):
                ids, shards, used_us = search(node, queries, limit)
                truth = sets.furthest_true(vectors, queries, limit, distance)
                recall = sets.recall(vectors, queries, truth, ids, distance)
                print(f"{name:28}{seconds:12.1f}{skew:6.2f}{limit:6}{recall:8.3f}{shards:8.2f}{used_us:9.0f}")
            assert node.send("DELETE", "/collections/c").result


if __name__ == "__main__":
    main()

"""Compares a handle with a URL with qdrant-client: `./dev bench url [--folder FOLDER]`.

All clients search `gloss` on the same server for ten points with their payloads, one call at a time. They take turns.
A figure is the median of the rounds, in microseconds for each search.
"""

import argparse
import gzip
import json
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import grapedb
import numpy
from numpy.typing import NDArray
from qdrant_client import QdrantClient

sys.path.append(str(Path(__file__).resolve().parents[1] / "tests" / "server"))
from server_support import Server  # type: ignore[import-not-found, unused-ignore]

ROUNDS, QUERIES, LIMIT, BATCH = 9, 500, 10, 5000
Vectors = NDArray[numpy.float32]
Search = Callable[[Vectors], list[Any]]


def cpu_ns(process: int) -> int:
    return sum(int(each.read_text().split()[0]) for each in Path(f"/proc/{process}/task").glob("*/schedstat"))


def measure(search: Search, queries: Vectors, server: int) -> tuple[float, ...]:
    """Returns the CPU time of the client, that of the server, and the time that has passed."""
    before = time.process_time_ns(), cpu_ns(server), time.perf_counter_ns()
    for query in queries:
        search(query)
    after = time.process_time_ns(), cpu_ns(server), time.perf_counter_ns()
    return tuple((end - begin) / 1000 / len(queries) for begin, end in zip(before, after, strict=True))


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench url", description=__doc__)
    parser.add_argument("--folder", type=Path, default="build/data", help="directory with the data sets")
    folder = parser.parse_args().folder
    vectors, queries = (numpy.load(folder / f"gloss384-{name}-i8.npy").astype(numpy.float32) / 127
                        for name in ("base", "query"))
    with gzip.open(folder / "gloss384-payload.jsonl.gz") as lines:
        payloads = [json.loads(line) for line in lines]
    with tempfile.TemporaryDirectory() as work, Server(work) as server, \
            grapedb.open(f"http://127.0.0.1:{server.port}") as db:
        points = db.create_collection("gloss", vectors.shape[1])
        for first in range(0, len(vectors), BATCH):
            part = vectors[first:first + BATCH]
            points.upsert(range(first, first + len(part)), part, payloads[first:first + BATCH])
        db.optimize()

        def by_qdrant(prefers_grpc: bool) -> Search:
            client = QdrantClient("127.0.0.1", port=server.port, grpc_port=server.grpc_port, prefer_grpc=prefers_grpc,
                                  check_compatibility=False)
            return lambda query: [each.payload for each in client.query_points("gloss", query, limit=LIMIT).points]

        searches: dict[str, Search] = {
            "grapedb with a URL": lambda query: [hit.payload for hit in points.search(query, LIMIT)],
            "qdrant-client, REST": by_qdrant(False), "qdrant-client, gRPC": by_qdrant(True)}
        if len({json.dumps(each(queries[0]), sort_keys=True) for each in searches.values()}) != 1:
            sys.exit("the clients have different results")
        rounds = [{name: measure(each, queries[:QUERIES], server.process.pid) for name, each in searches.items()}
                  for _ in range(ROUNDS)]
    print("| µs | client's CPU | server's CPU | both | time of a call |\n|---|--:|--:|--:|--:|")
    for name in searches:
        client, served, passed = (statistics.median(each[name][i] for each in rounds) for i in range(3))
        print(f"| {name} | {client:.0f} | {served:.0f} | {client + served:.0f} | {passed:.0f} |")


if __name__ == "__main__":
    main()

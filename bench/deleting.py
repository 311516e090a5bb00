#!/usr/bin/env python3
"""Measures the disk space of a queue: `./dev bench deleting [--points N] [--length N]`.

Points with 8 dimensions and 60 bytes of text are added and deleted in batches of 1,000. It prints the size of the
directory at several moments, and the longest time that a write took.
"""

import argparse
import contextlib
import os
import tempfile
import time

import grapedb
import numpy as np

BATCH = 1000


def megabytes(path: str) -> float:
    total = 0
    for folder, _, names in os.walk(path):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += os.path.getsize(f"{folder}/{name}")
    return total / 1e6


def run(path: str, points: int, length: int) -> None:
    random = np.random.default_rng(1)
    largest = slowest = 0.0
    with grapedb.open(path, durability="none") as db:
        queue = db.create_collection("queue", dim=8)
        for first in range(0, points, BATCH):
            payloads = [{"text": random.bytes(30).hex()} for _ in range(BATCH)]
            began = time.perf_counter()
            queue.upsert(range(first, first + BATCH), random.random((BATCH, 8), dtype=np.float32), payloads)
            if first >= length:
                queue.delete(range(first - length, first - length + BATCH))
            slowest = max(slowest, time.perf_counter() - began)
            largest = max(largest, megabytes(path))
        time.sleep(5)
        idle = megabytes(path)
        db.optimize()
        print(f"{points:>9} points: at most {largest:.1f} MB, {idle:.1f} MB after 5 idle seconds, "
              f"{megabytes(path):.1f} MB after optimize; slowest batch {slowest * 1000:.0f} ms")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--points", type=int, default=1_600_000)
    parser.add_argument("--length", type=int, default=10_000)
    arguments = parser.parse_args()
    for points in (arguments.length, arguments.points):
        with tempfile.TemporaryDirectory() as folder:
            run(folder + "/db", points, arguments.length)


if __name__ == "__main__":
    main()

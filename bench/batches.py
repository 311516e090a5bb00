#!/usr/bin/env python3
"""Compares exact searches of many queries with NumPy: `./dev bench batches [--sets gloss lsi]`.

Both find ten results with one thread. It prints µs of CPU time per query, as medians of interleaved rounds.
"""

import argparse
import os
import statistics
import sys
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

os.environ.update(OPENBLAS_NUM_THREADS="1")  # read when NumPy is loaded
sys.path.append(str(Path(__file__).parent / "ann"))

import grapedb
import numpy
import sets  # type: ignore[import-not-found]
from numpy.typing import NDArray

Array = NDArray[Any]
RESULTS, ROUNDS, SAMPLE, NUMPY_QUERIES_AT_ONCE = 10, 5, 10_000, 256


def numpy_search(vectors: Array, half_squares: Array | None, queries: Array) -> Array:
    """Returns the rows of the nearest vectors, in any order."""
    parts = []
    for first in range(0, len(queries), NUMPY_QUERIES_AT_ONCE):
        scores = queries[first:first + NUMPY_QUERIES_AT_ONCE] @ vectors.T
        if half_squares is not None:
            scores -= half_squares
        parts.append(numpy.argpartition(scores, -RESULTS, axis=1)[:, -RESULTS:])
    return numpy.vstack(parts)


def compare(name: str, count: int, grape: Callable[[], object], peer: Callable[[], object]) -> None:
    times: tuple[list[float], list[float]] = [], []
    for _ in range(ROUNDS):
        for call, taken in zip((grape, peer), times, strict=True):
            start = time.process_time()
            call()
            taken.append((time.process_time() - start) / count * 1e6)
    ours, theirs = map(statistics.median, times)
    print(f"| {name} | {ours:,.0f} | {theirs:,.0f} | {theirs / ours:.1f} |", flush=True)


def measure(name: str, vectors: Array, queries: Array, distance: Any) -> None:
    def peer(rows: slice, asked: Array) -> Callable[[], Array]:
        chosen = numpy.ascontiguousarray(vectors[rows])
        return partial(numpy_search, chosen, (chosen**2).sum(axis=1) / 2 if distance == "Euclid" else None, asked)

    with grapedb.open(":memory:", background=False) as db:
        points = db.create_collection("points", dim=vectors.shape[1], distance=distance)
        points.create_index("part", "integer")
        points.upsert(numpy.arange(len(vectors)), vectors, [{"part": i % 4} for i in range(len(vectors))])
        search = partial(points.search_arrays, limit=RESULTS, exact=True)
        for part in (queries[:1], queries[:16], queries):
            compare(f"`{name}`, {len(part):,} at once", len(part), partial(search, part), peer(slice(None), part))
        compare(f"`{name}`, a quarter of the points", len(queries), partial(search, queries, filter="part = 0"),
                peer(slice(None, None, 4), queries))
        compare(f"`{name}`, `nearest_pairs()`", SAMPLE, partial(points.nearest_pairs, SAMPLE, RESULTS),
                peer(slice(SAMPLE), vectors[:SAMPLE]))


def main() -> None:
    parser = argparse.ArgumentParser(prog="./dev bench batches", description=__doc__)
    parser.add_argument("--sets", nargs="+", choices=sets.FILES, default=["fashion", "gloss", "sift200", "lsi"])
    parser.add_argument("--folder", default="build/data", help="default: %(default)s")
    arguments = parser.parse_args()
    print("| µs per query | Grape | NumPy | NumPy / Grape |\n|---|---:|---:|---:|")
    for name in arguments.sets:
        measure(name, *sets.load(arguments.folder, name, None, 1000))


if __name__ == "__main__":
    main()

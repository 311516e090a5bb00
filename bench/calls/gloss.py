#!/usr/bin/env python3
"""Compares single searches of `gloss` from Python and from C, at a recall of 0.95.

usage: gloss.py ANN_LIBRARY DATA_FOLDER

ANN_LIBRARY is libann_grape.so, which loops over the queries in C. Both languages search copies of one database, and
take turns. The result is the median of the rounds, in CPU time.
"""

import ctypes
import os
import shutil
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

import grapedb
import numpy as np
import numpy.typing as npt

ROUNDS, LIMIT, RECALL, QUERIES = 41, 10, 0.95, 1000
Matrix = npt.NDArray[Any]


def load(folder: str, name: str) -> Matrix:
    vectors = np.load(os.path.join(folder, f"gloss384-{name}-i8.npy")).astype(np.float32)
    return np.ascontiguousarray(vectors / np.linalg.norm(vectors, axis=1, keepdims=True))


def searcher_in_c(library: str, path: str, queries: Matrix) -> Callable[[int], Matrix]:
    calls = ctypes.CDLL(library)
    calls.bench_open.restype = ctypes.c_void_p
    db = ctypes.c_void_p(calls.bench_open(path.encode()))

    def search(ef: int) -> Matrix:
        ids = np.empty((len(queries), LIMIT), dtype=np.uint64)
        status = calls.ann_search(db, ctypes.c_void_p(queries.ctypes.data), ctypes.c_size_t(len(queries)),
                                  queries.shape[1], ctypes.c_size_t(LIMIT), ef, ctypes.c_void_p(ids.ctypes.data))
        if status != 0:
            sys.exit(f"ann_search: status {status}")
        return ids

    return search


def least_ef(search: Callable[[int], Matrix], nearest: Matrix) -> int:
    for ef in range(LIMIT, 1000):
        if np.mean([np.isin(found, wanted) for found, wanted in zip(search(ef), nearest, strict=True)]) >= RECALL:
            return ef
    sys.exit(f"no ef reaches a recall of {RECALL}")


def cpu_seconds(work: Callable[[], object]) -> float:
    start = time.thread_time()
    work()
    return time.thread_time() - start


def compare(points: grapedb.Collection, in_c: Callable[[int], Matrix], queries: Matrix, ef: int) -> None:
    rows = list(queries)

    def in_python() -> None:
        for row in rows:
            points.search(row, LIMIT, payload=False, ef=ef)

    pairs = [(cpu_seconds(lambda: in_c(ef)), cpu_seconds(in_python)) for _ in range(ROUNDS)]
    c_us, python_us = (1e6 * statistics.median(times) / len(rows) for times in zip(*pairs, strict=True))
    share = statistics.median(c / python for c, python in pairs)
    print(f"gloss with ef {ef}: C {c_us:.1f} microseconds, Python {python_us:.1f}, which is {share:.1%} of the speed")


def main() -> None:
    library, data = sys.argv[1:]
    vectors, queries = load(data, "base"), load(data, "query")[:QUERIES]
    nearest = np.argpartition(-queries @ vectors.T, LIMIT)[:, :LIMIT]
    with tempfile.TemporaryDirectory() as folder:
        with grapedb.open(f"{folder}/python") as db:
            points = db.create_collection("ann", dim=vectors.shape[1])
            points.upsert(range(len(vectors)), vectors)
            points.optimize()
        shutil.copytree(f"{folder}/python", f"{folder}/c")
        in_c = searcher_in_c(library, f"{folder}/c", queries)
        with grapedb.open(f"{folder}/python") as db:
            compare(db.collection("ann"), in_c, queries, least_ef(in_c, nearest))


if __name__ == "__main__":
    main()

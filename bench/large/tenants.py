#!/usr/bin/env python3
"""Compares a search of one tenant with one of a collection of its size: `./dev bench tenants [--points N] [--cold]`.

A tenth of the points belongs to one tenant, and three tenths each to tenants of 1 %, 0.1 % and 0.01 %. They
arrive in random order. The same filters run before and after the index gets `is_tenant`, and consecutive searches
are for different tenants. A time is the median of the thread's CPU time, in three rounds that take turns.
"""

import argparse
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import grapedb
import numpy

import harness
import meters
from mixtures import BATCH, DIM, Integers, K, Mixtures, recall

# For each size: which part of the points a tenant has, and the number of such tenants.
SIZES = {10: 1, 100: 30, 1000: 300, 10_000: 3000}


def tenants_of(points: int) -> Integers:
    """Tenant t of the size 1/n has the number n + t."""
    numbers = numpy.concatenate([numpy.repeat(part + numpy.arange(count), points // part)
                                 for part, count in SIZES.items()])
    return numpy.random.default_rng(1).permutation(numpy.resize(numbers, points))


def timed(search: Callable[[int], list[int]], queries: int) -> tuple[float, float]:
    """Returns the milliseconds and the reads of a search."""
    times, before = [], meters.counters()
    for number in range(queries):
        start = time.thread_time()
        search(number)
        times.append(time.thread_time() - start)
    return 1000 * float(numpy.median(times)), meters.since(before)["syscr"] / queries


def measure(db: grapedb.Database, data: Mixtures, stage: str) -> None:
    lines = []
    for part, count in SIZES.items():
        shared, alone = db.collection("all"), db.collection(f"alone{part}")

        def search(number: int, part: int = part, count: int = count, among: grapedb.Collection = shared,
                   **options: Any) -> list[int]:
            where = grapedb.Field("tenant") == f"t{part + number % count}" if among.name == "all" else None
            hits = among.search(data.queries[number], K, filter=where, payload=False, **options)
            return [int(hit.id) for hit in hits]

        def search_alone(number: int, among: grapedb.Collection = alone) -> list[int]:
            return search(number, among=among)

        numbers = range(len(data.queries))
        truth = numpy.array([search(number, exact=True) for number in numbers[:50]])
        found = recall([search(number) for number in numbers[:50]], truth)
        rounds = [[timed(each, len(numbers)) for each in (search, search_alone)] for _ in range(3)]
        (ms, reads), (alone_ms, alone_reads) = numpy.median(rounds, axis=0).tolist()
        lines.append([alone.count(), found, ms, alone_ms, ms / alone_ms, round(reads), round(alone_reads)])
    harness.print_table([f"points of a tenant, {stage}", "recall", "ms", "ms alone", "ratio", "reads", "reads alone"],
                        lines)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--points", type=harness.point_count, default=1_000_000, help="at least 100000")
    parser.add_argument("--cold", action="store_true", help="keep the vectors on disk, with 256 MiB of memory")
    parser.add_argument("--folder", type=Path, default="build/data", help="directory with the data sets")
    parser.add_argument("--folder-db", type=Path, default="build/databases", help="directory for the database")
    arguments = parser.parse_args()
    data, tenants = Mixtures(arguments.folder), tenants_of(arguments.points)
    vectors: dict[str, Any] = {"": {"dim": DIM, "memory": "cold" if arguments.cold else "cached"}}
    arguments.folder_db.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=arguments.folder_db) as folder, \
            grapedb.open(folder, memory_bytes_max=256 << 20 if arguments.cold else 0) as db:
        shared = db.create_collection("all", vectors=vectors)
        shared.create_index("tenant", "keyword")
        alone = {part: db.create_collection(f"alone{part}", vectors=vectors) for part in SIZES}
        for first in range(0, arguments.points, BATCH):
            batch = data.batch(first, min(first + BATCH, arguments.points))
            own = tenants[batch.ids]
            shared.upsert(batch.ids, batch.vectors, [{"tenant": f"t{tenant}"} for tenant in own.tolist()])
            for part, collection in alone.items():
                if (own == part).any():
                    collection.upsert(batch.ids[own == part], batch.vectors[own == part])
        db.optimize()
        measure(db, data, "plain index")
        start, size = time.process_time(), meters.disk_bytes(Path(folder))
        shared.create_index("tenant", "keyword", settings={"is_tenant": True})
        db.optimize()
        print(f"is_tenant: {time.process_time() - start:.0f} CPU s, and "
              f"{(meters.disk_bytes(Path(folder)) - size) / arguments.points:.0f} bytes for each point\n")
        measure(db, data, "is_tenant")


if __name__ == "__main__":
    main()

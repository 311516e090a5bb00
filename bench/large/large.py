#!/usr/bin/env python3
"""Compares engines whose vectors stay on disk: `./dev bench large [--points N] [--memory MiB]`.

Each engine imports the points and builds its index. A new process then searches with default settings and with
rising efforts: with the files in the system's cache (`cached`), and after evicting them before each search
(`evicted`). Before each measurement, the engine is opened again and answers 400 other queries, so its own cache is
warm, but has not seen the measured ones. The recall is that of all queries. Times are medians of the wall-clock time.

Engines are configured for the given memory, but nothing enforces it. Peaks are above the level of the process
before it opened the database. Resident memory includes the pages of mapped files, and anonymous memory does not.
Read calls (syscr) and their bytes (rchar) miss mapped files and asynchronous reads; bytes from the disk
(read_bytes) do not. Likewise, written bytes are counted `by calls` (wchar) and `by pages` (write_bytes).

The peer zvec-diskann runs only if --peers names it, because its index takes CPU hours for a million points.
"""

import argparse
import contextlib
import json
import shutil
import statistics
import sys
import tempfile
import time
from pathlib import Path

import engines
import harness
import meters
from engines import Effort, Engine, Setup
from harness import Row, report
from mixtures import Mixtures, Vectors, recall

PEERS = ("faiss", "lancedb", "zvec", "qdrant-edge")
RECALL = 0.95
RECALL_MIN = 0.9  # lower efforts are not timed
EVICTED_QUERIES = 30
STATES = ("cached", "evicted")
READS = ("syscr", "rchar", "read_bytes")


def create(setup: Setup, folder: Path) -> Row:
    data, kind = Mixtures(folder), engines.load(setup.engine)
    level = meters.memory_level()
    engine = kind(setup, True)
    row = harness.load(engine, data, setup)
    engine.close()
    return {**row, "level": level}


def timed(engine: Engine, queries: Vectors, effort: Effort, evicted: Path | None) -> Row:
    """Returns the median time and the mean reads of a search."""
    times, reads = [], dict.fromkeys(READS, 0.0)
    for query in queries:
        if evicted:
            meters.evict(evicted)
        before = meters.counters()
        start = time.perf_counter()
        engine.search(query, effort, None)
        times.append(time.perf_counter() - start)
        used = meters.since(before)
        reads = {key: total + used[key] for key, total in reads.items()}
    own = meters.since(meters.counters())  # the reads of the counters themselves
    return {"ms": 1000 * statistics.median(times),
            **{key: max(0, round(reads[key] / len(queries) - (key != "read_bytes") * own[key])) for key in READS}}


def time_at_recall(searches: list[Row], state: str) -> float | None:
    """Interpolates between the first effort that reaches RECALL and the one before it, if there is one.
    Returns the time with default settings if these reach RECALL and are faster."""
    default, *curve = searches
    times: list[float] = [default[state]["ms"]] if default["recall"] >= RECALL else []
    for i, high in enumerate(curve):
        if high["recall"] >= RECALL:
            low = curve[max(0, i - 1)]
            share = (RECALL - low["recall"]) / (high["recall"] - low["recall"]) if i else 0
            times.append(low[state]["ms"] + share * (high[state]["ms"] - low[state]["ms"]))
            break
    return min(times, default=None)


def search(setup: Setup, folder: Path) -> Row:
    data, kind = Mixtures(folder), engines.load(setup.engine)
    truth = data.truth(setup.points)[0]
    meters.evict(setup.folder)
    level = meters.memory_level()
    engine, milliseconds = harness.open_and_search(setup, kind, data)
    row = report(setup, "open evicted", {"ms": milliseconds})
    searches: list[Row] = []
    for effort in ({}, *engine.efforts()):
        found = recall([engine.search(query, effort, None) for query in data.queries], truth)  # fills the cache
        if not effort or found >= RECALL_MIN:
            searches.append({"effort": effort, "recall": found})
        if effort and found >= RECALL:
            break
    for state, count, evicted in (("cached", len(data.queries), None), ("evicted", EVICTED_QUERIES, setup.folder)):
        for point in searches:
            engine.close()
            engine = kind(setup, False)
            for query in data.other_queries:
                engine.search(query, point["effort"], None)
            point[state] = timed(engine, data.queries[:count], point["effort"], evicted)
            report(setup, "search", {key: point[key] for key in ("effort", "recall", state)})
    engine.close()
    row |= report(setup, "ms at recall", {state: time_at_recall(searches, state) for state in STATES})
    return {**row, "searches": searches, "level": level}


def reopen(setup: Setup, folder: Path) -> Row:
    engine, milliseconds = harness.open_and_search(setup, engines.load(setup.engine), Mixtures(folder))
    engine.close()
    return {"ms": milliseconds}


def with_peaks(setup: Setup, name: str, row: Row) -> Row:
    peaks = {key: row.pop(key) for key in ("peak_resident_mib", "peak_anonymous_mib")}
    return row | report(setup, name, peaks)


def measure(name: str, arguments: argparse.Namespace) -> Row:
    with contextlib.ExitStack() as stack:
        parent: Path = arguments.folder_db / f"{name}-{arguments.points}-{arguments.memory}"
        if arguments.keep:
            parent.mkdir(exist_ok=True)
        else:
            parent = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix=f"{name}-", dir=parent.parent)))
        setup, loaded = Setup(name, parent / "db", arguments.points, arguments.memory << 20), parent / "load.json"
        if loaded.exists():
            report(setup, "import", f"skipped; its results are from {loaded}")
        else:
            shutil.rmtree(setup.folder, ignore_errors=True)  # an import that did not finish
            row = with_peaks(setup, "load memory", harness.in_process(create, setup, arguments.folder))
            loaded.write_text(json.dumps(row))
        row = {"memory_mib": arguments.memory, **json.loads(loaded.read_text())}
        row |= with_peaks(setup, "search memory", harness.in_process(search, setup, arguments.folder))
        harness.in_process(reopen, setup, arguments.folder)  # fills the cache
        return row | report(setup, "open cached", harness.in_process(reopen, setup, arguments.folder))


def print_results(title: str, rows: list[Row]) -> None:
    columns = ("ms", "read calls", "their bytes", "bytes from disk")
    harness.print_table(
        ["engine", "effort", "recall", *(f"{state}: {column}" for state in STATES for column in columns)],
        [[row["engine"], point["effort"], point["recall"],
          *(point[state][key] for state in STATES for key in ("ms", *READS))]
         for row in rows for point in row["searches"]])
    harness.print_by_engine(title, rows, [
        *harness.LOAD_LINES,
        *((f"{name}: peak MiB, resident / anonymous", f"{name} memory", ("peak_resident_mib", "peak_anonymous_mib"))
          for name in ("load", "search")),
        *((f"open and search, {state}, ms", f"open {state}", ("ms",)) for state in STATES),
        *((f"search at recall {RECALL}, {state}, ms", "ms at recall", (state,)) for state in STATES)])


def main() -> int:
    parser = harness.parser(__doc__, PEERS, ["zvec-diskann"])
    parser.add_argument("--points", type=harness.point_count, default=10_000_000,
                        help="size of the collection (default: %(default)s)")
    parser.add_argument("--memory", type=int, default=1024, metavar="MiB",
                        help="memory for each engine (default: %(default)s)")
    parser.add_argument("--keep", action="store_true",
                        help="keep the databases, and skip the import of those that an earlier run has kept")
    arguments = parser.parse_args()
    if arguments.memory < 16:
        parser.error("argument --memory: at least 16 MiB are required")
    results = harness.Results(arguments)
    Mixtures(arguments.folder).truth(arguments.points)  # fills the cache for the processes of the engines
    rows = results.measure(arguments.points, lambda name: measure(name, arguments))
    print_results(f"{arguments.points:,} points, {arguments.memory} MiB", rows)
    return results.finish()


if __name__ == "__main__":
    sys.exit(main())

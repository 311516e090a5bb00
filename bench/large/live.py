#!/usr/bin/env python3
"""Compares embedded databases while a collection grows: `./dev bench live [--points N ...] [--doubling]`.

Each engine imports the points and builds its index. It searches with default settings, and with the least
effort that reaches a recall@10 of 0.97, which is chosen for each filter. Then searches without a filter come
10 ms apart, at rest and while another thread adds 10 % more points in 500 commits. That thread also calls
optimize() for the engines that have no background work.

Times are wall-clock times unless they are marked as CPU time. The CPU time of a search is that of the calling
thread, so it is too low for engines that search in other threads. `from due` includes the time by which a
search starts late, which shows engines that write while they hold Python's interpreter lock.

Written bytes are counted `by calls` (wchar), which misses mapped files, and `by pages` (write_bytes).
"""

import concurrent.futures
import functools
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import numpy

import engines
import harness
import meters
from engines import Effort, Engine, Setup
from harness import Row, report
from mixtures import FILTERS, Batch, Integers, Mixtures, Range, recall

PEERS = ("zvec", "lancedb", "qdrant-edge")
CASES: dict[str, Range | None] = {"no filter": None, **{f"filter {name}": where for name, where in FILTERS.items()}}
RECALL = 0.97
WARM_UP_QUERIES = 20
RESTING_SEARCHES = 600
SEARCH_PAUSE_SECONDS = 0.01
COMMITS = 500
DOUBLING_STEPS = 100
COMMIT_PAUSE_SECONDS = 0.04


def grown(points: int) -> int:
    return points + points // 10


def back_to_back(engine: Engine, data: Mixtures, effort: Effort, where: Range | None, truth: Integers) -> Row:
    for query in data.queries[-WARM_UP_QUERIES:]:
        engine.search(query, effort, where)
    found, times, cpu = [], [], time.process_time()
    for query in data.queries:
        start = time.perf_counter()
        found.append(engine.search(query, effort, where))
        times.append(time.perf_counter() - start)
    return {"ms": 1000 * float(numpy.median(times)), "recall": recall(found, truth), "effort": effort,
            "process_cpu_mean_ms": 1000 * (time.process_time() - cpu) / len(times)}


def least_effort(engine: Engine, data: Mixtures, where: Range | None, truth: Integers) -> Row:
    """Measures the least effort that reaches RECALL, or else the greatest."""
    for effort in engine.efforts():
        if recall([engine.search(query, effort, where) for query in data.queries], truth) >= RECALL:
            break
    return back_to_back(engine, data, effort, where, truth)


def paced(engine: Engine, data: Mixtures, effort: Effort, is_done: Callable[[int], bool]) -> Row:
    """Searches with pauses until is_done(number of searches)."""
    times: list[tuple[float, float, float]] = []
    while not times or not is_done(len(times)):
        query = data.queries[len(times) % len(data.queries)]
        due = time.perf_counter() + SEARCH_PAUSE_SECONDS
        time.sleep(SEARCH_PAUSE_SECONDS)
        cpu, start = time.thread_time(), time.perf_counter()
        engine.search(query, effort, None)
        end = time.perf_counter()
        times.append((end - start, time.thread_time() - cpu, end - due))
    row: Row = {"searches": len(times)}
    for name, column in zip(("wall", "cpu", "due"), 1000 * numpy.array(times).T, strict=True):
        row |= {f"{name}_{label}_ms": float(numpy.percentile(column, rank))
                for label, rank in (("p50", 50), ("p99", 99), ("max", 100))}
    return row


def write(engine: Engine, batches: list[Batch]) -> None:
    for done, batch in enumerate(batches):
        # Never after the last commit, so that the final recall includes points without an index.
        if done and engine.commits_per_settle and done % engine.commits_per_settle == 0:
            engine.settle()
        time.sleep(COMMIT_PAUSE_SECONDS)
        engine.add(batch)


def while_writing(engine: Engine, data: Mixtures, setup: Setup, effort: Effort) -> Row:
    first, added = setup.points, grown(setup.points) - setup.points
    truth = data.truth(first + added)[0]
    batches = [data.batch(first + added * i // COMMITS, first + added * (i + 1) // COMMITS) for i in range(COMMITS)]
    before = meters.counters()
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        writer = pool.submit(write, engine, batches)
        row = report(setup, "writing", paced(engine, data, effort, lambda _: writer.done()))
        writer.result()
    found = [engine.search(query, effort, None) for query in data.queries]
    row |= report(setup, "after writing", {"recall": recall(found, truth), "recall_new": recall(found, truth, first)})
    engine.settle()
    return row | report(setup, "10 %", harness.costs(before, added))


def grow(engine: Engine, data: Mixtures, first: int, added: int, steps: int) -> Row:
    before = meters.counters()
    for step in range(steps):
        before["cpu_s"] += harness.add(engine, data, first + added * step // steps, first + added * (step + 1) // steps)
        engine.settle()
    return harness.costs(before, added)


def use(setup: Setup, folder: Path, doubling: bool) -> Row:
    # With the default of 5 ms, a search would mostly wait for the Python code of the writer.
    sys.setswitchinterval(0.0001)
    data = Mixtures(folder)
    truths = data.truth(setup.points, list(CASES.values()))
    engine = engines.load(setup.engine)(setup, True)
    row = harness.load(engine, data, setup)
    for (name, where), truth in zip(CASES.items(), truths, strict=True):
        row |= report(setup, name, least_effort(engine, data, where, truth))
        row |= report(setup, f"{name}, default", back_to_back(engine, data, {}, where, truth))
    effort = row["no filter"]["effort"]
    row |= report(setup, "resting", paced(engine, data, effort, lambda done: done == RESTING_SEARCHES))
    row |= while_writing(engine, data, setup, effort)
    count, step = grown(setup.points), setup.points // 80
    row |= report(setup, "1.25 %", grow(engine, data, count, step, 1))
    if doubling:
        row |= report(setup, "doubling", grow(engine, data, count + step, count + step, DOUBLING_STEPS))
    engine.close()
    return row


def reopen(setup: Setup, folder: Path) -> Row:
    engine, milliseconds = harness.open_and_search(setup, engines.load(setup.engine), Mixtures(folder))
    engine.close()
    return report(setup, "open", {"ms": milliseconds})


def measure(name: str, points: int, folder: Path, folder_db: Path, doubling: bool) -> Row:
    with tempfile.TemporaryDirectory(prefix=f"{name}-", dir=folder_db) as parent:
        setup = Setup(name, Path(parent) / "db", points)
        return harness.in_process(use, setup, folder, doubling) | harness.in_process(reopen, setup, folder)


def print_results(points: int, rows: list[Row], doubling: bool) -> None:
    lines: list[tuple[str, str, tuple[str, ...]]] = [*harness.LOAD_LINES]
    for name in CASES:
        lines += [(f"{name}: ms / recall / effort", name, ("ms", "recall", "effort")),
                  (f"{name}, default: ms / recall", f"{name}, default", ("ms", "recall"))]
    for name in ("resting", "writing"):
        lines += [(f"{name}{label}: p50 / p99 ms", name, (f"{key}_p50_ms", f"{key}_p99_ms"))
                  for key, label in (("wall", ""), ("cpu", ", CPU of the thread"), ("due", ", from due"))]
    lines += [("writing, from due: longest ms", "writing", ("due_max_ms",)),
              ("recall after writing: all / new points", "after writing", ("recall", "recall_new"))]
    lines += [(f"{name}: written / new bytes, by calls / by pages", name, ("wchar_ratio", "write_bytes_ratio"))
              for name in ["10 %", "1.25 %"] + ["doubling"] * doubling]
    harness.print_by_engine(f"{points:,} points", rows, [*lines, ("open and search, ms", "open", ("ms",))])


def main() -> int:
    parser = harness.parser(__doc__, PEERS)
    parser.add_argument("--points", type=harness.point_count, nargs="+", default=[1_000_000],
                        help="sizes of the collection (default: 1000000)")
    parser.add_argument("--doubling", action="store_true", help="finally double the collection in 100 steps")
    arguments = parser.parse_args()
    results, data = harness.Results(arguments), Mixtures(arguments.folder)
    for points in arguments.points:
        # Fills the cache for the processes of the engines.
        data.truth(points, list(CASES.values()))
        data.truth(grown(points))
        rows = results.measure(points, functools.partial(measure, points=points, folder=arguments.folder,
                                                         folder_db=arguments.folder_db, doubling=arguments.doubling))
        print_results(points, rows, arguments.doubling)
    return results.finish()


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Compares Grape with other nearest-neighbour libraries: recall, speed, build time and memory.

usage: run.py --library FILE --out FILE.json [--sets fashion,lsi] [--peers scann,hnswlib] [--rows N]
              [--results 10 100]

Writes the results to FILE.json and a chart to FILE.svg, and prints Markdown tables.

Every engine gets the same f32 arrays. Builds use all cores and searches use one thread; both are
measured in CPU time. Other engines answer the queries in batches. Grape is measured with one C call
per query and, separately, with one batch request.

Each engine is measured with several search settings, called `effort` in the results. Efforts are
chosen on the first half of the queries and measured on the second half. QPS is the median of three
rounds, in which the engines take turns. The speed at a recall comes from a smoothed curve (curves.py).
The summary of each data set also contains Grape's recall
with default settings, the speed of the other engines at that recall, and Grape's wall-clock speed
with one and two threads. An engine that cannot run on this machine is reported as skipped.
"""

import argparse
import concurrent.futures
import ctypes
import importlib.metadata
import json
import os
import resource
import statistics
import sys
import time

# Idle worker threads must not spin, because their CPU time would count for the measured engine.
# The libraries read these variables when they are loaded.
os.environ.update(OMP_WAIT_POLICY="passive", OPENBLAS_NUM_THREADS="1")

import chart
import peers
import sets
from curves import speed_at

ROUNDS = 3
TARGETS = (0.95, 0.99)
RECALL_MAX = 0.997  # leaves a margin, so that the second half of the queries also reaches 0.99
RECALL_GAIN_MIN = 0.0005
THREAD_SECONDS = 0.5


def say(message):
    print(message, file=sys.stderr, flush=True)


def cpu_seconds():
    usage = resource.getrusage(resource.RUSAGE_SELF)
    return usage.ru_utime + usage.ru_stime


def resident_bytes():
    libc = ctypes.CDLL(None)
    if hasattr(libc, "malloc_trim"):
        libc.malloc_trim(0)  # Freed memory must not count for any engine.
    with open("/proc/self/statm", encoding="ascii") as file:
        return int(file.read().split()[1]) * os.sysconf("SC_PAGE_SIZE")


class Engine:
    """A built index and one of its search functions. Grape has two: single and batch."""

    def __init__(self, peer, search, vectors, distance, costs):
        self.peer, self.search, self.costs = peer, search, costs
        self.vectors, self.distance = vectors, distance

    def run(self, queries, truth, effort, k):
        """Returns (recall, QPS)."""
        prepared = peers.prepared(self.peer, queries, k, effort)
        start = time.process_time()
        found = self.search(prepared, k, effort)
        seconds = time.process_time() - start
        if hasattr(self.peer, "ids"):
            found = self.peer.ids(found, k)
        return sets.recall(self.vectors, queries, truth, found, self.distance), len(queries) / seconds

    def choose_efforts(self, queries, truth, k):
        """Returns a list of efforts. A sweep ends at a recall above RECALL_MAX. If the engine has
        several sweeps, each also ends when recall levels off, and only the Pareto front is kept."""
        several, tried = len(self.peer.sweeps) > 1, {}
        for sweep in self.peer.sweeps:
            previous = 0
            for effort in (each for each in sweep if peers.keeps_enough(each, k)):
                recall, _ = tried[effort] = self.run(queries, truth, effort, k)
                if recall > RECALL_MAX or (several and recall - previous < RECALL_GAIN_MIN):
                    break
                previous = recall
        if not several:
            return list(tried)
        front, best = [], 0
        for effort, (recall, _) in sorted(tried.items(), key=lambda item: -item[1][1]):
            if best < recall and best <= RECALL_MAX:
                front.append(effort)
                best = recall
        return front


def build(name, vectors, distance):
    """Builds an index and returns {name in the results: Engine}."""
    kind = peers.load(name)
    before, cpu = resident_bytes(), cpu_seconds()
    peer = kind(vectors.shape[1], distance)
    peer.build(vectors)
    costs = {"build_cpu_s": round(cpu_seconds() - cpu, 2),
             "memory_bytes": max(0, resident_bytes() - before),
             "disk_ratio": peer.disk_bytes() / vectors.nbytes if hasattr(peer, "disk_bytes") else None}
    batch = Engine(peer, peer.batch, vectors, distance, costs)
    if hasattr(peer, "single"):
        return {name: Engine(peer, peer.single, vectors, distance, costs), name + "-batch": batch}
    return {name: batch}


def measure(engines, queries, truth, k):
    """Returns {name: {effort: (recall, QPS)}} for the second half of the queries."""
    half = len(queries) // 2
    chosen = {name: engine.choose_efforts(queries[:half], truth[:half], k)
              for name, engine in engines.items()}
    chosen["grape"].append(engines["grape"].peer.default_effort)
    runs = {}
    for _ in range(ROUNDS):
        for name, engine in engines.items():
            # Warms up the CPU caches, which contain the data of the previous engine.
            engine.run(queries[half:], truth[half:], chosen[name][0], k)
            for effort in chosen[name]:
                runs.setdefault((name, effort), []).append(
                    engine.run(queries[half:], truth[half:], effort, k))
    return {name: {effort: tuple(map(statistics.median, zip(*runs[name, effort])))
                   for effort in efforts} for name, efforts in chosen.items()}


def speed_by_threads(grape, queries, k):
    """Returns {threads: wall-clock QPS} at the default `ef`. Each thread has its own share of the
    queries. The threads run in parallel, because ctypes releases the interpreter lock."""
    def search_until(end, part):
        count = 0
        while time.perf_counter() < end:
            count += len(grape.single(part, k, grape.default_effort))
        return count

    speeds = {1: [], 2: []}
    for threads in ROUNDS * list(speeds):
        parts = [queries[first::threads].copy() for first in range(threads)]
        with concurrent.futures.ThreadPoolExecutor(threads) as pool:
            start = time.perf_counter()
            count = sum(pool.map(search_until, threads * [start + THREAD_SECONDS], parts))
            speeds[threads].append(count / (time.perf_counter() - start))
    return {str(threads): round(statistics.median(qps), 1) for threads, qps in speeds.items()}


def summarise(name, engines, others, data, k):
    vectors, queries, distance = data
    grape = engines["grape"].peer
    measured = measure(engines, queries, sets.furthest_true(vectors, queries, k, distance), k)
    recall, qps = measured["grape"].pop(grape.default_effort)
    rows = [{"set": name, "results": k, "engine": engine, "effort": effort, "threads": 1,
             "recall": round(point[0], 5), "qps": round(point[1], 1), **engines[engine].costs}
            for engine, points in measured.items() for effort, point in points.items()]
    return rows, {
        "set": name, "results": k, "vectors": len(vectors), "dim": vectors.shape[1],
        "qps_at": {engine: {str(target): speed_at(points.values(), target) for target in TARGETS}
                   for engine, points in measured.items()},
        **{cost: {engine: engines[engine].costs[cost] for engine in engines}
           for cost in ("build_cpu_s", "memory_bytes", "disk_ratio")},
        "default": {"recall": round(recall, 5), "qps": round(qps, 1),
                    "wall_qps_by_threads": speed_by_threads(grape, queries, k),
                    "qps_of_others": {engine: speed_at(measured[engine].values(), recall)
                                      for engine in others}}}


def run_set(name, others, arguments):
    """Returns the rows and the summary for each number of results."""
    data = vectors, _, distance = sets.load(arguments.folder, name, arguments.rows, arguments.queries)
    engines = {}
    try:
        for engine in ("grape", *others):
            say(f"{name}: building {engine}")
            engines.update(build(engine, vectors, distance))
        say(f"{name}: searching")
        return [summarise(name, engines, others, data, k) for k in arguments.results]
    finally:
        for peer in {engine.peer for engine in engines.values()}:
            peer.close()


def thousands(qps):
    return "-" if qps is None else f"{qps / 1000:.1f}k"


def print_table(header, rows):
    for row in (header, ["---"] + ["---:"] * (len(header) - 1), *rows):
        print("| " + " | ".join(row) + " |")
    print()


def print_tables(result):
    def cell(summary, engine):
        speeds = " / ".join(map(thousands, summary["qps_at"][engine].values()))
        disk = summary["disk_ratio"][engine]
        return (f"{speeds}; {summary['build_cpu_s'][engine]:.1f}; {summary['memory_bytes'][engine] / 1e6:.0f}" +
                (f"; {disk:.2f}" if disk else ""))

    def heading(summary):
        return f"{summary['set']}, {summary['results']} results"

    def default_cells(default):
        one, two = default["wall_qps_by_threads"].values()
        return f"{default['recall']:.3f}", thousands(one), thousands(two), f"{two / one:.2f}"

    summaries = result["summary"]
    title = f"QPS at recall {' / '.join(map(str, TARGETS))}; build CPU seconds; memory, MB; disk / vectors"
    print_table([title, *map(heading, summaries)],
                [[engine, *(cell(summary, engine) for summary in summaries)]
                 for engine in summaries[0]["qps_at"]])
    print_table(["Grape, default `ef`", "recall", "QPS, 1 thread", "QPS, 2 threads", "ratio"],
                [[heading(summary), *default_cells(summary["default"])] for summary in summaries])
    for engine, reason in result["skipped"].items():
        print(f"**Skipped: {engine}** ({reason})\n")


def names_from(allowed):
    """Returns a parser for a list of names that are separated by commas."""
    def parse(text):
        names = list(dict.fromkeys(filter(None, text.split(","))))
        for name in names:
            if name not in allowed:
                raise argparse.ArgumentTypeError(
                    f"{name} is unknown (allowed: {', '.join(allowed)})")
        return names
    return parse


def parse_arguments():
    parser = argparse.ArgumentParser(
        description="Compares Grape with other nearest-neighbour libraries.")
    parser.add_argument("--library", dest="shared_object", required=True,
                        help="path of libann_grape.so")
    parser.add_argument("--sets", type=names_from(sets.FILES), default=",".join(sets.DEFAULT),
                        help="data sets, separated by commas (default: %(default)s)")
    parser.add_argument("--peers", type=names_from(peers.OTHERS),
                        default=",".join(peers.OTHERS),
                        help="engines besides Grape, separated by commas (default: %(default)s)")
    parser.add_argument("--results", type=int, nargs="+", default=[10],
                        help="numbers of results of a search (default: 10)")
    parser.add_argument("--rows", type=int,
                        help="maximum number of vectors per data set (default: all)")
    parser.add_argument("--out", required=True, help="file for the results, in JSON")
    parser.add_argument("--folder", default="build/data", help="directory with the data sets")
    parser.add_argument("--queries", type=int, default=2000,
                        help="maximum number of queries per data set (default: %(default)s)")
    arguments = parser.parse_args()
    if not arguments.sets:
        parser.error("argument --sets: at least one data set is required")
    return arguments


def main():
    arguments = parse_arguments()
    peers.load("grape").shared_object = arguments.shared_object
    result = {"versions": {}, "skipped": {}, "rows": [], "summary": []}
    for name in arguments.peers:
        if reason := peers.failure(name):
            say(f"skipping {name}: {reason}")
            result["skipped"][name] = reason
        else:
            package = peers.load(name).package
            result["versions"][name] = package and f"{package} {importlib.metadata.version(package)}"
    for name in arguments.sets:
        for rows, summary in run_set(name, list(result["versions"]), arguments):
            result["rows"] += rows
            result["summary"].append(summary)
        with open(arguments.out, "w", encoding="utf-8") as file:
            json.dump(result, file, indent=1)
        chart.write(result, os.path.splitext(arguments.out)[0] + ".svg")
    print_tables(result)
    return 0


if __name__ == "__main__":
    sys.exit(main())

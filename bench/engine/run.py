#!/usr/bin/env python3
"""Compares Grape with other embedded vector databases.

usage: run.py --library FILE --out FILE.json

The data set `gloss` has 57,000 vectors of 384 dimensions with payloads, and 1000 queries. The
distance is cosine, and three payload fields are indexed. Each engine runs in its own process, which
is paused while another engine is measured.

Grape is called from loops in C, because a call from Python takes about as long as one of its
operations. The other engines are called through their Python packages; only the calls themselves
are timed. All arguments are prepared in advance. This favours Grape in two measurements: with 16
writers, and with searches during an import, the threads of the other engines compete for Python's
global interpreter lock.

Every write is durable: Grape with its default settings, Qdrant Edge with update() and flush(),
SQLite with synchronous=full. Search speed is given in queries per CPU-second of the process. The
run fails if an engine is not installed.
"""

import argparse
import json
import os
import shutil
import sys
import tempfile

import measures
import peers
import report
from engines import Engine
from gloss import FILTERS
from workload import Truth, Workload, prepare


def machine():
    with open("/proc/loadavg", encoding="ascii") as file:
        load = file.read().split()[0]
    return {"cores": os.cpu_count(), "load": float(load), "nice": os.nice(0)}


def run(arguments, folder):
    prepare(arguments.folder, folder, arguments.rows, arguments.queries)
    truth = Truth(Workload(folder))
    result = report.Result()
    engines, loads = [], [machine()]
    try:
        for name in arguments.engines.split(","):
            engines.append(Engine(name, folder, {"library": arguments.shared_object}))
        for part in measures.ALL:
            if arguments.parts and measures.name(part) not in arguments.parts.split(","):
                continue
            print(measures.name(part), file=sys.stderr, flush=True)
            part.run(engines, truth, result)
            loads.append(machine())
        versions = {engine.name: engine.facts["version"] for engine in engines}
    finally:
        for engine in engines:
            engine.remove()
    report.judge(result, FILTERS)
    return result, {"machine": loads[0], "load_after_each_part": [one["load"] for one in loads[1:]],
                    "versions": versions, "queries": arguments.queries}


def main():
    parser = argparse.ArgumentParser(
        description="Compares Grape with other embedded vector databases.")
    parser.add_argument("--library", dest="shared_object", required=True,
                        help="path of libengine_grape.so")
    parser.add_argument("--out", required=True, help="file for the results, in JSON")
    parser.add_argument("--folder", default="build/data",
                        help="directory with the data set `gloss`")
    parser.add_argument("--work", help="directory for the databases (default: that of --out)")
    parser.add_argument("--rows", type=int, default=57_000,
                        help="number of vectors to import (default: %(default)s)")
    parser.add_argument("--queries", type=int, default=1000,
                        help="number of queries (default: %(default)s)")
    parser.add_argument("--engines", default=",".join(peers.NAMES),
                        help="engines to compare, separated by commas (default: %(default)s)")
    parser.add_argument("--parts", help="measurements to run, separated by commas (default: " +
                        ",".join(measures.name(part) for part in measures.ALL) + ")")
    arguments = parser.parse_args()
    unknown = set(arguments.engines.split(",")) - set(peers.NAMES)
    if unknown:
        parser.error(f"unknown engine: {unknown.pop()}")
    arguments.shared_object = os.path.abspath(arguments.shared_object)
    # Do not use the system's temporary folder: it may be in memory, where fsync costs nothing.
    beside = arguments.work or os.path.dirname(os.path.abspath(arguments.out))
    folder = tempfile.mkdtemp(prefix="grape-engine-", dir=beside)
    try:
        result, facts = run(arguments, folder)
    finally:
        shutil.rmtree(folder, ignore_errors=True)
    print(report.table(result))
    print(json.dumps(facts))
    with open(arguments.out, "w", encoding="utf-8") as file:
        json.dump({**facts, **result.as_json()}, file, indent=1)
    return 0


if __name__ == "__main__":
    sys.exit(main())

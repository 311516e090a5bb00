#!/usr/bin/env python3
"""Imports a Parquet file of `gloss` with payloads, into Grape and LanceDB. Then measures the memory for larger files.

Each import runs in a new process, and ends when its data is on disk. LanceDB does not sync its files, so it is
measured with and without fsync() of them. It builds no index, so Grape is also measured without background work.
Loading the packages does not count, except for the wall time of the command `grape`. Its CPU time is without that
of importing a file of one row.
"""

import argparse
import gzip
import importlib
import json
import os
import pathlib
import shutil
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from typing import Any

import grapedb
import numpy as np

arrow, parquet = importlib.import_module("pyarrow"), importlib.import_module("pyarrow.parquet")
HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(HERE, "..", "ann"))
sets = importlib.import_module("sets")
ENGINES = ["Grape", "grape import", "Grape, no background", "LanceDB", "LanceDB, synced"]
DICTIONARIES = ["part_of_speech", "domain"]


def write_file(data: str, path: str, megabytes: int) -> None:
    """Repeats the points with new ids until the file has about this size."""
    vectors = np.ascontiguousarray(sets.load(data, "gloss", None, 1)[0], np.float32)
    with gzip.open(os.path.join(data, "gloss384-payload.jsonl.gz")) as file:
        table = arrow.Table.from_pylist([json.loads(each) for each in file][:len(vectors)])
    table = table.append_column("vector", arrow.FixedSizeListArray.from_arrays(vectors.ravel(), vectors.shape[1]))
    parquet.write_table(table, path, use_dictionary=DICTIONARIES)
    rows = megabytes * 10**6 * len(table) // os.path.getsize(path) or len(table)
    with parquet.ParquetWriter(path, table.schema.append(arrow.field("id", arrow.int64())),
                               use_dictionary=DICTIONARIES) as writer:
        for first in range(0, rows, len(table)):
            part = table[:rows - first]
            writer.write_table(part.append_column("id", [np.arange(first, first + len(part))]))


def cpu_seconds() -> float:
    return sum(os.times()[:4])


def run_command(path: str, folder: str) -> None:
    subprocess.run([os.path.join(os.path.dirname(grapedb.__file__), "grape"), "import", folder, "c", path,
                    "--create", "--id-field", "id", "--no-optimize", "--json"],
                   check=True, stdout=subprocess.DEVNULL, env=os.environ | {"GRAPE_PYTHON": sys.executable})


def import_once(engine: str, path: str, folder: str) -> tuple[float, float]:
    """Returns the wall time and the CPU time."""
    lancedb = importlib.import_module("lancedb") if engine.startswith("LanceDB") else None
    file, start_up = parquet.ParquetFile(path), 0.0
    first = next(file.iter_batches(1))
    first["id"].to_numpy()  # pyarrow loads further packages
    if engine == "grape import":
        parquet.write_table(arrow.table(first), f"{folder}.parquet")
        before = cpu_seconds()
        run_command(f"{folder}.parquet", folder)
        start_up = cpu_seconds() - before
        shutil.rmtree(folder)
    started, before = time.perf_counter(), cpu_seconds() + start_up
    if engine == "grape import":
        run_command(path, folder)
    elif lancedb is None:
        with grapedb.open(folder, background=engine == "Grape") as db:
            db.create_collection("c", 384).upsert(file)
            seconds = time.perf_counter() - started
        return seconds, cpu_seconds() - before
    else:
        batches = arrow.RecordBatchReader.from_batches(file.schema_arrow, file.iter_batches())
        lancedb.connect(folder).create_table("c", batches, schema=file.schema_arrow)
        for each in pathlib.Path(folder).rglob("*") if engine.endswith("synced") else []:
            descriptor = os.open(each, os.O_RDONLY)
            os.fsync(descriptor)
            os.close(descriptor)
    return time.perf_counter() - started, cpu_seconds() - before


def memory_of(process: int) -> tuple[int, int]:
    """Returns the resident bytes of a process and its descendants, without and with mapped files."""
    try:
        status = dict(each.split(":", 1) for each in pathlib.Path(f"/proc/{process}/status").read_text().splitlines())
        children = pathlib.Path(f"/proc/{process}/task/{process}/children").read_text().split()
        sizes = [[1024 * int(status[name].split()[0]) for name in ("RssAnon", "VmRSS")]]
    except (OSError, KeyError):
        return 0, 0
    own, everything = map(sum, zip(*sizes, *(memory_of(int(each)) for each in children), strict=True))
    return own, everything


def measure(engine: str, path: str, folder: str) -> dict[str, Any]:
    """Returns the seconds, and the peaks of memory in MB."""
    os.sync()
    peaks = [0, 0]
    with subprocess.Popen([sys.executable, __file__, "--child", engine, path, folder], stdout=subprocess.PIPE) as child:
        def watch() -> None:
            while child.poll() is None:
                peaks[:] = map(max, peaks, memory_of(child.pid), strict=True)
                time.sleep(0.02)
        watcher = threading.Thread(target=watch)
        watcher.start()
        seconds, cpu = map(float, child.communicate()[0].split())
        watcher.join()
    shutil.rmtree(folder)
    return {"seconds": seconds, "cpu": cpu, "memory": peaks[0] // 10**6, "mapped": peaks[1] // 10**6}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--data", default=os.path.join(HERE, "..", "..", "build", "data"))
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--megabytes", type=int, nargs="*", default=[200, 2000])
    parser.add_argument("--child", nargs=3, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.child:
        print(*import_once(*options.child))
        return
    with tempfile.TemporaryDirectory(prefix="grape-bench-") as work:
        path, folder = os.path.join(work, "gloss.parquet"), os.path.join(work, "db")
        write_file(options.data, path, 0)
        rounds = [[measure(each, path, folder) for each in ENGINES] for _ in range(options.rounds)]
        for engine, found in zip(ENGINES, zip(*rounds, strict=True), strict=bool(rounds)):
            seconds = [each["seconds"] for each in found]
            print(f"{engine}: {statistics.median(seconds):.2f} s ({min(seconds):.2f} to {max(seconds):.2f}), "
                  f"CPU {statistics.median(each['cpu'] for each in found):.2f} s", flush=True)
        for megabytes in options.megabytes:
            write_file(options.data, path, megabytes)
            for engine in ENGINES[:2]:
                found = measure(engine, path, folder)
                print(f"{engine}, {os.path.getsize(path) // 10**6} MB: {found['seconds']:.1f} s, "
                      f"{found['memory']} MB of memory, {found['mapped']} MB with mapped files", flush=True)


if __name__ == "__main__":
    main()

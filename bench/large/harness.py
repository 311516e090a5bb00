"""What live.py and large.py share: options, a process for each engine, the import, and the output."""

import argparse
import concurrent.futures
import importlib.metadata
import importlib.util
import json
import multiprocessing
import os
import sys
import time
import traceback
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

import engines
import meters
from engines import Engine, Setup
from mixtures import BATCH, VECTOR_BYTES, Mixtures

Row = dict[str, Any]
POINTS_MIN = 10_000  # The narrowest filter then matches 10 points.
LOAD_LINES = (("import, CPU s", "import", ("cpu_s",)),
              ("index, CPU s", "index", ("cpu_s",)),
              ("both: written / vector bytes, by calls / by pages", "load", ("wchar_ratio", "write_bytes_ratio")),
              ("disk / vector bytes", "load", ("disk_ratio",)))


def point_count(text: str) -> int:
    if int(text) < POINTS_MIN:
        raise argparse.ArgumentTypeError(f"at least {POINTS_MIN} points are required")
    return int(text)


def parser(description: str, defaults: Sequence[str], on_request: Sequence[str] = ()) -> argparse.ArgumentParser:
    peers = [*defaults, *on_request]

    def names(text: str) -> list[str]:
        chosen = list(dict.fromkeys(filter(None, text.split(","))))
        for name in chosen:
            if name not in peers:
                raise argparse.ArgumentTypeError(f"{name} is unknown (allowed: {', '.join(peers)})")
        return chosen

    options = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument("--peers", type=names, default=",".join(defaults),
                         help="engines besides Grape, separated by commas (default: %(default)s)")
    options.add_argument("--without-grape", action="store_true", help="measure only the peers")
    options.add_argument("--out", type=Path, help="file for the results, in JSON")
    options.add_argument("--folder", type=Path, default="build/data", help="directory with the data sets")
    options.add_argument("--folder-db", type=Path, default="build/databases",
                         help="directory for the databases, on a disk (default: %(default)s)")
    return options


def in_process(function: Callable[..., Row], *arguments: Any) -> Row:
    """Calls a function in a new process. Its entry `level`, if any, is replaced by the peaks above that level."""
    with concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("spawn")) as pool, \
            meters.sampling(pool.submit(os.getpid).result()) as samples:
        row = pool.submit(function, *arguments).result()
    if level := row.pop("level", None):
        later = [level, *(sample for sample in samples if sample.at >= level.at)]
        row["peak_resident_mib"] = (max(sample.resident for sample in later) - level.resident) >> 20
        row["peak_anonymous_mib"] = (max(sample.anonymous for sample in later) - level.anonymous) >> 20
    return row


def version(engine: str) -> str:
    package = engines.ADAPTERS[engine][0]
    if engine == "grape":
        return str(importlib.import_module(package).__version__)
    return importlib.metadata.version(importlib.metadata.packages_distributions()[package][0])


class Results:
    """Runs the engines, and writes the results after each of them."""

    def __init__(self, arguments: argparse.Namespace) -> None:
        if not Path("/proc/self/io").exists():
            raise SystemExit("this benchmark needs Linux with I/O accounting: /proc/self/io does not exist")
        # Idle worker threads must not spin, because their CPU time would count. New processes inherit this.
        os.environ.update(OMP_WAIT_POLICY="passive", OPENBLAS_NUM_THREADS="1")
        arguments.folder_db.mkdir(parents=True, exist_ok=True)
        self.out: Path | None = arguments.out
        self.rows: list[Row] = []
        self.versions: dict[str, str] = {}
        self.skipped: dict[str, str] = {}
        self.failed: dict[str, str] = {}
        for name in arguments.peers if arguments.without_grape else ["grape", *arguments.peers]:
            package = engines.ADAPTERS[name][0]
            if importlib.util.find_spec(package):
                self.versions[name] = version(name)
            elif name == "grape":
                raise SystemExit("the package grapedb was not found; use ./dev bench, or set PYTHONPATH")
            else:
                self.skipped[name] = f"the package {package} is not installed"
                print(f"skipping {name}: {self.skipped[name]}", file=sys.stderr, flush=True)
        self.save()

    def measure(self, points: int, function: Callable[[str], Row]) -> list[Row]:
        first = len(self.rows)
        for name in self.versions:
            try:
                self.rows.append({"engine": name, "points": points, **function(name)})
            except Exception as error:  # The other engines are still measured.
                traceback.print_exc()
                self.failed[f"{name}, {points} points"] = f"{type(error).__name__}: {error}"
            self.save()
        return self.rows[first:]

    def save(self) -> None:
        if self.out:
            result = {"versions": self.versions, "skipped": self.skipped, "failed": self.failed, "rows": self.rows}
            self.out.write_text(json.dumps(result, indent=1))

    def finish(self) -> int:
        for title, reasons in (("Skipped", self.skipped), ("Failed", self.failed)):
            for name, reason in reasons.items():
                print(f"**{title}: {name}** ({reason})\n")
        return 1 if self.failed else 0


def text(value: Any) -> str:
    if isinstance(value, dict):
        return ", ".join(f"{key} {text(item)}" for key, item in value.items()) or "default"
    if isinstance(value, float):
        return f"{value:.0f}" if value >= 100 else f"{value:.1f}" if value >= 10 else f"{value:.3f}"
    return "-" if value is None else str(value)


def report(setup: Setup, name: str, value: Any) -> Row:
    """Prints a result at once, and returns it as an entry of a row."""
    print(f"{setup.engine}, {setup.points} points: {name}: {text(value)}", file=sys.stderr, flush=True)
    return {name: value}


def print_table(header: Sequence[str], lines: Iterable[Sequence[Any]]) -> None:
    for line in (header, ["---"] + ["---:"] * (len(header) - 1), *lines):
        print("| " + " | ".join(map(text, line)) + " |")
    print(flush=True)


def print_by_engine(title: str, rows: Sequence[Row], lines: Iterable[tuple[str, str, Sequence[str]]]) -> None:
    """Prints a column for each engine. A line is given by its label, an entry of the rows, and keys of that."""
    print_table([title, *(row["engine"] for row in rows)],
                [[label, *(" / ".join(text(row[name][key]) for key in keys) for row in rows)]
                 for label, name, keys in lines])


def costs(before: dict[str, float], points: int) -> Row:
    """Returns the time since `before`, and the bytes written for each byte of the vectors of `points` points."""
    used, size = meters.since(before), points * VECTOR_BYTES
    return {"cpu_s": used["cpu_s"], "wall_s": used["wall_s"],
            "wchar": int(used["wchar"]), "write_bytes": int(used["write_bytes"]),
            "wchar_ratio": used["wchar"] / size, "write_bytes_ratio": used["write_bytes"] / size}


def add(engine: Engine, data: Mixtures, first: int, end: int) -> float:
    """Adds points in batches. Returns the CPU seconds that it took to make them."""
    making = 0.0
    for start in range(first, end, BATCH):
        before = time.thread_time()
        batch = data.batch(start, min(start + BATCH, end))
        making += time.thread_time() - before
        engine.add(batch)
    return making


def load(engine: Engine, data: Mixtures, setup: Setup) -> Row:
    """Imports the points and builds the index. Background work during the import counts for the import."""
    before = meters.counters()
    before["cpu_s"] += add(engine, data, 0, setup.points)
    row = report(setup, "import", costs(before, setup.points))
    before = meters.counters()
    engine.build()
    row |= report(setup, "index", costs(before, setup.points))
    total = {key: value + row["index"][key] for key, value in row["import"].items()}
    disk_ratio = meters.disk_bytes(setup.folder) / (setup.points * VECTOR_BYTES)
    return row | report(setup, "load", {**total, "disk_ratio": disk_ratio})


def open_and_search(setup: Setup, kind: type[Engine], data: Mixtures) -> tuple[Engine, float]:
    """Returns the open database, and the milliseconds until the first result with default settings."""
    start = time.perf_counter()
    engine = kind(setup, False)
    engine.search(data.queries[0], {}, None)
    return engine, 1000 * (time.perf_counter() - start)

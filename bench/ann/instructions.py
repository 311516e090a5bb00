#!/usr/bin/env python3
"""Counts the instructions of a search on 64-bit ARM, in QEMU: `./dev bench arm`.

An emulator cannot measure time, but its count is exact, and needs no machine with that CPU. It says
nothing about cache misses, or about how many instructions a CPU runs at once.

The count is the mean over the queries, from the C call to its return, with default settings. This
machine builds the database, and the emulated CPUs must find the same points in it.
"""

import argparse
import bisect
import collections
import pathlib
import shutil
import subprocess
import sys

import peers
import sets

# The CPU that QEMU emulates for each set of kernels.
CPUS = {"neon": "cortex-a72", "dotprod": "neoverse-n1"}
PROGRAM = "bench/ann/counted_searches"


def make_database(name: str, arguments: argparse.Namespace) -> int:
    """Writes the database, unless it exists, and the queries. Returns the number of dimensions."""
    vectors, queries, distance = sets.load(arguments.folder, name, arguments.rows, arguments.queries)
    folder = arguments.work / name
    if not folder.exists():
        kind = peers.load("grape")  # type: ignore[no-untyped-call]
        kind.shared_object = str(arguments.native / "bench/ann/libann_grape.so")
        peer = kind(vectors.shape[1], distance)
        peer.build(vectors)
        peer.calls.bench_close(peer.db)
        shutil.move(peer.folder, folder)
    queries.tofile(folder / "queries")
    return int(vectors.shape[1])


def trace(command: list[str]) -> tuple[collections.Counter[int], bytes]:
    """Returns the instructions between the markers, by the distance of their block from grape_search(),
    and the hash of the results. QEMU logs the instructions of a block once, and each run of it."""
    sizes: dict[bytes, int] = {}
    runs: collections.Counter[bytes] = collections.Counter()
    marker, search, block, found, counting = b"", 0, b"", b"", False
    with subprocess.Popen(command, stderr=subprocess.PIPE) as child:
        assert child.stderr is not None
        for line in child.stderr:
            if line.startswith(b"Trace 0:"):  # the main thread
                address = line.split(b"/", 2)[1].lstrip(b"0")
                counting ^= address == marker
                if counting:
                    runs[address] += 1
            elif line.startswith(b"IN:"):
                block = b""
            elif line.startswith(b"0x"):
                if not block:
                    block = line[2:line.index(b":")].lstrip(b"0")
                    sizes[block] = 0
                sizes[block] += 1
            elif line.startswith(b"addresses "):
                marker, search = line.split()[1], int(line.split()[2], 16)
            elif line.startswith(b"hash "):
                found = line
    if child.returncode != 0 or not runs:
        raise SystemExit(f"failed, or logged no instructions: {' '.join(command)}")
    return collections.Counter({int(at, 16) - search: n * sizes[at] for at, n in runs.items()}), found


def by_function(blocks: collections.Counter[int], library: pathlib.Path) -> collections.Counter[str]:
    listing = subprocess.run(["nm", "--defined-only", "--numeric-sort", "--demangle", library],
                             capture_output=True, text=True, check=True).stdout
    symbols = [(int(address, 16), name) for address, kind, name in
               (line.split(" ", 2) for line in listing.splitlines()) if not name.startswith("$")]
    search = next(address for address, name in symbols if name == "grape_search")
    starts = [address - search for address, _ in symbols]
    functions: collections.Counter[str] = collections.Counter()
    for at, count in blocks.items():
        inside = starts[0] <= at < starts[-1]
        name = symbols[bisect.bisect_right(starts, at) - 1][1] if inside else "other libraries"
        functions[name.replace("(anonymous namespace)::", "").replace("grape::", "")] += count
    return functions


def count(name: str, arguments: argparse.Namespace) -> list[int]:
    """Returns the instructions of a search for each CPU."""
    dim, folder = make_database(name, arguments), arguments.work / name
    files = [str(folder / "db"), str(folder / "queries"), str(dim)]
    native = subprocess.run([arguments.native / PROGRAM, *files], capture_output=True, check=True).stderr
    totals = []
    for cpu in arguments.cpus:
        blocks, found = trace(["qemu-aarch64-static", "-cpu", CPUS[cpu], "-d", "in_asm,exec,nochain",
                               str(arguments.arm / PROGRAM), *files])
        if not found or not native.endswith(found):
            raise SystemExit(f"{name}: {cpu} found other points than this machine")
        totals.append(blocks.total() // arguments.queries)
        functions = by_function(blocks, arguments.arm / "capi/libgrape.so")
        for function, part in functions.most_common(arguments.functions):
            print(f"{name} {cpu} {part // arguments.queries:8} {function[:120]}", file=sys.stderr)
    return totals


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--native", type=pathlib.Path, required=True, help="build folder for this machine")
    parser.add_argument("--arm", type=pathlib.Path, required=True, help="build folder for 64-bit ARM")
    parser.add_argument("--work", type=pathlib.Path, required=True, help="keeps the databases between runs")
    parser.add_argument("--folder", default="build/data", help="directory with the data sets")
    parser.add_argument("--sets", nargs="+", choices=sets.FILES, default=list(sets.DEFAULT))
    parser.add_argument("--cpus", nargs="+", choices=CPUS, default=list(CPUS))
    parser.add_argument("--rows", type=int, default=20_000, help="vectors of each set (default: %(default)s)")
    parser.add_argument("--queries", type=int, default=30, help="default: %(default)s")
    parser.add_argument("--functions", type=int, default=0, help="print this many of the costliest functions")
    arguments = parser.parse_args()
    arguments.work /= str(arguments.rows)
    arguments.work.mkdir(parents=True, exist_ok=True)
    print(f"| instructions of a search | {' | '.join(arguments.cpus)} |\n|---|{'---:|' * len(arguments.cpus)}")
    for name in arguments.sets:
        print(f"| `{name}` | {' | '.join(f'{total:,}' for total in count(name, arguments))} |", flush=True)


if __name__ == "__main__":
    main()

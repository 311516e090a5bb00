"""Measures searches in an archive on S3 beside LanceDB, and the cost of archiving: `./dev bench archive`.

Both engines use the same MinIO. A relay delays each request and counts it. Searches return payloads. LanceDB gets
the lowest of some efforts that reaches the recall of Grape's default. Each figure is a median.
"""

import argparse
import contextlib
import shutil
import statistics
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "bench/large"), str(ROOT / "tests/support")]

import buckets  # type: ignore[import-not-found]
import grapedb
import relay
import searchers
from mixtures import DIM, Mixtures, recall  # type: ignore[import-not-found]
from searchers import Search

Opener = Callable[[str], contextlib.AbstractContextManager[Search]]
ROUNDS, FURTHER, RECALL_QUERIES, WRITE_ROUNDS = 7, 3, 60, 3
EFFORTS = ((20, 5), (30, 8), (45, 10), (70, 12), (100, 15), (150, 20))  # probes and the factor of refining


@contextlib.contextmanager
def open_grape(endpoint: str) -> Iterator[Search]:
    with tempfile.TemporaryDirectory() as cache, grapedb.open(f"{searchers.address(endpoint)}&cache={cache}") as db:
        yield searchers.grape_search(db)


def lancedb_opener(effort: tuple[int, int]) -> Opener:
    return lambda endpoint: contextlib.nullcontext(searchers.lancedb_search(endpoint, *effort))


def recall_of(opener: Opener, endpoint: str, data: Mixtures, count: int) -> float:
    with opener(endpoint) as search:
        found = [search(query) for query in data.queries[:RECALL_QUERIES]]
    return float(recall(found, data.truth(count)[0][:RECALL_QUERIES]))


def measure_cold(openers: dict[str, Opener], meter: relay.Meter, data: Mixtures) -> None:
    rows: dict[tuple[str, str], list[tuple[float, ...]]] = {}
    for number in range(ROUNDS):
        for name, opener in openers.items():
            meter.take()
            start = time.perf_counter()
            with opener(meter.url) as search:
                for i, query in enumerate(data.queries[number * (FURTHER + 1):][:FURTHER + 1]):
                    search(query)
                    row = (1000 * (time.perf_counter() - start), *meter.take())
                    rows.setdefault(("further search" if i else "open and search", name), []).append(row)
                    start = time.perf_counter()
    for (step, name), all_rows in sorted(rows.items(), reverse=True):
        ms, rounds, requests, size = map(statistics.median, zip(*all_rows, strict=True))
        print(f"{step:16} {name:8} {ms:6.0f} ms {rounds:4.0f} rounds {requests:5.0f} requests {size / 1e6:6.1f} MB")


def measure_warm(path: Path, endpoint: str, data: Mixtures) -> None:
    with grapedb.open(path, read_only=True) as db, open_grape(endpoint) as far:
        times: dict[Search, list[float]] = {far: [], searchers.grape_search(db): []}
        for _ in range(ROUNDS + 2):
            for search, own in times.items():
                start = time.perf_counter()
                for query in data.queries[:RECALL_QUERIES]:
                    search(query)
                own.append(1000 * (time.perf_counter() - start) / RECALL_QUERIES)
    warm, local = (statistics.median(own[2:]) for own in times.values())
    print(f"from a warm cache: {warm:.2f} ms; local: {local:.2f} ms; ratio {warm / local:.2f}")


def measure_writes(work: Path, endpoint: str, data: Mixtures) -> None:
    for size, count, has_index in ((1000, 100_000, True), (1000, 100_000, False), (1, 3000, False)):
        written = list(searchers.batches(data, 0, count, size))
        times: dict[bool, list[float]] = {True: [], False: []}
        for _ in range(WRITE_ROUNDS):
            for archives, own in times.items():
                archive = searchers.address(endpoint, f"writes-{time.time_ns()}") if archives else None
                with grapedb.open(work / "writes", archive=archive) as db:
                    db.request({"create_collection": {
                        "collection_name": "points", "vectors": {"size": DIM, "distance": "Cosine"},
                        "vector_index": "partitions" if has_index else "graph",
                        "optimizers_config": {"indexing_threshold": 0}}})
                    points = db.collection("points")
                    start = time.process_time()
                    for batch in written:
                        points.upsert(*batch)
                    if has_index:
                        db.optimize()
                    db.flush()
                    own.append(time.process_time() - start)
                shutil.rmtree(work / "writes")
        with_archive, without = map(statistics.median, times.values())
        print(f"{count} points, {size} at a time, {'with' if has_index else 'without'} partitions: "
              f"{with_archive:.2f} s of CPU with an archive, {without:.2f} s without")


def measure_growth(path: Path, endpoint: str, data: Mixtures, count: int) -> None:
    size = sum(each.stat().st_size for each in path.rglob("*"))
    with grapedb.open(path, archive=searchers.address(endpoint)) as db:
        for batch in searchers.batches(data, count, count + count // 100):
            db.collection("points").upsert(*batch)
        db.flush()
        sent = db.health()["archive"]["sent_bytes"]
    print(f"after 1 % of new points: {sent / 1e6:.1f} MB sent, {100 * sent / size:.1f} % of {size / 1e6:.0f} MB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--points", type=int, default=1_000_000)
    parser.add_argument("--delay", type=float, default=30, help="milliseconds (default: %(default)s)")
    parser.add_argument("--folder", type=Path, default="build/data", help="directory with the data sets")
    parser.add_argument("--keep", type=Path, help="keep the databases in this directory, and leave them unchanged")
    parser.add_argument("--parts", nargs="+", choices=("cold", "peer", "warm", "writes"),
                        default=("cold", "peer", "warm", "writes"))
    options = parser.parse_args()
    data, count = Mixtures(options.folder), options.points
    with contextlib.ExitStack() as stack:
        work = options.keep or Path(stack.enter_context(tempfile.TemporaryDirectory(dir=ROOT / "build")))
        port = stack.enter_context(buckets.minio(str(work.resolve())))
        endpoint = f"http://127.0.0.1:{port}"
        if not (work / "db").exists():
            searchers.write_grape(data, count, work / "db", endpoint)
        if "cold" in options.parts:
            openers: dict[str, Opener] = {"Grape": open_grape}
            wanted = recall_of(open_grape, endpoint, data, count)
            print(f"Grape: recall {wanted:.3f}")
            if "peer" in options.parts and not (work / "minio" / buckets.BUCKET / "lancedb").exists():
                searchers.write_lancedb(data, count, endpoint)
            for effort in EFFORTS if "peer" in options.parts else ():
                openers["LanceDB"] = lancedb_opener(effort)
                found = recall_of(openers["LanceDB"], endpoint, data, count)
                print(f"LanceDB with {effort[0]} probes and {effort[1]} times the results: recall {found:.3f}")
                if found >= wanted - 0.005:
                    break
            measure_cold(openers, stack.enter_context(relay.delayed(port, options.delay / 1000)), data)
        if "warm" in options.parts:
            measure_warm(work / "db", endpoint, data)
        if "writes" in options.parts:
            measure_writes(work, endpoint, data)
        if not options.keep:
            measure_growth(work / "db", endpoint, data, count)


if __name__ == "__main__":
    main()

"""Measures backups, branches, snapshot files and the restore of missing points: `./dev bench copies [--points N]`."""

import argparse
import contextlib
import shutil
import statistics
import tempfile
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

import grapedb
from mixtures import BATCH, DIM, K, Mixtures

ROOT = Path(__file__).resolve().parents[2]
ROUNDS, MISSING = 3, 100


def seconds(work: Callable[[], object]) -> float:
    start = time.perf_counter()
    work()
    return time.perf_counter() - start


def bytes_on_disk(*folders: Path) -> int:
    """Counts a file with several names once."""
    sizes = {}
    for path in (path for each in folders for path in each.rglob("*")):
        with contextlib.suppress(FileNotFoundError):  # The store deletes files in the background.
            found = path.stat()
            sizes[found.st_ino] = found.st_size
    return sum(sizes.values())


def measure_backup(db: grapedb.Database, work: Path, title: str) -> None:
    times = []
    for _ in range(ROUNDS):
        shutil.rmtree(work / "copy", ignore_errors=True)
        times.append(seconds(partial(db.backup, work / "copy")))
    added = bytes_on_disk(work / "db", work / "copy") / bytes_on_disk(work / "db") - 1
    print(f"backup {title}: {statistics.median(times):.2f} s, {100 * added:.1f} % more disk")


def measure_branch(db: grapedb.Database, work: Path) -> None:
    times, added = [], []
    for number in range(ROUNDS):
        before = bytes_on_disk(work / "db")
        times.append(seconds(partial(db.copy_collection, "points", f"branch{number}")))
        db.release_memory()  # empties the log of the store
        added.append(bytes_on_disk(work / "db") / before - 1)
    print(f"branch: {statistics.median(times):.2f} s, {100 * statistics.median(added):.1f} % more disk")
    for number in range(ROUNDS):
        db.delete_collection(f"branch{number}")


def measure_searches(data: Mixtures, places: dict[str, str]) -> None:
    databases = {name: grapedb.open(place, read_only=True) for name, place in places.items()}
    times: dict[str, list[float]] = {name: [] for name in places}
    for _ in range(30):
        for name, db in databases.items():
            points, start = db.collection("points"), time.process_time()
            for query in data.queries:
                points.search(query, K)
            times[name].append((time.process_time() - start) / len(data.queries))
    for name, db in databases.items():
        found = {hit.id for query in data.queries for hit in db.collection("points").search(query, K)}
        exact = {hit.id for query in data.queries for hit in db.collection("points").search(query, K, exact=True)}
        print(f"search in {name}: {1e6 * statistics.median(times[name][10:]):.0f} µs of CPU, "
              f"{len(found & exact) / len(exact):.3f} of the true results")
        db.close()


def measure_missing(db: grapedb.Database, source: Path, count: int) -> None:
    ids = list(range(0, count, count // MISSING))
    for title, chosen in (("by their ids", {"must": [{"has_id": ids}]}), ("without a filter", None)):
        times = []
        for _ in range(ROUNDS):
            db.collection("points").delete(ids)
            times.append(seconds(partial(db.restore, source, missing=True, filter=chosen)))
        print(f"restoring {len(ids)} missing points {title}: {statistics.median(times):.3f} s")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--points", type=int, default=1_000_000)
    parser.add_argument("--folder", type=Path, default="build/data", help="directory with the data sets")
    options = parser.parse_args()
    data, count = Mixtures(options.folder), options.points
    with tempfile.TemporaryDirectory(dir=ROOT / "build") as folder, grapedb.open((work := Path(folder)) / "db") as db:
        points = db.create_collection("points", DIM)
        for start in range(0, count, BATCH):
            batch = data.batch(start, min(start + BATCH, count))
            points.upsert(batch.ids, batch.vectors, [each | {"text": f"{each} " * 6} for each in batch.payloads()])
        db.optimize()
        print(f"{count} points in {bytes_on_disk(work / 'db') / 1e6:.0f} MB")
        measure_backup(db, work, "without deleted data")
        snapshot = work / "db.snapshot"
        print(f"snapshot file: {seconds(partial(db.backup, snapshot, one_file=True)):.2f} s")
        with (work / "app").open("wb") as app, snapshot.open("rb") as file:
            app.write(bytes(4))
            shutil.copyfileobj(file, app)
        measure_searches(data, {"a directory": str(work / "copy"), "a snapshot file": str(snapshot),
                                "a file at the offset 4": f"{work / 'app'}?offset=4"})
        measure_branch(db, work)
        measure_missing(db, snapshot, count)
        points.delete(range(0, count, 20))
        db.pause_background()
        measure_backup(db, work, "after 5 % were deleted")
        db.close()
        measure_searches(data, {"the database": str(work / "db"), "that backup": str(work / "copy")})


if __name__ == "__main__":
    main()

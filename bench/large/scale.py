"""Imports, indexes, reopens, searches and updates very many small vectors: `./dev bench scale`.

A vector has 96 dimensions of int8. It is a random point near one of 100,000 topics, which vary in 24 directions.
The steps are printed as they end. Run it with two sizes to see how each step grows.
"""

import argparse
import contextlib
import resource
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

import grapedb
import numpy
from numpy.typing import NDArray

DIM, DIRECTIONS, TOPICS, BATCH, QUERIES = 96, 24, 100_000, 100_000, 64


class Vectors:
    def __init__(self) -> None:
        self.dice = numpy.random.default_rng(1)
        self.axes = self.dice.standard_normal((DIRECTIONS, DIM), numpy.float32) * 5
        self.topics = self.dice.standard_normal((TOPICS, DIRECTIONS), numpy.float32)

    def draw(self, count: int) -> NDArray[numpy.int8]:
        near = self.topics[self.dice.integers(TOPICS, size=count)]
        near += 0.4 * self.dice.standard_normal(near.shape, numpy.float32)
        return numpy.asarray(numpy.clip(near @ self.axes, -127, 127), numpy.int8)


@contextlib.contextmanager
def step(name: str, folder: Path) -> Iterator[None]:
    start, cpu = time.perf_counter(), time.process_time()
    yield
    disk = sum(each.stat().st_size for each in folder.rglob("*"))
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    print(f"| {name} | {time.perf_counter() - start:.2f} | {time.process_time() - cpu:.2f} | {disk / 1e9:.2f} | "
          f"{peak / 2**20:.2f} |", flush=True)


def run(folder: Path, count: int, memory_bytes: int) -> None:
    data = Vectors()
    queries = data.draw(QUERIES)
    print("| step | s | CPU s | GB on disk | peak GiB |\n|---|---:|---:|---:|---:|")
    with grapedb.open(folder, memory_bytes_max=memory_bytes) as db:
        points = db.create_collection(
            "points", vectors={"": {"dim": DIM, "distance": "euclid", "datatype": "int8", "memory": "cold"}},
            vector_index="partitions")
        # One build, at the end.
        db.request({"update_collection": {"collection_name": "points", "optimizers_config": {"indexing_threshold": 0}}})
        with step("import, with making the vectors", folder):
            for first in range(0, count, BATCH):
                ids = numpy.arange(first, min(first + BATCH, count))
                points.upsert(ids, data.draw(len(ids)))
            db.flush()
        with step("optimize", folder):
            db.optimize()
    with contextlib.ExitStack() as stack:
        with step("open and search", folder):
            db = stack.enter_context(grapedb.open(folder, memory_bytes_max=memory_bytes))
            points = db.collection("points")
            points.search(queries[0])
        with step(f"{QUERIES} exact searches in a batch", folder):
            truth = points.search_arrays(queries, 10, exact=True).ids
        with step(f"{QUERIES} searches", folder):
            found = [[hit.id for hit in points.search(query, payload=False)] for query in queries]
        with step("replace 1 % of the vectors", folder):
            for ids in numpy.array_split(data.dice.choice(count, count // 100, replace=False), count // 100_000 + 1):
                points.upsert(ids, data.draw(len(ids)))
            db.flush()
    print(f"recall {numpy.mean([numpy.isin(own, right) for own, right in zip(found, truth, strict=True)]):.3f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--points", type=int, default=100_000_000)
    parser.add_argument("--memory", type=int, default=8192, metavar="MiB", help="default: %(default)s")
    parser.add_argument("--folder-db", type=Path, default=Path("build/databases"), help="directory for the database")
    arguments = parser.parse_args()
    arguments.folder_db.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=arguments.folder_db) as folder:
        run(Path(folder), arguments.points, arguments.memory << 20)


if __name__ == "__main__":
    main()

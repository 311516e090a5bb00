"""Makes any number of synthetic points from the data set `gloss`, and finds their true neighbours.

A vector is the normalised sum of an embedding, 0.6 of a similar one and 0.4 of a random one. It depends only
on its id, so points can be made in batches of any size. The queries are real embeddings.
"""

import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, NamedTuple

import numpy
from numpy.typing import NDArray

sys.path.append(str(Path(__file__).resolve().parents[1] / "ann"))
import sets  # type: ignore[import-not-found]

Vectors = NDArray[numpy.float32]
Integers = NDArray[numpy.int64]

K = 10
DIM = 384
VECTOR_BYTES = 4 * DIM
QUERIES = 200
OTHER_QUERIES = 400
BATCH = 10_000
ROWS_PER_SEED = 1000
POOL = 4000  # embeddings among which the similar ones are chosen
SIMILAR = 16
CACHE = "mixtures-1"  # Change the number when the points change.
FIELDS = ("tenant", "bucket")


def fields(ids: Integers) -> dict[str, Integers]:
    return {"tenant": ids % 1000, "bucket": ids * 7919 % 100}


class Range(NamedTuple):
    """A filter: low <= field <= high."""

    field: str
    low: int
    high: int

    def sql(self) -> str:
        if self.low == self.high:
            return f"{self.field} = {self.low}"
        return f"{self.field} >= {self.low} AND {self.field} <= {self.high}"


FILTERS = {"0.1 %": Range("tenant", 7, 7), **{f"{share} %": Range("bucket", 0, share - 1) for share in (1, 2, 5, 20)}}


class Batch(NamedTuple):
    ids: Integers
    vectors: Vectors

    def payloads(self) -> list[dict[str, int]]:
        columns = [column.tolist() for column in fields(self.ids).values()]
        return [dict(zip(FIELDS, values, strict=True)) for values in zip(*columns, strict=True)]


class Mixtures:
    def __init__(self, folder: Path) -> None:
        self.cache = folder / CACHE
        self.base: Vectors
        self.queries: Vectors
        self.other_queries: Vectors
        self.base, queries, _ = sets.load(folder, "gloss", None, QUERIES + OTHER_QUERIES)
        self.queries, self.other_queries = queries[:QUERIES], queries[QUERIES:]
        self.similar = self.cached("similar", self.find_similar)

    def cached(self, name: str, make: Callable[[], Integers]) -> Integers:
        path = self.cache / f"{name}.npy"
        if not path.exists():
            self.cache.mkdir(exist_ok=True)
            unfinished = path.with_suffix(".part.npy")
            numpy.save(unfinished, make())
            unfinished.replace(path)
        array: Integers = numpy.load(path)
        return array

    def find_similar(self) -> Integers:
        pool = numpy.random.default_rng(0).choice(len(self.base), POOL, replace=False)
        candidates = self.base[pool].T
        # Sorted, because the order of argpartition() depends on the CPU.
        return numpy.sort(numpy.vstack([pool[highest(self.base[first:first + 2000] @ candidates, SIMILAR)]
                                        for first in range(0, len(self.base), 2000)]))

    def batch(self, first: int, end: int) -> Batch:
        vectors = numpy.empty((end - first, DIM), numpy.float32)
        limits = [len(self.base), SIMILAR, len(self.base)]
        for start in range(first - first % ROWS_PER_SEED, end, ROWS_PER_SEED):
            low, high = max(first, start), min(end, start + ROWS_PER_SEED)
            choices = numpy.random.default_rng(start + 1).integers(limits, size=(ROWS_PER_SEED, 3))
            own, rank, far = choices[low - start:high - start].T
            mixed = self.base[own] + 0.6 * self.base[self.similar[own, rank]] + 0.4 * self.base[far]
            vectors[low - first:high - first] = mixed / numpy.linalg.norm(mixed, axis=1, keepdims=True)
        return Batch(numpy.arange(first, end, dtype=numpy.int64), vectors)

    def truth(self, points: int, filters: Sequence[Range | None] = (None,)) -> Integers:
        """Returns the ids of the K nearest of the first `points` points, by filter and query."""
        name = "_".join("all" if where is None else "-".join(map(str, where)) for where in filters)
        return self.cached(f"truth-{points}-{name}", lambda: self.scan(points, filters))

    def scan(self, points: int, filters: Sequence[Range | None]) -> Integers:
        scores = numpy.full((len(filters), len(self.queries), K), -numpy.inf, numpy.float32)
        ids = numpy.full(scores.shape, -1, numpy.int64)
        for first in range(0, points, BATCH):
            batch = self.batch(first, min(first + BATCH, points))
            products, columns = self.queries @ batch.vectors.T, fields(batch.ids)
            for i, where in enumerate(filters):
                new_scores, new_ids = products, batch.ids
                if where is not None:
                    matches = (columns[where.field] >= where.low) & (columns[where.field] <= where.high)
                    new_scores, new_ids = products[:, matches], batch.ids[matches]
                all_scores = numpy.hstack([scores[i], new_scores])
                all_ids = numpy.hstack([ids[i], numpy.broadcast_to(new_ids, new_scores.shape)])
                best = highest(all_scores, K)
                scores[i], ids[i] = numpy.take_along_axis(all_scores, best, 1), numpy.take_along_axis(all_ids, best, 1)
        return ids


def highest(scores: NDArray[Any], count: int) -> NDArray[numpy.intp]:
    """Returns the columns of the `count` highest scores of each row, in any order."""
    return numpy.argpartition(scores, -count, axis=1)[:, -count:]


def recall(found: Sequence[Sequence[int]], truth: Integers, first_id: int = 0) -> float:
    """Returns the share that was found of the true neighbours with an id of at least `first_id`."""
    wanted = [set(row[row >= first_id].tolist()) for row in truth]
    hits = sum(len(true.intersection(ids)) for true, ids in zip(wanted, found, strict=True))
    return hits / sum(map(len, wanted))

"""Grape's Python package, which searches in batches."""

import tempfile
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Literal

import grapedb
import numpy
from numpy.typing import NDArray

import peers

ROWS_AT_ONCE = 10_000
DISTANCES: dict[str, Literal["cosine", "dot", "euclid"]] = {"Cosine": "cosine", "Dot": "dot", "Euclid": "euclid"}


class Peer:
    package = None
    sweeps: Sequence[Sequence[float]] = (peers.EF_VALUES,)
    vector_index: Literal["automatic", "partitions"] = "automatic"

    def __init__(self, dim: int, distance: str) -> None:
        self.folder = tempfile.TemporaryDirectory(prefix="grape-ann-")
        self.db = grapedb.open(Path(self.folder.name, "db"))
        self.points = self.db.create_collection("ann", dim, DISTANCES[distance], vector_index=self.vector_index)

    def build(self, vectors: NDArray[numpy.float32]) -> None:
        for first in range(0, len(vectors), ROWS_AT_ONCE):
            part = vectors[first:first + ROWS_AT_ONCE]
            self.points.upsert(numpy.arange(first, first + len(part)), part)
        self.db.optimize()

    def disk_bytes(self) -> int:
        return sum(path.stat().st_size for path in Path(self.folder.name).rglob("*") if path.is_file())

    def batch(self, queries: NDArray[numpy.float32], k: int, effort: float) -> NDArray[Any]:
        if effort < 1:
            return self.points.search_arrays(queries, k, recall=effort).ids
        return self.points.search_arrays(queries, k, ef=int(effort)).ids

    def close(self) -> None:
        self.db.close()
        self.folder.cleanup()

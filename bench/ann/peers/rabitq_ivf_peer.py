"""The IVF index of rabitqlib: partitions with 1-bit codes, whose error bounds choose the vectors to rescore."""

import math
from typing import Any

import rabitqlib
from numpy.typing import NDArray

import peers


class Peer:
    package = "rabitqlib"
    sweeps = (tuple((probes, math.inf) for probes in peers.PROBES),)

    def __init__(self, dim: int, distance: str) -> None:
        self.dim = dim
        # For unit vectors, Euclidean distance gives the same order as cosine distance.
        self.metric = "ip" if distance == "Dot" else "l2"
        self.index: Any = None

    def build(self, vectors: NDArray[Any]) -> None:
        partitions = peers.partition_count(vectors)  # type: ignore[no-untyped-call]
        self.index = rabitqlib.IvfIndex(self.dim, partitions, nbits=32, metric=self.metric, seed=1)
        self.index.add(vectors, num_threads=peers.CORES)

    def batch(self, queries: NDArray[Any], k: int, effort: tuple[int, float]) -> Any:
        return self.index.search(queries, k, effort[0], num_threads=1)[0]

    def close(self) -> None:
        self.index = None

"""LoRANN: partitions, a low-rank model of the scores in each, and exact rescoring."""

from typing import Any

import lorann
from numpy.typing import NDArray

import peers

REDUCED_DIM_MAX = 256


class Peer:
    package = "lorann"
    sweeps = peers.PARTITION_SWEEPS

    def __init__(self, dim: int, distance: str) -> None:
        self.reduced_dim = min(dim // 32 * 32, REDUCED_DIM_MAX)
        self.distance = lorann.L2 if distance == "Euclid" else lorann.IP
        self.index: Any = None

    def build(self, vectors: NDArray[Any]) -> None:
        partitions = peers.partition_count(vectors)  # type: ignore[no-untyped-call]
        # With a copy, the vectors count as its memory, as they do for the other engines.
        self.index = lorann.LorannIndex(vectors, partitions, self.reduced_dim, distance=self.distance, copy=True)
        self.index.build(n_threads=peers.CORES)

    def batch(self, queries: NDArray[Any], k: int, effort: tuple[int, int]) -> Any:
        probes, candidates = effort
        return self.index.search(queries, k, probes, candidates, n_threads=1)

    def close(self) -> None:
        self.index = None

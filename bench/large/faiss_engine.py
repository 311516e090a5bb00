"""The baseline for partitions: faiss with 1-bit RaBitQ codes in memory, and exact rescoring from a file.

It is not a database: it has no log, checksums, payloads or updates, and an id is the row in the file.
"""

import contextlib
import os
from typing import Any

import faiss  # type: ignore[import-not-found, import-untyped, unused-ignore]
import numpy

from engines import PROBES, Effort, Setup
from mixtures import BATCH, DIM, VECTOR_BYTES, Batch, K, Range, Vectors

SAMPLES_PER_PARTITION = 40
DEFAULT = {"nprobe": 1, "rescored": K}


class Faiss:
    commits_per_settle = 0

    def __init__(self, setup: Setup, create: bool) -> None:
        self.setup = setup
        self.index_path = str(setup.folder / "index")
        setup.folder.mkdir(exist_ok=True)
        self.file = (setup.folder / "vectors").open("w+b" if create else "rb")
        self.index: Any = None
        if not create:
            faiss.omp_set_num_threads(1)
            os.posix_fadvise(self.file.fileno(), 0, 0, os.POSIX_FADV_RANDOM)
            self.index = faiss.read_index(self.index_path)

    def efforts(self) -> list[Effort]:
        return [{"nprobe": probes, "rescored": min(200, 40 + probes // 2)} for probes in PROBES]

    def add(self, batch: Batch) -> None:
        self.file.write(batch.vectors.data)

    def read(self, first: int, count: int) -> Vectors:
        self.file.seek(first * VECTOR_BYTES)
        return numpy.fromfile(self.file, numpy.float32, count * DIM).reshape(-1, DIM)

    def build(self) -> None:
        self.file.flush()
        os.fsync(self.file.fileno())
        points = self.setup.points
        partitions = min(round(2 * points ** 0.5), points // SAMPLES_PER_PARTITION)
        # For unit vectors, Euclidean distance gives the same order as cosine distance.
        self.index = faiss.index_factory(DIM, f"RR,IVF{partitions},RaBitQfs")
        self.index.train(self.read(0, SAMPLES_PER_PARTITION * partitions))  # The rows are in random order.
        for first in range(0, points, 5 * BATCH):
            self.index.add(self.read(first, 5 * BATCH))
        faiss.write_index(self.index, self.index_path)

    def settle(self) -> None:
        raise NotImplementedError("the baseline has no updates")

    def fetch(self, ids: list[int]) -> Vectors:
        """Reads rows. Those that are not in the system's cache are requested together."""
        rows, file, missing = numpy.empty((len(ids), DIM), numpy.float32), self.file.fileno(), []
        for row, number in zip(rows, ids, strict=True):
            with contextlib.suppress(OSError):  # The read would wait, or the file system lacks the flag.
                if os.preadv(file, [row.data], number * VECTOR_BYTES, os.RWF_NOWAIT) == VECTOR_BYTES:
                    continue
            os.posix_fadvise(file, number * VECTOR_BYTES, VECTOR_BYTES, os.POSIX_FADV_WILLNEED)
            missing.append((row, number))
        for row, number in missing:
            os.preadv(file, [row.data], number * VECTOR_BYTES)
        return rows

    def search(self, query: Vectors, effort: Effort, where: Range | None) -> list[int]:
        if where is not None:
            raise NotImplementedError("the baseline has no filters")
        effort = effort or DEFAULT
        faiss.extract_index_ivf(self.index).nprobe = effort["nprobe"]
        candidates = self.index.search(query[None], effort["rescored"])[1][0]
        ids = candidates[candidates >= 0].tolist()
        return [ids[i] for i in numpy.argsort(-(self.fetch(ids) @ query))[:K]]

    def close(self) -> None:
        self.file.close()

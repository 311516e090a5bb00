"""zvec: HNSW with 8-bit codes and exact rescoring. On disk: partitions with RaBitQ codes, or DiskANN.

New points are scanned until optimize() is called. The dot product of unit vectors is their cosine.
"""

from typing import Any

import zvec

from engines import EF_VALUES, PROBES, Effort, Setup
from mixtures import DIM, FIELDS, Batch, K, Range, Vectors

ROWS_AT_ONCE = 1024  # the limit of insert()


class Zvec:
    commits_per_settle = 100  # rarely, because optimize() rewrites the index

    def __init__(self, setup: Setup, create: bool) -> None:
        self.setup = setup
        zvec.init(query_threads=1, memory_limit_mb=setup.memory_bytes and max(100, setup.memory_bytes >> 20))
        if not create:
            self.collection = zvec.open(str(setup.folder))
            return
        index = zvec.InvertIndexParam(enable_range_optimization=True)
        fields = [zvec.FieldSchema(name, zvec.DataType.INT32, index_param=index) for name in FIELDS]
        vectors = zvec.VectorSchema("v", zvec.DataType.VECTOR_FP32, DIM, index_param=self.index())
        schema = zvec.CollectionSchema("points", fields=None if setup.on_disk else fields, vectors=vectors)
        self.collection = zvec.create_and_open(str(setup.folder), schema)

    def index(self) -> Any:
        if self.setup.on_disk:
            lists = round(self.setup.points ** 0.5)
            return zvec.IvfRabitqIndexParam(metric_type=zvec.MetricType.IP, nlist=lists,
                                            sample_count=min(self.setup.points, 64 * lists))
        return zvec.HnswIndexParam(metric_type=zvec.MetricType.IP, m=16, ef_construction=200,
                                   quantize_type=zvec.QuantizeType.INT8)

    def efforts(self) -> list[Effort]:
        return [{"nprobe": probes} for probes in PROBES] if self.setup.on_disk else [{"ef": ef} for ef in EF_VALUES]

    def parameters(self, effort: Effort) -> Any:
        if self.setup.on_disk:
            return zvec.IvfRabitqQueryParam(**effort, is_using_refiner=True, scale_factor=2)
        return zvec.HnswQueryParam(**effort, is_using_refiner=True)

    def add(self, batch: Batch) -> None:
        for first in range(0, len(batch.ids), ROWS_AT_ONCE):
            part = Batch(batch.ids[first:first + ROWS_AT_ONCE], batch.vectors[first:first + ROWS_AT_ONCE])
            payloads = [None] * len(part.ids) if self.setup.on_disk else part.payloads()
            rows = zip(part.ids.tolist(), part.vectors, payloads, strict=True)
            statuses = self.collection.insert([zvec.Doc(id=str(number), vectors={"v": row.tolist()}, fields=payload)
                                               for number, row, payload in rows])
            if failed := [status for status in statuses if not status.ok()]:
                raise RuntimeError(f"insert() failed: {failed[0]}")

    def build(self) -> None:
        self.settle()

    def settle(self) -> None:
        self.collection.optimize()
        self.collection.flush()

    def search(self, query: Vectors, effort: Effort, where: Range | None) -> list[int]:
        request = zvec.Query(field_name="v", vector=query, param=self.parameters(effort) if effort else None)
        docs = self.collection.query(request, topk=K, filter=where.sql() if where else None, output_fields=[])
        return [int(doc.id) for doc in docs]

    def close(self) -> None:
        self.collection.close()


class ZvecDiskAnn(Zvec):
    """The index of zvec for little memory. It bypasses the system's cache."""

    def index(self) -> Any:
        # A chunk takes one byte of memory for each vector. 0 lets zvec choose.
        chunks = 0 if self.setup.fits(DIM / 2) else next((n for n in (128, 96, 64, 48) if self.setup.fits(n)), 32)
        return zvec.DiskAnnIndexParam(metric_type=zvec.MetricType.L2, pq_chunk_num=chunks)

    def efforts(self) -> list[Effort]:
        return [{"list_size": size} for size in EF_VALUES]

    def parameters(self, effort: Effort) -> Any:
        return zvec.DiskAnnQueryParam(**effort)

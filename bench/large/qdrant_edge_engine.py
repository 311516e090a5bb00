"""Qdrant Edge: HNSW with 8-bit codes and exact rescoring. New points are scanned until optimize() is called.

On disk, vectors and graph are `Cold`, and the memory has the finest codes that fit.
"""

from typing import Any

import qdrant_edge as edge  # type: ignore[import-not-found, unused-ignore]

from engines import EF_VALUES, Effort, Setup
from mixtures import DIM, FIELDS, Batch, K, Range, Vectors


def quantization(setup: Setup) -> Any:
    if setup.fits(DIM):
        return edge.ScalarQuantizationConfig(edge.ScalarType.Int8, memory=edge.Memory.Pinned)
    bits = next((bits for bits in (4, 2) if setup.fits(bits * DIM / 8)), 1)
    return edge.TurboQuantQuantizationConfig(bits=getattr(edge.TurboQuantBitSize, f"Bits{bits}"),
                                             memory=edge.Memory.Pinned)


class QdrantEdge:
    commits_per_settle = 20  # optimize() does nothing below its thresholds

    def __init__(self, setup: Setup, create: bool) -> None:
        self.setup = setup
        if not create:
            self.shard = edge.EdgeShard.load(str(setup.folder))
            return
        memory = edge.Memory.Cold if setup.on_disk else edge.Memory.Cached
        setup.folder.mkdir()
        # The values for HNSW are the defaults. Searches use one thread, for which one segment is fastest.
        self.shard = edge.EdgeShard.create(str(setup.folder), edge.EdgeConfig(
            vectors=edge.EdgeVectorParams(size=DIM, distance=edge.Distance.Cosine, memory=memory),
            hnsw_config=edge.HnswIndexConfig(m=16, ef_construct=100, full_scan_threshold=10_000, memory=memory),
            optimizers=edge.EdgeOptimizersConfig(default_segment_number=1),
            quantization_config=quantization(setup), max_search_threads=1))
        for field in () if setup.on_disk else FIELDS:
            self.shard.update(edge.UpdateOperation.create_field_index(field, edge.PayloadSchemaType.Integer))

    def efforts(self) -> list[Effort]:
        # Coarser codes need more exact scores.
        return [{"ef": ef, "rescored": min(ef, 2 * K + ef // (4 if self.setup.fits(DIM) else 2))} for ef in EF_VALUES]

    def add(self, batch: Batch) -> None:
        payloads = [None] * len(batch.ids) if self.setup.on_disk else batch.payloads()
        rows = zip(batch.ids.tolist(), batch.vectors, payloads, strict=True)
        self.shard.update(edge.UpdateOperation.upsert_points(
            [edge.Point(number, row.tolist(), payload) for number, row, payload in rows]))

    def build(self) -> None:
        self.settle()

    def settle(self) -> None:
        self.shard.optimize()
        self.shard.flush()

    def search(self, query: Vectors, effort: Effort, where: Range | None) -> list[int]:
        params, condition = None, None
        if effort:
            rescoring = edge.QuantizationSearchParams(rescore=True, oversampling=effort["rescored"] / K)
            params = edge.SearchParams(hnsw_ef=effort["ef"], quantization=rescoring)
        if where is not None:
            condition = edge.Filter(must=[
                edge.FieldCondition(key=where.field, match=edge.MatchValue(where.low)) if where.low == where.high
                else edge.FieldCondition(key=where.field, range=edge.RangeFloat(gte=where.low, lte=where.high))])
        points: list[Any] = self.shard.query(edge.QueryRequest(
            limit=K, query=edge.Query.Nearest(query.tolist()), filter=condition, params=params,
            with_payload=False, with_vector=False))
        return [point.id for point in points]

    def close(self) -> None:
        self.shard.close()

"""Qdrant Edge: one segment with an HNSW index, 8-bit quantisation and exact rescoring, which is
faster than the default without quantisation. The search time excludes the creation of Python
request objects, but the build time includes the creation of points."""

import tempfile

import numpy
import qdrant_edge as edge

import peers

ROWS_AT_ONCE = 2000
QUERIES_AT_ONCE = 100


class Peer:
    package = "qdrant-edge-py"
    sweeps = (peers.EF_VALUES,)

    def __init__(self, dim, distance):
        self.folder = tempfile.TemporaryDirectory(prefix="qdrant-ann-")
        # The thresholds and the segment size are in KB. They put all vectors into one graph.
        self.shard = edge.EdgeShard.create(self.folder.name, edge.EdgeConfig(
            vectors=edge.EdgeVectorParams(size=dim, distance=getattr(edge.Distance, distance)),
            hnsw_config=edge.HnswIndexConfig(m=16, ef_construct=200, full_scan_threshold=10,
                                             max_indexing_threads=peers.CORES),
            optimizers=edge.EdgeOptimizersConfig(default_segment_number=1, indexing_threshold=1,
                                                 max_segment_size=1 << 26),
            quantization_config=edge.ScalarQuantizationConfig(edge.ScalarType.Int8),
            max_search_threads=1, wal_enabled=False))

    def build(self, vectors):
        for first in range(0, len(vectors), ROWS_AT_ONCE):
            rows = enumerate(vectors[first:first + ROWS_AT_ONCE].tolist(), first)
            self.shard.update(edge.UpdateOperation.upsert_points(
                [edge.Point(number, row) for number, row in rows]))
        self.shard.optimize()
        self.shard.flush()
        if self.shard.info().indexed_vectors_count < len(vectors):
            raise RuntimeError("qdrant-edge: optimize() left unindexed vectors")

    def prepare(self, queries, k, effort):
        candidates = min(effort, 2 * k + effort // 4)
        rescoring = edge.QuantizationSearchParams(rescore=True, oversampling=candidates / k)
        params = edge.SearchParams(hnsw_ef=effort, quantization=rescoring)
        requests = [edge.QueryRequest(limit=k, query=edge.Query.Nearest(row), params=params,
                                      with_payload=False, with_vector=False)
                    for row in queries.tolist()]
        return [edge.QueryBatchRequest(requests[first:first + QUERIES_AT_ONCE])
                for first in range(0, len(requests), QUERIES_AT_ONCE)]

    def batch(self, queries, k, effort):
        return [self.shard.query_batch(request) for request in queries]

    def ids(self, results, k):
        return numpy.array([[point.id for point in points] + [-1] * (k - len(points))
                            for part in results for points in part])

    def close(self):
        self.shard.close()
        self.folder.cleanup()

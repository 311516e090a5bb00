"""zvec: HNSW with 8-bit codes and exact rescoring. Its Python package has no batch search, so its time
includes one Python call for each query, but not the creation of the query objects."""

import tempfile
from typing import Any

import numpy
import zvec
from numpy.typing import NDArray

import peers

ROWS_AT_ONCE = 1024
METRICS = {"Euclid": zvec.MetricType.L2, "Cosine": zvec.MetricType.IP, "Dot": zvec.MetricType.IP}

zvec.init(query_threads=1, optimize_threads=peers.CORES)


class Peer:
    package = "zvec"
    sweeps = (peers.EF_VALUES,)

    def __init__(self, dim: int, distance: str) -> None:
        self.folder = tempfile.TemporaryDirectory(prefix="zvec-ann-")
        index = zvec.HnswIndexParam(metric_type=METRICS[distance], m=16, ef_construction=200,
                                    quantize_type=zvec.QuantizeType.INT8)
        vectors = zvec.VectorSchema("v", zvec.DataType.VECTOR_FP32, dim, index_param=index)
        self.collection = zvec.create_and_open(self.folder.name + "/db", zvec.CollectionSchema("ann", vectors=vectors))

    def build(self, vectors: NDArray[numpy.float32]) -> None:
        for first in range(0, len(vectors), ROWS_AT_ONCE):
            rows = enumerate(vectors[first:first + ROWS_AT_ONCE].tolist(), first)
            self.collection.insert([zvec.Doc(id=str(number), vectors={"v": row}) for number, row in rows])
        self.collection.optimize()

    def prepare(self, queries: NDArray[numpy.float32], _k: int, effort: int) -> list[Any]:
        param = zvec.HnswQueryParam(ef=effort, is_using_refiner=True)
        return [zvec.Query(field_name="v", vector=query, param=param) for query in queries]

    def batch(self, queries: list[Any], k: int, _effort: int) -> list[Any]:
        return [self.collection.query(query, topk=k, output_fields=[]) for query in queries]

    def ids(self, results: list[Any], k: int) -> NDArray[numpy.int64]:
        return numpy.array([[int(doc.id) for doc in docs] + [-1] * (k - len(docs)) for docs in results])

    def close(self) -> None:
        self.collection.destroy()
        self.folder.cleanup()

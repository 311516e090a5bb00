"""The embedded databases that answer whole requests. Each request returns ten points with their payloads.

The peers have the indexes that bench/large gives them, and their own index for BM25. `level` is a step of
search effort.
"""

import os
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Protocol

os.environ["LANCE_LOG"] = os.environ["LANCEDB_LOG"] = "error"

import grapedb
import lancedb
import pyarrow  # type: ignore[import-untyped, unused-ignore]
import qdrant_edge as edge
import zvec

from passages import DIM, Passages

EF_VALUES = (10, 14, 20, 28, 40, 56, 80, 112, 160, 224, 320, 448, 640)
PROBES = (1, 2, 4, 8, 12, 16, 24, 32, 48, 64, 128, 256, 512)
LEVELS = len(EF_VALUES)
INDEXES: dict[str, Any] = {"text": "text", "document": "keyword", "group": "keyword", "time": "integer",
                           "topic": "integer"}
CANDIDATES = 100  # of each part of a hybrid search, as in Grape


class Database(Protocol):
    def search(self, query: Any, since: int | None, level: int) -> list[str]: ...
    def hybrid(self, query: Any, text: str, since: int, level: int) -> list[str]: ...
    def rank(self, text: str) -> list[str]: ...
    def get(self, ids: list[str]) -> list[str]: ...


def batches(data: Passages) -> Iterator[tuple[list[str], Any, list[dict[str, Any]]]]:
    for first in range(0, data.count, 1000):
        part = slice(first, first + 1000)
        yield data.ids[part], data.vectors[part], data.payloads[part]


class Grape:
    """Uses its defaults at each level."""

    def __init__(self, folder: Path, data: Passages) -> None:
        is_new = not folder.exists()
        self.db = grapedb.open(folder)
        self.points = self.db.create_collection("passages", dim=DIM, if_not_exists=True)
        if not is_new:
            return
        for key, kind in INDEXES.items():
            self.points.create_index(key, kind)
        for batch in batches(data):
            self.points.upsert(*batch)
        self.db.optimize()

    def search(self, query: Any, since: int | None, level: int) -> list[str]:
        where = None if since is None else grapedb.Field("time") >= since
        return [str(each.id) for each in self.points.search(query, filter=where)]

    def hybrid(self, query: Any, text: str, since: int, level: int) -> list[str]:
        found = self.points.search(query, text={"text": text}, filter=grapedb.Field("time") >= since)
        return [str(each.id) for each in found]

    def rank(self, text: str) -> list[str]:
        return [str(each.id) for each in self.points.search(text={"text": text})]

    def get(self, ids: list[str]) -> list[str]:
        return [str(each.id) for each in self.points.get_many(ids)]


class QdrantEdge:
    def __init__(self, folder: Path, data: Passages) -> None:
        if folder.exists():
            self.shard = edge.EdgeShard.load(str(folder))
            return
        folder.mkdir()
        self.shard = edge.EdgeShard.create(str(folder), edge.EdgeConfig(
            vectors=edge.EdgeVectorParams(size=DIM, distance=edge.Distance.Cosine),
            optimizers=edge.EdgeOptimizersConfig(default_segment_number=1), max_search_threads=1,
            quantization_config=edge.ScalarQuantizationConfig(edge.ScalarType.Int8, memory=edge.Memory.Pinned)))
        text = edge.TextIndexParams(scoring=edge.TextScoringParams())
        for key, schema in (("text", text), ("time", edge.PayloadSchemaType.Integer)):
            self.shard.update(edge.UpdateOperation.create_field_index(key, schema))
        for batch in batches(data):
            self.shard.update(edge.UpdateOperation.upsert_points(
                [edge.Point(point, vector.tolist(), payload) for point, vector, payload in zip(*batch, strict=True)]))
        self.shard.optimize()
        self.shard.flush()

    @staticmethod
    def where(since: int | None) -> Any:
        return None if since is None else edge.Filter(
            must=[edge.FieldCondition(key="time", range=edge.RangeFloat(gte=since))])

    def nearest(self, query: Any, since: int | None, level: int) -> dict[str, Any]:
        rescoring = edge.QuantizationSearchParams(rescore=True, oversampling=2)
        return {"query": edge.Query.Nearest(query.tolist()), "filter": self.where(since),
                "params": edge.SearchParams(hnsw_ef=EF_VALUES[level], quantization=rescoring)}

    def run(self, **request: Any) -> list[str]:
        return self.read(self.shard.query(edge.QueryRequest(limit=10, with_payload=True, **request)))

    @staticmethod
    def read(points: list[Any]) -> list[str]:
        """A payload becomes a dictionary only when it is used."""
        return [str(each.id) for each in points if each.payload]

    def search(self, query: Any, since: int | None, level: int) -> list[str]:
        return self.run(**self.nearest(query, since, level))

    def hybrid(self, query: Any, text: str, since: int, level: int) -> list[str]:
        return self.run(query=edge.Fusion.Rrf(k=60), prefetches=[
            edge.Prefetch(limit=CANDIDATES, **self.nearest(query, since, level)),
            edge.Prefetch(limit=CANDIDATES, query=edge.TextQuery("text", text), filter=self.where(since))])

    def rank(self, text: str) -> list[str]:
        return self.run(query=edge.TextQuery("text", text))

    def get(self, ids: list[str]) -> list[str]:
        return self.read(self.shard.retrieve([*ids], with_payload=True, with_vector=False))


class LanceDb:
    def __init__(self, folder: Path, data: Passages) -> None:
        is_new, self.columns = not folder.exists(), ["id", *data.payloads[0]]
        db = lancedb.connect(folder)
        if not is_new:
            self.table = db.open_table("passages")
            return
        rows = pyarrow.Table.from_pylist(data.payloads).append_column("id", pyarrow.array(data.ids))
        vectors = pyarrow.FixedSizeListArray.from_arrays(data.vectors.reshape(-1), DIM)
        self.table = db.create_table("passages", rows.append_column("vector", vectors))
        indexes = {"vector": lancedb.index.IvfRq(distance_type="dot", num_bits=5), "id": lancedb.index.BTree(),
                   "time": lancedb.index.BTree(), "text": lancedb.index.FTS(stem=False, remove_stop_words=False)}
        for column, config in indexes.items():
            self.table.create_index(column, config=config)

    def run(self, request: Any, since: int | None = None, level: int | None = None) -> list[str]:
        if since is not None:
            request = request.where(f"time >= {since}", prefilter=True)
        if level is not None:
            request = request.distance_type("dot").nprobes(PROBES[level]).refine_factor(2)
        return [each["id"] for each in request.select(self.columns).limit(10).to_list()]

    def search(self, query: Any, since: int | None, level: int) -> list[str]:
        return self.run(self.table.search(query, "vector"), since, level)

    def hybrid(self, query: Any, text: str, since: int, level: int) -> list[str]:
        return self.run(self.table.search(query_type="hybrid").vector(query).text(text), since, level)

    def rank(self, text: str) -> list[str]:
        return self.run(self.table.search(text, query_type="fts"))

    def get(self, ids: list[str]) -> list[str]:
        return self.run(self.table.search().where(f"id IN {tuple(ids)}"))


class Zvec:
    def __init__(self, folder: Path, data: Passages) -> None:
        zvec.init(query_threads=1)
        if folder.exists():
            self.collection = zvec.open(str(folder))
            return
        indexes = {"text": zvec.FtsIndexParam(), "time": zvec.InvertIndexParam(enable_range_optimization=True)}
        fields = [zvec.FieldSchema(key, zvec.DataType.STRING if isinstance(value, str) else zvec.DataType.INT64,
                                   index_param=indexes.get(key)) for key, value in data.payloads[0].items()]
        graph = zvec.HnswIndexParam(metric_type=zvec.MetricType.IP, m=16, ef_construction=200,
                                    quantize_type=zvec.QuantizeType.INT8)
        vectors = zvec.VectorSchema("v", zvec.DataType.VECTOR_FP32, DIM, index_param=graph)
        self.collection = zvec.create_and_open(str(folder), zvec.CollectionSchema("passages", fields, vectors))
        for batch in batches(data):
            self.collection.insert([zvec.Doc(id=point, vectors={"v": vector.tolist()}, fields=payload)
                                    for point, vector, payload in zip(*batch, strict=True)])
        self.collection.optimize()
        self.collection.flush()

    @staticmethod
    def nearest(query: Any, level: int) -> Any:
        return zvec.Query("v", vector=query, param=zvec.HnswQueryParam(ef=EF_VALUES[level], is_using_refiner=True))

    def run(self, queries: Any, since: int | None = None, reranker: Any = None) -> list[str]:
        where = None if since is None else f"time >= {since}"
        return [each.id for each in self.collection.query(queries, topk=10, filter=where, reranker=reranker)]

    def search(self, query: Any, since: int | None, level: int) -> list[str]:
        return self.run(self.nearest(query, level), since)

    def hybrid(self, query: Any, text: str, since: int, level: int) -> list[str]:
        words = zvec.Query("text", fts=zvec.Fts(match_string=text))
        return self.run([self.nearest(query, level), words], since, zvec.RrfReRanker())

    def rank(self, text: str) -> list[str]:
        return self.run(zvec.Query("text", fts=zvec.Fts(match_string=text)))

    def get(self, ids: list[str]) -> list[str]:
        return list(self.collection.fetch(ids, include_vector=False))


PEERS: dict[str, Callable[[Path, Passages], Database]] = {"qdrant-edge": QdrantEdge, "lancedb": LanceDb, "zvec": Zvec}

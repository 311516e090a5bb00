"""Writes the same points to a bucket with Grape and with LanceDB, and searches them there."""

import os
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

os.environ.setdefault("LANCE_LOG", "error")

import grapedb
import lancedb
import pyarrow  # type: ignore[import-not-found, import-untyped, unused-ignore]
from buckets import ACCESS_KEY, BUCKET, SECRET_KEY  # type: ignore[import-not-found]
from mixtures import BATCH, DIM, K, Mixtures, Vectors  # type: ignore[import-not-found]

Search = Callable[[Vectors], list[int]]
Points = tuple[Any, Vectors, list[dict[str, str]]]

os.environ.update(AWS_ACCESS_KEY_ID=ACCESS_KEY, AWS_SECRET_ACCESS_KEY=SECRET_KEY, AWS_REGION="us-east-1")


def batches(data: Mixtures, first: int, end: int, size: int = BATCH) -> Iterator[Points]:
    """Each payload has about 200 bytes."""
    for start in range(first, end, size):
        ids, vectors = data.batch(start, min(start + size, end))
        yield ids, vectors, [{"text": " ".join(f"{(i + 7) * n * 7919 % 10007:x}" for n in range(1, 41))}
                             for i in ids.tolist()]


def address(endpoint: str, folder: str = "grape") -> str:
    return f"s3://{BUCKET}/{folder}?endpoint={endpoint}"


def write_grape(data: Mixtures, count: int, path: Path, endpoint: str) -> None:
    with grapedb.open(path, archive=address(endpoint)) as db:
        points = db.create_collection("points", DIM, vector_index="partitions")
        for batch in batches(data, 0, count):
            points.upsert(*batch)
        db.optimize()
        db.flush()


def grape_search(db: grapedb.Database) -> Search:
    points = db.collection("points")
    return lambda query: [int(hit.id) for hit in points.search(query, K) if hit.payload]


def connect_lancedb(endpoint: str) -> Any:
    return lancedb.connect(f"s3://{BUCKET}/lancedb", session=lancedb.Session(),
                           storage_options={"endpoint": endpoint, "allow_http": "true", "region": "us-east-1"})


def write_lancedb(data: Mixtures, count: int, endpoint: str) -> None:
    """One write gives few, large files. IVF_RQ with one bit has codes of the same size as Grape's."""
    schema = pyarrow.schema([("id", pyarrow.int64()), ("vector", pyarrow.list_(pyarrow.float32(), DIM)),
                             ("text", pyarrow.string())])
    rows = (pyarrow.record_batch([ids, pyarrow.FixedSizeListArray.from_arrays(vectors.reshape(-1), DIM),
                                  [each["text"] for each in payloads]], schema=schema)
            for ids, vectors, payloads in batches(data, 0, count))
    table = connect_lancedb(endpoint).create_table("points", rows, schema=schema, mode="overwrite")
    table.create_index("vector", config=lancedb.index.IvfRq(distance_type="dot", num_bits=1))


def lancedb_search(endpoint: str, probes: int, refine: int) -> Search:
    table = connect_lancedb(endpoint).open_table("points")

    def search(query: Vectors) -> list[int]:
        request = table.search(query, "vector").distance_type("dot").limit(K).select(["id", "text", "_distance"])
        ids: list[int] = request.nprobes(probes).refine_factor(refine).to_arrow()["id"].to_pylist()
        return ids

    return search

#!/usr/bin/env python3
"""Compares Grape's Python package with those of other embedded vector databases.

usage: run.py [--folder FOLDER] [--rows N]

1. Imports the data set `gloss` (57,000 vectors of 384 dimensions, payloads as dictionaries) with the
   default durability of each database, 1000 points per call, without building an index.
2. Searches with the same client, QdrantClient, in Grape and in the client's own local mode.

The databases take turns in one process.
"""

import argparse
import gzip
import json
import os
import tempfile
import time

import chromadb
import grapedb
import lancedb
import numpy as np
import qdrant_edge
from qdrant_client import QdrantClient, models

BATCH = 1000


def load(folder, rows):
    vectors = np.load(os.path.join(folder, "gloss384-base-i8.npy"))[:rows].astype(np.float32)
    vectors /= np.linalg.norm(vectors, axis=1, keepdims=True)
    with gzip.open(os.path.join(folder, "gloss384-payload.jsonl.gz"), "rt", encoding="utf-8") as lines:
        payloads = [json.loads(line) for line, _ in zip(lines, vectors)]
    return vectors, payloads


def batches(vectors, payloads):
    for start in range(0, len(vectors), BATCH):
        end = min(start + BATCH, len(vectors))
        yield list(range(start, end)), vectors[start:end], payloads[start:end]


def import_grape(path, data):
    with grapedb.open(path) as db:
        collection = db.create_collection("gloss", dim=data[0].shape[1])
        for ids, vectors, payloads in batches(*data):
            collection.upsert(ids, vectors, payloads)
        return collection.count()


def import_lancedb(path, data):
    table = None
    for ids, vectors, payloads in batches(*data):
        rows = [{"id": id, "vector": vector, "payload": json.dumps(payload)}
                for id, vector, payload in zip(ids, vectors, payloads)]
        if table is None:
            table = lancedb.connect(path).create_table("gloss", rows)
        else:
            table.add(rows)
    return table.count_rows()


def import_chroma(path, data):
    """Chroma's metadata cannot be nested, so lists become text."""
    collection = chromadb.PersistentClient(path).create_collection("gloss", embedding_function=None)
    for ids, vectors, payloads in batches(*data):
        flat = [{key: value if isinstance(value, (str, int, float, bool)) else json.dumps(value)
                 for key, value in payload.items()} for payload in payloads]
        collection.add(ids=list(map(str, ids)), embeddings=vectors, metadatas=flat)
    return collection.count()


def import_qdrant_edge(path, data):
    os.mkdir(path)
    config = qdrant_edge.EdgeConfig(vectors=qdrant_edge.EdgeVectorParams(
        size=data[0].shape[1], distance=qdrant_edge.Distance.Cosine))
    shard = qdrant_edge.EdgeShard.create(path, config)
    for ids, vectors, payloads in batches(*data):
        shard.update(qdrant_edge.UpdateOperation.upsert_points(
            [qdrant_edge.Point(id, vector.tolist(), payload)
             for id, vector, payload in zip(ids, vectors, payloads)]))
        shard.flush()
    count = shard.count(qdrant_edge.CountRequest(exact=True))
    shard.close()
    return count


IMPORTS = {"grapedb": import_grape, "LanceDB": import_lancedb, "Chroma": import_chroma,
           "Qdrant Edge": import_qdrant_edge}


def measure_imports(folder, data):
    for name, function in IMPORTS.items():
        start = time.perf_counter()
        count = function(os.path.join(folder, name), data)
        seconds = time.perf_counter() - start
        assert count == len(data[0]), f"{name} has {count} points"
        print(f"import, {name:<12} {count / seconds:10,.0f} points/s")


def measure_client(name, client, data, searches):
    client.create_collection("gloss", models.VectorParams(size=data[0].shape[1],
                                                          distance=models.Distance.COSINE))
    for ids, vectors, payloads in batches(*data):
        client.upsert("gloss", models.Batch(ids=ids, vectors=vectors.tolist(), payloads=payloads))
    times = []
    for vector in data[0][:searches]:
        start = time.perf_counter()
        found = client.query_points("gloss", query=vector, limit=10).points
        times.append(time.perf_counter() - start)
        assert len(found) == 10
    client.close()
    print(f"QdrantClient, {name:<10} {1000 * np.median(times):10.2f} ms per search (median)")


def main():
    parser = argparse.ArgumentParser(description="Compares Grape's Python package with others.")
    parser.add_argument("--folder", default="build/data", help="directory with the data set `gloss`")
    parser.add_argument("--rows", type=int, default=57_000, help="number of vectors (default: %(default)s)")
    options = parser.parse_args()
    data = load(options.folder, options.rows)
    with tempfile.TemporaryDirectory() as folder:
        measure_imports(folder, data)
        measure_client("Grape", grapedb.qdrant_client(os.path.join(folder, "client")), data, 200)
        measure_client("local mode", QdrantClient(":memory:"), data, 20)


if __name__ == "__main__":
    main()

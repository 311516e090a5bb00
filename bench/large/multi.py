#!/usr/bin/env python3
"""Compares searches of multi-vectors with Qdrant Edge: `./dev bench multi [--join N ...]`.

The points are the set `colbert`. With `--join N`, a point has the tokens of N texts. Each engine builds its index
and searches with rising effort, in one thread. The engines take turns, and a time is the median of three
rounds of the process's mean CPU time. Each build of Qdrant Edge takes minutes, so later runs reuse it.
"""

import argparse
import functools
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import grapedb
import numpy
import qdrant_edge as edge  # type: ignore[import-not-found, unused-ignore]

import harness
from mixtures import Integers, K, Vectors, highest, recall

Search = Callable[[Vectors], list[int]]
TARGET = 0.95
BATCH = 250


def grape(folder: Path, points: list[Vectors]) -> dict[str, Search]:
    db = grapedb.open(folder / "grape")
    texts = db.create_collection("texts", vectors={"": {"dim": points[0].shape[1], "distance": "dot", "multi": True}})
    for first in range(0, len(points), BATCH):
        part = points[first:first + BATCH]
        texts.upsert(list(range(first, first + len(part))), part)
    db.optimize()

    def search(query: Vectors, **effort: Any) -> list[int]:
        return [int(hit.id) for hit in texts.search(query, K, payload=False, **effort)]

    efforts: dict[str, dict[str, Any]] = {"recall 0.9": {"recall": 0.9}, "recall 0.95": {"recall": 0.95}, "default": {},
                                          "recall 0.99": {"recall": 0.99}, "exact": {"exact": True}}
    return {name: functools.partial(search, **effort) for name, effort in efforts.items()}


def build_shard(folder: Path, points: list[Vectors], is_quantized: bool) -> None:
    shard = edge.EdgeShard.create(str(folder), edge.EdgeConfig(
        vectors=edge.EdgeVectorParams(size=points[0].shape[1], distance=edge.Distance.Dot,
                                      multivector_config=edge.MultiVectorConfig(edge.MultiVectorComparator.MaxSim)),
        hnsw_config=edge.HnswIndexConfig(m=16, ef_construct=100, full_scan_threshold=10),
        optimizers=edge.EdgeOptimizersConfig(default_segment_number=1, indexing_threshold=10),
        quantization_config=edge.ScalarQuantizationConfig(edge.ScalarType.Int8) if is_quantized else None,
        max_search_threads=1))
    for first in range(0, len(points), BATCH):
        shard.update(edge.UpdateOperation.upsert_points(
            [edge.Point(first + i, each.tolist(), None) for i, each in enumerate(points[first:first + BATCH])]))
    shard.optimize()
    shard.close()


def qdrant_edge(folder: Path, points: list[Vectors], is_quantized: bool) -> dict[str, Search]:
    kept = folder.parent / f"multi-qdrant-{len(points)}-{'int8' if is_quantized else 'float'}"
    if not kept.exists():
        (folder / "shard").mkdir()
        build_shard(folder / "shard", points, is_quantized)
        (folder / "shard").rename(kept)
    shard = edge.EdgeShard.load(str(kept))

    def search(query: Vectors, ef: int) -> list[int]:
        rescoring = edge.QuantizationSearchParams(rescore=True, oversampling=2.0) if is_quantized else None
        found: list[Any] = shard.query(edge.QueryRequest(
            limit=K, query=edge.Query.Nearest(query.tolist()), with_payload=False, with_vector=False,
            params=edge.SearchParams(hnsw_ef=ef, quantization=rescoring)))
        return [point.id for point in found]

    return {f"ef {ef}": functools.partial(search, ef=ef) for ef in (20, 32, 48, 64, 96, 128, 192, 256, 384, 512, 768)}


ENGINES: dict[str, Callable[[Path, list[Vectors]], dict[str, Search]]] = {
    "grape": grape, "qdrant-edge": functools.partial(qdrant_edge, is_quantized=False),
    "qdrant-edge-int8": functools.partial(qdrant_edge, is_quantized=True)}


def cpu_ms(search: Search, queries: Vectors) -> float:
    start = time.process_time()
    for query in queries:
        search(query)
    return 1000 * (time.process_time() - start) / len(queries)


def compare(tokens: Vectors, starts: Integers, queries: Vectors, names: list[str], folder: Path) -> None:
    truth = highest(numpy.array([numpy.maximum.reduceat(query @ tokens.T, starts, axis=1).sum(axis=0)
                                 for query in queries]), K)
    lines: list[tuple[str, float, str, float, Search]] = []
    for name in names:
        start = time.process_time()
        searches = ENGINES[name](folder, numpy.split(tokens, starts[1:]))
        build_s, own = time.process_time() - start, []
        for effort, search in searches.items():
            own.append((name, build_s, effort, recall([search(query) for query in queries], truth), search))
            if name != "grape" and own[-1][3] >= TARGET:
                break
        lines += own if name == "grape" else own[-2:]
    times = numpy.median([[cpu_ms(line[4], queries[turn::3]) for line in lines] for turn in range(3)], axis=0)
    harness.print_table([f"{len(starts):,} points of {len(tokens) / len(starts):.0f} tokens", "build or load, CPU s",
                         "effort", "recall", "ms"],
                        [[*line[:4], float(ms)] for line, ms in zip(lines, times, strict=True)])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--join", type=int, nargs="+", default=[1], help="texts of a point (default: 1)")
    parser.add_argument("--engines", nargs="+", choices=list(ENGINES), default=list(ENGINES))
    parser.add_argument("--folder", type=Path, default="build/data", help="directory with the data sets")
    parser.add_argument("--folder-db", type=Path, default="build/databases", help="directory for the databases")
    arguments = parser.parse_args()
    arguments.folder_db.mkdir(parents=True, exist_ok=True)
    paths = [arguments.folder / f"colbert128-{name}.npy" for name in ("base-f16", "ends", "query-f16")]
    if not all(path.exists() for path in paths):
        raise SystemExit(f"{paths[0]} is missing; make it with ./dev bench data --sets colbert")
    tokens, ends, queries = map(numpy.load, paths)
    for join in arguments.join:
        with tempfile.TemporaryDirectory(dir=arguments.folder_db) as folder:
            compare(tokens.astype(numpy.float32), numpy.r_[0, ends[:-1]][::join], queries.astype(numpy.float32),
                    arguments.engines, Path(folder))


if __name__ == "__main__":
    main()

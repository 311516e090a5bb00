#!/usr/bin/env python3
"""Runs the streaming case of vectordb-bench on grape-server and on PostgreSQL with pgvector.

usage: run.py GRAPE_SERVER POSTGRES_PROGRAMS [--data FOLDER] [--points N] [--rate N] [--recall R]

Each engine first loads all of `gloss`, to find its least `ef` with the wanted recall. Then a new server gets the
points at a fixed rate. It is searched from the middle on, and after the last point.
"""

import argparse
import json
import os
import tempfile
import time
from pathlib import Path
from typing import Any

# vectordb-bench reads this when it is imported, also in the processes that it starts.
WORK = Path(os.environ.get("RESULTS_LOCAL_DIR") or tempfile.mkdtemp(prefix="grape-streaming-"))
os.environ.update(RESULTS_LOCAL_DIR=str(WORK), LOG_FILE=str(WORK / "log"), LOG_LEVEL="WARNING")

import numpy as np
import polars
from engines import Engine, Grape, Postgres
from vectordb_bench.backend.filter import non_filter
from vectordb_bench.interface import benchmark_runner
from vectordb_bench.models import CaseConfig, CaseType, TaskConfig

LIMIT, QUERIES, CLIENTS, SECONDS_AFTER = 10, 500, 2, 15


def load(folder: str, name: str, count: int) -> Any:
    vectors = np.load(f"{folder}/gloss384-{name}-i8.npy")[:count].astype(np.float32)
    return vectors / np.linalg.norm(vectors, axis=1, keepdims=True)


def write(name: str, column: str, rows: Any) -> None:
    frame = polars.DataFrame({"id": range(len(rows)), column: polars.Series(rows).arr.to_list()})
    frame.write_parquet(WORK / f"{name}.parquet")


def least_ef(engine: Engine, vectors: Any, queries: Any, nearest: Any, recall: float) -> int:
    def client(ef: int, *, is_new: bool = False) -> Any:
        return engine.db.init_cls(vectors.shape[1], engine.connection().to_dict(),
                                  engine.index(ef, is_streaming=False), drop_old=is_new)

    def recall_with(ef: int) -> float:
        searcher = client(ef)
        with searcher.init():
            searcher.prepare_filter(non_filter)
            found = [searcher.search_embedding(query.tolist(), LIMIT) for query in queries]
        return float(np.mean([np.isin(right[:LIMIT], ids) for right, ids in zip(nearest, found, strict=True)]))

    with engine.running():
        writer = client(LIMIT, is_new=True)
        with writer.init():
            for first in range(0, len(vectors), 1000):
                part = vectors[first:first + 1000]
                _, error = writer.insert_embeddings(part.tolist(), list(range(first, first + len(part))))
                if error:
                    raise error
            writer.optimize(len(vectors))
        low, high = LIMIT, 256
        while low < high:
            middle = (low + high) // 2
            low, high = (low, middle) if recall_with(middle) >= recall else (middle + 1, high)
        return low


def stream(engine: Engine, ef: int, shape: tuple[int, int], rate: int) -> dict[str, Any]:
    data = {"name": "gloss", "dir": str(WORK), "size": shape[0], "dim": shape[1], "metric_type": "COSINE"}
    case = {"description": "", "dataset_config": data, "insert_rate": rate, "search_stages": [0.5],
            "concurrencies": [CLIENTS], "optimize_after_write": False, "read_dur_after_write": SECONDS_AFTER}
    with engine.running():
        benchmark_runner.run([TaskConfig(
            db=engine.db, db_config=engine.connection(), db_case_config=engine.index(ef, is_streaming=True),
            case_config=CaseConfig(case_id=CaseType.StreamingCustomDataset, custom_case=case, k=LIMIT))])
        while benchmark_runner.has_running():
            time.sleep(1)
    [path] = WORK.glob(f"{engine.db.value}/*.json")
    [result] = json.loads(path.read_text(encoding="utf-8"))["results"]
    metrics: dict[str, Any] = result["metrics"]
    if metrics["st_search_stage_list"] != [50, 100] or any(metrics["st_conc_failed_rate_list"]):
        raise RuntimeError(f"{engine.name}: the case has failed; see {WORK}")
    return metrics


def main() -> None:
    parser = argparse.ArgumentParser(description="Compares searches during writes with pgvector.")
    parser.add_argument("server")
    parser.add_argument("postgres")
    parser.add_argument("--data", default="build/data", help="directory with the data set `gloss`")
    parser.add_argument("--points", type=int, default=57_000)
    parser.add_argument("--rate", type=int, default=300, help="points per second; a multiple of 100")
    parser.add_argument("--recall", type=float, default=0.98)
    options = parser.parse_args()
    vectors, queries = load(options.data, "base", options.points), load(options.data, "query", QUERIES)
    nearest = np.argsort(-queries @ vectors.T)[:, :100]
    write("train", "emb", vectors)
    write("test", "emb", queries)
    write("neighbors", "neighbors_id", nearest)
    for engine in (Grape(options.server), Postgres(options.postgres)):
        ef = least_ef(engine, vectors, queries, nearest, options.recall)
        metrics = stream(engine, ef, vectors.shape, options.rate)
        print(f"{engine.name}: ef {ef}, recall at the end {metrics['st_recall_list'][-1]:.3f}, "
              f"writing took {metrics['insert_duration']:.0f} s, CPU time of the server {engine.cpu_seconds:.0f} s")
        for i, stage in enumerate(("while writing", "afterwards")):
            print(f"  {stage}: {metrics['st_max_qps_list_list'][i]:.0f} searches/s with {CLIENTS} clients, "
                  f"p99 of one client {1000 * metrics['st_serial_latency_p99_list'][i]:.1f} ms", flush=True)
    print(f"The results of vectordb-bench are in {WORK}.")


if __name__ == "__main__":
    main()

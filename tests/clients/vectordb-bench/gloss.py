"""Writes the data set `gloss` as Parquet files to the current directory, and runs vectordb-bench on them.

usage: gloss.py URL DATA_FOLDER POINTS
"""

import glob
import json
import os
import subprocess
import sys

import numpy
import polars
import sets  # in bench/ann

QUERIES = 500
NEIGHBOURS = 100
RECALL_MIN = 0.95


def write(name, column, rows):
    lists = polars.Series(rows).arr.to_list()
    polars.DataFrame({"id": range(len(rows)), column: lists}).write_parquet(f"{name}.parquet")


def main():
    url, folder, points = sys.argv[1:]
    vectors, queries, _ = sets.load(folder, "gloss", int(points), QUERIES)
    write("train", "emb", vectors)
    write("test", "emb", queries)
    write("neighbors", "neighbors_id", numpy.array([numpy.argsort(-row)[:NEIGHBOURS] for row in queries @ vectors.T]))
    subprocess.run([os.path.join(os.path.dirname(sys.executable), "vectordbbench"), "qdrantlocal", "--url", url,
                    "--case-type", "PerformanceCustomDataset", "--custom-case-name", "gloss",
                    "--custom-dataset-name", "gloss", "--custom-dataset-dir", os.getcwd(),
                    "--custom-dataset-size", str(len(vectors)), "--custom-dataset-dim", str(vectors.shape[1]),
                    "--custom-dataset-metric-type", "COSINE", "--custom-dataset-file-count", "1",
                    "--k", str(NEIGHBOURS), "--num-concurrency", "1,2", "--concurrency-duration", "10"],
                   env=dict(os.environ, RESULTS_LOCAL_DIR=os.path.abspath("results")), check=True)
    # The exit code is also 0 if the case has failed.
    [path] = glob.glob("results/*/*.json")
    with open(path, encoding="utf-8") as file:
        [result] = json.load(file)["results"]
    metrics = result["metrics"]
    for name in ("insert_duration", "optimize_duration", "qps", "serial_latency_p99", "recall"):
        print(f"{name}: {metrics[name]}")
    assert result["label"] == ":)", "the case has failed"
    assert metrics["qps"] > 0 and metrics["recall"] >= RECALL_MIN


if __name__ == "__main__":
    main()

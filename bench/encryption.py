#!/usr/bin/env python3
"""Measures what encryption costs: `./dev bench encryption [--rounds N]`.

It imports the demo's data with durable writes, and searches them, with and without a key
in turn. It prints the median of the rounds. Sizes of payloads include their ids.
"""

import argparse
import json
import os
import pathlib
import statistics
import tempfile
import time

import numpy

import grapedb

DATA = pathlib.Path(__file__).parent.parent / "examples/demo/data"
BATCH = 1000


def per_second(count, work):
    started = time.perf_counter()
    work()
    return count / (time.perf_counter() - started)


def measure(path, key, vectors, payloads, queries):
    def load():
        for first in range(0, len(vectors), BATCH):
            part = slice(first, first + BATCH)
            words.upsert(range(len(vectors))[part], vectors[part], payloads[part])
        db.flush()

    def search(payload):
        return per_second(len(queries), lambda: [words.search(query, payload=payload) for query in queries])

    with grapedb.open(path, key=key, background=False) as db:
        words = db.create_collection("words", dim=vectors.shape[1])
        found = {"imported points/s": per_second(len(vectors), load)}
        words.optimize()
    files = [*pathlib.Path(path, "store").iterdir(), *pathlib.Path(path, "files").glob("*.pay")]
    store_bytes = sum(file.stat().st_size for file in files)
    found["payloads, % of JSON"] = 100 * store_bytes / len(json.dumps(payloads, separators=(",", ":")))
    with grapedb.open(path, key=key, warm_up=True) as db:
        words = db.collection("words")
        search(True)
        return {**found, "searches/s": search(False), "searches/s with payloads": search(True)}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    rounds = parser.parse_args().rounds
    vectors = numpy.load(DATA / "definitions.npy").astype(numpy.float32)
    payloads = [json.loads(line) for line in (DATA / "definitions.jsonl").read_text().splitlines()]
    queries = numpy.ascontiguousarray(vectors[::3])
    results = {False: [], True: []}
    for is_encrypted in [False, True] * rounds:
        with tempfile.TemporaryDirectory() as folder:
            pathlib.Path(folder, "key").write_bytes(os.urandom(32))
            key = f"file:{folder}/key" if is_encrypted else None
            results[is_encrypted].append(measure(folder + "/db", key, vectors, payloads, queries))
    print(f"{len(vectors)} points with {vectors.shape[1]} dimensions\n{'':26}{'plain':>10}{'encrypted':>10}")
    for name in results[False][0]:
        plain, encrypted = (statistics.median(each[name] for each in results[mode]) for mode in (False, True))
        print(f"{name:26}{plain:10.0f}{encrypted:10.0f}{encrypted / plain - 1:+8.0%}")


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Measures how the cost of requests grows: `./dev bench scaling [--size N] [--rounds N] [CASE...]`.

It prints the CPU time of each case with N and with 10 N operations or keys, as the minimum of the rounds.
A factor of about 10 is linear, and 100 is quadratic.
"""

import argparse
import contextlib
import time
from collections.abc import Callable
from typing import Any

import grapedb

Json = dict[str, Any]
Work = Callable[[], object]
Case = Callable[[grapedb.Database, int], Work]


def fill(db: grapedb.Database, payloads: list[Json]) -> grapedb.Collection:
    points = db.create_collection("c", dim=1)
    points.create_index("n", "integer")
    points.create_index("parts[].n", "integer")
    points.upsert(range(len(payloads)), [[1.0]] * len(payloads), payloads)
    return points


def numbered(count: int) -> list[Json]:
    return [{"n": i, "parts": [{"n": i}]} for i in range(count)]


def wide(count: int) -> list[Json]:
    return [{"n": 0, **{f"k{i}": i for i in range(count)}}]


def where(n: int) -> Json:
    return {"must": [{"key": "n", "match": {"value": n}}]}


def batch(payloads: Callable[[int], list[Json]], name: str, body: Callable[[int], Json]) -> Case:
    def prepare(db: grapedb.Database, size: int) -> Work:
        fill(db, payloads(size))
        operations = [{name: body(i)} for i in range(size)]
        return lambda: db.batch_update(operations, collection="c")
    return prepare


def with_keys(payloads: Callable[[int], list[Json]], call: Callable[[grapedb.Collection, list[str]], object]) -> Case:
    def prepare(db: grapedb.Database, size: int) -> Work:
        points, keys = fill(db, payloads(size)), [f"k{i}" for i in range(size)]
        return lambda: call(points, keys)
    return prepare


def transaction(step: Callable[[grapedb.Collection, int], object]) -> Case:
    def prepare(db: grapedb.Database, size: int) -> Work:
        def run() -> None:
            with db.transaction(timeout_ms=3_600_000) as own:
                points = own.collection("c")
                for i in range(size):
                    step(points, i)
        fill(db, numbered(size))
        return run
    return prepare


def write_and_fail(points: grapedb.Collection, i: int) -> None:
    points.set_payload(i, {"seen": True})
    with contextlib.suppress(grapedb.NotFoundError):
        points.set_payload("missing", {"seen": True})


CASES: dict[str, Case] = {
    "batch_new_keys": batch(numbered, "set_payload", lambda i: {"points": [0], "payload": {f"k{i}": i}}),
    "batch_nested_keys": batch(numbered, "set_payload",
                               lambda i: {"filter": where(0), "key": "a.b", "payload": {f"k{i}": i}}),
    "batch_tested_keys": batch(numbered, "set_payload",
                               lambda i: {"filter": where(0), "payload": {"n": 0, f"k{i}": i}}),
    "batch_keys_of_items": batch(numbered, "set_payload",
                                 lambda i: {"points": [0], "key": "parts[]", "payload": {f"k{i}": i}}),
    "batch_delete_keys": batch(wide, "delete_payload", lambda i: {"points": [0], "keys": [f"k{i}"]}),
    "batch_set_by_filter": batch(numbered, "set_payload", lambda i: {"filter": where(i), "payload": {"a": 1}}),
    "batch_delete_by_filter": batch(numbered, "delete", lambda i: {"filter": where(i)}),
    "batch_nested_filter": batch(numbered, "delete",
                                 lambda i: {"filter": {"must": {"nested": {"key": "parts", "filter": where(i)}}}}),
    "batch_has_vector": batch(numbered, "delete", lambda i: {"filter": {"must": [{"has_vector": ""}, where(i)]}}),
    "should_values": with_keys(numbered, lambda points, keys: points.count(
        {"should": [where(i)["must"][0] for i in range(len(keys) // 2)]})),
    "batch_update_filter": batch(numbered, "upsert",
                                 lambda i: {"points": [{"id": i, "vector": [1]}], "update_filter": where(i)}),
    "delete_keys": with_keys(wide, lambda points, keys: points.delete_payload(0, keys)),
    "delete_keys_of_all": with_keys(numbered, lambda points, keys: points.delete_payload(range(len(keys)), keys)),
    "set_keys": with_keys(numbered, lambda points, keys: points.set_payload(0, dict.fromkeys(keys, 1))),
    "select_keys": with_keys(wide, lambda points, keys: points.get(0, payload=keys)),
    "select_keys_of_all": with_keys(numbered, lambda points, keys: points.get_many(range(len(keys)), payload=keys)),
    "transaction_new_keys": transaction(lambda points, i: points.set_payload(0, {f"k{i}": i})),
    "transaction_filters": transaction(lambda points, i: (points.set_payload(where(i), {"a": 1}),
                                                          points.count(where(i)))),
    "transaction_failures": transaction(write_and_fail),
}


def cpu_ms(case: Case, size: int) -> float:
    with grapedb.open(":memory:", background=False) as db:
        work = case(db, size)
        started = time.process_time()
        work()
        return 1000 * (time.process_time() - started)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--size", type=int, default=1000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("cases", nargs="*", default=list(CASES), help=", ".join(CASES))
    options = parser.parse_args()
    if unknown := set(options.cases) - set(CASES):
        parser.error(f"unknown cases: {', '.join(sorted(unknown))}")
    print(f"{'case':24}{options.size:>13}{10 * options.size:>13}  factor")
    for name in options.cases:
        small, large = (min(cpu_ms(CASES[name], size) for _ in range(options.rounds))
                        for size in (options.size, 10 * options.size))
        print(f"{name:24}{small:10.1f} ms{large:10.1f} ms{large / small:8.1f}", flush=True)


if __name__ == "__main__":
    main()

"""Measures the requests of a document search from Python: each beside a library for its part, and beside other
embedded databases.

Times are microseconds of CPU time of the process, as medians of interleaved rounds. Each round has new queries.
"""

import argparse
import os
import statistics
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

os.environ["OMP_NUM_THREADS"] = os.environ["OPENBLAS_NUM_THREADS"] = "1"

from grapedb import Field

from databases import LEVELS, PEERS, Database, Grape
from passages import GROUPS, TOPICS, Passages
from specialists import Specialists

ROUNDS = 5
WARM_UP_QUERIES, RECALL_QUERIES = range(1000, 2900), range(2900, 2950)
Request = Callable[[int], object]  # takes the number of a query


def microseconds(requests: Sequence[Request], calls: int) -> list[float]:
    """In a round, each request gets other queries, so that none warms the CPU's caches for the next."""
    times: list[list[float]] = [[] for _ in requests]
    for number in WARM_UP_QUERIES[:10 * calls - 9]:  # The first reads of a file check its pages and move them.
        for request in requests:
            request(number)
    for turn in range(ROUNDS):
        for place, request in enumerate(requests):
            first, start = (turn + place) % ROUNDS * calls, time.process_time()
            for number in range(first, first + calls):
                request(number)
            times[place].append((time.process_time() - start) / calls * 1e6)
    return [statistics.median(each) for each in times]


def megabytes(folder: Path, pattern: str = "*") -> float:
    return sum(each.stat().st_size for each in folder.rglob(pattern) if each.is_file()) / 1e6


def warm_up(grape: Grape, others: Specialists, data: Passages) -> None:
    """A large collection needs more requests to load its pages and hints than `microseconds()` sends."""
    for number in WARM_UP_QUERIES:
        grape.points.search(data.queries[number], 100)
    for number in range(len(data.queries), len(data.queries) + data.count // 400):
        grape.points.get_many(data.ten_ids(number))
        others.get(data.ten_ids(number))


def measure_parts(grape: Grape, others: Specialists, data: Passages) -> None:
    points = grape.points

    def bare(limit: int = 10) -> Request:
        return lambda i: points.search(data.queries[i], limit, payload=False)

    def rank(text: Callable[[int], str]) -> tuple[Request, str, Request]:
        return lambda i: points.search(text={"text": text(i)}, payload=False), "tantivy", lambda i: others.rank(text(i))

    rows: list[tuple[str, int, Request, str, Request]] = [
        ("search with payloads", 200, lambda i: points.search(data.queries[i]), "no payloads", bare()),
        ("100 results with one field", 50, lambda i: points.search(data.queries[i], 100, payload=["document"]),
         "no payloads", bare(100)),
        ("10 payloads by id", 200, lambda i: points.get_many(data.ten_ids(i)),
         "LMDB and orjson", lambda i: others.get(data.ten_ids(i))),
        ("hybrid, filter, payloads", 50,
         lambda i: grape.hybrid(data.queries[i], data.question(i), data.since(i, 0.3), 0), "vector only", bare()),
        ("10 groups of 3", 20, lambda i: points.search_groups(data.queries[i], "document", payload=False),
         "30 results", bare(30)),
        ("BM25, two words", 200, *rank(data.keywords)),
        ("BM25, a question", 50, *rank(data.question)),
        ("facet in a range", 10, lambda i: points.facet("group", filter=Field("time") >= data.since(i, 0.3)),
         "DuckDB", lambda i: others.facet(data.since(i, 0.3))),
        ("one field of all points", 1, lambda _: points.to_arrow(payload=["document"]),
         "DuckDB", lambda _: others.documents()),
    ]
    print("| request | µs | against | µs | ratio |\n|---|---:|---|---:|---:|")
    for name, calls, own, peer_name, peer in rows:
        own_us, peer_us = microseconds([own, peer], calls)
        print(f"| {name} | {own_us:,.0f} | {peer_name} | {peer_us:,.0f} | {own_us / peer_us:.2f} |", flush=True)


def measure_filters(grape: Grape, data: Passages) -> None:
    """Each query has another filter, so that no cache knows its rows. A topic is a region of the vectors."""
    def groups(number: int, count: int) -> Any:
        return Field("group").isin([f"g{(number * 37 + i * 19) % GROUPS}" for i in range(count)])

    def recent(number: int, share: float) -> Any:
        return Field("time") >= data.since(number, share)

    filters: dict[str, Callable[[int], Any]] = {
        "one keyword, 0.1 %": lambda i: Field("group") == f"g{i % GROUPS}",
        "keywords and range, 1.5 %": lambda i: groups(i, 50) & recent(i, 0.3),
        "range, 2 %": lambda i: recent(i, 0.02),
        "any of 50 keywords, 5 %": lambda i: groups(i, 50),
        "range, 10 %": lambda i: recent(i, 0.1),
        "one topic, 10 %": lambda i: Field("topic") == i % TOPICS,
        "range, 30 %": lambda i: recent(i, 0.3),
    }

    def found(number: int, where: Any = None, exact: bool = False) -> set[object]:
        return {each.id for each in grape.points.search(data.queries[number], filter=where, exact=exact, payload=False)}

    print("| filter | µs | no filter, µs | ratio | recall |\n|---|---:|---:|---:|---:|")
    for name, make in filters.items():
        made = {i: make(i) for i in range(len(data.queries))}
        own_us, bare_us = microseconds([lambda i, made=made: found(i, made[i]), found], 100)
        recall = statistics.mean(len(found(i, made[i]) & found(i, made[i], True)) / 10 for i in RECALL_QUERIES)
        print(f"| {name} | {own_us:,.0f} | {bare_us:,.0f} | {own_us / bare_us:.2f} | {recall:.3f} |", flush=True)


def choose_levels(databases: dict[str, Database], data: Passages, share: float | None) -> list[int]:
    """Returns the lowest level at which each database reaches the recall of the first, or else the highest one."""
    times = {i: None if share is None else data.since(i, share) for i in RECALL_QUERIES}
    truth = {i: data.nearest(i, since) for i, since in times.items()}
    levels, wanted = [], 0.0
    for name, database in databases.items():
        for level in range(LEVELS):
            recall = statistics.mean(len(truth[i].intersection(database.search(data.queries[i], since, level))) / 10
                                     for i, since in times.items())
            if recall >= wanted:
                break
        wanted = wanted or recall
        levels.append(level)
        print(f"{name}: recall {recall:.3f} at level {level}, {'without a' if share is None else 'with the'} filter")
    return levels


def measure_requests(databases: dict[str, Database], data: Passages) -> None:
    plain, filtered = choose_levels(databases, data, None), choose_levels(databases, data, 0.3)

    def requests_of(database: Database, place: int) -> dict[str, Request]:
        return {
            "search": lambda i: database.search(data.queries[i], None, plain[place]),
            "search in a range": lambda i: database.search(data.queries[i], data.since(i, 0.3), filtered[place]),
            "BM25, two words": lambda i: database.rank(data.keywords(i)),
            "hybrid in a range": lambda i: database.hybrid(data.queries[i], data.question(i), data.since(i, 0.3),
                                                           filtered[place]),
            "10 points by id": lambda i: database.get(data.ten_ids(i)),
        }

    requests = [requests_of(database, place) for place, database in enumerate(databases.values())]
    print(f"\n| request, µs | {' | '.join(databases)} | best peer / Grape |\n|---|{'---:|' * (len(databases) + 1)}")
    for name in requests[0]:
        times = microseconds([each[name] for each in requests], 30)
        cells = " | ".join(f"{each:,.0f}" for each in times)
        print(f"| {name} | {cells} | {min(times[1:]) / times[0]:.1f} |", flush=True)


def change_a_tenth(grape: Grape, data: Passages) -> None:
    """Then waits until the background work has ended, but calls no `optimize`."""
    changed = data.ids[::10]
    for first in range(0, len(changed), 100):
        grape.points.set_payload(changed[first:first + 100], {"page": -1})
    while True:
        start = time.process_time()
        time.sleep(3)
        if time.process_time() - start < 0.03:
            return


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--points", type=int, default=200_000)
    parser.add_argument("--peers", nargs="*", choices=list(PEERS), default=list(PEERS))
    parser.add_argument("--changed", action="store_true", help="first change a tenth of Grape's payloads")
    parser.add_argument("--data", type=Path, default=Path(__file__).resolve().parents[2] / "build/data")
    parser.add_argument("--keep", type=Path, help="keep the databases in this folder, or use those that are there")
    args = parser.parse_args()
    data = Passages(args.data, args.points)
    with tempfile.TemporaryDirectory() as scratch:
        folder = (args.keep or Path(scratch)) / str(args.points)
        others, grape = Specialists(folder / "specialists", data), Grape(folder / "grape", data)
        if args.changed:
            change_a_tenth(grape, data)
        warm_up(grape, others, data)
        measure_parts(grape, others, data)
        indexes, text = megabytes(folder / "grape", "*.fld"), megabytes(others.text_folder)
        print(f"| MB of payload indexes | {indexes:.0f} | tantivy | {text:.0f} | {indexes / text:.2f} |\n")
        measure_filters(grape, data)
        if args.peers:
            peers = {name: PEERS[name](folder / name, data) for name in args.peers}
            measure_requests({"grape": grape, **peers}, data)
        grape.db.close()


if __name__ == "__main__":
    main()

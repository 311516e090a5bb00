"""Runs valid searches that are unusually expensive, or that search unusual data."""

import random
import time

from attack_support import Database, MULTI, NO_BACKGROUND, expect

NAME = {"collection_name": "a"}


def check_recall_with_outlier(folder, distance):
    db = Database(folder, NO_BACKGROUND)
    db.create("a", 8, distance)
    db.upsert("a", [(0, [1e9] * 8, {})] + [
        (key, list(random.randbytes(8)), {}) for key in range(1, 10100)])
    db.ask("optimize")
    found = 0
    for key in range(1, 21):
        exact = [point["id"] for point in db.search("a", key, params={"exact": True})]
        found += sum(point["id"] in exact for point in db.search("a", key))
    assert found >= 160, f"found {found} of 200 nearest neighbours"


def one_long_vector_does_not_hide_euclidean_neighbours(folder):
    check_recall_with_outlier(folder, "Euclid")


def one_long_vector_does_not_hide_high_dot_products(folder):
    check_recall_with_outlier(folder, "Dot")


def groups_have_the_scores_of_the_fused_search(folder):
    db = Database(folder)
    db.create("a", 1)
    db.upsert("a", [(key, [key], {"group": key // 150}) for key in range(300)])
    for fusion in ("rrf", "dbsf"):
        search = {**NAME, "query": {"fusion": fusion}, "prefetch": {"query": [0], "limit": 300}}
        points = db.ask("query_points", {**search, "limit": 300})["points"]
        groups = db.ask("query_points_groups", {**search, "group_by": "group", "limit": 2})["groups"]
        assert [group["hits"] for group in groups] == [points[:3], points[150:153]], groups


def open_with_large_point(folder, **options):
    """Point 1 has a vector of 256 KiB."""
    db = Database(folder, **options)
    db.create("a", 65536, "Dot")
    db.upsert("a", [(1, [1] * 65536, {})])
    return db


def repeated(example, times):
    return {"recommend": {"positive": [example] * times, "strategy": "sum_scores"}}


def prefetches_share_the_limit_of_examples(folder):
    db = open_with_large_point(folder)
    expect("400 MiB of examples", "LIMIT", lambda: db.search(
        "a", {"fusion": "rrf"}, prefetch=[{"query": repeated(1, 100)}] * 16))


def examples_count_towards_the_memory_limit(folder):
    db = open_with_large_point(folder, memory_bytes_max=64 << 20)
    expect("100 MiB of examples", "NOMEM", lambda: db.search("a", repeated(1, 400)))
    expect("1 MiB of examples", "OK", lambda: db.search("a", repeated(1, 4)))


def a_timeout_ends_the_comparison_with_one_multi_vector(folder):
    db = Database(folder)
    db.create("a", 1, "Dot", **MULTI)
    db.upsert("a", [(1, [[1]] * 200000, {})])
    started = time.process_time()
    expect("search", "OK CANCELLED", lambda: db.search("a", repeated([[1]], 10000), timeout=1))
    assert time.process_time() - started < 2, f"{time.process_time() - started:.1f} s"


def long_texts_are_not_compared_in_quadratic_time(folder):
    db = Database(folder, NO_BACKGROUND)
    db.create("a", 1)
    db.ask("create_field_index", {**NAME, "field_name": "text", "field_schema": {
        "type": "text", "phrase_matching": True}})
    numbers = " ".join(map(str, range(20000)))
    db.upsert("a", [(1, [1], {"text": "a " * 100000 + numbers})])
    for _ in ("in memory", "in a file"):
        for kind, text, count in (("phrase", "a " * 10000 + "0", 1), ("phrase", "a a 1", 0),
                                  ("text", numbers, 1), ("text", numbers + " b", 0),
                                  ("text_any", numbers.replace(" ", "b "), 1)):
            started = time.process_time()
            found = db.ask("count_points", {
                **NAME, "filter": {"must": {"key": "text", "match": {kind: text}}}})
            seconds = time.process_time() - started
            assert found["count"] == count and seconds < 1, f"{kind}: {found}, {seconds:.1f} s"
        db.ask("optimize")

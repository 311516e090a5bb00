"""Tests points whose time has passed, but which are not deleted yet."""

import os
import random
import time
import warnings
from datetime import UTC, datetime, timedelta

import grapedb
import pytest
from guest_test import wait_until

SOME = {"filter": {"must": {"key": "n", "range": {"lt": 3}}}}
READS = [("get_points", {"ids": [*range(60)]}), ("count_points", {}), ("count_points", SOME), ("scroll_points", SOME),
         ("scroll_points", {"order_by": "n"}), ("scroll_points", {"filter": {"must": {"has_id": [1, 2, 3]}}}),
         ("facet", {"key": "n"}), ("query_points", {}), ("query_points", {"query": [1]}),
         ("query_points", {"prefetch": [{"query": [1]}, {"query": [-1], **SOME}], "query": {"fusion": "rrf"}}),
         ("query_batch_points", {"searches": [{"query": [1]}, {"query": [-1]}]}),
         ("query_points_groups", {"query": [1], "group_by": "n", "with_lookup": "c"})]


@pytest.mark.parametrize("number", range(3))
def test_reads_answer_as_they_do_after_the_deletion(number):
    def replies():
        found = [db.request({name: {"collection_name": "c", **members}}) for name, members in READS]
        with db.transaction() as transaction:
            return [*found, transaction.collection("c").count()]

    dice = random.Random(f"{os.environ['GRAPE_SEED']} {number}")
    times = ["2001-01-01", "2999-01-01", ["2999-01-01", "2001-01-01"], None, 5]
    with grapedb.open(":memory:", background=False) as db:
        points = db.create_collection("c", dim=1, distance="dot", ttl_field="until")
        points.create_index("n", "integer")
        points.upsert(range(60), [[i] for i in range(60)],
                      [{"n": i % 7, "until": dice.choice(times)} for i in range(60)])
        before = replies()
        assert db.request({"explain": {"collection_name": "c"}})["matches_max"] == points.count()
        db.optimize()
        assert before == replies() and points.count() < 60


def test_a_point_expires_in_cached_results_but_not_during_a_transaction():
    with grapedb.open(":memory:", background=False) as db:
        points = db.create_collection("c", dim=1, ttl_field="until", result_cache_bytes=1 << 20)
        points.upsert([1], [[1]], [{"until": (until := datetime.now(UTC) + timedelta(seconds=1.2))}])
        with db.transaction() as transaction:
            first = transaction.collection("c").count()
            wait_until(lambda: not points.search([1]))
            assert transaction.collection("c").count() == first
            transaction.collection("c").set_payload({}, {"until": "2999-01-01"})
        assert datetime.now(UTC) >= until and points.count() == first


def test_conditions_of_upserts_do_not_see_an_expired_point():
    with grapedb.open(":memory:", background=False) as db:
        points = db.create_collection("c", dim=1, ttl_field="until")
        for mode, point, count in (("insert_only", {}, 1), ("update_only", {}, 0), ("upsert", {"if_version": 0}, 1)):
            points.upsert([1], [[1]], [{"until": "2001-01-01"}])
            db.request({"upsert_points": {"collection_name": "c", "update_mode": mode,
                                          "points": [{"id": 1, "vector": [1], **point}]}})
            assert points.count() == count


@pytest.mark.parametrize(("zone", "until", "count"), [("PST8", "2999-01-01T12:00", 1), ("UTC0", "2999-01-01T12:00", 0),
                                                      ("PST8", "2999-01-01T12:00-08:00", 0)])
def test_a_time_without_a_zone_gets_one_warning(monkeypatch, zone, until, count):
    monkeypatch.setenv("TZ", zone)
    time.tzset()
    with grapedb.open(":memory:") as db, warnings.catch_warnings(record=True, action="always") as caught:
        db.create_collection("c", dim=1, ttl_field="until").upsert([1, 2], [[1], [1]], [{"until": until}] * 2)
        db.create_collection("later", dim=1).upsert([1], [[1]], [{"until": until}])
        db.collection("later").update(ttl_field="until")
    assert ["without a zone" in str(each.message) for each in caught] == [True] * 2 * count


@pytest.mark.parametrize("change", [("clear_payload",), ("overwrite_payload", {"n": 1}), ("delete_payload", ["until"]),
                                    ("set_payload", {"until": "2999-01-01"})])
def test_a_change_by_filter_brings_no_expired_point_back(change):
    with grapedb.open(":memory:", background=False) as db:
        points = db.create_collection("c", dim=1, ttl_field="until")
        points.upsert([1, 2], [[1], [1]], [{"until": "2001-01-01"}, {}])
        assert getattr(points, change[0])({}, *change[1:]).points == points.count() == 1

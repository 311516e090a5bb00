"""Tests when points expire, which values are refused, and points that have expired but are not deleted yet."""

import os
import random
import time
from datetime import UTC, datetime, timedelta, timezone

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
    times = ["2001-01-01", "2999-01-01", ["2999-01-01", "2001-01-01"], None, []]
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


ZONES = {"UTC0": 0, "PST8": -8, "AOE12": -12, "JST-9": 9}  # hours east of Greenwich
WAYS = ["upsert", "set_payload", "key", "overwrite_payload", "transaction"]


@pytest.fixture
def move_to(monkeypatch):
    def move(zone):
        monkeypatch.setenv("TZ", zone)
        time.tzset()

    yield move
    monkeypatch.undo()
    time.tzset()


def write(db, way, point, until):
    """Gives a point of the collection `c` a value at `life.until`."""
    points, payload = db.collection("c"), {"life": {"until": until}}
    if way == "upsert":
        points.upsert([point], [[1]], [payload])
    elif way == "transaction":
        with db.transaction() as transaction:
            transaction.collection("c").upsert([point], [[1]], [payload])
    else:
        points.upsert([point], [[1]])
        members = {"key": "life", "payload": payload["life"]} if way == "key" else {"payload": payload}
        db.request({"set_payload" if way == "key" else way: {"collection_name": "c", "points": [point], **members}})


def in_hours(hours, east=0):
    return datetime.now(timezone(timedelta(hours=east))) + timedelta(hours=hours)


def ids_of(db):
    return [each.id for each in db.collection("c").scroll()]


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("zone", ZONES)
def test_a_time_without_a_zone_expires_when_it_has_passed_in_utc_and_for_its_writer(move_to, zone, way):
    east = ZONES[zone]
    move_to(zone)
    with grapedb.open("db", background=False, durability="none") as db:
        db.create_collection("c", dim=1, ttl_field="life.until")
        write(db, way, 1, in_hours(0.1, east).replace(tzinfo=None))
        write(db, way, 2, in_hours(0.1).replace(tzinfo=None))
        write(db, way, 3, in_hours(24.1, east).date().isoformat())
        write(db, way, 4, in_hours(-0.1, min(east, 0)).replace(tzinfo=None))
        write(db, way, 5, in_hours(-0.1, east))
        assert ids_of(db) == [1, 2, 3]
    move_to("UTC0")
    with grapedb.open("db", background=False, durability="none") as db:
        assert db.collection("c").set_payload({}, {"n": 1}).points == 3
        db.request({"upsert_points": {"collection_name": "c", "update_mode": "insert_only", "points": [{"id": 1}]}})
        db.optimize()
        assert db.collection("c").info()["points_count"] == 3 and db.collection("c").get(1).payload["n"] == 1


def test_the_zone_of_earlier_points_and_of_another_handle_is_unknown(move_to):
    move_to("UTC0")
    with grapedb.open("db", background=False) as db, grapedb.open("db") as guest:
        for writer in (db, guest):
            db.delete_collection("c")
            db.create_collection("c", dim=1, ttl_field="life.until" if writer is guest else None)
            for point, hours in enumerate((-11.9, -12.1)):
                write(writer, "upsert", point, in_hours(hours).replace(tzinfo=None))
            db.collection("c").update(ttl_field="life.until")
            assert ids_of(db) == [0]
            write(writer, "upsert", 0, in_hours(-11.9))  # the same row and nearly the same time, but with a zone
            assert ids_of(db) == []


@pytest.mark.parametrize("until", [1_600_000_000, 0, 1.5, True, "", "tomorrow", {"at": "2001-01-01"},
                                   ["2999-01-01", 1]])
def test_a_value_with_which_a_point_would_never_expire_is_refused(until):
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1)
        write(db, "upsert", 7, until)
        with pytest.raises(grapedb.InvalidError, match="point 7 would never expire"):
            points.update(ttl_field="life.until")
        assert "ttl_field" not in points.info()["config"]
        points.delete([7])
        points.update(ttl_field="life.until")
        for way in WAYS:
            with pytest.raises(grapedb.InvalidError, match="must be a date"):
                write(db, way, 1, until)
            write(db, way, 1, None)


@pytest.mark.parametrize(("setting", "other"), [
    ({"ttl_field": "until"}, {"ttl_field": "end"}), ({"change_feed_commits": 10}, {"change_feed_commits": 20}),
    ({"recall": 0.995}, {"recall": 1}),
    ({"strict_mode_config": {"enabled": True, "max_query_limit": 9}},
     {"strict_mode_config": {"enabled": True, "max_query_limit": 8}}),
    ({"sparse_vectors": {"s": {"model": "bm25", "options": {"k": 2, "b": 0.5}}}},
     {"sparse_vectors": {"s": {"model": "bm25", "options": {"k": 3}}}})])
def test_if_not_exists_drops_no_setting_that_changes_results(setting, other):
    def create(name, members):
        db.request({"create_collection": {"collection_name": name, "vectors": {}, "if_not_exists": True,
                                          "sparse_vectors": {"s": {"model": "bm25"}}, **members}})

    with grapedb.open(":memory:") as db:
        for name, members in (("plain", {}), ("c", setting), ("c", setting), ("c", {})):
            create(name, members)
        for name, members in (("plain", setting), ("c", other)):
            with pytest.raises(grapedb.ExistsError, match="exists, but its"):
                create(name, members)


@pytest.mark.parametrize("change", [("clear_payload",), ("overwrite_payload", {"n": 1}), ("delete_payload", ["until"]),
                                    ("set_payload", {"until": "2999-01-01"})])
def test_a_change_by_filter_brings_no_expired_point_back(change):
    with grapedb.open(":memory:", background=False) as db:
        points = db.create_collection("c", dim=1, ttl_field="until")
        points.upsert([1, 2], [[1], [1]], [{"until": "2001-01-01"}, {}])
        assert getattr(points, change[0])({}, *change[1:]).points == points.count() == 1

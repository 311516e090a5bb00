"""Tests that requests which read values from payload indexes answer as they do from payloads.

`fill()` of this file has made tests/upgrade/0.4.tar.xz, with the package of commit ba3967f5 and the seed 4."""

import os
import pathlib
import random
import re
import tarfile
import uuid

import grapedb
import pytest
from guest_test import wait_until
from places_test import files_of

COUNT, UUID = 600, str(uuid.UUID(int=0xABCDEF))
VALUES = {"keyword": ["a", "", "é", UUID, UUID.upper(), UUID.title()], "bool": [True, False],
          "integer": [0, -7, 2.0, 2, 2**53 + 1, 2**64 - 1, -2**63], "float": [1, 1.0, -0.0, 0.0, 0.1, 1e19, 1e30],
          "uuid": [UUID, UUID.upper()], "datetime": ["2020-01-01", "2021-02-03T04:05:06.5+02:00"],
          "geo": [{"lon": 1.5, "lat": 2}, {"lon": -0.0, "lat": 3, "name": "x"}]}
PATHS = [prefix + kind for kind in VALUES for prefix in ("", "in.")]


def payload(dice):
    def value(kind):
        one, other = dice.choices(VALUES[kind], k=2)
        return dice.choice([one] * 8 + [None, [], [one], [one, other], [one, None], {}, "b", 0.5])

    outer, inner = ({kind: value(kind) for kind in VALUES if dice.random() < 0.9} for _ in range(2))
    words = (f"w{int(dice.paretovariate(0.6))}" for _ in range(dice.randrange(20)))
    return outer | {"in": dice.choice([inner, inner, [inner], 1]), "text": " ".join(words)}


def fill(db, seed, paths=PATHS):
    dice, points = random.Random(seed), db.create_collection("c", dim=32, distance="dot")
    for path in paths:
        points.create_index(path, path.removeprefix("in."))
    points.create_index("text", "text", settings={"phrase_matching": True})
    points.upsert(range(COUNT), [[i] + [0] * 31 for i in range(COUNT)], [payload(dice) for _ in range(COUNT)])
    if paths:
        db.flush()
    change(points, dice)


def change(points, dice):
    ids = dice.sample(range(COUNT), 60)
    points.upsert(ids, [[i] + [0] * 31 for i in ids], [payload(dice) for _ in ids])
    points.delete(dice.sample(range(COUNT), 20))


def selections(points):
    return [repr(list(points.scroll(payload=paths))) for paths in [*zip(PATHS), PATHS[:6], ["in.bool", "in.float"]]]


def answers(db):
    def send(operation, **members):
        try:
            return repr(db.request({operation: {"collection_name": "c", "limit": COUNT, **members}}))
        except grapedb.InvalidError as error:
            return str(error)

    out = selections(points := db.collection("c"))
    out += [points.search(text={"text": text}) for text in ("w1", "w1 w2 w9")]
    out += [points.count(grapedb.Field("text").phrase("w2 w1"))]
    for path in PATHS:
        out += [send("query_points_groups", query=[1] + [0] * 31, group_by=path, group_size=COUNT)]
        out += [send("facet", key=path, filter={"must": {"has_id": [*range(300)]}})] * ("uuid" not in path)
        for formula in (path, {"datetime_key": path}, {"geo_distance": {"origin": {"lon": 0, "lat": 0}, "to": path}},
                        {"key": path, "match": {"any": ["a", 2]}}, {"is_empty": {"key": path}}):
            out += [send("query_points", prefetch={"filter": {"must": {"has_id": [i]}}}, query={"formula": formula})
                    for i in range(25)]
    return out


def test_columns_give_the_answers_of_payloads(folder):
    seed, seen = os.environ["GRAPE_SEED"], []
    for paths in ([], PATHS):
        with grapedb.open(f"{folder}/{len(paths)}", background=False) as db:
            fill(db, seed, paths)
            seen.append(answers(db))
            with db.transaction() as transaction:
                change(transaction.collection("c"), random.Random(seed))
                seen[-1] += selections(transaction.collection("c"))
    assert seen[0] == seen[1]


def test_indexes_of_version_0_4_are_used_and_converted_in_the_background(folder):
    def versions():
        return set(re.findall(b"GFS1(.)", b"".join(files_of(f"{folder}/db/files").values())))

    with tarfile.open(pathlib.Path(__file__).parents[1] / "upgrade/0.4.tar.xz") as archive:
        archive.extraction_filter = lambda member, _: member
        archive.extractall(folder)
    with grapedb.open(":memory:") as db:
        fill(db, 4, [])
        expected = answers(db)
    assert versions() == {b"\1", b"\2"}
    for is_old in (True, False):
        with grapedb.open(f"{folder}/db", read_only=is_old) as db:
            assert db.collection("c").explain(grapedb.Field("keyword").is_null())["matches_max"] < COUNT / 2
            wait_until(lambda is_old=is_old: is_old or db.info()["background"]["flushes_done"])
            assert answers(db) == expected and db.verify()["problems"] == []
    assert versions() == {b"\3"}


def test_python_builds_the_payloads_that_json_has():
    dice = random.Random(os.environ["GRAPE_SEED"])
    large = {"": [-(1 << i) for i in range(64)], "\0😀": "x" * 70_000} | {f"k{i}": i for i in range(300)}
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1)
        points.upsert(range(99), [[1]] * 99, [{}, large, *(payload(dice) for _ in range(97))])
        texts = db.request({"scroll_points": {"collection_name": "c", "limit": 99}})["points"]
        assert [repr(each.payload) for each in points.scroll()] == [repr(each["payload"]) for each in texts]


@pytest.fixture
def numbered(folder):
    with grapedb.open(f"{folder}/db") as db:
        points = db.create_collection("c", dim=1)
        points.upsert(range(6000), [[1]] * 6000, [{"n": i} for i in range(6000)])
        yield db, points


def test_writes_by_filter_get_an_automatic_index(numbered):
    _, points = numbered
    for i in range(4):
        points.delete(grapedb.Field("n") == i)
    wait_until(lambda: "'n'" in repr(points.info()))


def test_changed_entries_go_to_a_file_when_commits_pause(numbered):
    db, points = numbered
    points.create_index("n", "integer")
    before = db.info()["background"]["flushes_done"]
    points.set_payload(range(2000), {"n": 0})
    wait_until(lambda: db.info()["background"]["flushes_done"] > before)

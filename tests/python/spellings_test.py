"""Tests that an id which is a UUID comes back as it was written, and that all its spellings find the point."""

import os
import pathlib
import random
import uuid

import grapedb

VECTOR = [1] * 1024  # a smaller collection gets no files


def random_ids(count: int) -> list[str]:
    """Returns UUIDs in all spellings, in the order of their values."""
    dice = random.Random(os.environ["GRAPE_SEED"])
    found = []
    for each in sorted(uuid.UUID(int=dice.getrandbits(128)) for _ in range(count)):
        before, digits, after = dice.choice([("", each.hex, ""), ("", str(each), ""), ("{", str(each), "}"),
                                             ("urn:uuid:", str(each), "")])
        share = dice.choice([0, 0.5, 1])
        found.append(before + "".join(digit.upper() if dice.random() < share else digit for digit in digits) + after)
    return found


def check(db: grapedb.Database, ids: list[str]) -> None:
    points = db.collection("c")
    assert [each.id for each in points.scroll()] == ids
    assert [each.id for each in points.get_many([uuid.UUID(each) for each in ids])] == ids
    assert [each.id for each in points.search(VECTOR, len(ids))] == ids
    page = db.request({"scroll_points": {"collection_name": "c", "limit": 5}})
    assert [*(each["id"] for each in page["points"]), page["next_page_offset"]] == ids[:6]
    assert not db.verify()["problems"]


def test_ids_keep_their_spelling_in_all_files() -> None:
    ids = random_ids(300)
    with grapedb.open("db", durability="none") as db:
        points = db.create_collection("c", dim=len(VECTOR), change_feed_commits=10)
        position = points.changes().position
        points.upsert(ids, [VECTOR] * len(ids), [{"text": each * 200} for each in ids])
        points.upsert([uuid.UUID(ids[0]).hex.upper()], [VECTOR])
        points.delete([uuid.UUID(ids[-1])])
        first, _, last = points.changes(position).commits
        assert sorted(first.upserted) == sorted(ids) and last.deleted == [ids.pop()]
        check(db, ids)
        db.optimize()
        db.backup("copy")
    for path in ("db", "copy"):
        with grapedb.open(path) as db:
            check(db, ids)
    row_files = list(pathlib.Path("db").rglob("*.row"))
    assert row_files
    for file in row_files:
        file.unlink()
    with grapedb.open("db") as db:
        assert [each.id for each in db.collection("c").scroll()] == ids

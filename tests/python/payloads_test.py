"""Tests payload files with the default sizes."""

import pathlib
import tarfile

import grapedb
import pytest

from columns_test import answers, wait_until

COUNT = 3000


def payloads_of(ids):
    return [{"text": f"point {i} has a payload that is like the others, " * 10, "n": i} for i in ids]


def payload_files(path):
    return list(pathlib.Path(path, "files").glob("*.pay"))


@pytest.mark.parametrize("key", [None, "passphrase:payloads"])
def test_payloads_move_to_compressed_files_in_a_pause(folder, key):
    expected = payloads_of(range(COUNT))
    with grapedb.open(f"{folder}/db", key=key) as db:
        points = db.create_collection("c", dim=1)
        points.upsert(range(COUNT), [[1]] * COUNT, expected)
        wait_until(lambda: payload_files(f"{folder}/db"))
        points.set_payload([7], {"n": -1})
        expected[7]["n"] = -1
        db.optimize()
        db.backup(f"{folder}/copy")
    for path in (f"{folder}/db", f"{folder}/copy"):
        [stored] = (each.read_bytes() for each in payload_files(path))
        assert len(stored) < len(str(expected)) / 4 and (b"like the others" in stored) == (key is None)
        with grapedb.open(path, key=key, read_only=True) as db:
            assert [each.payload for each in db.collection("c").scroll()] == expected
            assert db.verify()["problems"] == []


def test_payloads_of_version_0_4_move_with_later_ones(folder):
    with tarfile.open(pathlib.Path(__file__).parents[1] / "upgrade/0.4.tar.xz") as archive:
        archive.extraction_filter = lambda member, _: member
        archive.extractall(folder)
    with grapedb.open(f"{folder}/db") as db:
        points, ids = db.collection("c"), range(10**6, 10**6 + COUNT)
        before = answers(db), [each.payload for each in points.scroll()]
        points.upsert(ids, {}, payloads_of(ids))
        db.optimize()
        points.delete(ids)
        db.optimize()
    assert payload_files(f"{folder}/db")
    with grapedb.open(f"{folder}/db") as db:
        assert (answers(db), [each.payload for each in db.collection("c").scroll()]) == before
        assert db.verify()["problems"] == []


@pytest.mark.parametrize("key", [None, "passphrase:payloads"])
def test_a_damaged_page_leaves_the_collection_usable(folder, key):
    with grapedb.open(f"{folder}/db", key=key) as db:
        db.create_collection("c", dim=1).upsert(range(COUNT), [[1]] * COUNT, payloads_of(range(COUNT)))
        db.optimize()
    [file] = payload_files(f"{folder}/db")
    stored = bytearray(file.read_bytes())
    stored[10 * 4096] ^= 1  # after the dictionary
    file.write_bytes(stored)
    with grapedb.open(f"{folder}/db", key=key) as db:
        points = db.collection("c")
        assert [points.get(COUNT - 1).payload] == payloads_of([COUNT - 1])
        with pytest.raises(grapedb.CorruptError, match="upsert or delete the point"):
            list(points.scroll())


@pytest.mark.parametrize("payload", [True, False, ["n"], ["text", "n", "none"], ["n.x"], []])
def test_plain_arguments_give_the_results_of_all_others(payload):
    ids = [0, 2**64 - 1, "é", "7", "6F9619FF-8B86-D011-B42D-00C04FC964FF"]
    other = tuple(payload) if isinstance(payload, list) else payload
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1, distance="dot")
        points.upsert(ids, [[i] for i in range(5)], payloads_of(range(5)))
        found = points.get_many([*ids, 7], payload=payload)
        assert len(found) == 5 and found == points.get_many((*ids, 7), payload=other)
        assert points.search([1.0], payload=payload) == points.search((1.0,), payload=other)

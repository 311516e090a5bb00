"""Tests the databases of version 0.1.

make_databases.py has written the databases. With GRAPE_ALL_CALLS=1, the upgrade is interrupted at every call that
changes a file, instead of a sample.
"""

import fcntl
import json
import os
import random
import re
import shutil
import tarfile
from pathlib import Path

import pytest
from cli_support import files_of, flip_byte, grape, start
from old_databases_test import expect_same
from programs import built
from readers import is_private, usual_umask
from sample_database import request

DAMAGED, BUSY = 7, 6
WRITTEN_AT = 1_798_372_285  # when 0.1.tar.xz was committed, in Unix time


def unpack(folder, name):
    """Returns a folder with a fresh copy of a database."""
    originals, work = Path(folder, "originals"), Path(folder, "work")
    if not originals.exists():
        with tarfile.open(Path(__file__).with_name("0.1.tar.xz")) as archive:
            archive.extractall(originals)
    shutil.rmtree(work, ignore_errors=True)
    return shutil.copytree(originals / name, work)


def preloaded(**variables):
    return {**os.environ, "LD_PRELOAD": built("GRAPE_INTERRUPT"), **variables}


def expect_whole(work):
    requests, results = json.loads((work / "answers.json").read_text())
    *answers, verified = request(work, *requests, {"verify": {}})
    for each, old, new in zip(requests, results, answers, strict=True):
        if "get_collection" in each:
            assert old["grape"].keys() - {"tail_points", "last_commit"} <= new["grape"].keys()
            for name in ("status", "segments_count", "indexed_vectors_count", "grape"):
                del old[name]
        if "scroll_points" in each:
            assert old == new, each
        expect_same(old, new, str(each))
    assert verified["problems"] == []
    assert set(os.listdir(work / "db")) - {"DELAY"} == {"GRAPE", "RESERVE", "files", "store"}


def expect_refusal(work, *words, **expected):
    before = files_of(work)
    assert grape(work, *words, **expected).code != 0
    assert files_of(work) == before


def databases_give_the_answers_of_0_1(folder):
    for name in ("new", "closed", "killed", "torn", "large"):
        expect_whole(unpack(folder, name))


def private_folders_and_files_stay_private(folder: str) -> None:
    for pattern in ("*", "*/*"):
        work = unpack(folder, "killed")
        for each in (work / "db").glob(pattern):
            each.chmod(0o700)
        with usual_umask():
            expect_whole(work)
        assert is_private(work, "db/store") and is_private(work, "db/files")


@pytest.mark.preloads
def idempotency_keys_stay_valid(folder):
    """Keys expire after a day, so the clock is set back to when the database was written."""
    work = unpack(folder, "killed")
    again = {"delete_points": {"collection_name": "small", "points": [2]}, "idempotency_key": "once"}
    with start(work, "request", "db", json.dumps(again), env=preloaded(NOW=str(WRITTEN_AT))) as process:
        assert json.loads(process.communicate()[0])["repeated"]


def versions_stay_valid(folder):
    work = unpack(folder, "killed")
    points = request(work, {"scroll_points": {"collection_name": "alias", "limit": 1000}})[0]["points"]
    first = points[0]["id"]
    request(work, {"upsert_points": {"collection_name": "all", "points": [
        {"id": first, "if_version": points[0]["version"]}, {"id": "new", "vector": {"bytes": [1, 2, 3]}}]}})
    grape(work, "create", "db", "deleted", "--dim", 2)
    grape(work, "optimize", "db")
    assert grape(work, "get", "db", "all", first, "--json").json()["version"] > max(p["version"] for p in points)
    assert [int(grape(work, "count", "db", name).out) for name in ("all", "deleted")] == [len(points) + 1, 0]
    grape(work, "verify", "db")


@pytest.mark.preloads
def an_interrupted_upgrade_loses_nothing(folder):
    def open_with(work, **variables):
        with start(work, "count", "db", "small", env=preloaded(**variables)) as process:
            return re.findall(r"call: (\w+)", process.communicate()[1].decode())

    original = files_of(unpack(folder, "killed") / "db")
    calls = open_with(unpack(folder, "killed"))
    # The renames of the two folders, which follow the deletion of the old ones.
    renames = [at for at in range(len(calls)) if calls[at - 1:at + 1] == ["unlinkat", "renameat"]]
    assert len(renames) == 2, calls
    sample = random.Random(1).sample(range(renames[0]), 4) + [at + step for at in renames for step in (-3, 0, 1)]
    for variable in ("KILL_AT", "FAIL_AT"):
        for at in range(len(calls)) if "GRAPE_ALL_CALLS" in os.environ else sample:
            work = unpack(folder, "killed")
            open_with(work, **{variable: str(at)})
            (work / "db/socket").unlink(missing_ok=True)
            left = files_of(work / "db")
            assert left["GRAPE"] != original["GRAPE"] or original.items() <= left.items(), (variable, at)
            expect_whole(work)


def damaged_data_is_reported_and_kept(folder):
    for name in ("files/000012.vec", "files/000015.vlog", "store/000005.ldb", "store/000007.log"):
        for damage in (os.remove, lambda path: flip_byte(path, 5000)):
            work = unpack(folder, "killed")
            damage(work / "db" / name)
            expect_refusal(work, "info", "db", code=DAMAGED, text="upgrade from version 0.1")


def a_truncated_manifest_is_not_taken_for_an_earlier_state(folder):
    for name in ("large", "closed"):
        manifest = next(unpack(folder, name).glob("db/store/MANIFEST-*"))
        # The last two frames are the change that adds a table, and a seal.
        os.truncate(manifest, [frame.start() for frame in re.finditer(b"GRFR", manifest.read_bytes())][-2])
        expect_refusal(manifest.parents[2], "info", "db", code=DAMAGED, text="end of the manifest is missing")


def a_lost_store_is_not_taken_for_a_new_database(folder):
    work = unpack(folder, "closed")
    shutil.rmtree(work / "db/store")
    expect_refusal(work, "info", "db", code=DAMAGED, text="is missing")


def the_folders_keep_their_owner(folder):
    work = unpack(folder, "closed")
    owner = os.geteuid() or 65534
    os.chown(work / "db/store", owner, -1)
    grape(work, "info", "db")
    paths = [work / "db/store", work / "db/files", *work.glob("db/files/*.vec")]
    assert {path.stat().st_uid for path in paths} == {owner}


def derived_files_are_not_needed(folder):
    work = unpack(folder, "killed")
    for name in ("LOCK", "files/000013.row", "files/000014.fld"):
        os.remove(work / "db" / name)
    expect_whole(work)


def a_database_that_cannot_be_upgraded_is_not_changed(folder):
    work = unpack(folder, "closed")
    expect_refusal(work, "count", "db", "all", "--read-only", code=None, text="open it once for writing")
    expect_refusal(work, "salvage", "db", "copy", code=None, text="version 0.1")
    with open(work / "db/LOCK", "r+b") as lock:
        fcntl.lockf(lock, fcntl.LOCK_EX, 1)
        grape(work, "info", "db", code=BUSY, text="in use by a program with version 0.1")
    (work / "db/files").symlink_to((work / "db/files").rename(work / "elsewhere"))
    expect_refusal(work, "info", "db", code=None, text="must not be a link")


def a_stale_copy_does_not_replace_newer_data(folder):
    work = unpack(folder, "closed")
    grape(work, "backup", "db", "copy")
    grape(work, "create", "db", "later", "--dim", 2)
    (work / "copy").rename(work / "db/GRAPE.upgrade")
    grape(work, "count", "db", "later")

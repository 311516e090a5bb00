"""Tests snapshot files that are opened in place."""

import os
import stat
import subprocess
import tarfile
import zipfile
from pathlib import Path

import grapedb
import pytest
from archive_support import add, content, grape, vectors

QUERIES = vectors(20, 64, seed=9)


def answers(db):
    points = db.collection("c")
    return [[(hit.id, hit.score, hit.payload) for hit in points.search(query, filter=where)]
            for query in QUERIES for where in (None, "n < 500")]


@pytest.fixture
def expected(without_settings):
    with grapedb.open("db") as db:
        add(db, 0, 12_000, dim=64).create_index("n", "integer")
        db.optimize()
    grape("snapshot", "db", "db.snapshot")
    with grapedb.open("db", read_only=True) as db:
        return answers(db), db.collection("c").info()["indexed_vectors_count"]


@pytest.mark.parametrize("offset", [0, 3, 64, 4096 + 192, 3 << 20])
def test_a_snapshot_opens_in_place_at_any_offset(expected, offset):
    Path("app").write_bytes(b"x" * offset + Path("db.snapshot").read_bytes() + b"more")
    before = sorted(os.listdir())
    with grapedb.open(f"app?offset={offset}") as db:
        info = db.collection("c").info()
        assert (answers(db), info["indexed_vectors_count"]) == expected
        assert (info["grape"]["mapped_bytes"] > 0) == (offset % 64 == 0)
        assert db.verify()["problems"] == []
        with pytest.raises(grapedb.ReadOnlyError):
            db.collection("c").delete(1)
        db.backup("unpacked")
    assert sorted(os.listdir()) == sorted([*before, "unpacked"])
    with grapedb.open("unpacked") as db:
        assert answers(db) == expected[0]


def test_a_snapshot_opens_in_a_zip_file(expected):
    with zipfile.ZipFile("app.apk", "w") as package:
        package.writestr("classes.dex", "code")
        package.write("db.snapshot", "assets/db.snapshot")
    offset = Path("app.apk").read_bytes().index(Path("db.snapshot").read_bytes()[:512])
    assert grape("count", f"app.apk?offset={offset}", "c").strip() == "12000"


@pytest.mark.parametrize("form", ["gnu", "posix", "ustar"])
def test_tar_unpacks_a_snapshot_and_packs_one(expected, form):
    os.mkdir("unpacked")
    subprocess.run(["tar", "-xf", "db.snapshot", "-C", "unpacked"], check=True)
    subprocess.run(["tar", "-cf", "again.tar", f"--format={form}", "-C", "unpacked", "."], check=True)
    for place in ("unpacked", "again.tar"):
        with grapedb.open(place) as db:
            assert answers(db) == expected[0]


def test_a_small_database_is_unpacked_with_its_empty_folder():
    grape("create", "db", "c", "--dim=2")
    grape("snapshot", "db", "db.snapshot")
    with tarfile.open("db.snapshot") as source:
        source.extractall("unpacked", filter="data")
    grape("erase-deleted", "unpacked")


def test_sizes_are_read_from_pax_headers_and_in_binary():
    with grapedb.open("db") as db:
        add(db, 0, 5)
        db.backup("db.snapshot", one_file=True)
        points = content(db)
    for name in ("pax", "binary"):
        with tarfile.open("db.snapshot") as source, open(name, "wb") as out:
            for member in filter(tarfile.TarInfo.isfile, source):
                data, size = source.extractfile(member).read(), member.size
                member.pax_headers, member.size = {"size": str(size)} if name == "pax" else {}, 0
                header = bytearray(member.tobuf(tarfile.PAX_FORMAT))
                if name == "binary":
                    header[124:136], header[148:156] = b"\x80" + size.to_bytes(11), b" " * 8
                    header[148:155] = b"%06o\0" % sum(header)
                out.write(header + data + bytes(-size % 512))
            out.write(bytes(1024))
        with grapedb.open(name) as db:
            assert content(db) == points


def test_other_files_are_refused_and_stay_as_they_are(expected):
    whole = Path("db.snapshot").read_bytes()
    for data, message in [(b"", "not an uncompressed tar"), (b"\x1f\x8b" + whole, "not an uncompressed tar"),
                          (whole[:len(whole) // 2], "not a complete tar"), (whole[:-1024], "not a complete tar"),
                          (whole[1024:], "no file GRAPE")]:
        Path("other").write_bytes(data)
        with pytest.raises(grapedb.InvalidError, match=message):
            grapedb.open("other")
        assert Path("other").read_bytes() == data
    with pytest.raises(grapedb.NotFoundError):
        grapedb.open("missing?offset=0")
    with pytest.raises(grapedb.InvalidError):
        grapedb.open(f"db.snapshot?offset={2**64 - 1}")


def test_damage_in_a_snapshot_is_found(expected):
    with tarfile.open("db.snapshot") as source:
        member = next(each for each in source if each.name.endswith(".vec"))
    with open("db.snapshot", "r+b") as file:
        file.seek(member.offset_data + member.size // 2)
        file.write(b"damage")
    assert "is damaged" in grape("verify", "db.snapshot", code=7)


@pytest.mark.parametrize(("mode", "wanted"), [(0o755, 0o644), (0o700, 0o600)])
def test_a_snapshot_is_as_open_as_its_database_and_replaces_nothing(mode, wanted):
    os.umask(0o022)
    grape("create", "db", "c", "--dim=2")
    os.chmod("db", mode)
    grape("snapshot", "db", "db.snapshot")
    assert stat.S_IMODE(os.stat("db.snapshot").st_mode) == wanted
    assert "exists" in grape("snapshot", "db", "db.snapshot", code=5)
    grape("snapshot", "db", "other.snapshot", "--collection=none", code=3)
    assert sorted(os.listdir()) == ["db", "db.snapshot"]

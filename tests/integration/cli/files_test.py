"""Tests inspect and verify, and damaged, missing and busy databases."""

import json
import os

from cli_support import (count, files_of, flip_byte, grape, make, rows, start, write,
                         write_npy)


def fill_files(folder):
    """Imports enough vectors for a vector file."""
    make(folder, dim=64)
    grape(folder, "import", "db", "c", write_npy(folder, rows(3000, 64)))
    grape(folder, "request", "db", '{"optimize": {}}')


def inspect_names_every_file_and_changes_none(folder):
    fill_files(folder)
    before = files_of(os.path.join(folder, "db"))
    report = grape(folder, "inspect", "db", "--json").json()
    assert files_of(os.path.join(folder, "db")) == before
    assert {f["path"]: f["size_bytes"] for f in report["files"]} == \
        {path: len(data) for path, data in before.items()}
    assert report["size_bytes"] == sum(map(len, before.values()))
    kinds = {f["kind"] for f in report["files"]}
    assert {"identity", "log", "manifest", "current", "vectors", "rows"} <= kinds, kinds
    assert "unknown" not in kinds and not any("problem" in f for f in report["files"])
    vectors = next(f for f in report["files"] if f["kind"] == "vectors")
    assert vectors["format"] == 1 and vectors["content_bytes"] >= 3000 * 64 * 4
    text = grape(folder, "inspect", "db").out
    assert all(path in text for path in before)


def inspect_reads_the_vector_log_of_a_killed_program(folder):
    make(folder, dim=64)
    process = start(folder, "import", "db", "c", "-", "--format", "jsonl", "--batch", 1000,
                    stdin=-1)
    points = "".join(json.dumps({"id": number, "vector": row}) + "\n"
                     for number, row in enumerate(rows(1001, 64)))
    process.stdin.write(points.encode())
    process.stdin.flush()
    assert process.stderr.readline().startswith(b"import: 1,000 points")
    process.kill()
    process.communicate()
    log = next(f for f in grape(folder, "inspect", "db", "--json").json()["files"]
               if f["kind"] == "vector log")
    assert log["frames"] == 1 and log["vectors"] == 1000, log
    assert count(folder) == 1000


def damage_is_found(folder):
    fill_files(folder)
    assert "no problems" in grape(folder, "verify", "db").out
    assert grape(folder, "verify", "db", "--json").json()["problems"] == []
    name = next(n for n in os.listdir(os.path.join(folder, "db/files")) if n.endswith(".vec"))
    flip_byte(os.path.join(folder, "db/files", name), 4096 + 100)
    shown = grape(folder, "verify", "db", code=7)
    assert name in shown.out and "problem: " in shown.out, shown.out
    assert grape(folder, "verify", "db", "--json", code=7).json()["problems"]
    flip_byte(os.path.join(folder, "db/files", name), 10)
    shown = grape(folder, "inspect", "db", code=7)
    assert "DAMAGED" in shown.out


def a_damaged_grape_file_is_damage(folder):
    make(folder)
    flip_byte(os.path.join(folder, "db/GRAPE"), 20)
    grape(folder, "count", "db", "c", code=7, text="GRAPE")
    report = grape(folder, "inspect", "db", "--json", code=7).json()
    assert "checksum" in next(f for f in report["files"] if f["path"] == "GRAPE")["problem"]
    error = grape(folder, "count", "db", "c", "--json", code=7).error()
    assert error["name"] == "damaged" and error["status"] == "GRAPE_E_CORRUPT"


def backup_copies_a_database_or_a_collection(folder):
    fill_files(folder)
    grape(folder, "create", "db", "other", "-d", 3)
    done = grape(folder, "backup", "db", "copy")
    assert done.out.startswith("copied 3,000 points in ") and "backup: 100 %" in done.err
    points = ["c", "--all", "--vectors", "--json"]
    assert grape(folder, "scroll", "copy", *points).out == grape(folder, "scroll", "db", *points).out
    grape(folder, "verify", "copy")
    grape(folder, "backup", "db", "copy", code=5, text="not empty")
    done = grape(folder, "backup", "db", "one", "--collection", "other", "--json")
    assert done.json()["points"] == 0 and done.err == ""
    assert [c["name"] for c in grape(folder, "info", "one", "--json").json()["collections"]] == ["other"]
    grape(folder, "backup", "db", "none", "--collection", "gone", code=3, text="no collection 'gone'")
    assert "none" not in os.listdir(folder)


def what_is_no_database_is_said_to_be_none(folder):
    os.mkdir(os.path.join(folder, "empty"))
    for command in (["count", "empty", "c"], ["info", "empty"], ["inspect", "empty"],
                    ["verify", "empty"]):
        grape(folder, *command, code=3, text="not a database")
        assert os.listdir(os.path.join(folder, "empty")) == []
    grape(folder, "inspect", "gone", code=3, text="gone")
    write(folder, "file", "x")
    grape(folder, "inspect", "file", code=4, text="not a directory")


def a_database_in_use_is_shared(folder):
    make(folder)
    process = start(folder, "import", "db", "c", "-", "--format", "jsonl", "--batch", 1, stdin=-1)
    process.stdin.write(b'{"id": 1, "vector": [1, 2, 3]}\n')
    process.stdin.flush()
    assert process.stderr.readline()
    assert count(folder) == 1
    grape(folder, "verify", "db")
    grape(folder, "backup", "db", "copy")
    grape(folder, "inspect", "db", code=6, text="in use by")
    done = process.communicate(b'{"id": 2, "vector": [1, 2, 3]}\n')[0]
    assert done.startswith(b"imported 2 points") and process.returncode == 0
    assert count(folder) == 2

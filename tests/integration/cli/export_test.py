"""Tests that grape import restores what grape export writes."""

import gzip
import json
import os
import random
import signal

import pytest
from cli_support import count, fill, grape, make, rows, start, write, write_lines, write_npy

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))
IDS = [0, 7, 2**63, 2**64 - 1, "text", "17", "\u00fc/\n\u009b\"", "x" * 255,
       "6f9619ff-8b86-d011-b42d-00c04fc964ff"]
VALUES = [None, True, 0, -(2**63), 2**64 - 1, 1.0, -0.0, 0.1, 1e300, 5e-324, "", "\u0000\u001f\u2028\U0001f333",
          [], {}, [[1, [2.0, None]], {"": {"a.b": []}}], "x" * 100000]
VECTORS = {"": ("euclid", "float32"), "cosine": ("cosine", "float32"), "half": ("cosine", "float16"),
           "dot": ("dot", "float16"), "bytes": ("manhattan", "uint8"), "four": ("cosine", "turbo4"),
           "eight": ("dot", "turbo8"), "sixteen": ("euclid", "turbo16")}


def random_point(random_, number):
    def element(kind):
        if kind == "uint8":
            return random_.randrange(256)
        return random_.uniform(-10, 10) if kind == "float16" else random_.uniform(-1, 1) * 10**random_.randrange(-9, 9)
    names = random_.sample(list(VECTORS), random_.randrange(len(VECTORS) + 1))
    vector = {name: [element(VECTORS[name][1]) or 1 for _ in range(5)] for name in names}
    if number % 3 == 0:
        vector["words"] = {"indices": [number, 2**32 - 1], "values": [0.5, -1.0]}
        vector["passages"] = [[1.0, 2.0]] * (1 + number % 4)
    payload = {random_.choice(["a", "b c", "", "\u00fc", "n"]): random_.choice(VALUES)
               for _ in range(random_.randrange(4))}
    return {"id": IDS[number] if number < len(IDS) else 1000 + number, "vector": vector,
            "payload": payload}


def without_versions(lines):
    points = [json.loads(line) for line in lines]
    for point in points:
        point.pop("version", None)
    # -0.0 == 0 and 1.0 == 1 in Python, so compare texts.
    return [json.dumps(point, sort_keys=True) for point in points]


def make_rich(folder, collection):
    vectors = {name: {"size": 5, "distance": distance.capitalize(), "datatype": kind, "memory": "cold"}
               for name, (distance, kind) in VECTORS.items()}
    vectors["passages"] = {"size": 2, "distance": "Dot", "multivector_config": {"comparator": "max_sim"}}
    requests = [
        {"create_collection": {"collection_name": collection, "vectors": vectors,
                               "sparse_vectors": {"words": {"modifier": "idf"}},
                               "quantization_config": {"binary": {"encoding": "two_bits"}},
                               "recall": 0.9,
                               "ttl_field": "expires", "metadata": {"owner": "\u00fc", "n": [1.0, None]}}},
        {"create_field_index": {"collection_name": collection, "field_name": "\"b c\".x[]",
                                "field_schema": "integer"}},
        {"create_field_index": {"collection_name": collection, "field_name": "a", "field_schema": {
            "type": "text", "tokenizer": "word", "phrase_matching": True, "stopwords": "english"}}}]
    grape(folder, "request", "db", "-", stdin="\n".join(map(json.dumps, requests)).encode())


def settings(folder, collection):
    info = grape(folder, "info", "db", collection, "--json").json()
    return info["config"], {field: {**index, "points": 0}
                            for field, index in info["payload_schema"].items()}


def an_export_without_token_versions_has_version_1(folder):
    header = {"grape_export": 1, "points": 0, "vectors": {}, "sparse_vectors": {"s": {"model": "bm25"}},
              "indexes": {"t": {"type": "text"}}}
    grape(folder, "import", "db", "old", write_lines(folder, [header]), "--create")
    grape(folder, "create-index", "db", "old", "new", "--language", "de")
    grape(folder, "export", "db", "old", "again.jsonl")
    grape(folder, "import", "db", "copy", "again.jsonl", "--create")
    config, indexes = settings(folder, "copy")
    assert config["params"]["sparse_vectors"]["s"] == {"model": "bm25", "token_version": 1}
    assert [indexes[name]["params"]["token_version"] for name in ("t", "new")] == [1, 2]
    assert indexes["new"]["params"]["stemmer"]["language"] == "german"


def a_filter_selects_the_points_of_an_export(folder):
    make(folder)
    points = [{"id": n, "vector": [1, 2, 3], "payload": {"n": n % 3}} for n in range(900)]
    grape(folder, "import", "db", "c", write_lines(folder, points))
    grape(folder, "export", "db", "c", "some.jsonl", "--where", "n = 1")
    grape(folder, "import", "db", "some", "some.jsonl", "--create")
    found = grape(folder, "scroll", "db", "some", "--all").points()
    assert [point["id"] for point in found] == list(range(1, 900, 3))


def points_that_were_printed_without_vectors_are_not_imported(folder):
    fill(folder)
    printed = write(folder, "printed.jsonl", grape(folder, "scroll", "db", "c").out)
    grape(folder, "import", "db", "c", printed, code=4, text="--vectors")


def an_existing_index_keeps_its_settings(folder):
    grape(folder, "create", "db", "other", "-d", 1)
    make_rich(folder, "c")
    before = settings(folder, "c")
    grape(folder, "create-index", "db", "c", "a")
    grape(folder, "create-index", "db", "c", "a", "--type", "text")
    assert settings(folder, "c") == before
    grape(folder, "create-index", "db", "c", "a", "--type", "keyword", text="replaced the index")


@pytest.mark.extra
def import_restores_an_export(folder):
    print(f"seed {SEED}")
    random_ = random.Random(SEED)
    grape(folder, "create", "db", "other", "-d", 1)
    make_rich(folder, "c")
    points = [random_point(random_, number) for number in range(1500)]
    grape(folder, "import", "db", "c", write_lines(folder, points))
    expected = grape(folder, "scroll", "db", "c", "--all", "--vectors").out.splitlines()
    assert len(expected) == 1500
    for name in ("c.jsonl", "c.jsonl.gz"):
        done = grape(folder, "export", "db", "c", name)
        assert done.out.startswith("exported 1,500 points in "), done.out
        restored = name.replace(".", "-")
        grape(folder, "import", "db", restored, name, "--create")
        got = grape(folder, "scroll", "db", restored, "--all", "--vectors").out.splitlines()
        for left, right in zip(without_versions(got), without_versions(expected), strict=True):
            assert left == right, f"{left[-500:]}\n{right[-500:]}"
        assert settings(folder, restored) == settings(folder, "c")
    with open(os.path.join(folder, "c.jsonl"), "rb") as file:
        text = file.read()
    with gzip.open(os.path.join(folder, "c.jsonl.gz")) as file:
        assert file.read() == text
    assert grape(folder, "export", "db", "c", "-").out.encode() == text
    assert not [name for name in os.listdir(folder) if name.endswith(".part")]


def an_export_into_a_collection_that_exists(folder):
    fill(folder)
    grape(folder, "create-index", "db", "c", "word")
    grape(folder, "export", "db", "c", "c.jsonl")
    grape(folder, "delete", "db", "c", 1)
    grape(folder, "delete-index", "db", "c", "word")
    grape(folder, "import", "db", "c", "c.jsonl")
    assert count(folder) == 4 and "index word" not in grape(folder, "info", "db", "c").out
    grape(folder, "import", "db", "c", "c.jsonl", "--create")
    assert "index word" in grape(folder, "info", "db", "c").out
    grape(folder, "create", "db", "d", "-d", 3, "--distance", "dot")
    grape(folder, "import", "db", "d", "c.jsonl", "--create", code=5, text="'d'")
    grape(folder, "import", "db", "e", "c.jsonl", "--create", "--distance", "dot", code=2,
          text="--distance: the file contains")


def an_incomplete_file_is_reported(folder):
    fill(folder)
    text = grape(folder, "export", "db", "c", "-").out.splitlines(True)
    write(folder, "cut.jsonl", "".join(text[:3]))
    grape(folder, "import", "db", "copy", "cut.jsonl", "--create", code=4,
          text="cut.jsonl: has 2 points, but its first line says 4; the file may be cut off")
    grape(folder, "import", "db", "copy", "cut.jsonl", "--limit", 2)
    whole = write(folder, "whole.jsonl", "".join(text))
    grape(folder, "import", "db", "copy", whole, "--skip", 2)
    assert count(folder, "copy") == 4
    write(folder, "new.jsonl", text[0].replace('"grape_export":1', '"grape_export":2'))
    grape(folder, "import", "db", "new", "new.jsonl", "--create", code=4, text="format 2 is not supported")


def an_export_replaces_no_file(folder):
    make(folder)
    write(folder, "kept", "x")
    grape(folder, "export", "db", "c", "kept", code=5, text="kept: the file exists")
    grape(folder, "export", "db", "other", "new", code=3, text="no collection 'other'")
    grape(folder, "export", "db", "c", "no/where", code=3, text="No such file")
    with open("/dev/full", "wb") as full:
        process = start(folder, "export", "db", "c", "-", stdout=full)
        assert b"stdout" in process.communicate()[1] and process.returncode == 8
    assert sorted(os.listdir(folder)) == ["db", "kept"]
    grape(folder, "export", "db", "c", "empty.jsonl")
    grape(folder, "import", "db", "copy", "empty.jsonl", "--create")
    assert settings(folder, "copy") == settings(folder, "c")


def an_export_follows_no_link(folder):
    make(folder)
    os.symlink(write(folder, "kept", "x"), os.path.join(folder, "c.jsonl.part"))
    grape(folder, "export", "db", "c", "c.jsonl", code=5, text="c.jsonl.part: the file exists")
    assert os.path.getsize(os.path.join(folder, "kept")) == 1


def a_name_must_not_promise_another_format(folder):
    make(folder)
    for name in ("c.csv", "c.CSV.gz", "c.npy", "c.json", "c.arrow", "c.parquet.gz", "c.jsonl.zst"):
        grape(folder, "export", "db", "c", name, code=4, text=f"{name}: export writes JSON lines, not .")
    grape(folder, "export", "db", "c", "c.parquet", code=4, text="grapedb[tables]")
    assert os.listdir(folder) == ["db"]
    for name in ("c.ndjson", "c.2024-05-01", "c.gz", "c"):
        grape(folder, "export", "db", "c", name)


def ctrl_c_leaves_no_file(folder):
    make(folder)
    grape(folder, "import", "db", "c", write_npy(folder, rows(50000, 3)), "--no-optimize", "--quiet")
    process = start(folder, "export", "db", "c", "c.jsonl.gz")
    assert process.stderr.readline().startswith(b"export: ")
    process.send_signal(signal.SIGINT)
    assert b"interrupted" in process.communicate()[1] and process.returncode == 130
    assert not [name for name in os.listdir(folder) if "jsonl" in name]


def a_signal_to_grape_alone_also_stops_a_converter(folder):
    make(folder)
    write(folder, "t.parquet", "PAR1")
    points = [{"v": [1, 2, 3], "a": "a" * 999}] * 5000
    lines = write_lines(folder, [{"rows": 9999, "description": "", "vector_field": "v"}, *points])
    # In the place of Python, it writes a table if it is asked for one, and then never ends.
    python = os.path.join(folder, "python")
    write(folder, python, f"#!/bin/sh\n[ $4 != table ] || cat {lines}\necho waiting >&2\nexec sleep 99\n")
    os.chmod(python, 0o755)
    before = sorted(os.listdir(folder))
    for command, *words in ("export", "c.parquet"), ("import", "t.parquet", "--replace"):
        for stop in signal.SIGINT, signal.SIGTERM:
            process = start(folder, command, "db", "c", *words, "--quiet", env=os.environ | {"GRAPE_PYTHON": python})
            assert process.stderr.readline() == b"waiting\n"
            process.send_signal(stop)
            assert b"interrupted" in process.communicate(timeout=60)[1] and process.returncode == 130
            assert sorted(os.listdir(folder)) == before

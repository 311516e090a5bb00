#!/usr/bin/env python3
"""Tests that databases of earlier versions still work.

old_databases/ has archives for each version, which never change. Each contains the same database twice,
`closed` and `killed`, and requests with the results that this version gave. Since 0.3, a second archive has
an encrypted database. Since 0.5, both also have the continuous backup of `closed`. To add the current version:

    GRAPE_PROGRAM=PROGRAM old_databases_test.py --add 0.5
"""

import json
import math
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile

import sample_database
from cli_support import grape, start
from sample_database import request, upsert

ARCHIVES = pathlib.Path(__file__).resolve().with_name("old_databases")
STATES = ("closed", "killed")


def use_key_of(archive):
    os.environ.pop("GRAPE_KEY", None)
    if "encrypted" in archive.name:
        os.environ["GRAPE_KEY"] = "passphrase:an old database"


def expect_same(old, new, where):
    """Later versions may add members to objects, and round scores differently."""
    if isinstance(old, dict):
        for name, value in old.items():
            assert name in new, f"{where}.{name} is missing"
            expect_same(value, new[name], f"{where}.{name}")
    elif isinstance(old, list):
        assert len(old) == len(new), f"{where}: {len(new)} elements instead of {len(old)}"
        for index, pair in enumerate(zip(old, new)):
            expect_same(*pair, f"{where}[{index}]")
    else:
        same = math.isclose(old, new, rel_tol=1e-5) if where.endswith(".score") else old == new
        assert same, f"{where}: {new!r} instead of {old!r}"


def correct_counts_of_uuids(results):
    """Each point with a `word` has a `key`, a UUID without hyphens. Indexes up to version 0.3 left those out."""
    for result in results:
        if isinstance(result, dict) and "key" in (fields := result.get("payload_schema", {})):
            fields["key"]["points"] = fields["word"]["points"]


def has_archives(version):
    """Whether grape can read continuous backups. In the profile `edge`, it cannot."""
    return "built without the option `archives`" not in grape(version, "archive", "list", "backup", code=None).err


def old_databases_give_the_same_answers_and_accept_writes(folder):
    archives = sorted(ARCHIVES.glob("*.tar.xz"))
    assert archives
    for archive in archives:
        use_key_of(archive)
        version = pathlib.Path(folder, archive.name)
        shutil.unpack_archive(archive, version)
        requests, results = json.loads((version / "answers.json").read_text())
        correct_counts_of_uuids(results)
        if has_backup := (version / "backup").exists() and has_archives(version):
            grape(version, "archive", "verify", "backup")
            (version / "restored").mkdir()
            grape(version, "restore", "backup", "restored/db")
        if (version / "backup").exists():
            grape(version / "closed", "erase-deleted", "db", code=4, text="had one")
            os.environ["GRAPE_ARCHIVE"] = "../backup" if has_backup else "off"
            grape(version / "closed", "request", "db", '{"get_collections": {}}')
            del os.environ["GRAPE_ARCHIVE"]
        for state in (*STATES, *["restored"] * has_backup):
            for each, old, new in zip(requests, results, request(version / state, *requests), strict=True):
                expect_same(old, new, f"{archive.name}, {state}, {each!s:.200}: result")
            grape(version / state, "verify", "db")
        if has_backup:  # it has been continued
            grape(version, "archive", "verify", "backup")
            assert len({grape(version, "count", each, "all").out for each in ("backup", "closed/db")}) == 1


def kill_after(directory, requests):
    """Leaves writes in the logs, for recovery."""
    with start(directory, "request", "db", "-", stdin=subprocess.PIPE) as process:
        for each in requests:
            process.stdin.write(json.dumps(each).encode() + b"\n")
            process.stdin.flush()
            assert process.stdout.readline(), process.stderr.read()
        process.kill()


def lasting_part(result):
    """Leaves out sizes, times and the state of background work."""
    if not isinstance(result, dict):
        return result
    if "config" in result:
        return {"config": result["config"], "payload_schema": result["payload_schema"],
                "grape": {name: result["grape"][name] for name in ("version", "history_hash")}}
    return {name: result[name] for name in ("points", "count", "aliases", "commits") if name in result}


def anonymous(member):
    member.uid = member.gid = member.mtime = 0
    member.uname = member.gname = ""
    return member


def add_newer_kinds(directory):
    """Creates a collection with what version 0.4 has added, and returns requests that read it."""
    def vector(datatype):
        return {"size": 40, "distance": "Euclid", "datatype": datatype}

    name, types = {"collection_name": "newer"}, ("turbo4", "turbo8", "turbo16")
    points = [{"id": i, "vector": {each: [(i * k * k) % 97 / 7 for k in range(40)] for each in types},
               "payload": {"tenant": f"t{i % 3}", "parts": [{"n": i}], "text": f"東京の船 {i} caféNoir"}}
              for i in range(90)]
    indexes = {"tenant": {"type": "keyword", "is_tenant": True}, "parts[].n": {"type": "integer", "nested": "parts"},
               "text": {"type": "text", "tokenizer": "multilingual", "language": "french"}}
    settings = {"vectors": {each: vector(each) for each in types}, "recall": 0.99, "vector_index": "partitions",
                "result_cache_bytes": 1 << 20, "optimizers_config": {"indexing_threshold": 1}}
    request(directory, {"create_collection": {**name, **settings}}, {"upsert_points": {**name, "points": points}},
            *({"create_field_index": {**name, "field_name": field, "field_schema": schema}}
              for field, schema in indexes.items()), {"optimize": name})
    return [{"get_collection": name}, {"scroll_points": {**name, "limit": 10, "with_vector": True}},
            {"count_points": {**name, "filter": {"must": {"key": "text", "match": {"text": "東京 17"}}}}},
            *({"query_points": {**name, "query": 9, "using": each, "limit": 5}} for each in types)]


def add_kinds_of_0_5(directory, count):
    """Creates a collection with what version 0.5 has added. With enough points, it has partitions and payload files."""
    name = {"collection_name": "newest"}
    vectors = {"signed": {"size": 48, "distance": "Dot", "datatype": "int8"},
               "bits": {"size": 2, "distance": "Hamming", "datatype": "uint8"}}
    points = [{"id": i, "payload": {"n": i % 50, "text": "a long and repeated text " * 4},
               "vector": {"signed": [(i % 61 * k) % 61 - 30 + (k == i % 47) for k in range(48)]}
               | ({"bits": [i, 255 - i]} if i < 99 else {})} for i in range(count)]
    request(directory, {"create_collection": {**name, "vectors": vectors, "vector_index": "partitions"}},
            {"upsert_points": {**name, "points": points}},
            {"create_field_index": {**name, "field_name": "n", "field_schema": "integer"}}, {"optimize": name})
    return [{"get_collection": name}, {"scroll_points": {**name, "limit": 10, "with_vector": True}},
            {"count_points": {**name, "filter": "n >= 40"}},
            *({"query_points": {**name, "query": 9, "using": each, "limit": 5, "params": {"exact": True}}}
              for each in vectors)]


def add_archive(path, work, many_points):
    use_key_of(path)
    closed, killed = (work / state for state in STATES)
    killed.mkdir()
    sample_database.create(killed, many_points)
    sample_database.change(killed)
    newer_reads = add_newer_kinds(killed) + add_kinds_of_0_5(killed, many_points * 17 // 10)
    # Only commits with at least 64 KiB of vectors use the vector log.
    large = {"upsert_points": {"collection_name": "many", "points": [
        {"id": 20_000 + number, "vector": [1] * sample_database.GRAPH_DIM} for number in range(1100)]}}
    kill_after(killed, [upsert(320, 330), large,
                        {"delete_points": {"collection_name": "all", "points": [12]}}])
    shutil.copytree(killed / "db", closed / "db", ignore=shutil.ignore_patterns("socket"))
    os.environ["GRAPE_ARCHIVE"] = "../backup"
    request(closed, {"flush": {}})
    del os.environ["GRAPE_ARCHIVE"]

    reads = [{"get_collection": {"collection_name": "all"}}, {"get_collection": {"collection_name": "many"}},
             {"count_points": {"collection_name": "many"}}, *sample_database.searches(),
             {"scroll_points": {"collection_name": "alias", "limit": 1000, "with_vector": True}}]
    changes = {"get_changes": {"collection_name": "all", "from_version": 1}}
    requests = [changes, *reads, *newer_reads, upsert(100, 160), upsert(400, 420), {"optimize": {}}, *reads]
    shutil.copytree(closed / "db", work / "db")
    results = [lasting_part(result) for result in request(work, *requests)]
    (work / "answers.json").write_text(json.dumps([requests, results]))
    with tarfile.open(path, "x:xz", preset=9) as archive:
        for part in ("answers.json", "closed/db", "killed/db", "backup"):
            archive.add(work / part, part, filter=anonymous)


if __name__ == "__main__":
    if sys.argv[1:2] == ["--add"]:
        # Encrypted files cannot be compressed, so that database is too small for a graph.
        for ending, points in (("", sample_database.GRAPH_POINTS), ("-encrypted", 600)):
            with tempfile.TemporaryDirectory() as temporary:
                add_archive(ARCHIVES / f"{sys.argv[2]}{ending}.tar.xz", pathlib.Path(temporary), points)
    else:
        sys.exit(__doc__)

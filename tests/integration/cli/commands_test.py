"""Tests all commands except import, with their exit codes."""

import json
import os
import pathlib
import socket
import subprocess
from unittest import mock

from cli_support import (GRAPE, count, fill, grape, make, on_terminal, rows, start,
                         write, write_lines, write_npy)

def create_makes_database_and_collection(folder):
    assert "created collection 'c'" in grape(folder, "create", "db", "c", "-d", 3).out
    assert grape(folder, "create", "db", "d", "-d", 3, "--json").json() == {"created": "d"}
    grape(folder, "create", "other", "c", "-d", 3, "--recall", 2, code=2, text="--recall")
    grape(folder, "create", "other", "c", "-d", 3, "--recall", 0.9)
    grape(folder, "create", "other", "p", "-d", 3, "--vector-index", "tree", code=2, text="--vector-index")
    grape(folder, "create", "other", "p", "-d", 3, "--vector-index", "partitions")
    grape(folder, "export", "other", "p", "p.jsonl")
    grape(folder, "import", "other", "q", "p.jsonl", "--create")
    assert grape(folder, "info", "other", "q", "--json").json()["config"]["vector_index"] == "partitions"
    assert '"recall":0.9' in grape(folder, "info", "other", "c", "--json").out
    names = [c["name"] for c in grape(folder, "info", "db", "--json").json()["collections"]]
    assert names == ["c", "d"]


OAK = '{"must": {"key": "word", "match": {"value": "oak"}}}'


def filters_choose_points(folder):
    fill(folder)
    assert grape(folder, "count", "db", "c", "--filter", OAK).out == "1\n"
    found = grape(folder, "scroll", "db", "c", "--filter", OAK).points()
    assert [p["id"] for p in found] == [1]
    found = grape(folder, "search", "db", "c", "--vector", "[0,0,1]", "--filter", OAK).points()
    assert [p["id"] for p in found] == [1]
    lines = grape(folder, "scroll", "db", "c", "--all", "--filter", OAK, "--json").out.splitlines()
    assert [json.loads(line)["id"] for line in lines] == [1]
    assert "deleted 1 point\n" in grape(folder, "delete", "db", "c", "--filter", OAK).out
    assert count(folder) == 3


def filters_say_what_is_wrong(folder):
    fill(folder)
    grape(folder, "count", "db", "c", "--filter", "{", code=4, text="--filter")
    grape(folder, "count", "db", "c", "--filter", "[]", code=4, text="expected a JSON object")
    grape(folder, "count", "db", "c", "--filter", '{"muss": []}', code=4, text="muss")
    grape(folder, "delete", "db", "c", "1", "--filter", OAK, code=2, text="exactly one")
    grape(folder, "count", "db", "c", "--filter", OAK, "--where", "a = 1", code=2,
          text="only one of them")


def indexes_come_and_go_and_plans_show_them(folder):
    fill(folder)
    plan = ["explain", "db", "c", "--filter", OAK]
    assert "reads payloads to decide" in grape(folder, *plan).out
    assert "indexed 'word'" in grape(folder, "create-index", "db", "c", "word").out
    text = grape(folder, *plan).out
    assert "filter: matches 1 of 4 points; reads no payloads" in text
    assert "keyword" in text and "must[0]" in text
    shown = grape(folder, *plan, "--json").json()
    assert shown["reads_payloads"] is False and shown["search"] in ("rows", "scan")
    assert shown["conditions"] == [{"condition": "must[0]", "about": "word", "index": "keyword",
                                    "min": 1, "expected": 1, "max": 1, "matches_min": 1,
                                    "matches_max": 1}]
    grape(folder, "create-index", "db", "c", "kind.a", "--type", "integer")
    assert grape(folder, "delete-index", "db", "c", "word", "--json").json() == {"deleted_index": "word"}
    assert "reads payloads to decide" in grape(folder, *plan).out
    grape(folder, "create-index", "db", "c", "word", "--type", "far", code=2, text="keyword")
    grape(folder, "explain", "db", "nobody", code=3, text="nobody")


def vectors_come_and_go(folder):
    fill(folder)
    create = ["create-vector", "db", "c"]
    assert grape(folder, *create, "caption:3:dot").out == "created vector 'caption'\n"
    assert grape(folder, *create, "caption:3:dot", "--json").json() == {"created_vector": "caption"}
    vectors = grape(folder, "info", "db", "c", "--json").json()["config"]["params"]["vectors"]
    assert (vectors["caption"]["size"], vectors["caption"]["distance"]) == (3, "Dot")
    grape(folder, *create, "caption:4", code=5, text="size 3, not 4")
    grape(folder, *create, "caption", code=2, text="SPEC caption: expected NAME:DIM")
    assert grape(folder, "delete-vector", "db", "c", "caption").out == "deleted vector 'caption'\n"
    assert "caption" not in grape(folder, "info", "db", "c", "--json").out


def an_index_gets_the_type_of_the_values(folder):
    make(folder)
    payloads = [{"n": i, "price": [i, i + 0.5][i % 2], "seen": i % 2 == 0, "word": f"w{i}",
                 "born": f"2024-02-{i + 1:02} 12:00", "post": f"2024-02-{i + 1:02}-post.md",
                 "at": {"lat": 1.5, "lon": i}, "tags": ["a", "b"], "mixed": [i, "x"][i % 2],
                 "deep": {"a.b": [{"n": i}]}} for i in range(10)]
    payloads += [{"rare": 7, "n": None}]
    grape(folder, "import", "db", "c", write_lines(
        folder, [{"id": i, "vector": [1, 2, i], "payload": p} for i, p in enumerate(payloads)]))
    for field, kind, points in (
            ("n", "float", 10), ("price", "float", 10), ("seen", "bool", 10), ("word", "keyword", 10),
            ("born", "datetime", 10), ("post", "keyword", 10), ("at", "geo", 10), ("tags", "keyword", 10),
            ("tags[]", "keyword", 10), ('deep."a.b"[].n', "float", 10), ("rare", "float", 1)):
        before = grape(folder, "facet", "db", "c", field).out
        made = grape(folder, "create-index", "db", "c", field)
        assert made.out == f"indexed '{field}' as {kind}\n"
        index = grape(folder, "info", "db", "c", "--json").json()["payload_schema"][field]
        assert (index["data_type"], index["points"]) == (kind, points), (field, index)
        assert grape(folder, "facet", "db", "c", field).out == before, field
    assert grape(folder, "create-index", "db", "c", "n", "--json").json() == \
        {"indexed": "n", "type": "float"}
    later = [9.5, 2**53 + 1, 2**53]
    grape(folder, "import", "db", "c", write_lines(
        folder, [{"id": 20 + i, "vector": [1, 2, 3], "payload": {"n": n}} for i, n in enumerate(later)]))
    scroll = {"collection_name": "c", "order_by": {"key": "n", "direction": "desc"}, "limit": 4}
    points = grape(folder, "request", "db", json.dumps({"scroll_points": scroll})).json()["points"]
    assert [each["order_value"] for each in points] == [2**53 + 1, 2**53, 9.5, 9]
    grape(folder, "create-index", "db", "c", "rare", "--type", "integer")
    assert grape(folder, "create-index", "db", "c", "rare").out == "indexed 'rare' as integer\n"
    create = ["create-index", "db", "c"]
    grape(folder, *create, "prize", code=3, text="no point has the field 'prize'; did you mean price?")
    grape(folder, *create, "other", code=3, text="no point has the field 'other'; to index it before")
    grape(folder, *create, "deep", code=4, text="'deep' contains objects; name a field in them")
    grape(folder, *create, "mixed", code=4, text="values of several types: integer, keyword")
    assert grape(folder, *create, "other", "--type", "uuid").out == "indexed 'other' as uuid\n"


def facet_says_what_it_does_not_count(folder):
    make(folder)
    grape(folder, "import", "db", "c", write_lines(folder, [
        {"id": i, "vector": [1, 2, i], "payload": {"time": i + 0.5, "at": {"x": i}, "n": i}} for i in range(9)]))
    facet = ["facet", "db", "c"]
    assert grape(folder, *facet, "time").err == \
        "no values\n'time' contains fractional numbers, which facet does not count\n"
    grape(folder, *facet, "at", text="'at' contains objects, which facet does not count")
    assert grape(folder, *facet, "n", "--where", "n > 100").err == "no values\n"
    assert grape(folder, *facet, "time", "--json").err == ""
    grape(folder, "create-index", "db", "c", "n", "--type", "keyword")
    assert len(grape(folder, *facet, "n").points()) == 9


def facet_says_if_there_are_more_values(folder):
    make(folder)
    grape(folder, "import", "db", "c", write_lines(folder, [
        {"id": i, "vector": [1, 2, i], "payload": {"n": i, "few": i % 10}} for i in range(30)]))
    shown = grape(folder, "facet", "db", "c", "n", text="there are more values; to show them, use --limit")
    assert len(shown.points()) == 10
    for words, values in ((["few"], 10), (["n", "-k", 30], 30), (["n", "-k", 5], 5), (["n", "--json"], 10)):
        shown = grape(folder, "facet", "db", "c", *words)
        assert (len(shown.points()), shown.err) == (values, ""), words


def contains_compares_words_with_and_without_an_index(folder):
    def counts():
        return [grape(folder, "count", "db", "c", "--where", f"word contains {each}").out for each in ("oa", "OAK")]

    fill(folder)
    assert counts() == ["0\n", "1\n"]
    grape(folder, "create-index", "db", "c", "word", "--type", "text")
    assert counts() == ["0\n", "1\n"]


def erase_deleted_leaves_no_payload(folder):
    def has_secret():
        return any(b"q7Zk2VxW9pLm4RtY" in file.read_bytes() for file in pathlib.Path(folder, "db").rglob("*.*"))

    make(folder, collection="notes")
    name = write_lines(folder, [{"id": 1, "vector": [1, 2, 3], "payload": {"text": "q7Zk2VxW9pLm4RtY"}}])
    grape(folder, "import", "db", "notes", name)
    grape(folder, "delete", "db", "notes", 1)
    assert has_secret()
    grape(folder, "erase-deleted", "db")
    assert not has_secret()


def a_missing_collection_is_named_with_a_similar_one(folder):
    fill(folder)
    make(folder, collection="passages")
    name = write_lines(folder, [{"id": 1, "vector": [1, 2, 3]}])
    wanted = "grape: there is no collection 'pasages'; did you mean passages?\n"
    for command, *rest in (["count"], ["facet", "word"], ["get", 1], ["import", name], ["info"],
                           ["export", "new.jsonl"], ["optimize"], ["create-index", "word"],
                           ["delete", 1], ["delete", "--collection"]):
        assert grape(folder, command, "db", "pasages", *rest, code=3).err == wanted, command
    assert grape(folder, "backup", "db", "copy", "--collection", "pasages", code=3).err == wanted
    assert grape(folder, "count", "db", "zzz", code=3).err == "grape: there is no collection 'zzz'\n"
    grape(folder, "request", "db", '{"count_points": {"collection_name": "pasages"}}', code=3,
          text="collection_name: there is no collection 'pasages'")


def create_passes_on_every_property(folder):
    grape(folder, "create", "db", "one", "-d", 5, "--distance", "dot", "--type", "float16",
          "--memory", "pinned")
    vectors = grape(folder, "info", "db", "one", "--json").json()["config"]["params"]["vectors"]
    assert vectors == {"size": 5, "distance": "Dot", "datatype": "float16", "memory": "pinned"}
    grape(folder, "create", "db", "two", "--vector", "image:7:cold:manhattan:uint8", "--vector",
          "text:3")
    vectors = grape(folder, "info", "db", "two", "--json").json()["config"]["params"]["vectors"]
    assert vectors["image"] == {"size": 7, "distance": "Manhattan", "datatype": "uint8",
                                "memory": "cold"}
    assert vectors["text"]["size"] == 3
    assert "vector image" in grape(folder, "info", "db", "two").out
    grape(folder, "create", "db", "three", "-d", 5, "--small")
    grape(folder, "export", "db", "three", "three.jsonl")
    grape(folder, "import", "db", "copy", "three.jsonl", "--create")
    assert grape(folder, "info", "db", "copy", "--json").json()["config"]["small"] is True


def distances_ignore_case_and_have_a_short_name(folder):
    for number, words in enumerate((["-d", 3, "--distance", "Euclid"], ["-d", 3, "--distance", "l2"],
                                    ["--vector", "a:3:L2"])):
        grape(folder, "create", "db", f"c{number}", *words)
        assert "Euclid" in grape(folder, "info", "db", f"c{number}").out


def create_says_what_is_wrong(folder):
    grape(folder, "create", "db", "c", "-d", 3)
    grape(folder, "create", "db", "c", "-d", 3, code=5, text="already")
    grape(folder, "create", "db", "d", code=2, text="--dim or --vector")
    grape(folder, "create", "db", "d", "-d", 3, "--vector", "a:3", code=2, text="--dim or --vector")
    grape(folder, "create", "db", "d", "-d", "three", code=2, text="--dim: expected a whole number")
    grape(folder, "create", "db", "d", "-d", 0, code=4, text="from 1 to 65536")
    grape(folder, "create", "db", "d", "-d", 65537, code=4, text="65536")
    grape(folder, "create", "db", "d", "-d", 3, "--distance", "far", code=2, text="expected cosine")
    grape(folder, "create", "db", "a/b", "-d", 3, code=4, text="must not contain '/'")
    grape(folder, "create", "db", "d", "--vector", "a", code=2, text="expected NAME:DIM")
    grape(folder, "create", "db", "d", "--vector", "a:x", code=2, text="dimensions, got 'x'")
    grape(folder, "create", "db", "d", "--vector", "a:3:far", code=2, text="'far' is not a distance")
    grape(folder, "create", "db", "d", "--vector", "a:3", "--type", "uint8", code=2, text="--type")
    grape(folder, "create", "gs://no/where", "c", "-d", 3, code=3, text="is a URL")
    write(folder, "file", "x")
    grape(folder, "create", "file", "c", "-d", 3, code=4, text="not a directory")


def search_takes_a_vector_an_id_or_a_row(folder):
    fill(folder)
    by_vector = grape(folder, "search", "db", "c", "--vector", "[1, 0.1, 0]", "-k", 2, "--json")
    assert [p["id"] for p in by_vector.points()] == [1, 2]
    by_stdin = grape(folder, "search", "db", "c", "--vector", "-", "-k", 1, "--json",
                     stdin=b"[0, 1, 0]\n")
    assert by_stdin.points()[0]["id"] == 2
    by_id = grape(folder, "search", "db", "c", "--id", "word/yew", "--json").points()
    assert len(by_id) == 3 and "word/yew" not in [p["id"] for p in by_id]
    name = write_npy(folder, [[0, 0, 2], [0, 3, 0]])
    by_row = grape(folder, "search", "db", "c", "--file", name, "--row", 1, "-k", 1, "--json")
    assert by_row.points()[0]["id"] == 2


def search_passes_on_its_options(folder):
    fill(folder)
    base = ["search", "db", "c", "--vector", "[1, 0, 0]", "--json"]
    best = grape(folder, *base).points()
    assert grape(folder, *base, "--offset", 1).points() == best[1:]
    near = grape(folder, *base, "--threshold", 1.2).points()
    assert [p["id"] for p in near] == [1]
    some = grape(folder, *base, "--payload", "kind.a,other").points()
    assert some[0]["payload"] == {"kind": {"a": 1}}
    assert "payload" not in grape(folder, *base, "--payload", "none").points()[0]
    assert grape(folder, *base, "--vectors").points()[0]["vector"] == [1, 0, 0]


def search_by_a_named_vector(folder):
    grape(folder, "create", "db", "c", "--vector", "a:2:euclid", "--vector", "b:3:euclid")
    lines = [{"id": 1, "vector": {"a": [1, 2], "b": [1, 1, 1]}}, {"id": 2, "vector": {"a": [5, 5]}}]
    grape(folder, "import", "db", "c", write_lines(folder, lines))
    found = grape(folder, "search", "db", "c", "--vector", "[5, 4]", "--using", "a").points()
    assert [p["id"] for p in found] == [2, 1]
    grape(folder, "search", "db", "c", "--vector", "[5, 4]", code=4, text="no vector named ''")


def pages_of_a_hybrid_search_have_each_point_once(folder):
    lines = [{"id": i, "vector": [1, i / 300], "payload": {"word": "oak" + " elm" * (i * 7 % 30)}} for i in range(300)]
    grape(folder, "import", "db", "c", write_lines(folder, lines), "--create")
    grape(folder, "create-index", "db", "c", "word", "--type", "text")
    search = ["search", "db", "c", "--text", "oak", "--vector", "[1, 0]", "--json", "-k", 50, "--offset"]
    found = [p["id"] for offset in range(0, 300, 50) for p in grape(folder, *search, offset).points()]
    assert sorted(found) == list(range(300))


def search_for_words(folder):
    fill(folder)
    words = ["search", "db", "c", "--text", "OAK", "--json"]
    hint = "grape create-index db c FIELD --type text"
    grape(folder, *words, code=4, text="no payload field has a text index; create one with: " + hint)
    grape(folder, "create-index", "db", "c", "word", "--type", "text")
    assert [(p["id"], p["score"] > 0) for p in grape(folder, *words).points()] == [(1, True)]
    assert grape(folder, *words, "--field", "word", "--where", "word != oak").points() == []
    grape(folder, *words, "--field", "kind", code=4, text=hint.replace("FIELD", "kind"))
    both = grape(folder, *words, "--vector", "[0, 1, 0]", "-k", 2).points()
    assert [(p["id"], round(p["score"], 3)) for p in both] == [(1, 0.833), (2, 0.5)]
    grape(folder, "create-index", "db", "c", "kind.a", "--type", "text")
    grape(folder, *words, code=4, text="--field: required, because several fields have a text index")
    grape(folder, "search", "db", "c", "--id", 1, "--field", "word", code=2, text="--field: requires --text")


def search_with_an_embedder(folder):
    fill(folder)
    grape(folder, "create-index", "db", "c", "word", "--type", "text")
    words = ["search", "db", "c", "--text", 'oak "', "-k", 2, "--json", "--embedder"]
    found = grape(folder, *words, "tee texts.json >/dev/null; echo '[[0, 1, 0]]'").points()
    assert [p["id"] for p in found] == [2, 1]
    found = grape(folder, *words, "echo '[[0, 1, 0]]'", "--weight", 1000).points()
    assert [p["id"] for p in found] == [1, 2]
    grape(folder, *words[:-1], "--weight", 2, code=2, text="--weight: requires a model")
    assert grape(folder, "search", "db", "c", "--vector", "0,1, 0", "-k", 1).points()[0]["id"] == 2
    with open(os.path.join(folder, "texts.json"), encoding="utf-8") as file:
        assert json.load(file) == ['oak "']
    grape(folder, *words, "exit 3", code=4, text="--embedder: the program failed: exit 3")
    for output in ("", "[]", "[[1],[2]]", "{}"):
        grape(folder, *words, f"echo '{output}'", code=4, text="one vector for each text")
    grape(folder, *words, "echo '[[1, 2]]'", code=4, text="3 dimensions, got 2")
    grape(folder, *words, "true", "--id", 1, code=2, text="--embedder: not allowed with")


def search_reranks_with_a_program(folder):
    make(folder)
    points = [{"id": i, "vector": [i, 0, 0], "payload": {"a": {"b c": f"oak {i}"}}} for i in range(40)]
    grape(folder, "import", "db", "c", write_lines(folder, points))
    grape(folder, "create-index", "db", "c", 'a."b c"', "--type", "text")
    words = ["search", "db", "c", "--text", "oak", "-k", 2, "--offset", 1, "--rerank"]
    scores = [i % 7 / 2 for i in range(30)]
    found = grape(folder, *words, f"cat >asked.json; echo {scores}").points()
    assert [(p["id"], p["score"], p["payload"]) for p in found] == [(i, 3, points[i]["payload"]) for i in (13, 20)]
    with open(os.path.join(folder, "asked.json"), encoding="utf-8") as file:
        assert json.load(file) == {"question": "oak", "texts": [f"oak {i}" for i in range(30)]}
    grape(folder, *words, "echo [1]", code=4, text="one score for each text")
    grape(folder, *words, "exit 1", code=4, text="--rerank: the program failed")
    grape(folder, *words, "true", "--payload", "none", code=2, text="the results lack the field")
    grape(folder, "search", "db", "c", "--id", 1, "--rerank", "true", code=2, text="--rerank: requires --text")


def search_shows_whole_passages_with_their_places(folder):
    make(folder)
    long = "The ferry leaves at nine and is back by noon.\r\n\n\tSee \x1b[31m" + "\u6e21" * 20
    payloads = [{"file": "a/\x1btravel.md", "line": 7, "heading": "Boats", "text": long},
                {"file": "b.pdf", "page": 3, "text": "Bread"}]
    points = [{"id": i, "vector": [1, i, 0], "payload": each | {"hash": "1", "folder": "a"}}
              for i, each in enumerate(payloads)]
    grape(folder, "import", "db", "c", write_lines(folder, points))
    search = ["search", "db", "c", "--vector", "1,0,0"]
    lines = on_terminal(folder, *search, columns=30)
    assert "\x1b" not in "".join(lines) and lines[0].endswith("travel.md:7  Boats  (0.00)")
    assert lines[1:4] == ["    The ferry leaves at nine", "    and is back by noon.", ""]
    assert "".join(lines).count("\u6e21") == 20 and max(each.count("\u6e21") for each in lines) <= 13
    assert lines[-3] == "" and lines[-2].startswith("b.pdf, page 3  (") and lines[-1] == "    Bread"
    assert on_terminal(folder, *search, "--payload", "file")[0].split() == ["score", "id", "file"]


def search_marks_the_words_of_passages(folder, monkeypatch):
    make(folder)
    payload = {"file": "a.md", "hash": "1", "folder": "a", "text": "\U0001F600\x1b\r\n\tA fe\u0301rry and the Ferry!"}
    grape(folder, "import", "db", "c", write_lines(folder, [{"id": 1, "vector": [1, 0, 0], "payload": payload}]))
    grape(folder, "create-index", "db", "c", "text", "--type", "text")
    search = ["search", "db", "c", "--text", "ferry", "--typos"]
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setenv("NO_COLOR", "")
    assert on_terminal(folder, *search)[-1] == "     A \x1b[1mfe\u0301rry\x1b[0m and the \x1b[1mFerry\x1b[0m!"
    assert grape(folder, *search).points()[0]["payload"] == payload
    monkeypatch.setenv("NO_COLOR", "1")
    assert "\x1b" not in "".join(on_terminal(folder, *search))


def explain_shows_the_stages_of_a_search(folder):
    fill(folder)
    grape(folder, "create-index", "db", "c", "word", "--type", "text")
    search = ["explain", "db", "c", "--text", "oak", "--vector", "[0, 1, 0]", "-k", 1]
    lines = grape(folder, *search).out.splitlines()
    assert [line.split()[:3] for line in lines[2:]] == [
        ["stage", "candidates", "found"], ["rrf", "4", "1"], ["scan", "4", "4"], ["text", "4", "1"]], lines
    assert lines[4].startswith("  scan") and lines[4].endswith(" ms")
    assert grape(folder, *search, "--json").json()["stage"]["found"] == 1


def exact_and_ef_choose_how_to_search(folder):
    vectors = [[row % 100, row // 100] for row in range(10000)]
    grape(folder, "import", "db", "c", write_npy(folder, vectors), "--create", "--distance", "euclid")
    query = ["db", "c", "--vector", "[7, 3]", "-k", 1, "--json"]
    for options, method in (([], "graph"), (["--ef", 20], "graph"), (["--exact"], "scan")):
        assert [p["id"] for p in grape(folder, "search", *query, *options).points()] == [307]
        assert grape(folder, "explain", *query, *options).json()["stage"]["method"] == method, options
    grape(folder, "search", *query, "--ef", 0, code=4, text="hnsw_ef: expected an integer from 1")
    grape(folder, "search", *query, "--ef", 20, "--exact", code=2, text="only one of them")
    grape(folder, "search", "db", "c", "--text", "oak", "--exact", code=2, text="--exact: requires --vector")
    grape(folder, "create-index", "db", "c", "word", "--type", "text")
    both = grape(folder, "explain", *query, "--text", "oak", "--exact").json()
    assert both["stage"]["inputs"][0]["method"] == "scan"


def search_says_what_is_wrong(folder):
    fill(folder)
    grape(folder, "search", "db", "c", code=2, text="at least one")
    grape(folder, "search", "db", "c", "--vector", "[1]", "--id", 1, code=2, text="only one")
    grape(folder, "search", "db", "c", "--vector", "[1, 2]", code=4, text="3 dimensions, got 2")
    grape(folder, "search", "db", "c", "--vector", "[1, 2", code=4, text="--vector: JSON: byte 5: ")
    grape(folder, "search", "db", "c", "--vector", "7", code=4, text="expected a JSON array")
    grape(folder, "search", "db", "c", "--vector", '[1, 2, "x"]', code=4, text="expected a number")
    grape(folder, "search", "db", "c", "--vector", "[1,2,3],\"limit\":[1]", code=4, text="unexpected content")
    grape(folder, "search", "db", "c", "--id", 77, code=3, text="no point 77")
    grape(folder, "search", "db", "c", "--id", 1, "-k", 0, code=4, text="limit: expected an integer of at least 1")
    grape(folder, "search", "db", "c", "--id", 1, "-k", 999999999)
    grape(folder, "search", "db", "c", "--id", 1, "--row", 1, code=2, text="--row: requires --file")
    grape(folder, "search", "db", "c", "--id", 1, "--threshold", "nan", code=2, text="a number")
    name = write_npy(folder, [[0, 0, 2]])
    grape(folder, "search", "db", "c", "--file", name, "--row", 1, code=4, text="has 1 rows")
    grape(folder, "search", "db", "c", "--file", "gone.npy", code=3, text="gone.npy: No such file")
    grape(folder, "search", "db", "other", "--id", 1, code=3, text="no collection 'other'")


def get_shows_points_and_names_what_is_missing(folder):
    fill(folder)
    shown = grape(folder, "get", "db", "c", 2, "word/yew")
    assert [p["id"] for p in shown.points()] == [2, "word/yew"]
    found = grape(folder, "get", "db", "c", 1, "6F9619FF-8B86-D011-B42D-00C04FC964FF", "--json")
    assert [p["id"] for p in found.points()] == [1, "6f9619ff-8b86-d011-b42d-00c04fc964ff"]
    some = grape(folder, "get", "db", "c", 1, 99, "--json", code=3)
    assert [p["id"] for p in some.points()] == [1]
    assert some.error()["message"] == "ID: 1 of 2 points do not exist"
    grape(folder, "get", "db", "c", 99, code=3, text="there is no point 99")
    grape(folder, "get", "db", "c", code=2, text="ID: required")


def a_text_id_may_look_like_anything(folder):
    make(folder)
    odd = ["17", "[a,b]", "--json", "tab\there", 'quo"te', "\u00fc"]
    lines = [{"id": text, "vector": [1, 1, number]} for number, text in enumerate(odd)]
    grape(folder, "import", "db", "c", write_lines(folder, lines))
    grape(folder, "get", "db", "c", 17, code=3)
    for number, text in enumerate(odd):
        typed = '"17"' if text == "17" else text
        found = grape(folder, "get", "db", "c", "--json", "--vectors", "--", typed).points()
        assert found[0]["id"] == text and found[0]["vector"] == [1, 1, number], found
    grape(folder, "get", "db", "c", b"\xff".decode("utf-8", "surrogateescape"), code=4, text="UTF-8")


def count_is_a_number(folder):
    fill(folder)
    assert grape(folder, "count", "db", "c").out == "4\n"
    assert grape(folder, "count", "db", "c", "--json").json() == {"count": 4}
    grape(folder, "count", "db", "other", code=3)
    grape(folder, "count", "gone", "c", code=3, text="gone")


def scroll_goes_page_by_page(folder):
    fill(folder)
    first = grape(folder, "scroll", "db", "c", "-k", 2)
    assert [p["id"] for p in first.points()] == [1, 2]
    following = "6f9619ff-8b86-d011-b42d-00c04fc964ff"
    assert f"for the next page, use --from '{following}'" in first.err
    rest = grape(folder, "scroll", "db", "c", "--from", following)
    assert [p["id"] for p in rest.points()] == [following, "word/yew"] and rest.err == ""
    grape(folder, "scroll", "db", "c", "--all", "-k", 3, code=2, text="only one")


def scroll_all_writes_what_import_reads(folder):
    fill(folder)
    lines = grape(folder, "scroll", "db", "c", "--all", "--vectors", "--json").out
    assert len(lines.splitlines()) == 4
    make(folder, collection="copy")
    grape(folder, "import", "db", "copy", write(folder, "copy.jsonl", lines))
    copied = grape(folder, "scroll", "db", "copy", "--all", "--vectors", "--json").out

    def without_versions(text):
        points = [json.loads(line) for line in text.splitlines()]
        for point in points:
            del point["version"]
        return points
    assert without_versions(copied) == without_versions(lines)


def scroll_all_has_many_pages(folder):
    make(folder)
    grape(folder, "import", "db", "c", write_npy(folder, rows(2500, 3)))
    lines = grape(folder, "scroll", "db", "c", "--all", "--json").out.splitlines()
    assert [json.loads(line)["id"] for line in lines] == list(range(2500))
    assert len(on_terminal(folder, "scroll", "db", "c", "--all", "--payload", "none")) == 2503


def info_describes_the_database_and_a_collection(folder):
    fill(folder)
    text = grape(folder, "info", "db").out
    assert "collections  1" in text and "3 x float32, Euclid, cached" in text
    described = grape(folder, "info", "db", "--json").json()
    assert described["database"]["points"] == 4
    assert described["collections"][0]["info"]["points_count"] == 4
    grape(folder, "create-index", "db", "c", "word")
    lines = [" ".join(line.split()) for line in grape(folder, "info", "db", "c").out.splitlines()]
    assert {"points 4", "graph not needed for a small collection",
            "index word keyword, 2 points"} <= set(lines), lines
    grape(folder, "info", "db", "other", code=3)


def request_runs_anything(folder):
    fill(folder)
    made = grape(folder, "request", "db", '{"set_payload": {"collection_name": "c", "points": [1], '
                                          '"payload": {"seen": true}}}')
    assert made.json()["status"] == "completed"
    listed = grape(folder, "request", "db", "-", stdin=b'{"get_collections": {}}').json()
    assert listed == {"collections": [{"name": "c"}]}
    grape(folder, "request", "db", '{"bla": {}}', code=4, text="bla")
    grape(folder, "request", "db", "{", code=4, text="JSON")
    grape(folder, "request", "db", '{"get_points": {"collection_name": "c", "ids": [1], '
                                   '"filter": {"must": [1]}}}', code=4, text="filter")


def requests_come_one_a_line(folder):
    fill(folder)
    count_all = '{"count_points": {"collection_name": "c"}}'
    lines = [count_all, "", '{"delete_points": {"collection_name": "c", "points": [1]}}', count_all]
    done = grape(folder, "request", "db", "-", stdin="\n".join(lines).encode())
    counts = [json.loads(line).get("count") for line in done.out.splitlines()]
    assert counts == [4, None, 3], done.out
    pretty = json.dumps(json.loads(count_all), indent=2)
    assert grape(folder, "request", "db", "-", stdin=pretty.encode()).json() == {"count": 3}
    done = grape(folder, "request", "db", "-", code=4, text="line 2: ",
                 stdin=f'{count_all}\n{{"bla": {{}}}}\n{count_all}\n'.encode())
    assert done.out == '{"count":3}\n'


def a_request_is_answered_before_the_next_one_is_sent(folder):
    make(folder)
    process = start(folder, "request", "db", "-", stdin=-1)
    for _ in range(2):
        process.stdin.write(b'{"count_points": {"collection_name": "c"}}\n')
        process.stdin.flush()
        assert process.stdout.readline() == b'{"count":0}\n'
    process.communicate()
    assert process.returncode == 0


def the_command_line_is_checked(folder):
    assert "Commands:" in grape(folder, code=2).err
    grape(folder, "cuont", code=2, text="did you mean count?")
    grape(folder, "bla", code=2, text="unknown command 'bla'")
    grape(folder, "count", "db", "c", "--bla", code=2, text="unknown option --bla; see")
    grape(folder, "search", "db", "c", "--limt", 5, code=2,
          text="unknown option --limt; did you mean --limit?")
    grape(folder, "search", "db", "c", "--lmit=5", code=2, text="did you mean --limit?")
    grape(folder, "count", "db", "c", "d", code=2, text="too many arguments: d")
    grape(folder, "search", "db", "c", "fonts", code=2, text="to search for words, use --text")
    grape(folder, "count", "db", code=2, text="COLLECTION: required")
    grape(folder, "search", "db", "c", "-k", code=2, text="--limit: requires a value")
    grape(folder, "search", "db", "c", "-k", 1, "-k", 2, code=2, text="only once")
    error = grape(folder, "count", "db", "--json", code=2).error()
    assert error["exit_code"] == 2 and error["name"] == "usage" and "status" not in error


def a_full_output_is_an_error(folder):
    make(folder)
    with open("/dev/full", "wb") as full:
        done = subprocess.run([GRAPE, "count", "db", "c"], cwd=folder, stdout=full,
                              stderr=subprocess.PIPE, check=False)
    assert done.returncode == 8 and b"stdout" in done.stderr, done


def errors_of_a_server_name_the_argument_with_its_url(folder):
    with socket.socket() as refusing, mock.patch.dict(os.environ, no_proxy="*", QDRANT_API_KEY=""):
        refusing.bind(("127.0.0.1", 0))  # it does not listen
        url = f"http://127.0.0.1:{refusing.getsockname()[1]}"
        for words, name in ((["cluster", "status"], "URL"), (["import", "db", "--from-qdrant"], "--from-qdrant")):
            grape(folder, *words, url, code=8, text=f"grape: {name}: curl could not read")
            grape(folder, *words, url + "/a\nb", code=4, text=f"grape: {name}: the url has a line break")

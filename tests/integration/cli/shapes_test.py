"""Tests the shapes in which programs save vectors as JSON or text."""

import json
import pathlib

import pytest
from cli_support import grape

A, B = [1.0, 2.0], [3.0, -4.5]
NAMED = [{"name": "oak"}, {"name": "elm"}]


def imported(folder, name, content, *words):
    """Returns the vectors and payloads, and the warnings."""
    pathlib.Path(folder, name).write_text(content if isinstance(content, str) else json.dumps(content))
    done = grape(folder, "import", "db", "c", name, "--create", "--distance", "dot", "--json", *words).json()
    points = grape(folder, "scroll", "db", "c", "--vectors").points()
    return [each.get("vector") for each in points], [each["payload"] for each in points], " ".join(done["warnings"])


@pytest.mark.parametrize("field", [[], ["--vector-field", "v"]])
@pytest.mark.parametrize(("content", "payloads"), [
    ([A, B], [{}, {}]),
    (json.dumps([A, B], indent=1), [{}, {}]),
    (f"{A}\n{B}\n", [{}, {}]),
    ({"object": "list", "data": [{"v": A, "name": "oak"}, {"v": B, "name": "elm"}], "usage": {"tokens": 2}}, NAMED),
    ({"result": {"rows": [{"v": A}, {"v": B}]}, "time": 0.1}, [{}, {}]),
    ({"model": "m", "v": [A, B], "name": ["oak", "elm"], "included": ["a", "b", "c"]}, NAMED),
    ({"v": [A, B]}, [{}, {}]),
    ({"name": {"0": "oak", "1": "elm"}, "v": {"0": A, "1": B}}, NAMED),
    ({"n": {"oak": 1, "elm": 2}, "v": {"oak": A, "elm": B}}, [{"index": "oak", "n": 1}, {"index": "elm", "n": 2}]),
    ({"oak": {"v": A, "n": 1}, "elm": {"v": B, "n": 2}}, [{"key": "oak", "n": 1}, {"key": "elm", "n": 2}]),
    ({"columns": ["name", "v"], "index": [0, 1], "data": [["oak", A], ["elm", B]]}, NAMED),
    ({"schema": {"fields": [{"name": "v"}]}, "data": [{"v": A}, {"v": B}]}, [{}, {}]),
])
def test_json_that_is_not_a_list_of_rows(folder, content, payloads, field):
    assert imported(folder, "t.json", content, *field) == ([A, B], payloads, "")


@pytest.mark.parametrize(("content", "words", "vectors", "payloads"), [
    ({"oak": A, "elm": B}, [], [A, B], [{"key": "oak"}, {"key": "elm"}]),
    ({"id": "x", "name": ["oak", "elm"], "embeddings": {"float": [A, B]}}, [], [A, B], NAMED),
    ({"ids": [7, 8], "embeddings": [None, A], "metadatas": [{"k": B}, None], "included": ["a", "b"]},
     ["--id-field", "ids"], [{}, A], [{"metadatas": {"k": B}}, {"metadatas": None}]),
    ([{"e": [{"v": A}]}, {"e": []}], ["--vector-field", "e[0].v"], [A, {}], [{}, {"e": []}]),
    ({"points": [{"id": 5, "vector": A, "payload": {"n": 1}}]}, [], [A], [{"n": 1}]),
    # One object that is a row stays one.
    ({"id": 5, "vector": A, "payload": {"parts": [{"vector": B}]}}, [], [A], [{"parts": [{"vector": B}]}]),
    ({"v": A, "parts": [{"v": B}], "m": [A, B]}, ["--vector-field", "v"], [A], [{"parts": [{"v": B}], "m": [A, B]}]),
    ({"v": {"a": A, "b": B}}, ["--vector-field", "v"], [{"a": A, "b": B}], [{}]),
    ([{"e": {"values": A, "n": 1}}, {"e": {"values": B}}, {"e": None}], ["--vector-field", "e.values"], [A, B, {}],
     [{"e": {"n": 1}}, {}, {"e": None}]),
    ([{"data": [{"v": A}], "n": 1}], ["--vector-field", "data[0].v"], [A], [{"n": 1}]),
    ([{"e.v": A, "e": {"v": B}}], ["--vector-field", "e.v"], [A], [{"e": {"v": B}}]),
    # The forms of pgvector.
    ([{"v": "{1:0.5,3:2}/5"}], ["--vector-field", "v", "--using", "s"],
     [{"s": {"indices": [0, 2], "values": [0.5, 2]}}],
     [{}]),
    ([{"v": "10000001"}], ["--vector-field", "v"], [[1, 0, 0, 0, 0, 0, 0, 1]], [{}]),
])
def test_single_rows_and_nested_vectors(folder, content, words, vectors, payloads):
    found = imported(folder, "t.json", content, *words)
    assert ([each or {} for each in found[0]], *found[1:]) == (vectors, payloads, "")


@pytest.mark.parametrize(("name", "content", "payloads"), [
    ("p.json", '["an oak", "[\\"elm\\", {"]', [{"text": "an oak"}, {"text": '["elm", {'}]),
    ("p.json", "[7,\n-1]", [{"label": 7}, {"label": -1}]),
    ("p.txt", 'an "oak"\r\n\r\n', [{"text": 'an "oak"'}, {"text": ""}]),
    ("p.json", '{"name": {"0": "oak", "1": "elm"}}', NAMED),
    ("p.txt", "[Music]\n b", [{"text": "[Music]"}, {"text": " b"}]),
    ("p.json", '{"x": {"name": "oak"}, "y": {"name": "elm"}}',
     [{"key": "x", "name": "oak"}, {"key": "y", "name": "elm"}]),
    ("p.json", '{"name": ["oak", "elm"]}', NAMED),
    ("p.json", json.dumps({"data": NAMED}), NAMED),
])
@pytest.mark.parametrize(("vectors", "text"), [("v.json", json.dumps([A, B])), ("v.txt", "1 2\n3 -4.5\n")])
def test_payloads_that_are_not_objects(folder, name, content, payloads, vectors, text):
    pathlib.Path(folder, name).write_bytes(content.encode())
    assert imported(folder, vectors, text, "--payloads", name) == ([A, B], payloads, "")


@pytest.mark.parametrize(("name", "content", "words"), [
    ("glove.txt", "the 1 2\n, 3 -4.5\n", ["the", ","]),
    ("word2vec.txt", "2 2\n</s> 1.0 2.0 \r\n17 3e0 -4.5 \r\n", ["</s>", "17"]),
    ("wiki.vec", '2 2\n" 1 2\n. . . 3 -4.5', ['"', ". . ."]),
])
def test_words_with_their_vectors(folder, name, content, words):
    assert imported(folder, name, content) == ([A, B], [{"word": each} for each in words], "")


@pytest.mark.parametrize(("name", "content", "text"), [
    ("t.vec", "3 2\na 1 2\n", "its first line says 3"), ("t.vec", "a 1 2\nb 1\n", "line 2: expected a word and 2"),
    ("t.vec", "a 1 2\nb 1 2 3\n", "line 2: has more than 2"), ("t.json", "[[1, 2],\n{}]", "line 2: expected a value"),
    ("t.json", "[[1, 2], [3", "is cut off"), ("t.json", '{"v": [[1, 2], [3]]}', "row 2"),
    ("t.json", '{"data": [{"box": [1], "v": null}, {"box": [1], "v": [2]}]}', "--vector-field"),
    ("t.jsonl", '{"v": [[1, 2], [3, 4]]}', "--vector-field"),
    ("t.json", '[{"id": 1, "vector": [1, 2], "text": "hi"}]', "with --vector-field"),
])
def test_errors_name_their_place(folder, name, content, text):
    pathlib.Path(folder, name).write_text(content)
    grape(folder, "import", "db", "c", name, "--create", code=4, text=text)


def test_changed_numbers_give_warnings_and_ids_stay(folder):
    row = '{"id": "0cc175b9c0f1b6a831c399e269772661", "v": [1], "a": 0.30000000000000004, "b": 1234567890.123456789012}'
    warnings = imported(folder, "t.jsonl", row, "--vector-field", "v", "--id-field", "id")[2]
    assert '"b" has numbers that are rounded' in warnings
    point = grape(folder, "get", "db", "c", "0cc175b9c0f1b6a831c399e269772661").points()[0]
    assert (point["id"], point["payload"]["a"]) == ("0cc175b9c0f1b6a831c399e269772661", 0.1 + 0.2)


def test_a_matrix_of_pandas_may_be_transposed(folder):
    vectors, _, warnings = imported(folder, "t.json", {"0": {"0": 1, "1": 3}, "1": {"0": 2, "1": -4.5}},
                                    "--vector-field", "*")
    assert vectors == [A, B] and "an object for each column" in warnings

"""Tests tables on a terminal, and the commands facet, set-payload and delete."""

import json
import unicodedata

from cli_support import count, fill, grape, make, on_terminal, write_lines

OAK = '{"must": {"key": "word", "match": {"value": "oak"}}}'


def width(text):
    """Number of columns that the text takes on a terminal."""
    wide = sum(unicodedata.east_asian_width(c) in "WF" for c in text)
    return len(text) + wide - sum(unicodedata.combining(c) > 0 for c in text)


def words(folder, payloads):
    make(folder)
    grape(folder, "import", "db", "c", write_lines(
        folder, [{"id": i, "vector": [1, 1, i], "payload": p} for i, p in enumerate(payloads)]))


def results_are_a_table_with_a_column_for_each_field(folder):
    fill(folder)
    lines = on_terminal(folder, "search", "db", "c", "--vector", "[1, 0, 0]", "-k", 2)
    assert [line.split() for line in lines] == [["score", "id", "kind", "word"],
                                                ["0.0000", "1", '{"a":1}', "oak"],
                                                ["1.4142", "2", "elm"]], lines
    lines = on_terminal(folder, "scroll", "db", "c", "--payload", "word,kind.a")
    assert [line.split() for line in lines][:2] == [["id", "word", "kind.a"], ["1", "oak", "1"]], lines
    lines = on_terminal(folder, "scroll", "db", "c", "--payload", "none")
    assert lines[0] == "id" and len(lines) == 5, lines


def empty_texts_keep_their_place_in_a_list(folder):
    words(folder, [{"tags": ["", "a"]}])
    assert on_terminal(folder, "scroll", "db", "c")[1].endswith(" , a")


def tables_fit_the_terminal(folder):
    texts = ["short", "long " * 100, "\u6f22\u5b57" * 100, "e\u0301" * 200, "\U0001f333" * 100]
    words(folder, [{"word": f"w{i}", "text": text} for i, text in enumerate(texts)])
    for columns in (40, 80, 133):
        lines = on_terminal(folder, "scroll", "db", "c", columns=columns)
        assert len(lines) == 6
        assert columns - 1 <= max(map(width, lines)) <= columns, lines
        assert all("\u2026" in line for line in lines[2:]), lines
        assert all(f"w{i}" in line for i, line in enumerate(lines[1:])), lines


def fields_without_room_are_named(folder):
    words(folder, [{f"field{i}": i for i in range(20)}, {"field0": 1, "field7": 1, "field9": 1}])
    lines = on_terminal(folder, "scroll", "db", "c")
    shown = ["id", "field0", "field1", "field10", "field7", "field9"]
    assert lines[0].split() == shown and max(map(width, lines)) <= 80, lines
    lines = on_terminal(folder, "scroll", "db", "c", "--payload", "field9")
    assert lines[0].split() == ["id", "field9"]


def get_shows_whole_values_on_a_terminal(folder):
    text = "long " * 100 + "end"
    words(folder, [{"word": "a", "text": text, "id": 0}, {"word": ["b", "c\nd"], "id": 2, "n": [1, "x"]}])
    lines = on_terminal(folder, "get", "db", "c", 0, 1)
    assert lines == ["id    0", "text  " + text, "word  a", "",
                     "id    1", "id    2", 'n     [1,"x"]', "word  b, c d"], lines


def text_from_a_database_does_not_control_the_terminal(folder):
    make(folder)
    text = "\x1b[31m\u009b\u202e\u2028\x7fx"
    lines = [{"id": "a\x1b[2Jb\u009bc\nd", "vector": [1, 1, 1], "payload": {"x": text, text: 1}}]
    grape(folder, "import", "db", "c", write_lines(folder, lines))
    for command in (["scroll", "db", "c"], ["scroll", "db", "c", "--json"], ["facet", "db", "c", "x"],
                    ["get", "db", "c", lines[0]["id"]], ["request", "db", json.dumps(
                        {"scroll_points": {"collection_name": "c"}})]):
        shown = on_terminal(folder, *command, columns=200)
        assert not any(unicodedata.category(c) in ("Cc", "Cf", "Zl") for c in "".join(shown)), shown
        assert "\\u001b" in "".join(shown)
    assert grape(folder, "scroll", "db", "c").points()[0]["payload"] == {"x": text, text: 1}


def facet_counts_values(folder):
    words(folder, [{"kind": kind} for kind in ("tree", "tree", "shrub", 5)] + [{}])
    expected = [{"value": "tree", "count": 2}, {"value": 5, "count": 1}, {"value": "shrub", "count": 1}]
    found = grape(folder, "facet", "db", "c", "kind").points()
    assert found[0] == expected[0] and sorted(map(str, found)) == sorted(map(str, expected)), found
    assert grape(folder, "facet", "db", "c", "kind", "-k", 1).points() == expected[:1]
    assert grape(folder, "facet", "db", "c", "kind", "--where", "kind != tree").out.count("\n") == 2
    lines = on_terminal(folder, "facet", "db", "c", "kind")
    assert [line.split() for line in lines[:2]] == [["count", "kind"], ["2", "tree"]], lines
    assert "no values" in grape(folder, "facet", "db", "c", "other").err


def pairs_are_printed_from_all_pages(folder):
    grape(folder, "create", "db", "c", "--dim", 1, "--distance", "euclid")
    points = [{"id": i, "vector": [i // 2], "payload": {"n": i}} for i in range(1100)]
    grape(folder, "import", "db", "c", write_lines(folder, points))
    pairs = ["pairs", "db", "c"]
    expected = [{"a": i, "b": i + 1, "score": 0} for i in range(0, 1100, 2)]
    assert grape(folder, *pairs, "--threshold", 0).points() == expected
    assert grape(folder, *pairs, "-k", 1, "--where", "n = 7", "--other", "c").points() == [{"a": 7, "b": 6, "score": 0}]
    lines = on_terminal(folder, *pairs, "--threshold", 0, "--where", "n < 2")
    assert [line.split()[:2] for line in lines] == [["a", "b"], ["0", "1"]], lines
    assert "no pairs" in grape(folder, *pairs, "--threshold", -1).err


def set_payload_says_how_many_points_it_changed(folder):
    fill(folder)
    base = ["set-payload", "db", "c", '{"seen": true, "word": null}']
    assert grape(folder, *base, 1, "word/yew").out == "changed 2 points\n"
    assert grape(folder, "get", "db", "c", 1).points()[0]["payload"] == {"kind": {"a": 1}, "seen": True}
    assert grape(folder, *base, "--where", "word = elm", "--json").json() == {"changed": 1}
    assert grape(folder, *base, "--where", "word = elm").out == "changed 0 points\n"
    assert grape(folder, *base, "--all").out == "changed 4 points\n"
    grape(folder, *base, 1, 99, code=3, text="99")
    grape(folder, *base, code=2, text="ID, --where, --filter or --all: exactly one is required")
    grape(folder, *base, "--filter", "{}", code=2, text="use --all")
    for bad in ("[]", "{", "word=oak"):
        grape(folder, "set-payload", "db", "c", bad, 1, code=4, text="PAYLOAD: expected a JSON object")


def delete_removes_points_or_the_collection(folder):
    fill(folder)
    assert grape(folder, "delete", "db", "c", 1, 99).out == "deleted 1 point\n"
    assert grape(folder, "delete", "db", "c", "word/yew", "--json").json() == {"deleted": 1}
    assert count(folder) == 2
    grape(folder, "delete", "db", "c", code=2, text="ID, --where, --filter or --all")
    grape(folder, "delete", "db", "c", 1, "--where", "a = 1", code=2, text="exactly one")
    grape(folder, "delete", "db", "c", 1, "--collection", code=2, text="--collection deletes")
    gone = grape(folder, "delete", "db", "c", "--collection", "--json")
    assert gone.json() == {"deleted_collection": "c"}
    grape(folder, "delete", "db", "c", "--collection", code=3, text="no collection 'c'")


def empty_lists_beside_real_conditions_are_accepted(folder):
    words(folder, [{"n": 1}, {"n": -1e300}, {"n": "a"}, {}])
    some, none = {"has_id": [0, 1, 2]}, {"conditions": [], "min_count": 1}
    for number, (given, points) in enumerate([
            ({"must": [some], "should": [], "must_not": []}, 3),
            ({"must": some, "must_not": {"has_id": []}}, 3),
            ({"must": {"nested": {"key": "n", "filter": {"must": "a = 1", "should": []}}}}, 0),
            ({"must": some, "min_should": none}, 0)]):
        option = ["--filter", json.dumps(given)]
        assert grape(folder, "count", "db", "c", *option).out == f"{points}\n", given
        result = grape(folder, "set-payload", "db", "c", json.dumps({"seen": number}), *option, "--json").json()
        assert result == {"changed": points}, given


def missing_values_that_select_more_points_are_refused(folder):
    fill(folder)
    some, unbounded = {"has_id": [1]}, {"key": "n", "range": {"lt": None}}
    for given in ({"should": []}, {"must": None}, {"should": [some, {}]}, {"must_not": {"has_id": []}}):
        grape(folder, "delete", "db", "c", "--filter", json.dumps(given), code=2, text="use --all")
    for given in ({"must": unbounded}, {"must": [some, unbounded], "should": []}, {"must_not": {"must_not": unbounded}},
                  {"must": {"key": "n", "values_count": {}}}, {"must": [some, {"has_id": None}]},
                  {"must": [some, {"should": []}]}, {"must_not": unbounded},
                  {"must": {"nested": {"key": "n", "filter": {"should": []}}}}):
        grape(folder, "delete", "db", "c", "--filter", json.dumps(given), code=4)
    assert count(folder) == 4


def deleting_all_points_requires_an_option(folder):
    fill(folder)
    for filter_text in ("{}", '{"must": []}', '{"should": {"must": [{}], "must_not": null}}'):
        grape(folder, "delete", "db", "c", "--filter", filter_text, code=2, text="use --all")
    grape(folder, "delete", "db", "c", "--filter", OAK, "--all", code=2, text="exactly one")
    assert count(folder) == 4
    assert grape(folder, "delete", "db", "c", "--filter", OAK).out == "deleted 1 point\n"
    assert grape(folder, "delete", "db", "c", "--all").out == "deleted 3 points\n"
    assert count(folder) == 0

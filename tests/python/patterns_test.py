"""Tests filters with wildcards and without regard to case, against regular expressions."""

import random
import re

import grapedb
import pytest
from collection_test import fails, ids
from grapedb import Field

LETTERS = "aAbéÉσΣς日*?\\\n"


def as_expression(pattern):
    parts = re.findall(r"\\.|.", pattern, re.DOTALL)
    return "".join({"*": ".*", "?": "."}.get(each) or re.escape(each[-1]) for each in parts)


def some_check(rng):
    """Returns a `match`, and the function that tests a string."""
    text = "".join(rng.choices(LETTERS, k=rng.randrange(3)))
    pattern = "".join(rng.choices([*"aAbÉσ**??", "\\*", "\\?", "\\\\"], k=rng.randrange(4)))
    folded = text.casefold()
    return rng.choice([
        ({"value": text, "ignore_case": True}, lambda each: each.casefold() == folded),
        ({"any": [text, "B"], "ignore_case": True}, lambda each: each.casefold() in (folded, "b")),
        ({"prefix": text, "ignore_case": True}, lambda each: each.casefold().startswith(folded)),
        ({"substring": text, "ignore_case": True}, lambda each: folded in each.casefold()),
        ({"value": text, "ignore_case": False}, lambda each: each == text),
        *[({"wildcard": pattern}, lambda each: re.fullmatch(as_expression(pattern), each, re.DOTALL)),
          ({"wildcard": pattern, "ignore_case": True},
           lambda each: re.fullmatch(as_expression(pattern.casefold()), each.casefold(), re.DOTALL))] * 2])


@pytest.mark.parametrize("index", [None, "keyword", "text", "integer"])
def test_all_forms_of_an_index_agree_with_regular_expressions(index):
    rng, model = random.Random(str(index)), {}

    def write(collection, count):
        def value():
            return "".join(rng.choices(LETTERS, k=rng.randrange(4)))
        changed = {rng.randrange(400): rng.choice([value(), value(), [value(), 7, value()], 7, None])
                   for _ in range(count)}
        # Only a large collection gets files.
        collection.upsert(list(changed), [[1.0] * 1024] * len(changed), [{"v": each} for each in changed.values()])
        model.update(changed)

    def compare(collection):
        for _ in range(80):
            match, holds = some_check(rng)
            expected = {point for point, value in model.items() for each in (value if type(value) is list else [value])
                        if isinstance(each, str) and holds(each)}
            clause = rng.choice(["must", "must_not"])
            found = set(ids(collection.scroll(filter={clause: {"key": "v", "match": match}})))
            assert found == (expected if clause == "must" else model.keys() - expected), match

    with grapedb.open("db") as db:
        stored = db.create_collection("c", 1024)
        if index:
            stored.create_index("v", index)
        write(stored, 900)
        stored.optimize()
        write(stored, 60)
        compare(stored)
        with db.transaction() as transaction:
            write(transaction.collection("c"), 60)
            compare(transaction.collection("c"))


@pytest.fixture(name="files")
def some_files():
    files = grapedb.open(":memory:").create_collection("files", 1)
    names = ["Straße.PDF", "cafe\u0301.md", "İZMİR", "{6F9619FF-8B86-D011-B42D-00C04FC964FF}"]
    files.upsert(range(4), [[1]] * 4, [{"name": each} for each in names])
    return files


@pytest.mark.parametrize(("condition", "point"), [
    (Field("name").wildcard("*.pdf", ignore_case=True), 0), (Field("name").prefix("STRASSE", ignore_case=True), 0),
    (Field("name").substring("FÉ.", ignore_case=True), 1), (Field("name").isin(["izmir"], ignore_case=True), 2),
    (Field("name").wildcard("İZM?R".lower(), ignore_case=True), 2),
    ("name matches '*.md'", 1), ("name not matches '*.*' and name not matches '{*'", 2),
    ("name = izmir IGNORING CASE", 2),
    ("name in ('6f9619ff8b86d011b42d00c04fc964ff', oak) ignoring case", 3), ("name contains SS ignoring case", 0),
    ("name starts with caf ignoring case and name != oak ignoring case", 1), ("name contains strase with typos", 0),
])
def test_cases_and_the_text_form(files, condition, point):
    assert ids(files.scroll(filter=condition)) == [point]


@pytest.mark.parametrize(("match", "text"), [
    ({"wildcard": "a\\"}, "backslash"), ({"wildcard": "*" * 256}, "maximum 255"), ({"ignore_case": True}, "required"),
    ({"value": 1, "ignore_case": True}, "string"), ({"any": ["a", 1], "ignore_case": True}, "any[1]"),
    ({"text": "a", "ignore_case": True}, "use substring"), ({"except": ["a"], "ignore_case": True}, "must_not"),
    ({"phrase": "a", "typos": True}, "only with text"), ({"text": "a" * 1001, "typos": True}, "maximum 1000"),
    ({"value": "a", "ignore_case": "yes"}, "ignore_case"),
])
def test_options_are_honoured_or_refused(files, match, text):
    fails(grapedb.Error, lambda: files.count({"must": {"key": "name", "match": match}}), "match", text)


def test_patterns_that_make_backtracking_endless(files):
    files.upsert([9], [[1]], [{"name": "a" * 2_000_000}])
    name, long = Field("name"), "a" * 1_000_000 + "b"
    for condition in (name.wildcard("*a" * 120 + "b"), name.wildcard("*" + "a?" * 120 + "b*", ignore_case=True),
                      name.substring(long), name.substring(long, ignore_case=True), name.text_any(long)):
        assert files.count(condition) == 0
    assert files.count(name.wildcard("*a" * 120)) == files.count(name.substring(long[:-1])) == 1


def test_a_tenant_must_be_named_exactly(files):
    files.create_index("name", "keyword", settings={"is_tenant": True})
    files.update(strict_mode_config={"enabled": True, "require_tenant_filter": True})
    assert files.count(Field("name") == "İZMİR") == 1
    for condition in (Field("name").wildcard("*"), "name = izmir ignoring case"):
        fails(grapedb.Error, lambda each=condition: files.count(each), "tenant")


def test_strict_mode_has_the_limits_of_exact_checks(files):
    files.create_index("name", "keyword")
    files.update(strict_mode_config={"enabled": True, "condition_max_size": 2, "unindexed_filtering_retrieve": False})
    name = Field("name")
    assert files.count(name.isin(["izmir", "b"], ignore_case=True)) == 1
    for condition in (name.isin(["a", "b", "c"], ignore_case=True), name.substring("a", ignore_case=True),
                      name.prefix("a", ignore_case=True), name.wildcard("*a")):
        fails(grapedb.LimitError, lambda each=condition: files.count(each), "strict mode")

"""Compares matches, ranges, orders, facets and groups with Python's own numbers, dates and UUIDs.

GRAPE_SEED repeats a run.
"""

import collections
import datetime
import email.utils
import operator
import os
import random
import tempfile
import uuid

import grapedb
import numpy as np
from collection_test import fails
from grapedb import Field

SEED = int(os.environ.get("GRAPE_SEED", random.SystemRandom().randrange(1 << 32)))
INDEXES = ["none", "keyword", "integer", "float", "bool", "datetime", "uuid", "geo", "text"]
BOUNDS = {"lt": operator.lt, "lte": operator.le, "gt": operator.gt, "gte": operator.ge}
DIM = 4096  # a smaller collection would have no files
EDGES = [0, 2020, 2**53, -2**53, 1_790_000_000_000_000_000, 2**63, -2**63 + 2, 2**64 - 3]

# `meaning` is equal for equal values of one kind, however `written` spells them.
Value = collections.namedtuple("Value", "kind meaning written time_us", defaults=[None])


def some_number(rng):
    number = rng.choice(EDGES) + rng.randint(-2, 2)
    number = rng.choice([number, number, number, float(number), number + 0.5])
    return Value("number", number, number)


def some_date(rng):
    seconds = 1_709_294_400 + 60 * rng.randint(-3, 3)
    zone = datetime.timezone(datetime.timedelta(minutes=rng.choice([0, 60, -210, 840])))
    time = datetime.datetime.fromtimestamp(seconds, zone)
    short = time.isoformat(timespec="minutes")
    text = rng.choice([str(time), short, short.replace("+00:00", "Z"), short + "[Some/Place]",
                       email.utils.format_datetime(time), time.strftime("%Y%m%dT%H%M%S%z"),
                       time.strftime("%Y-%m-%d %H:%M:%S %z ABC")])
    return Value("text", text, text, seconds * 1_000_000)


def some_uuid(rng):
    usual = str(uuid.uuid5(uuid.NAMESPACE_DNS, str(rng.randrange(8))))
    digits = rng.choice([usual, usual.upper(), usual.title()])
    return Value("text", usual, rng.choice([digits, digits.replace("-", ""), f"{{{digits}}}", f"urn:uuid:{digits}"]))


def some_value(rng):
    plain = rng.choice([Value("bool", True, True), Value("text", "2020", "2020"), Value("text", "g" * 32, "g" * 32)])
    return rng.choice([some_number(rng), some_number(rng), some_date(rng), some_uuid(rng), plain])


def is_scalar(value):
    return value.kind != "number" or (value.meaning % 1 == 0 and -2**63 <= value.meaning < 2**64)


def number_of(value):
    return value.meaning if value.kind == "number" else None


def matched_as(value):
    """Unlike facets and groups, matches treat the spellings of a time alike."""
    return value[:2] if value.time_us is None else ("time", value.time_us)


def some_condition(rng):
    """Returns a function that builds the filter for a field, and one that tests a value."""
    if rng.random() < 0.4:
        make, key = rng.choice([(some_number, number_of), (some_date, operator.attrgetter("time_us"))])
        bounds = {name: make(rng) for name in rng.sample(list(BOUNDS), rng.randint(1, 3))}
        return (lambda field: field.range(**{name: each.written for name, each in bounds.items()}),
                lambda value: key(value) is not None
                and all(BOUNDS[name](key(value), key(each)) for name, each in bounds.items()))
    one, *others = (some_value(rng) for _ in range(8))
    others = [each for each in others if is_scalar(each) and each.kind != "bool" and each.meaning != -2**63]
    written, meant = [each.written for each in others], [matched_as(each) for each in others]
    prefix = some_uuid(rng).written[:10]
    return rng.choice([
        (lambda field: field == one.written, lambda value: matched_as(value) == matched_as(one)),
        (lambda field: field.isin(written), lambda value: matched_as(value) in meant),
        (lambda field: field.notin(written), lambda value: matched_as(value) not in meant),
        (lambda field: field.prefix(prefix), lambda value: value.kind == "text" and value.written.startswith(prefix))])


def check_filters(rng, collection, points):
    for _ in range(40):
        build, holds = some_condition(rng)
        expected = sorted(name for name, values in points.items() if any(map(holds, values)))
        for index in INDEXES:
            condition = build(Field(index))
            assert [each.id for each in collection.scroll(condition, payload=False)] == expected, (SEED, condition)
            assert collection.count(~condition) == len(points) - len(expected), (SEED, condition)


def check_orders(rng, collection, points):
    keys = {"float": number_of, "integer": lambda value: number_of(value) if is_scalar(value) else None,
            "datetime": operator.attrgetter("time_us")}
    for index, key in [*keys.items()] * 6:
        start = some_date(rng) if index == "datetime" else some_number(rng)
        sign = rng.choice([1, -1])
        first = sign * (start.time_us or start.meaning)
        entries = {(sign * key(each), name)
                   for name, values in points.items() for each in values if key(each) is not None}
        found = collection.scroll_by(index, 1000, descending=sign < 0, start=start.written, payload=False)
        expected = sorted(each for each in entries if each[0] >= first)
        assert [(sign * each.order_value, each.id) for each in found] == expected, (SEED, index, start)


def check_facets_and_groups(_, collection, points):
    members, spellings = collections.defaultdict(set), collections.defaultdict(set)
    for name, values in points.items():
        for each in filter(is_scalar, values):
            members[each[:2]].add(name)
            spellings[each[:2]].add(each.written)
    ranked = sorted(members, key=lambda key: (-len(members[key]), key))
    groups = {key[1]: names for key, names in members.items() if key[0] != "bool"}
    meanings = {each: key[1] for key in ranked if key[0] == "text" for each in spellings[key]}
    for index in INDEXES:
        expected = [(key[1] if index == "uuid" or len(spellings[key]) > 1 else min(spellings[key]), len(members[key]))
                    for key in ranked]
        assert [tuple(each) for each in collection.facet(index, 1000)] == expected, (SEED, index)
        found = collection.search_groups([1] * DIM, index, 300, size=100, payload=False)
        assert len(found) == len(groups), (SEED, index)
        assert {meanings.get(each.value, each.value): {hit.id for hit in each.hits} for each in found} == groups, SEED


def check_in_memory_and_in_files(check):
    """Each point has the same values in one field for each type of index."""
    rng, points = random.Random(SEED), {}
    with tempfile.TemporaryDirectory() as folder, grapedb.open(folder + "/db") as db:
        collection = db.create_collection("values", dim=DIM, distance="dot")
        for index in INDEXES[1:]:
            collection.create_index(index, index)
        for step in (db.flush, db.optimize):
            new = {name: [some_value(rng) for _ in range(rng.choice([0, 1, 1, 4]))]
                   for name in rng.sample(range(100), 70)}
            lists = [[each.written for each in values] for values in new.values()]
            collection.upsert(list(new), [[name] * DIM for name in new],
                              [dict.fromkeys(INDEXES, each[0] if len(each) == 1 else each) for each in lists])
            points.update(new)
            check(rng, collection, points)
            step()
            check(rng, collection, points)
        report = db.request({"verify": {}})
        assert report["problems"] == [] and report["files"] > 0, (SEED, report)


def test_filters():
    check_in_memory_and_in_files(check_filters)


def test_orders():
    check_in_memory_and_in_files(check_orders)


def test_facets_and_groups():
    check_in_memory_and_in_files(check_facets_and_groups)


def test_hashes_keep_their_text():
    digest = "9E107D9D372BB6826BD81D3542A419D6"
    with grapedb.open(":memory:") as db:
        files = db.create_collection("files", dim=1)
        files.create_index("md5", "keyword")
        files.upsert([1], [[1]], [{"md5": digest}])
        assert files.facet("md5")[0].value == files.search_groups([1], "md5")[0].value == digest
        assert files.count(Field("md5") == uuid.UUID(digest)) == 1


def test_fractions_of_numpy_can_be_compared():
    with grapedb.open(":memory:") as db:
        prices = db.create_collection("prices", dim=1)
        prices.upsert([1], [[1]], [{"price": np.float32(0.1)}])
        assert prices.count(Field("price") == np.float32(0.1)) == 1


def test_lists_refuse_numbers_that_are_not_64_bit_integers():
    with grapedb.open(":memory:") as db:
        numbers = db.create_collection("numbers", dim=1)
        for wrong in (1.5, 2**64, -2**63 - 1):
            fails(grapedb.InvalidError, lambda one=wrong: numbers.count(Field("n").isin([one])), "64-bit integer")


def test_indexes_change_no_result_of_nested_filters_and_lists_of_matches():
    choices = random.Random(5)
    values = [1, 2, 2.0, 3.5, "a", "1", True, None, [1, "a"], {"n": 1}]

    def element():
        return choices.choice([{key: choices.choice(values) for key in choices.sample("nm", choices.randrange(3))}] * 5
                              + [1, [{"n": 1}]])

    def check(key):
        return {"key": key, **choices.choice([{"match": {"value": choices.choice([1, 2, "a", True])}}] * 4 + [
            {"match": {"any": [2, "a"]}}, {"match": {"except": [1]}}, {"range": {"gt": 1}},
            {"values_count": {"lt": 1}}])}

    def some_filter():
        inner = {choices.choice(["must", "must", "should", "must_not"]): [check("n"), check(choices.choice("nm"))]}
        conditions = [{"nested": {"key": choices.choice(["a", "a[]"]), "filter": inner}}, {"has_vector": "v"},
                      *(check("a[].n") for _ in range(3))]
        return {choices.choice(["must", "should", "must_not"]): choices.sample(conditions, choices.randrange(1, 5))}

    payloads = [{"a": choices.choice([[element(), element()], [element()], element()])} for _ in range(300)]
    filters = [some_filter() for _ in range(300)]
    with grapedb.open(":memory:", background=False) as db:
        points = db.create_collection("c", vectors={"v": {"dim": 1}})
        points.upsert(range(300), {"v": [[1]] * 300}, payloads)
        points.delete_vectors(range(0, 300, 3), ["v"])
        expected = [[point.id for point in points.scroll(each)] for each in filters]
        assert sum(0 < len(ids) < 300 for ids in expected) > 200
        for kind in ("integer", "keyword", "bool", "float"):
            points.create_index("a[].n", kind)
            for each, ids in zip(filters, expected, strict=True):
                assert [point.id for point in points.scroll(each)] == ids, (kind, each)
        nested = {"must": {"nested": {"key": "a", "filter": {"must": {"key": "n", "range": {"gt": 3}}}}}}
        assert points.explain(nested, using="v")["matches_max"] < 300

"""Tests `facet_numbers` against exact arithmetic."""

import collections
import datetime
import math
import os
import random
from fractions import Fraction

import grapedb
import pytest

COUNT = 400
NUMBERS = {"small": lambda dice: dice.randrange(-50, 50), "decimal": lambda dice: dice.randrange(-300, 300) / 10,
           "huge": lambda dice: dice.choice([1, -1]) * (2**62 - dice.randrange(3)) + dice.randrange(2**54)}


def value_of(dice, kind):
    one, other = NUMBERS[kind](dice), NUMBERS[kind](dice)
    return dice.choice([one] * 9 + [None, [], [one], [one, one, other], [one, "7", True, [other]], "7", {"n": one}])


def numbers_in(value):
    return [each for each in (value if isinstance(value, list) else [value]) if type(each) in (int, float)]


@pytest.mark.parametrize("index", [None, "integer", "float", "keyword"])
@pytest.mark.parametrize(("kind", "interval"), [("small", "7"), ("decimal", "0.1"), ("decimal", "0.3"), ("huge", None)])
def test_numbers_are_those_of_the_payloads(folder, kind, interval, index):
    dice, values = random.Random(os.environ["GRAPE_SEED"]), {}
    with grapedb.open(f"{folder}/db", background=False) as db:
        points = db.create_collection("c", dim=1)
        for ids in (range(COUNT), dice.sample(range(COUNT), 50)):
            values |= {i: value_of(dice, kind) for i in ids}
            points.upsert(ids, [[1]] * len(ids), [{"n": values[i], "odd": i % 2} for i in ids])
            if index and len(ids) == COUNT:
                points.create_index("n", index)
                db.flush()
        found = points.facet_numbers("n", interval and float(interval), filter=grapedb.Field("odd") == 1)
    wanted = [each for i, value in values.items() if i % 2 for each in numbers_in(value)]
    assert found[:3] == (len(wanted), min(wanted), max(wanted))
    total = sum(map(Fraction, wanted))
    is_exact = kind != "decimal" and -2**63 <= total < 2**64
    assert found.sum == (total if is_exact else pytest.approx(float(total), rel=1e-15, abs=1e-20))
    step = Fraction(interval or 1)
    starts = collections.Counter(float(math.floor(Fraction(str(each)) / step) * step) for each in wanted)
    assert found.buckets == (sorted(starts.items()) if interval else [])


@pytest.fixture
def holding():
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1)

        def hold(*values):
            points.upsert(range(len(values)), [[1]] * len(values), [{"n": each} for each in values])
            return points

        yield hold


def test_sums_are_exact_or_missing(holding):
    for values in ([2**63, 2**62 + 1, 0], [-2**63, 5, 2**53 + 1], [2**64 - 1, -2, 1], [-2**53, -1, -2]):
        assert holding(*values).facet_numbers("n").sum == sum(values)
    assert holding(1e30, 1, -1e30).facet_numbers("n").sum == 1
    assert holding(1e308, 1e308, 1).facet_numbers("n") == (3, 1, 1e308, None, [])
    assert holding("1", None, True).facet_numbers("n", 1) == (0, None, None, 0, [])


def test_dates_are_counted_by_day(holding):
    points, day = holding("1969-12-31T23:00:00Z", "1970-01-02", "1970-01-03T00:30:00+01:00", 5), 86_400 * 10**6
    days = [(-day, 1), (day, 2)]
    assert points.facet_numbers("n", datetime.timedelta(days=1)).buckets == days
    assert points.facet_numbers("n").values == 1
    points.create_index("n", "datetime")
    assert points.facet_numbers("n", day).buckets == days


def test_an_unsuitable_interval_is_refused(holding):
    points = holding(list(range(10_001)), 1e308)
    for interval, error in [(0, "than 0"), (-1, "than 0"), (1, "10000 buckets"), (1e-300, "buckets|suit")]:
        with pytest.raises((grapedb.InvalidError, grapedb.LimitError), match=f"interval: .*({error})"):
            points.facet_numbers("n", interval)


def test_strict_mode_and_transactions_know_the_request():
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1)
        points.update(strict_mode_config={"enabled": True, "unindexed_filtering_retrieve": False})
        with pytest.raises(grapedb.LimitError, match="index of 'n'"):
            points.facet_numbers("n")
        points.create_index("n", "float")
        with pytest.raises(grapedb.ConflictError), db.transaction() as transaction:
            own = transaction.collection("c")
            own.upsert([1], [[1]], [{"n": 2}])
            assert own.facet_numbers("n").sum == 2
            points.upsert([2], [[1]], [{"n": 3}])

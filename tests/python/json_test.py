"""The extension module prints requests as the module json does."""

import collections
import enum
import json
import os
import random

import numpy as np
import pytest
from grapedb import _native


class Colour(enum.IntEnum):
    RED = 1


def dumps(value):
    return json.dumps(value, default=sorted, ensure_ascii=False, allow_nan=False, separators=(",", ":")).encode()


def random_text(rng):
    letters = rng.choice(["abc ", "a" * 200 + '"', "".join(map(chr, range(128))), "aä€😀\\\n\u2028\x7f"])
    return "".join(rng.choices(letters, k=rng.choice([0, 1, 5, 63, 64, 65, 300])))


def random_value(rng, depth):
    makers = [lambda: random_text(rng), lambda: rng.randrange(-2**63, 2**63) >> rng.randrange(64),
              lambda: rng.uniform(-1, 1) * 10.0 ** rng.randrange(-320, 300), lambda: np.float64(rng.randrange(100)),
              lambda: rng.choice([None, True, False, -0.0, 2**63 - 1, -2**63]), lambda: {rng.random(), 7}]
    if depth:
        items = (random_value(rng, depth - 1) for _ in range(rng.randrange(5)))
        makers = [*makers, lambda: list(items), lambda: tuple(items),
                  lambda: {random_text(rng): each for each in items}]
    return rng.choice(makers)()


def test_usual_values_are_printed_alike():
    rng = random.Random(os.environ["GRAPE_SEED"])
    for _ in range(3000):
        value = [random_value(rng, 4)]
        assert _native.plain_json(value, sorted) == dumps(value)


@pytest.mark.parametrize("value", [2**63, float("nan"), float("inf"), "\ud800", {1: 2}, Colour.RED, np.str_("a"),
                                   collections.OrderedDict(a=1)], ids=ascii)
def test_rare_values_are_left_to_the_module_json(value):
    assert _native.plain_json({"key": [value]}, sorted) is None


def test_cycles_and_changing_containers_are_survived():
    cycle = []
    cycle.append(cycle)
    assert _native.plain_json(cycle, sorted) is None
    changing = {"a": [object(), "b"], "c": 1}
    assert _native.plain_json(changing, lambda _: changing.clear()) is None
    with pytest.raises(TypeError, match="not iterable"):
        _native.plain_json([object()], sorted)

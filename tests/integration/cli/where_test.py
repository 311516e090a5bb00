"""Tests the language of --where.

Compares random expressions with an evaluator in Python, on points with random payloads. GRAPE_SEED repeats a run.
"""

import os
import random
import re

from cli_support import grape, make, on_terminal, write_lines

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))
VALUES = [None, [], True, False, 0, 1, -7, 2.0, 2.5, 1e300, 2**53 + 1, 2**53 + 2, "", "oak", "Oak tree",
          "it's", 'a "b"', "2024-02-29", "\u00fc\U0001f333", [1, "oak"], [None, 2], [[1]], {"b": 1}]
MISSING = object()


def same(value, wanted):
    if isinstance(value, bool) or isinstance(wanted, bool):
        return value is wanted
    return type(value) in (int, float, str) and value == wanted


def numbers(value):
    return isinstance(value, (int, float)) and not isinstance(value, bool)


def elements(value):
    if value is MISSING:
        return []
    return value if isinstance(value, list) else [value]


def quoted(text, random_):
    mark = random_.choice("'\"")
    return mark + text.replace(mark, mark * 2) + mark


def literal(value, random_):
    if isinstance(value, bool):
        return random_.choice([str(value), str(value).lower()])
    if isinstance(value, str):
        return value if value == "oak" and random_.random() < 0.5 else quoted(value, random_)
    return repr(value)


def comparison(random_):
    """Returns an operator with its value, and what it means for the value of a field."""
    scalars = [v for v in VALUES if type(v) in (bool, int, float, str)]
    value = random_.choice(scalars)
    text = literal(value, random_)
    some = random_.choices(scalars, k=random_.randrange(1, 4))
    number = random_.choice([v for v in scalars if numbers(v)])
    part = random_.choice(["oak", "O", "tree", "'", "\u00fc"])
    listed = ", ".join(literal(v, random_) for v in some)

    def any_number(test):
        return lambda field: any(numbers(v) and test(float(v), float(number)) for v in elements(field))

    def any_text(test):
        return lambda field: any(isinstance(v, str) and test(v) for v in elements(field))

    def has_word(value):
        return part.lower() in re.findall(r"\w+", value.lower())

    def equal(field):
        return any(same(v, value) for v in elements(field))

    def listed_in(field):
        return any(same(v, each) for v in elements(field) for each in some)
    return random_.choice([
        (f"{random_.choice(['=', '=='])} {text}", equal),
        (f"{random_.choice(['!=', '<>'])}{text}", lambda field: not equal(field)),
        (f"< {number!r}", any_number(lambda a, b: a < b)),
        (f"<= {number!r}", any_number(lambda a, b: a <= b)),
        (f">{number!r}", any_number(lambda a, b: a > b)),
        (f">= {number!r}", any_number(lambda a, b: a >= b)),
        (f"in ({listed})", listed_in),
        (f"NOT IN ({listed})", lambda field: not listed_in(field)),
        (f"contains {quoted(part, random_)}", any_text(has_word)),
        (f"not contains {quoted(part, random_)}",
         lambda field: not any_text(has_word)(field)),
        (f"starts with {quoted(part, random_)}", any_text(lambda v: v.startswith(part))),
        ("is null", lambda field: field is None or isinstance(field, list) and None in field),
        ("is not null",
         lambda field: not (field is None or isinstance(field, list) and None in field)),
        ("is empty", lambda field: field is MISSING or field is None or field == []),
        ("is not empty", lambda field: not (field is MISSING or field is None or field == [])),
    ])


def expression(random_, depth):
    """Returns a random expression and the function that evaluates it for a payload."""
    kind = random_.choice(["field", "and", "or", "not", "parentheses"]) if depth > 0 else "field"
    if kind == "field":
        text, test = comparison(random_)
        path, keys = random_.choice([("a", ["a"]), ("n.x", ["n", "x"]), ('"b c"', ["b c"])])

        def at_path(payload):
            for key in keys:
                payload = payload.get(key, MISSING) if isinstance(payload, dict) else MISSING
            return payload
        return f"{path} {text}", lambda payload: test(at_path(payload))
    left, left_test = expression(random_, depth - 1)
    if kind == "not":
        return f"not ({left})", lambda payload: not left_test(payload)
    if kind == "parentheses":
        return f"( {left})", left_test
    right, right_test = expression(random_, depth - 1)
    if kind == "and":
        return f"({left}) and ({right})", lambda payload: left_test(payload) and right_test(payload)
    return f"({left}) OR ({right})", lambda payload: left_test(payload) or right_test(payload)


def random_payload(random_):
    payload = {key: random_.choice(VALUES) for key in ("a", "b c") if random_.random() < 0.8}
    if random_.random() < 0.8:
        payload["n"] = {"x": random_.choice(VALUES)}
    return payload


def random_expressions_choose_the_right_points(folder):
    print(f"seed {SEED}")
    random_ = random.Random(SEED)
    make(folder)
    payloads = [random_payload(random_) for _ in range(300)]
    grape(folder, "import", "db", "c", write_lines(
        folder, [{"id": i, "vector": [1, 2, 3], "payload": p} for i, p in enumerate(payloads)]))
    for _ in range(150):
        text, test = expression(random_, random_.randrange(4))
        found = grape(folder, "scroll", "db", "c", "--all", "--payload", "none", "--where", text)
        wanted = [i for i, payload in enumerate(payloads) if test(payload)]
        got = [p["id"] for p in found.points()]
        wrong = sorted(set(got) ^ set(wanted))[:3]
        assert got == wanted, f"{text}\nwrong: {[(i, payloads[i]) for i in wrong]}"


def fill(folder):
    make(folder)
    payloads = [{"kind": "tree", "height": 20}, {"kind": "tree", "height": 3}, {"kind": "shrub"},
                {"born": "2024-03-01", "parts": [{"name": "leaf"}, {"name": "root"}]}]
    grape(folder, "import", "db", "c", write_lines(
        folder, [{"id": i, "vector": [1, 2, i], "payload": p} for i, p in enumerate(payloads)]))


def operators_have_the_usual_precedence(folder):
    fill(folder)
    for text, wanted in (("kind = shrub or kind = tree and height > 5", [0, 2]),
                         ("(kind = shrub or kind = tree) and height > 5", [0]),
                         ("not kind = tree and height is empty", [2, 3]),
                         ("born >= '2024-02-29' and born < '2024-03-02 12:00'", [3]),
                         ("parts[].name = root", [3]), ("parts[1].name=root", [3]),
                         ("parts[0].name = root", [])):
        found = grape(folder, "scroll", "db", "c", "--where", text).points()
        assert [p["id"] for p in found] == wanted, text


def errors_point_at_the_position(folder):
    fill(folder)
    for text, error in (
            ("", "character 1: expected the name of a payload field, got the end"),
            ("kind", "character 5: expected an operator: =, !=, "),
            ("kind = ", "character 8: expected a value, got the end"),
            ("kind = a/b.md", "character 9: expected 'and', 'or' or the end, got '/'; write text with"),
            ("kind = my notes", "got 'notes'; write text with spaces or symbols in quotes"),
            ("kind = it's", "got '''; write text with spaces or symbols in quotes"),
            ("kind in (a/b, c)", "got '/'; write text with spaces or symbols in quotes"),
            ("kind = tree adn height > 5", "character 13: expected 'and', 'or' or the end, got 'adn'"),
            ("\u00fc\u00fc = 'tree", "character 6: the closing ' is missing"),
            ("kind = null", "character 8: null has no value; use `is null`"),
            ("kind in (tree, shrub", "character 21: expected ',' or ')', got the end"),
            ("(kind = tree", "character 13: expected 'and', 'or' or ')', got the end"),
            ("kind > tree", "character 8: expected a number, or a date such as"),
            ("kind contains 5", "character 15: expected text"),
            ("kind = 007", "character 8: '007' is not a number; write text in quotes"),
            ("kind is nul", "character 9: expected 'null' or 'empty', got 'nul'"),
            ("a..b = 1", "character 3: expected the name of a payload field, got"),
            ("a[x] = 1", "character 2: expected [] or an index"),
            ("(" * 100000, "more than 14 nested parentheses")):
        grape(folder, "count", "db", "c", "--where", text, code=4, text=f"--where: {error}"
              if error.startswith("character") else error)
    deep = "(" * 13 + "a = 1 or b = 2 and c = 3" + " or a = 1 and b = 2)" * 13
    assert grape(folder, "count", "db", "c", "--where", deep).out == "0\n"


def any_text_is_read_or_refused(folder):
    """Random tokens never crash the program or cause an internal error."""
    fill(folder)
    random_ = random.Random(SEED)
    tokens = ["kind", "height", "and", "or", "not", "(", ")", "=", "!=", "<", ">=", "in", "is", "null",
              "empty", "contains", "starts", "with", "5", "-", "'x'", '"', "[", "]", ".", ",", "\u00fc", "\\"]
    for _ in range(150):
        text = random_.choice(["", " "]).join(random_.choices(tokens, k=random_.randrange(1, 9)))
        done = grape(folder, "count", "db", "c", "--where", text, code=None)
        assert done.code in (0, 4), (text, done.err)


def unknown_fields_are_pointed_out(folder):
    fill(folder)
    hint = "the first 100 points have no field 'hieght'; did you mean height?"
    done = grape(folder, "count", "db", "c", "--where", "hieght > 5")
    assert (done.out, done.err) == ("0\n", hint + "\n")
    for words in (["scroll", "db", "c"], ["search", "db", "c", "--id", 1], ["facet", "db", "c", "kind"],
                  ["delete", "db", "c"], ["set-payload", "db", "c", "{}"]):
        assert hint in grape(folder, *words, "--where", "hieght > 5").err, words
    assert hint in grape(folder, "facet", "db", "c", "hieght").err
    assert grape(folder, "count", "db", "c", "--where", "height > 500").err == ""
    grape(folder, "count", "db", "c", "--where", "id = 1",
          text="no field 'id'; `grape get` shows points by their ids")


def a_misspelt_field_does_not_select_all_points_for_a_write(folder):
    points = [{"id": n, "vector": [1], "payload": {"domain": "animal"}} for n in range(3)]
    grape(folder, "import", "db", "c", write_lines(folder, points), "--create")
    grape(folder, "delete", "db", "c", "--where", "domian != animal", code=4, text="did you mean")
    grape(folder, "delete", "db", "c", "--where", "domain != 12345", code=4, text="compared with a number")
    grape(folder, "count", "db", "c", "--where", "domain = 12345", text="values are text; write it in quotes")
    seen = grape(folder, "set-payload", "db", "c", '{"domain2": 1}', "--where", "domain2 is empty")
    assert seen.out == "changed 3 points\n"


def plans_explain_expressions(folder):
    fill(folder)
    grape(folder, "create-index", "db", "c", "height", "--type", "integer")
    shown = on_terminal(folder, "explain", "db", "c", "-w", "height = 3 and kind = tree")
    assert "must[1]" in "".join(shown) and "integer" in "".join(shown), shown

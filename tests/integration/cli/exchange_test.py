"""Tests that computers with different CPUs can exchange databases.

GRAPE is built for another CPU and runs in an emulator. The environment variable GRAPE_NATIVE is the path of
`grape` for this computer. `./dev cross` sets it. GRAPE_LACKS_SLEEF leaves out the functions in scores.
"""

import os

import cli_support
from cli_support import grape
from programs import built
from sample_database import change, create, request, searches

EMULATED = cli_support.GRAPE
NATIVE = built("GRAPE_NATIVE")


def use(program):
    cli_support.GRAPE = program


def formulas():
    """Yields searches whose scores are the rounding errors of functions."""
    x = {"sum": ["weight", 1.5]}
    distances = [{"geo_distance": {"origin": {"lon": lon, "lat": 3}, "to": "where"}} for lon in (5, 5 + 1e-12)]
    root = {"sqrt": {"sum": [{"mult": [x, x]}, -1]}}
    for one, other in (({"exp": {"ln": x}}, x), ({"pow": {"base": 10, "exponent": {"log10": x}}}, x),
                       ({"acosh": x}, {"ln": {"sum": [x, root]}}), distances):
        yield {"query_points": {"collection_name": "all", "prefetch": {"limit": 400}, "limit": 400,
                                "query": {"formula": {"sum": [one, {"neg": other}]}}}}


def contents(directory):
    """Returns everything that must be the same whichever program reads the database."""
    grape(directory, "verify", "db")
    found = {}
    for name in ("all", "many"):
        info = grape(directory, "info", "db", name, "--json").json()["grape"]
        found[name] = info["version"], info["history_hash"]
        grape(directory, "export", "db", name, "export.jsonl")
        path = os.path.join(directory, "export.jsonl")
        with open(path, encoding="utf-8") as file:
            found[name + " points"] = file.read()
        os.remove(path)
    found["searches"] = request(directory, *searches())
    if "GRAPE_LACKS_SLEEF" not in os.environ:
        found["formulas"] = request(directory, *formulas())
    return found


def compare(folder, programs):
    found = []
    for program in programs:
        use(program)
        found.append(contents(folder))
    for name, value in found[0].items():
        assert value == found[1][name], f"{name} differs:\n{value!s:.2000}\n{found[1][name]!s:.2000}"
    return found[0]


def exchange(folder, writer, reader):
    use(writer)
    create(folder)
    created = compare(folder, (writer, reader))
    use(reader)
    change(folder)
    return created, compare(folder, (writer, reader))


def databases_from_both_computers_open_on_the_other_and_are_equal(folder):
    results = []
    for name, programs in (("here", (NATIVE, EMULATED)), ("there", (EMULATED, NATIVE))):
        os.mkdir(os.path.join(folder, name))
        results.append(exchange(os.path.join(folder, name), *programs))
    assert results[0] == results[1], "the same requests gave different databases"

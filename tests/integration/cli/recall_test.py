"""Tests `grape recall` and the option --recall."""

import json
import random
from xml.etree import ElementTree

from cli_support import grape, make, write_npy


def random_rows(generator, number):
    return [[generator.gauss(0, 1) for _ in range(16)] for _ in range(number)]


def recall_grows_with_the_effort(folder):
    generator = random.Random(1)
    settings = {"collection_name": "c", "vectors": {"size": 16, "distance": "Euclid"},
                "optimizers_config": {"indexing_threshold": 1}}
    make(folder, collection="empty")
    grape(folder, "request", "db", json.dumps({"create_collection": settings}))
    grape(folder, "import", "db", "c", write_npy(folder, random_rows(generator, 3000)))
    queries = write_npy(folder, random_rows(generator, 50), "queries.npy")
    for options in (["--file", queries], ["--queries", 50]):
        lines = grape(folder, "recall", "db", "c", "--json", "--svg", "chart.svg", *options).out.splitlines()
        recall = {row["ef"]: row["recall"] for row in map(json.loads, lines)}
        assert 0.5 < recall["10"] < recall["default"] <= recall["exact"] == 1, recall
        circles = ElementTree.parse(folder + "/chart.svg").findall("{http://www.w3.org/2000/svg}circle")
        assert len(circles) == len(lines)
    assert "by a graph" in grape(folder, "info", "db", "c").out
    plan = grape(folder, "explain", "db", "c", "--file", queries, "--recall", 0.8, "--json").json()
    assert 0.8 <= plan["recall"] < 0.99, plan
    grape(folder, "search", "db", "c", "--id", 1, "--recall", 0.9, "--ef", 5, code=2, text="--recall")
    grape(folder, "recall", "db", "empty", code=4, text="no vectors")
    grape(folder, "recall", "db", "c", "--svg", "missing/chart.svg", code=8, text="--svg")


def recall_keeps_all_its_digits(folder):
    for name, recall in (("high", 0.9999999), ("low", 1e-7), ("all", 1)):
        grape(folder, "create", "db", name, "-d", 2, "--recall", recall)
        assert grape(folder, "info", "db", name, "--json").json()["config"]["recall"] == recall
    for command in ("search", "explain"):
        words = [command, "db", "all", "--vector", "[1, 0]", "--recall"]
        grape(folder, *words, 1e-7)
        grape(folder, *words, 1.0000004, code=4, text="at most 1")

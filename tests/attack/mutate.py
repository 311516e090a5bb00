#!/usr/bin/env python3
"""Replaces parts of valid REST requests with unusual values.

Each reply must be JSON without an internal error, and all scores must be numbers. A refused request
must change nothing. After all requests, the database must be intact, and so must its backup.
"""

import copy
import json
import random

from attack_support import Database, MULTI, NO_BACKGROUND, parse_options, run_rounds

NUMBERS = [0, 1, -1, 2, 0.5, 1e-45, 5e-324, 3.4e38, -3.4e38, 1e308, 255, 65536, 10**6, 2**32 - 1,
           2**32, 2**63, 2**64 - 1, -2**63]
TEXTS = ["", "d", "m", "s", "n", "text", "until", "a", "\0", "é" * 200, "x" * 2000, '"a b"[0]', '""',
         '"until"', "n[]", "n[4294967296]", "a." * 400 + "a", "$score[9]", 'a"model":"\\', "prefix",
         "0000-01-01", "9999-12-31T23:59:60-23:59"]
OTHERS = [None, True, [], {}, [[]], {"blob": 0}] + [
    json.loads('{"a":' * depth + "1" + "}" * depth) for depth in (53, 55, 56, 60)]
URL_PARTS = [b"%", b"%00", b"%ff", b"\xff", b"%2F", b"/", b"..", b"%22", b"9" * 30, b"%c3%a9" * 200]

DENSE = {"size": 2, "distance": "Dot", "quantization_config": {"binary": {}}}
SPARSE = {"indices": [1, 7], "values": [1, 2]}
WORDS = {"tokenizer": "word", "min_token_len": 1, "max_token_len": 9,
         "stemmer": {"type": "snowball", "language": "english"},
         "stopwords": {"languages": ["german"], "custom": ["a"]}}
BM25 = {"text": "red ships", "model": "bm25", "options": {"k": 1, "b": 1, "avg_len": 2, **WORDS}}
CONFIG = {"vectors": {"d": DENSE, "m": {"size": 2, "distance": "Euclid", **MULTI}},
          "sparse_vectors": {"s": {"modifier": "idf", "model": "bm25"}}, "ttl_field": "until",
          "hnsw_config": {"m": 1}, "metadata": {"a": 1}}
FILTER = {"must": [{"key": "n", "range": {"gte": 1}}]}
PLACE = {"lon": 1, "lat": 2}
FORMULA = {"sum": [
    "$score[1]", FILTER, {"div": {"left": "n", "right": 2, "by_zero_default": 1}},
    {"pow": {"base": 2, "exponent": {"ln": 2}}}, {"geo_distance": {"origin": PLACE, "to": "at"}},
    {"gauss_decay": {"x": {"datetime_key": "until"}, "target": {"datetime": "2999-01-01"},
                     "scale": 1, "midpoint": 0.5}}]}


def point(key):
    size = 3.4e38 if key % 5 == 4 else key
    return {"id": key, "vector": {"d": [size, -size], "m": [[1, size], [size, 2]],
                                  "s": {"indices": [1, 7], "values": [size, -size]}},
            "payload": {"n": key % 3, "text": "red ship " * key, "until": "2999-01-01"}}


def searches():
    plain = [{"using": "text", "query": {"text": {
        "query": "ship", "scoring": {"bm25": {"k": 1, "b": 1}}}}},
             {"query": {"order_by": {"key": "until", "start_from": 1}}},
             {"query": {"sample": "random"}},
             {"using": "s", "query": BM25, "params": {"idf": {"corpus": FILTER}}}]
    for name, vector in (("d", [1, 2]), ("m", [[1, 2], [3, 4]]), ("s", SPARSE)):
        pairs = [{"positive": 4, "negative": vector}]
        plain += [{"using": name, "query": query} for query in (
            vector, {"nearest": vector, "mmr": {"diversity": 0.5, "candidates_limit": 20}},
            {"recommend": {"positive": [1, vector], "negative": [2]}},
            {"recommend": {"positive": [vector], "negative": [4], "strategy": "best_score"}},
            {"discover": {"target": vector, "context": pairs}}, {"context": pairs},
            {"relevance_feedback": {
                "target": 1, "strategy": {"naive": {"a": 1, "b": 1, "c": 1}},
                "feedback": [{"example": 2, "score": 1}, {"example": vector, "score": 3}]}})]
    fused = [{"query": query} for query in (
        {"rrf": {"k": 1, "weights": [1, 2]}}, {"fusion": "dbsf"},
        {"formula": FORMULA, "defaults": {"at": PLACE, "n": 1}})]
    return plain, fused


def random_read(dice):
    plain, fused = searches()
    body = dice.choice(plain)
    while dice.random() < 0.4:
        body = {**dice.choice(dice.choice([plain, fused])),
                "prefetch": [{**body, "limit": 20}, dice.choice(plain)]}
    body = {**body, "limit": 20, **dice.choice([
        {}, {"filter": FILTER}, {"score_threshold": 1}, {"offset": 1}, {"with_vector": ["s"]},
        {"lookup_from": {"collection": "a", "vector": "d"}}])}
    path, body = dice.choice([("query", body)] * 4 + [
        ("query/batch", {"searches": [body, body]}),
        ("query/groups", {**body, "group_by": "n", "group_size": 2, "with_lookup": "a"}),
        ("search/matrix/offsets", {"sample": 9, "limit": 9, "using": dice.choice("dms")}),
        ("search/batch", {"searches": [{"vector": {"name": "s", "vector": SPARSE}, "top": 2}]}),
        ("recommend", {"positive": [1], "using": "m", "with_payload": True})])
    return "POST", "a/points/" + path, body


INDEX = ("PUT", "a/index", {"field_name": "text", "field_schema": {"type": "text", **WORDS}})
SETUP = [("PUT", "a", CONFIG), INDEX,
         ("PUT", "a/points", {"points": [point(key) for key in range(20)]})]
OTHER_REQUESTS = [
    INDEX, ("PUT", "b", CONFIG), ("GET", "b", {}), ("DELETE", "b", {}), ("GET", "a/points/3", {}),
    ("PUT", "a/points", {"points": [point(3), {"id": 30, "vector": {"s": BM25}}]}),
    ("PUT", "a/points", {"batch": {"ids": [31], "vectors": {"s": [SPARSE], "m": [[[1, 2]]]}}}),
    ("PUT", "a/vectors/e", {"dense": {**DENSE, **MULTI, "model": "a"}}),
    ("PUT", "a/vectors/e", {"sparse": {"model": "a"}}), ("DELETE", "a/vectors/e", {}),
    ("PATCH", "a", {"ttl_field": "until", "hnsw_config": {"m": 1}, "vectors": {"d": {
        "model": "a", "quantization_config": {"scalar": {"type": "int8", "quantile": 1}}}}})]


def places(value):
    """Yields (container, key) for everything in a JSON value."""
    if isinstance(value, (dict, list)):
        for key in value if isinstance(value, dict) else range(len(value)):
            yield value, key
            yield from places(value[key])


def mutate(body, dice):
    found = list(places(body))
    container, key = dice.choice(found)
    old, roll = container[key], dice.random()
    if roll < 0.1:
        del container[key]
        if isinstance(key, str) and roll < 0.05:
            container[dice.choice(TEXTS)] = old
    elif roll < 0.3:
        other, name = dice.choice(found)
        container[key] = copy.deepcopy(dice.choice(OTHERS + [other[name], [old, old]] * 3))
    elif not isinstance(old, (dict, list)):
        container[key] = dice.choice(TEXTS if isinstance(old, str) else NUMBERS)


def send(db, method, path, body, ending=b"", query=None):
    """Checks the reply to a request. Returns its result, or None if the request was refused."""
    status, text = db.rest(method.encode(), b"/collections/" + path.encode() + ending, query,
                           json.dumps(body).encode())
    shown = f"{method} {path} {ending} {query} {json.dumps(body):.2000}: {status} {text[:500]}"
    assert status in (200, 400, 404, 409, 422, 501), shown
    try:
        reply = json.loads(text.decode() or "{}")
    except ValueError as error:
        raise AssertionError(shown) from error
    for container, key in places(reply):
        assert key != "score" or container[key] is not None, shown
        assert key != "scores" or None not in container[key], shown
    assert (status == 200) == ("result" in reply), shown
    return reply.get("result")


def contents(db):
    info = send(db, "GET", "a", {})
    return info["config"], sorted(info["payload_schema"]), send(
        db, "POST", "a/points/scroll", {"limit": 1000, "with_vector": True})


def run_round(folder, seed):
    dice, db = random.Random(seed), Database(folder + "/db", NO_BACKGROUND)
    for request in SETUP:
        assert send(db, *request), request
    for _ in range(500):
        reads = dice.random() < 0.8
        method, path, body = random_read(dice) if reads else dice.choice(OTHER_REQUESTS)
        body, before = json.loads(json.dumps(body)), reads or contents(db)
        for _ in range(dice.randint(1, 4)):
            if body:
                mutate(body, dice)
        part = dice.choice(URL_PARTS)
        url = dice.choice([{}] * 20 + [{"ending": part}, {"query": b"timeout=" + part}])
        if send(db, method, path, body, **url) is None and not reads:
            assert contents(db) == before, f"refused, but applied: {method} {path} {body}"
    db.ask("optimize")
    before = contents(db)
    db.backup(folder + "/copy")
    db.close()
    for name in ("/db", "/copy"):
        db = Database(folder + name)
        assert contents(db) == before and not db.ask("verify")["problems"], name


def main():
    run_rounds(parse_options(__doc__, rounds=100), run_round)


if __name__ == "__main__":
    main()

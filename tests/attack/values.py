"""Stores unusual vectors, names, ids and payloads. Each must be refused or come back unchanged.

The tests in tests/capi/ cover single invalid values of requests.
"""

import ctypes as c
import json
import math
import os
import random
import threading
import time

from attack_support import Database, IN_MEMORY, Refused, expect, lib

DISTANCES = ("Cosine", "Dot", "Euclid", "Manhattan")
FLOAT_MAX = 3.4028234663852886e38
FLOAT_MIN = 1e-45  # the smallest denormal float


def open_memory(dim, distance="Euclid", **vector):
    db = Database(None, IN_MEMORY)
    db.create("a", dim, distance, **vector)
    return db


def upsert_floats(db, vector, key=1):
    """Uses grape_upsert(), because JSON has no NaN."""
    row = (c.c_float * len(vector))(*vector)
    return lib.grape_upsert(db.handle, b"a", (c.c_uint64 * 1)(key), row, 1, len(vector), None, None)


def search_floats(db, vector):
    row, ids, found = (c.c_float * len(vector))(*vector), (c.c_uint64 * 3)(), c.c_size_t()
    return lib.grape_search(db.handle, b"a", row, len(vector), 3, None, ids, None, None,
                            c.byref(found), None)


def nan_and_infinity_are_refused(folder):
    del folder
    for distance in DISTANCES:
        for datatype in ("float32", "float16"):
            db = open_memory(2, distance, datatype=datatype)
            db.upsert("a", [(9, [1, 2], {})])
            for value in (math.nan, math.inf, -math.inf):
                what = f"{value} with {distance} and {datatype}"
                expect("upsert of " + what, "INVALID", lambda: upsert_floats(db, [1, value]))
                expect("search for " + what, "INVALID", lambda: search_floats(db, [value, 1]))
            assert db.count("a") == 1
            db.close()


def scores_of_extreme_vectors_are_numbers_in_order(folder):
    del folder
    rows = [[FLOAT_MAX] * 4, [FLOAT_MAX, -FLOAT_MAX] * 2, [-FLOAT_MAX] * 4, [1, 2, 3, 4],
            [FLOAT_MIN, 0, 0, FLOAT_MIN], [-0.0, 1, 0, 0], [FLOAT_MAX, 0, 0, 0]]
    queries = ([FLOAT_MAX] * 4, [FLOAT_MAX, FLOAT_MAX, -FLOAT_MAX, -FLOAT_MAX], [1] * 4,
               [FLOAT_MIN, 0, 0, 0])
    for distance in DISTANCES:
        db = open_memory(4, distance)
        for key, row in enumerate(rows):
            expect(f"{distance} {row}", "OK", lambda: upsert_floats(db, row, key))
        for query in queries:
            for exact in (True, False):
                scores = [point["score"] for point in
                          db.search("a", query, params={"exact": exact})]
                shown = f"{distance}, query {query}: {scores}"
                assert len(scores) == len(rows), shown
                assert all(isinstance(score, (int, float)) and math.isfinite(score)
                           for score in scores), shown
                assert scores == sorted(scores, reverse=distance in ("Cosine", "Dot")), shown
        db.close()


def vectors_out_of_range_of_their_type_are_refused(folder):
    del folder
    db = open_memory(2, "Dot", datatype="float16")
    expect("70000 as float16", "INVALID", lambda: upsert_floats(db, [70000, 1]))
    db = open_memory(2, "Dot", datatype="uint8")
    expect("-1 as uint8", "INVALID", lambda: upsert_floats(db, [-1, 1]))


def zero_vectors_score_zero_with_cosine(folder):
    del folder
    for datatype in ("float32", "uint8"):
        db = open_memory(3, "Cosine", datatype=datatype)
        db.upsert("a", [(1, [1, 0, 0], {}), (2, [-0.0, 0.0, -0.0], {})])
        db.ask("update_vectors", {"collection_name": "a", "points": [{"id": 1, "vector": [0, 0, 0]}]})
        found = db.ask("query_points", {"collection_name": "a", "query": [1, 2, 3]})["points"]
        assert [each["score"] for each in found] == [0, 0], found


def cosine(first, second):
    product = sum(x * y for x, y in zip(first, second))
    return product / math.hypot(*first) / math.hypot(*second)


def tiny_vectors_have_exact_cosine_scores(folder):
    del folder

    def random_row(scale):
        return [c.c_float(random.gauss(0, 1) * scale).value for _ in range(8)]

    db = open_memory(8, "Cosine")
    rows = [random_row(random.choice([1e-4, 1e-10, 1e-20, 1e-30, 1e-36])) for _ in range(300)]
    db.upsert("a", [(key, row, {}) for key, row in enumerate(rows)])
    for _ in range(20):
        query = random_row(1e-25)
        best = sorted((cosine(query, row) for row in rows), reverse=True)[:10]
        found = [point["score"] for point in db.search("a", query)]
        assert len(found) == len(best), f"{found}, expected {best}"
        assert all(abs(a - b) < 1e-5 for a, b in zip(best, found)), f"{found}, expected {best}"


def threads_that_write_the_same_point_leave_one_version(folder):
    del folder
    db, errors = open_memory(2), []

    def write(thread):
        try:
            for number in range(200):
                db.upsert("a", [(7, [thread, number], {"thread": thread, "number": number})])
        except Refused as refused:
            errors.append(refused)

    threads = [threading.Thread(target=write, args=(thread,)) for thread in range(16)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert not errors, errors[0]
    point = db.ask("get_points", {"collection_name": "a", "ids": [7], "with_vector": True})[0]
    assert point["vector"] == [point["payload"]["thread"], point["payload"]["number"]], point
    assert point["vector"][1] == 199 and len(db.search("a", [1, 1])) == 1, point


def names_create_no_files_and_survive_reopening(folder):
    db = Database(folder + "/db")
    for name in ("..", ".", "CON", "é", "e\u0301", " ", "\u202e", "a\u0085b", "GRAPE", "n" * 255):
        expect(f"name {name!r}", "OK INVALID", lambda: db.create(name, 1))
    for raw in (b"\xff", b"\xed\xa0\x80", b"\xc0\xaf", b"a\x80", b"\xf4\x90\x80\x80"):
        expect(f"name {raw}", "INVALID",
               lambda: lib.grape_create_collection(db.handle, raw, 1, 2, 0, None))
        expect(f"name {raw} in JSON", "INVALID", lambda: db.raw(
            b'{"create_collection":{"collection_name":"' + raw + b'","vectors":{"size":1}}}'))
    for key in ("x" * 255, "../x", 2**64 - 1):
        db.upsert("CON", [(key, [1], {})])
    before = db.ask("get_collections")["collections"]
    db.close()
    db = Database(folder + "/db")
    assert db.ask("get_collections")["collections"] == before
    assert db.count("CON") == 3 and os.listdir(folder) == ["db"]


def upsert_payload(db, payload):
    return db.raw(b'{"upsert_points":{"collection_name":"a","points":['
                  b'{"id":1,"vector":[1],"payload":%s}]}}' % payload)


def payloads_of_any_shape_are_refused_quickly_or_stored(folder):
    del folder
    db = open_memory(1)
    keys = [b'"k%d":1' % key for key in range(1000000)]
    for what, allowed, payload in (
            ("56 levels", "OK", b'{"a":' * 56 + b"1" + b"}" * 56),
            ("65 levels", "LIMIT", b'{"a":' * 65 + b"1" + b"}" * 65),
            ("10,000,000 levels", "LIMIT", b'{"a":' + b"[" * 10**7 + b"]" * 10**7 + b"}"),
            ("200,000 keys", "OK", b"{" + b",".join(keys[:200000]) + b"}"),
            ("1,000,000 keys", "LIMIT", b"{" + b",".join(keys) + b"}"),
            ("64 MiB of text", "LIMIT", b'{"a":"' + b"x" * (64 << 20) + b'"}')):
        started = time.process_time()
        expect(what, allowed, lambda: upsert_payload(db, payload))
        seconds = time.process_time() - started
        assert seconds < 20, f"{what}: {seconds:.0f} s"


def payload_values_come_back_unchanged(folder):
    del folder
    db = open_memory(1)
    for text in ("9223372036854775807", "-9223372036854775808", "18446744073709551615",
                 "9007199254740993", "-0.0", "5e-324", "1.7976931348623157e308", "0.1", "1e2",
                 "null", '""', '"\\u0000"', '"\U0001f347"'):
        upsert_payload(db, b'{"a":%s}' % text.encode())
        stored = db.ask("get_points", {"collection_name": "a", "ids": [1]})[0]["payload"]["a"]
        assert repr(stored) == repr(json.loads(text)), f"{text} became {stored!r}"

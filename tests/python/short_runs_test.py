"""Programs that end long before an index is built."""

import os
import pathlib
import shutil
import struct
import time

import grapedb
import numpy as np
import pytest

from columns_test import wait_until

COUNT = 12_000


@pytest.fixture
def vectors():
    values = np.random.default_rng(int(os.environ["GRAPE_SEED"])).standard_normal((COUNT, 64), np.float32)
    with grapedb.open("db", background=False) as db:
        db.create_collection("c", dim=64).upsert(range(COUNT), values)
    return values


def delay_s(folder="db"):
    path = pathlib.Path(folder, "DELAY")
    return struct.unpack("<QQ", path.read_bytes())[0] / 1e6 if path.exists() and path.stat().st_size else 0


def test_the_next_run_continues_after_a_few_linked_vectors(vectors):
    with grapedb.open("db") as db:
        db.collection("c").search(vectors[0])
        while db.info()["background"]["graph_vectors_linked"] < 500:
            time.sleep(0.001)
    assert delay_s() == 0
    with grapedb.open("db") as db:
        db.optimize()
        assert db.info()["background"]["vectors_linked"] <= COUNT - 500
        assert db.collection("c").info()["indexed_vectors_count"] == COUNT


def test_a_run_begins_later_if_the_one_before_has_saved_nothing(vectors):
    with grapedb.open("db") as db:
        db.collection("c").search(vectors[0])
        while delay_s() == 0:
            time.sleep(0.001)
        shutil.copy("db/DELAY", "killed")
    shutil.copy("killed", "db/DELAY")  # as if the program had been killed at that moment
    first, start = delay_s(), time.monotonic()
    with grapedb.open("db") as db:
        points = db.collection("c")
        while points.search(vectors[0]) and delay_s() in (0, first) and points.info()["status"] != "green":
            time.sleep(0.001)
        assert time.monotonic() - start >= first >= 2 and delay_s() > 2 * first
        wait_until(lambda: points.info()["status"] == "green")
    assert delay_s() == 0


def test_the_time_of_several_runs_ends_a_delay(vectors):
    pathlib.Path("db/DELAY").write_bytes(struct.pack("<QQ", 1_000_000, 0))
    for _ in range(5):
        with grapedb.open("db") as db:
            db.collection("c").search(vectors[0])
            time.sleep(0.3)
    assert delay_s() != 1

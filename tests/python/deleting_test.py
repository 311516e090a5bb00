"""Tests that deleted data leaves the files: in the background, by optimize() and by erase_deleted()."""

import base64
import contextlib
import os
import pathlib
import random
import shutil
import struct
import threading
import time

import grapedb
import numpy as np
import pytest
from directory_test import raises

DIM = 16
MARK = 16  # bytes at the start of each text and vector that identify it


def size_of(path):
    total = 0
    for folder, _, names in os.walk(path):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += os.path.getsize(f"{folder}/{name}")
    return total


def wait_for_size(path, size):
    deadline = time.monotonic() + 120
    while size_of(path) > size:
        assert time.monotonic() < deadline, (size_of(path), size, sorted(pathlib.Path(path).rglob("*.*")))
        time.sleep(0.1)


def on_disk(path, marks):
    """Returns the marks that are in any file."""
    found = set()
    is_start = np.zeros(2**24, bool)  # by the first three bytes
    is_start[[int.from_bytes(mark[:3], "little") for mark in marks]] = True
    for file in pathlib.Path(path).rglob("*"):
        try:
            data = file.read_bytes() if file.is_file() else b""
        except FileNotFoundError:
            continue
        if file.suffix == ".ldb":
            data = b"".join(data[at + 64:at + 4096] for at in range(0, len(data), 4096))
        if len(marks) <= 2:  # much faster than the table
            found |= {mark for mark in marks if mark in data}
            continue
        octets = np.frombuffer(data, np.uint8).astype(np.uint32)
        starts = np.flatnonzero(is_start[octets[:-2] | octets[1:-1] << 8 | octets[2:] << 16])
        found |= {data[at:at + MARK] for at in starts.tolist()}
    return found & set(marks)


def graph_nodes(path):
    return sum(struct.unpack_from("<I", file.read_bytes(), 4096 + 32)[0]
               for file in pathlib.Path(path, "files").glob("*.graph"))


def create(db, name):
    vector = {"size": DIM, "distance": "Euclid"}
    db.request({"create_collection": {"collection_name": name, "vectors": {"a": vector, "b": vector},
                                      "optimizers_config": {"indexing_threshold": 8}}})
    for key in "xy":
        db.collection(name).create_index(key, "keyword")


class Model:
    """Changes a database at random, and knows which texts and vectors it must and must not contain."""

    def __init__(self, seed):
        self.choices, self.numbers = random.Random(seed), np.random.default_rng(seed)
        self.path = f"db{seed}"
        self.db = grapedb.open(self.path, background=seed % 2 == 0, durability="none")
        self.points = {"one": {}, "two": {}}  # by collection, id, and name of the text or vector
        self.written = set()
        for name in self.points:
            create(self.db, name)

    def texts(self, ids, name, keys):
        payloads = [{key: base64.b85encode(self.numbers.bytes(MARK)).decode() for key in keys} for _ in ids]
        for point, payload in zip(ids, payloads, strict=True):
            for key, text in payload.items():
                self.note(name, point, key, text.encode())
        return payloads

    def vectors(self, ids, name, keys):
        vectors = {key: self.numbers.random((len(ids), DIM), dtype="float32") for key in keys}
        for key, rows in vectors.items():
            for point, row in zip(ids, rows, strict=True):
                self.note(name, point, key, row.tobytes())
        return vectors

    def note(self, name, point, key, value):
        self.points[name].setdefault(point, {})[key] = value[:MARK]
        self.written.add(value[:MARK])

    def forget(self, name, ids, key):
        for point in ids:
            self.points[name][point].pop(key, None)

    def change(self):
        name = self.choices.choice(sorted(self.points))
        points, known = self.db.collection(name), self.points[name]
        ids = self.choices.sample(sorted(known), min(len(known), self.choices.choice([1, 1, 5, 400])))
        kind = self.choices.randrange(14) if ids else 0
        if kind <= 2:  # 600 points use the vector log
            ids = self.choices.sample(range(1500), self.choices.choice([2, 40, 600]))
            points.upsert(ids, self.vectors(ids, name, "ab"), self.texts(ids, name, "xy"))
        elif kind <= 4:
            points.delete(ids)
            for point in ids:
                del known[point]
        elif kind == 5:
            points.update_vectors(ids, self.vectors(ids, name, "a"))
        elif kind == 6:
            points.delete_vectors(ids, ["b"])
            self.forget(name, ids, "b")
        elif kind == 7:
            points.set_payload(ids[0], self.texts(ids[:1], name, "x")[0])
        elif kind == 8:
            points.delete_index("y")
            points.delete_payload(ids, ["y"])
            self.forget(name, ids, "y")
        elif kind == 9:
            points.delete_vector("b")
            points.create_vector("b", {"dim": DIM, "distance": "euclid"})
            self.forget(name, known, "b")
        elif kind == 10:
            self.db.delete_collection(name)
            create(self.db, name)
            known.clear()
        elif kind == 11:
            self.db.flush()
        elif kind == 12:
            points.optimize()
        else:
            self.db.close()
            self.db = grapedb.open(self.path, background=False, durability="none")

    def dead(self):
        return self.written - {mark for known in self.points.values() for point in known.values()
                               for mark in point.values()}

    def check_points(self):
        for name, known in self.points.items():
            found = {point.id: {**{key: text.encode()[:MARK] for key, text in point.payload.items()},
                                **{key: np.float32(row).tobytes()[:MARK] for key, row in point.vectors.items()}}
                     for point in self.db.collection(name).scroll(vectors=True)}
            assert found == known
        assert not self.db.verify()["problems"]


def test_no_deleted_text_or_vector_remains_after_random_changes():
    seen = 0
    for seed in range(12):
        model = Model(seed)
        for _ in range(5):
            for _ in range(model.choices.randrange(1, 12)):
                model.change()
            seen += len(on_disk(model.path, model.dead()))
            model.db.erase_deleted()
            assert not on_disk(model.path, model.dead()), seed
            indexed = sum(model.db.collection(name).info()["indexed_vectors_count"] for name in model.points)
            assert graph_nodes(model.path) == indexed, seed
            model.check_points()
        model.db.close()
    assert seen > 1000


def test_no_deleted_id_remains():
    dice = random.Random(os.environ["GRAPE_SEED"])
    live, dead = [], []
    with grapedb.open("db", durability="none") as db:
        points = db.create_collection("c", dim=DIM)
        for count in (1, 3, 3000, 50):
            added = [base64.b85encode(dice.randbytes(16)).decode() for _ in range(count)]
            points.upsert(added, np.ones((count, DIM), "float32"), [{"name": each} for each in added])
            points.create_index("name", "keyword")
            db.optimize()
            live = sorted(live + added)
            gone = {live[0], live[-1], *dice.sample(live, len(live) // 3)}
            points.delete(list(gone))
            live = [each for each in live if each not in gone]
            dead += [each.encode()[:MARK] for each in gone]
            db.erase_deleted()
            assert not on_disk("db", dead), count
    with grapedb.open("db") as db:
        assert [each.id for each in db.collection("c").scroll()] == live and not db.verify()["problems"]
        db.delete_collection("c")
        db.erase_deleted()
        assert not on_disk("db", dead + [each.encode()[:MARK] for each in live])


@pytest.mark.parametrize("flushes", [False, True])
def test_no_deleted_id_remains_in_an_old_version_of_a_large_table(flushes):
    dice = random.Random(1)
    ids = [base64.b85encode(dice.randbytes(16)).decode() for _ in range(25_000)]
    with grapedb.open("db", durability="none", background=False) as db:
        points = db.create_collection("c", dim=128)
        for part in (ids[:4000], ids[4000:-1]):  # two files, so that erasing rewrites few of the vectors
            points.upsert(part, np.ones((len(part), 128), "float32"))
            db.flush()
        points.delete([ids[7]])
        points.upsert(ids[-1:], np.ones((1, 128), "float32"))
        if flushes:
            db.flush()
        db.erase_deleted()
        assert not on_disk("db", [ids[7].encode()[:MARK]]) and points.count() == len(ids) - 1


def filled(db, count, name="c", dim=DIM):
    numbers = np.random.default_rng(count)
    points = db.create_collection(name, dim=dim, distance="dot")
    vectors, texts = numbers.random((count, dim), dtype="float32"), [numbers.bytes(200).hex() for _ in range(count)]
    points.upsert(range(count), vectors, [{"text": text} for text in texts])
    return points, [[text.encode()[:MARK], row.tobytes()[:MARK]] for text, row in zip(texts, vectors, strict=True)]


def test_erasing_beside_writers():
    with grapedb.open("db", durability="none") as db:
        points, marks = filled(db, 3000)
        other, _ = filled(db, 2000, "other")
        done = threading.Event()

        def write():
            while not done.is_set():
                for each in (points, other):
                    each.upsert(range(5000, 6100), np.ones((1100, DIM), "float32"))
                    list(each.scroll(limit=100))

        writer = threading.Thread(target=write)
        writer.start()
        try:
            for point in range(3):
                assert on_disk("db", marks[point])
                points.delete([point])
                db.erase_deleted()
                assert not on_disk("db", marks[point])
        finally:
            done.set()
            writer.join()


def test_erasing_fails_while_a_transaction_sees_the_data():
    with grapedb.open("db") as db:
        points, marks = filled(db, 50)
        with db.transaction(read_only=True) as older:
            points.delete([7])
            db.optimize()
            raises(grapedb.BusyError, "transaction", db.erase_deleted)
            assert older.collection("c").get(7).payload["text"].encode().startswith(marks[7][0])
        db.erase_deleted()
        assert not on_disk("db", marks[7])


def test_erasing_fails_if_files_are_damaged_unknown_or_read_only():
    with grapedb.open("db") as db:
        filled(db, 3000)
    shutil.copytree("db", "damaged")
    vectors = next(pathlib.Path("db/files").glob("*.vec"))
    shutil.copy(vectors, "db/files/999999.vec")
    pathlib.Path("damaged/files", vectors.name).write_bytes(b"")
    for path in ("db", "damaged"):
        with grapedb.open(path) as db:
            db.optimize()
            raises(grapedb.CorruptError, ".vec", db.erase_deleted)
    with grapedb.open("db", read_only=True) as db:
        raises(grapedb.ReadOnlyError, "read-only", db.erase_deleted)


def test_optimize_returns_the_space_of_each_deletion():
    pathlib.Path("key").write_bytes(bytes(range(32)))
    for path, key in (("plain", None), ("encrypted", "file:key")):
        with grapedb.open(path, key=key, background=False) as db:
            points, _ = filled(db, 11_000)
            points.create_index("text", "keyword")
            db.optimize()
            full = size_of(path)
            for left in (9900, 6000, 1000, 0):
                points.delete(range(left, 11_000))
                (points if left else db).optimize()
                assert size_of(path) < full * (left / 11_000 + 0.03), (left, size_of(path), full)


def test_a_queue_stays_small():
    with grapedb.open("db", durability="none") as db:
        queue = db.create_collection("queue", dim=4)
        queue.create_index("text", "keyword")
        numbers = np.random.default_rng(1)
        for first in range(0, 60_000, 1000):
            queue.upsert(range(first, first + 1000), numbers.random((1000, 4)),
                         [{"text": numbers.bytes(100).hex()} for _ in range(1000)])
            queue.delete(range(max(first - 1000, 0), first))
        wait_for_size("db", 3_000_000)
        assert queue.count() == 1000


def test_background_work_returns_the_space_of_a_collection_and_a_graph():
    with grapedb.open("db") as db:
        points, _ = filled(db, 11_000)
        db.optimize()
        filled(db, 1200, "small")  # shares its file of the vector log with the next one
        filled(db, 3000, "gone", dim=500)
        db.delete_collection("gone")
        points.delete(range(11_000))
        wait_for_size("db", 1_500_000)
        assert db.collection("small").count() == 1200


def test_the_next_program_returns_the_space():
    with grapedb.open("db") as db:
        filled(db, 11_000)
    with grapedb.open("db") as db:
        db.delete_collection("c")
        while list(pathlib.Path("db/files").glob("*.vec")):
            time.sleep(0.01)
    with grapedb.open("db"):
        wait_for_size("db", 500_000)

"""Tests the formats that the command `grape` reads and writes with the help of the package."""

import bz2
import json
import lzma
import os
import random
import signal
import subprocess
import sys
import time

import grapedb
import h5py
import numpy as np
import pandas as pd
import pyarrow as pa
import pyarrow.feather
import pyarrow.parquet
from documentation_test import MODELS, PACKAGE, ROOT

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))
FIELDS = ["--vector-field", "v", "--id-field", "id", "--distance", "dot", "--create"]


def grape(*words, code=0, stdin=b""):
    path = os.pathsep.join([os.path.dirname(PACKAGE), MODELS])
    done = subprocess.run([f"{PACKAGE}/grape", *words], capture_output=True, check=False, input=stdin,
                          env=os.environ | {"PYTHONPATH": path, "GRAPE_PYTHON": sys.executable})
    assert done.returncode == code, (words, done.stderr)
    return (done.stdout if code == 0 else done.stderr).decode()


def exported(name):
    header, *points = map(json.loads, grape("export", "db", name, "-").splitlines())
    return json.dumps([header, *(each | {"version": 0} for each in points)])  # tells 1 from 1.0 and true


def test_a_random_table_comes_back_from_each_format():
    print("seed", SEED)
    pick = random.Random(SEED)
    vectors = np.random.default_rng(SEED).standard_normal((2100, 3), np.float32)
    columns = {"id": pick.sample(range(10**9), len(vectors)), "x": [pick.randrange(999) / 8 + 0.0625 for _ in vectors],
               "word": ["w" + "".join(pick.choices('a ,;"ü葡', k=5)) + "w" for _ in vectors]}
    frame = pd.DataFrame(columns | {"v": vectors.tolist()})
    table = pa.Table.from_pandas(frame)
    pyarrow.parquet.write_table(table, "t.parquet", row_group_size=1000)
    pyarrow.feather.write_feather(table, "t.feather")
    with pa.ipc.new_stream("t.arrow", table.schema) as stream:
        stream.write(table)
    np.savez_compressed("t.npz", v=vectors, **columns)
    with h5py.File("t.h5", "w") as file:
        file.update(columns | {"v": vectors})
    frame.to_excel("t.xlsx")
    frame.to_csv("t.csv")
    frame.to_csv("t.tsv", sep="\t", encoding="utf-16")
    lines = "".join(json.dumps(each) + "\n" for each in frame.to_dict("records")).encode()
    for name, content in {"t.jsonl.zst": pa.compress(lines, "zstd", asbytes=True), "t.jsonl.xz": lzma.compress(lines),
                          "t.jsonl.bz2": bz2.compress(lines),
                          "t.json": json.dumps(frame.to_dict("records")).encode()}.items():
        with open(name, "wb") as file:
            file.write(content)
    names = sorted(os.listdir())
    for name in names:
        grape("import", "db", name, name, *FIELDS)
    with open("t.parquet", "rb") as file:
        grape("import", "db", "stdin", "-", "--format", "parquet", *FIELDS[2:], stdin=file.read())
    np.savez("v.npz", vectors)
    frame[["id", "x", "word"]].to_parquet("p.parquet")
    grape("import", "db", "two", "v.npz", "--payloads", "p.parquet", *FIELDS[2:])
    with grapedb.open("db") as db:
        db.create_collection("expected", 3, "dot").upsert(frame)
    expected = exported("expected")
    assert [name for name in [*names, "stdin", "two"] if exported(name) != expected] == []


def test_an_import_that_ends_early_leaves_no_copy_of_its_input(monkeypatch, tmp_path_factory):
    temporary = tmp_path_factory.mktemp("temporary")
    monkeypatch.setenv("TMPDIR", str(temporary))
    table = pa.table({"id": range(50_000), "v": [[1.0, 2.0]] * 50_000})
    pyarrow.parquet.write_table(table, "t.parquet", row_group_size=1000)
    words = ["-", "--format", "parquet", *FIELDS[:4]]
    grape("create", "db", "c", "--dim", "2", "--distance", "dot")
    grape("create", "db", "other", "--dim", "3", "--distance", "dot")
    for name, options, code in ("c", ["--limit", "1"], 0), ("other", [], 4):
        with open("t.parquet", "rb") as file:
            grape("import", "db", name, *words, *options, stdin=file.read(), code=code)
        assert os.listdir(temporary) == [], name
    environment = os.environ | {"PYTHONPATH": os.path.dirname(PACKAGE), "GRAPE_PYTHON": sys.executable}
    for stop in signal.SIGINT, signal.SIGTERM:
        with subprocess.Popen([f"{PACKAGE}/grape", "import", "db", "c", *words], env=environment,
                              stdin=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True) as process:
            while not list(temporary.glob("*/stdin")):
                assert process.poll() is None
                time.sleep(0.01)
            os.killpg(process.pid, stop)
            assert b"Traceback" not in process.stderr.read()
        assert os.listdir(temporary) == [], stop


def random_value(pick, kind):
    return [pick.choice([-1, 2**63 - 1]), pick.choice([1.0, 1e-300]), pick.choice(["", "=1+1", "007", "葡"]),
            pick.random() < 0.5, ["a"] * pick.randrange(3), None, 2**64 - 1, {"a": [1, {}]}][kind]


def test_a_random_collection_comes_back_from_its_export():
    print("seed", SEED)
    pick = random.Random(SEED)
    settings = {"": {"dim": 3, "distance": "dot"}, "id": {"dim": 2, "datatype": "uint8", "distance": "l2"},
                "s": {"sparse": True}, "m": {"dim": 2, "multi": True, "distance": "dot"}}
    vectors = {"": lambda: [pick.random() for _ in range(3)], "id": lambda: [pick.randrange(256), 1],
               "s": lambda: {pick.randrange(2**32): pick.random()},
               "m": lambda: [[pick.random(), 1]] * pick.randint(1, 3)}
    for number, count in enumerate([0, 30, 30, 30, 600]):
        names = pick.sample(sorted(settings), pick.randint(1, 4))
        keys = {key: pick.sample(range(8), pick.choice([1, 1, 2]))
                for key in ["id", "vector", "a.b", "", "x", "payload.id"]}
        ids = [pick.choice([[2**64 - 1 - i], [f"{i}"], [i, f"{i}"]][number % 3]) for i in range(count)]
        with grapedb.open("db") as db:
            points = db.create_collection(f"c{number}", vectors={name: settings[name] for name in names},
                                          metadata={"a": 1})
            points.create_index("x", "keyword")
            points.upsert(ids, {name: [vectors[name]() if pick.random() < 0.8 else None for _ in ids]
                                for name in names},
                          [{key: random_value(pick, pick.choice(kinds)) for key, kinds in keys.items()
                            if pick.random() < 0.8}
                           | ({f"own{i}": i} if count > 500 else {}) for i in range(count)])
        for name in (f"{number}.parquet", f"{number}.jsonl.gz"):
            grape("export", "db", f"c{number}", name)
            grape("import", "db", name, name, "--create")
            assert exported(name) == exported(f"c{number}"), name
        assert pyarrow.parquet.read_table(f"{number}.parquet").num_rows == count


def test_a_huge_decimal_in_any_batch_makes_its_column_text():
    whole = pa.decimal128(38, 0)
    table = pa.table({"id": [1, 2, 3], "v": [[1.0]] * 3, "huge": pa.array([1, None, 2**64], whole),
                      "small": pa.array([-2**63, None, 2**64 - 1], whole)})
    pyarrow.parquet.write_table(table, "t.parquet", row_group_size=1)
    pyarrow.feather.write_feather(table, "t.arrow", chunksize=1)
    for kind in ("parquet", "arrow"):
        assert "'huge' has a number" in grape("import", "db", kind, f"t.{kind}", *FIELDS, "--json")
        assert [each["payload"] for each in json.loads(exported(kind))[1:]] == [
            {"huge": "1", "small": -2**63}, {"huge": None, "small": None}, {"huge": str(2**64), "small": 2**64 - 1}]


def test_compressed_files_with_a_damaged_end_import_nothing():
    lines = b"".join(b'{"id": %d, "v": [1], "text": "%s"}\n' % (i, b"a" * 1000) for i in range(3000))
    grape("create", "db", "c", "--dim", "1", "--distance", "dot")
    for name, packed in {"t.jsonl.xz": lzma.compress(lines, preset=0), "t.jsonl.bz2": bz2.compress(lines, 1),
                         "t.jsonl.zst": pa.compress(lines, "zstd", asbytes=True)}.items():
        with open(name, "wb") as file:
            file.write(packed[:-3] + (b"" if name.endswith("zst") else bytes([packed[-3] ^ 1]) + packed[-2:]))
        assert "cannot be read to its end" in grape("import", "db", "c", name, *FIELDS, "--batch", "100", code=4)
        assert grape("count", "db", "c") == "0\n", name


def test_files_that_cannot_be_read_name_their_cause():
    table = pa.table({"id": [1, 2], "v": [[1.0], [1.0, 2.0]], "w": [[1.0], [2.0]], "raw": [None, b"x"]})
    pyarrow.parquet.write_table(table, "t.parquet")
    pyarrow.parquet.write_table(table.drop_columns("raw"), "u.parquet")
    with open("t.parquet", "rb") as whole, open("cut.parquet", "wb") as cut, open("cut.jsonl.zst", "wb") as lines:
        cut.write(whole.read()[:-9])
        lines.write(pa.compress(b'{"id": 1, "v": [1]}\n' * 9, "zstd", asbytes=True)[:-2])
    np.savez("objects.npz", v=np.array([{}]))
    np.savez("times.npz", v=[[1.0]], t=np.array([1], "m8[ns]"))
    for name, words, cause in [("t.parquet", [], "one of: v, w"),
                               ("t.parquet", [*FIELDS, "--keep-column", "raw"], "column 'raw', row 1"),
                               ("u.parquet", FIELDS, "u.parquet: row 2: "), ("cut.parquet", FIELDS, "cut.parquet: "),
                               ("u.parquet", ["--vector-field", "V", "--create"], "fields are: id, v, w"),
                               ("cut.jsonl.zst", FIELDS, "cannot be read to its end"), ("objects.npz", [], "pickle"),
                               ("times.npz", ["--create"], "durations")]:
        assert cause in (message := grape("import", "db", "c", name, *words, code=4)), message


def test_texts_of_a_table_become_vectors():
    pd.DataFrame({"text": ["ferry"], "tokens": [[1, 2]]}, pd.RangeIndex(7, 8, name="id")).to_parquet("t.parquet")
    grape("import", "db", "c", "t.parquet", "--text-field", "text", "--id-field", "id", "--embedder", "local",
          "--create")
    assert json.loads(grape("get", "db", "c", "7"))["payload"] == {"text": "ferry", "tokens": [1, 2]}


def test_formulas_without_a_result_give_a_warning():
    pd.DataFrame({"id": [1], "v": ["[1]"], "x": ["=1+1"]}).to_excel("t.xlsx", index=False)
    assert "that in C2" in grape("import", "db", "c", "t.xlsx", *FIELDS, "--json")


def test_the_command_of_the_package_finds_its_helper_and_model():
    os.mkdir("notes")
    for name, text in {"a.md": "The ferry leaves", "b.md": "Bread needs salt"}.items():
        with open(f"notes/{name}", "w", encoding="utf-8") as file:
            file.write(text)
    os.symlink(PACKAGE, "grapedb")
    os.symlink(f"{ROOT}/bindings/python/grapedb_command.py", "grapedb_command.py")
    subprocess.run([sys.executable, "-Bc", "import grapedb_command as c; c.main()", "import", "db", "c", "notes",
                    "--embedder", "local", "--create"], check=True,
                   env=os.environ | {"PYTHONPATH": os.pathsep.join([os.path.dirname(PACKAGE), MODELS])})
    hits = [json.loads(each) for each in grape("search", "db", "c", "--text", "salt").splitlines()]
    assert [each["payload"]["file"] for each in hits] == ["notes/b.md", "notes/a.md"]  # words alone would find one
    lines = grape("search", "db", "c", "--text", "ferry", "--rerank", "local").splitlines()
    assert [json.loads(each)["score"] for each in lines] == [16, 16]
    assert "has the model local" in grape("import", "db", "c", "notes", "--embedder", "local:other", code=4)
    sys.path.append(MODELS)
    assert grapedb.open("db").collection("c").ask("ferry")[0].payload["file"] == "notes/a.md"

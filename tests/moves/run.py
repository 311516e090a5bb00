"""Runs the commands of docs/import.md that move data from Chroma, LanceDB and pgvector, and tries Hugging Face's
tables and the real local models. `./dev moves` installs these packages. GRAPE_POSTGRES is the folder with
PostgreSQL's programs."""

import os
import pathlib
import re
import shutil
import subprocess
import sys

import chromadb
import datasets
import grapedb
import lancedb
import numpy as np
import pytest

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
POSTGRES = os.environ["GRAPE_POSTGRES"]
VECTORS = np.random.default_rng(1).standard_normal((3000, 4), np.float32)
ROWS = [{"id": i, "embedding": each.tolist(), "code": f"{i}.10", "even": i % 2 == 0} for i, each in enumerate(VECTORS)]
FIELDS = [{"code": each["code"], "even": each["even"]} for each in ROWS]


@pytest.fixture(autouse=True)
def in_folder(folder, monkeypatch):
    monkeypatch.chdir(folder)


def run_command_for(source):
    with open(os.path.join(ROOT, "docs", "import.md"), encoding="utf-8") as file:
        command = re.search(rf"^\| {source} \| `(.*)` \|$", file.read(), re.M)[1].replace("\\|", "|")
    path = os.pathsep.join([os.path.dirname(grapedb.__file__), POSTGRES, os.environ["PATH"]])
    subprocess.run(["bash", "-eo", "pipefail", "-c", command], check=True,
                   env=os.environ | {"PATH": path, "GRAPE_PYTHON": sys.executable})


def check(ids, payloads, distance):
    with grapedb.open("my.grape") as db:
        items = db.collection("items")
        found = items.get_many(ids, vectors=True)
        assert items.count() == len(ids) and items.info()["config"]["params"]["vectors"]["distance"] == distance
        assert [each.payload for each in found] == payloads and np.array_equal([each.vector for each in found], VECTORS)


def contents(folder):
    return {each.relative_to(folder): each.read_bytes() for each in pathlib.Path(folder).rglob("*") if each.is_file()}


def test_chroma():
    ids = [str(each["id"]) for each in ROWS]
    items = chromadb.PersistentClient("chroma", chromadb.Settings(anonymized_telemetry=False)).create_collection(
        "items", embedding_function=None, configuration={"hnsw": {"space": "ip"}})
    items.add(ids, VECTORS, FIELDS, documents=ids)
    os.rename("chroma", "open")  # this process still has it open
    before = contents(shutil.copytree("open", "chroma"))
    run_command_for("Chroma")
    assert contents("chroma") == before
    check(ids, [each | {"document": point} for each, point in zip(FIELDS, ids, strict=True)], "Dot")


def test_lance():
    table = lancedb.connect("lancedb").create_table("items", [*ROWS, ROWS[0] | {"id": -1}])
    table.delete("id = -1")
    run_command_for("LanceDB")
    check(range(len(ROWS)), FIELDS, "Euclid")


def test_pgvector():
    user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root
    if user:
        shutil.chown(".", user)
    os.environ.update(PGHOST=os.getcwd(), PGUSER="postgres")

    def run(program, *words, **options):
        subprocess.run([f"{POSTGRES}/{program}", *words], check=True, user=user, stdout=subprocess.DEVNULL,
                       **options)

    run("initdb", "--auth=trust", "--username=postgres", "db")
    run("pg_ctl", "-D", "db", "-o", f"-h '' -k {os.getcwd()}", "start")
    try:
        values = ",".join(f"({each['id']}, '{each['embedding']}', '{each['code']}', {each['even']})" for each in ROWS)
        run("psql", text=True,
            input="create extension vector; create table items (id int, embedding vector(4), code text, "
                                     f"even bool); insert into items values {values}; "
                                     "alter table items add note json default '{\n}';")
        run_command_for("pgvector")
    finally:
        run("pg_ctl", "-D", "db", "stop")
    check(range(len(ROWS)), [each | {"note": {}} for each in FIELDS], "Euclid")


def test_hugging_face():
    table = datasets.Dataset.from_list(ROWS).shuffle(1)
    for arguments in [(table,), (table.to_iterable_dataset(),),
                      (table["id"], table["embedding"], table.select_columns(["code", "even"]))]:
        with grapedb.open("my.grape") as db:
            db.delete_collection("items")
            db.create_collection("items", 4, "dot").upsert(*arguments)
        check(range(len(ROWS)), FIELDS, "Dot")


def test_local_models():
    notes = grapedb.open("my.grape").create_collection("notes", model="local", text_field="text", language="english")
    notes.upsert_texts([1, 2, 3], ["The ferry leaves at nine.", "Bread needs salt.", "Oaks grow slowly."])
    assert [notes.ask(each)[0].id for each in ("When does the ship sail?", "baking", "trees")] == [1, 2, 3]

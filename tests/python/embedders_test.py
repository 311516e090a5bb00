"""Tests texts that take the place of vectors, and the models in grapedb.embedders."""

import asyncio
import contextlib
import http.server
import json
import os
import pathlib
import shutil
import sys
import threading
from unittest import mock

import grapedb
import numpy as np
from grapedb import embedders

from collection_test import fails, ids

TEXTS = ["a banana", "three trees", "a wood"]


def count_letters(texts):
    return [[text.count(letter) for letter in "aeo"] for text in texts]


def text(value, model="letters"):
    return {"text": value, "model": model}


@contextlib.contextmanager
def open_notes(embedder=count_letters):
    with grapedb.open(":memory:") as db:
        db.register_embedder("letters", embedder)
        notes = db.create_collection("notes", dim=3, distance="dot")
        notes.upsert([1, 2, 3], [text(each) for each in TEXTS])
        yield db, notes


def test_texts_in_all_methods():
    with open_notes() as (db, notes):
        assert notes.get(1, vectors=True).vector.tolist() == [4, 0, 0]
        assert ids(notes.search(text("beech"), 1)) == [2]
        assert [ids(each) for each in notes.search_many([text("ee"), text("oo")], 1)] == [[2], [3]]
        notes.update_vectors([1], [text("ooo")])
        assert ids(notes.search(text("oo"), 1)) == [1]
        notes.upsert([4], {"": [grapedb.Text(text="eeeeeeee", model="letters")]})
        assert ids(notes.search(text("e"), 1)) == [4]
        with db.transaction() as transaction:
            own = transaction.collection("notes")
            own.upsert([5], [text("o" * 9)])
            assert ids(own.search(text("o"), 1)) == [5]
        assert notes.count() == 5


def test_results_of_embedders():
    with open_notes(lambda texts: np.array(count_letters(texts), np.float64)) as (_, notes):
        assert ids(notes.search(text("beech"), 1)) == [2]
    with open_notes(lambda texts: (np.array(each) for each in count_letters(texts))) as (_, notes):
        assert ids(notes.search(text("beech"), 1)) == [2]
    with open_notes() as (db, notes):
        for wrong, says in [(lambda texts: [[1, 2, 3]] * 2, "2 vectors for 1 texts"),
                            (lambda texts: None, "vectors of the embedder"),
                            (lambda texts: [[1, 2]], "has 3 dimensions, got 2"),
                            (lambda texts: [[1, 2, float("nan")]], "NaN")]:
            db.register_embedder("letters", wrong)
            fails(grapedb.InvalidError, lambda: notes.upsert([9], [text("a")]), says)
        assert notes.count() == 3
        fails(grapedb.InvalidError, lambda: notes.search(text("a", "unknown")), "no embedder")
        fails(grapedb.InvalidError, lambda: db.register_embedder("letters", "words"), "expected a function")


def test_exceptions_reach_the_caller():
    def fail(texts):
        raise KeyError("no such model")

    with open_notes() as (db, notes):
        db.register_embedder("letters", fail)
        fails(KeyError, lambda: notes.search(text("a")), "no such model")
        fails(KeyError, lambda: notes.upsert([9], [text("a")]))
        assert notes.count() == 3  # no exception is left

    async def search():
        async with grapedb.open_async(":memory:") as db:
            notes = await db.create_collection("notes", dim=3)
            db.register_embedder("letters", count_letters)
            await notes.upsert([1], [text("a")])
            assert ids(await notes.search(text("a"))) == [1]
            db.register_embedder("letters", fail)
            try:
                await notes.search(text("a"))
                raise AssertionError("no error")
            except grapedb.IoError as error:
                assert "KeyError: 'no such model'" in str(error)

    asyncio.run(search())


def test_shared_databases_use_the_embedders_of_the_caller():
    with grapedb.open("notes.grape") as owner, grapedb.open("notes.grape") as db:
        owner.create_collection("notes", dim=3)
        db.register_embedder("letters", count_letters)
        notes = db.collection("notes")
        notes.upsert([1, 2], [text("a"), text("e")])
        assert ids(notes.search(text("beech"), 1)) == [2]
        fails(grapedb.InvalidError, lambda: owner.collection("notes").search(text("beech")))


def test_local_models():
    sys.path.append(os.path.join(os.path.dirname(os.path.abspath(__file__)), "models"))
    model = embedders.local_model("any", path="folder")
    with grapedb.open(":memory:") as db:
        db.register_embedder("words", model)
        notes = db.create_collection("notes", dim=384)
        notes.upsert([1, 2], [text("oak and elm", "words"), text("salt and bread", "words")])
        assert ids(notes.search(text("the bread", "words"), 1)) == [2]


class Server(http.server.ThreadingHTTPServer):
    """Answers like OpenAI's /v1/embeddings. First it returns the given statuses."""

    def __init__(self, *statuses):
        super().__init__(("127.0.0.1", 0), Handler)
        self.statuses = list(statuses)
        self.requests = []
        self.url = f"http://127.0.0.1:{self.server_port}/v1"

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=[0.01]).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests.append((self.path, self.headers["Authorization"], body))
        status = self.server.statuses.pop(0) if self.server.statuses else 200
        data = [{"index": i, "embedding": vector} for i, vector in enumerate(count_letters(body["input"]))]
        answer = json.dumps({"data": data[::-1]} if status == 200 else {"error": "not now"}).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(answer)))
        self.send_header("Retry-After", "0")
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_):
        pass


def test_service():
    with Server(429, 500) as server:
        service = embedders.Service(server.url, "small", "key", batch_size=2, dimensions=3,
                                    query_prefix="ooooo ")
        with open_notes(service) as (_, notes):
            assert ids(notes.search(text("beech"), 1)) == [3]
        paths, keys, bodies = zip(*server.requests)
        assert set(paths) == {"/v1/embeddings"} and set(keys) == {"Bearer key"}
        assert [each["input"] for each in bodies] == [TEXTS[:2]] * 3 + [TEXTS[2:], ["ooooo beech"]]
        assert bodies[0]["model"] == "small" and bodies[0]["dimensions"] == 3


def test_errors_of_a_service():
    with Server(401) as server:
        service = embedders.Service(server.url, "small")
        fails(grapedb.IoError, lambda: service.embed(["a"]), "status 401", "not now")
        assert len(server.requests) == 1
    with Server(503, 503, 503) as server:
        service = embedders.Service(server.url, "small", retries=1)
        fails(grapedb.IoError, lambda: service.embed(["a"]), "status 503")
        assert len(server.requests) == 2
    closed = embedders.Service(server.url, "small", retries=0)
    fails(grapedb.IoError, lambda: closed.embed(["a"]), server.url)
    fails(grapedb.InvalidError, lambda: embedders.Service("localhost", "small"), "url")


class Echo(Handler):
    """Sends the text that stands in the place of a status."""

    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.server.requests.append(self.headers["Authorization"])
        self.wfile.write(self.server.statuses[0].encode())

    do_GET = do_POST


def echo(answer):
    server = Server(answer)
    server.RequestHandlerClass = Echo
    return server


def test_a_service_sends_its_key_to_no_other_host():
    with echo("HTTP/1.0 400 No\r\n\r\n") as other:
        for status in (301, 302, 303, 307, 308):
            with echo(f"HTTP/1.0 {status} Moved\r\nLocation: {other.url}\r\n\r\n") as server:
                fails(grapedb.IoError, lambda: embedders.Service(server.url, "m", "s3cret").embed(["a"]),
                      f"status {status}", other.url)
                assert len(server.requests) == 1
        with Server() as server, mock.patch.dict(os.environ, http_proxy=other.url, no_proxy=""):
            embedders.Service(server.url, "m", " s3cret\r\n").embed(["a"])
            assert server.requests[0][1] == "Bearer s3cret"
        assert not other.requests


def test_errors_of_a_service_do_not_contain_its_key():
    def check(kind, url, key):
        error = fails(kind, lambda: embedders.Service(url, "m", key, retries=0).embed(["a"]))
        assert "s3c" not in repr(error) + str(error) and error.__context__ is None, error

    key = "s3cret/a+b"
    bodies = [key, r"s3cret\/a\u002Bb", "s3cret%2Fa%2bb", *("." * size + key for size in (983, 995))]
    for answer in [*(f"HTTP/1.0 401 {key}\r\n\r\n{body}" for body in bodies), key + "\r\n",
                   f"HTTP/1.0 302 Moved\r\nLocation: /?{key}\r\n\r\n",
                   "HTTP/1.0 200 OK\r\n\r\n" + json.dumps({"data": [{"index": 0, "embedding": [key]}]})]:
        with echo(answer) as server:
            check(grapedb.IoError, server.url, key)
    with Server(404) as server:
        check(grapedb.IoError, server.url + "?key=s3cret", None)
        for wrong in ("s3cret\nb", "s3cret\0", "s3cret\u20ac", b"s3cret"):
            check(grapedb.InvalidError, server.url, wrong)
        for url in ("s3cret", server.url.replace("//", "//me:s3cret@"), server.url + "?key=s3cret\n"):
            check(grapedb.InvalidError, url, None)


def test_callbacks_cannot_close_the_database():
    with open_notes() as (db, notes):
        db.register_embedder("letters", lambda texts: db.close())
        fails(grapedb.InvalidError, lambda: notes.search(text("a")), "close: not allowed")
        fails(grapedb.InvalidError, lambda: db.backup("copy", progress=lambda *_: db.close()),
              "close: not allowed")
        assert notes.count() == 3
    fails(grapedb.ClosedError, notes.count, "closed")


def test_model_of_a_new_collection():
    with open_notes() as (db, _):
        other = db.create_collection("other", dim=3, model="large")
        fails(grapedb.InvalidError, lambda: other.upsert([1], [text("a")]), "large")
        fails(grapedb.InvalidError,
              lambda: db.create_collection("named", vectors={"a": {"dim": 3}}, model="large"), "needs dim")


def test_models_are_cached_where_they_last(folder, monkeypatch):
    monkeypatch.syspath_prepend(os.path.join(os.path.dirname(os.path.abspath(__file__)), "models"))
    monkeypatch.setattr("tempfile.tempdir", folder)
    os.environ.pop("FASTEMBED_CACHE_PATH", None)
    os.environ.update(HOME=folder, XDG_CACHE_HOME="")
    assert embedders.local_model("any/small").cache_dir == f"{folder}/.cache/grapedb/models"
    assert embedders.local_model("any/small", cache_dir="mine").cache_dir == "mine"
    with mock.patch.dict(os.environ, FASTEMBED_CACHE_PATH="mine"):
        assert embedders.local_model("any/small").cache_dir is None

    temporary = pathlib.Path(folder, "fastembed_cache")
    for name in ("models--other--small-onnx", "models--other--large"):
        (temporary / name).mkdir(parents=True)
        (temporary / name / "blob").write_text("inside")
        (temporary / name / "model.onnx").symlink_to("blob")
        (temporary / name / "config.json").symlink_to("../shared")
    (temporary / "shared").write_text("outside")
    os.environ["XDG_CACHE_HOME"] = f"{folder}/fastembed_cache/shared"  # a file
    assert embedders.local_model("any/small").cache_dir is None
    os.environ["XDG_CACHE_HOME"] = f"{folder}/own"
    (copy,) = pathlib.Path(embedders.local_model("any/small").cache_dir).iterdir()
    assert (temporary / copy.name / "model.onnx").exists()
    shutil.rmtree(temporary)
    assert copy == pathlib.Path(folder, "own/grapedb/models/models--other--small-onnx")
    assert [(copy / each).read_text() for each in ("model.onnx", "config.json")] == ["inside", "outside"]

#!/usr/bin/env python3
"""Writes 0.1.tar.xz with the library of version 0.1 (commit aea8506547): make_databases.py LIBGRAPE ARCHIVE.

For each database NAME, the archive has NAME/db, and NAME/answers.json with requests and the results of 0.1.
"""

import ctypes
import json
import os
import random
import shutil
import sys
import tarfile
import tempfile
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

Json = dict[str, Any]
NO_BACKGROUND = 4
UUID = "6f9619ff-8b86-d011-b42d-00c04fc9%04x"
VECTORS: Json = {
    "cosine": {"size": 4, "distance": "Cosine"},
    "half": {"size": 5, "distance": "Cosine", "datatype": "float16", "memory": "pinned"},
    "bytes": {"size": 3, "distance": "Manhattan", "datatype": "uint8", "memory": "cold"},
    "wide": {"size": 128, "distance": "Dot", "on_disk": True},
}
INDEXES: Json = {
    "word": {"type": "keyword", "is_tenant": True}, "n": {"type": "integer", "range": True, "memory": "cold"},
    "real": "float", "even": "bool", "day": "datetime", "uuid": "uuid", "place": "geo", "parts[].\"a b\"": "keyword",
    "text": {"type": "text", "phrase_matching": True, "stopwords": "english", "min_token_len": 2,
             "stemmer": {"type": "snowball", "language": "english"}},
}
CONDITIONS = [
    {"key": "word", "match": {"value": "w3"}}, {"key": "n", "range": {"gte": 100}},
    {"key": "real", "range": {"lt": 7.5}}, {"key": "even", "match": {"value": True}},
    {"key": "day", "range": {"gt": "2020-01-20T00:00:00Z"}}, {"key": "uuid", "match": {"value": UUID % 30}},
    {"key": "place", "geo_radius": {"center": {"lon": 30, "lat": 1}, "radius": 500_000}},
    {"key": "text", "match": {"text": "tree grow"}}, {"has_vector": "half"},
]


class Database:
    def __init__(self, path: Path, flags: int = NO_BACKGROUND) -> None:
        self.library = ctypes.CDLL(sys.argv[1])
        self.handle = ctypes.c_void_p()
        options = (ctypes.c_uint32 * 16)(64, 1, flags)
        assert self.library.grape_open(bytes(path), options, ctypes.byref(self.handle), None) == 0

    def send(self, request: Json) -> Any:
        text, reply, error = json.dumps(request).encode(), (ctypes.c_char_p * 3)(), ctypes.create_string_buffer(256)
        status = self.library.grape_request(self.handle, 1, text, ctypes.c_size_t(len(text)), None,
                                            ctypes.c_size_t(0), reply, error)
        assert status == 0, error.raw.strip(b"\0")
        return json.loads(reply[0])["result"]

    def run(self, operation: str, collection: str, **members: Any) -> Any:
        return self.send(request_of(operation, collection, **members))

    def close(self) -> None:
        assert self.library.grape_close(self.handle, None) == 0


def request_of(operation: str, collection: str, **members: Any) -> Json:
    return {operation: {"collection_name": collection, **members}}


def points(numbers: Iterable[int]) -> list[Json]:
    return [{
        "id": {7: f"wört/{n}", 8: UUID % n, 9: 2**64 - n}.get(n % 10, n),
        "vector": {name: [random.randint(1, 255) if at < 5 else 1 for at in range(each["size"])]
                   for name, each in VECTORS.items() if n % 11 not in (0, each["size"])},
        "payload": {"word": f"w{n % 5}", "n": n, "real": n / 4 + 0.1, "even": n % 2 == 0, "uuid": UUID % n,
                    "day": f"2020-01-{n % 28 + 1:02}T10:00:00Z", "place": {"lon": n % 90, "lat": 1},
                    "text": "The trees are growing" if n % 3 else "葡萄 🍇", "parts": [{"a b": "x"}, None, []],
                    "limits": [2**64 - 1, -2**63, 1e300]},
    } for n in numbers]


def change(db: Database, first: int) -> None:
    """Writes to the vector log, and makes each kind of small change to the points from `first` on."""
    db.run("upsert_points", "all", points=points(range(100 + first, 250 + first)))
    db.run("delete_points", "all", points=[first, first + 1, first + 200])
    db.run("upsert_points", "all", points=points([first + 1, first + 2]))
    db.run("delete_vectors", "all", points=[first + 3, first + 203], vector=["half", "wide"])
    db.run("update_vectors", "all", points=[{"id": first + 4, "vector": {"bytes": [1, 2, 3]}}])
    db.run("set_payload", "all", points=[first + 5], payload={"n": -1})
    db.run("clear_payload", "all", points=[first + 6])
    db.run("delete_payload", "all", points=[first + 204], keys=["word"])


def fill(db: Database) -> None:
    for name in ("all", "small", "empty", "deleted"):
        db.run("create_collection", name, vectors=VECTORS, metadata={"owner": name, "tags": [1, None]})
    for name in ("all", "small"):
        for field, schema in INDEXES.items():
            db.run("create_field_index", name, field_name=field, field_schema=schema)
    db.send({"update_aliases": {"actions": [{"create_alias": {"collection_name": "all", "alias_name": "alias"}}]}})
    for name, count in (("all", 200), ("small", 12), ("deleted", 200)):
        db.run("upsert_points", name, points=points(range(count)))
    for first in (0, 10):
        db.send({"flush": {}})
        change(db, first)
    db.send({"flush": {}})


def leave_unflushed(db: Database) -> None:
    change(db, 20)
    db.run("delete_collection", "deleted")
    db.run("delete_vectors", "small", points=[1], vector=["half"])
    db.send({**request_of("delete_points", "small", points=[2]), "idempotency_key": "once"})


def write_large_commit(db: Database) -> None:
    """It needs two batches of the store."""
    db.run("upsert_points", "all", points=[{**each, "payload": {"fill": "x" * 100_000}}
                                           for each in points(range(250, 300))])


def fill_large(db: Database) -> None:
    """Leaves a graph and an automatic payload index."""
    db.run("create_collection", "many", vectors={"size": 32, "distance": "Euclid"})
    db.run("upsert_points", "many", points=[
        {"id": n, "vector": [n % 100, n // 100] + [0] * 30, "payload": {"n": n % 7}} for n in range(10_100)])
    while not db.run("get_collection", "many")["payload_schema"]:
        db.run("count_points", "many", filter={"must": {"key": "n", "match": {"value": 3}}})
    db.send({"optimize": {}})
    assert db.run("get_collection", "many")["indexed_vectors_count"] > 0
    db.run("delete_vectors", "many", points=[3], vector=[""])


def session(path: Path, work: Callable[[Database], None], closes: bool, flags: int = NO_BACKGROUND) -> None:
    path.parent.mkdir(exist_ok=True)
    if os.fork() == 0:
        db = Database(path, flags)
        work(db)
        if closes:
            db.close()
        os._exit(0)
    assert os.wait()[1] == 0


def write_answers(folder: Path) -> None:
    db = Database(shutil.copytree(folder / "db", folder / "copy"))
    requests: list[Json] = [{"get_collections": {}}, {"get_collections_aliases": {}}]
    for name in (each["name"] for each in db.send(requests[0])["collections"]):
        requests += [request_of("get_collection", name), request_of("scroll_points", name, limit=400, with_vector=True)]
        if name in ("all", "small"):
            requests.append(request_of("facet", name, key="word"))
            requests += [request_of("count_points", name, filter={"must": each}) for each in CONDITIONS]
            requests += [request_of("query_points", name, using=using, query=list(range(1, each["size"] + 1)), limit=3)
                         for using, each in VECTORS.items()]
    results = [db.send(each) for each in requests]
    db.close()
    shutil.rmtree(folder / "copy")
    (folder / "answers.json").write_text(json.dumps([requests, results]))


def anonymous(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = member.mtime = 0
    member.uname = member.gname = ""
    return member


def main(work: Path) -> None:
    session(work / "new/db", lambda _: None, closes=False)
    session(work / "large/db", fill_large, closes=True, flags=0)
    session(work / "killed/db", fill, closes=True)
    session(work / "killed/db", leave_unflushed, closes=False)
    for name in ("closed", "torn"):
        shutil.copytree(work / "killed", work / name)
    session(work / "closed/db", lambda db: db.send({"flush": {}}), closes=True)
    session(work / "torn/db", write_large_commit, closes=False)
    log = max(work.glob("torn/db/store/*.log"))
    log.write_bytes(log.read_bytes().rstrip(b"\0")[:-1000])
    with tarfile.open(sys.argv[2], "x:xz") as archive:
        for folder in sorted(work.iterdir()):
            write_answers(folder)
            archive.add(folder, folder.name, filter=anonymous)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        main(Path(temporary))

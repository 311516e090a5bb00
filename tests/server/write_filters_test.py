"""Sends random filters with empty parts through every API. No write may change more points than the stated
conditions of its filter allow. Also tests the refusal of mistaken negations and of misnamed members."""

import contextlib
import ctypes
import json
import os
import pathlib
import random
import subprocess
import sys
from collections.abc import Callable, Iterator
from typing import Any

import grapedb
import pytest
from cluster_support import Cluster
from grapedb import Field
from programs import built
from server_support import ROOT, Server

sys.path += [os.path.join(ROOT, "tests", each) for each in ("conformance", "differential")]
import grape_library
from rest_calls import Refused, RestCalls

Json = dict[str, Any]
#: Runs an operation with its members, and returns its result. Raises Refused.
Send = Callable[[str, Json], Any]

POINTS = [{"id": n, "vector": [1.0], "payload": {"n": n, "name": f"w{n % 3} tree", "parts": [{"size": n % 2}]}}
          for n in range(8)]
ALL = frozenset(range(8))
#: Conditions, and the points that they match.
STATED: list[tuple[Any, set[int]]] = [
    ({"has_id": [0, 1, 2, 5]}, {0, 1, 2, 5}),
    ({"key": "n", "range": {"gte": 3, "lt": None}}, {3, 4, 5, 6, 7}),
    ({"key": "n", "match": {"except": [1, 6]}}, {0, 2, 3, 4, 5, 7}),
    ({"key": "name", "match": {"text": "W1"}}, {1, 4, 7}),
    ({"nested": {"key": "parts", "filter": {"must": [{"key": "size", "match": {"any": [1]}}]}}}, {1, 3, 5, 7})]
EMPTY: list[Any] = [
    {}, {"must": []}, {"should": []}, {"must_not": []}, {"must": None}, {"has_id": []},
    {"min_should": {"conditions": [], "min_count": 1}}, {"key": "n"}, {"key": "n", "match": {"value": None}},
    *({"key": "n", "match": {kind: []}} for kind in ("any", "except")),
    *({"key": "n", kind: bounds} for kind in ("range", "values_count") for bounds in ({}, {"lt": None})),
    *({"key": "name", "match": {kind: ""}} for kind in ("text", "text_any", "phrase", "prefix", "substring")),
    *({"nested": {"key": "parts", "filter": inner}}
      for inner in ({}, {"should": []}, {"must": []}, {"must_not": [{"key": "size", "match": {"any": []}}]}))]
STATED_TEXTS: list[tuple[Any, set[int]]] = [("n not in (2, 3)", {0, 1, 4, 5, 6, 7}), ("name starts with w0", {0, 3, 6})]
EMPTY_TEXTS = ["name starts with ''", "name not contains ''", "n not in ()", ""]


class Filters:
    """Makes filters, each with the points that its stated conditions match, or None if it states none."""

    def __init__(self, has_texts: bool) -> None:
        self.rng = random.Random(os.environ["GRAPE_SEED"])
        self.stated = STATED + STATED_TEXTS * has_texts
        self.empty = EMPTY + EMPTY_TEXTS * has_texts

    def condition(self, share_empty: float, depth: int) -> tuple[Any, set[int] | None]:
        if depth < 2 and self.rng.random() < 0.3:
            return self.filter(share_empty, depth + 1)
        return (self.rng.choice(self.empty), None) if self.rng.random() < share_empty else self.rng.choice(self.stated)

    def filter(self, share_empty: float, depth: int = 0) -> tuple[Json, set[int] | None]:
        out: Json = {}
        allowed = None
        for clause in self.rng.sample(["must", "should", "must_not", "min_should"], self.rng.choice([1, 1, 2])):
            size = 0 if self.rng.random() < share_empty / 3 else self.rng.randint(1, 3)
            parts = [self.condition(share_empty, depth) for _ in range(size)]
            conditions, sets = [each for each, _ in parts], [each for _, each in parts if each is not None]
            needed = {"must": size, "min_should": self.rng.randint(1, max(size, 1))}.get(clause, 1)
            out[clause] = {"conditions": conditions, "min_count": needed} if clause == "min_should" else conditions
            if sets:
                found = {n for n in ALL if sum(n in each for each in sets) >= min(needed, len(sets))}
                allowed = (set(ALL) if allowed is None else allowed) & (ALL - found if clause == "must_not" else found)
        return out, allowed


def payloads_of(send: Send) -> dict[int, Json]:
    points = send("scroll_points", {"collection_name": "c", "with_payload": True})["points"]
    return {each["id"]: each.get("payload") for each in points}


def writes_with(selected: Json) -> list[tuple[str, Json]]:
    marked = [{**each, "payload": {**each["payload"], "mark": 1}} for each in POINTS]
    return [("delete_points", {"filter": selected}), ("set_payload", {"filter": selected, "payload": {"mark": 1}}),
            ("clear_payload", {"filter": selected}), ("upsert_points", {"update_filter": selected, "points": marked}),
            ("batch_update", {"operations": [{"delete_payload": {"filter": selected, "keys": ["name"]}}]})]


def check_api(send: Send, write: Send | None = None, *, rounds: int = 150, kinds: int = 5, shards: int = 1,
              is_protobuf: bool = False) -> None:
    """`write` sends the writes with filters, which are of the first `kinds` of writes_with()."""
    send("create_collection", {"collection_name": "c", "vectors": {"size": 1, "distance": "Dot"},
                               "shard_number": shards})
    filters = Filters(has_texts=not is_protobuf)
    before = {each["id"]: each["payload"] for each in POINTS}

    def changed_by(selected: Json) -> set[int] | None:
        send("upsert_points", {"collection_name": "c", "points": POINTS})
        operation, body = filters.rng.choice(writes_with(selected)[:kinds])
        try:
            (write or send)(operation, {"collection_name": "c", **body})
        except Refused:
            assert payloads_of(send) == before, selected
            return None
        after = payloads_of(send)
        return {n for n in ALL if after.get(n) != before[n]}

    for _ in range(rounds):
        selected, allowed = filters.filter(filters.rng.choice([0.3, 0.9]))
        # Protobuf sends the same bytes for all filters without conditions.
        if selected != {"must": []} and not (is_protobuf and not any(selected.values())):
            assert (changed_by(selected) or set()) <= (allowed or set()), selected
    for _ in range(rounds // 5):
        selected, allowed = filters.filter(0)
        beside = {clause: filters.rng.choice([[], None]) for clause in ("must", "should", "must_not")}
        assert changed_by(beside | selected) == allowed, beside | selected
    for mistaken in ({"key": "n", "match": {"value": "3"}}, {"key": "Name", "match": {"value": "w0 tree"}},
                     {"has_vector": "image"}):
        assert changed_by({"must_not": [mistaken]}) is None, mistaken
    assert changed_by({"must_not": [{"has_vector": ""}]}) == set()


def refusing(call: Send) -> Send:
    def send(operation: str, body: Json) -> Any:
        try:
            return call(operation, body)
        except grapedb.InvalidError as error:
            raise Refused("INVALID", str(error)) from error
    return send


def requests_of(db: grapedb.Database) -> Send:
    return refusing(lambda operation, body: db.request({operation: body}))


def methods_of(collection: Any) -> Send:
    return refusing(lambda operation, body: collection.delete(body["filter"]) if operation == "delete_points"
                    else collection.set_payload(body["filter"], body["payload"]))


@pytest.fixture
def db() -> Iterator[grapedb.Database]:
    with grapedb.open(":memory:") as opened:
        yield opened


def test_json(db: grapedb.Database) -> None:
    check_api(requests_of(db), rounds=1500)


def test_python(db: grapedb.Database) -> None:
    check_api(requests_of(db), methods_of(db.collection("c")), kinds=2)


def test_transactions(db: grapedb.Database) -> None:
    def write(operation: str, body: Json) -> None:
        with db.transaction() as transaction:
            methods_of(transaction.collection("c"))(operation, body)

    check_api(requests_of(db), write, kinds=2)


def test_flatbuffers(folder: str) -> None:
    flatbuffers_encoding = 2
    grape = grape_library.Grape(built("GRAPE_LIB"), os.path.join(folder, "db"), background=False)

    def write(_: str, body: Json) -> None:
        source = pathlib.Path(folder, "request.json")
        source.write_text(json.dumps({"body_type": "DeletePoints", "body": {
            "collection": "c", "selection": {"filter": json.dumps(body["filter"])}}}))
        subprocess.run(["flatc", "--binary", "--no-warnings", "-o", folder, "-I", ROOT,
                        f"{ROOT}/schema/request.fbs", source], check=True)
        message, reply = source.with_suffix(".bin").read_bytes(), grape_library.Buffer()
        status = grape.lib.grape_request(grape.handle, flatbuffers_encoding, message, len(message), None, 0,
                                         ctypes.byref(reply), None)
        grape.lib.grape_buffer_release(reply)
        if status < 0:
            raise Refused(status, "")

    with contextlib.closing(grape):
        check_api(lambda operation, body: grape(operation, **body), write, rounds=30, kinds=1)


def test_rest(folder: str) -> None:
    with Server(folder) as server:
        check_api(RestCalls(server).run, rounds=100)


def test_url(folder: str) -> None:
    with Server(folder) as server, grapedb.open(f"http://{server.host}:{server.port}") as remote:
        check_api(requests_of(remote), rounds=60)


def test_command(folder: str) -> None:
    path = os.path.join(folder, "db")

    def write(_: str, body: Json) -> None:
        done = subprocess.run([built("GRAPE_PROGRAM"), "delete", path, "c", "--filter", json.dumps(body["filter"])],
                              capture_output=True, check=False)
        if done.returncode != 0:
            assert done.returncode in (2, 4), done
            raise Refused(done.returncode, done.stderr)

    with grapedb.open(path) as shared:
        check_api(requests_of(shared), write, rounds=25, kinds=1)


@pytest.mark.extra
def test_grpc(folder: str) -> None:
    from grpc_calls import GrpcCalls, fits_message  # they need qdrant-client

    def write(operation: str, body: Json) -> None:
        if not fits_message(operation, body):
            raise Refused("INVALID", "the client refuses it")
        calls.run(operation, body)

    with Server(folder) as server:
        calls = GrpcCalls(server)
        check_api(RestCalls(server).run, write, rounds=100, is_protobuf=True)
        with pytest.raises(Refused, match="key: not supported"):
            calls.run("overwrite_payload", {"collection_name": "c", "points": [1], "payload": {}, "key": "a"})


@pytest.mark.extra
def test_cluster(folder: str) -> None:
    with Cluster(folder, 1) as cluster:
        check_api(RestCalls(cluster[1]).run, rounds=40, kinds=4, shards=3)
        # One shard has the only string, but the negation is right for all.
        send = RestCalls(cluster[1]).run
        send("set_payload", {"collection_name": "c", "points": [3], "payload": {"n": "3"}})
        send("delete_points", {"collection_name": "c", "filter": "n != '3'"})
        assert list(payloads_of(send)) == [3]


def filled(db: grapedb.Database, *payloads: Json) -> grapedb.Collection:
    with contextlib.suppress(grapedb.NotFoundError):
        db.delete_collection("c")
    collection = db.create_collection("c", dim=1)
    collection.upsert(list(range(len(payloads))), [[1]] * len(payloads), payloads)
    return collection


def test_mistaken_negations_are_refused(db: grapedb.Database) -> None:
    c = filled(db, *({"zip": code, "user_id": 1, "is_active": True, "day": "01/02/2024", "meta": {"source": "a"},
                      "parts": [{"size": 1}]} for code in ("12345", "10115")))
    own = Field("user_id") == 1
    for selected, cause in [
            (Field("zip") != 12345, 'compared with a number.* the string "1'),
            (own & Field("zip").notin([12345]), "a number"),
            (~(Field("zip") > 1.5), "a number"), (Field("user_id") != True, "a boolean"),  # noqa: E712
            (~(Field("day") >= "2024-01-01"), "a date"),
            (~Field("parts").nested(Field("size") == "1"), r"parts\[\].size"),
            (Field("active") != True, "'active'"),  # noqa: E712
            (Field("zpi") != "12345", "no point has a value for 'zpi'"), ((Field("a") != 1) & (Field("b") != 1), "'a'"),
            (own & (Field("userId") != 1), "did you mean user_id"), (own & Field("usre_id").is_empty(), "did you mean"),
            (own & (Field("source") != "a"), "did you mean meta.source"),
            (Field("parts.size") != 1, r"mean parts\[\].size")]:
        with pytest.raises(grapedb.InvalidError, match=cause):
            c.delete(selected)
    assert c.count() == 2


def test_ordinary_negations_are_accepted_again_and_again(db: grapedb.Database) -> None:
    jobs: list[tuple[Callable[[grapedb.Collection], Any], int]] = [
        (lambda c: c.delete(Field("kind") != "old"), 1),
        (lambda c: c.delete(Field("kind") != "other"), 2),
        (lambda c: c.delete(Field("pinned") != True), 2),  # noqa: E712
        (lambda c: c.delete((Field("kind") == "old") & (Field("owner") != "me")), 1),
        (lambda c: c.delete(Field("done") != "yes"), 2),
        (lambda c: c.delete(Field("email").is_empty()), 2),
        (lambda c: c.set_payload(Field("run") != 7, {"run": 7}), 2),
        (lambda c: c.set_payload(Field("kind") != 1, {"kind": 1}), 2),
        (lambda c: c.delete_payload(Field("kind") != "other", ["kind"]), 2),
        (lambda c: c.clear_payload(Field("kind") != "other"), 2),
        (lambda c: c.overwrite_payload(Field("kind") != "other", {"gone": True}), 2),
        (lambda c: (c.create_index("run", "integer"), c.delete(Field("run") != 7))[1], 2),
        (lambda _: db.batch_update([{"upsert": {"points": [{"id": 5, "vector": [1], "payload": {"run": 7}}]}},
                                    {"delete": {"filter": "run != 7"}}], collection="c"), 3)]
    for number, (job, points) in enumerate(jobs):
        c = filled(db, {"kind": "old", "done": None}, {"kind": "new"})
        assert job(c).points == points, number
        job(c)
    c = filled(db, {"kind": "old"})
    with db.transaction() as transaction:
        transaction.collection("c").upsert([5], [[1]], [{"run": 7}])
        transaction.collection("c").delete(Field("run") != 7)
    assert [each.id for each in c.scroll()] == [5]


def test_rest_refuses_members_that_were_meant_to_be_others(folder: str) -> None:
    one, point = {"must": [{"has_id": [1]}]}, {"id": 1, "vector": [1, 1]}
    with Server(folder) as server:
        server.fill()
        send = RestCalls(server).run
        for operation, body, hint in [
                *((operation, {name: one}, "belong in filter")
                  for operation in ("query_points", "scroll_points", "count_points")
                  for name in ("query_filter", "scroll_filter", "filters", "where", "fliter", "Filter", "must")),
                ("query_points", {"prefetch": {"filters": one}, "query": [1, 1]}, "belong in filter"),
                ("query_points", {"params": {"filter": one}}, "no effect here"),
                ("query_batch_points", {"searches": [{}], "filter": one}, "no effect here"),
                ("count_points", {"filter": {"mustnot": [one]}}, "must_not"),
                ("upsert_points", {"points": [point], "filter": one}, "belong in update_filter"),
                ("upsert_points", {"points": [point | {"metadata": {"a": 1}}]}, "did you mean payload"),
                ("upsert_points", {"points": [point | {"paylod": {"a": 1}}]}, "did you mean payload"),
                ("upsert_points", {"points": [{"id": 9, "embedding": [1, 1]}]}, "did you mean vector"),
                ("upsert_points", {"points": [point], "payload": {"a": 1}}, "no effect here"),
                ("upsert_points", {"batch": {"ids": [1], "vectors": [[1, 1]], "metadatas": [{}]}},
                 "did you mean payloads"),
                ("delete_points", {"filter": {}, "ids": [1]}, "did you mean points"),
                ("delete_points", {"filter": {}, "limit": 1}, "no effect here"),
                ("clear_payload", {"points": [1], "keys": ["a"]}, "no effect here"),
                ("batch_update", {"operations": [{"delete": {"filter": {}}, "filter": one}]}, "got 2 members"),
                ("overwrite_payload", {"points": [1], "payload": {}, "key": "a"}, "key: not supported"),
                ("batch_update", {"operations": [{"overwrite_payload": {"points": [1], "payload": {}, "key": "a"}}]},
                 "key: not supported")]:
            with pytest.raises(Refused, match=hint):
                send(operation, {"collection_name": "c", **body})
        assert payloads_of(send) == {n: {"n": n} for n in (1, 2, 3)}
        # Qdrant accepts `vectors` for `vector`, and programs write the results of searches back.
        send("upsert_points", {"collection_name": "c", "other": 1, "filter": None,
                               "points": [{"id": 9, "vectors": [2, 2], "score": 1, "version": 3, "metadata": {}}]})
        assert send("get_point", {"collection_name": "c", "id": 9})["vector"] == [2, 2]
        send("overwrite_payload", {"collection_name": "c", "points": [1], "payload": {}, "key": None})

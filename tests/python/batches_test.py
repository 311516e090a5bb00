"""Tests large batches, transactions and replies. The oracle of a batch is the same operations as single
requests. GRAPE_SEED repeats a run."""

import contextlib
import os
import random
import resource
import uuid

import grapedb
from grapedb import Field

from collection_test import fails

SEED = int(os.environ.get("GRAPE_SEED", random.SystemRandom().randrange(1 << 32)))
print(f"GRAPE_SEED={SEED}")
INDEXES = {"n": "integer", "tag": "keyword", "text": "text", "place": "geo", "inner.n": "integer"}
OWNER = uuid.UUID(int=0xABCDEF << 100)


def some_values(rng, count, tags=("a", "b")):
    values = {"n": rng.choice([rng.randrange(12), [1, rng.randrange(12)], "other", None]),
              "tag": rng.choice([*tags, [], ["a", "c"], [None]]), "text": " ".join(rng.choices("wxyz", k=3)),
              "place": {"lon": rng.randrange(8), "lat": 0}, "inner": {"n": rng.randrange(6)},
              "list": [{"n": 1}, 2], "plain": rng.randrange(8), f"k{rng.randrange(30)}": "x" * rng.choice([300, 3000])}
    return dict(rng.sample(list(values.items()), count))


def some_condition(rng, has_new_keys=True):
    """New keys are those that no point has at first. A batch that negates one is refused as a typing error."""
    new_keys, new_empty_keys = (["list[0].a.n", "list.n"], ["inner.inner", "list[].tag"]) if has_new_keys else ([], [])
    n, words = rng.randrange(12), " ".join(rng.sample("wxyz", rng.randint(1, 3)))
    return rng.choice([
        {"key": rng.choice(["n", "inner.n", "plain", "list[].n", *new_keys]), "match": {"value": n}},
        {"key": "n", "range": {"gte": n, "lt": n + 2}}, {"key": "n", "values_count": {"gt": 1}},
        {"key": "tag", "match": {rng.choice(["any", "except"]): ["a", str(OWNER)]}},
        {"key": "text", "match": {rng.choice(["text", "text_any"]): words}},
        {"key": "place", "geo_radius": {"center": {"lon": n, "lat": 0}, "radius": 120_000}},
        {"nested": {"key": "list", "filter": {"must": {"key": "n", "range": {"lt": n}}}}},
        {"is_empty": {"key": rng.choice(["inner", "list[]", "tag[]", *new_empty_keys])}},
        {rng.choice(["is_empty", "is_null"]): {"key": "tag"}}])


def some_filter(rng, has_new_keys=False):
    return {"must": [some_condition(rng, has_new_keys)], "must_not": [{"should": [some_condition(rng, has_new_keys)]}]}


def some_operation(rng):
    where = {"filter": rng.choice([some_filter(rng), {"must": [{"has_id": [rng.randrange(5)]}]}])}
    values = some_values(rng, 2, ("a", str(OWNER), OWNER.hex))
    point = {"id": rng.randrange(140), "vector": [1], "payload": some_values(rng, 8)}
    return rng.choice([
        *[("set_payload", {**where, "payload": values})] * 4,
        ("set_payload", {**where, "payload": values, "key": rng.choice(["inner", "list[]", "list[0].a"])}),
        ("delete_payload", {**where, "keys": rng.sample(["n", "inner.n", "tag[]", "list[].n", "k1"], 2)}),
        ("overwrite_payload", {**where, "payload": point["payload"]}),
        ("upsert_points", {"points": [point], "update_filter": rng.choice([None, some_filter(rng)])}),
        ("delete_points", {"points": [point["id"]]})])


def contents(points):
    return {each.id: each.payload for each in points.scroll()}


def test_batches_and_transactions_equal_single_requests():
    rng = random.Random(SEED)
    with grapedb.open(":memory:") as db:
        payloads = [some_values(rng, 8) for _ in range(60)]
        for name in ("single", "batch", "transaction"):
            points = db.create_collection(name, dim=1)
            for key, kind in INDEXES.items() if name != "single" else [("text", "text")]:
                points.create_index(key, kind)
            points.upsert(range(60), [[1]] * 60, payloads)
        single = db.collection("single")
        operations, accepted = [some_operation(rng) for _ in range(900)], []
        number = db.request({"begin_transaction": {}})["transaction"]

        def send(operation, body):
            return db.request({operation: {**body, "collection_name": "transaction"}, "transaction": number})

        for i, (operation, body) in enumerate(operations):
            if operation == "set_payload":  # leaves a lasting trace of the selected points
                body["payload"][f"step{i}"] = 1
            try:
                db.request({operation: {**body, "collection_name": "single"}})
            except grapedb.InvalidError as error:  # no stored value can fail a negation
                assert error.reason == "filter_without_value"
                continue
            accepted.append((operation, body))
            send(operation, body)
            if i % 5 == 0:
                condition = some_filter(rng, has_new_keys=True)
                assert send("count_points", {"filter": condition})["count"] == single.count(condition), condition
        db.request({"commit_transaction": {}, "transaction": number})
        assert len(accepted) > 700
        db.batch_update([{name.removesuffix("_points"): body} for name, body in accepted], collection="batch")
        for name in ("batch", "transaction"):
            assert contents(db.collection(name)) == contents(single), name
            for condition in [some_filter(rng, has_new_keys=True) for _ in range(20)]:
                assert db.collection(name).count(condition) == single.count(condition), condition


@contextlib.contextmanager
def one_point(payload):
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1)
        points.upsert([1], [[1]], [payload])
        yield db, points


def test_a_batch_does_not_rewrite_a_payload_for_each_change():
    with one_point({"n": 1, "large": "x" * 1_000_000}) as (db, points):
        points.create_index("n", "integer")
        # Rewriting would exceed the limit of 256 MiB.
        for where in ({"points": [1]}, {"filter": {"must": {"key": "n", "match": {"value": 1}}}}):
            db.batch_update([{"set_payload": {**where, "payload": {f"k{i}": i}}} for i in range(400)], collection="c")
            assert len(points.get(1).payload) == 402
            db.batch_update([{"delete_payload": {**where, "keys": [f"k{i}"]}} for i in range(400)], collection="c")
            assert set(points.get(1).payload) == {"n", "large"}


def test_a_batch_does_not_rewrite_a_payload_for_filters_on_its_changes():
    def step(i, key):
        tested = {"key": f"{key}.k{i}", "match": {"value": i}}
        return {"set_payload": {"filter": {"must": tested}, "key": key, "payload": {f"k{i + 1}": i + 1}}}

    with one_point({"meta": {"k0": 0, "large": "x" * 1_000_000}, "parts": [{"k0": 0, "large": "x" * 1_000_000}]}) \
            as (db, points):
        for key in ("meta", "parts[]"):
            db.batch_update([step(i, key) for i in range(400)], collection="c")
        expected = {"large": "x" * 1_000_000, **{f"k{i}": i for i in range(401)}}
        assert points.get(1).payload == {"meta": expected, "parts": [expected]}


def test_a_failed_operation_leaves_the_transaction_unchanged():
    with one_point({"large": "x" * 3_000_000}) as (db, points):
        with db.transaction() as transaction:
            own = transaction.collection("c")
            for key in "abc":
                own.set_payload(1, {key: 1})
            fails(grapedb.LimitError, lambda: own.set_payload(1, {"more": "x" * 2_000_000}), "too large")
            fails(grapedb.LimitError, lambda: own.set_payload(1, {"d": [[1]]}, key=".".join("d" * 55)), "levels deep")
            fails(grapedb.NotFoundError, lambda: own.set_payload([1, 2], {"e": 1}), "no point 2")
            fails(grapedb.NotFoundError, lambda: own.update_vectors([1, 2], [[-1], [-1]]), "no point 2")
            assert own.count(Field("c") == 1) == 1 and own.get(1, vectors=True).vector[0] == 1
        assert set(points.get(1).payload) == {"large", *"abc"}


def test_a_large_reply_is_refused_before_it_is_built():
    def peak_mib():
        return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss // 1024

    with one_point({"large": "x" * 3_000_000, "doc": list(range(1000))}) as (_, points):
        before = peak_mib()
        for read in (lambda: points.search_many([[1]] * 1000), lambda: points.get_many([1] * 1000),
                     lambda: points.search_groups([1], "doc", 1000)):
            fails(grapedb.LimitError, read, "maximum about 1431655765 bytes of payloads")
        assert peak_mib() < before + 100

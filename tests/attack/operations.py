"""Random operations for kill.py, and a model of their effects.

An operation is a list, so that it can be written as JSON: [kind, collection, points, number]. The
model maps each collection to its points, and each id to two numbers: the one in the payload and the
one in the vector, which is None if the point has no vector.
"""

import array
import json

from attack_support import Blob, F32, MULTI, U64

DIM, IDS = 64, 4000
CONFIG = {"sparse_vectors": {"sparse": {}}, "vectors": {
    "": {"size": DIM, "distance": "Euclid"}, "multi": {"size": 2, "distance": "Dot", **MULTI}}}
# These operations do not change the model. The vector "extra" changes the positions of the others.
SETTINGS = {
    "index_numbers": ("create_field_index", {"field_name": "n", "field_schema": "integer"}),
    "index_texts": ("create_field_index", {"field_name": "text", "field_schema": "text"}),
    "set_ttl": ("update_collection", {"ttl_field": "until"}),
    "create_vector": ("create_vector_name", {
        "vector_name": "extra", "dense": {"size": 3, "distance": "Dot"}}),
    "delete_vector": ("delete_vector_name", {"vector_name": "extra"})}


def vector(key, number):
    return [float(number), float(key)] + [0.0] * (DIM - 2)


def vectors(key, number):
    """Returns the vectors of a point. Their sizes vary."""
    return {"": vector(key, number), "multi": [[number, key]] * (1 + key % 3),
            "sparse": {"indices": [key, IDS][:key % 3], "values": [number, 1][:key % 3]}}


def payload(number):
    return {"n": number, "text": f"word {number}"}


def copy_state(state):
    return {name: dict(points) for name, points in state.items()}


def apply_to_points(points, kind, keys, number):
    if kind == "upsert":
        points.update((key, (number, number)) for key in keys)
    elif kind == "delete":
        for key in keys:
            del points[key]
    elif kind == "delete_by_filter":
        for key in [key for key, value in points.items() if value[0] == number]:
            del points[key]
    elif kind == "set_payload":
        points.update((key, (number, points[key][1])) for key in keys)
    elif kind == "update_vectors":
        points.update((key, (points[key][0], number)) for key in keys)
    elif kind == "delete_vectors":
        points.update((key, (points[key][0], None)) for key in keys)


def apply(state, operation):
    """Changes the model as the operation changes the database."""
    kind, name, *rest = operation
    if kind == "create":
        state[name] = {}
    elif kind == "delete_collection":
        del state[name]
    elif kind in ("batch", "transaction"):
        for part in rest[0]:
            apply(state, part)
    elif rest:
        apply_to_points(state[name], kind, *rest)


def request_of(kind, keys, number):
    """Returns the request of a change of points, without the name of the collection."""
    if kind == "upsert":
        return "upsert_points", {"points": [
            {"id": key, "vector": vectors(key, number), "payload": payload(number)}
            for key in keys]}
    if kind == "delete":
        return "delete_points", {"points": keys}
    if kind == "delete_by_filter":
        return "delete_points", {"filter": {"must": {"key": "n", "match": {"value": number}}}}
    if kind == "set_payload":
        return "set_payload", {"points": keys, "payload": payload(number)}
    if kind == "update_vectors":
        return "update_vectors", {"points": [
            {"id": key, "vector": vectors(key, number)} for key in keys]}
    return "delete_vectors", {"points": keys, "vector": ["", "multi", "sparse"]}


def upsert_blobs(db, name, keys, number):
    ids = array.array("Q", keys)
    rows = array.array("f", [value for key in keys for value in vector(key, number)])
    blobs = [Blob(rows.buffer_info()[0], len(ids), 0, F32, DIM),
             Blob(ids.buffer_info()[0], len(ids), 0, U64, 1)]
    points = [vectors(key, number) for key in keys]
    columns = {kind: [point[kind] for point in points] for kind in ("multi", "sparse")}
    db.raw(json.dumps({"upsert_points": {"collection_name": name, "batch": {
        "ids": {"blob": 1}, "vectors": {"": {"blob": 0}, **columns},
        "payloads": [payload(number)] * len(keys)}}}).encode(), blobs)


def run_batch(db, name, parts):
    short = {"upsert_points": "upsert", "delete_points": "delete"}
    requests = [request_of(kind, *rest) for kind, _, *rest in parts]
    db.ask("batch_update", {"collection_name": name, "operations": [
        {short.get(operation, operation): body} for operation, body in requests]})


def run_transaction(db, parts):
    number = db.ask("begin_transaction")["transaction"]
    for kind, name, *rest in parts:
        operation, body = request_of(kind, *rest)
        db.ask(operation, {"collection_name": name, **body}, transaction=number)
    db.ask("commit_transaction", transaction=number)


def run(db, operation):
    kind, name, *rest = operation
    if kind == "create":
        db.ask("create_collection", {"collection_name": name, **CONFIG})
    elif kind == "delete_collection":
        db.ask(kind, {"collection_name": name})
    elif kind in SETTINGS:
        request, body = SETTINGS[kind]
        db.ask(request, {"collection_name": name, **body})
    elif kind in ("flush", "optimize"):
        db.ask(kind)
    elif kind == "batch":
        run_batch(db, name, rest[0])
    elif kind == "transaction":
        run_transaction(db, rest[0])
    elif kind == "upsert" and len(rest[0]) > 100:
        upsert_blobs(db, name, *rest)
    else:
        request, body = request_of(kind, *rest)
        db.ask(request, {"collection_name": name, **body})


def random_change(state, name, number, dice):
    """Returns a random change of points."""
    existing = list(state[name])
    kind = dice.choice(["upsert"] * 3 + ["delete", "delete_by_filter", "set_payload",
                                         "update_vectors", "delete_vectors"])
    if kind == "upsert" or not existing:
        return ["upsert", name, dice.sample(range(IDS), dice.choice([1, 3, 20, 400, 3000])), number]
    if kind == "delete_by_filter":
        return [kind, name, [], state[name][dice.choice(existing)][0]]
    return [kind, name, dice.sample(existing, min(len(existing), dice.choice([1, 5, 200]))), number]


def random_operation(state, names, number, dice):
    """Returns a random operation on the collections `names`, which need not exist yet."""
    name = dice.choice(names)
    if name not in state:
        return ["create", name]
    roll = dice.random()
    if roll < 0.02:
        return ["delete_collection", name]
    if roll < 0.16:
        return [dice.choice(["flush", "optimize", *SETTINGS]), name]
    if roll > 0.33:
        return random_change(state, name, number, dice)
    kind, after, parts = dice.choice(["batch", "transaction"]), copy_state(state), []
    for _ in range(dice.randint(2, 5)):
        target = name if kind == "batch" else dice.choice([one for one in names if one in state])
        parts.append(random_change(after, target, number, dice))
        apply(after, parts[-1])
    return [kind, name, parts]

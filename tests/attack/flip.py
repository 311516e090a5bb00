#!/usr/bin/env python3
"""Damages one file of a closed or killed database and compares all answers with those before.

Each case flips a bit, or overwrites, cuts, extends, deletes or swaps a file in a copy of the
database. Then the copy is opened twice, each time in a new process, and then a backup of it. Every
answer must be correct or an error. A table shows how often the damage was harmless or detected.

A killed database whose store log has lost its last frames may open as it was a few commits earlier
(docs/reliability-reference.md).
"""

import collections
import json
import os
import random
import shutil
import zlib

from attack_support import (Database, MULTI, NO_BACKGROUND, Refused, files_below, finish, in_child,
                            parse_options, temporary_folder)

DIM = 16
POINTS = 12000  # enough for a graph


def vector(key):
    dice = random.Random(key)
    return [round(dice.uniform(-1, 1), 3) for _ in range(DIM)]


def mixed_point(key):
    """Returns a point with all kinds of vectors and a text."""
    row = vector(key)
    vectors = {"": row, "deleted": row, "multi": [row[:2], row[2:4]][:1 + key % 2],
               "sparse": {"indices": [key % 7, 7 + key % 90], "values": row[:2]}}
    return key, vectors, {"n": key % 50, "text": f"w{key % 7} w{key % 90}", "until": "2999-01-01"}


def search(name, key, **more):
    return "query_points", {"collection_name": name, "query": vector(key), "limit": 10, **more}


def matching(**condition):
    return {"filter": {"must": {"key": "n", **condition}}}


QUESTIONS = [
    ("get_collections", {}),
    ("count_points", {"collection_name": "a"}),
    ("count_points", {"collection_name": "b"}),
    ("scroll_points", {"collection_name": "a", "limit": 20000, "with_vector": True}),
    ("scroll_points", {"collection_name": "b", "limit": 20000, "with_vector": True}),
    ("count_points", {"collection_name": "a", **matching(range={"gte": 40})}),
    search("a", 7, params={"exact": True}),
    search("a", 9, **matching(match={"value": 9})),
    search("b", 11),
    ("scroll_points", {"collection_name": "c", "limit": 500, "with_vector": True}),
    search("c", 0, using="sparse", query={"indices": [3, 50], "values": [1, 2]}),
    search("c", 0, using="multi", query=[[1, 2], [-1, 0]]),
    search("c", 0, using="text", query={"text": "w3 w50"}),
    search("c", 8, params={"hnsw_ef": 500}),  # finds the same points as an exact search
    search("a", 8),  # approximate, so it must stay last
]


def ask_all(db):
    """Returns for each question a checksum of the answer, or the name of the error."""
    answers = []
    for operation, body in QUESTIONS:
        try:
            reply = db.raw(json.dumps({operation: body}).encode())
            answers.append(zlib.crc32(reply.rpartition(b',"status":')[0].split(b',"usage":')[0]))
        except Refused as refused:
            answers.append(refused.name)
    return answers


def create_mixed_collection(db):
    dense = {"size": DIM, "distance": "Euclid"}
    db.ask("create_collection", {
        "collection_name": "c", "ttl_field": "until", "quantization_config": {"turbo": {}},
        "vectors": {"": dense, "deleted": {**dense, **MULTI}, "multi": {**dense, **MULTI, "size": 2}},
        "sparse_vectors": {"sparse": {"modifier": "idf"}}})
    db.ask("create_field_index", {
        "collection_name": "c", "field_name": "text", "field_schema": "text"})
    db.upsert("c", map(mixed_point, range(POINTS)))


def create_database(path, crash):
    """Creates files of all kinds. Returns the answers after each of the last commits."""
    db = Database(path)
    for name, memory in (("a", "cached"), ("b", "cold")):
        db.create(name, DIM, memory=memory)
    db.ask("create_field_index", {
        "collection_name": "a", "field_name": "n", "field_schema": "integer"})
    points = [(key, vector(key), {"n": key % 50, "word": f"w{key}"}) for key in range(POINTS)]
    db.upsert("a", points)
    db.upsert("b", points[:600])
    create_mixed_collection(db)
    db.ask("optimize")
    db.close()
    db = Database(path)  # starts a new store log, which has only the commits in `history`
    history = [ask_all(db)]
    for change in (
            lambda: db.upsert("c", map(mixed_point, range(0, POINTS, 20))),
            lambda: db.ask("delete_vector_name", {
                "collection_name": "c", "vector_name": "deleted"}),
            lambda: db.ask("delete_points", {
                "collection_name": "a", "points": list(range(0, POINTS, 100))}),
            lambda: db.upsert("a", [(key + 20000, row, payload)
                                    for key, row, payload in points[:1500]]),
            lambda: db.upsert("b", [(f"text {key}", row, payload)
                                    for key, row, payload in points[:3]]),
            lambda: db.ask("set_payload", {
                "collection_name": "a", "points": [5, 6], "payload": {"n": 77}})):
        change()
        history.append(ask_all(db))
    if not crash:
        db.close()
    return history


def read_database(path):
    """Returns all answers and whether `verify` finds no problem."""
    db = Database(path, NO_BACKGROUND)
    answers = ask_all(db)
    try:
        sound = not db.ask("verify")["problems"]
    except Refused:
        sound = False
    db.close()
    return answers, sound


def read_backup(path):
    with temporary_folder() as folder:
        Database(path, NO_BACKGROUND).backup(folder)
        return read_database(folder)


def choose_file(path, kinds, dice):
    """Returns a file of the database and its kind: its ending, or the start of its name."""
    files = collections.defaultdict(list)
    for name in files_below(path):
        files[os.path.splitext(name)[1] or os.path.basename(name).split("-")[0]].append(name)
    kind = dice.choice(sorted(set(kinds.split(",")) & set(files) or files))
    return dice.choice(files[kind]), kind


def choose_offset(size, dice):
    """Half of the offsets are near the start of a page, where the headers are."""
    offset = dice.randrange(max(size, 1))
    if dice.random() < 0.5:
        offset = offset // 4096 * 4096 + dice.randrange(200)
    return min(offset, max(size - 1, 0))


def overwrite(path, how, offset, dice):
    with open(path, "r+b") as file:
        file.seek(offset)
        old = file.read(1 if how in ("bit", "byte") else 4096)
        if not old:
            return
        new = {"bit": lambda: bytes([old[0] ^ 1 << dice.randrange(8)]),
               "byte": lambda: bytes([dice.randrange(256)]),
               "zeros": lambda: bytes(len(old)),
               "random": lambda: dice.randbytes(len(old))}[how]()
        file.seek(offset)
        file.write(new)


def damage(path, kinds, dice):
    """Damages one file. Returns its kind and a description of the damage."""
    name, kind = choose_file(path, kinds, dice)
    size = os.path.getsize(name)
    offset = choose_offset(size, dice)
    how = dice.choice(["bit"] * 4 + ["cut"] * 2 + ["byte", "zeros", "random", "extend", "delete",
                                                   "empty", "swap"])
    if how == "delete":
        os.unlink(name)
    elif how == "swap":
        other = dice.choice([path for path in files_below(path) if path != name])
        how = "swap with " + os.path.basename(other)
        os.rename(name, name + "~")
        os.rename(other, name)
        os.rename(name + "~", other)
    elif how in ("cut", "empty"):
        os.truncate(name, offset if how == "cut" else 0)
    elif how == "extend":
        with open(name, "ab") as file:
            file.write(dice.randbytes(dice.choice([1, 100, 4096, 8192])))
    else:
        overwrite(name, how, offset, dice)
    return kind, f"{os.path.relpath(name, path)}: {how} at {offset} of {size}"


def judge(answer, history, may_be_older):
    """Names the outcome of opening a damaged database. `wrong` and `died` are findings."""
    if answer[0] == "refused":
        return f"open: {answer[1]}"
    if answer[0] != "ok":
        return "died"
    answers, sound = answer[1]
    if "INTERNAL" in answers:
        return "wrong"
    given = [index for index, value in enumerate(answers) if isinstance(value, int)]
    if any(answers[index] != history[-1][index] for index in given):
        earlier = any(answers[:-1] == state[:-1] for state in history)
        return "earlier commit" if may_be_older and earlier else "wrong"
    if len(given) < len(QUESTIONS):
        return "some answers refused"
    return "harmless" if sound else "found by verify"


def run_case(folder, histories, kinds, dice):
    """Returns the state of the database, the kind of file, the damage, the outcome and the answer."""
    state = dice.choice(["closed", "closed", "closed", "killed"])
    copy = folder + "/copy"
    shutil.copytree(f"{folder}/{state}", copy)
    kind, what = damage(copy, kinds, dice)
    may_be_older = state == "killed" and (kind == ".log" or ".log" in what)
    for _ in range(2):
        answer = in_child(lambda: read_database(copy), 60)
        outcome = judge(answer, histories[state], may_be_older)
        if outcome in ("wrong", "died"):
            break
    else:
        answer = in_child(lambda: read_backup(copy), 60)
        of_backup = judge(answer, histories[state], may_be_older)
        if of_backup in ("wrong", "died"):
            what, outcome = what + ", then a backup", of_backup
    shutil.rmtree(copy)
    return state, kind, what, outcome, answer


def prepare(folder, state):
    """Creates a database. Returns its answers after each commit, the last ones after reopening."""
    made = in_child(lambda: create_database(f"{folder}/{state}", state == "killed"), 120)
    shutil.copytree(f"{folder}/{state}", folder + "/copy")
    opened = in_child(lambda: read_database(folder + "/copy"))
    shutil.rmtree(folder + "/copy")
    assert made[0] == "ok" and opened[0] == "ok" and opened[1][1], (made, opened)
    assert made[1][-1][:-1] == opened[1][0][:-1], (made, opened)
    return made[1][:-1] + [opened[1][0]]


def main():
    options = parse_options(__doc__, cases=1000, kinds="")
    dice = random.Random(options.seed)
    table = collections.Counter()
    failed = 0
    with temporary_folder() as folder:
        histories = {state: prepare(folder, state) for state in ("closed", "killed")}
        for _ in range(options.cases):
            state, kind, what, outcome, answer = run_case(folder, histories, options.kinds, dice)
            table[state, kind, outcome] += 1
            if outcome in ("wrong", "died"):
                failed += 1
                print(f"FAILED {state} database, {what}: {outcome}: {answer}", flush=True)
    for (state, kind, outcome), number in sorted(table.items()):
        print(f"{state:8} {kind:10} {outcome:22} {number}")
    finish(options.cases - failed, failed)


if __name__ == "__main__":
    main()

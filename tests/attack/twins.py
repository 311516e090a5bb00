#!/usr/bin/env python3
"""Sends the same random requests to two databases and compares all answers.

The first database stays in memory, without background work. The second is on disk. It is flushed,
optimised, reopened and replaced by its own backup at random moments. The requests use all kinds of
vectors, texts and expiry, and they create and delete vectors.
"""

import json
import random
import shutil

from attack_support import (Database, IN_MEMORY, MULTI, NO_BACKGROUND, Refused, parse_options,
                            run_rounds)

NAME = {"collection_name": "a"}
IDS = 3000
WORDS = ["a", "the", "ship", "ships", "Éa", "日本語", "x" * 300, "\0", "7", "İ"]
EXPIRED = {"must": {"key": "until", "range": {"lt": "2001-01-01"}}}


def answer(db, operation, body):
    """Returns the result of a request, or the name of an error that the request can cause."""
    try:
        result = db.ask(operation, {**NAME, **body})
    except Refused as refused:
        assert refused.name in ("INVALID", "NOT_FOUND", "EXISTS"), f"{operation}: {refused}"
        return refused.name
    return result.get("operation_id", result) if isinstance(result, dict) else result


class Twins:
    """Two databases that must contain the same points."""

    def __init__(self, folder, seed):
        self.dice, self.path, self.vectors = random.Random(seed), folder + "/db", {}
        self.memory, self.disk = Database(None, IN_MEMORY | NO_BACKGROUND), Database(self.path)
        self.both("create_collection")
        self.create_vector()
        self.create_index()

    def both(self, operation, **body):
        first, second = (answer(db, operation, body) for db in (self.memory, self.disk))
        assert first == second, f"{operation} {json.dumps(body):.300}:\n{first!s:.500}\n{second!s:.500}"
        return first

    def keys(self):
        return self.dice.sample(range(IDS), self.dice.choice([1, 30, 30, 1500]))

    def selection(self):
        return {"must": {"has_id": self.keys()}}

    def text(self):
        return " ".join(self.dice.choices(WORDS, k=self.dice.randrange(6)))

    def vector(self, name):
        dice, dense = self.dice, self.vectors[name].get("dense")
        if dense is None:
            indices = dice.sample([0, 1, 2, 4096, 2**31, 2**32 - 1], dice.randrange(4))
            return {"indices": indices, "values": dice.choices([0, 1, -2, 1e-45, 900], k=len(indices))}
        rows = [list(dice.randbytes(dense["size"])) for _ in range(dice.randint(1, 3))]
        return rows if "multivector_config" in dense else rows[0]

    def some_vectors(self):
        return {name: self.vector(name) for name in self.vectors if self.dice.random() < 0.8}

    def create_vector(self):
        choice, name = self.dice.choice, self.dice.choice("pqrs")
        dense = {"size": choice([1, 3, 100]), "distance": choice(["Dot", "Manhattan"]),
                 "datatype": choice(["float32", "float16", "uint8"]),
                 "memory": choice(["cached", "cold", "pinned"])}
        settings = choice([{"dense": dense}, {"dense": {**dense, **MULTI}},
                           {"sparse": {"modifier": choice(["none", "idf"])}}])
        self.both("create_vector_name", vector_name=name, **settings)
        self.vectors.setdefault(name, settings)

    def delete_vector(self):
        name = self.dice.choice("pqrs")
        self.both("delete_vector_name", vector_name=name)
        self.vectors.pop(name, None)

    def create_index(self):
        self.both("create_field_index", field_name="text", field_schema={
            "type": "text", "phrase_matching": self.dice.random() < 0.5,
            "tokenizer": self.dice.choice(["word", "whitespace", "multilingual"])})

    def upsert(self):
        self.both("upsert_points", points=[
            {"id": key, "vector": self.some_vectors(), "payload": {"text": self.text()}}
            for key in self.keys()])

    def update_vectors(self):
        points = self.both("get_points", ids=self.keys())
        changes = [{"id": point["id"], "vector": self.some_vectors()} for point in points]
        self.both("update_vectors", points=[change for change in changes if change["vector"]])

    def delete_vectors(self):
        self.both("delete_vectors", points=self.keys(), vector=list(self.some_vectors()))

    def set_payload(self):
        self.both("set_payload", filter=self.selection(), payload={"text": [self.text(), 1, "a"]})

    def delete(self):
        self.both("delete_points", filter=self.dice.choice([{}] + [self.selection()] * 5))

    def expire(self):
        self.both("update_collection", ttl_field="until")
        self.both("set_payload", filter={"must": {"has_id": self.keys()[:500]}},
                  payload={"until": ["9999-12-31", "0001-01-01"]})
        self.memory.ask("delete_points", {**NAME, "filter": EXPIRED})
        self.optimize()

    def flush(self):
        self.disk.ask("flush")

    def optimize(self):
        self.disk.ask("optimize")

    def reopen(self):
        self.disk.close()
        self.disk = Database(self.path, self.dice.choice([0, NO_BACKGROUND]))

    def restore(self):
        self.disk.backup(self.path + "~")
        self.disk.close()
        shutil.rmtree(self.path)
        shutil.move(self.path + "~", self.path)
        self.disk = Database(self.path)

    def compare(self):
        self.both("count_points")
        self.both("scroll_points", offset=self.dice.randrange(IDS), limit=100, with_vector=True)
        for more in ({}, {"filter": self.selection()}):
            self.both("query_points", using="text", query={"text": self.text()}, **more)
            for name in self.vectors:
                self.both("query_points", using=name, query=self.vector(name), **more)
        problems = self.disk.ask("verify")["problems"]
        assert not problems, problems


STEPS = ("create_vector create_vector delete_vector create_index upsert upsert upsert update_vectors "
         "delete_vectors set_payload delete expire flush optimize reopen restore").split()


def run_round(folder, seed, count):
    twins = Twins(folder, seed)
    steps = twins.dice.choices(STEPS, k=count)
    for number, step in enumerate(steps):
        try:
            getattr(twins, step)()
            if twins.dice.random() < 0.5:  # otherwise the next step may have to load the collection
                twins.compare()
        except (AssertionError, Refused) as error:
            return f"after {' '.join(steps[:number + 1])}: {error}"
    return None


def main():
    options = parse_options(__doc__, rounds=50, steps=60)
    run_rounds(options, lambda folder, seed: run_round(folder, seed, options.steps))


if __name__ == "__main__":
    main()

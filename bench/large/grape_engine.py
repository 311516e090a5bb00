"""Grape with its default settings. On disk: `memory_bytes_max` and the placement `cold`."""

import time

import grapedb

from engines import EF_VALUES, Effort, Setup
from mixtures import DIM, FIELDS, Batch, K, Range, Vectors

QUIET_SECONDS = 1.0
QUIET_PERIODS_MAX = 120


class Grape:
    commits_per_settle = 0

    def __init__(self, setup: Setup, create: bool) -> None:
        self.setup = setup
        self.db = grapedb.open(setup.folder, create=create, memory_bytes_max=setup.memory_bytes or 0)
        if not create:
            self.points = self.db.collection("points")
        elif setup.on_disk:
            self.points = self.db.create_collection("points", vectors={"": {"dim": DIM, "memory": "cold"}})
        else:
            self.points = self.db.create_collection("points", dim=DIM)
            for field in FIELDS:
                self.points.create_index(field, "integer")

    def efforts(self) -> list[Effort]:
        return [{"ef": ef} for ef in EF_VALUES]

    def add(self, batch: Batch) -> None:
        self.points.upsert(batch.ids, batch.vectors, None if self.setup.on_disk else batch.payloads())

    def build(self) -> None:
        self.db.optimize()
        self.settle()

    def settle(self) -> None:
        # The status can be green between two pieces of background work, so the process must also be idle.
        quiet = 0
        while quiet < QUIET_PERIODS_MAX:
            start = time.process_time()
            time.sleep(QUIET_SECONDS)
            if time.process_time() - start > 0.01 * QUIET_SECONDS:
                quiet = 0
            elif self.points.info()["status"] == "green":
                return
            else:
                quiet += 1
        raise RuntimeError(f"the collection is idle, but not green: {self.db.health()['checks']}")

    def search(self, query: Vectors, effort: Effort, where: Range | None) -> list[int]:
        condition = None
        if where is not None:
            bounds = {"match": {"value": where.low}} if where.low == where.high else \
                {"range": {"gte": where.low, "lte": where.high}}
            condition = {"must": [{"key": where.field, **bounds}]}
        hits = self.points.search(query, K, filter=condition, payload=False, ef=effort.get("ef"))
        return [int(hit.id) for hit in hits]

    def close(self) -> None:
        self.db.close()

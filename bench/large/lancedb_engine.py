"""LanceDB: IVF_RQ, which its documentation recommends for searches with filters, with exact rescoring.

On disk, the cache of the index gets the memory, and codes have one bit if the default of five does not fit.
New points are scanned until optimize() is called. The dot product of unit vectors is their cosine.
"""

import datetime
import os
import warnings
from typing import Any

os.environ.setdefault("LANCE_LOG", "error")

import lancedb  # type: ignore[import-not-found, unused-ignore]
import pyarrow  # type: ignore[import-not-found, import-untyped, unused-ignore]

from engines import PROBES, Effort, Setup
from mixtures import DIM, FIELDS, Batch, K, Range, Vectors, fields


class LanceDb:
    commits_per_settle = 20  # from the documentation of optimize()

    def __init__(self, setup: Setup, create: bool) -> None:
        self.setup = setup
        self.bits = 5 if setup.fits(5 * DIM / 8) else 1
        self.fields = () if setup.on_disk else FIELDS
        db = lancedb.connect(setup.folder, session=lancedb.Session(index_cache_size_bytes=setup.memory_bytes))
        self.schema = pyarrow.schema([("id", pyarrow.int64()), ("vector", pyarrow.list_(pyarrow.float32(), DIM)),
                                      *((name, pyarrow.int64()) for name in self.fields)])
        self.table: Any = db.create_table("points", schema=self.schema) if create else db.open_table("points")

    def efforts(self) -> list[Effort]:
        return [{"nprobes": probes, "refine_factor": 2 if self.bits > 1 else min(20, 4 + probes // 16)}
                for probes in PROBES]

    def add(self, batch: Batch) -> None:
        vectors = pyarrow.FixedSizeListArray.from_arrays(batch.vectors.reshape(-1), DIM)
        columns = fields(batch.ids)
        self.table.add(pyarrow.table([batch.ids, vectors, *(columns[name] for name in self.fields)],
                                     schema=self.schema))

    def build(self) -> None:
        # Compacts first, because compaction would rewrite an index, and deletes the old files.
        with warnings.catch_warnings(action="ignore"):  # about other readers, of which there are none
            self.table.optimize(cleanup_older_than=datetime.timedelta(0))
        self.table.create_index("vector", config=lancedb.index.IvfRq(distance_type="dot", num_bits=self.bits))
        for name in self.fields:
            self.table.create_index(name, config=lancedb.index.Bitmap())

    def settle(self) -> None:
        # Old versions stay, because a search in another thread may still read them.
        self.table.optimize()

    def search(self, query: Vectors, effort: Effort, where: Range | None) -> list[int]:
        request = self.table.search(query, "vector").distance_type("dot").limit(K).select(["id", "_distance"])
        if effort:
            request = request.nprobes(effort["nprobes"]).refine_factor(effort["refine_factor"])
        if where is not None:
            request = request.where(where.sql(), prefilter=True)
        ids: list[int] = request.to_arrow()["id"].to_pylist()
        return ids

    def close(self) -> None:
        self.table = None

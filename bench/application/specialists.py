"""Libraries that each do one part of a request, and so show what is possible.

LMDB neither compresses nor verifies, and DuckDB has its table in memory.
"""

from pathlib import Path
from typing import Any

import duckdb
import lmdb
import orjson
import pyarrow  # type: ignore[import-untyped, unused-ignore]
import tantivy

from passages import Passages


class Specialists:
    def __init__(self, folder: Path, data: Passages) -> None:
        is_new = not folder.exists()
        self.text_folder = folder / "tantivy"
        self.text_folder.mkdir(parents=True, exist_ok=True)
        self.index = tantivy.Index(tantivy.SchemaBuilder().add_text_field("text").build(), str(self.text_folder))
        self.store = lmdb.open(str(folder / "lmdb"), map_size=1 << 36, sync=False)
        if is_new:
            self.fill(data)
        self.index.reload()
        self.searcher, self.reader = self.index.searcher(), self.store.begin()
        self.tables = duckdb.connect(config={"threads": 1})
        self.tables.from_arrow(pyarrow.Table.from_pylist(data.payloads)).create("passages")

    def fill(self, data: Passages) -> None:
        writer = self.index.writer(heap_size=1 << 30, num_threads=1)
        with self.store.begin(write=True) as transaction:
            for point, payload in zip(data.ids, data.payloads, strict=True):
                writer.add_document(tantivy.Document(text=payload["text"]))
                transaction.put(point.encode(), orjson.dumps(payload))
        writer.commit()
        writer.wait_merging_threads()

    def rank(self, text: str) -> Any:
        return self.searcher.search(self.index.parse_query(text, ["text"]), 10, count=False).hits

    def get(self, ids: list[str]) -> list[Any]:
        return [orjson.loads(self.reader.get(each.encode())) for each in ids]

    def facet(self, since: int) -> Any:
        return self.tables.execute(f'SELECT "group", count(*) FROM passages WHERE time >= {since} '
                                   "GROUP BY 1 ORDER BY 2 DESC LIMIT 10").fetchall()

    def documents(self) -> Any:
        return pyarrow.table(self.tables.sql("SELECT document FROM passages"))

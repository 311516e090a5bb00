"""The interface of the engines that live.py and large.py compare.

Writes have the default durability of each engine, so only Grape syncs each commit. The time to convert
points and queries to the objects of a package counts for its engine.
"""

import importlib
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple, Protocol

from mixtures import Batch, Range, Vectors

# Search settings by name. Empty: the defaults of the engine.
Effort = dict[str, int]

EF_VALUES = (10, 14, 20, 28, 40, 56, 80, 112, 160, 224, 320, 448, 640, 896, 1280)
PROBES = (1, 2, 4, 8, 12, 16, 24, 32, 48, 64, 96, 128, 192, 256, 384, 512, 768, 1024)
# name: (package, file, class). A file is imported only in the process that measures its engine.
ADAPTERS = {
    "grape": ("grapedb", "grape_engine.py", "Grape"),
    "zvec": ("zvec", "zvec_engine.py", "Zvec"),
    "zvec-diskann": ("zvec", "zvec_engine.py", "ZvecDiskAnn"),
    "lancedb": ("lancedb", "lancedb_engine.py", "LanceDb"),
    "qdrant-edge": ("qdrant_edge", "qdrant_edge_engine.py", "QdrantEdge"),
    "faiss": ("faiss", "faiss_engine.py", "Faiss"),
}


class Setup(NamedTuple):
    engine: str
    folder: Path
    points: int
    # None: the index may be in memory, and points have payloads with indexes.
    # Otherwise: vectors stay on disk, and points have no payloads.
    memory_bytes: int | None = None

    @property
    def on_disk(self) -> bool:
        return self.memory_bytes is not None

    def fits(self, bytes_per_point: float) -> bool:
        return self.memory_bytes is None or self.points * bytes_per_point <= self.memory_bytes


class Engine(Protocol):
    def __init__(self, setup: Setup, create: bool) -> None:
        """Creates or opens the database in `setup.folder`."""

    @property
    def commits_per_settle(self) -> int:
        """How often a writer must call settle(). 0: never, because the engine works in the background."""

    def efforts(self) -> Sequence[Effort]:
        """Returns search settings in order of rising recall."""

    def add(self, batch: Batch) -> None:
        """Inserts points that do not exist yet."""

    def build(self) -> None:
        """Indexes all points after the import."""

    def settle(self) -> None:
        """Does or awaits the work that later writes have caused."""

    def search(self, query: Vectors, effort: Effort, where: Range | None) -> list[int]:
        """Returns the ids of the K nearest points."""

    def close(self) -> None: ...


def load(name: str) -> type[Engine]:
    _, file, attribute = ADAPTERS[name]
    kind: type[Engine] = getattr(importlib.import_module(Path(file).stem), attribute)
    return kind

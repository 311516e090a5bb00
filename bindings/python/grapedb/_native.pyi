"""The extension module: the C library with Python's types. native.cc implements it."""

from collections.abc import Callable, Sequence
from typing import Any, TypeAlias

import numpy as np
import numpy.typing as npt

VERSION: str
JSON: int
MIXED: int
DURABILITY_FULL: int
DURABILITY_GROUP: int
DURABILITY_NONE: int
OPEN_MUST_EXIST: int
OPEN_IN_MEMORY: int
OPEN_NO_BACKGROUND: int
OPEN_NO_AUTOMATIC_INDEXES: int
OPEN_SHARED: int
OPEN_WARM_UP: int
OPEN_READ_ONLY: int

# name, index of the point that each vector belongs to (None: all points, in order), dimensions, number of
# floats, and the offset of the first one in the reply. Only for multi-vectors and sparse vectors: how many
# vectors or values each point has. Only for sparse vectors: the offset of the first index.
VectorColumn: TypeAlias = tuple[str, list[int] | None, int, int, int, list[int] | None, int | None]
# ids, versions, payloads as a JSON array, vectors, scores, order values. Lists that the reply does not
# contain are empty, and so is the text.
Columns: TypeAlias = tuple[list[int | str], list[int], str, list[VectorColumn], list[float],
                           list[int | float]]
# value, points, and the point of the other collection
GroupColumns: TypeAlias = tuple[str | int, Columns, Columns | None]

class Buffer:
    """A reply. It supports the buffer protocol."""
    def __buffer__(self, flags: int, /) -> memoryview: ...

class Database:
    """An open database. All methods release the GIL."""
    def __init__(self, path: bytes, flags: int, durability: int, group_delay_ms: int,
                 threads_max: int, waiting_max: int, memory_bytes_max: int, key: str | None,
                 log: Callable[[int, str], object]) -> None: ...
    def close(self) -> None: ...
    def request(self, encoding: int, message: bytes, blobs: Sequence[Any], /) -> Buffer: ...
    def submit(self, encoding: int, message: bytes, blobs: Sequence[Any],
               done: Callable[[Buffer | None, Exception | None], object], /) -> int: ...
    def cancel(self, ticket: int, /) -> None: ...
    def backup(self, path: bytes, collection: str | None, key: str | None,
               progress: Callable[[int, int], object] | None, /) -> None: ...
    def health(self) -> Buffer: ...
    def register_embedder(self, model: str,
                          embed: Callable[[list[str], bool], npt.NDArray[np.float32]], /) -> None: ...
    def rest(self, method: str, path: bytes, query: bytes, body: bytes, /) -> tuple[int, bytes]: ...

def read_points(reply: Buffer, /) -> tuple[list[Columns], int | str | None]:
    """Returns the lists of points in a reply (one for each search), and the id of the next page."""

def read_groups(reply: Buffer, /) -> list[GroupColumns]:
    """Returns the groups in a reply."""

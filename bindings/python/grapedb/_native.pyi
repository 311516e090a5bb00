"""The extension module: the C library with Python's types. native.cc implements it."""

from collections.abc import Callable, Sequence
from typing import Any, TypeAlias, TypeVar

import numpy as np
import numpy.typing as npt

from .results import Points

_R = TypeVar("_R")

VERSION: str
JSON: int
MIXED: int
COLUMNS: int
FLATBUFFERS: int
DURABILITY_FULL: int
DURABILITY_GROUP: int
DURABILITY_NONE: int
OPEN_MUST_EXIST: int
OPEN_IN_MEMORY: int
OPEN_NO_BACKGROUND: int
OPEN_NO_AUTOMATIC_INDEXES: int
OPEN_SHARED: int
OPEN_WARM_UP: int
OPEN_LOW_PRIORITY: int
OPEN_READ_ONLY: int

# name, index of the point that each vector belongs to (None: all points, in order), dimensions, number of
# floats, and the offset of the first one in the reply. Only for multi-vectors and sparse vectors: how many
# vectors or values each point has. Only for sparse vectors: the offset of the first index.
VectorColumn: TypeAlias = tuple[str, list[int] | None, int, int, int, list[int] | None, int | None]
# Points, hits or ordered points, and the vectors that they still lack.
Columns: TypeAlias = tuple[Points[Any], list[VectorColumn]]
# value, points, and the point of the other collection
GroupColumns: TypeAlias = tuple[str | int, Columns, Columns | None]

class Buffer:
    """A reply. It supports the buffer protocol."""
    def __buffer__(self, flags: int, /) -> memoryview: ...

class Database:
    """An open database. All methods release the GIL."""
    def __init__(self, path: bytes, flags: int, durability: int, group_delay_ms: int,
                 threads_max: int, waiting_max: int, memory_bytes_max: int, key: str | None,
                 log: Callable[[int, str], object], build_threads_max: int, archive: str | None) -> None: ...
    def close(self) -> None: ...
    def request(self, encoding: int, message: bytes, blobs: Sequence[Any], /) -> Buffer: ...
    def submit(self, encoding: int, message: bytes, blobs: Sequence[Any],
               done: Callable[[Buffer | None, Exception | None], object], /) -> int: ...
    def search(self, *arguments: Any) -> Points[Any] | None:
        """Runs one search with the arguments of `encode_batch()` after `threads`. Returns None where that
        does, and if the search is to return vectors."""
    def upsert_arrow(self, stream: object, options: bytes, rows_max: int,
                     done: Callable[[int, Buffer], object], /) -> None:
        """Upserts the batches in the capsule of an Arrow stream. Calls `done` with the rows and the reply of each request."""
    def cancel(self, ticket: int, /) -> None: ...
    def backup(self, path: bytes, collection: str | None, key: str | None,
               progress: Callable[[int, int], object] | None, one_file: bool, /) -> None: ...
    def restore(self, source: bytes, options: bytes, /) -> Buffer: ...
    def release_memory(self) -> None: ...
    def health(self) -> Buffer: ...
    def register_embedder(self, model: str,
                          embed: Callable[[list[str], bool], npt.NDArray[np.float32]], /) -> None: ...
    def rest(self, method: str, path: bytes, query: bytes, body: bytes, /) -> tuple[int, bytes]: ...

# The values of a column: a list, or the name of a type of Arrow and its buffers.
PageColumn: TypeAlias = list[Any] | tuple[str, list[bytes]]

def read_page_as_lists(reply: Buffer, /) -> tuple[bytes, PageColumn, list[tuple[str, bytes, PageColumn]],
                                                  list[VectorColumn], int | str | None]:
    """Returns these parts of a scroll's reply in COLUMNS: a uint64 for each point that never descends in the order of ids;
    the ids; each field with the uint32 rows that have it, and its values; the vectors; the next offset."""

def read_page_as_buffers(reply: Buffer, /) -> tuple[bytes, PageColumn, list[tuple[str, bytes, PageColumn]],
                                                    list[VectorColumn], int | str | None]:
    """Does the same, but returns buffers for the columns that have one simple type."""

def take_texts(ends: Any, texts: Any, order: Any, new_ends: Any, new_texts: Any, /) -> None:
    """Copies Arrow's strings at the positions in an array of intp to the two buffers of a new array."""

def make_stop() -> object:
    """Returns a token that ends calls early."""

def call_with_stop(stop: object, function: Callable[[], _R], /) -> _R:
    """Calls `function` with the token set for this thread. Not for the main thread, which has one for Ctrl-C."""

def is_stopped() -> bool:
    """Whether the call that this thread works for is stopped."""

def request_stop(stop: object, /) -> None:
    """Stops the running and later calls that use the token, and does not wait for them."""

def arrow_columns(stream: object, /) -> list[tuple[str, str, str]]:
    """Returns for each column in the capsule of an Arrow stream: its name, its format, and that of its items."""

def arrow_lines(stream: object, /) -> list[Buffer]:
    """Returns the rows of each batch in the capsule of an Arrow stream, as JSON lines."""

def read_points(reply: Buffer, /) -> tuple[list[Columns], int | str | None]:
    """Returns the lists of points in a reply (one for each search), and the id of the next page."""

def read_groups(reply: Buffer, /) -> list[GroupColumns]:
    """Returns the groups in a reply."""

def read_arrays(reply: Buffer, /) -> tuple[bytes, bytes, list[int | str], bytes]:
    """Returns for a batch of searches: the number of hits of each (uint64); the ids of all hits, as uint64
    if they are numbers and otherwise as the list; and their scores (float32)."""

def plain_json(value: object, convert: Callable[[object], object], /) -> bytes | None:
    """Returns what `json.dumps()` prints without spaces, as UTF-8. `convert` is its `default`. Returns None for
    what is rare: subclasses, keys that are not strings, huge numbers, deep nesting, and all that JSON cannot hold."""

def encode_get(ids: Any, collection: str, transaction: int | None, payload: object, vectors: object, /) -> bytes | None:
    """Returns the request `get_points` as FlatBuffers, or None if an argument does not have the plainest type."""

def encode_batch(threads: int, query: Any, collection: str, transaction: int | None, limit: int, filter: str | None,
                 payload: object, vectors: object, using: str, offset: int, score_threshold: float | None,
                 exact: bool, ef: int | None, recall: float | None, /) -> bytes | None:
    """Returns a request as FlatBuffers, or None if an argument does not have the plainest type. `query` is
    a list or an array of floats, a query as JSON, or the number of rows in blob 0, for a batch."""

def encode_groups(by: str, size: int, /, *search: Any) -> bytes | None:
    """Like `encode_batch()` after `threads`, for one search in groups."""

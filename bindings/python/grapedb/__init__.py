"""Grape, a vector database that runs inside your program.

>>> import grapedb
>>> from grapedb import Field
>>> with grapedb.open("words.grape") as db:
...     words = db.create_collection("words", dim=2, if_not_exists=True)
...     written = words.upsert([1, 2, 3], [[1, 0], [0, 1], [1, 1]],
...                            [{"word": "oak", "rank": 7}, {"word": "elm", "rank": 3}, {"word": "ash"}])
...     words.search([0.9, 0.2], limit=5, filter=Field("rank") >= 1)
[Hit(id=1, score=0.9762, payload={'rank': 7, 'word': 'oak'}),
 Hit(id=2, score=0.2169, payload={'rank': 3, 'word': 'elm'})]

Where to read on: `help(grapedb.Database)`, `help(grapedb.Collection)`, `help(grapedb.Field)` for filters, and
`help(grapedb.errors)`. Pages that they mention, such as docs/filters.md, are in the folder of the package.
"""

from . import embedders as embedders
from ._native import VERSION as __version__
from ._types import (Distance as Distance, Durability as Durability, FieldType as FieldType,
                     PayloadSelection as PayloadSelection, PointId as PointId, PointIds as PointIds,
                     Prefetch as Prefetch, Query as Query, SparseVector as SparseVector,
                     Text as Text, VectorParams as VectorParams, Vectors as Vectors,
                     VectorSelection as VectorSelection)
from .aio import AsyncCollection, AsyncDatabase, AsyncTransaction
from .collection import Collection
from .database import Database, Transaction
from .errors import (BusyError as BusyError, CancelledError as CancelledError,
                     ClosedError as ClosedError, ConflictError as ConflictError,
                     CorruptError as CorruptError, CrossShardError as CrossShardError,
                     EncryptionKeyError as EncryptionKeyError, Error as Error, ExistsError as ExistsError,
                     ForkedError as ForkedError, FullError as FullError,
                     InternalError as InternalError, InvalidError as InvalidError, IoError as IoError,
                     LimitError as LimitError, NoMemoryError as NoMemoryError,
                     NotFoundError as NotFoundError, ReadOnlyError as ReadOnlyError,
                     RetryError as RetryError, UnknownOutcomeError as UnknownOutcomeError,
                     UnsupportedError as UnsupportedError)
from .filters import Field, Filter, FilterLike as FilterLike, GeoPoint as GeoPoint
from .qdrant import async_qdrant_client, qdrant_client
from .results import (Bucket as Bucket, Changes as Changes, Commit as Commit, FacetValue as FacetValue,
                      Group as Group, Hit, HitArrays as HitArrays, Numbers as Numbers, OrderedPoint, Pair as Pair,
                      Point, Points as Points, Written as Written)

open = Database
open_async = AsyncDatabase

# What `help(grapedb)` describes. Other names are exported by `import X as X`, because help() would add the
# inherited methods of dictionaries, lists, tuples and exceptions. Without `open`, so that
# `from grapedb import *` does not hide Python's own function.
__all__ = [
    "Database", "AsyncDatabase", "Collection", "AsyncCollection", "Transaction", "AsyncTransaction", "Field",
    "Filter", "Point", "Hit", "OrderedPoint", "qdrant_client", "async_qdrant_client", "__version__",
]

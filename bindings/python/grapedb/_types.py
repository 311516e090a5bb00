"""Types of arguments that several modules use."""

import uuid
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal, NotRequired, TypeAlias, TypedDict

import numpy as np
import numpy.typing as npt

#: The id of a point: a number from 0 to 2**64 - 1, a UUID or any other string of up to 255 bytes.
PointId: TypeAlias = int | str | uuid.UUID
#: Several ids, for example a list or a NumPy array.
PointIds: TypeAlias = Sequence[PointId] | npt.NDArray[np.integer]
#: A table of pandas, polars, Arrow, DuckDB or Hugging Face, or one of its columns.
Table: TypeAlias = Any


class Text(TypedDict):
    """A text that takes the place of a vector. An embedder turns it into one; see
    `Database.register_embedder()`."""

    text: str
    model: str
    options: NotRequired[Mapping[str, Any]]


#: The values of a sparse vector that are not zero, by their index: `{3: 0.5, 17: 2.0}`.
SparseVector: TypeAlias = Mapping[int, float]
#: One vector for each point: a NumPy array with one vector in each row, a list of lists or an iterator.
#: Multi-vectors are two-dimensional arrays, sparse vectors are dictionaries. Or a list of texts.
Vectors: TypeAlias = (npt.ArrayLike | Iterable[npt.ArrayLike] | Iterable[SparseVector]
                      | Iterable[Text])
#: What to search for: a vector, the id of a point, or one of the queries in docs/search.md, such as
#: `{"recommend": {"positive": [1, 2]}}`.
Query: TypeAlias = Vectors | SparseVector | Text | PointId | Mapping[str, Any]
#: Searches whose results are the input of another one: dictionaries with the members `query`, `using`,
#: `limit`, `filter`, `prefetch` and others, as docs/requests.md describes them.
Prefetch: TypeAlias = Mapping[str, Any] | Iterable[Mapping[str, Any]]
#: When a write is on disk: "full": before the call returns; {"group": 20}: at most 20 ms later;
#: "none": when the operating system writes it.
Durability: TypeAlias = Literal["full", "none"] | Mapping[Literal["group"], int]
#: How vectors are compared. With "cosine" and "dot", a higher score is nearer, with "euclid" (or
#: "l2"), "manhattan" and "hamming" a lower one. "hamming" counts the bits that differ in vectors of bytes.
Distance: TypeAlias = Literal["cosine", "dot", "euclid", "l2", "manhattan", "hamming"]
#: Types of payload indexes.
FieldType: TypeAlias = Literal["keyword", "integer", "float", "bool", "datetime", "uuid", "geo", "text"]
#: Parts of a payload to return: all, none, the given paths, or {"exclude": paths}.
PayloadSelection: TypeAlias = bool | Sequence[str] | Mapping[Literal["include", "exclude"],
                                                             Sequence[str]]
#: Vectors to return: all, none, or those with the given names.
VectorSelection: TypeAlias = bool | Sequence[str]


class VectorParams(TypedDict, total=False):
    """The settings of a named vector. `dim` is required, except for sparse vectors."""

    dim: int
    distance: Distance
    datatype: Literal["float32", "float16", "uint8", "int8", "turbo4", "turbo8", "turbo16"]
    memory: Literal["cached", "pinned", "cold"]
    model: str
    #: How exact the vectors are that searches keep in memory: docs/quantization.md.
    quantization_config: Mapping[str, Any]
    #: True: each point has several vectors under this name.
    multi: bool
    #: True: vectors are dictionaries of the values that are not zero. They only have the settings `idf` and
    #: `model`.
    sparse: bool
    #: True: a value counts more if few points have its index.
    idf: bool

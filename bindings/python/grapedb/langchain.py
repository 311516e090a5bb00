"""A vector store for LangChain. It needs the package `langchain-core`; docs/frameworks.md has an example."""

from __future__ import annotations

import os
import uuid
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Self

import numpy as np
from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_core.vectorstores import VectorStore
from langchain_core.vectorstores.utils import maximal_marginal_relevance

from ._arguments import as_list
from ._texts import path_of
from .database import Database
from .errors import InvalidError, NotFoundError, UnsupportedError
from .filters import Field, Filter
from .results import Hit, Point

MetadataFilter = Mapping[str, Any] | Filter | str | None


class GrapeVectorStore(VectorStore):
    """Keeps documents in a collection, which the first write creates, with the distance "cosine".

    The payload of a point has the keys `id`, `page_content` and `metadata`.

    The `filter` of a search is a dictionary with values that the metadata must have, such as `{"page": 1}`, where
    a list stands for any of its values. Or it is a filter on the payload, such as `Field("metadata.page") > 1`.
    Other options of a search, such as `score_threshold` and `recall`, are those of `Collection.search()`.

    Args:
        embedding: Turns texts into vectors.
        database: An open database, or what `grapedb.open()` takes: a directory, ":memory:" or a URL.
    """

    def __init__(self, embedding: Embeddings, database: Database | str | os.PathLike[str] = ":memory:",
                 collection_name: str = "langchain") -> None:
        self._embedding = embedding
        self.database = database if isinstance(database, Database) else Database(database)
        self.collection = self.database.collection(collection_name)

    @property
    def embeddings(self) -> Embeddings:
        return self._embedding

    @classmethod
    def from_texts(cls, texts: list[str], embedding: Embeddings, metadatas: list[dict[str, Any]] | None = None, *,
                   ids: list[str] | None = None, **options: Any) -> Self:
        """Creates a store with the `options` of the constructor, and adds the texts."""
        store = cls(embedding, **options)
        store.add_texts(texts, metadatas, ids=ids)
        return store

    def add_texts(self, texts: Iterable[str], metadatas: list[dict[str, Any]] | None = None, *,
                  ids: Sequence[str | None] | None = None, **_: Any) -> list[str]:
        """Adds texts in one commit, or replaces those with the same ids. A text without an id gets a random UUID."""
        texts = as_list(texts, "texts")
        names = [str(uuid.uuid4() if each is None else each) for each in _one_for_each(texts, ids, "ids")]
        # The id is in the payload too, because a point of an old collection lacks the spelling of a UUID.
        payloads = [{"id": name, "page_content": text, "metadata": metadata or {}}
                    for name, text, metadata in zip(names, texts, _one_for_each(texts, metadatas, "metadatas"),
                                                    strict=True)]
        if texts:
            vectors = self._embedding.embed_documents(texts)
            if not self.database.collection_exists(self.collection.name):
                self.database.create_collection(self.collection.name, len(vectors[0]), if_not_exists=True)
            self.collection.upsert(names, vectors, payloads)
        return names

    def delete(self, ids: list[str] | None = None, *, filter: MetadataFilter = None, **_: Any) -> bool:
        """Deletes the documents that have one of the ids and match the filter. One of the two is required."""
        condition = _filter_of(filter)
        if ids is not None:
            named = Filter.has_id(_names(ids))
            condition = named if condition is None else named & condition
        if condition is None:
            raise InvalidError("expected ids or a filter; to delete all documents, delete the collection")
        _if_created(lambda: [self.collection.delete(condition)])
        return True

    def get_by_ids(self, ids: Sequence[str], /) -> list[Document]:
        """Returns the documents that exist, in the order of `ids`."""
        return [_document(point) for point in _if_created(lambda: self.collection.get_many(_names(ids)))]

    def similarity_search(self, query: str, k: int = 4, **options: Any) -> list[Document]:
        return self.similarity_search_by_vector(self._embedding.embed_query(query), k, **options)

    def similarity_search_by_vector(self, embedding: list[float], k: int = 4, **options: Any) -> list[Document]:
        return [_document(hit) for hit in self._search(embedding, k, **options)]

    def similarity_search_with_score(self, query: str, k: int = 4, **options: Any) -> list[tuple[Document, float]]:
        """Returns documents with their scores. With the distance "cosine", a higher score is nearer."""
        return [(_document(hit), hit.score) for hit in self._search(self._embedding.embed_query(query), k, **options)]

    def max_marginal_relevance_search(self, query: str, k: int = 4, fetch_k: int = 20, lambda_mult: float = 0.5,
                                      **options: Any) -> list[Document]:
        return self.max_marginal_relevance_search_by_vector(self._embedding.embed_query(query), k, fetch_k,
                                                            lambda_mult, **options)

    def max_marginal_relevance_search_by_vector(self, embedding: list[float], k: int = 4, fetch_k: int = 20,
                                                lambda_mult: float = 0.5, **options: Any) -> list[Document]:
        hits = self._search(embedding, max(k, fetch_k), vectors=True, **options)
        chosen = maximal_marginal_relevance(np.array(embedding), [hit.vector.tolist() for hit in hits], lambda_mult, k)
        return [_document(hits[index]) for index in chosen]

    def _search(self, vector: list[float], limit: int, *, filter: MetadataFilter = None, **options: Any) -> list[Hit]:
        return _if_created(lambda: self.collection.search(vector, limit, filter=_filter_of(filter), **options))

    def _select_relevance_score_fn(self) -> Callable[[float], float]:
        for params in _if_created(lambda: [self.collection.info()["config"]["params"]["vectors"]]):
            if params.get("distance") != "Cosine":
                raise UnsupportedError('relevance scores need the distance "cosine"; '
                                       "use similarity_search_with_score()")
        return lambda cosine: min(max((cosine + 1) / 2, 0.0), 1.0)


def _if_created[T](call: Callable[[], list[T]]) -> list[T]:
    """Returns the result of the call, or an empty list if the collection does not exist yet."""
    try:
        return call()
    except NotFoundError as error:
        if error.what != "collection":
            raise
        return []


def _one_for_each[T](texts: list[str], values: Iterable[T] | None, name: str) -> list[T | None]:
    given: list[T | None] = [None] * len(texts) if values is None else as_list(values, name)
    if len(given) != len(texts):
        raise InvalidError(f"{name}: expected one for each of the {len(texts)} texts, got {len(given)}")
    return given


def _names(ids: Iterable[str]) -> list[str]:
    return [str(each) for each in as_list(ids, "ids")]


def _document(point: Point) -> Document:
    return Document(point.payload.get("page_content", ""), id=point.payload.get("id", str(point.id)),
                    metadata=point.payload.get("metadata") or {})


def _filter_of(given: MetadataFilter) -> Filter | None:
    if not isinstance(given, Mapping):
        return Filter(given) if isinstance(given, str) else given
    conditions = [_condition(key, value) for key, value in given.items()]
    return Filter({"must": conditions}) if conditions else None


def _condition(key: str, value: Any) -> Filter:
    field = Field(f"metadata.{path_of(key)}")
    if isinstance(value, Mapping):
        raise InvalidError(f"filter: {key}: expected a value or a list of values; for other conditions, "
                           f"pass a filter such as {field!r} > 1")
    if isinstance(value, (list, tuple, set, frozenset)):
        return Filter.min_should([_condition(key, each) for each in value], 1)
    return field.is_null() if value is None else field == value

"""Collections: the methods that read and write points."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import timedelta
from typing import Any, Literal

import numpy as np

from . import _replies as replies
from . import _requests as requests
from . import _scans as scans
from . import _searches as searches
from . import _texts as text_search
from ._collection_writes import _CollectionWrites
from ._frames import Named, arrow_table, data_frame, need
from ._native import COLUMNS, Buffer, encode_batch, encode_get, encode_groups, read_groups, read_points
from ._types import (Durability, FieldType, PayloadSelection, PointId, PointIds, Prefetch, Query,
                     VectorParams, Vectors, VectorSelection)
from .embedders import Reranker
from .errors import Error, InvalidError, NotFoundError
from .filters import FilterLike, Ordered, filter_json
from .results import Changes, FacetValue, Group, Hit, HitArrays, Numbers, OrderedPoint, Pair, Point, Points

#: How many points `Collection.scroll()` reads at once, and how many searches `search_arrays()` sends.
PAGE = 1000


class Collection(_CollectionWrites):
    """A collection of points. `Database.create_collection()`, `Database.collection()` and
    `Transaction.collection()` return it.

    >>> words = db.collection("words")  # with the three points of the example in help(grapedb)

    Any number of threads can use a collection at the same time, except within a transaction.

    Methods that change points take them as the first argument: an id, a list of ids, or a filter.
    `if_version` is the version that the points must have; otherwise ConflictError is raised and nothing
    changes. All methods that write have these options:

        durability: When the write is on disk. "full": before the call returns; {"group": 20}: at most
            20 ms later; "none": when the operating system writes it. The default was chosen when the
            database was opened.
        idempotency_key: Makes it safe to repeat the call: if an earlier write had the same key (up to
            64 bytes), the call changes nothing and returns the commit of that write.
    """

    # --- reading points ---

    def _read(self, operation: str, body: Mapping[str, Any]) -> Buffer:
        return self._connection.read({operation: {"collection_name": self.name, **body},
                                      "transaction": self._transaction})

    def get(self, id: PointId, *, payload: PayloadSelection = True,
            vectors: VectorSelection = False) -> Point:
        """Returns one point. Raises NotFoundError if it does not exist.

        >>> words.get(2)
        Point(id=2, payload={'rank': 3, 'word': 'elm'})
        """
        found = self.get_many([id], payload=payload, vectors=vectors)
        if not found:
            error = NotFoundError(f"point {id!r} does not exist")
            error.what, error.reason, error.field = "point", "no_point", "id"
            raise error
        return found[0]

    def get_many(self, ids: PointIds, *, payload: PayloadSelection = True,
                 vectors: VectorSelection = False) -> Points[Point]:
        """Returns points in the order of `ids`. Ids that do not exist are left out.

        Args:
            payload: False, or a list of paths, to return less than the whole payload. To leave out
                some parts: `{"exclude": paths}`.
            vectors: True, or a list of names, to return vectors, too. The distance "cosine" normalises them.
        """
        message = encode_get(ids, self.name, self._transaction, payload, vectors)
        reply = (self._connection.read_flat(message) if message is not None
                 else self._read("get_points", {"ids": requests.ids(ids), **searches.parts(payload, vectors)}))
        return replies.points(reply, read_points(reply)[0][0])

    def scroll(self, filter: FilterLike | None = None, *, limit: int | None = None,
               start: PointId | None = None, payload: PayloadSelection = True,
               vectors: VectorSelection = False) -> Iterator[Point]:
        """Returns an iterator over the points that match, or over all points, sorted by id.

        >>> [point.id for point in words.scroll()]
        [1, 2, 3]

        It reads 1000 points at a time. Points that are written meanwhile may be included; to see one
        state of the collection, scroll in a transaction.

        Args:
            limit: The maximum number of points. Default: all.
            start: The first id to return.
        """
        body = {"filter": filter_json(filter), **searches.parts(payload, vectors)}
        while limit != 0:
            size = PAGE if limit is None else min(limit, PAGE)
            reply = self._read("scroll_points", {**body, "limit": size, "offset": start})
            columns, start = read_points(reply)
            for point in replies.points(reply, columns[0]):
                yield point
            if start is None:
                return
            limit = None if limit is None else limit - size

    def scroll_by(self, key: str, limit: int, *, descending: bool = False,
                  start: Ordered | None = None, filter: FilterLike | None = None,
                  payload: PayloadSelection = True, vectors: VectorSelection = False
                  ) -> Points[OrderedPoint]:
        """Returns the first `limit` points in the order of a payload field.

        The field needs an index of the type "integer", "float" or "datetime". Points without a value
        are left out, and a point with several values appears once for each. `start` is the first
        value to return. To get the next points, use the last `order_value`; points with this value
        are then returned again.
        """
        order = {"key": key, "direction": "desc" if descending else "asc", "start_from": start}
        reply = self._read("scroll_points", {"order_by": order, "limit": limit,
                                             "filter": filter_json(filter),
                                             **searches.parts(payload, vectors)})
        return replies.points(reply, read_points(reply)[0][0])

    def to_arrow(self, filter: FilterLike | None = None, *, payload: PayloadSelection = True,
                 vectors: VectorSelection = False) -> Any:
        """Returns all points of `scroll()` as a table of pyarrow, as `Points.to_arrow()` does."""
        return arrow_table(self._all(scans.members(self.name, filter, payload, vectors), need("pyarrow")))

    def to_pandas(self, filter: FilterLike | None = None, *, payload: PayloadSelection = True,
                  vectors: VectorSelection = False) -> Any:
        """Returns all points of `scroll()` as a DataFrame."""
        return data_frame(self._all(scans.members(self.name, filter, payload, vectors), None))

    def scan(self, filter: FilterLike | None = None, *, payload: PayloadSelection = True,
             vectors: VectorSelection = False) -> Any:
        """Returns a RecordBatchReader of pyarrow with the columns of `to_arrow()`, in no particular order. It sees
        one state of the collection. Outside a transaction it needs little memory, and must be read within an hour."""
        if self._transaction is not None:  # Later pages would show its own writes.
            return self.to_arrow(filter, payload=payload, vectors=vectors).to_reader()
        members = scans.members(self.name, filter, payload, vectors)
        return self._connection.call(scans.stream, self._connection.for_stream(), members)

    def __arrow_c_stream__(self, requested_schema: object = None) -> Any:
        """Lets DuckDB and polars read the ids and payloads."""
        return self.to_arrow().__arrow_c_stream__(requested_schema)

    def _all(self, members: Mapping[str, Any], arrow: Any) -> Named:
        pager, pages = scans.Pager(members, arrow), []
        while pager.has_more:
            with pager.shrinking():
                message = {"scroll_points": pager.members, "transaction": self._transaction}
                pages.append(pager.take(self._connection.read(message, COLUMNS)))
        return scans.sorted_columns(pages)

    def count(self, filter: FilterLike | None = None) -> int:
        """Counts the points that match the filter, or all points.

        >>> words.count(Field("word").prefix("e"))
        1
        """
        count: int = self._send("count_points", {"filter": filter_json(filter)})["count"]
        return count

    def facet(self, key: str, limit: int = 10, *, filter: FilterLike | None = None
              ) -> list[FacetValue]:
        """Counts the points that have each value of a payload field. The most frequent values come
        first.

        >>> words.facet("word", limit=2)
        [FacetValue(value='ash', points=1), FacetValue(value='elm', points=1)]
        """
        found = self._send("facet", {"key": key, "limit": limit, "filter": filter_json(filter)})["hits"]
        return [FacetValue(each["value"], each["count"]) for each in found]

    def facet_numbers(self, key: str, interval: float | timedelta | None = None, *, dates: bool = False,
                      filter: FilterLike | None = None) -> Numbers:
        """Returns the minimum, maximum and sum of the numbers in a payload field, and with `interval` a histogram.

        >>> words.facet_numbers("rank", 5).buckets
        [Bucket(start=0, values=1), Bucket(start=5, values=1)]

        Args:
            dates: Count dates, as microseconds since 1970. A timedelta or an index of the type "datetime" implies it.
        """
        if isinstance(interval, timedelta):
            interval, dates = interval / timedelta(microseconds=1), True
        return replies.numbers(self._send("facet_numbers", {"key": key, "interval": interval, "dates": dates,
                                                            "filter": filter_json(filter)}))

    def changes(self, position: str | None = None, *, from_version: int | None = None,
                limit: int = 1000) -> Changes:
        """Returns the next commits from the change feed. Does not wait for new ones.

        >>> words.update(change_feed_commits=1000)
        >>> position = words.changes().position
        >>> written = words.delete(2)
        >>> [commit.deleted for commit in words.changes(position).commits]
        [[2]]

        Raises NotFoundError if the next commit is no longer kept. docs/changes.md explains how to keep
        a copy of a collection up to date.

        Args:
            position: That of an earlier result, to continue after it.
            from_version: Without a `position`, the version of the first commit to return. Default:
                that of the next commit.
            limit: The maximum number of ids in all commits.
        """
        body = {"position": position, "from_version": from_version, "limit": limit}
        return replies.feed(self._send("get_changes", body))

    # --- searching ---

    def search(self, query: Query | None = None, limit: int = 10, *,
               text: Mapping[str, str] | None = None, filter: FilterLike | None = None,
               payload: PayloadSelection = True, vectors: VectorSelection = False, using: str = "",
               offset: int = 0, score_threshold: float | None = None, exact: bool = False,
               ef: int | None = None, recall: float | None = None, prefetch: Prefetch | None = None,
               lookup_from: Mapping[str, str] | None = None, typos: bool = False,
               matches_key: str | None = None) -> Points[Hit]:
        """Finds the points whose vectors are nearest to `query`, nearest first.

        >>> words.search([0.9, 0.1], limit=2, filter=Field("rank") >= 3)
        [Hit(id=1, score=0.9939, payload={'rank': 7, 'word': 'oak'}),
         Hit(id=2, score=0.1104, payload={'rank': 3, 'word': 'elm'})]

        Searches in collections with more than 10,000 vectors are approximate, unless `exact` is set.
        docs/search.md explains all kinds of searches.

        Args:
            query: A vector, or the id of a point. The point itself is then not in the results. An
                iterator over one vector, as models return it, is also accepted. Or a text with its
                model: `{"text": "...", "model": "..."}`. For other kinds of searches a dictionary, such as `{"recommend": {"positive": [1, 2]}}`.
            limit: The maximum number of points.
            text: Ranks points by the words in a payload field: `{"title": "red chair"}`. The field
                needs an index of the type "text". With a `query`, the results of both are combined.
            filter: Only search points that match.
            payload: False, or a list of paths, to return less than the whole payload.
            vectors: True, or a list of names, to return vectors, too.
            using: The name of the vectors to search.
            offset: The number of nearest points to skip.
            score_threshold: Only return points with a better score. In a hybrid search, this applies
                to the fused rank score, not to the similarity of the vectors.
            exact: Compare all vectors.
            ef: Search effort: higher is slower, with better recall.
            recall: Instead of `ef`: the share of the nearest points to find, such as 0.9. Lower is faster.
            prefetch: One or several searches. Their results are ranked by `query`, or combined by
                `{"fusion": "rrf"}`.
            lookup_from: Where the points are whose ids are in `query`, if not in this collection:
                `{"collection": name, "vector": name}`.
            typos: Also finds the words of `text` with typing errors.
            matches_key: Adds this key to the returned payloads, with the positions of the words that were found:
                `{"title": [{"index": 0, "start": 4, "end": 9}]}`.
        """
        is_plain = prefetch is None and not typos and matches_key is None
        if type(query) in searches.PLAIN_VECTORS and text is None and is_plain and lookup_from is None:
            found = self._connection.search(
                query, self.name, self._transaction, limit,
                None if filter is None else searches.filter_text(filter), payload, vectors, using, offset,
                score_threshold, exact, ef, recall)
            if found is not None:
                return found
        elif query is None and is_plain and (words := searches.words_query(text)) is not None:
            found = self._connection.search(
                words[1], self.name, self._transaction, limit,
                None if filter is None else searches.filter_text(filter), payload, vectors, words[0], offset,
                score_threshold, False, None, None)
            if found is not None:
                return found
        body = searches.search_body(
            query, text, prefetch, limit=limit, offset=offset, filter=filter, using=using,
            lookup_from=lookup_from, score_threshold=score_threshold, exact=exact, ef=ef, recall=recall, typos=typos)
        if matches_key is not None:
            body["matches_key"] = matches_key
        try:
            reply = self._read("query_points", {**body, **searches.parts(payload, vectors)})
        except Error as error:
            searches.add_hint(error, body["query"])
            raise
        return replies.points(reply, read_points(reply)[0][0])

    def ask(self, question: str, limit: int = 10, *, filter: FilterLike | None = None,
            rerank: Reranker | None = None, candidates: int = 30, offset: int = 0, weight: float = 1,
            score_threshold: float | None = None, typos: bool = False, matches_key: str | None = None
            ) -> Points[Hit]:
        """Searches by meaning and by words, in a collection that was created with `model` and `text_field`.
        A score is the similarity of the vectors, plus a bonus for words that set the text apart, such as a name.

        Args:
            weight: Multiplies the bonus. With 0, only the meaning counts.
            score_threshold: Leaves out texts with a lower score, before `rerank`. The value depends on the model.
            rerank: Sorts the best `candidates` again, and gives their scores. It takes the question and their
                texts; `embedders.local_reranker()` returns such a function.
            offset: The number of results to skip. Pages with `rerank` are stable only within `candidates`.
            typos, matches_key: As in `search()`.
        """
        settings = text_search.settings_of(self._config())
        self._connection.call(self._connection.need_model, settings.model)
        hits = self.search({"ask": {"text": question, "model": settings.model, "field": settings.path,
                                    "weight": weight, "typos": typos}},
                           max(offset + limit, candidates) if rerank else limit, offset=0 if rerank else offset,
                           filter=filter, using=settings.vector, score_threshold=score_threshold,
                           matches_key=matches_key)
        if rerank is None:
            return hits
        return self._connection.call(text_search.reranked, hits, question, settings.field, rerank, limit, offset)

    def search_many(self, queries: Vectors | Sequence[Query], limit: int = 10, *,
                    filter: FilterLike | None = None, payload: PayloadSelection = True,
                    vectors: VectorSelection = False, using: str = "", offset: int = 0,
                    score_threshold: float | None = None, exact: bool = False, ef: int | None = None,
                    recall: float | None = None, threads: int = 1) -> list[Points[Hit]]:
        """Runs a search for each vector, each id, or each other query in `queries`. The options have the
        same meaning as in `search()`. Searches of dense vectors may use as many cores as `threads` says."""
        reply = self._search_batch(queries, limit, filter, payload, vectors, using, offset, score_threshold,
                                   exact, ef, recall, threads)
        return [replies.points(reply, columns) for columns in read_points(reply)[0]]

    def search_arrays(self, queries: Vectors, limit: int = 10, *, filter: FilterLike | None = None,
                      using: str = "", offset: int = 0, score_threshold: float | None = None,
                      exact: bool = False, ef: int | None = None, recall: float | None = None,
                      threads: int = 1) -> HitArrays:
        """Runs a search for each row of `queries`, and returns ids and scores as NumPy arrays, which is
        faster than `search_many()`. The options have the same meaning as there.

        >>> words.search_arrays([[1, 0], [0, 1]], limit=1).ids.tolist()
        [[1], [2]]
        """
        rows = requests.matrix(queries, "queries")
        found = []
        for first in range(0, max(len(rows), 1), PAGE):
            found.append(self._search_batch(rows[first:first + PAGE], limit, filter, False, False, using,
                                            offset, score_threshold, exact, ef, recall, threads))
        return replies.arrays(found)

    def _search_batch(self, queries: Vectors | Sequence[Query], limit: int, filter: FilterLike | None,
                      payload: PayloadSelection, vectors: VectorSelection, using: str, offset: int,
                      score_threshold: float | None, exact: bool, ef: int | None, recall: float | None,
                      threads: int) -> Buffer:
        if type(queries) is np.ndarray and queries.ndim == 2 and queries.size != 0:
            message = encode_batch(
                threads, len(queries), self.name, self._transaction, limit,
                None if filter is None else searches.filter_text(filter), payload, vectors, using, offset,
                score_threshold, exact, ef, recall)
            if message is not None:
                return self._connection.read_flat(message, [requests.matrix(queries, "queries")])
        body = searches.search_body(
            None, None, None, limit=limit, offset=offset, filter=filter, using=using, lookup_from=None,
            score_threshold=score_threshold, exact=exact, ef=ef, recall=recall) | searches.parts(payload, vectors)
        return self._read("query_batch_points", {
            "searches": [{**body, "query": query} for query in searches.queries_json(queries)],
            "threads": None if threads == 1 else threads})

    def search_groups(self, query: Query | None, by: str, limit: int = 10, *, size: int = 3,
                      lookup: str | Mapping[str, Any] | None = None,
                      text: Mapping[str, str] | None = None, filter: FilterLike | None = None,
                      payload: PayloadSelection = True, vectors: VectorSelection = False,
                      using: str = "", score_threshold: float | None = None, exact: bool = False,
                      ef: int | None = None, recall: float | None = None, prefetch: Prefetch | None = None,
                      lookup_from: Mapping[str, str] | None = None) -> list[Group]:
        """Finds the nearest points and groups them by the values of a payload field, for example the
        passages of a document. The group with the best point comes first.

        >>> words.search_groups([1, 0], by="word", limit=1, size=2)
        [Group(value='oak', hits=[Hit(id=1, score=1.0000, payload={'rank': 7, 'word': 'oak'})], lookup=None)]

        Args:
            by: The payload field. Its values are strings or integers. Points without it are left out.
            limit: The maximum number of groups.
            size: The maximum number of points in a group.
            lookup: The name of another collection with a point for each group, whose id is the value
                of the field. The groups then contain these points.

        The other options are those of `search()`.
        """
        message = None
        if type(query) in searches.PLAIN_VECTORS and all(each is None for each in (lookup, text, prefetch, lookup_from)):
            message = encode_groups(
                by, size, query, self.name, self._transaction, limit,
                None if filter is None else searches.filter_text(filter), payload, vectors, using, 0,
                score_threshold, exact, ef, recall)
        if message is not None:
            reply = self._connection.read_flat(message)
        else:
            body = searches.search_body(
                query, text, prefetch, limit=limit, filter=filter, using=using, lookup_from=lookup_from,
                score_threshold=score_threshold, exact=exact, ef=ef, recall=recall) | searches.parts(payload, vectors)
            reply = self._read("query_points_groups", {**body, "group_by": by, "group_size": size,
                                                       "with_lookup": lookup})
        return replies.groups(reply, read_groups(reply))

    def pairs(self, threshold: float | None = None, *, limit: int | None = None,
              other: Collection | str | None = None, filter: FilterLike | None = None,
              other_filter: FilterLike | None = None, using: str = "", other_using: str | None = None,
              exact: bool = False, recall: float | None = None, threads: int = 1) -> Iterator[Pair]:
        """Returns an iterator over pairs of similar points, sorted by their first id and then by score.

        >>> [(pair.a, pair.b) for pair in words.pairs(0.5)]  # duplicates: each pair once
        [(1, 3), (2, 3)]
        >>> [(pair.a, pair.b) for pair in words.pairs(limit=1)]  # the nearest of each point
        [(1, 3), (2, 3), (3, 1)]

        It searches for up to 1000 points at a time, so its memory does not grow with the collection.

        Args:
            threshold: Only pairs with this score or a better one.
            limit: The maximum number of pairs for each point. Default: all with a `threshold`, otherwise 10.
            other: A collection of the same database, or its name. It has the point `b` of each pair.
            filter: Only these points of this collection are used. `other_filter` selects those of `other`.
            using: The name of the vectors. `other_using` names those of `other`, if that differs.
            exact: Miss no pair. By default, the searches use the index, and find the share `recall`.
        """
        if other is not None and not isinstance(other, str):
            if getattr(other, "_connection", None) is not self._connection:
                raise InvalidError("other: expected a collection of the same database, or its name")
            other = other.name
        body = {"threshold": threshold, "limit": limit, "filter": filter_json(filter), "using": using,
                "other": other, "other_filter": filter_json(other_filter), "other_using": other_using,
                "params": {"exact": exact, "recall": recall}, "threads": threads}
        while True:
            page = self._send("find_pairs", body)
            for pair in map(Pair._make, zip(page["a"], page["b"], page["scores"], strict=True)):
                yield pair
            body["offset"] = page["next_page_offset"]
            if body["offset"] is None:
                return

    def nearest_pairs(self, sample: int = 10, limit: int = 3, *, using: str = "",
                      filter: FilterLike | None = None) -> list[Pair]:
        """Chooses `sample` points at random, and finds for each of them the `limit` nearest others among
        them. This shows the structure of a collection, for example for clustering.

        >>> words.nearest_pairs(sample=3, limit=1, filter=Field("rank") >= 1)
        [Pair(a=1, b=2, score=0.0), Pair(a=2, b=1, score=0.0)]
        """
        found = self._send("search_matrix_pairs", {"sample": sample, "limit": limit, "using": using,
                                                   "filter": filter_json(filter)})["pairs"]
        return [Pair(each["a"], each["b"], each["score"]) for each in found]

    def explain(self, filter: FilterLike | None = None, *, query: Query | None = None,
                text: Mapping[str, str] | None = None, using: str = "", limit: int = 10,
                offset: int = 0, score_threshold: float | None = None, exact: bool = False,
                ef: int | None = None, recall: float | None = None, prefetch: Prefetch | None = None,
                lookup_from: Mapping[str, str] | None = None) -> dict[str, Any]:
        """Shows how a filter, and a search with it, would be executed, without running them. With a
        `query` or `text`, runs the search and returns what each of its stages found, and how long it
        took. The options are those of `search()`; docs/requests.md describes the result."""
        plan: dict[str, Any] = self._send("explain", searches.search_body(
            query, text, prefetch, limit=limit, offset=offset, filter=filter, using=using,
            lookup_from=lookup_from, score_threshold=score_threshold, exact=exact, ef=ef, recall=recall))
        return plan

    # --- settings ---

    def info(self) -> dict[str, Any]:
        """Returns the settings and the state of the collection.

        >>> words.info()["points_count"]
        3
        """
        info: dict[str, Any] = self._send("get_collection", {})
        return info

    def update(self, *, vectors: Mapping[str, VectorParams] | None = None,
               metadata: Mapping[str, Any] | None = None, ttl_field: str | None = None,
               quantization_config: Mapping[str, Any] | Literal["Disabled"] | None = None,
               change_feed_commits: int | None = None, recall: float | None = None,
               vector_index: Literal["automatic", "graph", "partitions"] | None = None, small: bool | None = None,
               result_cache_bytes: int | None = None, strict_mode_config: Mapping[str, Any] | None = None,
               durability: Durability | None = None, idempotency_key: str | None = None) -> None:
        """Changes settings of the collection.

        Args:
            vectors: The new `memory` or `quantization_config` of vectors:
                `{"image": {"memory": "pinned"}}`.
            metadata: Keys to set in the metadata. None removes a key.
            ttl_field: Another payload field with the dates at which points expire. "" ends expiry.
            quantization_config: See `Database.create_collection()`. "Disabled" removes it.
            change_feed_commits: How many of the latest commits `changes()` can return. 0 deletes the feed.
            recall: See `Database.create_collection()`. 0 restores the default.
            vector_index: See `Database.create_collection()`.
            small: See `Database.create_collection()`. True also rounds the stored vectors, and cannot be undone.
            result_cache_bytes: See `Database.create_collection()`. 0 removes the cache.
            strict_mode_config: The limits of strict mode to change: `{"enabled": True, "max_query_limit": 100}`.
        """
        self._send("update_collection", {"vectors": vectors, "metadata": metadata,
                                         "ttl_field": ttl_field,
                                         "quantization_config": quantization_config,
                                         "change_feed_commits": change_feed_commits, "recall": recall,
                                         "vector_index": vector_index, "result_cache_bytes": result_cache_bytes,
                                         "small": small, "strict_mode_config": strict_mode_config},
                   durability, idempotency_key)

    def create_vector(self, name: str, params: VectorParams, *, durability: Durability | None = None,
                      idempotency_key: str | None = None) -> None:
        """Adds a vector to the collection. Points do not have it before `update_vectors()` or `upsert()`.
        Does nothing if the collection has this vector already.

        >>> words.create_vector("image", {"dim": 2, "distance": "dot"})

        Args:
            params: As in `Database.create_collection()`.
        """
        settings = requests.vector_params(params, "params.")
        self._send("create_vector_name",
                   {"vector_name": name, "sparse" if "modifier" in settings else "dense": settings},
                   durability, idempotency_key)

    def delete_vector(self, name: str, *, durability: Durability | None = None,
                      idempotency_key: str | None = None) -> None:
        """Deletes a vector from the collection and all its points. It is not an error if there is none."""
        self._send("delete_vector_name", {"vector_name": name}, durability, idempotency_key)

    def create_index(self, key: str, type: FieldType, *, settings: Mapping[str, Any] = {},
                     language: str | None = None, durability: Durability | None = None,
                     idempotency_key: str | None = None) -> None:
        """Creates an index of a payload field, which makes filters on this field faster. An index of
        the same field with other settings is replaced.

        >>> words.create_index("word", "text", settings={"tokenizer": "prefix"})

        Args:
            settings: Those of a text index, as described in docs/filters.md.
            language: Such as "english": a text index ignores its stop words and compares stems.
        """
        if language is not None:
            settings = {**settings, "language": language}
        self._send("create_field_index", {"field_name": key, "field_schema": {"type": type, **settings}},
                   durability, idempotency_key)

    def delete_index(self, key: str, *, durability: Durability | None = None,
                     idempotency_key: str | None = None) -> None:
        """Deletes the index of a payload field. It is not an error if there is none."""
        self._send("delete_field_index", {"field_name": key}, durability, idempotency_key)

    def optimize(self) -> None:
        """Builds the graphs for approximate searches now, instead of in the background."""
        self._send("optimize", {})

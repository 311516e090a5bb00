"""Databases and transactions."""

from __future__ import annotations

import contextlib
import json
import os
from collections.abc import Callable, Iterable, Mapping
from types import TracebackType
from typing import Any, Literal, Self

from . import _replies as replies
from . import _requests as requests
from ._arguments import as_list
from ._connection import Connection, checked_key, is_url
from ._texts import path_of, text_field_of
from ._types import Distance, Durability, VectorParams
from .collection import Collection
from .embedders import Embedder
from .errors import Error, ExistsError, InvalidError, UnsupportedError
from .filters import FilterLike, filter_json
from .results import Written


class Database:
    """An open database. `grapedb.open` is another name of this class.

    >>> with grapedb.open("words.grape") as db:
    ...     words = db.create_collection("words", dim=2, if_not_exists=True)

    Any number of threads and processes can use a database at the same time. It is closed at the end
    of a `with` block, by `close()`, or when it and its collections are no longer used. Acknowledged
    writes are also safe without this.

    You can pass a database or a collection to `multiprocessing`: after a fork or from a pickle, the first call
    opens the database again. Transactions stay with their process, as do databases in memory and those with
    `shared=False`. A pickle contains no embedders. Pickling fails if the database has a key other than "file:PATH".

    Messages of the library go to the logger "grapedb" of the module logging.

    Args:
        path: A directory, which is created if necessary. ":memory:" creates a database without files.
            A URL, such as "http://localhost:6333", connects to a server or a cluster; see docs/url.md.
        create: False: raise NotFoundError if there is no database.
        durability: When writes are on disk. "full": before the call returns; {"group": 20}: at most
            20 ms later; "none": when the operating system writes them.
        background: False: write files only in `flush()` and `optimize()`.
        automatic_indexes: False: do not create payload indexes for frequent filters.
        shared: False: raise BusyError if the database is open elsewhere, and refuse to share it.
        memory_bytes_max: Limits the memory that the database uses, to at least 16 MiB.
        threads_max: Threads for the requests of an AsyncDatabase. Default: one for each core.
        waiting_max: How many requests of an AsyncDatabase can wait before BusyError is raised.
            Default: a million.
        key: Encrypts a new database, or opens an encrypted one: "passphrase:TEXT", "file:PATH" or
            "pkcs11:..."; see docs/encryption.md. A missing or wrong key raises EncryptionKeyError.
        warm_up: True: read all collections now, so that the first searches are fast.
        read_only: True: write nothing, so that the directory may be read-only. Many processes
            can do this at once, but none can open the database for writing meanwhile.
        low_priority: True: background work gives way to other threads.
        build_threads_max: Threads that build an index for `optimize()`. Default: one for each core.
        archive: A folder or "s3://bucket/folder" that gets all changes, so that any moment can be restored.
            The database remembers it until you pass "off".
            As the `path`, such an address opens the archive for reading; see docs/archive.md.
    """

    def __init__(self, path: str | os.PathLike[str], *, create: bool = True,
                 durability: Durability = "full", background: bool = True,
                 automatic_indexes: bool = True, shared: bool = True, memory_bytes_max: int = 0,
                 threads_max: int = 0, waiting_max: int = 0, key: str | None = None,
                 warm_up: bool = False, read_only: bool = False, low_priority: bool = False,
                 build_threads_max: int = 0, archive: str | os.PathLike[str] | None = None) -> None:
        #: The directory, ":memory:", or the URL without its parameters, which can contain a key.
        self.path = os.fspath(path)
        if isinstance(path, str) and is_url(path):
            self.path = path.partition("?")[0]
        self._connection = Connection.open(
            os.fspath(path), create=create, durability=durability, background=background,
            automatic_indexes=automatic_indexes, shared=shared, memory_bytes_max=memory_bytes_max,
            threads_max=threads_max, waiting_max=waiting_max, key=key, warm_up=warm_up,
            read_only=read_only, low_priority=low_priority, build_threads_max=build_threads_max,
            archive=None if archive is None else os.fspath(archive))

    def __repr__(self) -> str:
        return f"<grapedb.{type(self).__name__} {self.path!r}>"

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self.close()

    def close(self) -> None:
        """Closes the database. Reads that other threads are running end with ClosedError, and writes are
        completed. Later calls raise ClosedError, except `close()`.

        Raises InvalidError in an embedder, a progress function or a log handler of any database."""
        self._connection.call(self._connection.close)

    def _send(self, operation: str, body: Mapping[str, Any] = {},
              durability: Durability | None = None, idempotency_key: str | None = None) -> Any:
        return self._connection.send({operation: body, "durability": durability, "idempotency_key": idempotency_key})

    # --- collections ---

    def create_collection(self, name: str, dim: int | None = None, distance: Distance = "cosine", *,
                          model: str | None = None, vectors: Mapping[str, VectorParams] | None = None,
                          text_field: str | None = None, language: str | None = None,
                          metadata: Mapping[str, Any] | None = None, ttl_field: str | None = None,
                          quantization_config: Mapping[str, Any] | None = None,
                          change_feed_commits: int | None = None, recall: float | None = None,
                          vector_index: Literal["automatic", "graph", "partitions"] | None = None,
                          small: bool | None = None, result_cache_bytes: int | None = None, if_not_exists: bool = False,
                          durability: Durability | None = None, idempotency_key: str | None = None
                          ) -> Collection:
        """Creates a collection for vectors with `dim` dimensions.

        >>> db.create_collection("sentences", dim=384)
        <grapedb.Collection 'sentences'>

        Args:
            distance: How vectors are compared. With "cosine" and "dot", a higher score is nearer,
                with "euclid" (or "l2"), "manhattan" and "hamming" a lower one. "hamming" counts the bits
                that differ; `dim` is then the number of bytes.
            model: The model that computes the vectors. Texts for other models are refused. If it is
                registered, or is "local", it gives `dim`.
            text_field: With `model`: the payload field for `Collection.upsert_texts()` and `Collection.ask()`.
                It gets a text index, for which `language` can name stop words and stems. An existing index stays.
            vectors: Instead of `dim`, for points with several vectors or with other settings:
                `{"image": {"dim": 512, "datatype": "float16"}, "text": {"dim": 384}}`. With
                `{"sparse": True}` instead of `dim`, vectors are sparse; with `"multi": True`, each
                point has several vectors under this name.
            metadata: Any data about the collection.
            ttl_field: A payload field with dates. Each point is deleted when its date has passed.
            quantization_config: Searches need less memory with `{"binary": {}}`, for example:
                docs/quantization.md describes all settings.
            change_feed_commits: Enables `Collection.changes()`, which keeps this many commits.
            recall: The share of the nearest points that searches should find. The default is about 0.99.
            vector_index: By default, dense vectors get a graph if it fits into memory and makes
                searches faster, and otherwise partitions, which are far smaller and quicker to build.
            small: Rounds `float32` vectors to one byte per dimension and uses the smallest index.
                The collection then takes about a third of their size.
            result_cache_bytes: Keeps the results of recent searches in this much memory, until the
                collection changes.
            if_not_exists: If a collection with this name, the same vectors and the same rules,
                such as `ttl_field`, exists, return it instead of raising ExistsError.
        """
        if model is not None and dim is None and vectors is None:
            dim = self._connection.call(self._connection.dim_of, model)
        if (text_field is not None and model is None) or (language is not None and text_field is None):
            raise InvalidError("text_field: needs model; language: needs text_field")
        if text_field is not None:
            metadata = {**(metadata or {}), "text_field": text_field}
        if dim is not None and vectors is None:
            config = {"vectors": requests.vector_params({"dim": dim, "distance": distance})}
            config["vectors"]["model"] = model
        elif model is not None:
            raise InvalidError('model: needs dim; with vectors, set "model" for each of them')
        elif isinstance(vectors, Mapping) and dim is None:
            config = requests.named_vectors(vectors)
        else:
            raise InvalidError("expected either dim, or vectors: a dictionary with their names")
        self._send("create_collection", {"collection_name": name, **config, "metadata": metadata,
                                         "ttl_field": ttl_field,
                                         "quantization_config": quantization_config,
                                         "change_feed_commits": change_feed_commits, "recall": recall,
                                         "vector_index": vector_index, "small": small,
                                         "result_cache_bytes": result_cache_bytes, "if_not_exists": if_not_exists},
                   durability, idempotency_key)
        if text_field is not None:
            self._index_texts(self.collection(name), text_field, language, not if_not_exists)
        return self.collection(name)

    def _index_texts(self, collection: Collection, field: str, language: str | None, is_new: bool) -> None:
        info = collection.info()
        known = text_field_of(info["config"])
        if known != field:
            raise ExistsError(f"text_field: the collection {collection.name!r} exists with {known!r}, not {field!r}")
        if path_of(field) in info["payload_schema"]:
            return
        try:
            # A language chooses its own tokenizer. The default one cannot split Chinese, for example.
            settings = {"scoring": True} if language else {"scoring": True, "tokenizer": "multilingual"}
            collection.create_index(path_of(field), "text", settings=settings, language=language)
        except (InvalidError, UnsupportedError):
            if is_new:  # or else the corrected call would fail
                self.delete_collection(collection.name)
            raise

    def collection(self, name: str) -> Collection:
        """Returns the collection with this name or alias. Does not check whether it exists: the
        first call of its methods does."""
        return Collection(self._connection, name)

    def collections(self) -> list[str]:
        """Returns the names of all collections."""
        return [each["name"] for each in self._send("get_collections")["collections"]]

    def collection_exists(self, name: str) -> bool:
        """Returns whether a collection or an alias has this name."""
        exists: bool = self._send("collection_exists", {"collection_name": name})["exists"]
        return exists

    def delete_collection(self, name: str, *, durability: Durability | None = None,
                          idempotency_key: str | None = None) -> bool:
        """Deletes a collection with its points and aliases. Returns False if it did not exist."""
        existed: bool = self._send("delete_collection", {"collection_name": name}, durability,
                                   idempotency_key)
        return existed

    def rename_collection(self, name: str, new_name: str, *, replace: bool = False,
                          durability: Durability | None = None, idempotency_key: str | None = None) -> None:
        """Gives a collection another name. Its aliases stay with it. With `replace`, a collection that has
        the new name is deleted in the same commit, and its aliases are taken over."""
        self._send("rename_collection", {"collection_name": name, "new_name": new_name, "replace": replace},
                   durability, idempotency_key)

    def copy_collection(self, name: str, new_name: str, *, replace: bool = False,
                        durability: Durability | None = None, idempotency_key: str | None = None) -> None:
        """Makes an independent copy of a collection, which has its indexes and shares its files. With `replace`, a
        collection that has the new name is deleted in the same commit, and its aliases are taken over."""
        self._send("copy_collection", {"collection_name": name, "new_name": new_name, "replace": replace},
                   durability, idempotency_key)

    # --- texts instead of vectors ---

    def register_embedder(self, model: str, embedder: Embedder) -> None:
        """Registers the function that turns texts into vectors for a model. Then a text can take the
        place of a vector:

        >>> def count_letters(texts):
        ...     return [[text.count("e"), text.count("o"), text.count("a")] for text in texts]
        >>> db.register_embedder("letters", count_letters)
        >>> letters = db.create_collection("letters", dim=3)
        >>> written = letters.upsert([1, 2], [{"text": "elm tree", "model": "letters"},
        ...                                   {"text": "oak", "model": "letters"}])
        >>> letters.search({"text": "beech", "model": "letters"}, limit=1)[0].id
        1

        `grapedb.embedders` has functions for local models and for servers. The model "bm25" is built
        in; docs/embeddings.md describes it.

        A collection remembers the model of the first text, and refuses texts for others.

        Args:
            model: Any name, which requests then contain. Replaces an earlier embedder for it.
            embedder: A function that takes a list of strings and returns a list of vectors, or a
                NumPy array with one row for each. Or a model with the methods `embed` and
                `query_embed`, which are called for texts that are stored and searched for. It is
                called on the thread of the request, possibly on several at the same time. If it
                raises an exception, the request raises it, and nothing is written.
        """
        self._connection.register(model, embedder)

    # --- aliases ---

    def aliases(self, collection: str | None = None) -> dict[str, str]:
        """Returns the aliases of all collections, or of one: `{"alias": "collection"}`."""
        found = self._send("get_collection_aliases", {"collection_name": collection})["aliases"]
        return {each["alias_name"]: each["collection_name"] for each in found}

    def create_alias(self, alias: str, collection: str, *, durability: Durability | None = None,
                     idempotency_key: str | None = None) -> None:
        """Creates another name for a collection. An alias that exists is moved to it."""
        self.update_aliases([{"create_alias": {"alias_name": alias, "collection_name": collection}}],
                            durability=durability, idempotency_key=idempotency_key)

    def rename_alias(self, old: str, new: str, *, durability: Durability | None = None,
                     idempotency_key: str | None = None) -> None:
        """Renames an alias."""
        self.update_aliases([{"rename_alias": {"old_alias_name": old, "new_alias_name": new}}],
                            durability=durability, idempotency_key=idempotency_key)

    def delete_alias(self, alias: str, *, durability: Durability | None = None,
                     idempotency_key: str | None = None) -> None:
        """Deletes an alias. The collection stays as it is."""
        self.update_aliases([{"delete_alias": {"alias_name": alias}}], durability=durability,
                            idempotency_key=idempotency_key)

    def update_aliases(self, actions: Iterable[Mapping[str, Any]], *,
                       durability: Durability | None = None, idempotency_key: str | None = None
                       ) -> None:
        """Applies several changes of aliases, all or none. docs/requests.md describes them."""
        self._send("update_aliases", {"actions": as_list(actions, "actions")}, durability, idempotency_key)

    # --- several requests together ---

    def transaction(self, *, timeout_ms: int | None = None, read_only: bool = False) -> Transaction:
        """Combines several reads and writes, in a `with` block.

        >>> with db.transaction() as transaction:
        ...     found = transaction.collection("words").get_many([1, 2])
        ...     written = transaction.collection("words").delete([1])

        All writes become visible together at the end of the block, or none if it raises an exception.

        Args:
            timeout_ms: The transaction is rolled back after this time. Default: 60,000. Compute
                vectors before the block, because their model can take longer.
            read_only: Refuse writes.
        """
        return Transaction(self._connection, timeout_ms, read_only)

    def batch_update(self, operations: Iterable[Mapping[str, Any]], *, collection: str | None = None,
                     durability: Durability | None = None, idempotency_key: str | None = None) -> Written:
        """Applies several writes in one request, all or none. docs/requests.md describes them.

        >>> db.batch_update([{"set_payload": {"points": [2], "payload": {"rank": 3}}},
        ...                  {"delete": {"points": [1]}}], collection="words").points
        2
        """
        body = {"operations": as_list(operations, "operations"), "collection_name": collection}
        return replies.written(self._send("batch_update", body, durability, idempotency_key))

    def request(self, request: Mapping[str, Any]) -> Any:
        """Runs any request in its JSON form, as described in docs/requests.md. Returns the `result`.

        >>> db.request({"count_points": {"collection_name": "words"}})
        {'count': 3}
        """
        return self._connection.send(request)

    # --- the whole database ---

    def info(self) -> dict[str, Any]:
        """Returns the version, the health and the counters of the database."""
        info: dict[str, Any] = self._send("database_info")
        return info

    def release_memory(self) -> None:
        """Gives memory back to the system. Later calls are slower for a while.

        >>> db.release_memory()
        """
        self._connection.call(self._connection.native.release_memory)

    def health(self) -> dict[str, Any]:
        """Checks the store, background work, memory, disk and searches. It reads no data, so it can be
        called often.

        >>> db.health()["level"]
        'healthy'

        `level` is the worst level of the `checks`: "healthy", "warning" or "critical". `latencies` has
        histograms of the durations of requests. docs/reliability.md describes the report.
        """
        report: dict[str, Any] = json.loads(bytes(self._connection.call(self._connection.native.health)))
        return report

    def flush(self) -> None:
        """Makes all commits durable, and moves vectors from memory to files."""
        self._send("flush")

    def optimize(self) -> None:
        """Flushes, compacts files, and builds the graphs for approximate searches in all
        collections. Otherwise this happens in the background."""
        self._send("optimize")

    def erase_deleted(self) -> None:
        """Removes the payloads and vectors that were deleted or replaced so far from all files,
        or raises an error, for example while an older transaction is open."""
        self._send("erase_deleted")

    def pause_background(self) -> None:
        """Stops background work until `resume_background()`."""
        self._send("pause_background")

    def resume_background(self) -> None:
        """Resumes background work."""
        self._send("resume_background")

    def verify(self) -> dict[str, Any]:
        """Checks all data for damage. The list `problems` is empty if the database is intact."""
        report: dict[str, Any] = self._send("verify")
        return report

    def backup(self, path: str | os.PathLike[str], *, collection: str | None = None, key: str | None = None,
               progress: Callable[[int, int], object] | None = None, one_file: bool = False) -> None:
        """Copies the database to a new directory. Other threads can read and write meanwhile.

        Args:
            collection: Copy only this collection.
            key: Encrypts the copy with this key. Default: the key of the database, if it has one.
            progress: Called with the number of copied points and of all points. If it raises an
                exception, the backup is cancelled and nothing is left at `path`.
            one_file: Write a snapshot file instead, which `open()` reads in place.
        """
        self._connection.call(self._connection.native.backup, os.fsencode(path), collection,
                              checked_key(key), progress, one_file)

    def restore(self, source: str | os.PathLike[str], *, collection: str | None = None, new_name: str | None = None,
                replace: bool = False, missing: bool = False, filter: FilterLike | None = None,
                key: str | None = None) -> dict[str, Any]:
        """Copies the collections of a backup, a snapshot file or an archive into this database. Returns the names
        of the "collections" and the number of "points".

        Args:
            source: A path for `open()`, such as "s3://backups/shop?at=-10m".
            collection: Restore only this collection.
            new_name: Its name in this database.
            replace: Replace collections that exist. Otherwise they are an error.
            missing: Only add the points whose ids a collection lacks.
            filter: With `missing`, only those that match.
            key: The key of an encrypted source.
        """
        options, _ = requests.encode({"collection": collection, "new_name": new_name, "replace": replace,
                                      "missing": missing, "filter": filter_json(filter), "key": checked_key(key)})
        reply = self._connection.call(self._connection.native.restore, os.fsencode(source), options)
        report: dict[str, Any] = json.loads(bytes(reply))
        return report


class Transaction:
    """Several reads and writes that are committed together; see `Database.transaction()`.

    Reads see the state in which the transaction began, and its own writes. If another commit changes
    data that the transaction uses, the end of the `with` block raises ConflictError, and nothing is
    written. Then repeat the whole block, as after RetryError:

    >>> while True:
    ...     try:
    ...         with db.transaction() as transaction:
    ...             words = transaction.collection("words")
    ...             rank = words.get(2).payload["rank"]
    ...             written = words.set_payload(2, {"rank": rank + 1})
    ...         break
    ...     except (grapedb.ConflictError, grapedb.RetryError):
    ...         pass

    A write with a wrong `if_version` also raises ConflictError. Handle it within the block, or this
    loop never ends.

    Use a transaction from one thread at a time. docs/transactions.md describes the guarantees.
    """

    def __init__(self, connection: Connection, timeout_ms: int | None, read_only: bool) -> None:
        self._connection = connection
        self._options = {"timeout_ms": timeout_ms, "read_only": read_only}
        self._id: int | None = None  # None before the `with` block
        self._is_open = False

    def __enter__(self) -> Self:
        self._connection = self._connection.for_transaction()
        self._id = self._connection.send({"begin_transaction": self._options})["transaction"]
        self._is_open = True
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        if not self._is_open:
            return
        try:
            if kind is None:
                self.commit()
        finally:
            with contextlib.suppress(Error):  # It has ended already.
                self.rollback()

    def collection(self, name: str) -> Collection:
        """Returns a collection whose methods are part of the transaction."""
        return Collection(self._connection, name, self._open_id())

    def commit(self, *, durability: Durability | None = None, idempotency_key: str | None = None
               ) -> int:
        """Commits before the end of the block, for example with an `idempotency_key`. Returns the
        number of the commit."""
        commit: int = self._send("commit_transaction", {}, durability, idempotency_key)["commit"]
        self._is_open = False
        return commit

    def rollback(self) -> None:
        """Discards all writes and ends the transaction."""
        if self._is_open:
            self._send("rollback_transaction", {})
            self._is_open = False

    def set_savepoint(self, name: str) -> None:
        """Marks the current state, so that later writes can be discarded."""
        self._send("set_savepoint", {"name": name})

    def rollback_to_savepoint(self, name: str) -> None:
        """Discards the writes since the latest savepoint with this name."""
        self._send("rollback_to_savepoint", {"name": name})

    def _open_id(self) -> int:
        if self._id is None:
            raise InvalidError("the transaction is not open; use it within its `with` block")
        return self._id

    def _send(self, operation: str, body: Mapping[str, Any], durability: Durability | None = None,
              idempotency_key: str | None = None) -> Any:
        return self._connection.send({operation: body, "transaction": self._open_id(),
                                      "durability": durability, "idempotency_key": idempotency_key})

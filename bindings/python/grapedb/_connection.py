"""Sends requests to an open database, and waits for the replies or returns awaitables."""

from __future__ import annotations

import asyncio
import atexit
import contextlib
import json
import logging
import os
import warnings
import weakref
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Generic, ParamSpec, Self, TypeVar, cast

from . import _native
from ._replies import points
from ._providers import by_name
from ._requests import encode
from ._threads import in_thread
from ._types import Durability
from .embedders import Embedder, as_function, built_in
from .errors import ClosedError, Error, InvalidError
from .results import Points

P = ParamSpec("P")
R = TypeVar("R")
C = TypeVar("C", bound="_Connection")

_LOG_LEVELS = {1: logging.ERROR, 2: logging.WARNING, 3: logging.INFO, 4: logging.DEBUG}
_WAITING_MAX = 1_000_000
_logger = logging.getLogger("grapedb")


def open_native(path: str, *, create: bool, durability: Durability, background: bool,
                automatic_indexes: bool, shared: bool, memory_bytes_max: int, threads_max: int,
                waiting_max: int, key: str | None, warm_up: bool,
                read_only: bool, low_priority: bool, build_threads_max: int,
                archive: str | None = None) -> _native.Database:
    """Opens a database. All databases of the package are opened here."""
    flags = 0
    if path == ":memory:":
        path = ""
        flags |= _native.OPEN_IN_MEMORY
    elif shared:
        flags |= _native.OPEN_SHARED
    if not create:
        flags |= _native.OPEN_MUST_EXIST
    if not background:
        flags |= _native.OPEN_NO_BACKGROUND
    if not automatic_indexes:
        flags |= _native.OPEN_NO_AUTOMATIC_INDEXES
    if read_only:
        flags |= _native.OPEN_READ_ONLY
    if low_priority:
        flags |= _native.OPEN_LOW_PRIORITY
    if warm_up:
        flags |= _native.OPEN_WARM_UP
    level, delay_ms = _durability(durability)
    return _native.Database(os.fsencode(path), flags, level, delay_ms, threads_max, waiting_max or _WAITING_MAX,
                            memory_bytes_max, checked_key(key), _log, build_threads_max, archive)


def is_url(path: str) -> bool:
    return path.lower().startswith(("http://", "https://"))


def checked_key(key: str | None) -> str | None:
    """Refuses a key that cannot be encoded, because a UnicodeEncodeError would contain it."""
    if key is not None and not isinstance(key, str):
        raise InvalidError('key: expected a string such as "file:PATH" or "passphrase:TEXT", '
                           f"got {type(key).__name__}")
    if key is not None and any("\ud800" <= each <= "\udfff" for each in key):
        raise InvalidError("key: contains an unpaired surrogate")
    return key


def _durability(value: Durability) -> tuple[int, int]:
    """Returns the level and the delay in milliseconds."""
    if value == "full":
        return _native.DURABILITY_FULL, 0
    if value == "none":
        return _native.DURABILITY_NONE, 0
    if isinstance(value, Mapping) and list(value) == ["group"]:
        return _native.DURABILITY_GROUP, value["group"]
    raise InvalidError(f'durability: expected "full", "none" or {{"group": milliseconds}}, got {value!r}')


def _log(level: int, message: str) -> None:
    if message.startswith("options:"):  # a mistake of the program, not an event
        with contextlib.suppress(Warning):  # A filter can make it an error, which cannot be raised here.
            warnings.warn(message, stacklevel=1)
            return
    _logger.log(_LOG_LEVELS.get(level, logging.DEBUG), "%s", message)


class _Lazy(Generic[R]):
    """An attribute that is computed when it is missing. If several threads do so, all get the first result.
    With `functools.cached_property`, each would get its own."""

    def __init__(self, compute: Callable[[Any], R]) -> None:
        self._compute = compute

    def __get__(self, owner: object, kind: type | None = None) -> R:
        value: Any = self if owner is None else vars(owner).setdefault(self._compute.__name__, self._compute(owner))
        return cast(R, value)


class _Connection:
    """An open database, which is closed before the interpreter exits: its threads must not log
    afterwards. After a fork or from a pickle, it opens the database again when it is first used."""

    def __init__(self, again: dict[str, Any] | None) -> None:
        #: The arguments of `open_native()` that give the same database. None if there are none.
        self._again = again
        self._is_closed = False
        self.embedders: dict[str, Callable[[list[str], bool], Any]] = {}
        _connections.add(self)

    @classmethod
    def open(cls, path: str, **options: Any) -> Self:
        native = open_native(path, **options)
        connection = cls(None if path == ":memory:" else _for_reopening(path, options))
        connection.native = native
        return connection

    @_Lazy
    def native(self) -> _native.Database:
        if self._is_closed or self._again is None:
            raise ClosedError("the database is closed")
        native = open_native(**self._again)
        for model, function in self.embedders.items():
            native.register_embedder(model, function)
        return native

    def close(self) -> None:
        if "native" in vars(self):
            self.native.close()
        self._is_closed = True

    def for_transaction(self) -> Self:
        """Returns a connection that never opens the database again, because ids of transactions belong to a handle."""
        return self._share_with(type(self)(None))

    def for_stream(self) -> Connection:
        """Like `for_transaction()`, but its calls block, because the readers of a stream cannot await them."""
        return self._share_with(Connection(None))

    def _share_with(self, fixed: C) -> C:
        fixed.native, fixed.embedders = self.native, self.embedders
        return fixed

    def forget_inherited(self) -> None:
        """After a fork, drops the handle if this process can have its own."""
        again = self._again
        if again is not None and (again["shared"] or again["read_only"] or is_url(again["path"])):
            vars(self).pop("native", None)
            vars(self).pop("search", None)

    def __reduce__(self) -> tuple[Any, ...]:
        if self._is_closed:
            raise ClosedError("the database is closed")
        if self._again is None:
            raise TypeError("cannot pickle a transaction, or a database in memory")
        path, key = self._again["path"], self._again["key"]
        if (key and not key.startswith("file:")) or (is_url(path) and "api_key=" in path):
            raise TypeError("cannot pickle a database with a secret, because the pickle would contain it; "
                            'use key="file:PATH", or open the database in each process')
        return type(self), (self._again,)

    def register(self, model: str, embedder: Embedder) -> None:
        for name, each in by_name(model, embedder).items():
            function = as_function(each)
            self.native.register_embedder(name, function)
            self.embedders[name] = function

    def need_model(self, model: str) -> None:
        if model not in self.embedders:
            self.register(model, built_in(model))

    def dim_of(self, model: str) -> int:
        self.need_model(model)
        return len(self.embedders[model](["a"], False)[0])


def _for_reopening(path: str, options: Mapping[str, Any]) -> dict[str, Any]:
    """Returns arguments that do not depend on the working directory, and create no database."""
    key = options["key"]
    if key and key.startswith("file:"):
        key = "file:" + _absolute(key.removeprefix("file:"))
    name = os.fsdecode(path)
    archive = options["archive"]
    return {**options, "path": _absolute_place(name), "key": key, "create": False,
            "archive": archive if archive in (None, "", "off") else _absolute_place(archive)}


def _absolute_place(place: str) -> str:
    is_address = is_url(place) or place.startswith(("s3://", "archive+http://", "archive+https://"))
    return place if is_address else _absolute(place)


def _absolute(path: str) -> str:
    """Unlike `os.path.abspath()`, keeps "..", which may follow a link."""
    return path if os.path.isabs(path) else os.path.join(os.getcwd(), path)


_connections: weakref.WeakSet[_Connection] = weakref.WeakSet()


def _after_fork() -> None:
    for connection in list(_connections):
        connection.forget_inherited()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_after_fork)


@atexit.register
def _close_all() -> None:
    for connection in list(_connections):
        with contextlib.suppress(Error):
            connection.close()


class Connection(_Connection):
    """Sends requests on the calling thread."""

    @_Lazy
    def search(self) -> Callable[..., Points[Any] | None]:
        return self.native.search

    def send(self, message: Mapping[str, Any]) -> Any:
        """Returns the `result` of the reply."""
        return json.loads(bytes(self.native.request(_native.JSON, *encode(message))))["result"]

    def read(self, message: Mapping[str, Any], encoding: int = _native.MIXED) -> _native.Buffer:
        """Returns a reply that contains points."""
        return self.native.request(encoding, *encode(message))

    def read_flat(self, message: bytes, blobs: Sequence[Any] = ()) -> _native.Buffer:
        """Sends the result of `encode_batch()`, `encode_groups()` or `encode_get()`."""
        return self.native.request(_native.FLATBUFFERS, message, blobs)

    def call(self, function: Callable[P, R], *args: P.args, **kwargs: P.kwargs) -> R:
        return function(*args, **kwargs)


class AsyncConnection(_Connection):
    """Sends requests that run on threads of the library."""

    async def send(self, message: Mapping[str, Any]) -> Any:
        return json.loads(bytes(await self._submit(_native.JSON, *encode(message))))["result"]

    async def read(self, message: Mapping[str, Any], encoding: int = _native.MIXED) -> _native.Buffer:
        return await self._submit(encoding, *encode(message))

    async def read_flat(self, message: bytes, blobs: Sequence[Any] = ()) -> _native.Buffer:
        return await self._submit(_native.FLATBUFFERS, message, blobs)

    async def search(self, *arguments: Any) -> Points[Any] | None:
        if (message := _native.encode_batch(1, *arguments)) is None:
            return None
        reply = await self.read_flat(message)
        return points(reply, _native.read_points(reply)[0][0])

    async def call(self, function: Callable[P, R], *args: P.args, **kwargs: P.kwargs) -> R:
        return await in_thread(function, *args, **kwargs)

    async def _submit(self, encoding: int, message: bytes, blobs: Sequence[Any]) -> _native.Buffer:
        loop = asyncio.get_running_loop()
        future: asyncio.Future[_native.Buffer] = loop.create_future()

        def finish(reply: _native.Buffer | None, error: Exception | None) -> None:
            if future.done():
                return  # cancelled
            if reply is None:
                future.set_exception(error or AssertionError("no result"))
            else:
                future.set_result(reply)

        def done(reply: _native.Buffer | None, error: Exception | None) -> None:
            with contextlib.suppress(RuntimeError):  # The event loop was closed.
                loop.call_soon_threadsafe(finish, reply, error)

        ticket = self.native.submit(encoding, message, blobs, done)
        try:
            return await future
        except asyncio.CancelledError:
            # Fails if the request is finished, or the database is closed.
            with contextlib.suppress(Error):
                self.native.cancel(ticket)
            raise

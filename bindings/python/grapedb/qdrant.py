"""Runs the official Qdrant client on a database, without a server. docs/rest.md lists what the client
can do. Needs the package `qdrant-client`."""

from __future__ import annotations

import importlib.util
import os
from typing import TYPE_CHECKING, Any

from ._threads import in_thread
from .database import Database

if TYPE_CHECKING:
    from qdrant_client import AsyncQdrantClient, QdrantClient


def qdrant_client(database: str | os.PathLike[str] | Database) -> QdrantClient:
    """Returns a `qdrant_client.QdrantClient` for a database.

    >>> client = grapedb.qdrant_client("words.grape")
    >>> client.collection_exists("words")
    True
    >>> client.close()

    Args:
        database: A directory, which is created if necessary; closing the client closes the database.
            Or an open Database, which stays open. Use this form for options such as `key`.
    """
    _check_installed()
    from qdrant_client import QdrantClient

    opened = database if isinstance(database, Database) else Database(database)

    class Client(QdrantClient):
        def close(self, *arguments: Any, **options: Any) -> None:
            super().close(*arguments, **options)
            if opened is not database:
                opened.close()

    return Client(**_client_options(opened))


def async_qdrant_client(database: str | os.PathLike[str] | Database) -> AsyncQdrantClient:
    """Returns a `qdrant_client.AsyncQdrantClient` for a database; see `qdrant_client()`."""
    _check_installed()
    from qdrant_client import AsyncQdrantClient

    opened = database if isinstance(database, Database) else Database(database)

    class Client(AsyncQdrantClient):
        async def close(self, *arguments: Any, **options: Any) -> None:
            await super().close(*arguments, **options)
            if opened is not database:
                await in_thread(opened.close)

    return Client(**_client_options(opened))


def _check_installed() -> None:
    if importlib.util.find_spec("qdrant_client") is None:
        raise ImportError("the package qdrant-client is missing; run: pip install qdrant-client")


def _client_options(database: Database) -> dict[str, Any]:
    import httpx

    class Transport(httpx.BaseTransport, httpx.AsyncBaseTransport):
        """Passes HTTP requests to the database.

        Closing it does nothing, because several clients share it: `upload_points()` and some
        frameworks create further clients from the options of the first one, and close them.
        """

        def handle_request(self, request: httpx.Request) -> httpx.Response:
            path, _, query = request.url.raw_path.partition(b"?")
            status, reply = database._connection.native.rest(request.method, path, query, request.read())
            return httpx.Response(status, content=reply)

        async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
            return await in_thread(self.handle_request, request)

    # The check of the version would look for a server.
    return {"url": "http://grape", "transport": Transport(), "check_compatibility": False}

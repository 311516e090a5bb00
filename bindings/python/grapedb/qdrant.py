"""Runs the official Qdrant client on a database, without a server. docs/rest.md lists what the client
can do. Needs the package `qdrant-client`: pip install 'grapedb[qdrant]'"""

from __future__ import annotations

import asyncio
import importlib.util
import os
from typing import TYPE_CHECKING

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

    # The check of the version would look for a server.
    return QdrantClient(url="http://grape", transport=_transport(database), check_compatibility=False)


def async_qdrant_client(database: str | os.PathLike[str] | Database) -> AsyncQdrantClient:
    """Returns a `qdrant_client.AsyncQdrantClient` for a database; see `qdrant_client()`."""
    _check_installed()
    from qdrant_client import AsyncQdrantClient

    return AsyncQdrantClient(url="http://grape", transport=_transport(database),
                             check_compatibility=False)


def _check_installed() -> None:
    if importlib.util.find_spec("qdrant_client") is None:
        raise ImportError("the package qdrant-client is missing; run: pip install 'grapedb[qdrant]'")


def _transport(database: str | os.PathLike[str] | Database) -> object:
    import httpx

    class Transport(httpx.BaseTransport, httpx.AsyncBaseTransport):
        """Passes HTTP requests to the database."""

        def __init__(self, opened: Database, owned: bool) -> None:
            self.database = opened
            self.owned = owned

        def handle_request(self, request: httpx.Request) -> httpx.Response:
            path, _, query = request.url.raw_path.partition(b"?")
            status, reply = self.database._connection.native.rest(request.method, path, query,
                                                                  request.read())
            return httpx.Response(status, content=reply)

        async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
            return await asyncio.to_thread(self.handle_request, request)

        def close(self) -> None:
            if self.owned:
                self.database.close()

        async def aclose(self) -> None:
            await asyncio.to_thread(self.close)

    if isinstance(database, Database):
        return Transport(database, owned=False)
    return Transport(Database(database), owned=True)

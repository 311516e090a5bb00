"""Lets `grape import --from-qdrant` read a directory of the local mode of Qdrant's client.

Only that client can read such a directory. It serves the routes that the import needs, on loopback and with a random
key, while the command runs as a child process.
"""

from __future__ import annotations

import hmac
import http.server
import json
import os
import secrets
import signal
import subprocess
import sys
import urllib.parse
import uuid
import warnings
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from qdrant_client import QdrantClient, models

_EXIT_USAGE, _EXIT_IO = 2, 8


def _canonical(point_id: int | str | uuid.UUID) -> int | str:
    """Returns an id as a server would. The local mode may keep the spelling of a UUID."""
    return point_id if isinstance(point_id, int) else str(uuid.UUID(str(point_id)))


def _point(record: models.Record) -> dict[str, Any]:
    return {**json.loads(record.model_dump_json()), "id": _canonical(record.id)}


def _info(collection: models.CollectionInfo) -> dict[str, Any]:
    """The local mode reports a datatype, but keeps and searches floats. A copy must not round them."""
    info: dict[str, Any] = collection.model_dump(mode="json", exclude_none=True)
    vectors = info["config"]["params"].get("vectors", {})
    for each in [vectors] if isinstance(vectors.get("size"), int) else vectors.values():
        each.pop("datatype", None)
    return info


class _Routes:
    def __init__(self, client: QdrantClient) -> None:
        self._client = client
        self._spellings: dict[str, dict[int | str, Any]] = {}

    def answer(self, path: str, body: dict[str, Any]) -> object:
        if path == "/collections":
            return self._client.get_collections().model_dump(mode="json")
        quoted, _, route = path.removeprefix("/collections/").partition("/")
        name = urllib.parse.unquote(quoted)
        if route == "":
            return _info(self._client.get_collection(name))
        if route == "aliases":
            return self._client.get_collection_aliases(name).model_dump(mode="json")
        if route == "points/count":
            return {"count": self._client.count(name).count}
        if route == "points/scroll":
            records, offset = self._client.scroll(name, limit=body["limit"], offset=body["offset"], with_vectors=True)
            return {"points": [_point(each) for each in records], "next_page_offset": offset}
        if route == "points":
            if name not in self._spellings:
                records, _ = self._client.scroll(name, limit=self._client.count(name).count + 1, with_payload=False)
                self._spellings = {name: {_canonical(each.id): each.id for each in records}}
            ids = [self._spellings[name].get(each, each) for each in body["ids"]]
            return [_point(each) for each in self._client.retrieve(name, ids, with_vectors=True)]
        raise ValueError(f"the local mode has no {route}")


def _server(routes: _Routes, key: str) -> http.server.HTTPServer:
    class Handler(http.server.BaseHTTPRequestHandler):
        timeout = 10

        def do_GET(self) -> None:
            if not hmac.compare_digest(self.headers.get("api-key", "").encode(), key.encode()):
                self.send_error(403)
                return
            text = self.rfile.read(int(self.headers.get("content-length", 0)))
            try:
                status, reply = 200, json.dumps({"result": routes.answer(self.path, json.loads(text or "{}"))})
            except ValueError as error:
                status, reply = 400, json.dumps({"status": {"error": str(error)}})
            self.send_response(status)
            self.send_header("content-length", str(len(reply)))
            self.end_headers()
            self.wfile.write(reply.encode())

        do_POST = do_GET

        def log_message(self, *_: object) -> None:
            """Keeps stderr for the command."""

    return http.server.HTTPServer(("127.0.0.1", 0), Handler)


def run_import(program: str, directory: str, words: list[str]) -> int:
    """Runs `grape` with `words` and the address of the directory's server. Returns its exit code."""
    try:
        from qdrant_client import QdrantClient
    except ImportError:
        print("grape: --from-qdrant: a directory needs the package qdrant-client", file=sys.stderr)
        return _EXIT_USAGE
    warnings.simplefilter("ignore")  # the client advises against the local mode
    try:
        client = QdrantClient(path=directory)
    except (RuntimeError, OSError, ValueError, KeyError) as error:
        print(f"grape: --from-qdrant: cannot open {directory}: {error}", file=sys.stderr)
        return _EXIT_IO
    key = secrets.token_hex()
    with _server(_Routes(client), key) as server:
        server.timeout = 0.05
        child = subprocess.Popen([program, *words, f"http://127.0.0.1:{server.server_port}"],
                                 env={**os.environ, "QDRANT_API_KEY": key, "no_proxy": "*",
                                      "GRAPE_IMPORT_ORIGIN": os.path.abspath(directory)})
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # the child gets it too, and decides when to end
        signal.signal(signal.SIGTERM, lambda *_: child.terminate())
        while child.poll() is None:
            server.handle_request()
    client.close()
    return child.returncode if child.returncode >= 0 else 128 - child.returncode

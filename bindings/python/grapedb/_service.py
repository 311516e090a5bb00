"""Sends texts to a server that computes their vectors."""

from __future__ import annotations

import http.client
import json
import math
import re
import time
import urllib.error
import urllib.request
from collections.abc import Iterator, Mapping
from email.message import Message
from typing import Any

import numpy as np
import numpy.typing as npt

from . import _native
from ._requests import numbers
from .errors import CancelledError, InvalidError, IoError


def check_stop() -> None:
    """Raises CancelledError if the call that needs the vectors was cancelled, or is a search in a database that
    is being closed. A slow embedder should call this between its steps, on the thread that it was called on."""
    if _native.is_stopped():
        raise CancelledError("the call was stopped")


class Service:
    """A model on a server with OpenAI's interface (`/v1/embeddings`).

    Texts are sent in batches. After the status 408, 429 or 5xx, or a broken connection, a batch is sent
    again, up to `retries` times, with growing pauses. After 400, 413 or 422, it is halved. Redirects are not
    followed, because they could lead the key to another host, and errors never contain the key.

    Args:
        url: The address up to `/v1`, such as "https://api.openai.com/v1" or "http://localhost:11434/v1".
        model: The name of the model on the server.
        key: The API key, if the server needs one. Spaces and line breaks around it are ignored.
        dimensions: Ask for shorter vectors, if the model can make them.
        query_prefix: Put before each text that is searched for, as some models need it.
        document_prefix: Put before each text that is stored.
        batch_size: The most texts in a request.
        batch_bytes: Their size, unless there is only one. A text has at most as many tokens as bytes.
        key_header: The header for the key. Only "Authorization" gets "Bearer" before it.
        headers: More headers.
        query_body: More members of the requests for texts that are searched for.
        document_body: The same for texts that are stored.
        timeout: The time in seconds to wait for an answer.
    """

    _route = "/embeddings"

    def __init__(self, url: str, model: str, key: str | None = None, *, dimensions: int | None = None,
                 query_prefix: str = "", document_prefix: str = "", batch_size: int = 256,
                 timeout: float = 60, retries: int = 5, batch_bytes: int = 300_000,
                 key_header: str = "Authorization", headers: Mapping[str, str] | None = None,
                 query_body: Mapping[str, Any] | None = None, document_body: Mapping[str, Any] | None = None) -> None:
        # These errors do not repeat the argument, which may be or contain a key.
        if not re.match(r"https?://[^/?#@\s]+([/?#][!-~]*)?\Z", url):
            raise InvalidError("url: expected http:// or https:// and an address without spaces, user or password")
        if key is not None and not (isinstance(key, str) and re.fullmatch("[ -~]*", key := key.strip())):
            raise InvalidError("key: expected a string of printable ASCII characters")
        if batch_size < 1:
            raise InvalidError(f"batch_size: must be at least 1, got {batch_size}")
        if not all(re.fullmatch("[ -~]*", each) for pair in (headers or {}).items() for each in pair):
            raise InvalidError("headers: expected strings of printable ASCII characters")
        path, mark, query = url.partition("?")
        self._url = path.rstrip("/").removesuffix(self._route) + self._route + mark + query
        self._name = _hide(key, self._url.partition("?")[0])
        self._key = key
        self._headers = {"Content-Type": "application/json", **(headers or {})}
        if key is not None:
            self._headers[key_header] = f"Bearer {key}" if key_header == "Authorization" else key
        self._body: dict[str, Any] = {"model": model, "encoding_format": "float"}
        if dimensions is not None:
            self._body["dimensions"] = dimensions
        self._prefixes = (document_prefix, query_prefix)
        self._extras = (dict(document_body or {}), dict(query_body or {}))
        self._batch_size, self._batch_bytes = batch_size, batch_bytes
        self._timeout = timeout
        self._retries = retries

    def __repr__(self) -> str:
        return f"<grapedb.embedders.Service {self._body['model']!r} at {self._name!r}>"

    def embed(self, documents: list[str], /) -> npt.NDArray[np.float32]:
        """Returns the vectors of texts to be stored."""
        return self._embed(documents, False)

    def query_embed(self, query: list[str], /) -> npt.NDArray[np.float32]:
        """Returns the vectors of texts to be searched for."""
        return self._embed(query, True)

    def _embed(self, texts: list[str], are_queries: bool) -> npt.NDArray[np.float32]:
        texts = [self._prefixes[are_queries] + text for text in texts]
        parts = [self._send_parts(texts[begin:end], are_queries) for begin, end in self._batches(texts)]
        return np.concatenate(parts) if parts else np.empty((0, 0), np.float32)

    def _batches(self, texts: list[str]) -> Iterator[tuple[int, int]]:
        begin = size = 0
        for end, text in enumerate(texts):
            own = len(text.encode(errors="replace"))
            if end > begin and (end - begin == self._batch_size or size + own > self._batch_bytes):
                yield begin, end
                begin, size = end, 0
            size += own
        if texts:
            yield begin, len(texts)

    def _send_parts(self, texts: list[str], are_queries: bool) -> npt.NDArray[np.float32]:
        """Halves a batch that may be too large, until the text that is refused is alone."""
        status, answer = self._send(json.dumps(self._request(texts, are_queries)).encode())
        if status < 300:
            return self._read_vectors(answer, len(texts))
        if len(texts) == 1:
            problem = f"status {status}: {answer.decode(errors='replace')}"
            raise IoError(f"{self._name}: {_hide(self._key, problem)[:1000]}; the text has {len(texts[0])} "
                          f"characters and begins with {_hide(self._key, texts[0])[:40]!r}")
        half = len(texts) // 2
        return np.concatenate([self._send_parts(texts[:half], are_queries),
                               self._send_parts(texts[half:], are_queries)])

    def _send(self, body: bytes) -> tuple[int, bytes]:
        """Returns the status and the answer after success, and if the server refuses these texts."""
        for attempt in range(self._retries + 1):
            check_stop()
            pause = min(0.5 * 2 ** attempt, 30.0)
            try:
                status, headers, answer = _post(urllib.request.Request(self._url, body, self._headers), self._timeout)
            except (OSError, http.client.HTTPException) as error:  # includes timeouts
                problem = str(error) or type(error).__name__
            else:
                if status < 300 or status in (400, 413, 422):
                    return status, answer
                problem = f"status {status}: " + (answer.decode(errors="replace") if status >= 400 else
                                                  f"the redirect to {headers['Location']} is not followed")
                if status not in (408, 429) and status < 500:
                    break
                pause = _retry_after(headers.get("Retry-After"), pause)
            if attempt < self._retries:
                _pause(pause)
        raise IoError(f"{self._name}: {_hide(self._key, problem)[:1000]}")

    def _request(self, texts: list[str], are_queries: bool) -> dict[str, Any]:
        return {**self._body, **self._extras[are_queries], "input": texts}

    def _rows(self, answer: Any) -> list[Any]:
        """Gemini leaves out an `index` of 0."""
        return [item["embedding"] for item in sorted(answer["data"], key=lambda item: item.get("index", 0))]

    def _read_vectors(self, answer: bytes, count: int) -> npt.NDArray[np.float32]:
        try:
            vectors = numbers(np.array(self._rows(json.loads(answer)), np.float64), "answer")
        except (InvalidError, ValueError, KeyError, TypeError, AttributeError):
            vectors = None  # the exception may quote the answer, so it must not become the context of ours
        if vectors is None:
            raise IoError(f"{self._name}: the answer contains no vectors")
        if vectors.ndim != 2 or len(vectors) != count:
            raise IoError(f"{self._name}: the answer does not contain {count} vectors of the same length")
        return vectors


def _pause(seconds: float) -> None:
    steps = math.ceil(seconds / 0.05)
    for _ in range(steps):
        time.sleep(seconds / steps)
        check_stop()


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    def http_error_302(self, *_: Any, **__: Any) -> None:
        """Leaves the answer to the next handler, which raises HTTPError."""

    http_error_301 = http_error_303 = http_error_307 = http_error_308 = http_error_302


def _post(request: urllib.request.Request, timeout: float) -> tuple[int, Message, bytes]:
    """Returns the status, the headers and the body of the answer."""
    # A proxy could read the key, and would pass the request to its own machine.
    is_local = re.fullmatch(r"(localhost|127(\.\d+){3}|\[::1\])(:\d+)?", request.host, re.I)
    opener = urllib.request.build_opener(_NoRedirects, urllib.request.ProxyHandler({} if is_local else None))
    try:
        with opener.open(request, timeout=timeout) as answer:
            return answer.status, answer.headers, answer.read()
    except urllib.error.HTTPError as error:
        with error:
            return error.code, error.headers, error.read(1 << 20)


def _hide(key: str | None, text: str) -> str:
    """Removes the key, also if it is escaped for JSON, HTML or a URL. Servers repeat keys that they refuse."""
    if not key:
        return text
    forms = (rf"(?:\\?{re.escape(each)}|(?i:%|\\u00)(?i:{ord(each):02x})|(?i:&#x{ord(each):x};)|&#{ord(each)};)"
             for each in key)
    return re.sub("".join(forms), "***", text)


def _retry_after(asked: str | None, pause: float) -> float:
    """Returns how long the server asks to wait, but at most a minute. `pause` is the default."""
    try:
        return pause if asked is None else min(max(float(asked), 0), 60)
    except ValueError:  # a date
        return pause

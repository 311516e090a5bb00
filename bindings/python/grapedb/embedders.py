"""Models that turn texts into vectors, for `Database.register_embedder()`.

- `local_model()` runs on this machine, with the package fastembed.
- `Service` uses a server with OpenAI's interface, such as OpenAI, Ollama, vLLM or LM Studio.

Any other function that takes a list of strings and returns their vectors will do, too.
"""

from __future__ import annotations

import functools
import http.client
import importlib
import json
import os
import re
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from email.message import Message
from typing import Any, Literal, Protocol, TypeAlias, runtime_checkable

import numpy as np
import numpy.typing as npt

from ._requests import matrix
from ._types import Vectors
from .errors import InvalidError, IoError


@runtime_checkable
class TextModel(Protocol):
    """A model with different functions for texts that are stored and for those that are searched for,
    such as fastembed's TextEmbedding."""

    def embed(self, documents: list[str], /) -> Vectors: ...
    def query_embed(self, query: list[str], /) -> Vectors: ...


#: Turns a list of texts into one vector for each.
Embedder: TypeAlias = Callable[[list[str]], Vectors] | TextModel


def as_function(embedder: Embedder) -> Callable[[list[str], bool], npt.NDArray[np.float32]]:
    """Returns the function that the library calls with the texts, and whether they are queries."""
    if isinstance(embedder, TextModel):
        documents, queries = embedder.embed, embedder.query_embed
    elif callable(embedder):
        documents = queries = embedder
    else:
        raise InvalidError(f"embedder: expected a function or a model, got {embedder!r}")

    def embed(texts: list[str], are_queries: bool) -> npt.NDArray[np.float32]:
        vectors = matrix(queries(texts) if are_queries else documents(texts), "vectors of the embedder")
        if len(vectors) != len(texts):
            raise InvalidError(f"the embedder returned {len(vectors)} vectors for {len(texts)} texts")
        return np.ascontiguousarray(vectors, np.float32)

    return embed


def local_model(name: str, path: str | os.PathLike[str] | None = None, *,
                pooling: Literal["mean", "cls"] | None = None, **options: Any) -> TextModel:
    """Loads a model that runs on this machine. Needs the package fastembed (`pip install fastembed`).

    Args:
        name: One of `fastembed.TextEmbedding.list_supported_models()`. With `pooling`, a repository on
            Hugging Face that has the file onnx/model.onnx.
        path: A folder with the files of the model. Default: they are downloaded at the first use.
        pooling: Whether the vector of a text is the mean of its tokens or the first token, as the description
            of the model says. The vectors are normalised.
        options: Other arguments of fastembed's TextEmbedding, such as `threads`.
    """
    try:
        fastembed = importlib.import_module("fastembed")
    except ModuleNotFoundError as error:
        error.add_note("Install it with: pip install fastembed")
        raise
    if pooling is not None:
        name = _add_model(fastembed.TextEmbedding, name, pooling)
    if path is not None:
        options["specific_model_path"] = os.fspath(path)
    model: TextModel = fastembed.TextEmbedding(name, **options)
    return model


@functools.cache
def _add_model(models: Any, repository: str, pooling: str) -> str:
    """Adds a model to the list of fastembed, which allows that only once, and returns its name there."""
    if pooling not in ("mean", "cls"):
        raise InvalidError(f"pooling: expected 'mean' or 'cls', got {pooling!r}")
    types = importlib.import_module("fastembed.common.model_description")
    name = f"{repository}-{pooling}"
    # fastembed does not need `dim` to compute vectors.
    models.add_custom_model(name, types.PoolingType[pooling.upper()], normalization=True,
                            sources=types.ModelSource(hf=repository), dim=0)
    return name


class Service:
    """A model on a server with OpenAI's interface (`/v1/embeddings`).

    Texts are sent in batches. After the status 429 or 5xx, or a broken connection, a batch is sent
    again, up to `retries` times, with growing pauses. Redirects are not followed, because they could
    lead the key to another host, and errors never contain the key.

    Args:
        url: The address up to `/v1`, such as "https://api.openai.com/v1" or "http://localhost:11434/v1".
        model: The name of the model on the server.
        key: The API key, if the server needs one. Spaces and line breaks around it are ignored.
        dimensions: Ask for shorter vectors, if the model can make them.
        query_prefix: Put before each text that is searched for, as some models need it.
        document_prefix: Put before each text that is stored.
        timeout: The time in seconds to wait for an answer.
    """

    def __init__(self, url: str, model: str, key: str | None = None, *, dimensions: int | None = None,
                 query_prefix: str = "", document_prefix: str = "", batch_size: int = 256,
                 timeout: float = 60, retries: int = 5) -> None:
        # These errors do not repeat the argument, which may be or contain a key.
        if not re.match(r"https?://[^/?#@\s]+([/?#][!-~]*)?\Z", url):
            raise InvalidError("url: expected http:// or https:// and an address without spaces, user or password")
        if key is not None and not (isinstance(key, str) and re.fullmatch("[ -~]*", key := key.strip())):
            raise InvalidError("key: expected a string of printable ASCII characters")
        if batch_size < 1:
            raise InvalidError(f"batch_size: must be at least 1, got {batch_size}")
        self._url = url.rstrip("/") + "/embeddings"
        self._name = _hide(key, self._url.partition("?")[0])
        self._key = key
        self._headers = {"Content-Type": "application/json"}
        if key is not None:
            self._headers["Authorization"] = f"Bearer {key}"
        self._body: dict[str, Any] = {"model": model, "encoding_format": "float"}
        if dimensions is not None:
            self._body["dimensions"] = dimensions
        self._prefixes = (document_prefix, query_prefix)
        self._batch_size = batch_size
        self._timeout = timeout
        self._retries = retries

    def __repr__(self) -> str:
        return f"<grapedb.embedders.Service {self._body['model']!r} at {self._name!r}>"

    def embed(self, documents: list[str], /) -> npt.NDArray[np.float32]:
        """Returns the vectors of texts to be stored."""
        return self._embed(documents, self._prefixes[0])

    def query_embed(self, query: list[str], /) -> npt.NDArray[np.float32]:
        """Returns the vectors of texts to be searched for."""
        return self._embed(query, self._prefixes[1])

    def _embed(self, texts: list[str], prefix: str) -> npt.NDArray[np.float32]:
        batches = [self._send([prefix + text for text in texts[begin:begin + self._batch_size]])
                   for begin in range(0, len(texts), self._batch_size)]
        return np.concatenate(batches) if batches else np.empty((0, 0), np.float32)

    def _send(self, texts: list[str]) -> npt.NDArray[np.float32]:
        body = json.dumps({**self._body, "input": texts}).encode()
        for attempt in range(self._retries + 1):
            pause = min(0.5 * 2 ** attempt, 30.0)
            try:
                status, headers, answer = _post(urllib.request.Request(self._url, body, self._headers), self._timeout)
            except (OSError, http.client.HTTPException) as error:  # includes timeouts
                problem = str(error) or type(error).__name__
            else:
                if status < 300:
                    return _read_vectors(answer, len(texts), self._name)
                problem = f"status {status}: " + (answer.decode(errors="replace") if status >= 400 else
                                                  f"the redirect to {headers['Location']} is not followed")
                if status != 429 and status < 500:
                    break
                pause = _retry_after(headers.get("Retry-After"), pause)
            if attempt < self._retries:
                time.sleep(pause)
        raise IoError(f"{self._name}: {_hide(self._key, problem)[:1000]}")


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
    """Removes the key from a text, also if it is escaped for JSON, HTML or a URL. Servers repeat keys that they refuse."""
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


def _read_vectors(answer: bytes, count: int, url: str) -> npt.NDArray[np.float32]:
    try:
        items = sorted(json.loads(answer)["data"], key=lambda item: item["index"])
        vectors = np.array([item["embedding"] for item in items], np.float32)
    except (ValueError, KeyError, TypeError):
        vectors = None  # the exception may quote the answer, so it must not become the context of ours
    if vectors is None:
        raise IoError(f"{url}: the answer contains no vectors")
    if vectors.ndim != 2 or len(vectors) != count:
        raise IoError(f"{url}: the answer does not contain {count} vectors of the same length")
    return vectors

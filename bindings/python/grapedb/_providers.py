"""The limits and conventions of services that compute vectors."""

from __future__ import annotations

import copy
import logging
import re
import urllib.parse
from typing import Any

import numpy as np
import numpy.typing as npt

from ._service import (AZURE_API_VERSION, GEMINI_DOCUMENT_PREFIX, GEMINI_QUERY_PREFIX, PREFIXED_GEMINI, PREFIXED_SUFFIX,
                       PROVIDERS, Service)

_SEARCH = "Represent this sentence for searching relevant passages: "
# A part of the name of a model, and the prefixes of its passages and its queries. The first match counts.
_PREFIXES = [
    (r"nomic-embed-text", "search_document: ", "search_query: "),
    (r"embeddinggemma", GEMINI_DOCUMENT_PREFIX, GEMINI_QUERY_PREFIX),
    (r"qwen3-embedding|e5-.*instruct", "",
     "Instruct: Given a web search query, retrieve relevant passages that answer the query\nQuery: "),
    (r"(^|[/-])e5-", "passage: ", "query: "),
    (r"arctic-embed(2|-.*v2)", "", "query: "),
    (r"mxbai-embed-large|arctic-embed|bge-(small|base|large)(-en|:|$)", "", _SEARCH),
]


def prefixes_of(model: str) -> tuple[str, str]:
    """Returns what the description of a model asks to put before passages and before queries."""
    return next(((passage, query) for part, passage, query in _PREFIXES if re.search(part, model, re.I)), ("", ""))


def _or(options: dict[str, Any], provider: str, prefixes: tuple[str, str] = ("", ""),
        **defaults: Any) -> dict[str, Any]:
    _, key_header, batch_size = PROVIDERS[provider]
    return {"key_header": key_header, "batch_size": batch_size, "document_prefix": prefixes[0],
            "query_prefix": prefixes[1], **defaults, **options}


def openai(model: str, key: str, *, url: str = PROVIDERS["openai"][0], **options: Any) -> Service:
    """A model of OpenAI, such as "text-embedding-3-small". All providers take the `options` of `Service`."""
    return Service(url, model, key, **_or(options, "openai"))


def azure(endpoint: str, deployment: str, key: str, *, api_version: str = AZURE_API_VERSION,
          **options: Any) -> Service:
    """A deployment of Azure OpenAI. `endpoint` is like "https://NAME.openai.azure.com"."""
    url = f"{endpoint.rstrip('/')}/openai/deployments/{urllib.parse.quote(deployment)}?api-version={api_version}"
    return Service(url, deployment, key, **_or(options, "azure"))


def nvidia(model: str, key: str | None = None, *, url: str = PROVIDERS["nvidia"][0], **options: Any) -> Service:
    """A retrieval model of NVIDIA, hosted or as a NIM at `url`. The end of a text that is too long is ignored."""
    passage, query = ({"input_type": each, "truncate": "END"} for each in ("passage", "query"))
    return Service(url, model, key, **_or(options, "nvidia", document_body=passage, query_body=query))


def hugging_face(url: str, model: str, key: str | None = None, **options: Any) -> Service:
    """Hugging Face's text-embeddings-inference, such as "http://localhost:8080". `model` chooses the prefixes."""
    return Service(url.rstrip("/").removesuffix("/v1") + "/v1", model, key,
                   **_or(options, "huggingface", prefixes_of(model)))


def ollama(model: str, *, url: str = PROVIDERS["ollama"][0], **options: Any) -> Service:
    """A model of Ollama, such as "nomic-embed-text". Its first request may load the model."""
    return Service(url.rstrip("/").removesuffix("/v1") + "/v1", model,
                   **_or(options, "ollama", prefixes_of(model), timeout=300))


class _Gemini(Service):
    """Only Gemini's own interface tells queries from passages."""

    _route = ":batchEmbedContents"
    has_default_prefixes = False
    _warning = ""  # for the first use

    def without_prefixes(self, warning: str) -> _Gemini:
        bare = copy.copy(self)
        bare._prefixes, bare.has_default_prefixes, bare._warning = ("", ""), False, warning
        return bare

    def _embed(self, texts: list[str], are_queries: bool) -> npt.NDArray[np.float32]:
        if warning := vars(self).pop("_warning", ""):
            logging.getLogger("grapedb").warning(warning)
        return super()._embed(texts, are_queries)

    def _request(self, texts: list[str], are_queries: bool) -> dict[str, Any]:
        common = {"model": f"models/{self._body['model']}",
                  "taskType": "RETRIEVAL_QUERY" if are_queries else "RETRIEVAL_DOCUMENT"}
        if "dimensions" in self._body:
            common["outputDimensionality"] = self._body["dimensions"]
        return {"requests": [common | self._extras[are_queries] | {"content": {"parts": [{"text": each}]}}
                             for each in texts]}

    def _rows(self, answer: Any) -> list[Any]:
        return [each["values"] for each in answer["embeddings"]]


def gemini(model: str, key: str, *, url: str = PROVIDERS["gemini"][0], **options: Any) -> Service:
    """A model of Google's Gemini API, such as "gemini-embedding-001".

    "gemini-embedding-2" gets the prefixes that it needs, unless `options` has a prefix. Version 0.4 sent none, so
    `register_embedder("NAME", ...)` then registers two models: "NAME+prefixes" for new collections, and "NAME",
    without prefixes, for those that have this model already.
    """
    model = model.removeprefix("models/")
    is_prefixed = model.startswith(PREFIXED_GEMINI) and not {"document_prefix", "query_prefix"} & set(options)
    prefixes = (GEMINI_DOCUMENT_PREFIX, GEMINI_QUERY_PREFIX) if is_prefixed else ("", "")
    service = _Gemini(f"{url.rstrip('/')}/models/{urllib.parse.quote(model)}", model, key,
                      **_or(options, "gemini", prefixes))
    service.has_default_prefixes = is_prefixed
    return service


def by_name[T](name: str, embedder: T) -> dict[str, T | Service]:
    """Returns the models that `register_embedder()` registers. A collection knows only the name of its model, so
    vectors with and without prefixes need different names."""
    if not (isinstance(embedder, _Gemini) and embedder.has_default_prefixes and isinstance(name, str)
            and not name.endswith(PREFIXED_SUFFIX)):
        return {name: embedder}
    warning = (f"the model {name!r} sends texts without prefixes, to match existing collections; name "
               f"{name + PREFIXED_SUFFIX!r} in new ones, which gives better results. To turn this warning off, pass "
               'query_prefix="" to gemini()')
    return {name: embedder.without_prefixes(warning), name + PREFIXED_SUFFIX: embedder}

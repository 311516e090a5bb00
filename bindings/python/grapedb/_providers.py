"""The limits and conventions of services that compute vectors."""

from __future__ import annotations

import re
import urllib.parse
from typing import Any

from ._service import Service

_SEARCH = "Represent this sentence for searching relevant passages: "
# A part of the name of a model, and the prefixes of its passages and its queries. The first match counts.
_PREFIXES = [
    (r"nomic-embed-text", "search_document: ", "search_query: "),
    (r"embeddinggemma", "title: none | text: ", "task: search result | query: "),
    (r"qwen3-embedding|e5-.*instruct", "",
     "Instruct: Given a web search query, retrieve relevant passages that answer the query\nQuery: "),
    (r"(^|[/-])e5-", "passage: ", "query: "),
    (r"arctic-embed(2|-.*v2)", "", "query: "),
    (r"mxbai-embed-large|arctic-embed|bge-(small|base|large)(-en|:|$)", "", _SEARCH),
]


def prefixes_of(model: str) -> tuple[str, str]:
    """Returns what the description of a model asks to put before passages and before queries."""
    return next(((passage, query) for part, passage, query in _PREFIXES if re.search(part, model, re.I)), ("", ""))


def _or(options: dict[str, Any], prefixes: tuple[str, str] = ("", ""), **defaults: Any) -> dict[str, Any]:
    return {"document_prefix": prefixes[0], "query_prefix": prefixes[1], **defaults, **options}


def openai(model: str, key: str, *, url: str = "https://api.openai.com/v1", **options: Any) -> Service:
    """A model of OpenAI, such as "text-embedding-3-small". All providers take the `options` of `Service`."""
    return Service(url, model, key, **_or(options, batch_size=2048))


def azure(endpoint: str, deployment: str, key: str, *, api_version: str = "2024-10-21", **options: Any) -> Service:
    """A deployment of Azure OpenAI. `endpoint` is like "https://NAME.openai.azure.com"."""
    url = f"{endpoint.rstrip('/')}/openai/deployments/{urllib.parse.quote(deployment)}?api-version={api_version}"
    return Service(url, deployment, key, **_or(options, key_header="api-key", batch_size=2048))


def nvidia(model: str, key: str | None = None, *, url: str = "https://integrate.api.nvidia.com/v1",
           **options: Any) -> Service:
    """A retrieval model of NVIDIA, hosted or as a NIM at `url`. The end of a text that is too long is ignored."""
    passage, query = ({"input_type": each, "truncate": "END"} for each in ("passage", "query"))
    return Service(url, model, key, **_or(options, document_body=passage, query_body=query, batch_size=50))


def hugging_face(url: str, model: str, key: str | None = None, **options: Any) -> Service:
    """Hugging Face's text-embeddings-inference, such as "http://localhost:8080". `model` chooses the prefixes."""
    return Service(url.rstrip("/").removesuffix("/v1") + "/v1", model, key,
                   **_or(options, prefixes_of(model), batch_size=32))


def ollama(model: str, *, url: str = "http://localhost:11434", **options: Any) -> Service:
    """A model of Ollama, such as "nomic-embed-text". Its first request may load the model."""
    return Service(url.rstrip("/").removesuffix("/v1") + "/v1", model,
                   **_or(options, prefixes_of(model), batch_size=64, timeout=300))


class _Gemini(Service):
    """Only Gemini's own interface tells queries from passages."""

    _route = ":batchEmbedContents"

    def _request(self, texts: list[str], are_queries: bool) -> dict[str, Any]:
        common = {"model": f"models/{self._body['model']}",
                  "taskType": "RETRIEVAL_QUERY" if are_queries else "RETRIEVAL_DOCUMENT"}
        if "dimensions" in self._body:
            common["outputDimensionality"] = self._body["dimensions"]
        return {"requests": [common | self._extras[are_queries] | {"content": {"parts": [{"text": each}]}}
                             for each in texts]}

    def _rows(self, answer: Any) -> list[Any]:
        return [each["values"] for each in answer["embeddings"]]


def gemini(model: str, key: str, *, url: str = "https://generativelanguage.googleapis.com/v1beta",
           **options: Any) -> Service:
    """A model of Google's Gemini API, such as "gemini-embedding-001"."""
    model = model.removeprefix("models/")
    return _Gemini(f"{url.rstrip('/')}/models/{urllib.parse.quote(model)}", model, key,
                   **_or(options, key_header="x-goog-api-key", batch_size=100))

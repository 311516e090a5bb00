"""Models that turn texts into vectors, for `Database.register_embedder()`.

- `local_model()` runs on this machine, with the package fastembed.
- `openai()`, `azure()`, `gemini()`, `nvidia()`, `hugging_face()` and `ollama()` use these providers.
- `Service` uses any other server with OpenAI's interface, such as vLLM or LM Studio.

Any other function that takes a list of strings and returns their vectors will do, too.
"""

from __future__ import annotations

import functools
import importlib
import os
from collections.abc import Callable, Iterable
from typing import Any, Literal, Protocol, TypeAlias, runtime_checkable

import numpy as np
import numpy.typing as npt

from ._frames import need
from ._providers import (azure as azure, gemini as gemini, hugging_face as hugging_face, nvidia as nvidia,
                         ollama as ollama, openai as openai, prefixes_of)
from ._requests import matrix
from ._service import Service as Service, check_stop as check_stop
from ._types import Vectors
from .errors import InvalidError


@runtime_checkable
class TextModel(Protocol):
    """A model with different functions for texts that are stored and for those that are searched for,
    such as fastembed's TextEmbedding."""

    def embed(self, documents: list[str], /) -> Vectors: ...
    def query_embed(self, query: list[str], /) -> Vectors: ...


#: Turns a list of texts into one vector for each.
Embedder: TypeAlias = Callable[[list[str]], Vectors] | TextModel
#: Takes a question and texts, and returns a score for each text. Higher is better.
Reranker: TypeAlias = Callable[[str, list[str]], Iterable[float]]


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
    fastembed = need("fastembed", "texts")
    if pooling is not None:
        name = _add_model(fastembed.TextEmbedding, name, pooling)
    if path is not None:
        options["specific_model_path"] = os.fspath(path)
    model: TextModel = fastembed.TextEmbedding(name, **options)
    return model


class _WithPrefixes:
    def __init__(self, model: TextModel, name: str) -> None:
        self._model, self._prefixes = model, prefixes_of(name)

    def embed(self, documents: list[str], /) -> Vectors:
        return self._model.embed([self._prefixes[0] + each for each in documents])

    def query_embed(self, query: list[str], /) -> Vectors:
        return self._model.query_embed([self._prefixes[1] + each for each in query])


@functools.cache
def built_in(model: str) -> TextModel:
    """Loads a model that needs no `register_embedder()`: "local", which is all-MiniLM-L6-v2 for English, or
    "local:NAME" for a model of fastembed, with the prefixes that it needs."""
    if model == "local":
        return local_model("Xenova/all-MiniLM-L6-v2", pooling="mean")
    if not model.startswith("local:"):
        raise InvalidError(f"model: no embedder is registered for {model!r}; call register_embedder(), or use 'local'")
    name = model.removeprefix("local:")
    return _WithPrefixes(local_model(name), name)


def local_reranker(name: str = "Xenova/ms-marco-MiniLM-L-6-v2", **options: Any) -> Reranker:
    """Loads one of the models of fastembed's TextCrossEncoder, for `Collection.ask()`."""
    rerank: Reranker = need("fastembed.rerank.cross_encoder", "texts").TextCrossEncoder(name, **options).rerank
    return rerank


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

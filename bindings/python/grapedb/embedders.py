"""Models that turn texts into vectors, for `Database.register_embedder()`.

- `local_model()` runs on this machine, with the package fastembed.
- `openai()`, `azure()`, `gemini()`, `nvidia()`, `hugging_face()` and `ollama()` use these providers.
- `Service` uses any other server with OpenAI's interface, such as vLLM or LM Studio.

Any other function that takes a list of strings and returns their vectors will do, too.
"""

from __future__ import annotations

import contextlib
import functools
import importlib
import json
import os
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterable
from pathlib import Path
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
        path: A folder with the files of the model. Default: they are downloaded at the first use, to the user's
            cache folder, or to FASTEMBED_CACHE_PATH or `cache_dir` if one of these is set.
        pooling: Whether the vector of a text is the mean of its tokens or the first token, as the description
            of the model says. The vectors are normalised.
        options: Other arguments of fastembed's TextEmbedding, such as `threads`.
    """
    fastembed = need("fastembed", "texts")
    if pooling is not None:
        name = _add_model(fastembed.TextEmbedding, name, pooling)
    if path is not None:
        options["specific_model_path"] = os.fspath(path)
    model: TextModel = fastembed.TextEmbedding(name, **_with_cache(fastembed.TextEmbedding, name, options))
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
    models = need("fastembed.rerank.cross_encoder", "texts").TextCrossEncoder
    rerank: Reranker = models(name, **_with_cache(models, name, options)).rerank
    return rerank


def _serve() -> None:
    """Runs the built-in models for net/server/call/local_models.cc. The standard input is a socket."""
    with open(0, "rb") as requests, open(0, "wb", closefd=False) as answers:
        for line in requests:
            model, are_queries, texts = json.loads(line)
            try:
                answer = json.dumps(as_function(built_in(model))(texts, are_queries).tolist(), allow_nan=False)
            except Exception as error:  # each package has its own kinds of errors
                is_unknown = isinstance(error, ValueError) and "is not supported" in str(error)  # fastembed's words
                kind = "invalid" if is_unknown or isinstance(error, ImportError | InvalidError) else "failed"
                parts = [str(error) or type(error).__name__, *getattr(error, "__notes__", [])]
                answer = json.dumps({kind: "; ".join(parts).encode(errors="replace").decode()})
            answers.write(answer.encode() + b"\n")
            answers.flush()


def _with_cache(models: Any, name: str, options: dict[str, Any]) -> dict[str, Any]:
    """Adds a lasting `cache_dir`, unless the user has chosen a folder. The default of fastembed is a temporary one,
    which remains for systems without a home that can be written."""
    if (options.get("cache_dir") is not None or options.get("specific_model_path")
            or os.environ.get("FASTEMBED_CACHE_PATH")):
        return options
    # RuntimeError: there is no home. AttributeError: a stand-in for fastembed has no list of models.
    with contextlib.suppress(OSError, RuntimeError, AttributeError):
        cache, temporary = _cache_folder(), Path(tempfile.gettempdir(), "fastembed_cache")
        if not _folders_of(models, name, cache):
            if not os.access(next(each for each in (cache, *cache.parents) if each.exists()), os.W_OK):
                return options
            for each in _folders_of(models, name, temporary):
                _copy_model(each, cache)
        return {**options, "cache_dir": str(cache)}
    return options


def _cache_folder() -> Path:
    given = os.environ.get("LOCALAPPDATA" if sys.platform == "win32" else "XDG_CACHE_HOME", "")
    usual = {"win32": "AppData/Local", "darwin": "Library/Caches"}.get(sys.platform, ".cache")
    return (Path(given) if os.path.isabs(given) else Path.home() / usual) / "grapedb" / "models"


def _folders_of(models: Any, name: str, cache: Path) -> list[Path]:
    """Returns the folders in which fastembed has downloaded a model, from Hugging Face or as an archive."""
    if not cache.is_dir():
        return []
    last = name.rpartition("/")[2].lower()
    sources = [each["sources"].get("hf") or "" for each in models.list_supported_models()
               if each["model"].lower() == name.lower()]
    names = {last, f"fast-{last}", *("models--" + each.lower().replace("/", "--") for each in sources)}
    return [each for each in cache.iterdir() if each.name.lower() in names]


def _copy_model(folder: Path, cache: Path) -> None:
    """Other processes see all of the copy or nothing. Other programs may still use the original."""
    cache.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=cache) as scratch:
        copy = Path(shutil.copytree(folder, Path(scratch, folder.name), symlinks=True))
        # Links within the model stay. Those that lead out of it would break with the temporary folder.
        for link in [each for each in copy.rglob("*") if each.is_symlink()]:
            original = folder / link.relative_to(copy)
            if original.exists() and not link.resolve().is_relative_to(copy.resolve()):
                link.unlink()
                shutil.copy(original, link)
        copy.rename(cache / folder.name)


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

"""Collections that know their model and their text field."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from ._arguments import as_list
from ._tables import plain_column, rows_of
from .embedders import Reranker
from .errors import InvalidError
from .results import Hit, Points


class Settings(NamedTuple):
    model: str
    vector: str
    field: str

    @property
    def path(self) -> str:
        return path_of(self.field)


def path_of(field: str) -> str:
    return field if re.fullmatch(r"[\w-]+", field) else f'"{field}"'


def text_field_of(config: Mapping[str, Any]) -> object:
    return (config.get("metadata") or {}).get("text_field")


def settings_if_any(config: Mapping[str, Any]) -> Settings | None:
    vectors, field = config["params"]["vectors"], text_field_of(config)
    named = {"": vectors} if isinstance(vectors.get("size"), int) else vectors
    models = [(each["model"], name) for name, each in named.items() if each.get("model")]
    return Settings(*models[0], field) if len(models) == 1 and isinstance(field, str) else None


def settings_of(config: Mapping[str, Any]) -> Settings:
    if (found := settings_if_any(config)) is None:
        raise InvalidError("the collection needs one dense vector with a model, and a text field; create it with "
                           "model= and text_field=")
    return found


def points_of(settings: Settings, texts: Iterable[str], payloads: object) -> tuple[Any, list[dict[str, Any]]]:
    """Returns the vectors and the payloads. An empty or missing text has no vector."""
    given = as_list(plain_column(texts), "texts")
    rows = [None] * len(given) if payloads is None else rows_of(payloads)
    if len(rows) != len(given):
        raise InvalidError(f"payloads: expected {len(given)}, one for each text, got {len(rows)}")
    for i, each in enumerate(given):
        if not isinstance(each, str | None):
            raise InvalidError(f"texts[{i}]: expected a string, got {type(each).__name__}")
    vectors = [{"text": each, "model": settings.model} if each and each.strip() else None for each in given]
    return {settings.vector: vectors}, [{**(row or {}), settings.field: each}
                                        for row, each in zip(rows, given, strict=True)]


def reranked(hits: Points[Hit], question: str, field: str, rerank: Reranker, limit: int,
             offset: int) -> Points[Hit]:
    if offset < 0:
        raise InvalidError("offset: must not be negative")
    scores = list(rerank(question, [str(each.payload.get(field) or "") for each in hits])) if hits else []
    if len(scores) != len(hits):
        raise InvalidError(f"rerank: returned {len(scores)} scores for {len(hits)} texts")
    for hit, score in zip(hits, scores, strict=True):
        hit.score = float(score)
    return Points(sorted(hits, key=lambda each: -each.score)[offset:offset + limit])

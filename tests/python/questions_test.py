"""Tests collections that know their model and their text field, and the providers of models."""

import asyncio
import os
import sys
import warnings

import grapedb
import pandas as pd
import pyarrow as pa
import pytest
from collection_test import fails, ids
from documentation_test import ROOT
from embedders_test import count_letters, echo
from grapedb import embedders

sys.path.append(os.path.join(ROOT, "tests", "support"))
from providers import KEY, MODEL, Provider

TEXTS = ["a banana", "three trees", "a wood", None]
MAKERS = {"openai": lambda url: embedders.openai(MODEL, KEY, url=url),
          "azure": lambda url: embedders.azure(url, MODEL, KEY),
          "gemini": lambda url: embedders.gemini(MODEL, KEY, url=url),
          "ollama": lambda url: embedders.ollama(MODEL, url=url),
          "nvidia": lambda url: embedders.nvidia(MODEL, KEY, url=url),
          "huggingface": lambda url: embedders.hugging_face(url, MODEL, KEY)}


def test_one_question_searches_by_meaning_and_by_words():
    with grapedb.open("db") as db:
        db.register_embedder("letters", count_letters)
        for _ in range(2):
            notes = db.create_collection("notes", model="letters", text_field="my text", language="english",
                                         if_not_exists=True)
        notes.upsert_texts([1, 2, 3, 4], pd.Series(TEXTS), pd.DataFrame({"n": [1, 2, 3, 4]}))
        assert notes.get(2).payload == {"my text": "three trees", "n": 2} and not notes.get(4, vectors=True).vectors
        assert ids(notes.ask("beech", 1)) == [2] and ids(notes.ask("woods eeeeeeee", 1, weight=100)) == [3]
        assert ids(notes.ask("beech", filter="n != 2")) in ([1, 3], [3, 1])
        hits = notes.ask("beech", 2, rerank=lambda _, texts: [-len(each) for each in texts])
        assert [(each.id, each.score) for each in hits] == [(3, -6), (1, -8)]
        assert ids(notes.ask("beech", 1, offset=1, rerank=lambda _, texts: [-len(each) for each in texts])) == [1]
        assert ids(notes.ask("beech", 2, offset=1)) == ids(notes.ask("beech", 3))[1:]
        notes.update(strict_mode_config={"enabled": True, "max_query_limit": 1})
        fails(grapedb.LimitError, lambda: notes.search([1] * len(notes.get(2, vectors=True).vector), 2))
        notes.update(strict_mode_config={"enabled": False})
        fails(grapedb.ExistsError,
              lambda: db.create_collection("notes", model="letters", text_field="t", if_not_exists=True))
        index = notes.info()["payload_schema"]
        db.create_collection("notes", model="letters", text_field="my text", language="german", if_not_exists=True)
        fails(grapedb.Error, lambda: db.create_collection("new", model="letters", text_field="t", language="none such"))
        assert notes.info()["payload_schema"] == index and db.collections() == ["notes"]
        fails(grapedb.InvalidError, lambda: db.create_collection("plain", 2).ask("a"), "text_field")

    async def ask():
        async with grapedb.open_async("db") as db:
            db.register_embedder("letters", count_letters)
            more = await db.create_collection("more", model="letters", text_field="text")
            await more.upsert_texts([7], ["elm"])
            assert (await more.to_arrow())["text"].to_pylist() == ["elm"]
            return await db.collection("notes").ask("beech", 1)
    assert ids(asyncio.run(ask())) == [2]
    fails(grapedb.InvalidError, lambda: grapedb.open("db").collection("notes").ask("a"), "register_embedder")


def test_providers_get_requests_within_their_limits():
    texts = ["x" * (i % 1500 + 1) for i in range(2100)]
    for name, make in MAKERS.items():
        with Provider(name) as provider:
            service, has_prefixes = make(provider.url), name in ("huggingface", "ollama")
            assert service.embed(texts).tolist() == [[len(each) + len("passage: ") * has_prefixes, 0] for each in texts]
            assert service.query_embed(["x"]).tolist() == [[1 + len("query: ") * has_prefixes,
                                                            name in ("gemini", "nvidia")]]
            assert set(provider.statuses) == {200}, name


def test_a_service_finds_the_text_that_is_refused():
    with Provider("openai") as provider:
        service = MAKERS["openai"](provider.url)
        assert len(service.embed(["a", " "])) == 2  # some services take a blank text
        provider.first_statuses, provider.texts_max = [408], 3
        assert service.embed(["x" * each for each in range(1, 11)])[:, 0].tolist() == list(range(1, 11))
        fails(grapedb.IoError, lambda: service.embed(["a", "long" * 9000, "b"]), "too many tokens",
              "begins with 'longlong")
    with echo("HTTP/1.0 200 OK\r\n\r\n{}") as server:
        fails(grapedb.IoError, lambda: embedders.Service(server.url, "m").embed(["a"]), "no vectors")
        assert len(server.requests) == 1


def test_tables_with_texts_get_their_vectors():
    with grapedb.open("db") as db:
        db.register_embedder("letters", count_letters)
        notes = db.create_collection("notes", model="letters", text_field="text")
        frame = pd.DataFrame({"id": [1, 2, 3, 4], "text": TEXTS, "n": [1, 2, 3, 4]})
        for table in (frame, pa.Table.from_pandas(frame)):
            notes.delete({})
            assert notes.upsert(table).points == 4
            assert ids(notes.ask("beech", 1)) == [2] and notes.get(4).payload == {"text": None, "n": 4}
        assert notes.ask("bananna", 1, typos=True, matches_key="at")[0].payload["at"]["text"][0]["end"] == 8
        with warnings.catch_warnings(action="error"):
            notes.set_payloads(frame, ["n"])
        with pytest.warns(UserWarning, match="keeps the vector") as warned:
            notes.set_payloads(frame.head(1))
        assert warned[0].filename == __file__

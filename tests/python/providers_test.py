"""Tests how the providers in grapedb.embedders wait, fail and connect."""

import asyncio
import logging
import os
import pickle
import re
import socket
from unittest import mock

import grapedb
import pytest
from collection_test import fails
from grapedb import _service, embedders
from providers import KEY, MODEL, TOO_LARGE, USED_UP, Provider, final_answers, google_error

GEMINI_2 = "gemini-embedding-2"


@pytest.fixture
def pauses(monkeypatch):
    """Records the pauses instead of making them."""
    monkeypatch.setattr(_service, "_pause", (made := []).append)
    return made


def test_answers_that_no_pause_cures_end_a_call_at_once(pauses):
    with Provider("openai") as provider:
        service = embedders.openai(MODEL, KEY, url=provider.url)
        for count, (answer, pattern) in enumerate(final_answers(), 1):
            provider.first_statuses = [answer]
            error = str(fails(grapedb.IoError, lambda: service.embed(["a"])))
            assert re.search(pattern, error) and KEY not in error and len(provider.statuses) == count, error
        assert not pauses


def test_a_call_waits_as_told_and_halves_what_exceeds_the_limit(pauses):
    with Provider("gemini") as provider:
        limited = 429, {}, google_error("TokensPerMinute", "70s")
        provider.first_statuses = [TOO_LARGE, None, limited, limited]
        assert len(embedders.gemini(MODEL, KEY, url=provider.url).embed(list("abcdefgh"))) == 8
        assert ["".join(each) for each in provider.batches] == ["abcdefgh", "abcd", "efgh", "efgh", "ef", "gh"]
        assert pauses == [70, 70]


@pytest.mark.parametrize(("answer", "retries", "expected"), [
    ((429, {}, {}), None, [0.5, 1, 2, 4, 8, 16, 30]), ((500, {}, {}), None, [0.5, 1, 2, 4, 8]),
    ((429, {"Retry-After": "120"}, {}), None, [120, 120]), ((429, {}, {}), 1, [0.5])])
def test_repetitions_end(pauses, answer, retries, expected):
    with Provider("openai") as provider:
        provider.first_statuses = [answer] * 10
        service = embedders.openai(MODEL, KEY, url=provider.url, retries=retries)
        fails(grapedb.IoError, lambda: service.embed(["a"]), f"status {answer[0]}")
        assert pauses == expected


def test_a_repeated_call_pays_only_for_the_missing_vectors(monkeypatch):
    texts = ["x" * i for i in range(1, 8)]
    with Provider("nvidia") as provider:
        service = embedders.nvidia(MODEL, KEY, url=provider.url, batch_size=2)
        for _ in range(2):
            provider.first_statuses = [None, USED_UP]
            fails(grapedb.IoError, lambda: service.embed(texts))
        assert service.query_embed(["x"]).tolist() == [[1, 1]]
        provider.batches.clear()
        assert service.embed([*texts[::-1], "x"])[:, 0].tolist() == [7, 6, 5, 4, 3, 2, 1, 1]
        assert provider.batches == [[texts[6], texts[5]], [texts[4]]]
        monkeypatch.setattr(_service, "KEPT_BYTES_MAX", 1000)  # for one vector
        provider.first_statuses = [None, USED_UP]
        fails(grapedb.IoError, lambda: service.embed(texts[:3]))
        assert len(service.embed(texts[:3])) == 3 and provider.batches[-1] == [texts[0], texts[2]]


def test_connections_are_kept_but_not_shared_with_other_processes():
    with Provider("openai") as provider:
        service = embedders.openai(MODEL, KEY, url=provider.url, retries=0)
        for each in (service, service, pickle.loads(pickle.dumps(service))):
            each.embed(["a"])
        if (child := os.fork()) == 0:
            try:
                service.embed(["a"])
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        provider.hangs_up = True
        for _ in range(2):
            service.embed(["a"])
        assert [provider.peers.index(each) for each in provider.peers] == [0, 0, 2, 3, 0, 5]


def test_a_stop_or_a_timeout_ends_the_wait_for_an_answer():
    async def cancel(url, silent):
        async with grapedb.AsyncDatabase(":memory:") as db:
            db.register_embedder("m", embedders.Service(url, "m", timeout=600))
            points = await db.create_collection("c", dim=1)
            search = asyncio.ensure_future(points.search({"text": "a", "model": "m"}))
            with (await asyncio.to_thread(silent.accept))[0] as waiting:
                search.cancel()
                await asyncio.wait([search])
                waiting.settimeout(100)
                while waiting.recv(1000):  # raises a timeout unless the client hangs up
                    pass

    with socket.create_server(("127.0.0.1", 0)) as silent:
        url = f"http://127.0.0.1:{silent.getsockname()[1]}/v1"
        asyncio.run(cancel(url, silent))
        fails(grapedb.IoError, lambda: embedders.Service(url, "m", timeout=0.1, retries=0).embed(["a"]), "timed out")


@pytest.mark.parametrize(("scheme", "line"), [("http", b"POST http://provider.invalid/v1/embeddings?a=1 "),
                                              ("https", b"CONNECT provider.invalid:443 ")])
def test_other_hosts_are_reached_through_the_proxy(scheme, line):
    with socket.create_server(("127.0.0.1", 0)) as proxy:
        variables = {f"{scheme}_proxy": f"http://me:p%40ss@127.0.0.1:{proxy.getsockname()[1]}", "no_proxy": "other"}
        service = embedders.Service(f"{scheme}://provider.invalid/v1?a=1", "m", KEY, retries=0)

        async def run():
            call = asyncio.ensure_future(asyncio.to_thread(fails, grapedb.IoError, lambda: service.embed(["a"])))
            with (await asyncio.to_thread(proxy.accept))[0] as connection, connection.makefile("rb") as request:
                head = b"".join(iter(request.readline, b"\r\n"))
            await call
            return head

        with mock.patch.dict(os.environ, variables):
            head = asyncio.run(run())
    assert head.startswith(line) and b"Proxy-Authorization: Basic bWU6cEBzcw==" in head
    assert (KEY.encode() in head) == (scheme == "http")


def test_vectors_with_the_prefixes_of_gemini_2_have_a_model_of_their_own():
    with Provider("gemini", model=GEMINI_2) as provider, grapedb.open(":memory:") as db:
        db.register_embedder("g", embedders.gemini(GEMINI_2, KEY, url=provider.url))
        old, new = (db.create_collection(name, 2, model=name, text_field="t") for name in ("g", "g+prefixes"))
        with mock.patch.object(logging.getLogger("grapedb"), "warning") as warning:
            for each in (new, old):
                each.upsert_texts([1], ["oak"])
                each.ask("elm")
                assert warning.call_count == (each is old)
        assert "'g+prefixes'" in warning.call_args.args[0]
        assert provider.batches == [["title: none | text: oak"], ["task: search result | query: elm"], ["oak"], ["elm"]]
        for collection, model in [(old, "g+prefixes"), (new, "g")]:
            with pytest.raises(grapedb.InvalidError, match="has texts of the model"):
                collection.upsert([2], [{"text": "ash", "model": model}])
        # Programs that have chosen their prefixes keep them.
        db.register_embedder("g", embedders.gemini(GEMINI_2, KEY, url=provider.url, query_prefix="q: "))
        old.upsert_texts([1], ["oak"])
        old.ask("elm")
        assert provider.batches[-2:] == [["oak"], ["q: elm"]]

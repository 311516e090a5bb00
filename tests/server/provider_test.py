"""Tests a server that lets a provider compute the vectors of texts."""

import concurrent.futures
import contextlib
import json
import os
import re
import select
import signal
import socket
import sys
from unittest import mock

import pytest
from server_support import ROOT, Server, read_to_end, wait_until

sys.path.append(os.path.join(ROOT, "tests", "support"))
from providers import KEY, MODEL, PROVIDERS, TOO_LARGE, USED_UP, Provider, final_answers, google_error

GEMINI_2 = "gemini-embedding-2"
VECTORS = {"vectors": {"size": 2, "distance": "Manhattan"}}


def settings_for(provider, key=KEY):
    return {"embedder__provider": provider.name, "embedder__url": provider.url, "embedder__model": provider.model,
            "embedder__api_key": key}


def start(folder, provider, key=KEY, **settings):
    os.mkdir(own := os.path.join(folder, provider.name + key[0]))
    server = Server(own, **settings_for(provider, key), **settings)
    assert server.send("PUT", "/collections/c", VECTORS).result
    return server


def search(server, query, parameters="", collection="c", model=MODEL):
    body = {"query": {"text": query, "model": model} if isinstance(query, str) else query}
    return server.send("POST", f"/collections/{collection}/points/query{parameters}", body)


def upsert(server, texts, collection="c", model=MODEL, first=0):
    points = [{"id": i, "vector": {"text": each, "model": model}} for i, each in enumerate(texts, first)]
    return server.send("PUT", f"/collections/{collection}/points", {"points": points})


def each_provider_gets_requests_within_its_limits(folder):
    texts = [f"{i:05}" + "x" * (i % 1500) for i in range(2100)]
    for name in PROVIDERS:
        with Provider(name) as provider, start(folder, provider, embedder__query_prefix="q: ") as server:
            assert upsert(server, texts).result
            found = server.send("POST", "/collections/c/points/scroll", {"limit": 9999, "with_vector": True}).result
            assert [each["vector"] for each in found["points"]] == [[len(each), 0] for each in texts]
            (hit,) = server.send("POST", "/collections/c/points/query",
                                 {"query": {"text": "x" * 1002, "model": MODEL}, "limit": 1}).result["points"]
            assert (hit["id"], hit["score"]) == (1000, name in ("gemini", "nvidia")) and set(provider.statuses) == {200}


def strict_mode_refuses_texts_before_the_provider_gets_them(folder):
    def query(limit):
        body = {"query": {"text": "a", "model": MODEL}, "limit": limit}
        return server.send("POST", "/collections/c/points/query", body).status

    with Provider("openai") as provider, start(folder, provider) as server:
        assert server.send("PATCH", "/collections/c", {"strict_mode_config": {
            "enabled": True, "upsert_max_batchsize": 2, "max_query_limit": 5, "read_rate_limit": 1,
            "write_rate_limit": 2}}).result
        assert (upsert(server, "abc").status, query(6), provider.statuses) == (400, 400, [])
        # Each request takes its credits only once.
        assert (upsert(server, "ab").status, query(5), provider.statuses) == (200, 200, [200] * 2)
        assert (upsert(server, "ab").status, query(5), provider.statuses) == (429, 429, [200] * 2)


def a_proxy_gets_no_requests_for_this_machine(folder):
    with Provider("openai", "127.0.0.2") as provider, Provider("openai") as proxy:
        with mock.patch.dict(os.environ, http_proxy=proxy.url, no_proxy=""), start(folder, provider) as server:
            assert upsert(server, ["a"]).result
        assert (provider.statuses, proxy.statuses) == ([200], [])


@contextlib.contextmanager
def silent_provider(parent):
    """Yields a server, and the listening socket of its provider."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        provider = mock.Mock(url=f"http://127.0.0.1:{silent.getsockname()[1]}/v1", model=MODEL)
        provider.name = "openai"
        with start(parent, provider, embedder__timeout_sec=600) as server:
            yield server, silent


def a_search_whose_client_has_left_does_not_wait_for_the_provider(folder):
    with silent_provider(folder) as (server, silent):
        client = server.client()
        client.request("POST", "/collections/c/points/query", json.dumps({"query": {"text": "a", "model": MODEL}}))
        with silent.accept()[0] as waiting:
            waiting.settimeout(30)
            assert waiting.recv(19, socket.MSG_WAITALL) == b"POST /v1/embeddings"
            client.close()
            read_to_end(waiting)  # Raises a timeout unless the server hangs up.


def failures_change_nothing_and_do_not_show_the_key(folder):
    with Provider("openai") as provider:
        with start(folder, provider, key="wrong-key") as server:
            reply = upsert(server, ["a"])
            assert reply.status == 503 and b"401" in reply.body
            assert "wrong-key" not in reply.body.decode() + server.log()
        with start(folder, provider) as server:
            for text, cause in [("", b"is empty"), ("long" * 9000, b"too many tokens"),
                                ("x" + "ü" * 40000, "üü', with".encode())]:
                reply = upsert(server, ["a", text])
                assert reply.status == 400 and cause in reply.body and server.count() == 0, reply
            provider.first_statuses, provider.texts_max = [429, 500], 2
            assert upsert(server, list("abcde")).result and server.count() == 5


def answers_that_no_pause_cures_end_a_request_at_once(folder):
    with Provider("openai") as provider, start(folder, provider) as server:
        for count, (answer, pattern) in enumerate(final_answers(), 1):
            provider.first_statuses = [answer]
            reply = upsert(server, ["a"])
            error = json.loads(reply.body)["status"]["error"]
            assert re.search(pattern, error) and KEY not in error and len(provider.statuses) == count, error
            assert reply.status == (400 if answer[0] == 404 or answer is TOO_LARGE else 503), error
            assert re.findall(r"wait (\d+) s", error) == reply.headers.get_all("retry-after", []), error
        assert len(set(provider.peers)) == 1
        # A write could wait for this long.
        provider.first_statuses = [(429, {"Retry-After": "100"}, {})]
        assert search(server, "a").headers["retry-after"] == "100"


def a_write_waits_as_told_and_halves_what_exceeds_the_limit(folder):
    with Provider("gemini") as provider, start(folder, provider) as server:
        limited = 429, {}, google_error("TokensPerMinute", "0.7s")
        provider.first_statuses = [TOO_LARGE, None, limited, limited]
        assert upsert(server, "abcdefgh").result and server.count() == 8
        assert ["".join(each) for each in provider.batches] == ["abcdefgh", "abcd", "efgh", "efgh", "ef", "gh"]
        assert provider.times[3] - provider.times[2] >= 0.7


def a_repeated_write_pays_only_for_the_missing_vectors(folder):
    texts = ["x" * i for i in range(1, 101)]
    with Provider("huggingface") as provider, start(folder, provider) as server:
        for _ in range(2):
            provider.first_statuses = [None, USED_UP]
            assert upsert(server, texts).status == 503 and server.count() == 0
        assert search(server, "x").result and provider.batches[-1] == ["x"]
        provider.batches.clear()
        assert upsert(server, texts[::-1]).result and provider.batches == [texts[:67:-1], texts[67:63:-1]]
        found = server.send("POST", "/collections/c/points/scroll", {"limit": 100, "with_vector": True}).result
        assert [each["vector"][0] for each in found["points"]] == list(range(100, 0, -1))


def check_that_a_silent_provider_delays_no_others(server, provider, searches):
    """More requests wait than the server runs at once, and than it sends to the provider."""
    provider.may_answer.clear()
    with concurrent.futures.ThreadPoolExecutor(searches + 70) as pool:
        try:
            waiting = [pool.submit(upsert, server, ["a"], first=i) for i in range(70)]
            wait_until(lambda: len(provider.batches) == 64)
            waiting += [pool.submit(search, server, "a", "?timeout=600") for _ in range(searches)]
            wait_until(lambda: len(provider.batches) == 64 + min(searches, 64))
            assert server.send("PUT", "/collections/c/points", {"points": [{"id": 99, "vector": [5, 5]}]}).result
            assert search(server, [5, 5]).result["points"][0]["id"] == 99
            late = search(server, "a", "?timeout=1")
            assert late.status == 408 and b"timeout of 1 s" in late.body, late
            assert not any(each.done() for each in waiting)
        finally:
            provider.may_answer.set()
        assert {each.result().status for each in waiting} == {200} and server.count() == 71


def a_silent_provider_delays_no_other_requests(folder):
    with Provider("openai") as provider, start(folder, provider, service__max_workers=1) as server:
        check_that_a_silent_provider_delays_no_others(server, provider, 5)


def a_client_without_full_access_gets_a_part_of_the_waiting_requests(folder):
    keys = {"service__api_key": "all", "service__read_only_api_key": "some"}
    body = json.dumps({"query": {"text": "a", "model": MODEL}}).encode()
    head = b"POST /collections/c/points/query HTTP/1.1\r\nHost: a\r\napi-key: some\r\nContent-Length: %d\r\n\r\n"
    with Provider("openai") as provider, start(folder, provider, **keys) as server, contextlib.ExitStack() as stack:
        provider.may_answer.clear()
        for _ in range(257):
            stack.enter_context(server.connect()).sendall(head % len(body) + body)
        wait_until(lambda: 'status="503"' in server.send("GET", "/metrics").body.decode())
        reply = server.send("POST", "/collections/c/points/query", body, {"api-key": "some"})
        assert reply.status == 503 and b"(maximum 256)" in reply.body, reply
        assert search(server, "a", "?timeout=1").status == 408


@pytest.mark.extra
def the_deadline_of_grpc_ends_reads_and_writes(folder):
    from client_test import connect, grpc, messages

    text = {"document": {"text": "a", "model": MODEL}}
    point = messages.PointStruct(id={"num": 1}, vectors={"vector": text})
    requests = {"Query": messages.QueryPoints(collection_name="c", query={"nearest": text}),
                "Upsert": messages.UpsertPoints(collection_name="c", points=[point])}
    with silent_provider(folder) as (server, silent):
        client = connect(server, prefer_grpc=True)
        for name, request in requests.items():
            timeout = 0.2
            while not select.select([silent], [], [], 0)[0]:  # a busy machine may miss the deadline
                with pytest.raises(grpc.RpcError, match="DEADLINE_EXCEEDED"):
                    getattr(client.grpc_points, name)(request, timeout=(timeout := 2 * timeout))
            with silent.accept()[0] as waiting:
                waiting.settimeout(30)
                read_to_end(waiting)


def a_write_makes_no_pause_without_its_client_or_in_a_stopping_server(folder):
    points = json.dumps({"points": [{"id": 1, "vector": {"text": "a", "model": MODEL}}]})
    with Provider("openai") as provider, start(folder, provider, service__shutdown_timeout_sec=600) as server:
        provider.first_statuses = [(429, {"Retry-After": "290"}, {})] * 2
        with contextlib.closing(server.client()) as client:
            client.request("PUT", "/collections/c/points", points)
            wait_until(lambda: provider.statuses)
        wait_until(lambda: 'status="503"' in server.send("GET", "/metrics").body.decode())
        with contextlib.closing(server.client()) as client:
            client.request("PUT", "/collections/c/points", points)
            wait_until(lambda: len(provider.statuses) == 2)
            server.process.send_signal(signal.SIGTERM)
            response = client.getresponse()
            assert response.status == 503 and b"the server is stopping" in response.read()
        assert server.process.wait(120) == 0


def a_silent_provider_does_not_keep_the_server_from_stopping(folder):
    settings = {"service__shutdown_timeout_sec": 0, "embedder__timeout_sec": 600}
    with Provider("openai") as provider, concurrent.futures.ThreadPoolExecutor() as pool:
        provider.may_answer.clear()
        with start(folder, provider, **settings) as server:
            write = pool.submit(upsert, server, ["a"])
            wait_until(lambda: provider.batches)
        assert isinstance(write.exception(), ConnectionError)


def check_that_a_new_collection_gets_prefixes(server, provider):
    provider.batches.clear()
    for i in range(6):
        assert upsert(server, ["oak"], "new", GEMINI_2, i).result
    assert search(server, "elm", "", "new", GEMINI_2).result["points"]
    assert provider.batches == [["title: none | text: oak"]] * 6 + [["task: search result | query: elm"]]


def only_new_collections_get_the_prefixes_of_gemini_2(folder):
    with Provider("openai", model=GEMINI_2) as bare, Server(folder, **settings_for(bare)) as server:
        for name in ("old", "new"):
            assert server.send("PUT", f"/collections/{name}", VECTORS).result
        assert upsert(server, ["oak"], "old", GEMINI_2).result and bare.batches == [["oak"]]
        server.fill("numbers")
    with Provider("gemini", model=GEMINI_2) as provider, Server(folder, **settings_for(provider)) as server:
        for name in ("old", "numbers"):
            assert search(server, "elm", "", name, GEMINI_2).result and upsert(server, ["ash"], name, GEMINI_2).result
        assert provider.batches == [["elm"], ["ash"]] * 2
        assert b"has texts of the model" in upsert(server, ["ash"], "old", GEMINI_2 + "+prefixes").body
        check_that_a_new_collection_gets_prefixes(server, provider)
        assert search(server, "elm", "", "missing", GEMINI_2).status == 404
    with (Provider("gemini", model=GEMINI_2) as provider,
          Server(folder, **settings_for(provider), embedder__query_prefix="q: ") as server):
        assert search(server, "elm", "", "old", GEMINI_2).result and provider.batches == [["q: elm"]]
        assert search(server, "elm", "", "new", GEMINI_2).status == 400

"""Tests a server that lets a provider compute the vectors of texts."""

import json
import os
import socket
import sys
from unittest import mock

from server_support import ROOT, Server, read_to_end

sys.path.append(os.path.join(ROOT, "tests", "support"))
from providers import KEY, MODEL, PROVIDERS, Provider


def start(folder, provider, key=KEY, **settings):
    os.mkdir(own := os.path.join(folder, provider.name + key[0]))
    server = Server(own, embedder__provider=provider.name, embedder__url=provider.url, embedder__model=MODEL,
                    embedder__api_key=key, **settings)
    assert server.send("PUT", "/collections/c", {"vectors": {"size": 2, "distance": "Manhattan"}}).result
    return server


def upsert(server, texts):
    points = [{"id": i, "vector": {"text": each, "model": MODEL}} for i, each in enumerate(texts)]
    return server.send("PUT", "/collections/c/points", {"points": points})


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


def a_search_whose_client_has_left_does_not_wait_for_the_provider(folder):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        provider = mock.Mock(url=f"http://127.0.0.1:{silent.getsockname()[1]}/v1")
        provider.name = "openai"
        with start(folder, provider, embedder__timeout_sec=600) as server:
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

"""Tests the limits of strict mode on offsets, lookups, changes, snapshots and texts. A cluster gets the same checks.

The rates are so low that a test is over before a credit returns. Another value of a rate fills its bucket."""

import json
import os
import sys
import time

import grpc
import url_support as url
from access_test import KEYS, for_c, token
from changes_test import Events
from client_test import QdrantClient
from server_support import ROOT, Server

sys.path.append(os.path.join(ROOT, "tests", "support"))
from providers import KEY, MODEL, Provider

VECTORS = {"vectors": {"size": 2, "distance": "Dot"}}


def limit(server, name, **limits):
    assert server.send("PATCH", f"/collections/{name}", {"strict_mode_config": {"enabled": True, **limits}}).result


def fill(server, name, keys=(), count=9, **settings):
    method = {"sharding_method": "custom"} if keys else {}
    assert server.send("PUT", f"/collections/{name}", {**VECTORS, **method, **settings}).result
    for key in keys:
        assert server.send("PUT", f"/collections/{name}/shards", {"shard_key": key}).result
    points = [{"id": i, "vector": [i, 1], "payload": {"group": i % 3}} for i in range(count)]
    assert server.send("PUT", f"/collections/{name}/points",
                       {"points": points, "shard_key": keys[-1] if keys else None}).result


def check_offsets(server, **settings):
    def status(path, body):
        return server.send("POST", f"/collections/c/points/{path}", body).status

    fill(server, "c", **settings)
    limit(server, "c", max_query_limit=2)
    search = {"query": [1, 0], "limit": 2}
    assert status("query", {**search, "offset": 5}) == 200
    limit(server, "c", max_query_offset=4)
    assert status("query", {**search, "offset": 4}) == status("scroll", {"limit": 2, "offset": 5}) == 200
    assert status("query/batch", {"searches": [search, {**search, "offset": 5}]}) == 400
    assert status("search", {"vector": [1, 0], "limit": 2, "offset": 5}) == 400
    reply = server.send("POST", "/collections/c/points/query", {**search, "offset": 5})
    assert reply.status == 400 and json.loads(reply.body)["status"]["error"].endswith('5 > 4 for "offset"')


def check_lookups(server, keys=(), **settings):
    def statuses(path, body, rate, name="c"):
        limit(server, "source", read_rate_limit=1000)
        server.count("source")
        limit(server, "source", read_rate_limit=rate)
        return [server.send("POST", f"/collections/{name}/points/{path}?timeout=9", body).status for _ in range(3)]

    fill(server, "c", replication_factor=1)
    fill(server, "source", keys, **settings)
    alias = {"create_alias": {"collection_name": "source", "alias_name": "alias"}}
    assert server.send("POST", "/collections/aliases", {"actions": [alias]}).result
    limit(server, "c", read_rate_limit=1000)
    limit(server, "source", max_query_limit=1, max_timeout=1)  # these do not apply to lookups
    search = {"query": {"recommend": {"positive": [1, 2]}}, "lookup_from": {"collection": "alias"}}
    assert statuses("query", search, 4) == [200, 200, 429]
    assert statuses("query", {"prefetch": search, "query": [1, 0]}, 3) == [200, 429, 429]
    assert statuses("query/batch", {"searches": [{}, search]}, 2) == [200, 429, 429]
    groups = {"query": [1, 0], "group_by": "group", "limit": 100, "with_lookup": "alias"}
    assert statuses("query/groups", groups, 6) == [200, 200, 429]  # there are 3 groups
    if keys:
        return
    limit(server, "source", max_query_limit=10, max_timeout=9)
    for name in ("source", "alias"):
        own = {**search, "lookup_from": {"collection": name}}
        assert statuses("query", own, 6, "source") == [200, 200, 429], name


def check_changes(server, **settings):
    def changes():
        return server.send("POST", "/collections/c/changes", {"from_version": 1})

    fill(server, "c", count=90, change_feed_commits=100, **settings)
    limit(server, "c", read_rate_limit=1)
    assert [changes().status for _ in range(3)] == [200] * 3
    limit(server, "c", changes_rate_limit=2)
    assert sum(len(each["upserted"]) for each in changes().result["commits"]) == 90
    reply = changes()
    assert reply.status == 429 and int(reply.headers["retry-after"]) > 60 and b"Changes rate limit" in reply.body
    assert server.count() == 90
    # The stream runs into debt, and so has to wait with the next ids until the rate is raised.
    limit(server, "c", changes_rate_limit=3)
    events = Events(server)
    assert events.next() == []
    for ids in (range(100, 190), range(200, 203)):
        assert server.send("PUT", "/collections/c/points", {"points": [{"id": i, "vector": {}} for i in ids]}).result
        if ids[0] == 200:
            assert changes().status == 429
            time.sleep(0.2)  # lets the stream meet the limit
            limit(server, "c", changes_rate_limit=1000)
        assert sorted(events.upserted(len(ids))) == list(ids)
    events.client.close()


def check_snapshots(server):
    def statuses(headers):
        return [server.send(method, f"/collections/c/{path}", None, headers).status for method, path in [
            ("POST", "snapshots"), ("POST", "snapshots?wait=false"), ("POST", "shards/0/snapshots"),
            ("GET", "shards/0/snapshot"), ("GET", f"snapshots/{name}"), ("GET", "snapshots")]]

    fill(server, "c")
    name = server.send("POST", "/collections/c/snapshots").result["name"]
    allowed = [200, 202, 200, 200, 200, 200]
    limit(server, "c", read_rate_limit=1)
    assert statuses(for_c("rw")) == allowed
    limit(server, "c", allow_snapshots=False)
    assert statuses(for_c("rw")) == [403] * 5 + [200] and statuses(None) == allowed
    assert b"allow_snapshots" in server.send("POST", "/collections/c/snapshots", None, for_c("rw")).body
    assert server.send("GET", f"/collections/c/snapshots/{name}", None, token({"access": "r"})).status == 200
    client = QdrantClient("127.0.0.1", port=server.port, grpc_port=server.grpc_port, prefer_grpc=True, https=False,
                          api_key=for_c("rw")["authorization"].split()[1], check_compatibility=False)
    assert client.get_collection("c").config.strict_mode_config.enabled
    try:
        raise AssertionError(client.create_snapshot("c"))
    except grpc.RpcError as error:
        assert error.code() == grpc.StatusCode.PERMISSION_DENIED
    limit(server, "c", enabled=False)
    assert statuses(for_c("rw")) == allowed


def embedder_of(provider):
    return {"embedder__provider": provider.name, "embedder__url": provider.url, "embedder__model": MODEL,
            "embedder__api_key": KEY}


def points_of(texts):
    return {"points": [{"id": i, "vector": {"text": each, "model": MODEL}} for i, each in enumerate(texts)]}


def upsert_by_url(server, texts, call=None):
    request = {"upsert_points": {"collection_name": "c", **points_of(texts)}}
    return url.post(server, "upsert_points", url.message(url.REQUEST, url.request_arguments(request), call=call))


def check_texts(server, provider, **settings):
    def send(method, path, body):
        """Returns the status and the number of requests to the provider."""
        provider.statuses.clear()
        return server.send(method, f"/collections/alias/points{path}", body).status, len(provider.statuses)

    assert server.send("PUT", "/collections/c", {**VECTORS, **settings}).result
    alias = {"create_alias": {"collection_name": "c", "alias_name": "alias"}}
    assert server.send("POST", "/collections/aliases", {"actions": [alias]}).result
    limit(server, "c", upsert_max_batchsize=2, max_query_limit=5, read_rate_limit=2, write_rate_limit=4)
    search = {"query": {"text": "a", "model": MODEL}, "limit": 5}
    for method, path, body in [
            ("PUT", "", points_of("abc")), ("PUT", "/vectors", points_of("abc")),
            ("POST", "/batch", {"operations": [{"upsert": {"points": points_of("a")["points"] * 3}}]}),
            ("POST", "/query", {**search, "limit": 6}), ("POST", "/query", {"prefetch": search, "limit": 6}),
            ("POST", "/query/batch", {"searches": [search, {"limit": 6}]}),
            ("POST", "/query/groups", {**search, "group_by": "group"})]:
        assert send(method, path, body) == (400, 0), (path, body)
    assert (upsert_by_url(server, "abc").status, provider.statuses) == (url.LIMIT, [])
    # Each request takes its credits only once.
    assert [send("PUT", "", points_of("ab")) for _ in range(3)] == [(200, 1), (200, 1), (429, 0)]
    assert [send("POST", "/query", search) for _ in range(3)] == [(200, 1), (200, 1), (429, 0)]


def the_offset_has_its_own_limit(folder):
    with Server(folder) as server:
        check_offsets(server)


def lookups_take_the_credits_of_their_source(folder):
    with Server(folder) as server:
        check_lookups(server)


def lookups_take_one_credit_for_all_shard_keys(folder):
    with Server(folder) as server:
        check_lookups(server, ["a", "b", "c"])


def changes_have_their_own_rate(folder):
    with Server(folder) as server:
        check_changes(server)


def snapshots_can_be_reserved_for_global_access(folder):
    with Server(folder, **KEYS) as server:
        check_snapshots(server)


def refused_texts_do_not_reach_the_provider(folder):
    with Provider("openai") as provider, Server(folder, **embedder_of(provider)) as server:
        check_texts(server, provider)


def a_repeated_write_with_texts_succeeds_after_it_has_filled_a_quota(folder):
    with Provider("openai") as provider, Server(folder, **embedder_of(provider)) as server:
        assert server.send("PUT", "/collections/c", VECTORS).result
        limit(server, "c", max_points_count=2)
        statuses = [upsert_by_url(server, "ab", call).status for call in (1001, 1001, 1002)]
        assert (statuses, provider.statuses) == ([url.OK, url.OK, url.LIMIT], [200])


def new_limits_keep_older_versions_out(folder):
    for name, value in [("max_query_limit", 1), ("max_query_offset", 1), ("changes_rate_limit", 1),
                        ("allow_snapshots", True)]:
        os.mkdir(own := os.path.join(folder, name))
        with Server(own) as server:
            assert server.send("PUT", "/collections/c", {**VECTORS, "strict_mode_config": {name: value}}).result
            with open(os.path.join(own, "db", "GRAPE"), "rb") as file:
                assert (file.read()[12] & 8 != 0) == (name != "max_query_limit"), name

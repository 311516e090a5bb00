"""Tests unusual requests of Qdrant's REST API, on a single server and on a cluster with several shards."""

import concurrent.futures
import itertools
import os
import random

import pytest
from cluster_support import Cluster
from server_support import Server

IDS = range(12)


@pytest.fixture(scope="module", params=["single", "cluster"])
def server(request, tmp_path_factory):
    folder = str(tmp_path_factory.mktemp("corners"))
    with Server(folder) if request.param == "single" else Cluster(folder, 1) as started:
        yield started if request.param == "single" else started[1]


@pytest.fixture
def send(server):
    def to_collection(method, path, body=None):
        return server.send(method, f"/collections/c/{path}".rstrip("/"), body)

    assert to_collection("PUT", "", {"vectors": {"size": 1, "distance": "Dot"}, "shard_number": 2}).result
    points = [{"id": i, "vector": [i], "payload": {"n": i, "pair": i // 2, "parts": [{}]}} for i in IDS]
    assert to_collection("PUT", "points", {"points": points}).result
    yield to_collection
    assert to_collection("DELETE", "").result


def test_min_should_without_conditions_matches_nothing(send):
    none = {"min_should": {"conditions": [], "min_count": 1}}
    for condition, count in ((none, 0), ({"must_not": none}, len(IDS)), ({"should": [none, {"has_id": [1]}]}, 1),
                             ({"must": {"nested": {"key": "parts", "filter": none}}}, 0)):
        assert send("POST", "points/count", {"filter": condition}).result["count"] == count
    assert send("POST", "points/delete", {"filter": none}).result["points"] == 0


def test_a_missing_vector_erases_none(send):
    upserts = [{"points": [{"id": 1, **more}]} for more in ({}, {"vector": None}, {"other": [2]})]
    upserts += [{"batch": {"ids": [1], **more}} for more in ({}, {"vectors": None}, {"other": [[2]]})]
    for upsert, in_batch in itertools.product(upserts, (False, True)):
        reply = (send("POST", "points/batch", {"operations": [{"upsert": upsert}]}) if in_batch
                 else send("PUT", "points", upsert))
        assert reply.status == 400 and b"erase that of point 1" in reply.body
    for skips in ({"update_mode": "insert_only"}, {"update_filter": {"must": {"has_id": [2]}}}):
        assert send("PUT", "points", upserts[0] | skips).result["points"] == 0
    assert send("GET", "points/1").result["vector"] == [1]
    for points in ([{"id": 50}], [{"id": 50}, {"id": 1, "vector": {}}]):
        assert send("PUT", "points", {"points": points}).result["points"] == len(points)
    assert send("GET", "points/1").result["vector"] == {}


def test_a_batch_is_refused_only_if_it_erases_a_vector_at_that_step(send):
    steps = {"with": {"upsert": {"points": [{"id": 1, "vector": [1]}]}}, "lacking": {"upsert": {"points": [{"id": 1}]}},
             "empty": {"upsert": {"points": [{"id": 1, "vector": {}}]}}, "delete": {"delete": {"points": [1]}}}
    dice, has_vector = random.Random(os.environ["GRAPE_SEED"]), True
    for _ in range(40):
        names = dice.choices(list(steps), k=dice.randint(1, 3))
        is_refused = ("with", "lacking") in itertools.pairwise(["with" if has_vector else "empty", *names])
        reply = send("POST", "points/batch", {"operations": [steps[each] for each in names]})
        assert reply.status == (400 if is_refused else 200), names
        has_vector = has_vector if is_refused else names[-1] == "with"
        found = send("POST", "points", {"ids": [1], "with_vector": True}).result
        assert any(each["vector"] for each in found) == has_vector, names


def test_a_missing_vector_erases_none_that_is_written_meanwhile(send):
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        for i in range(100, 160):
            upserts = [{"points": [{"id": i, **more}]} for more in ({}, {"vector": [1]})]
            assert list(pool.map(lambda body: send("PUT", "points", body).status, upserts))[1] == 200
    assert send("POST", "points/count", {"filter": {"must_not": {"has_vector": ""}}}).result["count"] == 0


def test_a_missing_vector_changes_no_shard(send):
    assert send("PUT", "points", {"points": [{"id": i} for i in (*range(50, 60), 1)]}).status == 400
    assert send("POST", "points/count", {}).result["count"] == len(IDS)


def test_texts_without_options_get_those_of_the_vector(server):
    def send(method, path, body=None):
        return server.send(method, f"/collections/texts{path}", body).result

    text = {"text": "walking H\u00e4user", "model": "bm25"}
    for options, is_preset in itertools.product(({"language": "german"}, {"language": "none"}), (False, True)):
        vector = {"index": {"on_disk": False}} | ({"model": "bm25", "options": options} if is_preset else {})
        assert send("PUT", "", {"sparse_vectors": {"s": vector}, "shard_number": 3})
        for i in IDS:
            own = text | {"options": options} if i == (5 if is_preset else 0) else text
            assert send("PUT", "/points", {"points": [{"id": i, "vector": {"s": own}}]})
        for word in text["text"].split():
            for query in (text | {"text": word}, text | {"text": word, "options": options}):
                found = send("POST", "/points/query", {"query": query, "using": "s", "limit": 99})
                assert len(found["points"]) == len(IDS)
        assert send("GET", "")["config"]["params"]["sparse_vectors"] == {"s": {"index": {"on_disk": False}}}
        assert send("DELETE", "")


def test_a_repeated_id_gives_one_point(send):
    assert [each["id"] for each in send("POST", "points", {"ids": [7, 2, 7, 5, 2]}).result] == [7, 2, 5]


def test_a_sample_has_no_offset(send):
    search = {"query": {"sample": "random"}, "limit": len(IDS), "offset": 5}
    assert len(send("POST", "points/query", search).result["points"]) == len(IDS)
    assert len(send("POST", "points/query/batch", {"searches": [search]}).result[0]["points"]) == len(IDS)


def test_a_sample_of_prefetches_has_an_offset(send):
    search = {"prefetch": {"limit": 7}, "query": {"sample": "random"}, "offset": 5}
    assert len(send("POST", "points/query", search).result["points"]) == 2


def test_groups_enlarge_prefetches_at_each_depth(send):
    inner = {"query": [1], "limit": 6}
    search = {"query": [-1], "prefetch": {"query": [-1], "prefetch": inner}, "group_by": "pair", "group_size": 2}
    assert send("POST", "points/query/groups", search | {"limit": 1}).result["groups"][0]["id"] == 0


def test_unknown_members_are_ignored_and_old_names_work(send):
    assert send("PUT", "index", {"field_name": "n", "field_type": "integer"}).result
    upsert = {"batch": {"ids": [20], "vectors": [[1]], "payloads": [{"n": -1}], "x": 1}}
    assert send("POST", "points/batch", {"operations": [{"x": 1, "upsert": upsert}]}).result
    assert send("POST", "points/scroll", {"order_by": {"key": "n", "x": 1}}).result["points"][0]["id"] == 20
    for wrong in ({"x": 1}, {"x": 1, "y": 2}, {"upsert": {"batch": upsert["batch"] | {"payload": [{}]}}},
                  {"upsert": upsert, "delete": {"points": [20]}}):
        assert send("POST", "points/batch", {"operations": [wrong]}).status == 400


def test_aliases_of_nothing_and_deletions_by_alias_are_no_errors(server, send):
    assert server.send("GET", "/collections/missing/aliases").result == {"aliases": []}
    actions = [{"create_alias": {"collection_name": "c", "alias_name": "other"}}]
    assert server.send("POST", "/collections/aliases", {"actions": actions}).result
    assert server.send("DELETE", "/collections/other").result is False
    assert send("GET", "aliases").result["aliases"][0]["alias_name"] == "other"


def test_a_missing_point_fails_a_change_of_payloads_only_with_wait(send):
    assert send("POST", "points/payload?wait=true", {"payload": {"x": 1}, "points": [99]}).status == 404
    for value, (query, status) in enumerate({"": "completed", "?wait=false": "acknowledged"}.items()):
        reply = send("POST", "points/payload" + query, {"payload": {"x": value}, "points": [99, *IDS]})
        assert reply.result["status"] == status
        assert {each["payload"]["x"] for each in send("POST", "points", {"ids": [*IDS]}).result} == {value}
    created = send("PUT", "index", {"field_name": "n", "field_schema": "integer"}).result
    assert created["operation_id"] > 0 and created["status"] == "acknowledged"


def test_a_batch_without_wait_skips_missing_points(send):
    send("DELETE", "")
    send("PUT", "", {"vectors": {}, "shard_number": 1})  # a batch must stay in one shard
    send("PUT", "points", {"points": [{"id": 1, "vector": {}}]})
    batch = {"operations": [{"set_payload": {"payload": {"x": 5}, "points": [99, 1]}}]}
    assert [send("POST", "points/batch" + query, batch).status for query in ("?wait=true", "")] == [404, 200]
    assert send("GET", "points/1").result["payload"] == {"x": 5}


def test_empty_selections_give_empty_objects(send):
    nothing = {"with_payload": [], "with_vector": []}
    for path, more in (("points/scroll", {}), ("points/query", {"query": [1]})):
        point = send("POST", path, nothing | more).result["points"][0]
        assert point["payload"] == point["vector"] == {}


def test_members_that_version_0_3_has_ignored_are_accepted(send):
    search = {"vector": [1], "limit": 1, "with_prefetch_scores": True, "shard_key": {}}
    assert send("POST", "points/search", search).result[0]["id"] == IDS[-1]
    assert send("POST", "points/search/batch", {"searches": [search], "on_error": "fail_query"}).result[0]


def test_expired_points_are_hidden_at_once(send):
    assert send("PATCH", "", {"ttl_field": "until"}).result
    assert send("POST", "points/payload", {"payload": {"until": "2001-01-01"}, "points": [*IDS[1:]]}).result
    assert send("POST", "points/count", {}).result["count"] == 1
    assert [each["id"] for each in send("POST", "points/query", {"query": [1]}).result["points"]] == [0]


def test_writes_do_not_see_expired_points(send):
    assert send("PATCH", "", {"ttl_field": "until"}).result
    assert send("POST", "points/payload", {"payload": {"until": "2001-01-01"}, "points": [*IDS[1:]]}).result
    assert send("POST", "points/payload/clear", {"filter": {}}).result["points"] == 1
    for point, members, count in (({"id": 1, "vector": [1]}, {"update_mode": "update_only"}, 0),
                                  ({"id": 2, "vector": [1]}, {"update_mode": "insert_only"}, 1),
                                  ({"id": 3, "vector": [1], "if_version": 0}, {}, 1),
                                  ({"id": 4, "vector": [1]}, {"update_filter": {"must": {"has_id": [0]}}}, 1),
                                  ({"id": 5}, {}, 1)):
        assert send("PUT", "points", {"points": [point], **members}).result["points"] == count
    assert [each["id"] for each in send("POST", "points/scroll", {}).result["points"]] == [0, 2, 3, 4, 5]

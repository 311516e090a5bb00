"""Tests members and corners of Qdrant's searches, over REST and gRPC."""

import math
import random
import statistics
import warnings

from accepted_test import connect, with_both_apis
from client_test import QdrantClient, m
from server_support import Server

dice = random.Random(44)


def fill(client, distance="Dot"):
    client.create_collection("c", m.VectorParams(size=2, distance=distance),
                             sparse_vectors_config={"s": m.SparseVectorParams()})
    client.upsert("c", [m.PointStruct(id=i, payload={"n": i}, vector={
        "": [dice.random(), dice.random()], "s": m.SparseVector(indices=[i], values=[1])}) for i in range(30)])
    client.create_payload_index("c", "n", "integer")


def scores(client, **search):
    return {each.id: each.score for each in client.query_points("c", **search).points}


def the_current_client_does_not_warn(folder):
    with Server(folder) as server, warnings.catch_warnings():
        warnings.simplefilter("error")
        client = QdrantClient(server.host, port=server.port)
        assert client.info().version.startswith("1.21.")
        client.close()


def older_clients_get_their_version(folder):
    with Server(folder) as server:
        for agent, version in (("go-client/v1.19.0 go/1.26", "1.19.0"), ("qdrant-js/1.18.2", "1.19.0"),
                               ("python-client/1.20.1", "1.21.0"), ("curl/1.2", "1.21.0"), ("x-client/1.", "1.21.0")):
            assert f'"version":"{version}"'.encode() in server.send("GET", "/", headers={"user-agent": agent}).body


def dbsf_has_weights_and_prefers_smaller_distances(folder):
    def check(client):
        fill(client, "Euclid")
        vectors, weights, right = ([0, 1], [1, 0]), [3, 0.5], {}
        for vector, weight in zip(vectors, weights, strict=True):
            found = scores(client, query=vector, limit=8)
            mean, deviation = statistics.mean(found.values()), statistics.stdev(found.values())
            for point, score in found.items():
                right[point] = right.get(point, 0) + weight * (0.5 + (mean - score) / (6 * deviation))
        fused = scores(client, prefetch=[m.Prefetch(query=each, limit=8) for each in vectors], limit=30,
                       query=m.DbsfQuery(dbsf=m.Dbsf(weights=weights)))
        assert fused.keys() == right.keys()
        assert all(math.isclose(fused[point], score, abs_tol=1e-4) for point, score in right.items())
    with_both_apis(folder, check)


def max_sparse_dims_keeps_the_largest_values(folder):
    def check(client):
        fill(client)
        for _ in range(20):
            values = {i: dice.choice([-3, -1, 1, 2, 3]) for i in dice.sample(range(30), 8)}
            count = dice.randint(1, 9)
            kept = sorted(values, key=lambda i, values=values: (-abs(values[i]), i))[:count]
            query = m.SparseVector(indices=list(values), values=list(values.values()))
            assert scores(client, query=query, using="s", search_params=m.SearchParams(max_sparse_dims=count)) == \
                {i: values[i] for i in kept}
    with_both_apis(folder, check)


def a_failed_search_leaves_the_others(folder):
    def check(client):
        fill(client)
        uuid = "123e4567-e89b-12d3-a456-426614174000"
        searches = [m.QueryRequest(query=99), m.QueryRequest(query=[1, 0], limit=3), m.QueryRequest(query=[1]),
                    m.QueryRequest(query=1, lookup_from=m.LookupLocation(collection="other")),
                    m.QueryRequest(query=uuid)]
        results = client.query_batch_points("c", searches, on_error=m.BatchErrorMode.QUERY)
        assert [len(each.points) for each in results] == [0, 3, 0, 0, 0]
        assert [each.error and (each.error.code.value, each.error.point_id) for each in results] == \
            [("point_not_found", 99), None, ("bad_request", None), ("not_found", None), ("point_not_found", uuid)]
    with_both_apis(folder, check)
    with Server(folder) as server:
        server.fill()
        batch = {"searches": [{"query": [1, 0], "limit": 5}], "on_error": "fail_query"}
        assert server.send("POST", "/collections/missing/points/query/batch", batch).status == 404
        mode = {"enabled": True, "max_query_limit": 2}
        assert server.send("PATCH", "/collections/c", {"strict_mode_config": mode}).result
        assert server.send("POST", "/collections/c/points/query/batch", batch).status == 400
        assert server.send("POST", "/collections/c/points/query/batch", {**batch, "on_error": "x"}).status == 400


def points_have_the_scores_of_their_prefetches(folder):
    def check(client):
        fill(client)
        large = m.Filter(must=[m.FieldCondition(key="n", range=m.Range(gte=5))])
        others = m.Filter(must=large.must, must_not=[m.HasIdCondition(has_id=[7])])
        inner, first = m.Prefetch(query=[0, 1], limit=12), scores(client, query=[1, 0], query_filter=others, limit=6)
        within = scores(client, query=[0, 1], query_filter=others, limit=12)
        second = scores(client, query=[1, 1], prefetch=inner, query_filter=others, limit=6)
        prefetch = [m.Prefetch(query=[1, 0], limit=6), m.Prefetch(query=[1, 1], limit=6, prefetch=inner),
                    m.Prefetch(query=m.SampleQuery(sample="random"), limit=4)]
        points = client.query_points("c", 7, prefetch=prefetch, query_filter=large, limit=30,
                                     with_prefetch_scores=True).points
        sampled = {each.id for each in points if each.prefetch[2] is not None}
        assert len(sampled) == 4 and {each.id for each in points} == sampled | first.keys() | second.keys()
        for point in points:
            one, two, sample = point.prefetch
            assert (one and one.score, two and two.score) == (first.get(point.id), second.get(point.id))
            assert two is None or two.prefetch[0].score == within[point.id]
            assert sample is None or sample.score is None
        batch = client.query_batch_points("c", [
            m.QueryRequest(query=[1, 0], prefetch=inner, with_prefetch_scores=wanted) for wanted in (False, True)])
        assert [bool(each.points[0].prefetch) for each in batch] == [False, True]
    with_both_apis(folder, check)


def examples_are_left_out_everywhere(folder):
    with Server(folder) as server:
        server.fill()
        alias = {"create_alias": {"collection_name": "c", "alias_name": "a"}}
        assert server.send("POST", "/collections/aliases", {"actions": [alias]}).result
        fusion = {"prefetch": [{"query": 3}, {"query": [1, 0]}], "query": {"fusion": "rrf"}}
        points = server.send("POST", "/collections/c/points/query", fusion).result["points"]
        assert [each["id"] for each in points] == [2, 1]
        search = {"prefetch": {"query": [1, 0], "limit": 2}, "query": 3, "lookup_from": {"collection": "c"},
                  "with_prefetch_scores": True}
        points = server.send("POST", "/collections/a/points/query", search).result["points"]
        assert [each["prefetch"] for each in points] == [[{"score": 2}], [{"score": 1}]]


def an_index_changes_no_check_of_several_values(folder):
    payloads = [{}, {"a": [{"b": None}, {"b": 1}]}, {"a": [{"b": None}]}, {"a": [{"b": 1}, {"b": [1, 2]}]}]
    with Server(folder) as server:
        client = connect(server)
        client.create_collection("c", {})
        client.upsert("c", [m.PointStruct(id=i, vector={}, payload=each) for i, each in enumerate(payloads)])
        for _ in range(2):
            for check, right in (({"is_empty": True}, [0, 2]), ({"is_empty": False}, [1, 3]),
                                 ({"is_null": True}, [1, 2]), ({"is_null": False}, [0, 3]),
                                 ({"values_count": m.ValuesCount(gte=2)}, [3])):
                found, _ = client.scroll("c", m.Filter(must=[m.FieldCondition(key="a[].b", **check)]))
                assert [each.id for each in found] == right, check
            client.create_payload_index("c", "a[].b", "integer")
        client.close()


def only_searches_without_prefetches_cost_credits(folder):
    condition = {"must": [{"key": "n", "match": {"value": 1}}]}
    sparse = {"query": {"indices": list(range(129)), "values": [1] * 129}, "using": "s"}
    with Server(folder) as server:
        client = connect(server)
        fill(client)
        client.close()
        fusion = {"prefetch": [{"query": [1, 0]}] * 2, "query": {"fusion": "rrf"}, "filter": condition}
        for search, cost in ((fusion, 4), ({"query": 1}, 3), ({**sparse, "filter": {"must": condition["must"] * 2}}, 5),
                             ({"query": {"recommend": {"positive": [[1, 0], [0, 1]]}}}, 1)):
            mode = {"enabled": True, "read_rate_limit": 2 * cost}
            assert server.send("PATCH", "/collections/c", {"strict_mode_config": mode}).result
            first, second = (server.send("POST", "/collections/c/points/query/batch", {"searches": [search] * 2})
                             for _ in range(2))
            assert first.status == 200 and f"requires {2 * cost} tokens".encode() in second.body, second

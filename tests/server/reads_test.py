"""Tests the short ways through the server, and its reports."""

import contextlib
import json
import math
import random

from client_test import connect, grpc, messages
from server_support import Server

ROUTE = "/collections/c/points/count"


def long_reads_among_short_ones_are_answered_once(folder):
    """After some short reads, the server begins the next one on the thread of the connection."""
    slow = {"filter": {"should": [{"key": "n", "match": {"text": str(each)}} for each in range(9)]
                       + [{"key": "n", "range": {"gt": 1000}}]}}
    with Server(folder) as server, contextlib.closing(server.client()) as client:
        server.fill(count=5000)

        def count(body):
            client.request("POST", ROUTE, json.dumps(body))
            return json.loads(client.getresponse().read())["result"]["count"]

        for i in range(10):
            assert [count({}) for _ in range(40)] == [5000 - i] * 40
            assert count(slow) == 4000 - i
            assert server.send("POST", "/collections/c/points/delete", {"points": [5000 - i]}).result
        name = 'rest_responses_total{method="POST",endpoint="/collections/{collection_name}/points/count"'
        assert server.metric(name) == server.metric(name + ',status="200"}') == 410


def vectors_of_grpc_keep_their_values_and_checks(folder):
    rng = random.Random(1)
    values = [rng.uniform(-1, 1) * 2.0 ** rng.randrange(-140, 20) for _ in range(64)]
    with Server(folder) as server:
        assert server.send("PUT", "/collections/c", {"vectors": {"size": 64, "distance": "Dot"}}).result
        client = connect(server, prefer_grpc=True)

        def upsert(data):
            point = messages.PointStruct(id={"num": 1}, vectors={"vector": {"dense": {"data": data}}})
            client.grpc_points.Upsert(messages.UpsertPoints(collection_name="c", points=[point]))
            return list(point.vectors.vector.dense.data)

        sent = upsert(values)
        for wrong in ([math.nan, *values[1:]], [*values[1:], -math.inf], values[1:], []):
            try:
                upsert(wrong)
                raise AssertionError(f"accepted {wrong}")
            except grpc.RpcError as error:
                assert error.code() == grpc.StatusCode.INVALID_ARGUMENT, error
        stored = server.send("GET", "/collections/c/points/1").result["vector"]
        assert list(messages.DenseVector(data=stored).data) == sent


def telemetry_has_only_measurements(folder):
    with Server(folder) as server:
        server.fill()
        telemetry = server.send("GET", "/telemetry?details_level=10").result
        local = telemetry["collections"]["collections"][0]["shards"][0]["local"]
        assert local["num_points"] == 3 and local["status"] == "green"
        assert not {"segments", "optimizations"} & set(local) and local["update_queue"] == {"length": 0, "op_num": 1}
        assert not {"memory", "hardware"} & set(telemetry)

"""Tests the change feed as server-sent events. client_test.py tests gRPC."""

import contextlib
import functools
import http.client
import itertools
import json
import os
import resource
import socket
import threading
import time

from access_test import token
from server_support import Server, wait_until

STREAM = "/collections/c/changes/stream"


def create(server, commits=100):
    settings = {"vectors": {"size": 2, "distance": "Dot"}, "change_feed_commits": commits}
    assert server.send("PUT", "/collections/c", settings).result


def upsert(server, ids):
    assert server.send("PUT", "/collections/c/points", {"points": [{"id": i, "vector": {}} for i in ids]}).result


class Events:
    """An open stream. `receive_bytes` limits the buffer of its socket."""

    def __init__(self, server, query="", headers=None, receive_bytes=None):
        self.client = server.client()
        self.client.sock = socket.socket()
        if receive_bytes:
            self.client.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, receive_bytes)
        self.client.sock.settimeout(60)
        self.client.sock.connect(("127.0.0.1", server.port))
        self.client.request("GET", STREAM + query, headers=server.headers if headers is None else headers)
        self.last_id = None

    @functools.cached_property
    def response(self):
        response = self.client.getresponse()
        assert response.status == 200 and response.headers["content-type"] == "text/event-stream"
        return response

    def next(self):
        """Returns the commits of the next event, or the error that ends the stream."""
        fields = {}
        while line := self.response.readline().decode().rstrip("\n"):
            name, _, fields[name] = line.partition(": ")
        data = json.loads(fields["data"])
        if fields.get("event") == "end":
            assert self.response.read() == b""
            return data["status"]["error"]
        self.last_id = fields["id"]
        assert self.last_id == data["result"]["position"]
        return data["result"]["commits"]

    def upserted(self, count):
        ids = []
        while len(ids) < count:
            ids += [each for commit in self.next() for each in commit["upserted"]]
        return ids


def events_arrive_in_order_and_resume_after_a_restart(folder):
    with Server(folder) as server:
        create(server)
        upsert(server, [1])
        events = Events(server)
        assert events.next() == []
        for i in range(2, 30):
            upsert(server, [i])
        assert events.upserted(28) == list(range(2, 30))
        upsert(server, range(100, 25_100))
        [part] = events.next()
        assert (part["version"], part["complete"], len(part["upserted"])) == (30, False, 10_000)
        position = events.last_id
        assert len(events.upserted(15_000)) == 15_000
        server.stop()
        assert events.next() == "the server is stopping"
    with Server(folder) as server:
        events = Events(server, "?from_version=1", {"last-event-id": position})
        assert events.upserted(15_000) == list(range(10_100, 25_100))
        assert Events(server, "?from_version=1").next()[0]["upserted"] == [1]
        assert Events(server, "?position=" + position).next()[0]["upserted"][0] == 10_100
        page = server.send("POST", "/collections/c/changes", {"position": position, "limit": 1}).result
        assert page["commits"][0]["upserted"] == [10_100]
        assert server.send("DELETE", "/collections/c").result
        assert "c" in events.next()


def a_kill_neither_loses_nor_repeats_a_change(folder):
    numbers, acknowledged, received, position = itertools.count(1), [], [], None

    def write():
        with contextlib.suppress(OSError, http.client.HTTPException):
            for number in numbers:
                upsert(server, [2 * number, 2 * number + 1])
                acknowledged.append(2 * number)

    def resume():
        return Events(server, headers={"last-event-id": position})

    with Server(folder) as server:
        create(server, commits=100_000)
        position = server.send("POST", "/collections/c/changes").result["position"]
    for _ in range(int(os.environ.get("GRAPE_KILLS", 3))):
        with Server(folder) as server:
            events, goal = resume(), len(acknowledged) + 50
            writers = [threading.Thread(target=write) for _ in range(4)]
            for writer in writers:
                writer.start()
            while len(acknowledged) < goal:
                received += events.next()
                position = events.last_id
            server.process.kill()
            server.process.wait()
            for writer in writers:
                writer.join()
    with Server(folder) as server:
        upsert(server, [0])
        events = resume()
        while received[-1]["upserted"] != [0]:
            received += events.next()
        points = server.send("POST", "/collections/c/points/scroll", {"limit": 1_000_000}).result["points"]
    ids = sorted(each for commit in received for each in commit["upserted"])
    assert [commit["version"] for commit in received] == list(range(1, len(received) + 1))
    assert ids == [point["id"] for point in points] and set(acknowledged) <= set(ids)


def wrong_requests_get_their_status(folder):
    with Server(folder) as server:
        assert server.send("GET", STREAM).status == 404
        assert server.send("GET", "/collections/%ff/changes/stream").status == 400
        server.fill()
        assert server.send("GET", STREAM).status == 400
        assert server.send("PATCH", "/collections/c", {"change_feed_commits": 1}).result
        for query, status in [("from_version=1", 404), ("from_version=3", 404), ("from_version=0", 422),
                              ("from_version=x", 400), ("position=%ff", 400), ("position=9-2-0", 404)]:
            assert server.send("GET", f"{STREAM}?{query}").status == status, query


def a_stream_needs_the_right_to_read_and_ends_without_it(folder):
    def bearer(collection, **claims):
        return token({"access": [{"collection": collection, "access": "r"}], **claims}, "k")

    with Server(folder, service__api_key="k", service__jwt_rbac="true") as server:
        create(server)
        server.fill("users")
        for method, path in [("GET", STREAM), ("POST", "/collections/c/changes")]:
            assert server.send(method, path, b"{}", {}).status == 401
            assert server.send(method, path, b"{}", bearer("users")).status == 403
        revoked = Events(server, headers=bearer(
            "c", value_exists={"collection": "users", "matches": [{"key": "n", "value": 1}]}))
        expired = Events(server, headers=bearer("c", exp=int(time.time()) - 25))
        assert revoked.next() == expired.next() == []
        assert server.send("POST", "/collections/users/points/delete", {"points": [1]}).result
        assert "JWT" in revoked.next() and isinstance(expired.next(), str)


def idle_streams_need_no_workers_and_are_limited(folder):
    with Server(folder, service__max_workers=1) as server:
        create(server)
        streams = [Events(server) for _ in range(1024)]
        assert all(each.next() == [] for each in streams)
        assert server.send("GET", STREAM).status == 503
        assert len(os.listdir(f"/proc/{server.process.pid}/task")) < 20
        upsert(server, [7])
        assert all(each.upserted(1) == [7] for each in streams)
        for each in streams:
            each.client.close()

        def is_accepted():
            with contextlib.closing(server.client()) as client:
                client.request("GET", STREAM)
                return client.getresponse().status == 200

        wait_until(is_accepted)


def a_slow_client_delays_only_itself_and_learns_what_it_has_missed(folder):
    with Server(folder, service__http_client_request_timeout_sec=300) as server:
        create(server, commits=2)
        slow, fast = Events(server, receive_bytes=4096), Events(server)
        assert slow.next() == fast.next() == []
        ids = [f"{i:x>250}" for i in range(4000)]
        for _ in range(20):  # 20 MB, which is more than the sockets hold
            upsert(server, ids)
            assert len(fast.upserted(len(ids))) == len(ids)
        versions = []
        while isinstance(commits := slow.next(), list):
            versions += [commit["version"] for commit in commits]
        assert versions == list(range(1, len(versions) + 1)), versions
        assert f"version {len(versions) + 1} is not kept" in commits


def setup_module():
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)

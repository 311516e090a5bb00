"""Tests that clients share connections and threads, and that a revoked token keeps none of them."""

import contextlib
import os
import select
import socket
import time

from access_test import KEYS, token
from http2_test import (COUNT, DATA, END_HEADERS, END_STREAM, HEADERS, PING, RESET, bodies, connect, frame, frames,
                        head)
from neighbours_test import NO_WINDOW, READER, begin, tenant
from server_support import Server, read_to_end, wait_until

FULL = {"api-key": "full"}
LINES = "/collections/c/points/stream"
WHILE_USER = {"value_exists": {"collection": "users", "matches": [{"key": "n", "value": 1}]}}


def revoke(server):
    assert server.send("POST", "/collections/users/points/delete", {"points": [1]}).result


def ask(client, headers, path="/collections"):
    client.request("GET", path, headers=headers)
    response = client.getresponse()
    response.read()
    return response


def clients(stack, server, headers, count):
    """Returns connections on which one request has succeeded."""
    made = []
    for _ in range(count):
        made.append(stack.enter_context(contextlib.closing(server.client())))
        assert ask(made[-1], headers).status == 200
    return made


def closed(connections):
    """Returns those that the server has closed, if it has no response for them."""
    return select.select(connections, [], [], 0)[0]


def the_client_with_the_most_connections_makes_room(folder):
    with Server(folder, **KEYS, service__max_connections=6) as server, contextlib.ExitStack() as stack:
        greedy = [each.sock for each in clients(stack, server, FULL, 6)]
        # A further connection gets one response.
        assert [each.sock for each in clients(stack, server, FULL, 1)] == [None]
        assert not closed(greedy)
        assert [each.sock is not None for each in clients(stack, server, READER, 4)] == [True] * 3 + [False]
        wait_until(lambda: len(closed(greedy)) == 3, 20)
        assert clients(stack, server, token({"subject": "another one with full access"}), 1)[0].sock


def an_idle_connection_makes_room_before_a_busy_one(folder):
    with Server(folder, **KEYS, service__max_connections=3) as server, contextlib.ExitStack() as stack:
        def begin_busy():
            connection = stack.enter_context(begin(server, "GET /collections", READER | {"expect": "100-continue"}))
            assert connection.recv(100).startswith(b"HTTP/1.1 100")
            return connection

        older, idle, younger = begin_busy(), clients(stack, server, READER, 1)[0], begin_busy()
        ask(idle, {}, "/healthz")  # the server has then noted the end of the previous request
        clients(stack, server, tenant("a"), 1)
        assert read_to_end(idle.sock) == b""
        clients(stack, server, tenant("b"), 1)
        assert read_to_end(younger) == b""
        older.sendall(b" ")
        assert older.recv(12) == b"HTTP/1.1 200"


def a_flood_of_strangers_does_not_evict_a_new_client_at_once(folder):
    with Server(folder, **KEYS, service__max_connections=64) as server, contextlib.ExitStack() as stack:
        clients(stack, server, READER, 63)
        honest = stack.enter_context(contextlib.closing(server.client()))
        honest.connect()
        for _ in range(3):
            assert ask(stack.enter_context(contextlib.closing(server.client())), {}).status == 401
        assert ask(honest, FULL).status == 200


def the_connection_of_a_revoked_token_is_that_of_a_stranger(folder):
    with Server(folder, **KEYS, service__max_connections=4) as server, contextlib.ExitStack() as stack:
        server.fill("users")
        revoked = clients(stack, server, token(WHILE_USER), 1)[0]
        revoke(server)
        assert ask(revoked, token(WHILE_USER)).status == 401
        ask(revoked, {}, "/healthz")  # the server has then noted the end of the previous request
        for name in "abcd":
            clients(stack, server, tenant(name), 1)
        assert read_to_end(revoked.sock) == b""


def pings_do_not_keep_a_connection_for_its_former_client(folder):
    def is_replaced():
        with contextlib.suppress(ConnectionError):
            connection.sendall(frame(PING, 0, 0, bytes(8)))
        with contextlib.closing(server.client()) as client:
            return ask(client, FULL).status == 200 and client.sock

    with (Server(folder, **KEYS, service__max_connections=1, service__http_keep_alive_timeout_sec=2) as server,
          connect(server) as connection):
        connection.sendall(head(1, "GET", "/collections", END_HEADERS | END_STREAM, api_key="reader"))
        bodies(connection, 1)
        wait_until(is_replaced, 20)


def one_client_leaves_threads_for_the_writes_of_others(folder):
    """A deletion of a snapshot keeps its thread while it waits for the bucket."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        bucket = {"snapshots_storage": "s3", "s3_config__bucket": "b", "s3_config__access_key": "a",
                  "s3_config__secret_key": "s",
                  "s3_config__endpoint_url": f"http://127.0.0.1:{silent.getsockname()[1]}"}
        settings = {f"storage__snapshots_config__{name}": value for name, value in bucket.items()}
        silent.settimeout(60)
        with Server(folder, **KEYS, **settings) as server, contextlib.ExitStack() as stack:
            server.fill()
            for _ in range(60):
                stack.enter_context(begin(server, "DELETE /snapshots/a.snapshot", FULL)).sendall(b" ")
            for _ in range(32):  # a single client gets all threads
                stack.enter_context(silent.accept()[0])
            other = stack.enter_context(
                begin(server, "POST /collections/c/points/delete", tenant("a"), b'{"points": [1]'))
            other.sendall(b"}")
            assert other.recv(12) == b"HTTP/1.1 200" and not select.select([silent], [], [], 0)[0]
            server.process.kill()
            server.process.wait()


def idle_streams_do_not_block_other_streams(folder):
    line = b'{"id": 9, "vector": [1, 2]}'
    with Server(folder, **KEYS) as server, contextlib.ExitStack() as stack:
        server.fill()
        name = server.send("POST", "/snapshots").result["name"]
        idle = [stack.enter_context(begin(server, "PUT " + LINES, each, line))
                for each in [FULL] * 40 + [tenant(subject) for subject in "abcdef"] * 4]
        for headers in (FULL, tenant("g")):
            assert server.send("PUT", LINES, line, headers).result["points"] == 1
        assert server.send("GET", "/snapshots/" + name).status == 200
        for each in idle:
            each.sendall(b"\n")
        assert [each.recv(12) for each in idle] == [b"HTTP/1.1 200"] * 64


def large_snapshot(server):
    """Returns the path of a snapshot for which a client without a window leaves its thread waiting."""
    server.fill()
    assert server.send("POST", "/collections/c/points/payload",
                       {"points": [1], "payload": {"x": os.urandom(1_000_000).hex()}}).result
    return "/snapshots/" + server.send("POST", "/snapshots").result["name"]


def stalled_downloads_do_not_block_other_downloads(folder):
    with Server(folder, **KEYS) as server:
        path = large_snapshot(server)
        with connect(server, NO_WINDOW) as connection, contextlib.closing(frames(connection)) as received:
            connection.sendall(b"".join(head(i, "GET", path, END_HEADERS | END_STREAM, api_key="full")
                                        for i in range(1, 48, 2)))
            assert all(next(each for each in received if each[0] == HEADERS) for _ in range(24))
            assert server.send("GET", path).status == 200


def responses_end_when_their_token_is_revoked(folder):
    with Server(folder, **KEYS) as server:
        server.fill("users")
        path = large_snapshot(server)
        with connect(server, NO_WINDOW) as connection, contextlib.closing(frames(connection)) as received:
            for stream, each in [(1, path), (3, "/collections/c/points/1")]:
                connection.sendall(head(stream, "GET", each, END_HEADERS | END_STREAM, **token(WHILE_USER)))
                next(each for each in received if each[0] == HEADERS)
            revoke(server)
            assert {next(each[2] for each in received if each[0] == RESET) for _ in range(2)} == {1, 3}


def a_stream_of_reflection_that_is_not_read_ends_with_its_token(folder):
    question = b"\x22\x0dqdrant.Points"  # file_containing_symbol
    with Server(folder, **KEYS) as server, connect(server, NO_WINDOW) as connection:
        server.fill("users")
        connection.sendall(
            head(1, "POST", "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                 content_type="application/grpc", **token(WHILE_USER))
            + frame(DATA, 0, 1, (len(question).to_bytes(5, "big") + question) * 200))
        next(each for each in frames(connection) if each[0] == HEADERS)
        time.sleep(0.3)  # the output fills up
        revoke(server)
        wait_until(lambda: b'ServerReflectionInfo",status="16"' in server.send("GET", "/metrics").body, 20)


def the_body_of_a_revoked_token_is_not_kept(folder):
    with Server(folder, **KEYS, service__http_client_request_timeout_sec=600) as server:
        server.fill("users")
        with begin(server, "POST " + COUNT, token(WHILE_USER), b" " * 100_000) as earlier:
            revoke(server)
            assert earlier.recv(12) == b"HTTP/1.1 401"
        with connect(server) as later:
            later.sendall(head(1, "POST", COUNT, **token(WHILE_USER)))
            assert b"stateful validation failed" in bodies(later, 1)[1]
        assert server.send("PUT", "/collections/users/points", {"points": [
            {"id": 1, "vector": [1, 1], "payload": {"n": 1}}]}).result
        assert server.send("POST", "/collections/users/points/count", b"{}" + b" " * 500_000, token(WHILE_USER)).result

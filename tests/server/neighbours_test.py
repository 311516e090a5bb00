"""Tests that strangers and single clients cannot stop other clients."""

import contextlib
import itertools
import json
import resource
import select
import struct
import tempfile

from access_test import KEYS, token
from changes_test import STREAM, Events, create
from http2_test import COUNT, END_HEADERS, END_STREAM, HEADERS, RESET, bodies, connect, frames, head, post
from server_support import Server, read_to_end, wait_until

READER = {"api-key": "reader"}
NO_WINDOW = struct.pack(">HI", 4, 0)  # a setting of HTTP/2: the server cannot send bodies
REFUSED_STREAM = struct.pack(">I", 7)


def tenant(subject, **claims):
    return token({"subject": subject, "access": [{"collection": "c", "access": "prw"}], **claims})


def begin(server, start, headers, body=b""):
    """Returns a connection with a request whose body lacks one byte."""
    lines = [f"{start} HTTP/1.1", *(f"{name}: {value}" for name, value in headers.items()),
             f"content-length: {len(body) + 1}", "", ""]
    connection = server.connect()
    connection.sendall("\r\n".join(lines).encode() + body)
    return connection


def wait_for_refusals(connections, count):
    wait_until(lambda: len(select.select(connections, [], [], 0)[0]) >= count, 20)
    assert [each.recv(12) for each in select.select(connections, [], [], 0)[0]] == [b"HTTP/1.1 503"] * count


def leave_unread(server, path, **headers):
    """Sends 128 requests on a new connection. Returns it, and how many of them the server has refused."""
    connection = connect(server, NO_WINDOW)
    connection.sendall(b"".join(head(i, "GET", path, END_HEADERS | END_STREAM, **headers) for i in range(1, 256, 2)))
    answers = (each for each in frames(connection) if each[0] in (HEADERS, RESET))
    return connection, sum(next(answers)[3] == REFUSED_STREAM for _ in range(128))


def strangers_make_room_for_clients_with_a_key(folder):
    with Server(folder, **KEYS, service__max_connections=8) as server, contextlib.ExitStack() as stack:
        first, second = stack.enter_context(contextlib.closing(server.client())), stack.enter_context(connect(server))

        def use_both(stream):
            first.request("GET", "/collections", headers=READER)
            second.sendall(head(stream, "GET", "/collections", END_HEADERS | END_STREAM, api_key="reader"))
            assert b'"ok"' in first.getresponse().read() and b'"ok"' in bodies(second, 1)[stream]

        use_both(1)
        strangers = []
        for data in [b"", b"GET", b"GET / HTTP/1.1\r\n\r\n", b"GET /metrics HTTP/1.1\r\napi-key: wrong\r\n\r\n"] * 3:
            strangers += [stack.enter_context(server.connect()), stack.enter_context(connect(server))]
            strangers[-2].sendall(data)
            assert server.send("GET", "/collections").status == 200
        for evicted in strangers[:-6]:
            read_to_end(evicted)
        use_both(3)


def the_oldest_stranger_makes_room_whichever_thread_serves_it(folder):
    for oldest, newest in itertools.combinations(range(4), 2):
        with Server(folder, **KEYS, service__max_connections=4) as server, contextlib.ExitStack() as stack:
            clients = [stack.enter_context(contextlib.closing(server.client())) for _ in range(5)]
            for i, client in enumerate(clients):
                client.request("GET", "/healthz" if i in (oldest, newest) else "/collections", headers=READER)
                assert client.getresponse().read()
            clients[newest].request("GET", "/collections", headers=READER)
            assert clients[newest].getresponse().status == 200
            assert read_to_end(clients[oldest].sock) == b""


def unread_responses_of_strangers_are_limited(folder):
    with Server(folder, **KEYS) as server, contextlib.ExitStack() as stack:
        for _ in range(130):
            connection, refused = leave_unread(server, "/")
            stack.enter_context(connection)
        assert refused == 124
        for key, refusals in [("wrong", 124), ("full", 0), *[("reader", 0)] * 8, ("reader", 124)]:
            connection, refused = leave_unread(server, "/collections", api_key=key)
            stack.enter_context(connection)
            assert refused == refusals, (key, refused)
        # A health check among open requests with a key does not make their connection a stranger's.
        connection = stack.enter_context(connect(server, NO_WINDOW))
        for stream, path in zip(range(1, 256, 2), ["/collections"] * 4 + ["/healthz", "/collections"]):
            connection.sendall(head(stream, "GET", path, END_HEADERS | END_STREAM, api_key="full"))
        with contextlib.closing(frames(connection)) as received:
            answers = (each[0] for each in received if each[0] in (HEADERS, RESET))
            assert [next(answers) for _ in range(6)] == [HEADERS] * 6
        server.check_health()
        stack.close()
        wait_until(lambda: leave_unread(server, "/")[1] == 0)


def open_requests_of_one_client_are_limited(folder):
    with Server(folder, **KEYS) as server, contextlib.ExitStack() as stack:
        server.fill()
        for _ in range(8):
            stack.enter_context(leave_unread(server, "/collections/c/points/1", api_key="reader")[0])
        assert b"too many open requests" in server.send("GET", "/collections/c", None, READER).body
        assert server.send("GET", "/collections/c", None, tenant("a")).result
        stack.close()
        wait_until(lambda: server.send("GET", "/collections/c", None, READER).status == 200)


def one_client_leaves_memory_for_the_bodies_and_responses_of_others(folder):
    limits = {"service__max_request_size_mb": 1, "service__max_buffered_mb": 2}
    with Server(folder, **KEYS, **limits) as server, contextlib.ExitStack() as stack:
        server.fill()
        text = {"payload": {"a": "b" * 700_000}, "points": [1]}
        wait_for_refusals([stack.enter_context(begin(server, "POST " + COUNT, READER, b" " * 700_000))
                           for _ in range(4)], 3)
        assert server.send("POST", "/collections/c/points/payload", text, tenant("a")).result
        with connect(server, NO_WINDOW) as connection, contextlib.closing(frames(connection)) as received:
            answers = (each for each in received if each[0] == HEADERS)
            for stream in (1, 3, 5):
                connection.sendall(
                    head(stream, "GET", "/collections/c/points/1", END_HEADERS | END_STREAM, api_key="reader"))
                next(answers)
            assert server.send("GET", "/collections/c/points/1", None, READER).status == 503
            assert server.send("GET", "/collections/c/points/1", None, tenant("a")).result


def one_huge_response_leaves_memory_for_others(folder):
    limits = {"service__max_request_size_mb": 1, "service__max_buffered_mb": 2}
    with Server(folder, **KEYS, **limits) as server:
        server.fill("c", 4)
        assert server.send("POST", "/collections/c/points/payload", {"payload": {"a": "b" * 700_000}, "filter": {}}).result

        def statuses():
            return [server.send("GET", "/collections/c/points/1", None, each).status for each in (READER, tenant("a"))]

        # A client with full access has no limit of its own, so its response counts completely.
        for key, expected in [("reader", [503, 200]), ("full", [503, 503])]:
            with connect(server, NO_WINDOW) as connection:
                connection.sendall(post(1, "/collections/c/points/scroll", b"{}", api_key=key))
                next(each for each in frames(connection) if each[0] == HEADERS)
                assert statuses() == expected
            wait_until(lambda: statuses() == [200, 200], 20)


def revoked_and_weaker_tokens_have_their_own_limits(folder):
    def while_exists(value):
        return tenant("a", value_exists={"collection": "c", "matches": [{"key": "n", "value": value}]})

    revoked, weaker = while_exists(0), tenant("a", access=[{"collection": "c", "access": "r"}])
    respelt = {"authorization": revoked["authorization"][:-1] + chr(ord(revoked["authorization"][-1]) + 1)}
    text = {"payload": {"a": "b" * 700_000}, "points": [1]}
    limits = {"service__max_request_size_mb": 1, "service__max_buffered_mb": 2}
    for hostile, valid in [([revoked, respelt], while_exists(2)), ([weaker, weaker], tenant("a"))]:
        with Server(tempfile.mkdtemp(dir=folder), **KEYS, **limits) as server, contextlib.ExitStack() as stack:
            server.fill()
            # Only their ends exceed the client's 1 MiB. Longer bodies could reach it together, and both be refused.
            wait_for_refusals([stack.enter_context(begin(server, "POST " + COUNT, each, b" " * 525_000))
                               for each in hostile], 1)
            assert server.send("POST", "/collections/c/points/payload", text, valid).result


def one_client_leaves_threads_for_the_streams_of_others(folder):
    path = "/collections/c/points/stream"
    with Server(folder, **KEYS) as server, contextlib.ExitStack() as stack:
        server.fill()
        # A new token with the same subject is the same client.
        wait_for_refusals([stack.enter_context(begin(server, "PUT " + path, tenant("a", nbf=i))) for i in range(32)], 28)
        assert server.send("PUT", path, b"", tenant("b")).result
        stack.close()
        wait_until(lambda: server.send("PUT", path, b"", tenant("a")).status == 200)


def one_client_leaves_threads_for_the_reads_of_others(folder):
    none = {"should": [{"key": "n", "range": {"lt": -i}} for i in range(100)]}
    slow = json.dumps({"searches": [{"filter": none}] * 100}).encode()
    with Server(folder, **KEYS, service__max_workers=2) as server:
        server.fill("c", 20_000)
        with connect(server) as connection:
            connection.sendall(b"".join(post(i, "/collections/c/points/query/batch", slow, api_key="reader")
                                        for i in (1, 3, 5)) + head(7, "GET", "/", END_HEADERS | END_STREAM))
            assert list(bodies(connection, 1)) == [7]
            assert server.send("POST", COUNT, {}, tenant("a")).result
            assert b"query/batch" not in server.send("GET", "/metrics").body
        with connect(server) as connection:
            connection.sendall(b"".join(post(i, COUNT, b"{}", api_key="reader") for i in range(1, 200, 2)))
            assert all(b"20000" in body for body in bodies(connection, 100).values())


def one_client_leaves_streams_of_changes_for_others(folder):
    with Server(folder, **KEYS) as server:
        create(server)
        streams = [Events(server, headers=READER) for _ in range(256)]
        assert all(each.next() == [] for each in streams)
        with contextlib.closing(server.client()) as client:
            client.request("GET", STREAM, headers=READER)
            assert client.getresponse().status == 503
        assert Events(server, headers=tenant("a")).next() == []


def setup_module():
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)

"""Tests HTTP/2 and the framing of gRPC with hostile clients."""

import contextlib
import gzip
import struct

from server_support import Server, read_to_end, wait_until

DATA, HEADERS, RESET, SETTINGS, PING, GOAWAY, CONTINUATION = 0, 1, 3, 4, 6, 7, 9
END_STREAM, ACKNOWLEDGE, END_HEADERS = 1, 1, 4
COUNT = "/collections/c/points/count"


def frame(kind, flags, stream, content=b""):
    return struct.pack(">I", len(content))[1:] + struct.pack(">BBI", kind, flags, stream) + content


def literal(name, value):
    """Encodes a header of less than 16 KiB without compression."""
    more = len(value) - 127
    size = [len(value)] if more < 0 else [127, 128 | more & 127, more >> 7]
    return bytes([0, len(name)]) + name.encode() + bytes(size) + value.encode()


def head(stream, method, path, flags=END_HEADERS, **headers):
    fields = {":method": method, ":scheme": "http", ":authority": "localhost", ":path": path, **headers}
    return frame(HEADERS, flags, stream, b"".join(literal(name.replace("_", "-"), value)
                                                  for name, value in fields.items()))


def post(stream, path, body, **headers):
    parts = [frame(DATA, 0, stream, body[at:at + 16384]) for at in range(0, len(body), 16384)]
    return head(stream, "POST", path, **headers) + b"".join(parts) + frame(DATA, END_STREAM, stream)


def connect(server, settings=b""):
    """Also acknowledges the server's settings. Otherwise a stream could have only 64 KiB in flight."""
    connection = server.connect()
    connection.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0, settings)
                       + frame(SETTINGS, ACKNOWLEDGE, 0))
    return connection


def frames(connection):
    """Yields kind, flags, stream and content of each frame."""
    with connection.makefile("rb") as file:
        while start := file.read(9):
            yield *struct.unpack(">BBI", start[3:]), file.read(int.from_bytes(start[:3], "big"))


def bodies(connection, count):
    """Returns the bodies of `count` responses, by stream."""
    found = {}
    for kind, flags, stream, content in frames(connection):
        if kind in (DATA, HEADERS):
            found[stream] = found.get(stream, b"") + (content if kind == DATA else b"")
            count -= flags & END_STREAM
        if count == 0:
            return found
    raise AssertionError("the connection has ended")


def flood(server, start, more):
    """Sends `more(i)` without reading. The server must close the connection."""
    with connect(server) as connection, contextlib.suppress(ConnectionError):
        connection.sendall(start)
        for batch in range(200):
            connection.sendall(b"".join(more(1000 * batch + i) for i in range(1000)))
        read_to_end(connection)
    server.check_health()


def requests_share_a_connection(folder):
    with Server(folder) as server, connect(server) as connection:
        server.fill()
        connection.sendall(head(1, "POST", COUNT) + b"".join(post(i, COUNT, b"{}") for i in range(3, 203, 2)))
        found = bodies(connection, 100)
        assert 1 not in found and all(b'"count":3' in body for body in found.values())


def rapid_resets_end_the_connection(folder):
    with Server(folder, service__http_keep_alive_timeout_sec=1) as server:
        server.fill()
        flood(server, b"", lambda i: post(2 * i + 1, COUNT, b"{}") + frame(RESET, 0, 2 * i + 1, bytes(4)))
        wait_until(lambda: server.send("POST", COUNT, {}).status == 200)
        assert server.metric("rest_responses_total") < 20_000


def endless_headers_end_the_connection(folder):
    with Server(folder, service__http_keep_alive_timeout_sec=1) as server:
        start = head(1, "GET", "/", flags=0)
        flood(server, start, lambda _: frame(CONTINUATION, 0, 1))
        flood(server, start, lambda _: frame(CONTINUATION, 0, 1, literal("a", "b" * 100)))
        # One entry in the table of HPACK, and then many references to it.
        bomb = b"\x40" + literal("a", "b" * 120)[1:] + b"\xbe" * 16_000
        flood(server, start + frame(CONTINUATION, END_HEADERS, 1, bomb), lambda _: b"")


def unread_answers_do_not_pile_up(folder):
    with Server(folder, service__http_client_request_timeout_sec=1,
                service__http_keep_alive_timeout_sec=1) as server:
        flood(server, b"", lambda _: frame(PING, 0, 0, bytes(8)))
        flood(server, b"", lambda _: frame(SETTINGS, 0, 0))
        flood(server, b"", lambda i: head(2 * i + 1, "GET", "/"))


def stalled_streams_end_the_connection(folder):
    with Server(folder, service__http_client_request_timeout_sec=1) as server:
        server.fill()
        no_window = struct.pack(">HI", 4, 0)
        for settings, request in [(b"", head(1, "POST", COUNT)), (no_window, post(1, COUNT, b"{}"))]:
            with connect(server, settings) as connection:
                connection.sendall(request)
                assert b"count" not in read_to_end(connection)


def unsent_responses_share_a_budget(folder):
    with Server(folder, service__max_request_size_mb=4, service__max_buffered_mb=16,
                service__http_client_request_timeout_sec=600) as server:
        server.fill()
        server.send("POST", "/collections/c/points/payload", {"payload": {"a": "b" * 1_000_000}, "filter": {}})
        with connect(server, struct.pack(">HI", 4, 0)) as connection:
            connection.sendall(b"".join(post(i, "/collections/c/points/scroll", b"{}") for i in range(1, 241, 2)))
            scrolls = 'rest_responses_total{method="POST",endpoint="/collections/{collection_name}/points/scroll"'
            wait_until(lambda: server.metric(scrolls) == 120)
            assert server.metric(scrolls + ',status="503"') > 100
            server.check_health()
        wait_until(lambda: server.send("POST", "/collections/c/points/scroll", {}).status == 200)


def strangers_cannot_use_up_that_budget(folder):
    with Server(folder, service__max_request_size_mb=1, service__max_buffered_mb=2) as server, \
            contextlib.ExitStack() as stack:
        server.fill()
        server.send("POST", "/collections/c/points/payload", {"payload": {"a": "b" * 100_000}, "filter": {}})
        for _ in range(5):
            stack.enter_context(connect(server, struct.pack(">HI", 4, 0))).sendall(
                b"".join(head(i, "GET", "/dashboard/style.css", END_HEADERS | END_STREAM) for i in range(1, 201, 2)))
        wait_until(lambda: server.metric('rest_responses_total{endpoint="other"') == 500)
        assert server.send("POST", "/collections/c/points/scroll", {}).status == 200


def a_shutdown_finishes_open_streams(folder):
    with Server(folder) as server, connect(server) as connection:
        server.fill()
        connection.sendall(head(1, "POST", COUNT) + frame(PING, 0, 0, bytes(8)))
        incoming = frames(connection)
        assert any(kind == PING for kind, *_ in incoming)
        server.process.terminate()
        assert any(kind == GOAWAY for kind, *_ in incoming)
        connection.sendall(frame(DATA, END_STREAM, 1, b"{}"))
        assert b'"count":3' in b"".join(content for *_, content in incoming)
        assert server.process.wait(60) == 0


def field(number, content):
    size, prefix = len(content), b""
    while size > 127:
        size, prefix = size >> 7, prefix + bytes([size & 127 | 128])
    return bytes([number << 3 | 2]) + prefix + bytes([size]) + content


def message(content, compressed=0):
    return struct.pack(">BI", compressed, len(content)) + content


def damaged_grpc_messages_are_refused(folder):
    name, nested = field(1, b"c"), b""
    for _ in range(2000):
        nested = field(2, field(4, nested))  # Filter.must, Condition.filter
    gzipped = {"grpc_encoding": "gzip"}
    with Server(folder) as server:
        server.fill()
        refused = 'grpc_responses_total{endpoint="/qdrant.Points/Count",status="3"}'
        for number, (body, headers) in enumerate([
                (b"", {}), (message(name)[:-1], {}), (message(name) * 2, {}), (b"\0\xff\xff\xff\xff", {}),
                (message(name[:-1]), {}), (message(b"\x08\x01"), {}), (message(field(1, b"\xff")), {}),
                (message(name + field(2, nested)), {}), (message(name + field(2, b"") * 2), {}),
                (message(name + field(2, field(2, field(15, b"")))), {}),
                (message(name + field(2, field(9, b""))), {}), (message(name, 1), {}), (message(name, 1), gzipped),
                (message(gzip.compress(bytes(40 << 20), 1), 1), gzipped),
                (message(gzip.compress(name + field(2, field(2, field(4, b"")) * 6_000_000), 1), 1), gzipped)]):
            with connect(server) as connection:
                connection.sendall(post(1, "/qdrant.Points/Count", body, content_type="application/grpc", **headers))
                assert bodies(connection, 1) == {1: b""}
            assert server.metric(refused) == number + 1, body[:40]
        with connect(server) as connection:
            connection.sendall(post(1, "/qdrant.Points/Count", message(gzip.compress(name), 1),
                                    content_type="application/grpc", **gzipped))
            assert field(1, b"\x08\x03") in bodies(connection, 1)[1]
        server.check_health()


def a_write_does_not_start_after_its_grpc_timeout(folder):
    with Server(folder) as server:
        server.fill(count=9)
        late = 'grpc_responses_total{endpoint="/qdrant.Points/Delete",status="4"}'
        # The server ignores the last four, because they are invalid.
        for point, timeout in enumerate(["1n", "0H", "9M", "99999999H", "0", "0x", "-1S", "000000000S"], 1):
            ids = field(1, field(1, bytes([1 << 3, point])))  # PointsSelector.points, PointsIdsList.ids, PointId.num
            with connect(server) as connection:
                connection.sendall(post(1, "/qdrant.Points/Delete", message(field(1, b"c") + field(3, ids)),
                                        content_type="application/grpc", grpc_timeout=timeout))
                bodies(connection, 1)
            assert (server.metric(late), server.count()) == (min(point, 2), 9 - max(point - 2, 0)), timeout

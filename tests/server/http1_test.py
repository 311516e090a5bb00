"""Tests HTTP/1.1, mostly with hostile clients."""

import contextlib
import gzip
import json
import re
import select
import zlib

from server_support import Server, read_to_end, wait_until

COUNT = b"POST /collections/c/points/count HTTP/1.1\r\n"
UPSERT = b"PUT /collections/c/points HTTP/1.1\r\n"
POINT = json.dumps({"points": [{"id": 9, "vector": [1, 1]}]}).encode()
CLOSE = b"connection: close\r\n"


def statuses(server, data):
    with server.connect() as connection:
        connection.sendall(data)
        return [int(code) for code in re.findall(rb"HTTP/1\.1 (\d+) ", read_to_end(connection))]


def with_body(start, body, headers=b""):
    return start + headers + b"content-length: %d\r\n\r\n" % len(body) + body


def a_connection_serves_many_requests(folder):
    with Server(folder) as server:
        server.fill()
        client = server.client()
        for method, path, status in [("GET", "/collections/c/points/2", 200), ("GET", "/nothing", 404),
                                     ("HEAD", "/healthz", 200), ("HEAD", "/collections", 404),
                                     ("GET", "/collections/d", 404), ("GET", "/", 200)]:
            client.request(method, path)
            response = client.getresponse()
            assert (response.status, response.will_close) == (status, False), path
            response.read()
        assert server.send("GET", "/collections").headers["content-type"] == "application/json"


def pipelined_requests_run_in_order(folder):
    with Server(folder) as server:
        server.fill()
        delete = with_body(b"POST /collections/c/points/delete HTTP/1.1\r\n", b'{"points": [9]}')
        count = with_body(COUNT, b"{}")
        with server.connect() as connection:
            connection.sendall((with_body(UPSERT, POINT) + count + delete + count) * 30 +
                               b"GET / HTTP/1.1\r\n\r\n" * 500 + b"GET / HTTP/1.0\r\n\r\n")
            output = read_to_end(connection)
        assert re.findall(rb'"count":(\d)', output) == [b"4", b"3"] * 30
        assert output.count(b"HTTP/1.1 200") == 621


def a_request_may_arrive_byte_by_byte_and_in_chunks(folder):
    with Server(folder) as server:
        server.fill()
        data = (COUNT + CLOSE + b"Transfer-Encoding: Chunked\r\n\r\n1;a=b\r\n{\r\n1\r\n}\r\n0\r\nx: y\r\n\r\n")
        with server.connect() as connection:
            for byte in data:
                connection.sendall(bytes([byte]))
                server.send("GET", "/")  # the server has read the byte
            assert b'"count":3' in read_to_end(connection)


def the_server_asks_only_for_bodies_that_it_wants(folder):
    with Server(folder, service__api_key="k") as server:
        server.fill()
        head = COUNT + CLOSE + b"expect: 100-continue\r\ncontent-length: 2\r\n"
        assert statuses(server, head + b"\r\n") == [401]
        with server.connect() as connection:
            connection.sendall(head + b"api-key: k\r\n\r\n")
            assert connection.recv(100) == b"HTTP/1.1 100 Continue\r\n\r\n"
            connection.sendall(b"{}")
            assert b'"count":3' in read_to_end(connection)


def ambiguous_and_damaged_requests_end_the_connection(folder):
    chunks = b"%x\r\n%s\r\n0\r\n\r\n" % (len(POINT), POINT)
    length = b"content-length: %d\r\n" % len(POINT)
    chunked = b"transfer-encoding: chunked\r\n"
    with Server(folder) as server:
        server.fill()
        for data in [UPSERT + length + chunked + b"\r\n" + chunks, UPSERT + chunked + length + b"\r\n" + chunks,
                     UPSERT + length + b"content-length: 0\r\n\r\n" + POINT,
                     UPSERT + b"transfer-encoding: gzip\r\n\r\n" + chunks,
                     UPSERT + b"transfer-encoding: chunked, identity\r\n\r\n" + chunks,
                     UPSERT + b"transfer-encoding:\r\n chunked\r\n\r\n" + chunks,
                     UPSERT + b"transfer-encoding : chunked\r\n\r\n" + chunks,
                     UPSERT.replace(b"1.1", b"1.0") + chunked + b"\r\n" + chunks,
                     UPSERT + b"content-length: -1\r\n\r\n", UPSERT + b"content-length: 99999999999999999999\r\n\r\n",
                     UPSERT + chunked + b"\r\nfffffffffffffffff\r\n", UPSERT + chunked + b"\r\n1\r\n{}\r\n",
                     UPSERT + b"a: b\nc: d\r\n\r\n", b"GET collections HTTP/1.1\r\n\r\n", b"\x16\x03\x01\x02\r\n\r\n"]:
            assert statuses(server, data + with_body(UPSERT, POINT)) == [400], data
        long = b"a" * 100_000
        for data in [b"GET /" + long, UPSERT + b"a: " + long, UPSERT + b"a: b\r\n" * 20_000,
                     UPSERT + chunked + b"\r\n1;" + long, UPSERT + chunked + b"\r\n0\r\na: " + long]:
            assert statuses(server, data) == [431], data[:80]
        assert server.count() == 3


def a_truncated_body_changes_nothing(folder):
    with Server(folder) as server:
        server.fill()
        with server.connect() as connection:
            connection.sendall(with_body(UPSERT, POINT + b" ")[:-1])
            wait_until(lambda: server.metric("grape_connections") >= 2)
        wait_until(lambda: 'status="499"' in server.send("GET", "/metrics").body.decode())
        assert server.send("PUT", "/collections/c/points", POINT[:-1]).status == 400
        assert server.count() == 3


def oversized_and_nested_bodies_are_refused(folder):
    with Server(folder) as server:
        server.fill()
        reply = server.send("PUT", "/collections/c/points", POINT + b" " * (33 << 20))
        assert reply.status == 400 and b"larger than allowed" in reply.body
        for nested in (b"[" * 1_000_000, b'{"filter":' + b'{"must":[' * 100_000):
            assert server.send("POST", "/collections/c/points/count", nested).status in (400, 422)
        for item, counts in [(b"0,", (4_000_000, 8_000_000)), (b"{},", (2_000_000, 10_000_000)),
                             (b'{"a":0},', (1_000_000, 4_000_000))]:  # below and above the limit
            for count in counts:
                assert server.send("PUT", "/collections/c/points", b"[" + item * count + b"0]").status == 400
        assert server.count() == 3
        server.check_health()


def compressed_bodies_are_limited(folder):
    with Server(folder) as server:
        server.fill()
        packer = zlib.compressobj(1, wbits=31)
        bomb = b"".join([*(packer.compress(bytes(1 << 20)) for _ in range(300)), packer.flush()])
        for body, encoding, status in [(bomb, "gzip", 400), (gzip.compress(POINT)[:-5], "gzip", 400),
                                       (POINT, "gzip", 400), (POINT, "br", 415),
                                       (gzip.compress(POINT), "gzip", 200), (zlib.compress(POINT), "deflate", 200)]:
            assert server.count() == 3 or status == 200
            assert server.send("PUT", "/collections/c/points", body, {"content-encoding": encoding}).status == status
        server.check_health()


def unfinished_bodies_share_a_budget(folder):
    with Server(folder, service__http_client_request_timeout_sec=600) as server, contextlib.ExitStack() as stack:
        server.fill()
        connections = [stack.enter_context(server.connect()) for _ in range(16)]
        for connection in connections:
            with contextlib.suppress(ConnectionError):
                connection.sendall(with_body(UPSERT, b" " * (25 << 20))[:-1])
        assert connections[-1].recv(12) == b"HTTP/1.1 503"
        server.check_health()
        stack.close()
        wait_until(lambda: server.send("PUT", "/collections/c/points", POINT + b" " * (25 << 20)).status == 200)


def slow_clients_are_disconnected(folder):
    with Server(folder, service__http_client_request_timeout_sec=1,
                service__http_keep_alive_timeout_sec=1) as server:
        server.fill()
        for start, more in [(b"", b""), (b"GET / HTTP/1.1\r\n\r\n", b""), (COUNT + b"a: ", b"b"),
                            (COUNT + b"content-length: 100000\r\n\r\n", b" ")]:
            with server.connect() as connection, contextlib.suppress(ConnectionError):
                connection.sendall(start)

                def has_ended():
                    connection.sendall(more)
                    return select.select([connection], [], [], 0.05)[0] and not connection.recv(1000)
                wait_until(has_ended, 20)


def clients_that_do_not_read_are_disconnected(folder):
    with Server(folder, service__http_client_request_timeout_sec=1) as server, contextlib.ExitStack() as stack:
        server.fill()
        server.send("POST", "/collections/c/points/payload", {"payload": {"a": "b" * 1_000_000}, "filter": {}})
        for _ in range(5):
            stack.enter_context(server.connect()).sendall(
                with_body(b"POST /collections/c/points/scroll HTTP/1.1\r\n", b"{}") * 200)
        wait_until(lambda: server.metric("grape_connections") == 1)
        server.check_health()


def large_responses_are_compressed_on_request(folder):
    def scroll(server, limit, accepted):
        return server.send("POST", "/collections/c/points/scroll", {"limit": limit}, {"accept-encoding": accepted})

    with Server(folder) as server:
        server.fill("c", 5000)
        plain = scroll(server, 5000, "identity")
        for accepted in ("gzip", "br, GZIP;q=0.5", "*", "deflate , gzip"):
            packed = scroll(server, 5000, accepted)
            assert (packed.headers["content-encoding"], packed.headers["vary"]) == ("gzip", "accept-encoding")
            assert len(packed.body) < len(plain.body) / 3
            assert packed._replace(body=gzip.decompress(packed.body)).result == plain.result
        for limit, accepted in [(5, "gzip"), (5000, "br"), (5000, "gzip;q=0.0, *"), (5000, "*;q=0"), (5000, "")]:
            assert len(scroll(server, limit, accepted).result["points"]) == limit
    with Server(folder, service__enable_compression=False) as server:
        assert scroll(server, 5000, "gzip").result == plain.result


def tokens_of_headers_have_any_case_and_http_1_0_gets_no_chunks(folder):
    with Server(folder) as server:
        server.fill()
        assert server.send("PUT", "/collections/c/points", gzip.compress(POINT), {"content-encoding": "GZIP"}).result
        with server.connect() as connection:
            connection.sendall(COUNT + b"expect: 100-Continue\r\ncontent-length: 2\r\n\r\n")
            assert connection.recv(12) == b"HTTP/1.1 100"
        assert server.send("PATCH", "/collections/c", {"change_feed_commits": 10}).result
        with server.connect() as connection:
            connection.sendall(b"GET /collections/c/changes/stream HTTP/1.0\r\n\r\n")
            received = connection.recv(1 << 16)
            assert server.send("DELETE", "/collections/c").result
            head, _, body = (received + read_to_end(connection)).partition(b"\r\n\r\n")
        assert head.startswith(b"HTTP/1.1 200") and b"chunked" not in head and b"\r" not in body and b"event: end" in body


def connections_are_limited(folder):
    with Server(folder, service__max_connections=4) as server:
        with contextlib.ExitStack() as stack:
            connections = [stack.enter_context(server.connect()) for _ in range(4)]
            for connection in connections:
                connection.sendall(b"GET /collections HTTP/1.1\r\n\r\n")
                assert connection.recv(12) == b"HTTP/1.1 200"
            assert read_to_end(stack.enter_context(server.connect())) == b""
            connections[0].sendall(b"GET / HTTP/1.0\r\n\r\n")
            assert b"HTTP/1.1 200 " in read_to_end(connections[0])

        def answers():
            with contextlib.suppress(OSError):
                return server.send("GET", "/").status == 200
        wait_until(answers)

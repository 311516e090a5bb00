"""Helpers of the tests of handles with a URL: their messages, written from docs/formats/url_calls.md, and a relay."""

import collections
import http.client
import http.server
import itertools
import json
import struct
import threading

OK, INVALID, UNSUPPORTED, LIMIT, READONLY, RETRY, KEY = 0, -1, -4, -5, -13, -18, -20
SEARCH, REQUEST, REST, BACK_UP = 5, 9, 10, 11  # kinds of calls
Outcome = collections.namedtuple("Outcome", "http_status status message may_repeat has_transactions results")
_calls = itertools.count(1)


def numbers(*values):
    return struct.pack(f"<{len(values)}Q", *values)


def padded(data):
    return data + bytes(-len(data) % 8)


def string(data):
    return numbers(len(data)) + padded(data)


def text(value):
    return numbers(0) if value is None else string(value.encode() + b"\0")


def message(kind, arguments=b"", client=7, call=None, flags=0):
    content = numbers(client, call or next(_calls), flags, 1, 0) + arguments
    return struct.pack("<QII", len(content), kind, 0) + content


def request_arguments(request):
    """JSON with a reply, without blobs and vectors of texts."""
    return numbers(1) + string(json.dumps(request).encode()) + numbers(1, 0, 0)


def rest_arguments(method, path, body=b""):
    return text(method) + text(path) + text("") + string(body) + numbers(0)


def post(server, name, body, headers=None):
    reply = server.send("POST", f"/grape/v1/{name}", body, headers)
    size, kind, status, length = struct.unpack_from("<QI4xi28xQ", reply.body)
    assert (size, kind) == (len(reply.body) - 16, 0x20001), reply
    end = 56 + length + -length % 8
    return Outcome(reply.status, status, reply.body[56:56 + length].decode(),
                   *struct.unpack_from("<QQ", reply.body, end), reply.body[end + 16:])


def call(server, request, headers=None, name=None, **envelope):
    """Sends a request, whose first member must be the operation."""
    return post(server, name or next(iter(request)), message(REQUEST, request_arguments(request), **envelope), headers)


def result(outcome):
    assert outcome.status == OK, outcome
    return json.loads(outcome.results[16:].rstrip(b"\0"))["result"]


class Relay(http.server.ThreadingHTTPServer):
    """Answers each POST with `answer(path, body, forward)`, which returns a status and a body, or None to hang up.

    `forward(server)` passes the request on, and returns the status and the body."""

    daemon_threads, request_queue_size = True, 128

    def __init__(self, answer):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.answer, self.connections = answer, 0
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=[0.02], daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class _Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm, wbufsize = "HTTP/1.1", True, -1

    def handle(self):
        self.server.connections += 1
        self.clients = {}
        try:
            super().handle()
        except ConnectionError:
            pass
        finally:
            for each in self.clients.values():
                each.close()

    def do_POST(self):
        body = self.rfile.read(int(self.headers["content-length"]))

        def forward(server):
            if server not in self.clients:
                self.clients[server] = http.client.HTTPConnection(server.host, server.port, timeout=120)
            self.clients[server].request("POST", self.path, body, dict(self.headers))
            response = self.clients[server].getresponse()
            return response.status, response.read()

        reply = self.server.answer(self.path, body, forward)
        self.close_connection = reply is None
        if reply is not None:
            self.send_response_only(reply[0])
            self.send_header("content-length", str(len(reply[1])))
            self.end_headers()
            self.wfile.write(reply[1])

"""Shared helpers of the archive's tests: the command, a proxy that can fail, and a static web server."""

import collections
import contextlib
import functools
import http.client
import http.server
import json
import os
import re
import socket
import subprocess
import threading
import uuid
from pathlib import Path

import buckets
import numpy
from programs import built

Request = collections.namedtuple("Request", "method path headers body")
Reply = collections.namedtuple("Reply", "status headers body")


def grape(*words, code=0, **variables):
    """Returns the output of the command, or its errors if `code` is not 0."""
    done = subprocess.run([built("GRAPE_PROGRAM"), *map(str, words)], capture_output=True, text=True,
                          env=os.environ | variables, check=False)
    assert done.returncode == code, done
    return done.stdout if code == 0 else done.stdout + done.stderr


def spans(address):
    return json.loads(grape("archive", "list", address, "--json"))["spans"]


def commit_of(db):
    return db.health()["archive"]["commit"]


def content(db, name="c"):
    """Returns all points of a collection by their ids."""
    return {point.id: (numpy.asarray(point.vector).tobytes(), point.payload)
            for point in db.collection(name).scroll(vectors=True)}


def vectors(count, dim=8, seed=0):
    return numpy.random.default_rng(seed).standard_normal((count, dim), numpy.float32)


def add(db, first, count, dim=8, name="c"):
    points = db.create_collection(name, dim, "euclid", if_not_exists=True)
    ids = range(first, first + count)
    points.upsert(ids, vectors(count, dim, first), [{"n": i, "text": f"passage number {i}"} for i in ids])
    return points


def files_in(folder):
    return sorted(path for path in Path(folder).rglob("*") if path.is_file())


def bytes_in(folder):
    total = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with contextlib.suppress(FileNotFoundError):
                total += os.path.getsize(os.path.join(parent, name))
    return total


def refusal(status, code):
    return Reply(status, [], f"<Error><Code>{code}</Code><Message>planted</Message></Error>".encode())


class Listener(http.server.ThreadingHTTPServer):
    """Passes each request to answer(). If that returns None, the connection is closed."""

    request_queue_size = 512

    class Handler(http.server.BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def handle(self):
            self.server.clients.add(self)
            with contextlib.suppress(OSError, http.client.HTTPException):
                super().handle()
            self.server.clients.remove(self)

        def respond(self):
            size = int(self.headers.get("content-length", 0))
            request = Request(self.command, self.path, self.headers, self.rfile.read(size))
            self.server.requests.append(request._replace(body=len(request.body)))
            reply = self.server.answer(request) if len(request.body) == size else None
            if reply is None:
                self.close_connection = True
                self.connection.shutdown(socket.SHUT_RDWR)
                return
            self.send_response_only(reply.status)
            for name, value in reply.headers:
                if name.lower() not in ("content-length", "transfer-encoding", "connection"):
                    self.send_header(name, value)
            self.send_header("content-length", str(len(reply.body)))
            self.end_headers()
            self.wfile.write(reply.body)
            self.server.sent_bytes += len(reply.body)

        do_GET = do_PUT = do_POST = do_DELETE = respond

        def log_message(self, *_):
            pass

    def __init__(self, answer):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.answer, self.requests, self.sent_bytes, self.clients = answer, [], 0, set()
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.answer = lambda request: None
        self.server_close()


class Proxy(Listener):
    """Stands before a store. A test replaces `answer` by a function that may call forward()."""

    def __init__(self, port):
        super().__init__(self.forward)
        self.port, self.address = port, f"s3://{buckets.BUCKET}/{uuid.uuid4().hex}"

    def forward(self, request):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)) as client:
            headers = {name: value for name, value in request.headers.items() if name.lower() != "expect"}
            client.request(request.method, request.path, request.body, headers)
            response = client.getresponse()
            return Reply(response.status, response.getheaders(), response.read())


def static_file(folder, has_ranges, request):
    path = Path(folder, request.path.lstrip("/"))
    if not path.is_file():
        return Reply(404, [], b"<html>not found</html>")
    wanted = re.fullmatch(r"bytes=(\d+)-(\d+)", request.headers.get("range", ""))
    if not wanted or not has_ranges:
        return Reply(200, [], path.read_bytes())
    with path.open("rb") as file:
        first = file.seek(int(wanted[1]))
        part = file.read(int(wanted[2]) - first + 1)
    return Reply(206, [("content-range", f"bytes {first}-{first + len(part) - 1}/{path.stat().st_size}")], part)


def web_server(folder, has_ranges=True):
    server = Listener(functools.partial(static_file, folder, has_ranges))
    server.address = "archive+" + server.url
    return server

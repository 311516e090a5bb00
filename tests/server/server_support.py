"""Shared helpers of the server's tests: starting the server that GRAPE_SERVER names, and sending requests."""

import collections
import contextlib
import http.client
import inspect
import json
import os
import signal
import socket
import subprocess
import sys
import time

sys.path.append(os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "support"))
from programs import built  # noqa: E402

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
# Sanitizers need much memory of their own.
HAS_SANITIZER = "ASAN_OPTIONS" in os.environ


class Reply(collections.namedtuple("Reply", "status headers body")):
    @property
    def result(self):
        assert self.status == 200, self
        return json.loads(self.body)["result"]


def program():
    return built("GRAPE_SERVER")


def wait_until(condition, seconds=120):
    """Returns the first true result of `condition`."""
    end, pause = time.monotonic() + seconds, 0.005
    while not (result := condition()):
        assert time.monotonic() < end, f"timeout while waiting in {inspect.stack()[1].function}"
        time.sleep(pause)
        pause = min(pause * 1.1, 0.05)  # most conditions send requests, which take CPU time from other tests
    return result


class Server:
    """A running server with a database in `folder`. A setting `a__b=1` stands for `--set a.b=1`.

    At the end of a `with` block, it must still be running, and must stop cleanly."""

    def __init__(self, folder, *options, command=None, context=None, host="127.0.0.1", **settings):
        self.folder, self.context, self.host = folder, context, host
        self.headers = {"api-key": settings["service__api_key"]} if "service__api_key" in settings else {}
        self.log_path = os.path.join(folder, "log")
        words = [*(command or [program()]), os.path.join(folder, "db"), "--host", host, "--port", "0",
                 "--grpc-port", "0", "--set", "logger.format=json", *options]
        for name, value in settings.items():
            words += ["--set", f"{name.replace('__', '.')}={value}"]
        with open(self.log_path, "wb") as log:
            self.process = subprocess.Popen(words, stderr=log, cwd=folder)
        started = wait_until(lambda: self.events("listening") or self.process.poll() is not None)
        assert started is not True, self.log()
        self.port, self.grpc_port = (int(started[0][api].rpartition(":")[2]) for api in ("rest", "grpc"))

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        if failure:
            self.process.kill()
            self.process.wait()
            print(self.log()[-6000:])
        elif self.process.returncode is None:
            self.stop()

    def stop(self):
        self.process.send_signal(signal.SIGTERM)
        assert self.process.wait(120) == 0, self.log()[-6000:]

    def log(self):
        with open(self.log_path, encoding="utf-8", errors="replace") as file:
            return file.read()

    def events(self, name):
        lines = [json.loads(line) for line in self.log().splitlines(True) if line[0] + line[-1] == "{\n"]
        return [line for line in lines if line["event"] == name]

    def connect(self):
        return socket.create_connection((self.host, self.port), timeout=60)

    def client(self):
        if self.context:
            return http.client.HTTPSConnection("localhost", self.port, timeout=120, context=self.context)
        return http.client.HTTPConnection(self.host, self.port, timeout=120)

    def send(self, method, path, body=None, headers=None):
        """Sends a request on a new connection. Without `headers`, it has the key of the server."""
        with contextlib.closing(self.client()) as client:
            data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
            client.request(method, path, data, self.headers if headers is None else headers)
            response = client.getresponse()
            return Reply(response.status, response.headers, response.read())

    def fill(self, name="c", count=3):
        """Creates a collection whose points have the ids from 1 to `count`."""
        assert self.send("PUT", f"/collections/{name}", {"vectors": {"size": 2, "distance": "Dot"}}).result
        points = [{"id": i, "vector": [i, 1], "payload": {"n": i}} for i in range(1, count + 1)]
        assert self.send("PUT", f"/collections/{name}/points", {"points": points}).result

    def count(self, name="c"):
        return self.send("POST", f"/collections/{name}/points/count", {}).result["count"]

    def metric(self, name):
        lines = self.send("GET", "/metrics").body.decode().splitlines()
        return sum(float(line.rpartition(" ")[2]) for line in lines if line.startswith(name))

    def check_health(self):
        """Checks that the server answers, and has never used more than 256 MiB."""
        assert self.send("GET", "/collections").status == 200
        with open(f"/proc/{self.process.pid}/status", encoding="ascii") as file:
            peak_kib = next(int(line.split()[1]) for line in file if line.startswith("VmHWM"))
        print(f"peak memory: {peak_kib >> 10} MiB")
        assert HAS_SANITIZER or peak_kib < 256 << 10


def read_to_end(connection):
    """Returns all bytes until the server closes or resets the connection."""
    parts = []
    with contextlib.suppress(ConnectionResetError):
        while part := connection.recv(1 << 20):
            parts.append(part)
    return b"".join(parts)

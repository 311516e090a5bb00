"""Tests servers and nodes that run inside a program, through grape/server.h."""

import contextlib
import ctypes
import os
import pathlib
import resource
import signal
import socket
import subprocess
import sys

import grapedb
import pytest
from programs import built
from server_support import wait_until

TEXTS = ctypes.POINTER(ctypes.c_char_p)
LOG = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_int32, ctypes.c_char_p)
ASK = ctypes.CFUNCTYPE(ctypes.c_int32, ctypes.c_void_p)
FAILURE = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_char_p)


class Options(ctypes.Structure):
    _fields_ = [("struct_size", ctypes.c_uint32), ("flags", ctypes.c_uint32), ("settings", TEXTS),
                ("environment", TEXTS), ("config_path", ctypes.c_char_p), ("log", LOG), ("is_stopping", ASK),
                ("on_failure", FAILURE), ("ctx", ctypes.c_void_p)]


class Inside(contextlib.AbstractContextManager):
    def __init__(self, *settings, is_stopping=False):
        self.native, self.handle = ctypes.CDLL(built("GRAPE_SERVER_LIB")), ctypes.c_void_p()
        self.lines, self.failures = [], []
        texts = [each.encode() for each in ("service.http_port=0", "service.grpc_port=0", *settings)]
        self.options = Options(ctypes.sizeof(Options), 0, (ctypes.c_char_p * (len(texts) + 1))(*texts), None, None,
                               LOG(lambda _, __, line: self.lines.append(line.decode())), ASK(lambda _: is_stopping),
                               FAILURE(lambda _, message: self.failures.append(message.decode())))
        self.created = self.native.grape_server_create(ctypes.byref(self.options), ctypes.byref(self.handle))

    def __exit__(self, *_):
        self.call("free")

    def call(self, name):
        return getattr(self.native, "grape_server_" + name)(self.handle)

    def text(self, name):
        getattr(self.native, "grape_server_" + name).restype = ctypes.c_char_p
        return self.call(name).decode()


def node_settings(directory):
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    return [f"storage.storage_path={directory}/node", "cluster.token=a secret only for tests",
            f"cluster.p2p.port={port}", "cluster.p2p.host=127.0.0.1", f"cluster.bootstrap=127.0.0.1:{port}"]


def process_state():
    status = pathlib.Path("/proc/self/status").read_text().splitlines()
    # glibc catches the signal 33 once there are threads.
    masks = [int(line.split()[1], 16) & ~(1 << 32) for line in status if line[:6] in ("SigBlk", "SigIgn", "SigCgt")]
    return masks, resource.getrlimit(resource.RLIMIT_NOFILE), len(os.listdir("/proc/self/task"))


def two_servers_run_restart_and_leave_the_process_as_it_was(folder):
    resource.setrlimit(resource.RLIMIT_NOFILE, (1000, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    before = process_state()
    with Inside(f"storage.storage_path={folder}/db") as single, Inside(*node_settings(folder)) as node:
        for count in (1, 2):
            for each in (single, node):
                assert (each.created, each.text("url"), each.call("start")) == (0, "", 0), each.text("error")
                assert each.call("start") == -10 and each.call("reload") == 0
                with grapedb.open(each.text("url")) as db:
                    points = db.create_collection("c", 2, if_not_exists=True)
                    points.upsert([count], [[1, 0]])
                    assert points.count() == count
            assert single.call("stop") == node.call("stop") == node.call("stop") == 0
        assert sum(" info listening " in line for line in single.lines) == 2 and "\n" not in "".join(node.lines)
    wait_until(lambda: process_state() == before)


def mistakes_have_messages(folder):
    for settings, words in [([], "directory"), (["nonsense"], "KEY=VALUE"), (["service.http_port=x"], "http_port")]:
        with Inside(*settings) as wrong:
            assert wrong.created == -1 and words in wrong.text("error") and wrong.call("start") == -1
    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        with Inside(f"storage.storage_path={folder}/db", f"service.http_port={port}", "service.api_key=hidden") as late:
            assert late.call("start") < 0 and str(port) in late.text("error") and late.call("reload") == -11
            assert f"http_port: {port}" in late.text("settings") and "hidden" not in late.text("settings")
    *settings, founders = node_settings(folder)
    with socket.socket() as absent:
        absent.bind(("127.0.0.1", 0))
        with Inside(*settings, f"{founders},127.0.0.1:{absent.getsockname()[1]}", is_stopping=True) as lonely:
            assert lonely.call("start") < 0 and lonely.text("error")


def fail_a_node(directory):
    """Runs in a process of its own, because the limit of the size of files affects all threads."""
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    with Inside(*node_settings(directory)) as node:
        assert node.call("start") == 0
        with grapedb.open(node.text("url") + "?retry_ms=0") as db:
            points = db.create_collection("c", 2)
            points.upsert([1], [[1, 0]])
            resource.setrlimit(resource.RLIMIT_FSIZE, (1, resource.RLIM_INFINITY))
            with pytest.raises(grapedb.UnknownOutcomeError):
                points.upsert([2], [[1, 0]])
            resource.setrlimit(resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY, resource.RLIM_INFINITY))
            assert len(node.failures) == 1 and "too large" in node.failures[0]
            with pytest.raises(grapedb.BusyError):
                points.count()
        node.call("stop")
        assert node.call("start") == 0, node.text("error")
        with grapedb.open(node.text("url")) as db:
            assert db.collection("c").get(1).id == 1


def a_node_that_cannot_write_stops_without_ending_its_program(folder):
    done = subprocess.run([sys.executable, "-B", "-c", f"import inside_test; inside_test.fail_a_node({folder!r})"],
                          env={**os.environ, "PYTHONPATH": os.pathsep.join(map(os.path.abspath, sys.path))},
                          capture_output=True, text=True, check=False)
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def only_the_functions_of_the_header_are_exported(folder):
    symbols = subprocess.run(["nm", "-D", "--defined-only", built("GRAPE_SERVER_LIB")], capture_output=True, text=True,
                             check=True, cwd=folder).stdout.split()[2::3]
    assert len(symbols) == 9 and all(each.lower().startswith("grape_server_") for each in symbols), symbols

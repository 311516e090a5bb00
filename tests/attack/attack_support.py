"""Shared helpers of the attacks: the C ABI, forked child processes, and random rounds.

GRAPE_LIB is the path of libgrape.so. Databases are created in temporary folders (TMPDIR).
"""

import argparse
import contextlib
import ctypes as c
import json
import os
import random
import select
import shutil
import signal
import sys
import tempfile
import time
import traceback

sys.path.append(os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "support"))
from programs import built  # noqa: E402

STATUS_NAMES = {
    0: "OK", -1: "INVALID", -2: "NOT_FOUND", -3: "EXISTS", -4: "UNSUPPORTED", -5: "LIMIT",
    -6: "CONFLICT", -7: "IO", -8: "CORRUPT", -9: "NOMEM", -10: "BUSY", -11: "CLOSED",
    -12: "FORKED", -13: "READONLY", -14: "FULL", -15: "UNKNOWN_OUTCOME", -16: "CANCELLED",
    -17: "INTERNAL", -18: "RETRY", -19: "CROSS_SHARD", -20: "KEY"}
IN_MEMORY, NO_BACKGROUND, SHARED = 2, 4, 16
DURABILITY_FULL, DURABILITY_GROUP, DURABILITY_NONE = 1, 2, 3
JSON = 1
F32, U64 = 1, 4
API_VERSION = 1  # 0.1, as major << 16 | minor
MULTI = {"multivector_config": {"comparator": "max_sim"}}


class Error(c.Structure):
    _fields_ = [("status", c.c_int32), ("detail", c.c_int32), ("message", c.c_char * 248)]


class Buffer(c.Structure):
    _fields_ = [("data", c.c_void_p), ("size", c.c_size_t), ("owner", c.c_void_p)]

    def take(self):
        """Returns the bytes and releases the buffer."""
        data = c.string_at(self.data, self.size)
        lib.grape_buffer_release(c.byref(self))
        return data


class Options(c.Structure):
    _fields_ = [("struct_size", c.c_uint32), ("api_version", c.c_uint32), ("flags", c.c_uint64),
                ("durability", c.c_int32), ("group_delay_ms", c.c_uint32), ("log", c.c_void_p),
                ("log_ctx", c.c_void_p), ("log_ctx_free", c.c_void_p),
                ("submit_threads_max", c.c_uint32), ("submit_waiting_max", c.c_uint32),
                ("memory_bytes_max", c.c_uint64), ("close_timeout_ms", c.c_uint64), ("key", c.c_char_p)]


class BackupOptions(c.Structure):
    _fields_ = [("struct_size", c.c_uint32), ("flags", c.c_uint32), ("collection", c.c_char_p),
                ("progress", c.c_void_p), ("progress_ctx", c.c_void_p), ("key", c.c_char_p)]


class Blob(c.Structure):
    _fields_ = [("data", c.c_void_p), ("rows", c.c_uint64), ("stride_bytes", c.c_uint64),
                ("type", c.c_uint32), ("dim", c.c_uint32)]


def load_library():
    library = c.CDLL(built("GRAPE_LIB"))
    pointer, size, text, u32 = c.c_void_p, c.c_size_t, c.c_char_p, c.c_uint32
    library.grape_open.argtypes = [text, pointer, pointer, pointer]
    library.grape_close.argtypes = [pointer, pointer]
    library.grape_flush.argtypes = [pointer, pointer]
    library.grape_request.argtypes = [pointer, u32, pointer, size, pointer, size, pointer, pointer]
    library.grape_buffer_release.argtypes = [pointer]
    library.grape_buffer_release.restype = None
    library.grape_create_collection.argtypes = [pointer, text, u32, c.c_int32, u32, pointer]
    library.grape_upsert.argtypes = [pointer, text, pointer, pointer, size, u32, pointer, pointer]
    library.grape_search.argtypes = [pointer, text, pointer, u32, size, text, pointer, pointer,
                                     pointer, pointer, pointer]
    library.grape_delete.argtypes = [pointer, text, pointer, size, pointer]
    library.grape_backup.argtypes = [pointer, text, pointer, pointer]
    library.grape_rest.argtypes = [pointer, text, text, text, text, size, pointer, pointer, pointer]
    return library


lib = load_library()


class Refused(Exception):
    """A call that returned an error."""

    def __init__(self, status, message):
        self.name = STATUS_NAMES.get(status, str(status))
        self.message = message
        super().__init__(f"{self.name}: {message}")


class Database:
    """An open database."""

    def __init__(self, path, flags=0, durability=DURABILITY_NONE, **more):
        self.handle = c.c_void_p()
        options = Options(c.sizeof(Options), API_VERSION, flags, durability, **more)
        error = Error()
        name = None if path is None else os.fsencode(path)
        self.check(lib.grape_open(name, c.byref(options), c.byref(self.handle), c.byref(error)),
                   error)

    @staticmethod
    def check(status, error):
        if status != 0:
            raise Refused(status, error.message.decode("utf-8", "replace"))

    def raw(self, request, blobs=()):
        """Runs a JSON request and returns the bytes of the reply."""
        reply, error = Buffer(), Error()
        array = (Blob * max(len(blobs), 1))(*blobs)
        status = lib.grape_request(self.handle, JSON, request, len(request), array, len(blobs),
                                   c.byref(reply), c.byref(error))
        self.check(status, error)
        return reply.take()

    def rest(self, method, path, query=None, body=b""):
        """Calls grape_rest() with bytes. Returns the HTTP status and the body."""
        status, reply, error = c.c_int32(), Buffer(), Error()
        self.check(lib.grape_rest(self.handle, method, path, query, body, len(body),
                                  c.byref(status), c.byref(reply), c.byref(error)), error)
        return status.value, reply.take()

    def backup(self, path, key=None):
        options, error = BackupOptions(c.sizeof(BackupOptions), key=key), Error()
        self.check(lib.grape_backup(self.handle, os.fsencode(path), c.byref(options), c.byref(error)), error)

    def health(self):
        report, error = Buffer(), Error()
        self.check(lib.grape_health(self.handle, None, c.byref(report), c.byref(error)), error)
        return json.loads(report.take())

    def ask(self, operation, body=None, **envelope):
        """Runs a request and returns its result: ask("count_points", {...})."""
        request = json.dumps({operation: body or {}, **envelope}).encode()
        return json.loads(self.raw(request))["result"]

    def create(self, name, dim, distance="Euclid", **vector):
        self.ask("create_collection", {"collection_name": name, "vectors": {
            "size": dim, "distance": distance, **vector}})

    def upsert(self, name, points):
        """Inserts points, given as (id, vector, payload)."""
        self.ask("upsert_points", {"collection_name": name, "points": [
            {"id": key, "vector": vector, "payload": payload} for key, vector, payload in points]})

    def search(self, name, query, limit=10, **more):
        return self.ask("query_points", {"collection_name": name, "query": query, "limit": limit,
                                         **more})["points"]

    def count(self, name):
        return self.ask("count_points", {"collection_name": name})["count"]

    def close(self):
        error = Error()
        self.check(lib.grape_close(self.handle, c.byref(error)), error)


def salvage(path, new_path, key=None):
    report, error = Buffer(), Error()
    Database.check(lib.grape_salvage(os.fsencode(path), new_path and os.fsencode(new_path), key,
                                     c.byref(report), c.byref(error)), error)
    return json.loads(report.take())


def change_key(path, key, new_key):
    error = Error()
    Database.check(lib.grape_change_key(os.fsencode(path), key, new_key, c.byref(error)), error)


def checksum(data, seed):
    xxhash = c.CDLL("libxxhash.so.0").XXH3_64bits_withSeed
    xxhash.restype, xxhash.argtypes = c.c_uint64, [c.c_char_p, c.c_size_t, c.c_uint64]
    return xxhash(bytes(data), len(data), seed)


def status_of(call):
    """Returns the name of the status of `call`, which returns a status or raises Refused."""
    try:
        answer = call()
    except Refused as refused:
        return refused.name
    return STATUS_NAMES.get(answer, str(answer)) if type(answer) is int else "OK"  # not a bool


def expect(what, allowed, call):
    """Checks that the status of `call` is one of the names in the string `allowed`."""
    got = status_of(call)
    assert got in allowed.split(), f"{what}: {got}, expected {allowed}"


def run_child(work, pipe):
    try:
        answer = ["ok", work()]
    except Refused as refused:
        answer = ["refused", refused.name, refused.message]
    except BaseException:  # pylint: disable=broad-except
        answer = ["error", traceback.format_exc()]
    with os.fdopen(pipe, "wb") as file:
        file.write(json.dumps(answer).encode())


def read_until(pipe, end):
    """Returns all bytes of a pipe, or None if it was still open at the time `end`."""
    data = b""
    while select.select([pipe], [], [], max(0, end - time.monotonic()))[0]:
        piece = os.read(pipe, 1 << 20)
        if not piece:
            return data
        data += piece
    return None


def in_child(work, seconds=60):
    """Runs work() in a forked process.

    Returns ["ok", result], ["refused", status, message], ["error", traceback] or ["died", reason].
    """
    reader, writer = os.pipe()
    sys.stdout.flush()
    pid = os.fork()
    if pid == 0:
        os.close(reader)
        try:
            run_child(work, writer)
        finally:
            os._exit(0)
    os.close(writer)
    data = read_until(reader, time.monotonic() + seconds)
    os.close(reader)
    if data is None:
        os.kill(pid, signal.SIGKILL)
    _, state = os.waitpid(pid, 0)
    if data is None:
        return ["died", f"no answer within {seconds} s"]
    if os.WIFSIGNALED(state):
        return ["died", signal.Signals(os.WTERMSIG(state)).name]
    return json.loads(data)


@contextlib.contextmanager
def temporary_folder():
    folder = tempfile.mkdtemp(prefix="grape-attack-")
    try:
        yield folder
    finally:
        shutil.rmtree(folder, ignore_errors=True)


def files_below(folder):
    """Returns the paths of all files below `folder`, sorted."""
    return sorted(os.path.join(base, name) for base, _, names in os.walk(folder) for name in names)


def parse_options(description, **defaults):
    """Parses --seed and an option for each default. Prints the seed."""
    parser = argparse.ArgumentParser(description=description.split("\n\n", maxsplit=1)[0])
    parser.add_argument("--seed", type=int, default=random.randrange(1 << 31))
    for name, value in defaults.items():
        parser.add_argument("--" + name.replace("_", "-"), type=type(value), default=value)
    options = parser.parse_args()
    print("seed", options.seed, flush=True)
    return options


def finish(passed, failed):
    """Prints the result for the test runner and ends the program."""
    print(f"{passed} passed, {failed} failed, 0 skipped")
    sys.exit(1 if failed or not passed else 0)


def run_rounds(options, work):
    """Runs work(folder, seed) with consecutive seeds, each in a child process. It must return None."""
    failed = 0
    for seed in range(options.seed, options.seed + options.rounds):
        with temporary_folder() as folder:
            answer = in_child(lambda: work(folder, seed), 300)  # pylint: disable=cell-var-from-loop
        if answer != ["ok", None]:
            failed += 1
            print(f"FAILED seed {seed}:", *answer[1:], flush=True)
    finish(options.rounds - failed, failed)

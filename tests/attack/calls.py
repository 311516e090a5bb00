"""Misuses the functions of the C ABI: invalid handles, structs of any size, huge counts, forks.

The tests in tests/capi/ cover single invalid arguments.
"""

import ctypes as c
import json
import mmap
import os
import random
import resource
import threading

from attack_support import (API_VERSION, Blob, Database, Error, F32, IN_MEMORY, JSON, Options, U64,
                            expect, in_child, lib, status_of)

FLATBUFFERS = 2
TOP = 2**64 - 1
LIST = b'{"get_collections":{}}'


def open_memory(dim=4):
    db = Database(None, IN_MEMORY)
    db.create("a", dim)
    return db


def run_threads(number, work):
    threads = [threading.Thread(target=work, args=(index,)) for index in range(number)]
    for thread in threads:
        thread.start()
    return threads


def random_handles_are_refused(folder):
    del folder
    db = open_memory()
    for _ in range(20000):
        handle = random.getrandbits(64)
        if random.random() < 0.5:  # near a valid handle
            handle = db.handle.value ^ 1 << random.randrange(64)
        expect(f"request with handle {handle:#x}", "INVALID CLOSED",
               lambda: lib.grape_request(handle, JSON, LIST, len(LIST), None, 0, None, None))
        expect(f"close handle {handle:#x}", "INVALID CLOSED", lambda: lib.grape_close(handle, None))
    db.close()


def options_may_have_any_size(folder):
    """Bytes beyond struct_size must not be read."""
    del folder
    whole = c.sizeof(Options)
    for size in range(whole + 1):
        memory = (c.c_ubyte * whole)(*([0] * size + [0xFF] * (whole - size)))
        memory[:4] = size.to_bytes(4, "little")
        memory[4:8] = API_VERSION.to_bytes(4, "little")
        memory[8:16] = IN_MEMORY.to_bytes(8, "little")
        handle = c.c_void_p()
        expect(f"struct_size {size}", "OK" if size >= 16 and size % 8 == 0 else "OK INVALID",
               lambda: lib.grape_open(b"", memory, c.byref(handle), None))
        lib.grape_close(handle, None)


def one_of_eight_closes_succeeds(folder):
    for _ in range(20):
        db, statuses = Database(folder + "/db"), []
        for thread in run_threads(8, lambda _: statuses.append(status_of(db.close))):
            thread.join()
        assert sorted(statuses) == ["CLOSED"] * 7 + ["OK"], statuses


def children_can_be_forked_while_threads_write(folder):
    db = Database(folder + "/db")
    db.create("a", 3)
    stop = threading.Event()

    def write(key):
        while not stop.is_set():
            db.upsert("a", [(key, [1, 1, 1], {})])

    def use_databases():
        own = Database(folder + "/own")
        answers = [status_of(lambda: db.ask("get_collections")),
                   status_of(lambda: Database(folder + "/db")), status_of(db.close),
                   status_of(lambda: own.ask("get_collections"))]
        own.close()
        return answers

    threads = run_threads(4, write)
    answers = [in_child(use_databases, 20) for _ in range(30)]
    stop.set()
    for thread in threads:
        thread.join()
    for answer in answers:
        assert answer == ["ok", ["FORKED", "BUSY", "FORKED", "OK"]], answer
    db.upsert("a", [(9, [1, 1, 1], {})])
    db.close()


def a_child_that_outlives_its_parent_does_not_keep_the_lock(folder):
    reader, writer = os.pipe()
    wait_for_child, child_started = os.pipe()
    parent = os.fork()
    if parent == 0:
        db = Database(folder + "/db")
        if os.fork() == 0:
            os.close(child_started)
            os.close(writer)
            os.read(reader, 1)  # returns when the test closes the pipe
        del db
        os._exit(0)
    os.waitpid(parent, 0)
    os.close(reader)
    os.close(child_started)
    os.read(wait_for_child, 1)  # the child shares the lock until fork() has returned in it
    Database(folder + "/db").close()
    os.close(writer)


def huge_counts_do_not_overflow(folder):
    del folder
    resource.setrlimit(resource.RLIMIT_AS, (8 << 30, 8 << 30))
    db = open_memory()
    db.upsert("a", [(key, [key, 1, 1, 1], {}) for key in range(20)])
    ids, vector, found = (c.c_uint64 * 1000000)(), (c.c_float * 4)(), c.c_size_t()
    too_large = "INVALID LIMIT NOMEM"
    for count, dim in ((2**62, 4), (2**63, 2), (TOP, 4), (2**32, 4), (4000001, 4), (1, 2**32 - 1)):
        expect(f"upsert of {count} vectors with {dim} dimensions", too_large,
               lambda: lib.grape_upsert(db.handle, b"a", ids, vector, count, dim, None, None))
    for count in (2**61, TOP):
        expect(f"delete of {count} points", too_large,
               lambda: lib.grape_delete(db.handle, b"a", ids, count, None))
    for limit, allowed in ((1000000, "OK"), (1000001, "LIMIT"), (2**63, "LIMIT"), (TOP, "LIMIT")):
        expect(f"search with limit {limit}", allowed,
               lambda: lib.grape_search(db.handle, b"a", vector, 4, limit, None, ids, None, None,
                                        c.byref(found), None))
    for ef, allowed in ((2**32 - 1, "OK LIMIT INVALID"), (2**32, "INVALID LIMIT"),
                        (TOP, "INVALID LIMIT"), (-1, "INVALID")):
        expect(f"hnsw_ef {ef}", allowed,
               lambda: db.search("a", [1, 1, 1, 1], params={"hnsw_ef": ef}))


def invalid_blobs_are_refused(folder):
    del folder
    db = open_memory()
    data, numbers = (c.c_float * 64)(*range(64)), (c.c_uint64 * 16)(*range(16))
    at, ids = c.addressof(data), Blob(c.addressof(numbers), 16, 0, U64, 1)

    def upsert(*blobs):
        return db.raw(b'{"upsert_points":{"collection_name":"a","batch":'
                      b'{"ids":{"blob":1},"vectors":{"blob":0}}}}', blobs)

    for what, vectors, rows in (
            ("fewer vectors than ids", Blob(at, 15, 0, F32, 4), 16),
            ("data that is not aligned", Blob(at + 1, 15, 0, F32, 4), 15),
            ("a stride of 2^63", Blob(at, 2, 2**63, F32, 4), 2),
            ("2^32 - 1 dimensions", Blob(at, 16, 0, F32, 2**32 - 1), 16)):
        few = Blob(ids.data, rows, 0, U64, 1)
        expect(what, "INVALID LIMIT", lambda: upsert(vectors, few))
    expect("1025 blobs", "LIMIT", lambda: upsert(*[ids] * 1025))
    expect("valid blobs", "OK", lambda: upsert(Blob(at, 16, 0, F32, 4), ids))


def messages_over_their_limit_are_refused(folder):
    del folder
    resource.setrlimit(resource.RLIMIT_DATA, (4 << 30, 4 << 30))
    db = open_memory()
    no_reserve = 0x4000
    memory = mmap.mmap(-1, 3 << 30, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS | no_reserve)
    at = c.addressof(c.c_char.from_buffer(memory))
    for encoding, size in ((JSON, (1 << 28) + 1), (JSON, 1 << 30),
                           (FLATBUFFERS, (1 << 30) + 1), (FLATBUFFERS, 3 << 30)):
        expect(f"{size} bytes in encoding {encoding}", "LIMIT",
               lambda: lib.grape_request(db.handle, encoding, at, size, None, 0, None, None))


def nested_filters_need_little_stack(folder):
    """Runs up to 80 levels on a thread with a stack of 256 KiB."""
    del folder
    db = open_memory(1)
    db.upsert("a", [(key, [key], {"n": key}) for key in range(50)])
    condition = {"must": {"key": "n", "match": {"value": 1}}}
    threading.stack_size(256 << 10)
    for depth in range(80):
        text = json.dumps({"query_points": {
            "collection_name": "a", "query": [1], "filter": condition}}).encode()
        condition = {"must": [condition]} if depth % 2 else {"should": condition}
        statuses = []
        for thread in run_threads(1, lambda _: statuses.append(status_of(lambda: db.raw(text)))):
            thread.join()
        assert statuses[0] in ("OK", "LIMIT"), f"{depth} levels: {statuses[0]}"

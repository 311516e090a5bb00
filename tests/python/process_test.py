"""Tests threads, forks, the end of a process, reference counts and memory."""

import os
import signal
import subprocess
import sys
import threading
import unittest.mock

import grapedb
import numpy as np
import pytest

from collection_test import words
from programs import built


def run(program, *options):
    """Runs Python code in a new process, and returns what it prints."""
    environment = dict(os.environ, PYTHONPATH=os.path.dirname(os.path.dirname(grapedb.__file__)))
    done = subprocess.run([sys.executable, "-B", *options, "-c", program], env=environment, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60, check=False)
    assert done.returncode == 0, done.stdout
    return done.stdout


def test_threads_share_a_database():
    with words() as collection:
        problems = []

        def work(start):
            try:
                for i in range(start, start + 100):
                    collection.upsert([i], [[i, 0]], [{"rank": i}])
                    assert collection.search([1, 0], 1)[0].id >= i
                    assert collection.get(i).payload == {"rank": i}
            except BaseException as problem:
                problems.append(problem)

        threads = [threading.Thread(target=work, args=(1000 * i,)) for i in range(1, 9)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        assert not problems, problems
        assert collection.count() == 805


def test_closing_during_calls_of_other_threads():
    for _ in range(20):
        errors = []
        with words() as collection:
            def work():
                try:
                    while True:
                        collection.search([1, 0], vectors=True)
                except Exception as error:
                    errors.append(type(error))

            threads = [threading.Thread(target=work) for _ in range(4)]
            for thread in threads:
                thread.start()
        for thread in threads:
            thread.join()
        assert errors == [grapedb.ClosedError] * len(threads)


def test_a_forked_child_gets_an_error():
    with words() as collection:
        child = os.fork()
        if child == 0:
            code = 1
            try:
                collection.count()
            except grapedb.ForkedError:
                with grapedb.open("child.grape") as db:
                    code = 0 if db.collections() == [] else 2
            finally:
                os._exit(code)
        assert os.waitpid(child, 0)[1] == 0
        assert collection.count() == 5


def test_the_interpreter_ends_with_open_databases():
    program = """
import grapedb, logging, threading
logging.basicConfig(level=logging.DEBUG, filename="log")
db = grapedb.open("a.grape")
words = db.create_collection("words", dim=2, if_not_exists=True)
words.upsert(range(20_000), [[1, 0]] * 20_000)
thread = threading.Thread(target=lambda: [words.count() for _ in range(10**9)], daemon=True)
thread.start()
print(words.count(), flush=True)
"""
    assert run(program).startswith("20000")
    assert run(program).startswith("20000")


def test_the_interpreter_ends_while_threads_open_databases():
    program = """
import grapedb, logging, threading, time
logged = threading.Event()
def wait(record):
    logged.set()
    while True:
        time.sleep(0.0001)
logging.getLogger("grapedb").setLevel(logging.DEBUG)
logging.getLogger("grapedb").addFilter(wait)
threading.Thread(target=grapedb.open, args=["a.grape"], daemon=True).start()
logged.wait()
"""
    assert run(program) == ""


@pytest.mark.extra
def test_memory_does_not_grow():
    with words() as collection:
        vectors = np.ones((100, 2), np.float32)

        def use():
            collection.upsert(range(100), vectors, [{"text": "a" * 1000}] * 100)
            collection.get_many(range(100), vectors=True)
            collection.search_many(vectors[:5], payload=True)
            for wrong in (lambda: collection.search([1]), lambda: collection.get(1000),
                          lambda: collection.upsert([1], None, [{"a": float("nan")}])):
                try:
                    wrong()
                except grapedb.Error:
                    pass

        # Each call of use() handles about 300 KB, so that a leak of 5 % would be noticed.
        for _ in range(300):
            use()
        before = resident_bytes()
        for _ in range(600):
            use()
        assert resident_bytes() - before < 8 << 20, (before, resident_bytes())


def resident_bytes():
    with open("/proc/self/statm", encoding="ascii") as file:
        return int(file.read().split()[1]) * os.sysconf("SC_PAGE_SIZE")


def test_reference_counts_after_errors():
    program = """
import sys, grapedb, numpy as np
db = grapedb.open(":memory:")
words = db.create_collection("words", dim=2)
array, ids = np.ones((3, 2), np.float32), np.arange(3, dtype=np.uint64)
def wrong():
    for call in (lambda: words.upsert(ids[:2], array), lambda: words.upsert(ids, array, [1]),
                 lambda: db._connection.native.request(1, b"{}", [array, None]),
                 lambda: db._connection.native.request(1, b"{}", [array, array[:, ::2]])):
        try:
            call()
            raise AssertionError("no error")
        except (grapedb.Error, TypeError, ValueError):
            pass
wrong()
before = [sys.getrefcount(each) for each in (array, ids, None, grapedb.Error)]
for _ in range(1000):
    wrong()
after = [sys.getrefcount(each) for each in (array, ids, None, grapedb.Error)]
assert all(abs(new - old) < 50 for new, old in zip(after, before)), (before, after)
"""
    assert run(program, "-X", "dev") == ""


def test_large_writes_do_not_copy_vectors():
    """The same writes need at most 4 MiB more memory than in the C program of upsert_memory.c."""
    program = """
import grapedb, numpy as np
def kilobytes(name):
    with open("/proc/self/status") as file:
        return next(int(line.split()[1]) for line in file if line.startswith(name))
with grapedb.open("python.grape", background=False) as db:
    words = db.create_collection("words", dim=768, distance="dot")
    vectors = np.ones((4096, 768), np.float32)
    before = kilobytes("VmRSS:")
    for request in range(8):
        words.upsert(range(request * 4096, (request + 1) * 4096), vectors)
        db.flush()
    print(kilobytes("VmHWM:") - before)
"""
    # With a fixed threshold, glibc returns each large buffer to the system. Otherwise the peak depends on
    # the layout of the heap, and differs by up to 18 MiB between runs.
    with unittest.mock.patch.dict(os.environ, MALLOC_MMAP_THRESHOLD_="131072"):
        in_c = int(subprocess.check_output([built("GRAPE_UPSERT_MEMORY"), "c.grape"]))
        in_python = int(run(program))
    print(f"upserts of 4096 x 768 floats: {in_c} KiB in C, {in_python} KiB in Python")
    assert in_python <= in_c + 4096, (in_python, in_c)


def test_the_command_ends_silently_if_its_output_is_closed():
    """As with `grape ... | head -1`."""
    start = ("import sys; sys.path.append(sys.argv[1]); import grapedb_command as command; "
             "command.__file__ = sys.argv[2]; sys.argv[1:] = ['--help']; command.main()")
    folder = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "bindings", "python")
    reader, writer = os.pipe()
    os.close(reader)
    done = subprocess.run([sys.executable, "-B", "-c", start, folder, os.path.dirname(grapedb.__file__)],
                          stdout=writer, stderr=subprocess.PIPE, check=False)
    os.close(writer)
    assert (done.returncode, done.stderr) == (-signal.SIGPIPE, b"")

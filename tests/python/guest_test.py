"""Tests what the library takes from its program: memory, threads, time and stack."""

import contextlib
import os
import pathlib
import threading
import time

import grapedb
import numpy as np
import pytest
from host_test import run_python


def wait_until(condition):
    end = time.monotonic() + 100
    while not (found := condition()):
        assert time.monotonic() < end
        time.sleep(0.02)
    return found


def threads_named(prefix):
    found = []
    for each in pathlib.Path("/proc/self/task").iterdir():
        with contextlib.suppress(OSError):
            found += [int(each.name)] * (each / "comm").read_text().startswith(prefix)
    return found


def anonymous_mib():
    return int(pathlib.Path("/proc/self/status").read_text().split("RssAnon:")[1].split()[0]) >> 10


@pytest.mark.parametrize("deletes", [True, False])
def test_memory_returns_after_deletions_and_on_request(folder, deletes):
    with grapedb.open(f"{folder}/db", durability="none") as db:
        db.release_memory()
        before = anonymous_mib()
        for number in range(120):
            db.create_collection(f"c{number}", dim=1536).upsert(range(100), np.ones((100, 1536), np.float32))
        assert anonymous_mib() > before + 40
        for name in db.collections() * deletes:
            db.delete_collection(name)
        if not deletes:
            db.release_memory()
            assert db.collection("c7").count() == 100
        wait_until(lambda: anonymous_mib() < before + 20)


def test_an_idle_database_waits_without_a_timeout(folder):
    with grapedb.open(f"{folder}/db") as db:
        db.create_collection("c", dim=256).upsert(range(500), np.ones((500, 256)))
        db.collection("c").delete([1])
        db.optimize()
        (worker,) = threads_named("grape-work")
        call = pathlib.Path(f"/proc/self/task/{worker}/syscall")
        # The second argument of futex() is that of a condition variable, and the fourth is the timeout.
        wait_until(lambda: call.read_text().split()[2:5:2] == ["0x189", "0x0"])


def test_the_number_and_priority_of_threads_can_be_set(folder):
    own = os.getpriority(os.PRIO_PROCESS, 0)
    with grapedb.open(f"{folder}/db", low_priority=True, build_threads_max=1) as db:
        (worker,) = wait_until(lambda: threads_named("grape-work"))
        wait_until(lambda: os.getpriority(os.PRIO_PROCESS, worker) == max(own, 10))
        db.create_collection("c", dim=16).upsert(range(20_000), np.random.default_rng(1).random((20_000, 16)))

        def optimize():
            with contextlib.suppress(grapedb.ClosedError):
                db.optimize()

        (thread := threading.Thread(target=optimize)).start()
        wait_until(lambda: db.info()["background"]["graph_vectors_linked"] > 2000)
        assert threads_named("grape graph") == [] and os.getpriority(os.PRIO_PROCESS, 0) == own
    thread.join()


def test_the_deepest_requests_fit_the_stated_stack(folder):
    assert run_python(folder, """
        import threading
        def deepest(wrap, value, call):
            for depth in range(100):
                try:
                    call(value := wrap(value))
                except (grapedb.LimitError, grapedb.InvalidError):
                    return print(depth > 3)
        def work():
            for _ in range(2):
                with grapedb.open("db") as db:
                    points = db.create_collection("c", dim=2, if_not_exists=True)
                    query = lambda members: db.request({"query_points": {"collection_name": "c", **members}})
                    deepest(lambda x: {"a": x}, 1, lambda x: points.upsert([1], [[1, 2]], [x]))
                    deepest(lambda x: {"must": x}, {"is_empty": {"key": "a"}}, lambda x: query({"filter": x}))
                    deepest(lambda x: {"abs": x}, "$score", lambda x: query({"prefetch": {}, "query": {"formula": x}}))
                    deepest(lambda x: {"prefetch": x, "query": [1, 1]}, {"filter": {"must": {"has_id": [1]}}}, query)
                    db.optimize()
                    db.verify()
        threading.stack_size(128 << 10)
        threading.Thread(target=work).start()
    """) == "True\n" * 8

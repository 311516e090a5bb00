"""Kills a writer while its store fails, delays and repeats requests. GRAPE_ROUNDS sets the number of kills."""

import os
import random
import subprocess
import sys
import threading
import time

import grapedb
import workload
from archive_support import commit_of, grape, refusal, spans
from server_support import wait_until


def unreliable(store, rng, late):
    def answer(request):
        fate = rng.random()
        if fate < 0.03:
            return rng.choice([None, refusal(500, "InternalError"), refusal(503, "SlowDown")])
        if fate < 0.10:
            time.sleep(rng.random() / 10)
        if 0.10 <= fate < 0.16 and request.method != "GET":  # it arrives again, or only, after later ones
            late.append(threading.Timer(rng.random(), store.forward, [request]))
            late[-1].start()
            if fate < 0.12:
                return None
        reply = store.forward(request)
        return None if fate > 0.97 else reply
    return answer


def write_until_killed(address, seed, rng):
    """Returns the last step that was acknowledged."""
    command, last = [sys.executable, "-B", workload.__file__, "db", address, seed], 0
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as writer:
        try:
            for _ in range(rng.randrange(15, 40)):
                writer.stdin.write(b"\n")
                number = int(writer.stdout.readline())
                if number == 0:
                    return last
                last = number
                time.sleep(rng.random() / 20)
            writer.stdin.write(b"\n")
            time.sleep(rng.random() ** 3 / 2)
        finally:
            writer.kill()
    return last


def follow(address, seed, is_done, seen):
    model = workload.Model(seed)
    try:
        with grapedb.open(address + "&follow=20ms") as follower:
            while not is_done.wait(0.3):
                commit = commit_of(follower)
                try:
                    seen.append(model.step_in(follower))
                except grapedb.CorruptError:
                    assert spans(address)[0]["first"]["commit"] >= commit, "its state has not expired"
    except BaseException as error:
        seen.append(error)


def test_each_listed_moment_is_a_state_of_the_model(store):
    seed = os.environ["GRAPE_SEED"]
    rng, model, late, seen, is_done = random.Random(seed), workload.Model(seed), [], [], threading.Event()
    address = store.address + "?disk=4MB&interval=20ms&keep=1s"
    direct = f"{store.address}?endpoint=http://127.0.0.1:{store.port}"
    with grapedb.open("db", archive=address) as db:
        db.flush()
    follower = threading.Thread(target=follow, args=(direct, seed, is_done, seen), daemon=True)
    follower.start()
    store.answer, acknowledged, moments = unreliable(store, random.Random(seed), late), 0, 0
    for _ in range(int(os.environ.get("GRAPE_ROUNDS", "4"))):
        acknowledged = max(acknowledged, write_until_killed(address, seed, rng))
        time.sleep(0.3)
        wait_until(lambda: not store.clients)
        while late:
            late.pop().join()
        steps = []
        for span in spans(direct):
            for commit in range(span["first"]["commit"], span["last"]["commit"] + 1):
                with grapedb.open(f"{direct}&cache=cache&commit={commit}") as old:
                    steps.append(model.step_in(old))
        assert steps == sorted(steps) and "no problems" in grape("archive", "verify", direct)
        moments += len(steps)
    is_done.set()
    follower.join()
    assert seen and all(isinstance(each, int) for each in seen) and seen == sorted(seen), seen
    store.answer = store.forward
    with grapedb.open("db", archive=address) as db:
        db.flush()
        last = model.step_in(db)
        assert last >= acknowledged > 0 and db.verify()["problems"] == []
        far_bytes = db.health()["archive"]["far_bytes"]
    grape("restore", direct, "restored")
    with grapedb.open("restored") as db:
        assert model.step_in(db) == last
    deletions = sum(request.method == "DELETE" for request in store.requests)
    print(f"{last} steps, {moments} moments, {len(set(seen))} followed, {deletions} deletions, {far_bytes} far bytes")
    assert deletions > 0 and far_bytes > 0

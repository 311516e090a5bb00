#!/usr/bin/env python3
"""Kills a process while three threads write, and checks what the database contains afterwards.

Each thread has its own collections. It logs each operation before it starts and after it was
acknowledged. After SIGKILL, the database must contain all acknowledged operations, and the one that
was running completely or not at all.

With --image FILE (as root), the database is on an ext4 file system in a new file of that name. The
file system is shut down without writing its journal, as in a power failure, before the process is
killed. Operations that were acknowledged after the shutdown began may be lost then, because ext4
can report success for a late fdatasync().
"""

import fcntl
import json
import os
import random
import signal
import struct
import subprocess
import threading
import time

from attack_support import (DURABILITY_FULL, DURABILITY_GROUP, DURABILITY_NONE, Database, Refused,
                            finish, in_child, parse_options, temporary_folder)
from operations import IDS, apply, copy_state, random_operation, run, vectors

WRITERS = 3
EXT4_SHUTDOWN, WITHOUT_JOURNAL = 0x8004587D, 2


def names_of(writer):
    return [f"w{writer}_{number}" for number in range(3)]


def write(db, state, writer, log, seed):
    """Runs random operations until the process is killed or one fails."""
    dice = random.Random(seed)
    number = dice.randrange(1 << 23)  # floats represent it exactly
    with open(log, "wb", buffering=0) as file:
        while True:
            number += 1
            operation = random_operation(state, names_of(writer), number, dice)
            file.write(json.dumps(operation).encode() + b"\n")
            try:
                run(db, operation)
            except Refused as refused:
                file.write(json.dumps(["failed", str(refused)]).encode() + b"\n")
                return
            apply(state, operation)
            file.write(b'["done"]\n')


def run_writers(path, logs, states, durability, seeds):
    try:
        db = Database(path, durability=durability)
    except Refused as refused:
        with open(logs[0], "wb") as file:
            file.write(json.dumps(["failed", str(refused)]).encode() + b"\n")
        return
    for writer, log in enumerate(logs):
        threading.Thread(target=write,
                         args=(db, states[writer], writer, log, seeds[writer])).start()
    signal.pause()


def start_writers(path, logs, states, durability, dice):
    """Starts a process with all writers. Returns its id."""
    seeds = [dice.random() for _ in logs]
    pid = os.fork()
    if pid == 0:
        try:
            run_writers(path, logs, states, durability, seeds)
        finally:
            os._exit(1)
    return pid


def read_point(point):
    """Returns the id of a point and its value in the model."""
    found = point.get("vector") or None
    number = found and int(found[""][0])
    assert found is None or found == vectors(point["id"], number), f"wrong vectors: {point}"
    return point["id"], point["payload"]["n"], number


def read_database(path):
    db = Database(path)
    state = {}
    for collection in db.ask("get_collections")["collections"]:
        points = db.ask("scroll_points", {
            "collection_name": collection["name"], "limit": IDS, "with_vector": True})["points"]
        state[collection["name"]] = [read_point(point) for point in points]
    problems = db.ask("verify")["problems"]
    assert not problems, problems
    db.close()
    return state


def possible_states(state, log, certain_bytes):
    """Returns all states that the database may have after the operations in a log.

    Only acknowledgements in the first `certain_bytes` of the log are certain. Also returns their
    number, and the message of an operation that failed.
    """
    states, acknowledged, failure, end = [state], 0, None, 0
    for line in log.split(b"\n")[:-1]:
        operation = json.loads(line)
        end += len(line) + 1
        if operation[0] == "failed":
            failure = operation[1]
        elif operation[0] != "done":
            states.append(copy_state(states[-1]))
            apply(states[-1], operation)
        elif end <= certain_bytes:
            states = states[-1:]
            acknowledged += 1
    return states, acknowledged, failure


def describe(found, wanted):
    """Names the first differing point."""
    for name in sorted(set(found) | set(wanted)):
        first, second = found.get(name), wanted.get(name)
        if first is None or second is None:
            return f"collection {name}: exists: {first is not None}"
        for key in sorted(set(first) | set(second)):
            if first.get(key) != second.get(key):
                return f"{name}, point {key}: {first.get(key)}, expected {second.get(key)}"
    return "no difference"


class Disk:
    """The folder of the database: an ordinary one, or an ext4 file system that can fail."""

    def __init__(self, folder, image):
        self.folder, self.image = folder, image
        os.mkdir(folder)
        if image:
            subprocess.run(["truncate", "-s", "1G", image], check=True)
            subprocess.run(["mkfs.ext4", "-q", "-F", image], check=True)
            self.mount()

    def mount(self):
        subprocess.run(["mount", "-o", "loop", self.image, self.folder], check=True)

    def unmount(self):
        if self.image:
            subprocess.run(["umount", self.folder], check=True)

    def kill(self, pid):
        """Kills a process, after a power failure if there is an image."""
        if self.image:
            descriptor = os.open(self.folder, os.O_RDONLY)
            fcntl.ioctl(descriptor, EXT4_SHUTDOWN, struct.pack("I", WITHOUT_JOURNAL))
            os.close(descriptor)
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)
        if self.image:
            self.unmount()
            self.mount()


def run_cycle(disk, logs, states, dice):
    """Writes, kills and checks. Returns the number of acknowledged operations."""
    path = disk.folder + "/db"
    durability = DURABILITY_FULL if disk.image else dice.choice(
        [DURABILITY_FULL, DURABILITY_GROUP, DURABILITY_NONE])
    for log in logs:
        with open(log, "wb"):
            pass
    pid = start_writers(path, logs, states, durability, dice)
    time.sleep(dice.choice([0.05, 0.2, 1, 2]) * dice.random())
    certain = [os.path.getsize(log) if disk.image else 1 << 60 for log in logs]
    disk.kill(pid)
    answer = in_child(lambda: read_database(path))
    assert answer[0] == "ok", answer
    total = 0
    for writer, log in enumerate(logs):
        with open(log, "rb") as file:
            possible, acknowledged, failure = possible_states(
                states[writer], file.read(), certain[writer])
        found = {name: {key: (number, vector) for key, number, vector in points}
                 for name, points in answer[1].items() if name in names_of(writer)}
        assert disk.image or failure is None, f"writer {writer}: {failure}"
        assert found in possible, f"writer {writer}: {describe(found, possible[-1])}"
        states[writer] = found
        total += acknowledged
    return total


def main():
    options = parse_options(__doc__, cycles=100, image="")
    dice = random.Random(options.seed)
    states = [{} for _ in range(WRITERS)]
    cycles = acknowledged = failed = 0
    with temporary_folder() as folder:
        logs = [f"{folder}/log{writer}" for writer in range(WRITERS)]
        disk = Disk(folder + "/disk", options.image)
        try:
            while cycles < options.cycles or acknowledged == 0:
                cycles += 1
                acknowledged += run_cycle(disk, logs, states, dice)
        except AssertionError as error:
            failed = 1
            print(f"FAILED cycle {cycles}: {error}")
        finally:
            disk.unmount()
    print(f"{cycles} kills, {acknowledged} acknowledged operations")
    finish(cycles - failed, failed)


if __name__ == "__main__":
    main()

"""Tests what depends on the operating system, on every platform.

GRAPE may be a script that starts the command in an emulator or under Wine. In the strict file mode, no case may cause
a refusal.
"""

import json
import os
import random
import re
import socket
import subprocess
import time
from unittest import mock

import cli_support
import pytest
from cli_support import rows, start, write, write_npy
from sample_database import change, create, request, searches

# LevelDB tries again to delete a table that was being checked.
REFUSAL = re.compile(r"strict file mode(?!.*\.ldb)")


def grape(folder, *words, **options):
    done = cli_support.grape(folder, *words, **options)
    assert not REFUSAL.search(done.err), done.err
    return done


def upsert(number):
    points = [{"id": 10 * number + i, "vector": [number, i, 1], "payload": {"text": "x" * 2000}} for i in range(10)]
    return {"upsert_points": {"collection_name": "c", "points": points}}


def send(process, message):
    process.stdin.write(json.dumps(message).encode() + b"\n")
    process.stdin.flush()


def ask(process, message):
    send(process, message)
    reply = process.stdout.readline()
    assert reply, process.stderr.read()


def holder_of(directory):
    """Returns a process that has the database open."""
    process = start(directory, "request", "db", "-", stdin=subprocess.PIPE)
    ask(process, {"get_collections": {}})
    return process


def acknowledged_writes_survive_kills(folder):
    generator = random.Random(43)
    grape(folder, "create", "db", "c", "--dim", 3)
    written = 0
    for _ in range(6):
        with holder_of(folder) as process:
            for _ in range(generator.randrange(5, 40)):
                ask(process, upsert(written))
                written += 1
                if generator.random() < 0.2:
                    ask(process, {generator.choice(["flush", "optimize", "erase_deleted"]): {}})
            send(process, generator.choice([upsert(written), {"flush": {}}, {"optimize": {}}]))
            time.sleep(generator.random() * 0.02)
            process.kill()
            assert not REFUSAL.search(process.stderr.read().decode())
        grape(folder, "verify", "db")
        assert int(grape(folder, "count", "db", "c").out) in (10 * written, 10 * written + 10)


def a_second_process_shares_the_database_or_learns_why_not(folder):
    grape(folder, "create", "db", "c", "--dim", 3)
    with holder_of(folder) as process:
        ask(process, upsert(0))
        second = grape(folder, "count", "db", "c", code=None)
        assert second.out == "10\n" or (second.code != 0 and "without the option `sharing`" in second.err), second.err
        ask(process, upsert(1))
    assert grape(folder, "count", "db", "c").out == "20\n"


def standard_input_may_be_a_socket(folder):
    grape(folder, "create", "db", "c", "--dim", 3)
    ours, theirs = socket.socketpair()
    with ours, theirs:
        ours.sendall(json.dumps(upsert(0)).encode() + b"\n")
        ours.shutdown(socket.SHUT_WR)
        with start(folder, "request", "db", "-", stdin=theirs) as process:
            error = process.communicate()[1]
    assert process.returncode == 0, error
    assert grape(folder, "count", "db", "c").out == "10\n"


def paths_may_be_long_and_have_any_letters(folder):
    parent = os.path.join(*["päth 路径 🍇" + "x" * 40] * 7)
    os.makedirs(os.path.join(folder, parent))
    vectors = write_npy(folder, rows(5, 3), os.path.join(parent, "é.npy"))
    database, copy = os.path.join(parent, "données"), os.path.join(parent, "копия")
    grape(folder, "import", database, "词", vectors, "--create")
    grape(folder, "backup", database, copy)
    assert grape(folder, "count", copy, "词").out == "5\n"
    assert sorted(os.listdir(os.path.join(folder, parent))) == ["données", "é.npy", "копия"]
    grape(folder, "backup", database, os.path.join(database, "inner"), code=4)


def maintenance_leaves_no_old_files(folder):
    create(folder, many_points=100)
    change(folder)
    before = request(folder, *list(searches())[3:])
    grape(folder, "optimize", "db")
    grape(folder, "salvage", "db", "saved")
    grape(folder, "verify", "saved")
    assert request(folder, *list(searches())[3:]) == before
    deletions = [{"delete_collection": {"collection_name": name}} for name in ("all", "many")]
    lines = "".join(json.dumps(each) + "\n" for each in (*searches(), *deletions, {"erase_deleted": {}}))
    grape(folder, "request", "db", "-", stdin=lines.replace('"query": 501', '"query": 1').encode())
    assert not [name for name in os.listdir(os.path.join(folder, "db", "files")) if not name.endswith(".vlog")]


def keys_can_be_changed(folder):
    old, new = ("file:" + write(folder, name, letter * 64) for name, letter in (("old", "a"), ("new", "b")))
    with mock.patch.dict(os.environ, GRAPE_KEY=old, GRAPE_NEW_KEY=new):
        made = grape(folder, "create", "db", "c", "--dim", 3, code=None)
        if "encryption: " in made.err:
            pytest.skip(made.err.strip())
        grape(folder, "import", "db", "c", write_npy(folder, rows(5, 3)))
        grape(folder, "change-key", "db")
        grape(folder, "count", "db", "c", code=None, text="wrong")
        os.environ["GRAPE_KEY"] = new
        assert grape(folder, "count", "db", "c").out == "5\n"

"""Uses a database with few descriptors, little disk space, no environment, or without its directory.

faults.c makes single system calls fail.
"""

import os
import resource
import shutil
import signal
import subprocess

from attack_support import Database, Refused, expect, files_below, status_of

DIM = 16


def points(first, end):
    return [(key, [key % 97] * DIM, {}) for key in range(first, end)]


def create_database(path):
    db = Database(path)
    db.create("a", DIM)
    return db


def calls_fail_cleanly_with_few_descriptors(folder):
    db = Database(folder + "/db")
    names = [f"c{number}" for number in range(20)]
    for name in names:
        db.create(name, DIM)
        db.upsert(name, points(0, 20))
        db.ask("flush")
    db.close()
    resource.setrlimit(resource.RLIMIT_NOFILE, (32, 64))
    db = Database(folder + "/db")
    for name in names:
        expect("search in " + name, "OK IO", lambda: db.search(name, [1] * DIM))
    expect("upsert", "OK IO READONLY", lambda: db.upsert("c1", points(50, 51)))
    expect("optimize", "OK IO READONLY", lambda: db.ask("optimize"))
    status_of(db.close)
    resource.setrlimit(resource.RLIMIT_NOFILE, (64, 64))
    assert Database(folder + "/db").ask("verify")["problems"] == []


def no_write_is_lost_at_the_file_size_limit(folder):
    db, acknowledged = create_database(folder + "/db"), 0
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (200000, resource.RLIM_INFINITY))
    refused = None
    while refused is None and acknowledged < 50000:
        try:
            db.upsert("a", points(acknowledged, acknowledged + 100))
            acknowledged += 100
        except Refused as error:
            refused = error
    assert refused is not None and refused.name in ("IO", "UNKNOWN_OUTCOME"), refused
    status_of(db.close)
    resource.setrlimit(resource.RLIMIT_FSIZE, (resource.RLIM_INFINITY, resource.RLIM_INFINITY))
    count = Database(folder + "/db").count("a")
    allowed = [acknowledged] + [acknowledged + 100] * (refused.name == "UNKNOWN_OUTCOME")
    assert count in allowed, f"{count} points, {acknowledged} acknowledged, then {refused}"


def a_database_needs_no_environment(folder):
    for name in list(os.environ):
        del os.environ[name]
    os.environ["TMPDIR"] = "/does/not/exist"
    os.chdir("/")
    db = create_database(folder + "/db")
    db.upsert("a", points(0, 12000))
    db.ask("optimize")
    db.close()


def calls_fail_cleanly_after_the_directory_was_deleted(folder):
    db = create_database(folder + "/db")
    db.upsert("a", points(0, 2000))
    shutil.rmtree(folder + "/db")
    allowed = "OK IO NOT_FOUND CORRUPT READONLY UNKNOWN_OUTCOME"
    expect("upsert", allowed, lambda: db.upsert("a", points(0, 2000)))
    expect("flush", allowed, lambda: db.ask("flush"))
    expect("search", allowed, lambda: db.search("a", [1] * DIM))
    expect("verify", allowed, lambda: db.ask("verify"))
    expect("close", allowed, db.close)


def a_read_only_directory_is_refused_and_unchanged(folder):
    create_database(folder + "/db").close()
    before = files_below(folder)
    subprocess.run(["chmod", "-R", "a-w,a+rX", folder], check=True)
    if os.geteuid() == 0:  # root may write to read-only files
        os.setgid(65534)
        os.setuid(65534)
    expect("open", "IO READONLY", lambda: Database(folder + "/db"))
    assert files_below(folder) == before
    # Other users than root could not delete the folder otherwise.
    subprocess.run(["chmod", "-R", "u+w", folder], check=False, stderr=subprocess.DEVNULL)

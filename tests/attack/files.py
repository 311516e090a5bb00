"""Replaces, cuts and copies files of a database, and opens its directory in unusual ways.

flip.py damages files at random positions.
"""

import os
import shutil
import subprocess

from attack_support import (Database, expect, files_below, in_child, status_of,
                            temporary_folder)

DIM = 16


def points(first, end):
    return [(key, [key] * DIM, {"n": key}) for key in range(first, end)]


def create_database(path, number=2000, **vector):
    """Returns an open database with files of all kinds."""
    db = Database(path)
    db.create("a", DIM, **vector)
    db.upsert("a", points(0, number))
    db.ask("optimize")
    return db


def read_database(path):
    """Returns the number of points, of search results and of problems that `verify` finds."""
    db = Database(path)
    answers = [db.count("a"), len(db.search("a", [3] * DIM)), len(db.ask("verify")["problems"])]
    db.close()
    return answers


def a_cut_manifest_is_damage(folder):
    """The database must not open as an older or empty one, and no file may be deleted."""
    create_database(folder + "/db").close()
    name = next(name for name in os.listdir(folder + "/db/store") if name.startswith("MANIFEST"))
    for size in range(0, os.path.getsize(f"{folder}/db/store/{name}"), 16):
        with temporary_folder() as copy:
            shutil.copytree(folder + "/db", copy, dirs_exist_ok=True)
            os.truncate(f"{copy}/store/{name}", size)
            before = files_below(copy)
            expect(f"cut after {size} bytes", "CORRUPT", lambda: Database(copy))
            assert files_below(copy) == before, f"cut after {size} bytes: files were deleted"


def a_missing_log_is_damage_after_a_crash(folder):
    def crash():
        db = Database(folder + "/db")
        db.create("a", DIM)
        db.upsert("a", points(0, 2000))
        db.ask("flush")
        db.upsert("a", points(2000, 4000))

    assert in_child(crash) == ["ok", None]
    logs = [path for path in files_below(folder + "/db/store") if path.endswith(".log")]
    assert logs
    for path in logs:
        os.unlink(path)
    expect("open", "CORRUPT", lambda: Database(folder + "/db"))


def same_kind(folder, name):
    """Returns the file `name` of another database, or the last one of the same kind."""
    if os.path.exists(f"{folder}/{name}"):
        return f"{folder}/{name}"
    ending, start = os.path.splitext(name)[1], os.path.basename(name).split("-")[0]
    found = [path for path in files_below(folder)
             if (path.endswith(ending) if ending else os.path.basename(path).startswith(start))]
    return found[-1] if found else None


def replace(path, what, folder, name):
    """Replaces a file by one of another database, or by something that is not a regular file."""
    if what in ("other", "old"):
        source = same_kind(f"{folder}/{what}", name)
        if source is not None:
            shutil.copy(source, path)
        return
    os.rename(path, path + ".moved")
    if what == "fifo":
        os.mkfifo(path)
    elif what == "directory":
        os.mkdir(path)
    else:
        os.symlink({"device": "/dev/zero", "link": path + ".moved"}[what], path)


def replaced_files_are_refused_or_harmless(folder):
    create_database(folder + "/db").close()
    create_database(folder + "/other").close()
    shutil.copytree(folder + "/db", folder + "/old")
    db = Database(folder + "/db")
    db.upsert("a", points(2000, 2500))
    db.ask("optimize")
    db.close()
    problems = []
    for name in [os.path.relpath(path, folder + "/db") for path in files_below(folder + "/db")]:
        for what in ("other", "old", "fifo", "directory", "device", "link"):
            copy = folder + "/copy"
            shutil.copytree(folder + "/db", copy)
            replace(f"{copy}/{name}", what, folder, name)
            answer = in_child(lambda: read_database(copy), 10)
            if answer[0] != "refused" and (answer[0] != "ok" or answer[1][:2] != [2500, 10]):
                problems.append(f"{name} replaced by {what}: {answer}")
            shutil.rmtree(copy)
    assert not problems, "\n".join(problems)


def a_cut_file_of_cold_vectors_is_an_error(folder):
    """Other kinds of vectors are mapped, so that cutting their files raises SIGBUS."""
    create_database(folder + "/db", 12000, memory="cold").close()  # empties the cache of blocks
    db = Database(folder + "/db")
    assert db.count("a") == 12000
    for path in files_below(folder + "/db/files"):
        os.truncate(path, 4096)
    expect("search", "CORRUPT IO", lambda: db.search("a", [3] * DIM))


def one_directory_opens_once_whatever_its_path(folder):
    db = create_database(folder + "/db", 10)
    os.symlink(folder + "/db", folder + "/link")
    subprocess.run(["cp", "-al", folder + "/db", folder + "/hard_links"], check=True)
    os.chdir(folder)
    for path in (folder + "/db", "db", "db/", "./db", "link", "hard_links", "/proc/self/cwd/db"):
        expect(path, "BUSY", lambda: Database(path))
        answer = in_child(lambda: status_of(lambda: Database(path)))
        assert answer == ["ok", "BUSY"], f"{path} in another process: {answer}"
    # Closing any descriptor of a file would release a POSIX lock of this process.
    for path in files_below(folder + "/db"):
        with open(path, "rb"):
            pass
    answer = in_child(lambda: status_of(lambda: Database(folder + "/db")))
    assert answer == ["ok", "BUSY"], f"after the files were read: {answer}"
    db.close()


def copies_of_a_closed_database_are_independent(folder):
    create_database(folder + "/db").close()
    shutil.copytree(folder + "/db", folder + "/copy")
    first, second = Database(folder + "/db"), Database(folder + "/copy")
    first.upsert("a", points(5000, 5001))
    second.upsert("a", points(6000, 6002))
    first.close()
    second.close()
    assert read_database(folder + "/db") == [2001, 10, 0]
    assert read_database(folder + "/copy") == [2002, 10, 0]

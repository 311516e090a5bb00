"""Tests what programs and their users do by mistake to the files of a database."""

import contextlib
import os
import pathlib
import re
import shutil
import subprocess
import sys

import grapedb
import numpy as np
import pytest
from places_test import files_of, write_files


@pytest.fixture(autouse=True)
def inside(folder):
    with contextlib.chdir(folder):
        yield


def add(db, first, count=300):
    points = db.create_collection("c", dim=64, distance="dot", if_not_exists=True)
    points.upsert(range(first, first + count), np.ones((count, 64)))


def ids_in(path):
    with grapedb.open(path) as db:
        return sorted(hit.id for hit in db.collection("c").search(np.ones(64), limit=5000))


def crashed():
    """Returns the files of a database with the ids 0 to 601, as a killed process leaves them."""
    with grapedb.open("first", background=False) as db:
        add(db, 0)
    with grapedb.open("first", background=False) as db:
        for first, count in ((300, 1), (301, 300), (601, 1)):
            add(db, first, count)
        return files_of("first")


@pytest.mark.parametrize("suffix", [".log", ".vlog"])
@pytest.mark.parametrize("clean", [os.remove, lambda path: os.truncate(path, 0)], ids=["deleted", "emptied"])
def test_cleaning_up_logs_after_a_crash_is_noticed(suffix, clean):
    write_files("db", crashed())
    for path in pathlib.Path("db").rglob("*" + suffix):
        clean(path)
    with pytest.raises(grapedb.CorruptError, match=suffix):
        ids_in("db")


def test_a_copy_by_hard_links_has_a_history_of_its_own():
    write_files("db", crashed())
    for size in (602, 902):
        shutil.copytree("db", f"copy{size}", copy_function=os.link)
        with grapedb.open("db") as db:
            add(db, size)
        with grapedb.open(f"copy{size}") as db:
            add(db, 4000, 1)
        assert ids_in(f"copy{size}") == [*range(size), 4000]
        assert ids_in("db") == [*range(size + 300)]


def test_reading_the_files_keeps_the_lock_under_each_name():
    os.symlink("db", "link")
    with grapedb.open("db", shared=False):
        files_of("db")
        program = "import grapedb; grapedb.open('link', shared=False)"
        other = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False,
                               env=os.environ | {"PYTHONPATH": str(pathlib.Path(grapedb.__file__).parents[1])})
    assert "BusyError" in other.stderr


def descriptors_in(folder):
    links = pathlib.Path("/proc/self/fd").iterdir()
    return sorted(int(link.name) for link in links if link.resolve().is_relative_to(pathlib.Path(folder).resolve()))


@pytest.mark.parametrize("mistake", ["reuses", "writes"])
def test_no_write_is_lost_silently_if_the_program_takes_a_descriptor(mistake):
    files = crashed()
    for place in range(6):
        write_files("db", files)
        db, size = grapedb.open("db", background=False), 603
        add(db, 602, 1)
        with open("mine", "wb") as mine:
            for descriptor in descriptors_in("db")[place:place + 1]:
                if mistake == "reuses":
                    os.dup2(mine.fileno(), descriptor)
                else:
                    with contextlib.suppress(OSError):
                        os.write(descriptor, b"a warning\n")
        with contextlib.suppress(grapedb.Error):
            add(db, size, 1)
            size += 1
        write_files("killed", files_of("db"))
        with contextlib.suppress(grapedb.Error):
            db.close()
        for path in ("killed", "db"):
            try:
                assert ids_in(path)[:size] == [*range(size)]
            except grapedb.CorruptError as error:
                assert re.search(r"/GRAPE|/CURRENT|\d\.log", str(error))


def test_a_stray_pointer_cannot_change_a_mapped_file(folder):
    write_files("db", crashed())
    with grapedb.open("db", warm_up=True) as db:
        db.collection("c").search(np.ones(64))
        lines = pathlib.Path("/proc/self/maps").read_text().splitlines()
    maps = [line.split()[1] for line in lines if str(folder) in line]
    assert maps
    assert all(rights.startswith("r-") for rights in maps)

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
from guest_test import wait_until
from host_test import run_c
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


def test_damage_to_the_last_commit_before_a_pause_is_noticed():
    def damaged_copy_is_refused():
        write_files("killed", {name: data.replace(b"the last", b"the lost") for name, data in files_of("db").items()})
        try:
            ids_in("killed")
        except grapedb.CorruptError as error:
            return "not an interrupted write" in str(error)
        return False

    with grapedb.open("db") as db:
        add(db, 0, 1)
        db.collection("c").upsert([1], np.ones((1, 64)), [{"text": "the last"}])
        wait_until(damaged_copy_is_refused)


def test_a_write_by_filter_does_without_a_damaged_index():
    with grapedb.open("db", background=False) as db:
        points = db.create_collection("c", dim=16)
        points.create_index("name", "keyword")
        points.upsert(range(9000), np.ones((9000, 16)), [{"name": f"{i:04} of the list"} for i in range(9000)])
        db.flush()
    files = files_of("db")
    index = next(name for name, data in files.items() if name.parts[0] == "files" and b"of the list" in data)
    for offset in range(4096, len(files[index]), len(files[index]) // 5):
        write_files("db", files | {index: files[index][:offset] + b"damage" + files[index][offset + 6:]})
        with grapedb.open("db", background=False) as db:
            names = [f"{i:04} of the list" for i in range(0, 9000, 9)]
            assert db.collection("c").delete({"must": [{"key": "name", "match": {"any": names}}]}).points == 1000


def test_one_process_creates_the_database_on_a_system_without_atomic_renames(folder):
    output = run_c(folder, r"""
        #include <errno.h>
        #include <string.h>
        #include <sys/syscall.h>
        #include <sys/wait.h>
        #include <unistd.h>
        int renameat2(int a, const char* from, int b, const char* to, unsigned flags) { errno = ENOSYS; return -1; }
        int linkat(int a, const char* from, int b, const char* to, int flags) { errno = EPERM; return -1; }
        int renameat(int a, const char* from, int b, const char* to) {
            if (strstr(from, "GRAPE.tmp")) { puts("renames"); usleep(300000); }
            return syscall(SYS_renameat2, a, from, b, to, 0);
        }
        int main(void) {
            grape_db* db;
            fork();
            if (grape_open("db", NULL, &db, NULL) == GRAPE_OK) assert(grape_close(db, NULL) == GRAPE_OK);
            wait(NULL);
        }""")
    assert output == "renames\n" and not list(pathlib.Path("db").glob("*.tmp*"))
    grapedb.open("db", create=False).close()


@pytest.mark.parametrize("exists", [True, False])
def test_a_repeated_deletion_has_its_first_result(exists):
    for is_first in (True, False):
        with grapedb.open("db") as db:
            if exists and is_first:
                add(db, 0, 1)
            assert db.delete_collection("c", idempotency_key="once") is exists


@pytest.mark.parametrize("scale", [1e-30, 1e-23, 1e22, 1e30])
@pytest.mark.parametrize("count", [50, 10_000])
def test_extreme_euclidean_distances_differ(scale, count):
    vectors = (np.random.default_rng(1).standard_normal((count, 4)) * scale).astype(np.float32)
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=4, distance="euclid")
        points.upsert(range(count), vectors)
        db.optimize()
        distances = np.linalg.norm(vectors.astype(float) - vectors[7], axis=1)
        np.testing.assert_allclose([hit.score for hit in points.search(vectors[7], 3)], np.sort(distances)[:3], 1e-6)


@pytest.mark.parametrize("exponent", [-100, -77, 20, 66, 100])
def test_euclidean_results_do_not_depend_on_the_scale(exponent):
    """A power of two changes no digit, so ordinary vectors are the oracle."""
    def results(scale):
        def ask(operation, **members):
            return db.request({operation: {"collection_name": "c", **members}})

        def search(query, using="one", limit=20, **members):
            return ask("query_points", query=query, using=using, limit=limit, **members)["points"]

        scaled = (vectors * scale).tolist()
        with grapedb.open(":memory:") as db:
            one = {"size": 4, "distance": "Euclid"}
            many = one | {"multivector_config": {"comparator": "max_sim"}}
            ask("create_collection", vectors={"one": one, "many": many})
            ask("upsert_points", points=[{"id": i, "vector": {"one": each[0], "many": each}}
                                         for i, each in enumerate(scaled)])
            by_distance = [search(scaled[0][:2], "many"), search(1, "many", score_threshold=3 * scale),
                           search(2, prefetch={"limit": 30}),
                           search(3, prefetch={"limit": 30}, score_threshold=2 * scale),
                           search({"nearest": 4, "mmr": {"candidates_limit": 30}}),
                           ask("search_matrix_pairs", using="one", sample=len(scaled), limit=1)["pairs"]]
            best = search({"recommend": {"positive": [5], "negative": [6], "strategy": "best_score"}}, limit=99)
            ranks = search({"discover": {"target": 7, "context": [{"positive": 5, "negative": 6}]}}, limit=99)
        return ([[(hit.get("id"), hit.get("b")) for hit in each] for each in by_distance],
                [hit["score"] / scale for each in by_distance for hit in each],
                {hit["id"] for hit in ranks if hit["score"] >= 1},
                {hit["id"] for hit in best if hit["score"] > 0})

    vectors = np.random.default_rng(int(os.environ["GRAPE_SEED"])).standard_normal((40, 3, 4), np.float32).astype(float)
    found, wanted = results(2.0 ** exponent), results(1.0)
    assert (found[0], found[2]) == (wanted[0], wanted[2])
    np.testing.assert_allclose(found[1], wanted[1], 1e-5)
    assert found[3] == wanted[3] or exponent == 100  # these scores are too small for floats


def test_a_phrase_finds_its_own_text_in_an_index_of_prefixes():
    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1)
        points.create_index("t", "text", settings={"tokenizer": "prefix", "phrase_matching": True,
                                                   "stopwords": "english"})
        points.upsert([1, 2], [[1]] * 2, [{"t": "the pump is hot"}, {"t": "the pump is not hot"}])
        for phrase, count in {"pump is hot": 1, "pump is ho": 1, "pum": 2, "pump hot": 0, "pu pum": 0}.items():
            assert points.count(grapedb.Field("t").phrase(phrase)) == count, phrase


def test_a_url_that_has_lost_a_slash_is_no_path():
    with pytest.raises(grapedb.Error, match="URL"):
        grapedb.open(pathlib.Path("file:///data/db"))

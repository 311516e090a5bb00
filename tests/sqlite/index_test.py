"""Tests how the index of a table catches up, is shared and is replaced."""

import os
import re
import shutil
import signal
import stat
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import apsw
import numpy as np
import pytest
from sqlite_support import PLUGIN, column, connect, info, rows

SIZE = 16
NEAREST = "SELECT rowid FROM t WHERE e MATCH ? AND k = ?"


def vectors(count, seed=0):
    return np.random.default_rng(seed).standard_normal((count, SIZE), dtype=np.float32)


def insert(db, data, first=0):
    with db:
        db.executemany("INSERT INTO t VALUES (?, ?, ?)",
                       ((i, each.tobytes(), i % 10) for i, each in enumerate(data, first)))


def filled(path, count=1500, options="", seed=0):
    db, data = connect(path), vectors(count, seed)
    db.execute(f"CREATE VIRTUAL TABLE t USING grape(e float[{SIZE}], n integer{options})")
    insert(db, data)
    return db, data


def nearest(data, query, count=5):
    return np.argsort(np.linalg.norm(data - query, axis=1))[:count].tolist()


def check(db, data):
    for query in vectors(3, 99):
        assert column(db, NEAREST, query.tobytes(), 5) == nearest(data, query)


def is_current(db):
    return info(db)["waiting_rows"] == 0 and info(db)["error"] is None


def test_a_large_table_is_copied_in_parts_and_gets_a_graph(folder):
    db, data = filled(f"{folder}/a.db", 20_000)
    assert info(db) == {"rows": 20_000, "waiting_rows": 20_000, "building": False, "error": None}
    assert column(db, NEAREST, data[-1].tobytes(), 1) == [19_999]
    assert info(db)["waiting_rows"] == 20_000 - 16_384
    rows(db, "SELECT grape_optimize('t')")
    assert info(db) == {"rows": 20_000, "waiting_rows": 0, "building": False, "error": None}
    queries = vectors(50, 1)
    for condition, allowed in [("1", data), ("n = 3", np.where(np.arange(20_000)[:, None] % 10 == 3, data, 99))]:
        found = [set(column(db, f"{NEAREST} AND {condition}", each.tobytes(), 10)) & set(nearest(allowed, each, 10))
                 for each in queries]
        assert sum(map(len, found)) >= 480
    distances = column(db, "SELECT distance FROM t WHERE e MATCH ? AND recall = 0.5", queries[0].tobytes())
    assert distances == sorted(distances) and len(distances) > 19_000
    assert column(db, f"{NEAREST} AND recall = 1", queries[0].tobytes(), 100) == nearest(data, queries[0], 100)


@pytest.mark.parametrize("condition", ["1", "n = 0", "n IN (0, 1)", "n < 1", "n != 1", "n NOTNULL"])
def test_a_search_reads_few_rows(folder, condition):
    db, data = filled(f"{folder}/a.db")
    check(db, data)
    steps = []
    db.set_progress_handler(lambda: bool(steps.append(0)), 10)
    assert len(rows(db, f"{NEAREST} AND {condition}", data[0].tobytes(), 5)) == 5
    assert len(steps) < 30


def test_a_range_of_dates_reads_few_rows():
    db, steps = connect(), []
    db.execute("CREATE VIRTUAL TABLE t USING grape(e float[1], time text)")
    db.executemany("INSERT INTO t (e, time) VALUES (?, datetime(1700000000 + 3600 * ?, 'unixepoch'))",
                   [(f"[{i}]", i) for i in range(2000)])
    rows(db, "SELECT grape_optimize('t')")
    db.set_progress_handler(lambda: bool(steps.append(0)), 10)
    assert column(db, "SELECT time FROM t WHERE e MATCH '[0]' AND k = 1 AND time > '2024-01-20 12'") == [
        "2024-01-20 12:13:20"]
    assert len(steps) < 30


def test_small_tables_and_those_in_memory_have_no_folder(folder):
    check(*filled(f"{folder}/small.db", 999))
    for db, data in (filled(f"{folder}/secret.db", options=", index=memory"), filled(":memory:"),
                     filled(f"file:{folder}/named?vfs=memdb")):
        check(db, data)
        db.execute("CREATE TABLE other(a); ALTER TABLE other ADD b")
        assert is_current(db)
    assert sorted(os.listdir(folder)) == ["secret.db", "small.db"]


def test_each_user_has_a_private_folder(folder):
    db, data = filled(f"{folder}/a.db")
    check(db, data)
    db.close()
    assert stat.S_IMODE(os.stat(f"{folder}/a.db-grape").st_mode) == 0o700
    os.chmod(f"{folder}/a.db-grape", 0o755)
    os.chmod(f"{folder}/a.db", 0o600)
    db = connect(f"{folder}/a.db")
    check(db, data)
    db.close()
    assert stat.S_IMODE(os.stat(f"{folder}/a.db-grape").st_mode) == 0o700
    if os.geteuid() == 0:  # only root can give a folder away
        os.chown(f"{folder}/a.db-grape", 65534, -1)
        db = connect(f"{folder}/a.db")
        check(db, data)
        assert is_current(db) and os.path.isdir(f"{folder}/a.db-grape-0")


def test_an_index_that_cannot_be_written_is_used_as_it_is(folder):
    db, data = filled(f"{folder}/a.db", 1600)
    db.execute("DELETE FROM t WHERE rowid >= 1500")
    check(db, data[:1500])
    insert(db, data[1500:], 1500)
    db.close()
    os.chmod(f"{folder}/a.db-grape", 0o555)
    db = connect(f"{folder}/a.db", flags=apsw.SQLITE_OPEN_READONLY)
    check(db, data)
    assert info(db)["waiting_rows"] == 100


@pytest.mark.parametrize("change", ["ALTER TABLE other ADD b", "SAVEPOINT s; CREATE TABLE x(a); ROLLBACK TO s"])
def test_a_new_schema_lets_no_uncommitted_row_into_the_index(folder, change):
    db, data = filled(f"{folder}/a.db")
    db.execute("CREATE TABLE other(a); BEGIN")
    insert(db, vectors(100, 1) + 50, 2000)
    db.execute(change)
    check(db, data)
    db.execute("ROLLBACK")
    assert is_current(db)


def test_the_schema_can_change_while_a_function_uses_the_table(folder):
    db, _ = filled(f"{folder}/a.db")
    rows(db, "PRAGMA journal_mode=wal")
    other = connect(f"{folder}/a.db")

    def change_schema(event):
        if "graperows" in event["sql"] or "grapelog" in event["sql"]:
            other.execute("CREATE TABLE x(a); DROP TABLE x")

    db.trace_v2(apsw.SQLITE_TRACE_STMT, change_schema)
    rows(db, "SELECT grape_optimize('t')")
    assert is_current(db)


def test_searches_in_transactions_catch_up_with_committed_rows(folder):
    db, data = filled(f"{folder}/a.db")
    db.execute("BEGIN; DELETE FROM t WHERE rowid >= 1400")
    check(db, data[:1400])
    with pytest.raises(apsw.SQLError, match="commit first"):
        rows(db, "SELECT grape_optimize('t')")
    db.execute("ROLLBACK")
    assert info(db)["waiting_rows"] == 100
    check(db, data)


def test_an_old_snapshot_does_not_replace_the_index(folder):
    db, data = filled(f"{folder}/a.db")
    rows(db, "PRAGMA journal_mode=wal")
    reader = connect(f"{folder}/a.db")
    rows(reader, "BEGIN; SELECT count(*) FROM t")
    db.execute("DELETE FROM t WHERE rowid >= 1200")
    check(db, data[:1200])
    insert(db, data[1200:1205], 1200)
    check(reader, data)
    assert info(reader)["waiting_rows"] == 1500 and info(db)["waiting_rows"] == 5


@pytest.mark.parametrize("mode", ["wal", "delete"])
@pytest.mark.parametrize("other_count", [1200, 1500, 1800])
def test_a_foreign_index_is_replaced(folder, mode, other_count):
    other, _ = filled(f"{folder}/other.db", other_count, seed=1)
    rows(other, "SELECT grape_optimize('t')")
    other.close()
    db, data = filled(f"{folder}/a.db")
    rows(db, f"PRAGMA journal_mode={mode}")
    os.rename(f"{folder}/other.db-grape", f"{folder}/a.db-grape")
    check(db, data)
    assert is_current(db)


def test_a_backup_has_all_rows(folder):
    db, data = filled(f"{folder}/a.db")
    db.execute("VACUUM INTO ?", (f"{folder}/copy.db",))
    db.execute("DELETE FROM t WHERE rowid >= 1100")
    check(db, data[:1100])
    copy = connect(f"{folder}/copy.db")
    check(copy, data)
    with db.backup("main", copy, "main") as backup:
        backup.step()
    check(db, data)
    assert is_current(db)


def test_the_log_stays_short(folder):
    db, data = filled(f"{folder}/a.db")
    check(db, data)
    db.execute("DELETE FROM t WHERE rowid >= 1100")
    for _ in range(10):
        db.execute("UPDATE t SET n = n + 1")
    assert column(db, "SELECT count(*) FROM t_grapelog")[0] < 5200
    check(db, data[:1100])
    assert is_current(db)


def test_a_deleted_or_damaged_index_is_built_again(folder):
    db, data = filled(f"{folder}/a.db", 1600)
    db.execute("DELETE FROM t WHERE rowid >= 1500")
    check(db, data[:1500])
    shutil.rmtree(f"{folder}/a.db-grape")
    insert(db, data[1500:], 1500)
    check(db, data)
    assert is_current(db) and os.path.isdir(f"{folder}/a.db-grape")
    db.close()
    for file in Path(f"{folder}/a.db-grape").rglob("MANIFEST*"):
        file.write_bytes(b"x" * 100)
    for _ in range(2):
        db = connect(f"{folder}/a.db")
        check(db, data)
        assert is_current(db)
        db.close()
        os.remove(f"{folder}/a.db-grape/GRAPE")


def test_searches_work_without_a_place_for_the_index(folder):
    db, data = filled(f"{folder}/a.db")
    Path(f"{folder}/a.db-grape").write_text("mine")
    check(db, data)
    assert "a.db-grape" in info(db)["error"] and Path(f"{folder}/a.db-grape").read_text() == "mine"
    with pytest.raises(apsw.SQLError, match=r"a\.db-grape"):
        rows(db, "SELECT grape_optimize('t')")


def test_the_index_follows_its_table(folder):
    db, data = filled(f"{folder}/a.db")
    check(db, data)
    db.execute('ALTER TABLE t RENAME TO "ü/""."')
    assert info(db, 'ü/".')["waiting_rows"] == 0
    db.execute('BEGIN; DROP TABLE "ü/""."; ROLLBACK; ALTER TABLE "ü/""." RENAME TO t')
    assert info(db)["waiting_rows"] == 1500
    check(db, data)
    attached = connect()
    attached.execute("ATTACH ? AS second", (f"{folder}/a.db",))
    assert '"waiting_rows":0' in column(attached, "SELECT grape_info('T', 'second')")[0]
    db.execute("DROP TABLE t")
    assert rows(db, "SELECT name FROM sqlite_schema") == []


def test_a_forked_child_opens_the_index_again(folder):
    db, data = filled(f"{folder}/a.db")
    check(db, data)
    if (child := os.fork()) == 0:
        try:
            own = connect(f"{folder}/a.db")
            check(own, data)
            os._exit(0 if is_current(own) else 1)
        finally:
            os._exit(2)
    assert os.waitpid(child, 0)[1] == 0


def test_threads_write_and_search_at_the_same_time(folder):
    db, data = filled(f"{folder}/a.db")
    rows(db, "PRAGMA journal_mode=wal")

    def work(number):
        own = connect(f"{folder}/a.db")
        own.execute("PRAGMA synchronous=off")
        for part in range(15):
            first, new = 10_000 * number + 100 * part, vectors(40, 100 * number + part) + 50
            own.execute("BEGIN IMMEDIATE")
            insert(own, new, first)
            own.execute("COMMIT")
            assert column(own, NEAREST, new[7].tobytes(), 1) == [first + 7]
            check(own, data)

    with ThreadPoolExecutor(4) as pool:
        list(pool.map(work, range(1, 5)))
    check(db, data)
    assert is_current(db)


def test_a_suspended_process_delays_only_one_search(folder):
    db, data = filled(f"{folder}/a.db")
    with subprocess.Popen(["sqlite3", "-cmd", f".load {PLUGIN}", f"{folder}/a.db"], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as owner:
        print("SELECT grape_optimize('t');", file=owner.stdin, flush=True)
        owner.stdout.readline()
        check(db, data)
        owner.send_signal(signal.SIGSTOP)
        try:
            messages = []
            apsw.config(apsw.SQLITE_CONFIG_LOG, lambda _, message: messages.append(message))
            check(db, data)
            assert sum("grape: the index of t has failed" in each for each in messages) == 1
        finally:
            apsw.config(apsw.SQLITE_CONFIG_LOG, None)
            owner.kill()


def test_optimize_can_be_interrupted():
    db, data = filled(":memory:", 30_000)
    is_done = threading.Event()

    def interrupt_the_build(event):
        # With this statement, a running call of Grape asks whether to stop.
        if event["sql"] == "SELECT 1":
            db.interrupt()
            is_done.set()

    db.trace_v2(apsw.SQLITE_TRACE_STMT, interrupt_the_build)
    with pytest.raises(apsw.InterruptError):
        rows(db, "SELECT grape_optimize('t')")
    db.trace_v2(0, None)
    assert is_done.is_set() and column(db, NEAREST, data[5].tobytes(), 1) == [5]


def test_the_shell_loads_it_by_name_and_dumps_its_tables(folder):
    def shell(name, script):
        return subprocess.run(["sqlite3", "-bail", f"{folder}/{name}"], input=".load grape\n" + script, text=True,
                              env=os.environ | {"LD_LIBRARY_PATH": os.path.dirname(PLUGIN)}, check=True,
                              stdout=subprocess.PIPE).stdout

    page = (Path(__file__).parents[2] / "docs/sqlite.md").read_text(encoding="utf-8")
    script, output = re.search(r"```sql\n(.*?)```\s*```text\n(.*?)```", page, re.S).groups()
    assert shell("page.db", script) == output
    db, data = filled(f"{folder}/a.db")
    check(db, data)
    shell("copy.db", shell("a.db", ".dump"))
    for name in ("a.db", "copy.db"):
        output = shell(name, f"SELECT rowid FROM t WHERE e MATCH '{data[3].tolist()}' ORDER BY distance LIMIT 20;"
                             "SELECT grape_info('t') ->> 'waiting_rows';")
        assert list(map(int, output.split())) == [*nearest(data, data[3], 20), 0]

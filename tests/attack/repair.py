"""Damages the store of a database with two collections, and checks what still works.

`./dev soak` damages every byte of a small database; this one is large enough for compactions.
"""

import os
import pathlib
import random
import shutil
import struct
import threading

from attack_support import (DURABILITY_FULL, NO_BACKGROUND, Database, checksum, expect, files_below,
                            salvage, status_of)

DIM, POINTS = 8, 4000


def point(number, round_number=0):
    text = random.Random(number).randbytes(60).hex()
    return number, [number] * (DIM - 1) + [round_number], {"text": text, "round": round_number}


def create(path):
    # LevelDB moves its first two tables to lower levels, which are rarely compacted.
    for name in "ab":
        db = Database(path)
        db.create(name, DIM)
        db.close()
    db = Database(path)
    for name in "ab":
        db.upsert(name, [point(number) for number in range(POINTS)])
    db.ask("update_aliases", {"actions": [{"create_alias": {"collection_name": "b", "alias_name": "x"}}]})
    db.close()


def largest(path, suffix):
    return max((name for name in files_below(path) if name.endswith(suffix)), key=os.path.getsize)


def flip(name, share):
    data = bytearray(pathlib.Path(name).read_bytes())
    data[int((len(data) - 1) * share)] ^= 0xff
    pathlib.Path(name).write_bytes(data)


def scroll(db, name):
    found = db.ask("scroll_points", {"collection_name": name, "limit": 100_000, "with_vector": True})
    return [(each["id"], each["vector"], each["payload"]) for each in found["points"]]


def damage_first_collection(path):
    """Returns the damaged table. Payloads of `a` fill most of its first half."""
    create(path)
    table = largest(path, ".ldb")
    flip(table, 0.3)
    return table


def compact_away(path, table):
    """Each closing adds a table, and LevelDB merges them when there are four."""
    for round_number in range(1, 30):
        db = Database(path)
        db.upsert("b", [point(number, round_number) for number in range(0, POINTS, 9)])
        db.close()
        if not os.path.exists(table):
            return round_number
    raise AssertionError("the table is still there")


def other_collections_stay_writable(folder):
    path = folder + "/db"
    table = damage_first_collection(path)
    db = Database(path)
    assert os.path.basename(table) in " ".join(db.ask("verify")["problems"])
    assert "collection 'a' is damaged" in db.health()["checks"]["store"]["message"]
    db.close()
    last_round = compact_away(path, table)

    db = Database(path)
    assert scroll(db, "b") == [point(n, last_round if n % 9 == 0 else 0) for n in range(POINTS)]
    expect("scroll", "CORRUPT", lambda: scroll(db, "a"))
    statuses = [status_of(lambda: db.ask("get_points", {"collection_name": "a", "ids": [n]})[0]["payload"]["text"])
                for n in range(POINTS)]
    assert set(statuses) == {"OK", "CORRUPT"} and statuses.count("CORRUPT") < 200
    assert db.health()["level"] == "warning" and "collection 'a'" in db.ask("verify")["problems"][0]
    db.close()
    assert salvage(path, folder + "/copy")["collections"][0]["points"] > POINTS - 200

    db = Database(path)
    db.ask("delete_collection", {"collection_name": "a"})
    db.ask("optimize")
    assert db.health()["checks"]["store"]["level"] == "healthy" and not db.ask("verify")["problems"]


def a_failed_large_write_is_undone_despite_damage(folder):
    path = folder + "/db"
    damage_first_collection(path)
    db = Database(path)
    large = [{"id": POINTS + n, "vector": [1] * DIM, "payload": {"text": "x" * 100_000}} for n in range(100)]
    expect("batch", "NOT_FOUND", lambda: db.ask("batch_update", {"collection_name": "a", "operations": [
        {"upsert": {"points": large}}, {"set_payload": {"points": [1 << 40], "payload": {"n": 1}}}]}))
    db.upsert("b", [point(0)])
    db.close()
    assert Database(path).count("a") == POINTS


def a_long_damaged_stretch_is_one_range(folder):
    path = folder + "/db"
    create(path)
    table = largest(path, ".ldb")
    for permille in range(200, 400, 2):
        flip(table, permille / 1000)
    compact_away(path, table)
    assert len(scroll(Database(path), "b")) == POINTS


def a_restored_table_is_used_again(folder):
    path = folder + "/db"
    table = damage_first_collection(path)
    db = Database(path)
    expect("scroll", "CORRUPT", lambda: scroll(db, "a"))
    db.close()
    flip(table, 0.3)
    assert scroll(Database(path), "a") == [point(number) for number in range(POINTS)]


def a_damaged_row_file_is_replaced(folder):
    create(folder + "/db")
    rows = largest(folder + "/db", ".row")
    flip(rows, 0.5)
    db = Database(folder + "/db")
    db.ask("flush")
    assert not os.path.exists(rows) and not db.ask("verify")["problems"]


def check_salvage(folder, lost_max):
    """Returns the report. At most `lost_max` points may be missing or suspect."""
    path, copy = folder + "/db", folder + "/copy"
    before = {name: pathlib.Path(name).read_bytes() for name in files_below(path)}
    report = salvage(path, copy)
    assert {name: pathlib.Path(name).read_bytes() for name in files_below(path)} == before
    db = Database(copy)
    found = scroll(db, "a") + scroll(db, "x")
    assert all(each == point(each[0]) for each in found) and len(found) >= 2 * POINTS - lost_max, report
    assert not db.ask("verify")["problems"]
    db.close()
    shutil.rmtree(copy)
    return report


def salvage_needs_only_tables_and_vectors(folder):
    create(folder + "/db")
    assert not check_salvage(folder, 0)["problems"]
    for name in ("GRAPE", "CURRENT", "MANIFEST", ".row"):
        for each in files_below(folder + "/db"):
            if name in os.path.basename(each):
                os.remove(each)
        assert name in " ".join(check_salvage(folder, 0)["problems"])
        expect(name, "INVALID", lambda: Database(folder + "/db"))


def salvage_finds_blocks_without_an_index(folder):
    create(folder + "/db")
    flip(largest(folder + "/db", ".ldb"), 1)
    expect("open", "CORRUPT", lambda: Database(folder + "/db"))
    assert len(check_salvage(folder, 0)["problems"]) == 1


def salvage_keeps_the_rest_of_damaged_points(folder):
    damage_first_collection(folder + "/db")
    vectors = largest(folder + "/db", ".vec")
    for share in (0, 0.7, 1):  # header, vectors, footer
        flip(vectors, share)
    report = check_salvage(folder, 400)
    assert len(report["problems"]) == 2
    assert [each["points"] + each["suspect_points"] for each in report["collections"]] == [POINTS, POINTS]


def salvage_finds_collections_without_the_catalogue(folder):
    create(folder + "/db")
    for name in files_below(folder + "/db"):
        if name.endswith(".ldb"):
            flip(name, 0)
    report = salvage(folder + "/db", folder + "/copy")
    name = report["collections"][1]["suspect_name"]
    assert scroll(Database(folder + "/copy"), name) == [
        (number, {"vector-0": vector}, payload) for number, vector, payload in map(point, range(POINTS))]


def salvage_refuses_wrong_paths(folder):
    path = folder + "/db"
    db = Database(path)
    expect("open", "BUSY", lambda: salvage(path, folder + "/copy"))
    db.close()
    expect("exists", "EXISTS", lambda: salvage(path, folder))
    expect("inside", "INVALID", lambda: salvage(path, path + "/copy"))
    expect("missing", "NOT_FOUND", lambda: salvage(folder + "/missing", folder + "/copy"))
    assert os.listdir(folder) == ["db"]


def verify_names_every_damaged_file(folder):
    path = folder + "/db: GRAPE_E_NOMEM: "  # the text of a message must have no effect
    table = damage_first_collection(path)
    files = [name for name in files_below(path) if name.endswith((".vec", ".row"))]
    for name in files:
        flip(name, 0.1)
    for problems in (salvage(path, None)["problems"], Database(path).ask("verify")["problems"]):
        assert all(name in " ".join(problems) for name in [table, *files]), problems


def salvage_does_not_trust_a_shortened_manifest(folder):
    create(folder + "/db")
    os.remove(folder + "/db/store/CURRENT")
    manifest = next(pathlib.Path(folder, "db/store").glob("MANIFEST-*"))
    manifest.write_bytes(manifest.read_bytes()[:-20])
    assert manifest.name in " ".join(check_salvage(folder, 0)["problems"])


def salvage_locks_the_database(folder):
    path = folder + "/db"
    create(path)
    copying = threading.Thread(target=salvage, args=(path, folder + "/copy"))
    copying.start()
    while copying.is_alive() and not os.path.exists(folder + "/copy.unfinished"):
        pass
    status = status_of(lambda: Database(path))
    assert status == "BUSY" or os.path.exists(folder + "/copy"), status
    copying.join()


def salvage_continues_after_a_malformed_payload(folder):
    db = Database(folder + "/open", NO_BACKGROUND)
    db.create("a", DIM)
    db.upsert("a", [point(0), point(1)])
    shutil.copytree(folder + "/open", folder + "/db")
    log = pathlib.Path(largest(folder + "/db", ".log"))
    data = bytearray(log.read_bytes())
    data[data.index(point(1)[2]["text"].encode())] = 0xff  # not UTF-8
    frame, database_id = data.rindex(b"GRFR"), struct.unpack_from("<Q", data, 16)[0]
    head = checksum(data[frame:frame + 72], database_id)
    end = frame + 80 + (struct.unpack_from("<I", data, frame + 8)[0] + 15) // 16 * 16
    struct.pack_into("<Q", data, frame + 72, checksum(data[frame + 80:end], head))
    log.write_bytes(data)
    assert "collection 'a'" in salvage(folder + "/db", folder + "/copy")["problems"][0]
    copy = Database(folder + "/copy")
    assert scroll(copy, "a") == [point(0)] and scroll(copy, "a.suspect") == [(*point(1)[:2], {})]


def health_reports_a_graph_that_cannot_be_built(folder):
    db = Database(folder + "/db", NO_BACKGROUND, memory_bytes_max=16 << 20)
    db.ask("create_collection", {"collection_name": "a", "vectors": {"size": 512, "distance": "Dot"},
                                 "optimizers_config": {"indexing_threshold": 1}})
    for first in range(0, 1000, 50):
        db.upsert("a", [(n, [n % 10] * 511 + [n], {}) for n in range(first, first + 50)])
    db.ask("optimize")
    check = db.health()["checks"]["background"]
    assert check["level"] == "warning" and "collection 'a': memory_bytes_max: too small" in check["message"], check


def health_reports_requests_that_find_damage(folder):
    create(folder + "/db")
    vectors = largest(folder + "/db", ".vec")
    flip(vectors, 0.7)
    db = Database(folder + "/db")
    expect("scroll", "CORRUPT", lambda: scroll(db, "a") + scroll(db, "b"))
    check = db.health()["checks"]["store"]
    assert check["level"] == "warning" and vectors in check["message"], check


def salvage_keeps_the_commits_after_damage_in_the_log(folder):
    pathlib.Path(folder, "key").write_bytes(bytes(32))
    for name, key in (("/plain", None), ("/encrypted", f"file:{folder}/key".encode())):
        path = folder + name
        db = Database(path + ".open", NO_BACKGROUND, DURABILITY_FULL, key=key)
        db.create("a", DIM)
        db.create("unchanged", DIM)
        db.upsert("unchanged", [point(0)])
        db.upsert("a", [point(number) for number in range(3000)])  # uses the vector log
        log = largest(path + ".open", ".log")
        lost_frame = len(pathlib.Path(log).read_bytes().rstrip(bytes(1))) + 100
        db.upsert("a", [point(3000)])
        db.upsert("a", [point(number, 1) for number in range(3001, 3600)])  # needs several frames
        # `optimize` deletes the vector log, and then rewrites the store. Keep the store as it was in between.
        shutil.copytree(path + ".open/store", path + ".store")
        os.link(log, path + ".log")
        db.ask("optimize")
        shutil.copytree(path + ".open", path, ignore=shutil.ignore_patterns("store"))
        os.rename(path + ".store", path + "/store")
        log = shutil.copy(path + ".log", path + "/store/" + os.path.basename(log))
        flip(log, lost_frame / os.path.getsize(log))
        report = salvage(path, path + ".copy", key)
        assert [each["name"] for each in report["collections"]] == ["a", "unchanged", "a.later"], report
        assert scroll(Database(path + ".copy", key=key), "a.later.suspect") == [
            point(number, int(number > 3000)) for number in range(3600) if number != 3000]

"""Tests grape import with valid files, its progress output and signals."""

import gzip
import json
import os
import re
import signal
import struct
import subprocess
import time

from cli_support import (GRAPE, count, grape, make, npy_bytes, open_terminal, read_terminal, rows,
                         start, write, write_lines, write_npy)

UUID = "6f9619ff-8b86-d011-b42d-00c04fc964ff"


def points(folder, collection="c"):
    lines = grape(folder, "scroll", "db", collection, "--all", "--vectors", "--json").out
    return [json.loads(line) for line in lines.splitlines()]


def vectors_of(folder, collection="c"):
    return [point["vector"] for point in points(folder, collection)]


def each_type_of_npy_comes_in(folder):
    values = rows(7, 5)
    for descr, name in (("<f4", "float32"), ("<f2", "float16"), ("|u1", "uint8")):
        file = write_npy(folder, values, name=f"{name}.npy", descr=descr)
        done = grape(folder, "import", "db", name, file, "--create", "--distance", "euclid")
        assert done.out.startswith("imported 7 points in "), done.out
        assert vectors_of(folder, name) == values
        params = grape(folder, "info", "db", name, "--json").json()["config"]["params"]["vectors"]
        assert (params["datatype"], params["size"]) == (name, 5)


def signed_bits_of_npy_stay_signed(folder):
    values = [[-128, -1, 5], [127, 0, -7]]
    grape(folder, "import", "db", "c", write_npy(folder, values, descr="|i1"), "--create", "--distance", "hamming")
    assert vectors_of(folder) == values


def other_types_of_npy_become_float32(folder):
    values = [[0, 127, 3], [1, 100, 5]]
    types = ("<f8", "|i1", "<i2", ">i2", "<i4", "<i8", "<u2", "<u4", "<u8", ">f4")
    for number, descr in enumerate(types):
        name = f"c{number}"
        file = write_npy(folder, values, name=f"{name}.npy", descr=descr)
        grape(folder, "import", "db", name, file, "--create", "--distance", "euclid", "--batch", 1)
        assert vectors_of(folder, name) == values, descr
        assert "3 x float32" in grape(folder, "info", "db", name).out
    values[0][0] = -128
    grape(folder, "import", "db", "c1", write_npy(folder, values, descr="|i1"), "--replace")
    assert vectors_of(folder, "c1") == values


def vector_files_may_be_compressed_or_piped(folder):
    values = rows(2001, 3)
    packed = gzip.compress(npy_bytes(values, ">f2"))
    grape(folder, "import", "db", "a", write(folder, "a.npy.gz", packed), "--create", "--distance", "l2")
    grape(folder, "import", "db", "b", "-", "--format", "npy", "--create", "--distance", "l2",
          stdin=npy_bytes(values))
    assert vectors_of(folder, "a") == vectors_of(folder, "b") == values
    assert "float16" in grape(folder, "info", "db", "a").out


def each_version_of_npy_comes_in(folder):
    make(folder)
    for version in (1, 2, 3):
        grape(folder, "import", "db", "c", write_npy(folder, rows(2, 3, version), version=version),
              "--replace")
        assert vectors_of(folder) == rows(2, 3, version)


def fvecs_and_bvecs_come_in(folder):
    values = rows(2001, 3)
    fvecs = b"".join(struct.pack("<i3f", 3, *row) for row in values)
    grape(folder, "import", "db", "f", write(folder, "v.fvecs", fvecs), "--create", "--distance",
          "euclid")
    assert vectors_of(folder, "f") == values
    bvecs = b"".join(struct.pack("<i3B", 3, *map(int, row)) for row in values)
    grape(folder, "import", "db", "b", write(folder, "v.bvecs", bvecs), "--create", "--distance",
          "euclid")
    assert vectors_of(folder, "b") == values


def an_empty_npy_brings_nothing(folder):
    make(folder)
    done = grape(folder, "import", "db", "c", write_npy(folder, [], shape=(0, 3)), "--json")
    assert done.json()["points"] == 0 and count(folder) == 0


def json_lines_are_points(folder):
    make(folder)
    text = ('\ufeff{"id": 1, "vector": [1, 2, 3], "payload": {"a": [1.0, 1, "\\u00fc\\n"]}}\r\n\n'
            f'{{"payload": null, "vector": [4, 5, 6], "id": "{UUID}", "version": 7}}\n'
            '  {"id": "text", "vector": [7, 8, 9]}')
    grape(folder, "import", "db", "c", write(folder, "p.jsonl", text))
    got = points(folder)
    assert [p["id"] for p in got] == [1, UUID, "text"]
    assert got[0]["payload"] == {"a": [1.0, 1, "\u00fc\n"]}
    assert [p["vector"] for p in got] == [[1, 2, 3], [4, 5, 6], [7, 8, 9]]


def json_lines_come_from_a_pipe_too(folder):
    make(folder)
    lines = "".join(json.dumps({"id": i, "vector": [1, 2, i]}) + "\n" for i in range(2500))
    done = grape(folder, "import", "db", "c", "-", "--format", "jsonl", "--json",
                 stdin=lines.encode())
    assert done.json()["points"] == 2500 and done.json()["requests"] == 3 and count(folder) == 2500


def lines_may_be_compressed(folder):
    make(folder)
    lines = [{"id": i, "vector": [1, 2, i], "payload": {"text": f"{i}" * 50}} for i in range(3000)]
    text = "".join(json.dumps(line) + "\n" for line in lines).encode()
    packed = gzip.compress(text[:100000]) + gzip.compress(text[100000:])
    grape(folder, "import", "db", "c", write(folder, "p.jsonl.gz", packed))
    assert [p["payload"] for p in points(folder)] == [line["payload"] for line in lines]
    make(folder, collection="piped")
    grape(folder, "import", "db", "piped", "-", "--format", "jsonl", stdin=packed)
    assert count(folder, "piped") == 3000
    payloads = write(folder, "payloads.jsonl.gz", gzip.compress(b'{"a": 1}\n' * 5))
    grape(folder, "import", "db", "new", write_npy(folder, rows(5, 3)), "--payloads", payloads,
          "--create")
    assert points(folder, "new")[4]["payload"] == {"a": 1}


def lines_tell_the_dimension_of_a_new_collection(folder):
    file = write_lines(folder, [{"id": i, "vector": [1, 2, i, 4]} for i in range(3)])
    grape(folder, "import", "db", "c", file, "--create", "--distance", "L2")
    assert vectors_of(folder) == [[1, 2, i, 4] for i in range(3)]
    text = '{"text": "a", "embedding": [1, 2]}\n{"text": "b", "embedding": [3, 4]}\n'
    grape(folder, "import", "db", "d", "-", "--format", "jsonl", "--vector-field", "embedding",
          "--using", "x", "--create", "--distance", "l2", stdin=text.encode())
    assert vectors_of(folder, "d") == [{"x": [1, 2]}, {"x": [3, 4]}]
    file = write_lines(folder, [{"id": 1, "vector": {"a": [1, 2], "b": [1, 2, 3]}}])
    grape(folder, "import", "db", "e", file, "--create")
    assert "vector b" in grape(folder, "info", "db", "e").out


def any_objects_become_points(folder):
    make(folder)
    lines = [{"word": "oak", "embedding": [1, 2, 3], "n": 1},
             {"n": 2, "embedding": [4, 5, 6], "word": "elm"}]
    name = write_lines(folder, lines)
    grape(folder, "import", "db", "c", name, "--vector-field", "embedding", "--id-field", "word")
    got = points(folder)
    assert [(p["id"], p["payload"], p["vector"]) for p in got] == [
        ("elm", {"n": 2}, [4, 5, 6]), ("oak", {"n": 1}, [1, 2, 3])]
    make(folder, collection="numbered")
    grape(folder, "import", "db", "numbered", name, "--vector-field", "embedding")
    assert [p["id"] for p in points(folder, "numbered")] == [0, 1]
    assert points(folder, "numbered")[1]["payload"] == {"n": 2, "word": "elm"}


def payloads_lie_beside_vectors(folder):
    make(folder)
    values = rows(2500, 3)
    file = write_npy(folder, values)
    lines = [{"key": f"k{i:04}", "i": i} for i in range(2500)]
    payloads = write_lines(folder, lines)
    grape(folder, "import", "db", "c", file, "--payloads", payloads, "--id-field", "key")
    got = points(folder)
    assert [p["payload"] for p in got] == lines and [p["vector"] for p in got] == values
    assert got[17]["id"] == "k0017"
    make(folder, collection="n")
    grape(folder, "import", "db", "n", file, "--payloads", payloads, "--first-id", 10000)
    got = points(folder, "n")
    assert got[0]["id"] == 10000 and got[0]["payload"] == lines[0] and len(got) == 2500


def skip_and_limit_choose_a_part(folder):
    values = rows(50, 3)
    file = write_npy(folder, values)
    payloads = write_lines(folder, [{"i": i} for i in range(50)], "payloads.jsonl")
    lines = write_lines(folder, [{"id": i, "vector": v} for i, v in enumerate(values)])
    for name, words in (("a", [file]), ("b", [file, "--payloads", payloads]), ("c", [lines])):
        make(folder, collection=name)
        grape(folder, "import", "db", name, *words, "--skip", 10, "--limit", 7, "--batch", 3)
        got = points(folder, name)
        assert [p["id"] for p in got] == list(range(10, 17)), (name, got)
        assert [p["vector"] for p in got] == values[10:17]
        grape(folder, "import", "db", name, *words, "--skip", 45)
        assert count(folder, name) == 12
        assert "imported 0 points" in grape(folder, "import", "db", name, *words, "--skip", 99).out
    assert points(folder, "b")[0]["payload"] == {"i": 10}


def a_second_file_does_not_overwrite_the_first(folder):
    make(folder)
    january, february = rows(20, 3), rows(5, 3, first=2)
    grape(folder, "import", "db", "c", write_npy(folder, january))
    file = write_npy(folder, february, name="february.npy")
    lines = write_lines(folder, [{"embedding": vector} for vector in february])
    by_field = ["--vector-field", "embedding"]
    for words in ([file], [lines, *by_field]):
        grape(folder, "import", "db", "c", *words, code=5,
              text="collection 'c' already has 20 points: use --append to number the new points "
                   "from 20, --replace to overwrite from 0, or --skip 20 to resume")
        grape(folder, "import", "db", "c", *words, "--skip", 4, code=5, text="--append")
    assert vectors_of(folder) == january
    grape(folder, "import", "db", "c", file, "--append")
    grape(folder, "import", "db", "c", lines, *by_field, "--append", "--skip", 2)
    assert [p["id"] for p in points(folder)] == list(range(28))
    assert vectors_of(folder) == january + february + february[2:]
    grape(folder, "import", "db", "c", file, "--replace")
    assert vectors_of(folder) == february + january[5:] + february + february[2:]


def append_follows_the_greatest_number(folder):
    make(folder)
    given = [2**63 + 5, 7, "text", UUID]
    file = write_npy(folder, rows(2, 3))
    grape(folder, "import", "db", "c", write_lines(folder, [{"id": "text", "vector": [1, 2, 3]}]))
    grape(folder, "import", "db", "c", file, code=5, text="already has 1 point:")
    grape(folder, "import", "db", "c", file, "--append")
    assert [p["id"] for p in points(folder)] == [0, 1, "text"]
    grape(folder, "import", "db", "c",
          write_lines(folder, [{"id": i, "vector": [1, 2, 3]} for i in given]))
    grape(folder, "import", "db", "c", file, "--append")
    assert {2**63 + 6, 2**63 + 7} <= {p["id"] for p in points(folder)} and count(folder) == 8
    grape(folder, "import", "db", "c", file, "--first-id", 2**64 - 2)
    grape(folder, "import", "db", "c", file, "--append", code=4, text="no ids are left")


def a_named_vector_is_filled(folder):
    grape(folder, "create", "db", "c", "--vector", "a:3:euclid", "--vector", "b:2:euclid")
    grape(folder, "import", "db", "c", write_npy(folder, rows(3, 3)), "--using", "a")
    assert points(folder)[0]["vector"] == {"a": rows(1, 3)[0]}
    name = write_lines(folder, [{"id": 0, "vector": [1, 2]}, {"id": 5, "vector": {"b": [3, 4]}}])
    grape(folder, "import", "db", "c", name, "--using", "b")
    assert [p["vector"] for p in points(folder) if p["id"] in (0, 5)] == [{"b": [1, 2]},
                                                                          {"b": [3, 4]}]
    grape(folder, "import", "db", "named", write_npy(folder, rows(3, 3)), "--using", "x", "--create")
    assert list(points(folder, "named")[0]["vector"]) == ["x"]


def each_durability_is_taken(folder):
    make(folder)
    file = write_npy(folder, rows(10, 3))
    for level in ("full", "group", "none"):
        grape(folder, "import", "db", "c", file, "--durability", level, "--replace")
    grape(folder, "import", "db", "c", file, "--durability", "some", code=2, text="expected full")
    assert count(folder) == 10


def create_leaves_a_collection_alone_that_is_there(folder):
    make(folder)
    file = write_npy(folder, rows(10, 3))
    for words in (["--create"], []):
        grape(folder, "import", "db", "c", file, *words, "--distance", "dot", code=4,
              text="--distance: dot, but the collection 'c' has euclid")
    assert count(folder) == 0
    assert "warning" not in grape(folder, "import", "db", "c", file, "--replace", "--distance", "l2").err
    assert "Euclid" in grape(folder, "info", "db", "c").out


def a_log_gets_plain_lines(folder):
    make(folder)
    file = write_npy(folder, rows(100, 3))
    done = grape(folder, "import", "db", "c", file, "--batch", 5)
    lines = done.err.splitlines()
    assert len(lines) == 4, done.err
    assert re.match(r"import: 25 %, 25 of 100 points, [\d,]+/s, \d+ s left$", lines[0]), lines
    assert re.match(r"import: 100 %, 100 of 100 points, [\d,]+/s$", lines[-1]), lines
    for quiet in ("--quiet", "--json"):
        assert grape(folder, "import", "db", "c", file, "--replace", quiet).err == ""


def graph_of(folder, collection):
    lines = grape(folder, "info", "db", collection).out.splitlines()
    return next(" ".join(line.split()[1:]) for line in lines if line.startswith("graph "))


def an_import_ends_with_a_graph(folder):
    make(folder)
    file = write_npy(folder, rows(6000, 3))
    # The first import is too small for a graph. The second leaves no time to build one.
    grape(folder, "import", "db", "c", file, "--no-optimize")
    grape(folder, "import", "db", "c", file, "--append", "--no-optimize", "--batch", 6000)
    assert graph_of(folder, "c") == "0 of 12,000 points; run grape optimize"
    grape(folder, "optimize", "db", "other", code=3, text="no collection 'other'")
    grape(folder, "optimize", "db", "c")
    assert graph_of(folder, "c") == "12,000 of 12,000 points"
    grape(folder, "import", "db", "c", file, "--append")
    assert graph_of(folder, "c") == "18,000 of 18,000 points"
    done = grape(folder, "optimize", "db").out
    assert re.fullmatch(r"optimized in [\d.]+ s; 18,000 vectors are in a graph\n", done), done
    assert grape(folder, "optimize", "db", "--json").json()["indexed_vectors"] == 18000


def a_terminal_gets_a_bar(folder):
    make(folder)
    file = write_npy(folder, rows(100, 3))
    master, slave = open_terminal(60)
    process = subprocess.Popen([GRAPE, "import", "db", "c", file, "--batch", "5"], cwd=folder,
                               stdout=subprocess.PIPE, stderr=slave)
    os.close(slave)
    shown = read_terminal(master)
    out = process.communicate()[0]
    assert process.returncode == 0 and out.startswith(b"imported 100 points"), out
    drawn = shown.split("\r")
    # There is no rate if the first 5 points took less than a millisecond.
    assert re.match(r"\[#*\.+\] 5 %, 5 of 100 points, ([\d,]+/s|\d+ s left)", drawn[1]), drawn
    assert drawn[-1] == "\x1b[K", drawn
    assert all(len(line.replace("\x1b[K", "")) < 60 for line in drawn)


def interrupt_while(folder, process, send):
    """Sends a signal after the first progress line. Returns the number of imported points."""
    assert process.stderr.readline().startswith(b"import: ")
    os.kill(process.pid, send)
    rest = process.stderr.read().decode()
    assert process.wait() == 130, (process.returncode, rest)
    message = rest.strip().splitlines()[-1]
    found = re.search(r"interrupted; ([\d,]+) points imported, resume with --skip (\d+)$", message)
    assert found and found.group(1).replace(",", "") == found.group(2), message
    assert count(folder) == int(found.group(2))
    return int(found.group(2))


def ctrl_c_leaves_whole_requests_and_says_how_many(folder):
    make(folder)
    write_npy(folder, rows(40000, 3))
    process = start(folder, "import", "db", "c", "vectors.npy", "--batch", 10)
    there = interrupt_while(folder, process, signal.SIGINT)
    assert there % 10 == 0 and 0 < there < 40000
    grape(folder, "verify", "db")
    grape(folder, "import", "db", "c", "vectors.npy", "--skip", there)
    assert [p["id"] for p in points(folder)] == list(range(40000))


def start_with_a_silent_pipe(folder, number):
    """Starts an import that reads `number` points from a pipe and then waits for more."""
    make(folder)
    process = start(folder, "import", "db", "c", "-", "--format", "jsonl", "--batch", 10, stdin=-1)
    lines = "".join(json.dumps({"id": i, "vector": [1, 2, i]}) + "\n" for i in range(number))
    process.stdin.write(lines.encode())
    process.stdin.flush()
    return process


def ctrl_c_is_heard_while_a_pipe_is_silent(folder):
    process = start_with_a_silent_pipe(folder, 25)
    assert interrupt_while(folder, process, signal.SIGTERM) in (10, 20)
    process.stdin.close()


def two_signals_at_once_are_one(folder):
    """`timeout` can send two signals in quick succession."""
    process = start_with_a_silent_pipe(folder, 25)
    assert process.stderr.readline().startswith(b"import: ")
    for send in (signal.SIGSTOP, signal.SIGINT, signal.SIGTERM, signal.SIGCONT):
        os.kill(process.pid, send)
    assert b"interrupted; " in process.stderr.read()
    assert process.wait() == 130, process.returncode
    process.stdin.close()


def fill_pipe(descriptor):
    """Writes to the pipe until it is full."""
    own = os.open(f"/proc/self/fd/{descriptor}", os.O_WRONLY | os.O_NONBLOCK)
    try:
        while True:
            os.write(own, b" ")
    except BlockingIOError:
        os.close(own)


def wait_until_blocked(process):
    """Waits until no thread of the process runs or waits for a core or the disk, and the main one has stopped."""
    def status(thread):
        try:
            with open(f"/proc/{process.pid}/task/{thread}/status", encoding="utf-8") as file:
                return re.findall(r"(?:State|ctxt_switches):\s+(\w+)", file.read())
        except OSError:  # the thread has ended
            return ["X"]
    before = None
    while (any(status(each)[0] in "RD" for each in os.listdir(f"/proc/{process.pid}/task"))
           or before != (before := status(process.pid))):
        time.sleep(0.1)


def wait_for_a_quarter(stream):
    """Skips the progress lines that a slow import prints before that for the first quarter."""
    assert any(line.startswith(b"import: 25 %") for line in iter(stream.readline, b""))


def a_later_signal_ends_the_program(folder):
    make(folder)
    write_npy(folder, rows(40000, 3))
    out, into = os.pipe()
    process = start(folder, "import", "db", "c", "vectors.npy", "--batch", 10, stderr=into)
    wait_for_a_quarter(open(out, "rb", buffering=0, closefd=False))
    # The import blocks when it writes its next progress line.
    fill_pipe(into)
    wait_until_blocked(process)
    process.send_signal(signal.SIGINT)
    wait_until_blocked(process)
    time.sleep(1)  # signals in quick succession count as one
    assert process.poll() is None
    process.send_signal(signal.SIGTERM)
    assert process.wait(60) == -signal.SIGTERM, process.returncode
    process.stdout.close()
    os.close(into)
    os.close(out)
    there = count(folder)
    assert there % 10 == 0 and 10000 <= there < 40000, there
    grape(folder, "verify", "db")


def a_killed_import_leaves_whole_requests(folder):
    make(folder)
    write_npy(folder, rows(40000, 3))
    process = start(folder, "import", "db", "c", "vectors.npy", "--batch", 10)
    wait_for_a_quarter(process.stderr)
    process.kill()
    process.communicate()
    there = count(folder)
    assert there % 10 == 0 and 10000 <= there < 40000, there
    assert [p["id"] for p in points(folder)] == list(range(there))
    grape(folder, "verify", "db")

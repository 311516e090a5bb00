"""Shared helpers of the command line tests: running grape, which GRAPE_PROGRAM names, and writing vector files."""

import json
import os
import struct
import subprocess
import sys

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "..", "support"))

from programs import built  # noqa: E402
from terminal import open_terminal, read_terminal  # noqa: E402

GRAPE = built("GRAPE_PROGRAM")


class Ran:
    """Exit code and output of a finished grape process."""

    def __init__(self, done):
        self.code = done.returncode
        self.out = done.stdout.decode()
        self.err = done.stderr.decode()

    def json(self):
        return json.loads(self.out)

    def points(self):
        """The points that grape prints as JSON lines."""
        return [json.loads(line) for line in self.out.splitlines()]

    def error(self):
        """The error that grape reports with --json."""
        return json.loads(self.err.strip().splitlines()[-1])["error"]


def grape(folder, *words, code=0, stdin=None, text=None):
    """Runs grape in `folder`. Checks the exit code, unless `code` is None, and that stderr contains
    `text`, if given."""
    done = Ran(subprocess.run([GRAPE, *map(str, words)], cwd=folder, input=stdin or b"",
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, check=False))
    shown = f"grape {' '.join(map(str, words))}\nstdout: {done.out[:2000]}\nstderr: {done.err[:2000]}"
    assert code in (done.code, None), f"exit code {done.code}, expected {code}\n{shown}"
    if text is not None:
        assert text in done.err, f"expected in stderr: {text}\n{shown}"
    return done


def on_terminal(folder, *words, columns=80):
    """Runs grape with a terminal as stdout. Returns the lines that it prints."""
    master, slave = open_terminal(columns)
    process = start(folder, *words, stdout=slave)
    os.close(slave)
    shown = read_terminal(master)
    error = process.communicate()[1]
    assert process.returncode == 0, error
    return shown.replace("\r\n", "\n").splitlines()


def start(folder, *words, **options):
    streams = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE, **options}
    return subprocess.Popen([GRAPE, *map(str, words)], cwd=folder, **streams)


def count(folder, collection="c"):
    return int(grape(folder, "count", "db", collection).out)


def rows(number, dim, first=1):
    """Vectors of small positive numbers, which repeat every 11 rows."""
    return [[float((row * 7 + column * 3) % 11 + first) for column in range(dim)]
            for row in range(number)]


FORMATS = {"<f4": "f", "<f2": "e", "|u1": "B", "<f8": "d", ">f4": "f", "|i1": "b", "<i8": "q",
           "<i2": "h", ">i2": "h", "<i4": "i", "<u2": "H", "<u4": "I", "<u8": "Q", ">f2": "e"}


def npy_bytes(vectors, descr="<f4", shape=None, fortran=False, header=None, version=1, data=None):
    if header is None:
        shape = shape if shape is not None else (len(vectors), len(vectors[0]) if vectors else 0)
        header = f"{{'descr': '{descr}', 'fortran_order': {fortran}, 'shape': {shape}, }}"
    size = "<H" if version == 1 else "<I"
    text = header.encode()
    text += b" " * (-(len(text) + 8 + struct.calcsize(size) + 1) % 64) + b"\n"
    if data is None:
        letter = FORMATS.get(descr, "f")
        number = int if letter in "BbqhiHIQ" else float
        order = ">" if descr.startswith(">") else "<"
        data = b"".join(struct.pack(order + letter * len(row), *map(number, row)) for row in vectors)
    return b"\x93NUMPY" + bytes([version, 0]) + struct.pack(size, len(text)) + text + data


def write(folder, name, data):
    path = os.path.join(folder, name)
    with open(path, "wb") as file:
        file.write(data if isinstance(data, bytes) else data.encode())
    return name


def write_npy(folder, vectors, name="vectors.npy", **options):
    return write(folder, name, npy_bytes(vectors, **options))


def write_lines(folder, objects, name="points.jsonl"):
    return write(folder, name, "".join(json.dumps(value) + "\n" for value in objects))


def make(folder, dim=3, distance="euclid", collection="c"):
    grape(folder, "create", "db", collection, "--dim", dim, "--distance", distance)


POINTS = [{"id": 1, "vector": [1, 0, 0], "payload": {"word": "oak", "kind": {"a": 1}}},
          {"id": 2, "vector": [0, 1, 0], "payload": {"word": "elm"}},
          {"id": "word/yew", "vector": [0, 0, 1]},
          {"id": "6f9619ff-8b86-d011-b42d-00c04fc964ff", "vector": [1, 1, 1]}]


def fill(folder):
    make(folder)
    grape(folder, "import", "db", "c", write_lines(folder, POINTS))


def files_of(folder):
    """Maps the path of each file below `folder` to its content."""
    found = {}
    for base, _, names in os.walk(folder):
        for name in names:
            path = os.path.join(base, name)
            with open(path, "rb") as file:
                found[os.path.relpath(path, folder)] = file.read()
    return found


def flip_byte(path, offset):
    with open(path, "r+b") as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ 0xFF]))

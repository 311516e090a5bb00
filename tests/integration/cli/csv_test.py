"""Tests the import of CSV files."""

import csv
import gzip
import io
import json
import os
import random

import pytest
from cli_support import count, grape, make, rows, write, write_npy

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))


def import_payloads(folder, text, *words, name="p.csv"):
    """Imports CSV as the payloads of vectors. Returns the payloads."""
    lines = len(list(csv.reader(io.StringIO(text)))) - 1
    vectors = write_npy(folder, rows(lines, 3))
    data = gzip.compress(text.encode()) if name.endswith(".gz") else text
    grape(folder, "import", "db", "c", vectors, "--payloads", write(folder, name, data), "--create",
          "--replace", *words)
    return [p["payload"] for p in grape(folder, "scroll", "db", "c", "--all").points()]


def columns_have_types(folder):
    text = ("name,n,x,yes,zip,mixed,none,big\r\n"
            'oak,1,0.5,True,007,1,,1\r\n'
            '"a ""b"", c\nd",-2,1e-05,FALSE,123,x,,123456789012345678901234567890\r\n'
            '"",,"3","true",5,true,,2\r\n')
    big = "123456789012345678901234567890"
    for name in ("p.csv", "p.csv.gz", "P.CSV"):
        assert import_payloads(folder, text, name=name) == [
            {"name": "oak", "n": 1, "x": 0.5, "yes": True, "zip": "007", "mixed": "1", "none": None,
             "big": "1"},
            {"name": 'a "b", c\nd', "n": -2, "x": 1e-05, "yes": False, "zip": "123", "mixed": "x",
             "none": None, "big": big},
            {"name": "", "n": None, "x": 3, "yes": True, "zip": "5", "mixed": "true", "none": None,
             "big": "2"}]


def numbers_that_become_text_cause_a_warning(folder):
    text = 'v,price,title,n\n[1],1.5,1984,1\n[2],n/a,Emma,\n[3],2,Ulysses,3\n'
    write_npy(folder, rows(3, 1))
    write(folder, "P.CSV", text)
    for words in (["P.CSV", "--vector-field", "v"], ["vectors.npy", "--payloads", "P.CSV"]):
        done = grape(folder, "import", "db", "c", *words, "--create", "--replace",
                     text='warning: P.CSV: line 3: "price" is not a number here, so the whole column')
        assert done.err.count("warning") == 1, done.err


@pytest.mark.extra
def random_text_comes_back(folder):
    print(f"seed {SEED}")
    random_ = random.Random(SEED)
    cells = ["", " ", "a", '"', ",", "\n", "\r\n", ";", "\u00fc", "x" * 300000, '"",', "\t"]
    table = [["a", 'b "c"', "d,e"]] + [["".join(random_.choices(cells, k=3)) for _ in range(3)]
                                       for _ in range(50)]
    table[1] = ["text"] * 3
    for options in ({}, {"quoting": csv.QUOTE_ALL}, {"delimiter": ";"}, {"delimiter": "\t"}):
        out = io.StringIO()
        csv.writer(out, **options).writerows(table)
        text = "\ufeff" + out.getvalue()
        delimiter = options.get("delimiter")
        words = [] if delimiter is None else ["--delimiter", "tab" if delimiter == "\t" else delimiter]
        write_npy(folder, rows(50, 3))
        grape(folder, "import", "db", "c", "vectors.npy", "--payloads", write(folder, "p.csv", text),
              "--create", "--replace", *words)
        got = [p["payload"] for p in grape(folder, "scroll", "db", "c", "--all").points()]
        # An empty cell without quotes is null.
        got = [[row[name] or "" for name in table[0]] for row in got]
        assert got == table[1:]


def a_column_can_contain_the_vectors(folder):
    text = 'word,embedding,n\noak,"[1, 2, 3]",1\nelm,"[4, 5, 6]",2\n'
    grape(folder, "import", "db", "c", write(folder, "a.csv", text), "--vector-field", "embedding",
          "--id-field", "word", "--create", "--distance", "L2")
    got = grape(folder, "scroll", "db", "c", "--vectors").points()
    assert [(p["id"], p["payload"], p["vector"]) for p in got] == [
        ("elm", {"n": 2}, [4, 5, 6]), ("oak", {"n": 1}, [1, 2, 3])]
    grape(folder, "import", "db", "d", "-", "--format", "csv", "--vector-field", "embedding", "--create",
          stdin=text.encode())
    assert count(folder, "d") == 2


def invalid_files_are_refused(folder):
    make(folder)
    write_npy(folder, rows(2, 3))
    for text, error in (
            ("", "is empty; expected a header"),
            ("a,b\n1,2\n1\n", "line 3: has 1 cells, but the header has 2"),
            ('a,b\n"1\n2",3\n1,2,3\n', "line 4: has 3 cells"),
            ("a,a\n1,2\n3,4\n", "line 1: two columns have the name 'a'"),
            ("a,\n1,2\n3,4\n", "line 1: column 2 has no name"),
            ('a,b\n1,2\n"3,4\n', "line 3: a closing quote is missing"),
            ('a,b\n1,2\n"3"x,4\n', "line 3: unexpected text after a closing quote: x"),
            ("a,b\n1,2\n", "has 1 payloads, but vectors.npy has 2 rows"),
            (b"a,b\n\xc3\xbc,2\n\xfc,4\n", "line 3: not UTF-8")):
        grape(folder, "import", "db", "c", "vectors.npy", "--payloads", write(folder, "p.csv", text),
              code=4, text="p.csv: " + error)
    write(folder, "v.csv", 'v\n"[1, 2, 3]"\n[1 2 x]\n')
    grape(folder, "import", "db", "c", "v.csv", "--vector-field", "v", code=4,
          text='line 3: "v": expected an array of numbers')
    grape(folder, "import", "db", "c", "v.csv", "--vector-field", "w", code=4, text="w: is required")
    grape(folder, "import", "db", "c", "v.csv", code=2, text="--vector-field must name the column")
    grape(folder, "import", "db", "c", "v.csv", "--vector-field", "v", "--delimiter", "ab", code=2,
          text="--delimiter: expected a single character")
    assert count(folder) == 0


def any_text_is_read_or_refused(folder):
    """Random text never crashes the program or causes an internal error."""
    make(folder)
    random_ = random.Random(SEED)
    tokens = [b'"', b'"', b",", b",", b"\n", b"\r\n", b"\r", b"v", b"1", b"true", b"[1,2,3]", b"\xff", b"\0", b" "]
    codes = set()
    for _ in range(200):
        start = random_.choice([b"", b"v\n", b'v,a\n"[1,2,3]",1\n'])
        text = start + b"".join(random_.choices(tokens, k=random_.randrange(9)))
        done = grape(folder, "import", "db", "c", write(folder, "p.csv", text), "--vector-field", "v",
                     "--replace", "--no-optimize", code=None)
        assert done.code in (0, 4), (text, done.err)
        codes.add(done.code)
    assert codes == {0, 4}


def types_are_those_of_the_whole_file_after_a_resume(folder):
    text = "a\n1\n2\nx\n"
    payloads = import_payloads(folder, text, "--limit", 1)
    assert payloads == [{"a": "1"}]
    assert json.dumps(import_payloads(folder, text, "--skip", 1)[1]) == '{"a": "2"}'

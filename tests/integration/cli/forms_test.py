"""Tests that files give the same points in the forms in which programs and people save them."""

import base64
import csv
import io
import json
import os
import random
import struct

from cli_support import count, grape, npy_bytes, rows, write, write_lines, write_npy

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))
FIELDS = ["--vector-field", "v", "--id-field", "id", "--distance", "dot"]
TABLE = [["id", "city", "price", "v"], ["1", "São Paulo, €", "1250.5", "[1.0, 0.5]"],
         ["A7", "Oslo", "3.25", "[0.25, 1.0]"]]
POINTS = [(1, {"city": "São Paulo, €", "price": 1250.5}, [1, 0.5]), ("A7", {"city": "Oslo", "price": 3.25}, [0.25, 1])]
OBJECTS = [{"id": point, **payload, "v": vector} for point, payload, vector in POINTS]


def as_csv(table=TABLE, **options):
    out = io.StringIO()
    csv.writer(out, **options).writerows(table)
    return out.getvalue()


def stored(folder, name="c"):
    return [(each["id"], each["payload"], each["vector"])
            for each in grape(folder, "scroll", "db", name, "--all", "--vectors").points()]


def imported(folder, name, content, *words, fields=FIELDS):
    """Returns the points and the warnings."""
    grape(folder, "delete", "db", "c", "--collection", code=None)
    done = grape(folder, "import", "db", "c", write(folder, name, content), *fields, *words, "--create", "--json",
                 "--no-optimize")
    return stored(folder), " ".join(done.json()["warnings"])


def all_forms_of_a_table_give_its_points(folder):
    clean, semicolons = as_csv(), as_csv(delimiter=";")
    psql = (" id |     city     | price  |     v\n----+--------------+--------+------------\n"
            " 1  | São Paulo, € | 1250.5 | [1,0.5]\n A7 | Oslo         |   3.25 | {0.25,1}\n(2 rows)\n\n")
    for text, warning, *words in [
            (clean, ""), (semicolons, ""), (as_csv(delimiter="|"), ""), (as_csv(quoting=csv.QUOTE_ALL), ""),
            (as_csv(delimiter="\t").encode("utf-16"), ""), (clean.encode("utf-16-be"), ""), (psql, ""),
            (clean.replace("id,", "ID,").replace(",v", ",V"), ""),
            (clean.encode("utf-8-sig"), ""), (semicolons.encode("cp1252"), "Windows-1252"),
            (as_csv(lineterminator="\r"), ""), (as_csv(lineterminator="\r\r\n"), ""), ("sep=;\r\n" + semicolons, ""),
            (as_csv(lineterminator="\n\n"), ""), (as_csv([*TABLE[:2], [""] * 4, TABLE[2], [""] * 4]), ""),
            (as_csv([[*row, "", ""] for row in TABLE]), ""), ("Prices of 2026\n\n" + clean, "header is in line 3"),
            ("Prices;;;\r\n" + semicolons, "header is in line 2"),
            (as_csv([[str(i - 1) if i else "", *row] for i, row in enumerate(TABLE)]), ""),
            ("\n".join(", ".join(f'"{cell}"' for cell in row) for row in TABLE), ""),
            (semicolons.replace("1250.5", "1.250,5").replace("3.25", "3,25"), "decimal comma"),
            (clean.replace("1250.5", "1250.50"), "amounts"), (clean.replace("[1.0, 0.5]", "[1.\n 5.e-01]"), ""),
            (clean.replace("[1.0, 0.5]", "array([1. , 0.5], dtype=float32)"), ""),
            (clean.replace("[1.0, 0.5]", "[np.float32(1.0), np.float32(0.5)]"), ""),
            (as_csv(TABLE[1:], delimiter="\t"), "", "--columns", "id,city,price,v")]:
        points, warnings = imported(folder, "a.csv", text, *words)
        assert points == POINTS and (warning in warnings if warning else not warnings), (text, points, warnings)
    wide = "id,d0,city,d1\n1,1,x,0.50\n"
    assert imported(folder, "a.csv", wide,
                    fields=["--vector-field", "d*", *FIELDS[2:]])[0] == [(1, {"city": "x"}, [1, 0.5])]


def all_forms_of_json_give_its_points(folder):
    lines = "".join(json.dumps(each, ensure_ascii=False) + "\r\n\r\n" for each in OBJECTS)
    as_text = json.dumps([each | {"v": str(each["v"])} for each in OBJECTS])
    for name, text in [("a.jsonl", lines), ("a.json", lines), ("a.jsonl", lines.encode("utf-16")), ("a.json", as_text),
                       ("a.json", json.dumps(OBJECTS, indent=2)), ("a.JSONL", json.dumps(OBJECTS)),
                       ("a.jsonl", "\r".join(map(json.dumps, OBJECTS))),
                       ("a.jsonl", "".join(json.dumps(each, indent=1) for each in OBJECTS))]:
        assert imported(folder, name, text) == (POINTS, ""), text
    odd = {"id": 1, "v": [1], "NaN": 'a \\" } NaN', "n": [float("nan")]}
    assert imported(folder, "a.json", json.dumps([odd]))[0] == [(1, {"NaN": odd["NaN"], "n": [None]}, [1])]


def values_that_a_number_would_alter_stay_text(folder):
    def column(*cells, words=()):
        text = as_csv([["id", "v", "x"], *([i, "[1]", cell] for i, cell in enumerate(cells))], delimiter=";")
        points, warnings = imported(folder, "a.csv", text, *words)
        return [payload["x"] for _, payload, _ in points], bool(warnings)

    for cells in (["2301.10000", "2302.00010"], ["3.10", "3.11"], ["3.10", "3.9"], ["2310009E13", "5"],
                  ["0.1234567890123456789", "1"], ["1,250", "2,500"], ["t", "f"], ['{"a": 1}', '["b"]'],
                  ["$5", "$6.50"], ["1\xa0250,5", "3,25"], ["31.01.2024", "1/2/2024"]):
        assert column(*cells) == (cells, True)
    assert column("1.0", "-2.5e-05", "", "\\N") == ([1, -2.5e-05, None, None], False)
    assert column("1.251", "2.345") == ([1.251, 2.345], True)
    for kind, cells, values in [("number", ["3.10", "007"], [3.1, 7]), ("text", ["1", "2"], ["1", "2"]),
                                ("bool", ["t", "No"], [True, False]), ("json", ['{"a": 1}', ""], [{"a": 1}, None]),
                                ("decimal-comma", ["1,250", "1.251"], [1.25, 1251])]:
        assert column(*cells, words=["--type", f"x={kind}"]) == (values, False)
    assert imported(folder, "a.jsonl", '{"id": 1, "v": [1], "x": 3.10}', "--type", "x=text", "--type", "id=text"
                    )[0] == [("1", {"x": "3.10"}, [1])]


def ids_like_real_numbers_stay_text_among_other_texts(folder):
    def ids(*cells):
        points, warnings = imported(folder, "a.csv", "id,v\n" + "".join(f"{each},[1]\n" for each in cells))
        return {point[0] for point in points}, warnings

    for code in ("1.0", "1.23E+17"):
        for other in ("1.0-beta", "007", "true", str(2**64)):
            for cells in ([code, other], [other, code]):
                found, warnings = ids(*cells, 1)
                assert found == {code, other, 1}
                assert f'line {2 + cells.index(code)}: "id" has {code}, which stays text' in warnings
    assert ids("1.5", "a") == ({"1.5", "a"}, "")
    numbers = write(folder, "a.csv", "id,v\n0,[1]\n2.5,[1]\n1.0,[1]\n")
    grape(folder, "import", "db", "c", numbers, *FIELDS, code=4, text="as a real number")


def ambiguous_files_are_refused_with_their_cause(folder):
    for name, text, cause, *words in [
            ("a.csv", "id,v\n1,[1. 2. ... 9.]\n", "shortened"), ("a.csv", 'id,v\n1,"[0,5, 1,5]"\n', "decimal points"),
            ("a.csv", "id;v\n1;[0,5 1,5]\n", "decimal points"), ("a.csv", "id,v\n1.0,[1]\n", "as a real number"),
            ("a.csv", "id,v\n1.23E+17,[1]\n", "as a real number"), ("a.csv", "id,w\n1,[1]\n", "fields are: id, w"),
            ("a.csv", "id,v\n1,[1,2]\n", "needs quotes"),
            ("a.csv", "id,v,a\n1,[1],東京都\n".encode("sjis"), "not UTF-8"),
            ("a.csv", "id,v\n1,[1]\n", "no column 'w'", "--type", "w=text"), ("a.csv", b"PK\3\4", ".xlsx"),
            ("a.csv", "id,v,a\n1,[1],x\n", 'line 2: "a": "x" is not', "--type", "a=number"),
            ("a.txt", " id | v | a\n----+---+---\n 1 | [1] | x+\n | | y\n(1 row)\n", "--csv"),
            ("a.json", '[{"id": 1, "v": [1]},', "cut off"), ("a.jsonl", "{'id': 1}", "double quotes")]:
        grape(folder, "import", "db", "c", write(folder, name, text), *FIELDS, *words, "--create", code=4, text=cause)


def packed_vectors_of_each_length_are_decoded(folder):
    for dim in (1, 2, 3, 40):
        vector = [each / 4 - 3 for each in range(dim)]
        digits = base64.b64encode(struct.pack(f"<{dim}f", *vector)).decode()
        line = json.dumps({"a": 1, "v": {"float32": digits}, "id": 7, "b": "x"}, separators=",:")
        assert imported(folder, "a.jsonl", line)[0] == [(7, {"a": 1, "b": "x"}, vector)]
    for wrong in "-", "\t", "\\":
        bad = write(folder, "b.jsonl", line.replace(digits, digits[:-5] + wrong + digits[-4:]))
        for name in "c", "new":
            grape(folder, "import", "db", name, bad, *FIELDS, "--create", code=4, text="line 1")


def a_stray_quote_that_swallows_rows_stops_the_import(folder):
    pick = random.Random(SEED)
    for delimiter in ",;\t|":
        table = [[str(i), f"[{i}]", f"word {i}", "oak"] for i in range(1, 9)]
        first, last = sorted(pick.sample(range(8), 2))
        column = pick.choice([2, 3])
        table[first][column], table[last][column] = '"hello', 'size 5"'
        lines = [delimiter.join(row) for row in [["id", "v", "word", "tree"], *table]]
        name = write(folder, "a.csv", pick.choice(["\n", "\r\n"]).join(lines))
        grape(folder, "import", "db", "new", name, *FIELDS, "--create", code=4,
              text=f"line {first + 2}: a cell in quotes contains lines that look like rows")
        for option, points in (("--no-quotes", 8), ("--multiline", 8 - last + first)):
            done = grape(folder, "import", "db", "new", name, *FIELDS, option, "--dry-run", "--json")
            assert done.points()[-1]["points"] == points
    for cells in (["Dear Bob\n1, 2, 3"], ["colours\nred,green,blue"], ["a\n7,[1],b"] + ["two\nlines"] * 10,
                  ["a\n7,[1],b", 'size 5"']):
        table = [["id", "v", "word"], *([i, "[1]", cell] for i, cell in enumerate(cells))]
        assert [each[1]["word"] for each in imported(folder, "b.csv", as_csv(table))[0]] == cells


def no_row_is_taken_for_a_title_or_hidden_in_quotes(folder):
    found = imported(folder, "a.csv", "1,[1],cat\n2,[2],V\n3,[3],dog\n", "--columns", "id,v,word")[0]
    assert [each[0] for each in found] == [1, 2, 3]
    text = 'id\tv\tword\n1\t[1]\t"hello\n2\t[2]\tsize 5"\n'
    assert [each[1]["word"] for each in imported(folder, "a.tsv", text, "--no-quotes")[0]] == ['"hello', 'size 5"']
    payloads = write(folder, "p.csv", "product name\nred;big\nblue;small\ngreen;big\n")
    found, warnings = imported(folder, "v.npy", npy_bytes(rows(3, 2), "<f4"), "--payloads", payloads, fields=[])
    assert found[0][1] == {"product name": "red;big"} and "warning" not in warnings


def digits_are_not_lost(folder):
    for cell, value in [("9007199254740993.0", None), ("1.2345678901234567890123e-5", None), ("007,5", None),
                        ("12345678901234567890,5", None), ("1.000000000000000056e-01", 0.1), ("0,25", 0.25),
                        ("0.10000000000000001", 0.1), ("0.30000000000000004", 0.1 + 0.2), (str(2**64 - 1), 2**64 - 1)]:
        assert imported(folder, "a.csv", f"id;v;x\n1;[1];{cell}\n")[0][0][1] == {"x": value or cell}, cell


def elements_are_in_the_order_of_their_numbers(folder):
    fields = ["--vector-field", "d*", *FIELDS[2:]]
    assert imported(folder, "a.csv", "id,d0,d10,d2,date\n1,1,3,2,7\n", fields=fields)[0] == [
        (1, {"date": 7}, [1, 2, 3])]


def an_id_does_not_depend_on_other_rows(folder):
    january = write(folder, "1.csv", "id,zip,v\n101,10115,[1]\n102,80331,\n102,1,[2]\n")
    done = grape(folder, "import", "db", "c", january, *FIELDS, "--create")
    assert "1 row replaced an earlier row with the same id; 1 point has no vector" in done.out, done.out
    grape(folder, "import", "db", "c", write(folder, "2.csv", "id,zip,v\n101,10115,[3]\n0101,01067,[4]\n"), *FIELDS,
          text='"zip" changes its type: it has text here, but numbers')
    assert [(point, vector) for point, _, vector in stored(folder)] == [(101, [3]), (102, [2]), ("0101", [4])]


def a_dry_run_reads_everything_and_writes_nothing(folder):
    done = grape(folder, "import", "db", "c", write(folder, "a.csv", as_csv(delimiter=";")), *FIELDS, "--dry-run")
    assert json.loads(done.out.splitlines()[0]) == {"id": 1, "payload": POINTS[0][1]}
    assert "';'" in done.out and "price (number)" in done.out and "2 points" in done.out
    late = write_lines(folder, [*OBJECTS * 600, {"id": 1}])
    grape(folder, "import", "db", "c", late, *FIELDS, "--dry-run", code=4, text="line 1201: v: is required")
    assert not os.path.exists(f"{folder}/db")


def several_files_of_vectors_are_one_import(folder):
    print("seed", SEED)
    pick, vectors = random.Random(SEED), rows(30, 3)
    columns = b"".join(struct.pack("<d", row[i]) for i in range(3) for row in vectors[:10])
    names = [write(folder, "a.npy", npy_bytes(vectors[:10], "<f8", fortran=True, data=columns)),
             write(folder, "b.fbin", struct.pack("<II30f", 10, 3, *(each for row in vectors[10:20] for each in row))),
             write(folder, "c.i8bin",
                   struct.pack("<II30b", 10, 3, *(int(each) for row in vectors[20:] for each in row)))]
    first = 0
    while first < 30:
        limit = pick.choice([1, 7, 10, 12])
        grape(folder, "import", "db", "c", *names, "--create", "--distance", "dot", "--skip", first, "--limit", limit,
              "--batch", 4)
        first += limit
        assert stored(folder) == [(i, {}, row) for i, row in enumerate(vectors[:first])]
    grape(folder, "import", "db", "c", names[0], "gone.npy", "--append", code=3)
    grape(folder, "import", "db", "c", names[0], write_npy(folder, rows(1, 2)), "--append", code=4,
          text="10 points imported, resume with --skip 10")
    assert count(folder) == 40


def payloads_have_the_same_forms(folder):
    write_npy(folder, rows(2, 3))
    expected = [{"city": "Lisbon", "year": 1147}, {"city": None, "year": None}]
    for name, text in [("p.tsv", "city\tyear\nLisbon\t1147\n\t\n"), ("p.csv", "city, year\nLisbon, 1147\n,\n\n"),
                       ("p.json", json.dumps(expected)), ("p.jsonl", "\n".join(map(json.dumps, expected)) + "\n\n")]:
        grape(folder, "import", "db", "c", "vectors.npy", "--payloads", write(folder, name, text), "--create",
              "--replace")
        assert [payload for _, payload, _ in stored(folder)] == expected, name


def a_hint_shows_the_quotes_of_a_key(folder):
    imported(folder, "a.csv", "id,author.name,v\n1,Ann,[1]\n")
    grape(folder, "count", "db", "c", "--where", "author.name = Ann", text='did you mean "author.name"')


def words_for_missing_numbers_become_null(folder):
    text = "id,v,n,land,none\n1,[1],2.5,DE,NA\n2,[1],NA,NA,NA\n3,[1],NaN,NO,NA\n"
    points, warnings = imported(folder, "a.csv", text)
    assert [[payload[name] for name in ("n", "land", "none")] for _, payload, _ in points] == [
        [2.5, "DE", "NA"], [None, "NA", "NA"], [None, "NO", "NA"]]
    assert 'line 3: NA in "n" becomes null' in warnings and "land" not in warnings
    assert imported(folder, "a.csv", text, "--type", "n=text")[0][1][1]["n"] == "NA"
    points, warnings = imported(folder, "a.csv", text.replace("NaN", "#N/A"), "--type", "n=number")
    assert [payload["n"] for _, payload, _ in points] == [2.5, None, None] and not warnings


def a_text_with_only_numbers_is_a_matrix(folder):
    print("seed", SEED)
    pick = random.Random(SEED)
    vectors = [[pick.randrange(-999, 999) / 64 for _ in range(3)] for _ in range(20)]
    labels = write(folder, "labels.tsv", "word\tn\n" + "".join(f"w{i}\t{i}\n" for i in range(20)))
    for name, delimiter, form, end in [("a.txt", " ", "%.18e", "\n"), ("a.tsv", "\t", "%r", "\t\r\n"),
                                       ("a.csv", ", ", "%f", "\n\n"), ("b.txt", " ", "%12.6f", "\n")]:
        text = "# a comment\n" + "".join(delimiter.join(form % each for each in row) + end for row in vectors)
        points = imported(folder, name, text, "--payloads", labels, fields=["--distance", "dot"])[0]
        assert points == [(i, {"word": f"w{i}", "n": i}, row) for i, row in enumerate(vectors)], name
    for text, code, message in [("1,2\n3\n", 4, "line 2: has 1 numbers"), ("1,2\n3,nan\n", 4, "line 2: 'nan'"),
                                ("0,1\n0.5,2\n", 2, "looks like a header"), ("0,5;0,25\n", 2, "--vector-field"),
                                ("1,0.5\n2,0.5\n7,0.5\n", 2, "looks like ids")]:
        grape(folder, "import", "db", "new", write(folder, "a.csv", text), "--create", code=code, text=message)


def columns_are_kept_or_dropped(folder):
    wanted = [(point, {"city": payload["city"]}, vector) for point, payload, vector in POINTS]
    for name, content in {"a.csv": as_csv(), "a.json": json.dumps(OBJECTS)}.items():
        for words in (["--keep-column", "city"], ["--drop-column", "price"]):
            assert imported(folder, name, content, *words) == (wanted, "")
    assert "no object has the field 'id_card'" in imported(folder, "a.json", content, "--drop-column", "id_card")[1]
    for option in ("--keep-column", "--drop-column"):
        grape(folder, "import", "db", "new", "a.json", *FIELDS, "--create", option, "prize", code=4,
              text="no object has the field 'prize'; did you mean price?")
    grape(folder, "import", "db", "new", "a.csv", *FIELDS, "--create", "--drop-column", "prize", code=4,
          text="there is no column 'prize'; did you mean price?")
    grape(folder, "import", "db", "c", "a.json", "--drop-column", "payload", code=2, text="need --vector-field")


def an_unused_column_of_ids_gets_a_warning(folder):
    points, warnings = imported(folder, "a.csv", as_csv(), fields=["--vector-field", "v"])
    assert [point for point, _, _ in points] == [0, 1] and "--id-field id" in warnings
    assert not imported(folder, "a.csv", as_csv(), fields=["--vector-field", "v", "--first-id", 0])[1]

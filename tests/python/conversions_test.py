"""Tests how the command `grape` converts the columns of Parquet files and workbooks."""

import datetime
import json
import os
import random

import numpy as np
import openpyxl
import pyarrow as pa
import pyarrow.feather
import pyarrow.parquet
import pytest
from formats_test import FIELDS, grape


def payloads_of(*words):
    """Imports into a new collection. Returns its payloads and the warnings."""
    name = f"c{random.getrandbits(64)}"
    warnings = json.loads(grape("import", "db", name, *words, *FIELDS, "--json"))["warnings"]
    return [json.loads(each)["payload"] for each in grape("scroll", "db", name).splitlines()], " ".join(warnings)


def test_columns_that_json_lacks_are_left_out():
    image = pa.struct({"bytes": pa.binary(), "path": pa.string()})
    pyarrow.parquet.write_table(pa.table({
        "id": [1], "v": [[1.0]], "image": [{"bytes": b"\x89", "path": "a"}], "wait": [datetime.timedelta(1)],
        "link": pa.array([{"path": "b"}], image), "n": [7]}), "t.parquet")
    payloads, warnings = payloads_of("t.parquet")
    assert payloads == [{"link": {"bytes": None, "path": "b"}, "n": 7}]
    assert "'image' is left out" in warnings and "'wait' is left out" in warnings
    np.savez("t.npz", id=[1], v=[[1.0]], n=[7], wait=np.array([1], "m8[s]"))
    assert payloads_of("t.parquet", "--keep-column", "n") == ([{"n": 7}], "")
    assert payloads_of("t.npz", "--drop-column", "wait") == ([{"n": 7}], "")
    np.savez("u.npz", v=[[1.0]])
    assert payloads_of("u.npz", "--payloads", "t.parquet", "--keep-column", "n") == ([{"n": 7}], "")
    assert "such as bytes" in grape("import", "db", "c", "t.parquet", *FIELDS, "--keep-column", "image", code=4)


def test_timestamps_of_spark_keep_far_years_or_nanoseconds():
    for times, wanted in [(pa.array([[datetime.datetime(9999, 12, 31)]]), "9999-12-31"),
                          (pa.array([1], pa.timestamp("ns")), "00.000000001")]:
        pyarrow.parquet.write_table(pa.table({"id": [1], "v": [[1.0]], "t": times}), "t.parquet",
                                    use_deprecated_int96_timestamps=True, store_schema=False)
        assert wanted in str(payloads_of("t.parquet")[0][0]["t"])


def test_partitions_keep_their_columns():
    rows = [{"year": 2024, "code": "7"}, {"year": 2025, "code": "a/b"}, {"year": None, "code": "8"}]
    table = pa.Table.from_pylist([row | {"id": i, "v": [1.0]} for i, row in enumerate(rows)])
    pyarrow.parquet.write_to_dataset(table, "t", ["year", "code"])
    os.mkdir("t/_temporary")
    assert payloads_of("t")[0] == rows
    os.mkdir("t/_delta_log")
    assert "is a directory" in grape("import", "db", "c", "t", *FIELDS, code=4)


def test_a_folder_of_tables_brings_no_hidden_files():
    os.mkdir("t")
    for i, path in enumerate(["t/a.parquet", "t/secret.parquet", ".hidden.parquet"]):
        pyarrow.parquet.write_table(pa.Table.from_pylist([{"id": i, "v": [1.0], "n": i}]), path)
    os.symlink("../.hidden.parquet", "t/link.parquet")
    for rules, words, wanted in (("secret*\n*.parquet", [], [0]), ("secret*", ["--no-ignore"], [0, 1]),
                                 ("/a.parquet\n/secret.parquet", [], [0, 1])):
        with open("t/.gitignore", "w", encoding="utf-8") as file:
            file.write(rules)
        payloads, warnings = payloads_of("t", *words)
        assert [each["n"] for each in payloads] == wanted and "left out: t/link.parquet" in warnings


def test_a_workbook_names_the_cells_that_filters_would_miss():
    book = openpyxl.Workbook()
    book.active.append(["Notes", "come first"])
    sheet = book.create_sheet("Data")
    for row in (["id", "V", "price", "share", "sum", "day", "size", "zip"],
                [1, "[1]", 5, 0.5, "1,250.5", "14/03/2024", 1, "007"], [2, "[1]", "7", "#DIV/0!", 2, None, "big", "1"]):
        sheet.append(row)
    book.save("t.xlsx")
    payloads, warnings = payloads_of("t.xlsx", "--type", "price=number")
    assert [(each["price"], each["share"]) for each in payloads] == [(5, 0.5), (7, None)] and "'zip'" not in warnings
    for text in ("sheet 'Data'", "'price' has numbers that are stored as text, such as '7' in C3", "#DIV/0! in D3",
                 "'sum' has numbers with units", "'day' has dates", "'size' has text"):
        assert text in warnings


def large_table(rows=3000, views=False):
    numbers = np.arange(rows)
    return pa.table({
        "id": numbers * 2, "v": pa.FixedSizeListArray.from_arrays(np.arange(rows * 2, dtype=np.float32), 2),
        "text": [None if i % 7 == 0 else f"é{i}" for i in range(rows)], "odd": numbers % 2 == 1,
        "kind": pa.array(["a", "b", None] * (rows // 3)).dictionary_encode(),
        "view": pa.DictionaryArray.from_arrays(numbers % 2, pa.array(["a", "b"], pa.string_view() if views else None)),
        "day": pa.array(range(rows), "date32"),
        "parts": [[{"n": i, "tags": ["x"] * (i % 3)}] for i in range(rows)],
        "json": pa.array([f'{{"n": {i}}}' for i in range(rows)], pa.json_())})


def points_of(*words):
    """Returns the points of a new collection, and the number of requests."""
    name = f"c{random.getrandbits(64)}"
    done = json.loads(grape("import", "db", name, *words, "--create", "--distance", "dot", "--no-optimize", "--json"))
    lines = grape("scroll", "db", name, "--vectors", "--limit", "9999").splitlines()
    return [json.loads(each) | {"version": 0} for each in lines], done["requests"]


@pytest.mark.parametrize("words", [["--id-field", "id"], ["--first-id", "5", "--using", "w", "--drop-column", "day"],
                                   ["--skip", "1100", "--limit", "1700", "--batch", "600"]])
@pytest.mark.parametrize("name", ["t.parquet", "t.arrow"])
def test_batches_of_arrow_give_the_same_points_as_json(name, words):
    pyarrow.parquet.write_table(large_table(), "t.parquet", row_group_size=2500)
    pyarrow.feather.write_feather(large_table(views=True), "t.arrow")
    points, requests = points_of(name, *words)
    as_json, json_requests = points_of(name, *words, "--type", "text=text")
    assert points == as_json and len(points) == (1700 if "--limit" in words else 3000)
    assert "--batch" in words or name == "t.parquet" or (requests, json_requests) == (2, 3)


def test_types_that_cannot_be_sent_as_batches_go_as_json():
    kinds = pa.ListArray.from_arrays(np.arange(3001, dtype=np.int32), pa.array(["a"] * 3000).dictionary_encode())
    pyarrow.feather.write_feather(large_table().append_column("kinds", kinds), "t.arrow")
    points, requests = points_of("t.arrow")
    assert points[-1]["payload"]["kinds"] == ["a"] and requests == 3


@pytest.mark.parametrize(("column", "kind", "value", "text"), [
    ("id", "int64", -1, "id"), ("x", "float64", np.inf, "column 'x'"),
    ("v", pa.list_(pa.float32()), [np.nan, 1], "vector")])
def test_errors_in_a_batch_name_the_row_of_the_file(column, kind, value, text):
    table = large_table().append_column("x", [[0.5] * 3000])
    values = table[column].to_pylist()
    values[2500] = value
    table = table.set_column(table.schema.get_field_index(column), column, pa.array(values, kind))
    pyarrow.parquet.write_table(table, "t.parquet")
    error = grape("import", "db", "c", "t.parquet", *FIELDS, code=4)
    assert f"row 2501: {text}" in error and "resume with --skip 2000" in error


def test_a_vector_in_a_struct():
    pyarrow.parquet.write_table(pa.table({"e": [{"values": [1.0, 2.0]}], "n": [7], "m": [8]}), "t.parquet")
    (point,), _ = points_of("t.parquet", "--vector-field", "e.values", "--keep-column", "n")
    assert (point["vector"], point["payload"]) == ([1, 2], {"n": 7})

"""Tests how the command `grape` converts the columns of Parquet files and workbooks."""

import datetime
import json
import os
import random

import numpy as np
import openpyxl
import pyarrow as pa
import pyarrow.parquet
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

"""Tests that the whole decimals of a column get one type, and that looking for it loses no row."""

import decimal
import os

import duckdb
import grapedb
import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.dataset
import pyarrow.parquet
import pytest

WHOLE = pa.decimal128(38, 0)


def fresh():
    return grapedb.open(":memory:").create_collection("c", dim=2, distance="dot")


def test_a_huge_decimal_in_any_batch_makes_its_column_text():
    count = 9000
    table = pa.table({"id": pa.array(range(count)), "vector": [[1.0, 0.0]] * count,
                      "huge": pa.array([*range(count - 2), None, 2**64], WHOLE),
                      "small": pa.array(range(count), WHOLE)})
    pyarrow.parquet.write_table(table, "huge.parquet", row_group_size=100)
    frame = table.to_pandas()
    chunks = pa.Table.from_batches(table.to_batches(100))
    joined = pl.concat([pl.from_arrow(table[:100]), pl.from_arrow(table[100:])])
    for make in (lambda: chunks, lambda: pyarrow.parquet.ParquetFile("huge.parquet"), lambda: frame, lambda: joined,
                 lambda: pyarrow.dataset.dataset("huge.parquet"), lambda: pyarrow.dataset.dataset(chunks),
                 lambda: pl.scan_parquet("huge.parquet")):
        points = fresh()
        for write in (points.upsert, lambda given, points=points: points.set_payloads(given, ["huge"], missing="keep")):
            write(make())
            assert [point.payload for point in points.get_many([1, count - 2, count - 1])] == [
                {"huge": "1", "small": 1}, {"huge": None, "small": count - 2}, {"huge": str(2**64), "small": count - 1}]
    assert frame["huge"][1] == 1
    points.upsert(table[:1].append_column("round", pa.array([decimal.Decimal("1E30")], pa.decimal128(38, -2))))
    assert points.get(0).payload["round"] == str(10**30)


def nestings(column):
    """Yields the column in each nested type of Arrow, with a function that does the same to a value."""
    ends, count = pa.array(range(len(column) + 1), pa.int32()), len(column)
    record = pa.StructArray.from_arrays([column, pa.array([7] * count, column.type)], ["a", 'b "c"'])
    yield record, lambda each: {"a": each, 'b "c"': 7}
    yield pa.ListArray.from_arrays(ends, column), lambda each: [each]
    yield pa.FixedSizeListArray.from_arrays(column, 1), lambda each: [each]
    lists = pa.ListArray.from_arrays(ends, pa.ListArray.from_arrays(ends, record))
    yield lists, lambda each: [[{"a": each, 'b "c"': 7}]]
    yield pa.MapArray.from_arrays(ends, ["k"] * count, column), lambda each: {"k": each}
    yield pa.ListViewArray.from_arrays(range(count)[::-1], [1] * count, column[::-1]), lambda each: [each]
    yield column.dictionary_encode(), lambda each: each
    yield pa.RunEndEncodedArray.from_arrays(ends[1:], column), lambda each: each


def test_a_huge_decimal_decides_for_nested_columns_and_queries():
    numbers = [1, None, 3, -2**63 - 1]
    for place, (column, nested) in enumerate(nestings(pa.array(numbers, WHOLE))):
        table = pa.table({"id": range(4), "x": column})
        for part, expected in [(table, [each and str(each) for each in numbers]), (table[:3], numbers[:3])]:
            sources = [pa.Table.from_batches(part.to_batches(2))]
            if place < 5:
                pyarrow.parquet.write_table(part, "t.parquet", row_group_size=2)
                sources += [pyarrow.parquet.ParquetFile("t.parquet"), duckdb.read_parquet("t.parquet")]
            if place < 4:
                sources += [pl.scan_parquet("t.parquet"), pl.read_parquet("t.parquet"),
                            part.to_pandas(types_mapper=pd.ArrowDtype)]
            for source in sources:
                points = fresh()
                points.upsert(source, None)
                assert [each.payload["x"] for each in points.scroll()] == list(map(nested, expected)), (place, source)


def stored(table, **options):
    points = fresh()
    points.upsert(table, None, **options)
    return [each.payload for each in points.scroll()]


def test_a_query_runs_once():
    reader, writer = os.pipe()
    os.write(writer, b"1,5\n2,6\n")
    os.close(writer)
    source = f"read_csv('/dev/fd/{reader}', columns={{'id': 'int', 'x': 'int'}}, header=false, auto_detect=false)"
    assert stored(duckdb.sql(f"SELECT id, sum(x) AS x FROM {source} GROUP BY id")) == [{"x": 5}, {"x": 6}]
    os.close(reader)
    seen, frame = set(), pl.from_arrow(pa.table({"id": [1, 2], "x": pa.array([5, 6], WHOLE)}))
    is_new = pl.col("id").map_elements(lambda each: each not in seen and not seen.add(each), pl.Boolean)
    assert stored(frame.lazy().filter(is_new)) == [{"x": 5}, {"x": 6}]
    assert stored(duckdb.sql("SELECT 1 AS id, 1::HUGEINT AS x WHERE false")) == []


@pytest.mark.parametrize(("numbers", "expected"), [([1, 2**64, 3], ["1", str(2**64), "3"]),
                                                   ([1, 2, 2**64], [1, 2, str(2**64)])])
def test_the_first_batches_of_a_query_decide(monkeypatch, numbers, expected):
    table = pa.table({"id": [1, 2, 3], "x": pa.array(numbers, WHOLE)})
    batches = [pa.RecordBatch.from_pylist([each], table.schema) for each in table.to_pylist()]
    monkeypatch.setattr("grapedb._decimals.AHEAD_BYTES", batches[0].get_total_buffer_size() + 1)
    assert [each["x"] for each in stored(pyarrow.dataset.dataset(batches))] == expected


def test_other_columns_and_fields_stay_as_they_are():
    huge = pa.array([2**64, 1], WHOLE)
    for name in ("*", "^a.*$", "PYTHON"):
        record = pa.StructArray.from_arrays([huge[::-1]], [name])
        frame = pl.from_arrow(pa.table({"id": [1, 2], name: huge, "a": record}))
        assert stored(frame)[1] == stored(frame.lazy())[1] == {name: "1", "a": {name: str(2**64)}}
    assert stored(pl.DataFrame({"id": [1], "x": pl.Series([-5], dtype=pl.Int128)})) == [{"x": -5}]
    fields = [pa.field("n", WHOLE), pa.field("json", "string", metadata={"ARROW:extension:name": "arrow.json"}),
              pa.field("runs", pa.run_end_encoded("int64", "int64"))]
    record = pa.StructArray.from_arrays([huge, pa.array(["[1]", ""]), pa.RunEndEncodedArray.from_arrays([2], [7])],
                                        fields=fields, mask=pa.array([False, True]))
    lists = pa.FixedSizeListArray.from_arrays(huge, 1)
    union = pa.UnionArray.from_sparse(pa.array([0, 0], "int8"), [huge])
    table = pa.table({"id": [1, 2], "x": pa.DictionaryArray.from_arrays([1, 0], record), "left out": union,
                      "tensor": pa.ExtensionArray.from_storage(pa.fixed_shape_tensor(WHOLE, [1]), lists)})
    assert stored(table, payloads=["x"]) == [{"x": None}, {"x": {"n": str(2**64), "json": [1], "runs": 7}}]

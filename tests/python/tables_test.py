"""Tests tables and columns of pandas, polars, Arrow and DuckDB as arguments and results."""

import asyncio
import datetime
import decimal
import itertools
import json
import os
import random
import tracemalloc
import uuid
import zoneinfo

import duckdb
import grapedb
import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.dataset
import pyarrow.parquet
from collection_test import fails

SEED = int(os.environ.get("GRAPE_SEED", random.randrange(2**32)))
PAYLOADS = [{"city": "Oslo", "n": 1, "x": 0.1}, {"city": None, "n": None, "x": None},
            {"city": "a text of more than twelve bytes", "n": 2**60 + 1, "x": 2.5}]
POINTS = list(zip([1, 2, 3], PAYLOADS, [[1, 0], None, [0.5, 2]], strict=True))
TABLE = pa.table({"id": [1, 2, 3], "embedding": [each[2] for each in POINTS],
                  "city": [each["city"] for each in PAYLOADS],
                  "n": [each["n"] for each in PAYLOADS], "x": pa.array([0.1, float("nan"), 2.5], pa.float32())})


def fresh(**options):
    return grapedb.open(":memory:").create_collection("c", **options or {"dim": 2, "distance": "dot"})


def stored(points):
    return [(each.id, each.payload, each.vectors[""].tolist() if each.vectors else None)
            for each in points.scroll(vectors=True)]


def test_all_kinds_of_tables_give_the_same_points():
    pyarrow.parquet.write_table(TABLE, "t.parquet", row_group_size=2)
    frame = TABLE.to_pandas(types_mapper={pa.int64(): pd.Int64Dtype()}.get)
    polars = pl.from_arrow(TABLE)
    halves = TABLE.set_column(1, "embedding", TABLE["embedding"].cast(pa.large_list(pa.float16())))
    for table in [TABLE, TABLE.to_reader(1), pa.concat_tables([TABLE[:1], TABLE[1:]]), halves, frame, polars,
                  polars.lazy(), polars.cast({"embedding": pl.Array(pl.Float32, 2)}), duckdb.from_arrow(TABLE),
                  frame.set_index("id"), frame.iloc[[2, 0, 1]], iter([frame[:2], frame[2:]]),
                  pyarrow.parquet.ParquetFile("t.parquet"), pyarrow.dataset.dataset("t.parquet")]:
        points = fresh()
        assert points.upsert(table).points == 3 and stored(points) == POINTS, (type(table), stored(points))
    for table, rest in [(TABLE, TABLE.select(["city", "n", "x"])), (frame, frame[["city", "n", "x"]]),
                        (polars, polars["city", "n", "x"])]:
        points = fresh()
        points.upsert(table["id"], table["embedding"], rest)
        assert stored(points) == POINTS, (type(table), stored(points))
        assert [len(each) for each in points.search_many(table["embedding"][:1])] == [2]


def test_columns_can_be_named():
    points = fresh(vectors={"a": {"dim": 2, "distance": "dot"}, "words": {"sparse": True},
                            "m": {"dim": 1, "multi": True}})
    table = pa.table({"key": ["k"], "first": [[1, 2]], "words": [{"indices": [3], "values": [0.5]}], "m": [[[1.0]]],
                      "kept": [1], "left": [b"bytes"]})
    fails(grapedb.InvalidError, lambda: points.upsert(table), "no column 'id'", "key, first")
    fails(grapedb.InvalidError, lambda: points.upsert(table, id_column="key"), "column 'left', row 0")
    points.upsert(table, {"a": "first", "words": "words", "m": "m"}, ["kept"], id_column="key")
    point = points.get("k", vectors=True)
    assert (point.payload, point.vectors["a"].tolist(), point.vectors["words"]) == ({"kept": 1}, [1, 2], {3: 0.5})
    copy = fresh(vectors={"a": {"dim": 2, "distance": "dot"}, "words": {"sparse": True},
                          "m": {"dim": 1, "multi": True}})
    copy.upsert(points.to_arrow(vectors=True))
    assert copy.to_arrow(vectors=True) == points.to_arrow(vectors=True)
    two = TABLE.append_column("other", TABLE["embedding"])
    fails(grapedb.InvalidError, lambda: fresh().upsert(two), "embedding, other")
    for wrong, says in [([[1, 2], [1]], "2 dimensions"), ([[1, 2], [1, None]], "null"),
                        ([[1, 2], [1, 1e300]], "infinity")]:
        fails(grapedb.InvalidError, lambda wrong=wrong: fresh().upsert(pa.table({"id": [1, 2], "vector": wrong})), says)


def random_column(pick, depth=2):
    """Returns a type, and a function that returns one of its values with the JSON of that."""
    def same(make):
        return lambda: (value := make(), value)

    def moment(zone):
        value = datetime.datetime(1, 1, 2) + datetime.timedelta(microseconds=pick.randrange(315 * 10**15))
        return value.replace(tzinfo=zone), value.isoformat() + ("Z" if zone else "")

    def amount():
        value = decimal.Decimal(pick.randrange(-10**pick.choice([2, 15, 21, 25]), 10**15)).scaleb(-3)
        value = pick.choice([value, value.to_integral_value()])
        return value, int(value) if value == int(value) and value >= -2**63 else float(value)

    def word():
        return "".join(pick.choices('a"ü\n葡', k=pick.randrange(20)))

    kinds = [(pa.bool_(), same(lambda: pick.random() < 0.5)), (pa.int8(), same(lambda: pick.randrange(-128, 128))),
             (pa.uint16(), same(lambda: pick.randrange(2**16))), (pa.uint64(), same(lambda: pick.randrange(2**64))),
             (pa.float64(), same(pick.random)), (pa.string_view(), same(word)), (pa.large_string(), same(word)),
             (pa.dictionary(pa.int16(), pa.string()), same(word)), (pa.decimal128(30, 3), amount),
             (pa.timestamp("us"), lambda: moment(None)), (pa.timestamp("us", "UTC"), lambda: moment(datetime.UTC)),
             (pa.date32(), lambda: (day := moment(None)[0].date(), day.isoformat())),
             (pa.time64("ns"), lambda: (time := moment(None)[0].time(), time.isoformat())),
             (pa.binary(16), lambda: ((value := uuid.UUID(int=pick.getrandbits(128))).bytes, str(value)))]
    if depth == 0 or pick.random() < 0.6:
        kind, make = pick.choice(kinds)
    else:
        inner, item = random_column(pick, depth - 1)

        def items(count):
            made = [item() for _ in range(count)]
            return [each[0] for each in made], [each[1] for each in made]
        kind, make = pick.choice([
            (pa.list_(inner), lambda: items(pick.randrange(3))), (pa.list_(inner, 2), lambda: items(2)),
            (pa.struct({"a": inner}), lambda: [{"a": each} for each in item()]),
            (pa.map_(pa.string(), inner), lambda: ([("k", (made := item())[0])], {"k": made[1]}))])
    return kind, lambda: (None, None) if pick.random() < 0.2 else make()


def test_all_types_of_arrow_become_their_json():
    print("seed", SEED)
    pick, points = random.Random(SEED), fresh()
    for _ in range(300):
        kind, make = random_column(pick)
        values, first = [make() for _ in range(20)], pick.randrange(12)
        table = pa.table({"id": range(20), "x": pa.array([each[0] for each in values], kind)})
        points.upsert(table[first:], None)
        assert [each.payload["x"] for each in points.get_many(range(first, 20))] == [
            each[1] for each in values[first:]], kind


def check_equals_itself(points, value, column, ordered=3):
    """`ordered` is the number of the three stored forms that ranges find."""
    x, table = grapedb.Field("x"), pa.table({"id": [1, 2], "x": pa.concat_arrays([column] * 2)})
    points.upsert(table[:1], None)
    points.upsert(table[1:].to_pandas(), None)
    points.upsert([3, 4], [[1, 0]] * 2, [{"x": value}, {"x": "other"}])
    expected = [(3, x == value), (3, x.isin([value, "a"])), (1, x != value), (1, x.notin([value])),
                (0, x < value), (0, x > value),
                (3, {"must": {"key": "x", "match": {"any": {value}}}}),
                (ordered, x <= value), (ordered, x >= value), (ordered, x.range(gte=value, lte=value)),
                (ordered, {"must": [{"key": "x", "range": {"gte": value, "lte": value}}]})]
    for count, condition in expected:
        assert points.count(condition) == count, (SEED, condition, stored(points))


def test_a_number_equals_itself_from_a_table_and_from_a_dictionary():
    points = fresh()
    for number in np.random.default_rng(SEED).normal(0, 50, 20):
        for value in (np.float32(number), np.float32(number * 1e7), np.float32(number * 1e20), np.float16(number),
                      decimal.Decimal(f"{number:.2f}"), decimal.Decimal(int(number * 1e16))):
            check_equals_itself(points, value, pa.array(np.array([value])))
        for text, ordered in ((f"{number:.20f}1", 2), (f"{number:.0f}{2**70}", 0)):
            check_equals_itself(points, decimal.Decimal(text), pa.array([decimal.Decimal(text)]), ordered)
    whole = decimal.Decimal("9007199254740993.00")
    check_equals_itself(points, whole, pa.array([whole]))
    frame = pd.DataFrame({"id": [1], "x": np.float32(123456789)})
    points.upsert(frame, None)
    assert points.count(grapedb.Field("x").isin(frame["x"])) == 1


def test_the_types_of_pandas_give_the_payloads_of_arrow():
    table = pa.table({"id": [1, 2], "vector": [[1.0, 0], [0, 1.0]], "x": pa.array([0.02, None], pa.float32()),
                      "s": pa.array(["a", None], pa.string_view())})
    frame = table.to_pandas(types_mapper=pd.ArrowDtype)
    for kind in ("float32", "Float32", "float32[pyarrow]", "category"):
        points, column = fresh(), pd.Series([0.02, None], dtype="float32").astype(kind)
        points.upsert(frame.assign(x=column))
        points.set_payloads(pd.DataFrame({"id": [1, 2], "y": column}), missing="keep")
        assert [each[1] for each in stored(points)] == [{"x": 0.02, "y": 0.02, "s": "a"}, {"x": None, "s": None}], kind


def test_a_time_equals_itself_from_a_table_and_from_a_dictionary():
    pick, points = random.Random(SEED), fresh()
    for unit, zone in itertools.product(["s", "ms", "us", "ns"], [None, "UTC", "Europe/Berlin"]):
        time = pd.Timestamp(pick.randrange(2 * 10**18)).floor(unit)
        value = time.tz_localize("UTC").tz_convert(zoneinfo.ZoneInfo(zone)) if zone else time.to_datetime64()
        for kind in (unit, "ns"):
            column = pa.array([time.value], pa.timestamp("ns", zone)).cast(pa.timestamp(kind, zone))
            check_equals_itself(points, value.to_pydatetime() if zone and unit != "ns" else value, column)


def test_a_column_of_decimals_in_pandas_has_one_type():
    points = fresh()
    for texts, expected in (([".5", "0.666666666666666667", "nan"], [0.5, 2 / 3, None]),
                            (["1.50", "9007199254740993.00", "1"], [1.5, 2**53 + 1, 1]),
                            (["1", str(2**64), "nan"], ["1", str(2**64), None])):
        points.upsert(pd.DataFrame({"id": [1, 2, 3], "x": map(decimal.Decimal, texts)}), None)
        assert [each.payload["x"] for each in points.scroll()] == expected


def test_missing_values_become_none():
    frame = pd.DataFrame({"at": pd.to_datetime(["2024-03-01", None]), "word": ["a", None], "x": [0.5, np.nan]})
    points, odd = fresh(), {"a": pd.NA, "b": [np.float32("nan")], "c": decimal.Decimal("1.50"),
                            "d": decimal.Decimal("1e-400")}
    points.upsert([1, 2, 3], [[1, 0]] * 3, [*frame.to_dict("records"), odd])
    assert [each[1] for each in stored(points)] == [
        {"at": "2024-03-01T00:00:00", "word": "a", "x": 0.5}, dict.fromkeys(frame),
        {"a": None, "b": [None], "c": 1.5, "d": "1E-400"}]
    fails(grapedb.InvalidError, lambda: points.upsert([1], [[1, 0]], [{"x": float("inf")}]), "payloads[0].x")


def test_large_tables_are_written_in_parts_without_a_copy():
    vectors = np.random.default_rng(1).random((20_000, 64), np.float32)
    table = pa.table({"id": range(len(vectors)), "v": pa.FixedSizeListArray.from_arrays(vectors.ravel(), 64)})
    points = fresh(dim=64, distance="dot")
    tracemalloc.start()
    assert points.upsert(table).version == 3
    points.upsert(np.arange(len(vectors)), table["v"])
    assert tracemalloc.get_traced_memory()[1] < vectors.nbytes / 4 and pa.total_allocated_bytes() < vectors.nbytes / 4
    tracemalloc.stop()
    assert np.array_equal(points.to_arrow(vectors=True)["vector"].combine_chunks().flatten(), vectors.ravel())
    points = fresh(dim=64)
    error = fails(grapedb.InvalidError, lambda: points.upsert(table.set_column(0, "id", [[*range(19_999), -1]])))
    assert "first 16384 rows" in error.__notes__[0] and points.count() == 16384


def test_tables_in_transactions_and_coroutines():
    async def write():
        async with grapedb.open_async(":memory:") as db:
            points = await db.create_collection("c", dim=2)
            async with db.transaction() as transaction:
                await transaction.collection("c").upsert(TABLE)
                await transaction.collection("c").set_payloads(pd.DataFrame({"id": [2], "new": [[{"a": np.nan}]]}))
                assert await points.count() == 0
            assert (await points.get(2)).payload["new"] == [{"a": None}]
            return await points.to_pandas()
    assert asyncio.run(write())["id"].tolist() == [1, 2, 3]


def test_the_index_of_pandas_is_kept():
    frame = pd.DataFrame({"id": range(10, 9010), "vector": [[1.0, 0.0]] * 9000})
    for indexed, payload in [(frame.set_index(pd.RangeIndex(10, 9010, name="id"))[["vector"]], {}),
                             (frame.set_axis([f"n{each}" for each in frame.id]), {"index": "n9009"})]:
        indexed.to_parquet("t.parquet")
        for table in indexed, pa.Table.from_pandas(indexed), pyarrow.parquet.ParquetFile("t.parquet"):
            points = fresh()
            points.upsert(table)
            assert stored(points)[-1] == (9009, payload, [1, 0])


def test_nothing_is_altered_or_made_up():
    points, table = fresh(), pa.table({"id": [1], "vector": [[1.0, 0.0]], "a": pa.array([1], pa.bool8())})
    points.upsert(iter([table, table.set_column(0, "id", [[2]])]), payloads=iter(["a"]))
    assert [each.payload["a"] is True for each in points.scroll()] == [True, True]
    months = pa.array(pd.period_range("2024-01", periods=1, freq="M"))
    fails(grapedb.InvalidError, lambda: points.upsert(table.append_column("b", months)), "cannot have its type")
    fails(grapedb.InvalidError, lambda: points.search_many([[1, 0], None]), "queries[1]")
    points.set_payload(1, {"x": 2**53 + 1, "y": [1.5, True]})
    points.set_payload(2, {"x": 0.5})
    assert points.to_pandas()["x"].tolist() == [2**53 + 1, 0.5]
    assert points.to_arrow()["y"].to_pylist()[0] == "[1.5, true]"


def test_payloads_from_tables_follow_a_model():
    print("seed", SEED)
    pick, ids = random.Random(SEED), ["a", "b", "c", str(uuid.UUID(int=7))]
    kinds = [lambda table: table, lambda table: table.to_reader(2), pl.from_arrow, duckdb.from_arrow,
             lambda table: pl.from_arrow(table).lazy(), lambda table: iter([table[:2], table[2:]]),
             lambda table: table.to_pandas(types_mapper={pa.int64(): pd.Int64Dtype()}.get).set_index("key")]
    points, model = fresh(), {each: {"n": 0, "kept": each} for each in ids}
    points.upsert(ids, [[1, 0]] * 4, model.values())
    schema = pa.schema({"key": pa.string(), "n": pa.int64(), "x": pa.float32(), "on": pa.date32(), "raw": pa.binary()})
    for kind, missing in itertools.product(kinds, ["keep", "delete"]):
        rows = [{"key": pick.choice(ids), "n": pick.choice([None, 0, 2**60 + 1]), "raw": b"left out",
                 "x": pick.choice([None, 0.1, np.nan]), "on": pick.choice([None, datetime.date(2024, 2, 29)])}
                for _ in range(pick.randrange(8))]
        columns = pick.sample(["n", "x", "on"], pick.randint(1, 3))
        written = points.set_payloads(kind(pa.Table.from_pylist(rows, schema)), columns, id_column="key",
                                      missing=missing)
        for row, name in itertools.product(rows, columns):
            if not pd.isna(row[name]):
                model[row["key"]][name] = str(row[name]) if name == "on" else row[name]
            elif missing == "delete":
                model[row["key"]].pop(name, None)
        assert written.points == len(rows)
        assert {each[0]: each[1:] for each in stored(points)} == {key: (each, [1, 0]) for key, each in model.items()}


def test_wrong_tables_change_no_payloads():
    points = fresh()
    points.upsert(TABLE)
    gaps = [pd.DataFrame({"id": [1, 2], "n": [5, each]}, dtype=object)
            for each in (None, np.nan, pd.NA, pd.NaT, decimal.Decimal("nan"))]
    for table, says in [*((each, "column 'n', row 1: the value is missing") for each in gaps),
                        (TABLE, "'embedding' looks like vectors"), (TABLE.select(["n"]), "no column 'id'"),
                        (TABLE.select(["id"]), "at least one"), (TABLE.select(["id", "n", "n"]), "same name"),
                        (TABLE["id"], "table: expected a table"), ({"id": [1]}, "table: expected a table"),
                        (pd.Series([1]), "table: expected a table"),
                        (pd.DataFrame({"id": [1, -1], "n": 5}), "expected a point id")]:
        fails(grapedb.InvalidError, lambda table=table: points.set_payloads(table), says)
    fails(grapedb.InvalidError, lambda: points.set_payloads(TABLE, ["n"], missing="skip"), "missing: expected")
    fails(grapedb.NotFoundError, lambda: points.set_payloads(pa.table({"id": [1, 9], "n": [5, 5]})), "no point 9")
    assert stored(points) == POINTS


def test_sparse_vectors_do_not_become_payloads():
    with grapedb.open(":memory:") as db:
        db.request({"create_collection": {"collection_name": "c", "sparse_vectors": {"words": {}}}})
        table = pa.table({"id": [1], "words": [{"indices": [1], "values": [0.5]}]})
        db.collection("c").upsert(table)
        fails(grapedb.InvalidError, lambda: db.collection("c").set_payloads(table), "'words' looks like vectors")


def test_payloads_are_set_in_parts():
    table = pa.table({"id": [1] * 8192 + [9], "n": range(8193)})
    for each in table, pl.from_arrow(table):
        points = fresh()
        points.upsert(TABLE)
        error = fails(grapedb.NotFoundError, lambda points=points, each=each: points.set_payloads(each))
        assert "first 8192 rows" in error.__notes__[0] and points.get(1).payload["n"] == 8191


def test_sets_and_columns_in_requests():
    points = fresh()
    points.upsert(range(6), [[1, 0]] * 6, [{"n": each} for each in range(6)])
    for kind in (set, frozenset, tuple, np.array, pd.Series, pd.Index, pd.array, pl.Series, pa.array,
                 lambda values: dict.fromkeys(values).keys(), lambda values: range(1, 5, 3)):
        given = kind([1, 4])
        for condition in {"has_id": given}, {"key": "n", "match": {"any": given}}:
            for where in {"must": [condition]}, {"must": [grapedb.Filter(condition)]}:
                assert [each.id for each in points.scroll(where)] == [1, 4], given
                assert len(points.search([1, 0], filter=where)) == 2, given
        assert len(points.search({"recommend": {"positive": given}})) == 4, given
    for call, says in [(lambda: points.search({"nearest": {1, 2}}), "a set has no order"),
                       (lambda: points.set_payload(1, {"any": {1, 2}}), "a set has no order"),
                       (lambda: points.set_payload(1, {"row": pd.Series({"a": 1})}), "to a list or a dictionary"),
                       (lambda: points.count({"must": {"has_id": iter([1])}}), "to a list or a dictionary"),
                       (lambda: points.count({"must": {"has_id": pd.Series([1, None], dtype="Int64")}}), "got null")]:
        fails(grapedb.InvalidError, call, says)


def test_results_become_tables():
    words = fresh()
    words.upsert(TABLE)
    words.set_payload(1, {"id": "own", "mixed": 1})
    words.set_payload(2, {"mixed": "a"})
    hits = words.search([1, 0], vectors=True)
    assert hits.to_arrow().select(["id", "score", "payload.id", "vector"]).to_pylist() == [
        {"id": 1, "score": 1, "payload.id": "own", "vector": [1, 0]},
        {"id": 3, "score": 0.5, "payload.id": None, "vector": [0.5, 2]}]
    assert hits.to_pandas().columns.tolist() == hits.to_arrow().column_names
    assert words.to_pandas()["n"].tolist() == [1, pd.NA, 2**60 + 1]
    assert [json.loads(each or "null") for each in words.to_arrow()["mixed"].to_pylist()] == [1, "a", None]
    assert duckdb.sql("select id from words where city = 'Oslo'").fetchall() == [(1,)]
    assert len(words.to_arrow("n < 0")) == len(words.to_pandas("n < 0")) == 0


def test_a_table_has_the_fields_and_vectors_of_all_pages():
    print("GRAPE_SEED", SEED)
    dice, count, points = random.Random(SEED), 3500, fresh()
    spans = {f"f{i}": range(*sorted(dice.sample(range(count), 2))) for i in range(12)}
    spans |= {"early": range(5), "late": range(count - 5, count)}
    payloads = [{name: i for name, span in spans.items() if i in span} for i in range(count)]
    vectors = [[i, 1] if 1500 < i < 2500 else None for i in range(count)]
    points.upsert(range(count), None, payloads)
    points.update_vectors(range(1501, 2500), vectors[1501:2500])
    assert points.to_arrow(vectors=True).to_pylist() == [
        {"id": i, "vector": vectors[i]} | dict.fromkeys(spans) | payloads[i] for i in range(count)]


def test_a_column_has_one_type_for_all_rows():
    def stored(column):
        points.upsert(pa.table({"id": [1, 2], "vector": pa.array([[1.0], [2.0]], pa.list_view(pa.float32())),
                                "x": column}))
        return [each.payload.get("x") for each in points.scroll()]

    with grapedb.open(":memory:") as db:
        points = db.create_collection("c", dim=1)
        shares = [decimal.Decimal("0.5"), decimal.Decimal("0.666666666666666667")]
        assert stored(pa.array(shares, pa.decimal128(38, 18))) == [0.5, 2 / 3]
        assert [points.count(grapedb.Field("x") == each) for each in shares] == [1, 1]
        whole = pa.decimal128(38, 0)
        assert stored(pa.array([-2**63, 2**64 - 1], whole)) == [-2**63, 2**64 - 1]
        assert stored(pa.array([1, 2**64], whole)) == ["1", str(2**64)]
        halves = pa.array([each.to_bytes(16, "little", signed=True) for each in (-5, 7)], pa.binary(16))
        assert stored(pa.ExtensionArray.from_storage(pa.opaque(halves.type, "hugeint", "DuckDB"), halves)) == [-5, 7]
        assert stored(pa.LargeListViewArray.from_arrays([0, 2, 0], [1, 1, 3], [4, 5, 6])[1:]) == [[6], [4, 5, 6]]
        runs = pa.RunEndEncodedArray.from_arrays([2, 3, 6], ["a", None, "c"])
        for first in range(5):
            assert stored(runs[first:first + 2]) == runs.to_pylist()[first:first + 2]

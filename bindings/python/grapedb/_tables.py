"""Reads tables and columns of pandas, polars, Arrow, DuckDB and Hugging Face, without importing these packages."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping
from importlib.util import find_spec
from types import SimpleNamespace
from typing import Any

import numpy as np

from . import _decimals as decimals
from . import _native
from ._arguments import as_list
from ._frames import need
from .errors import InvalidError

#: How many rows of a table are read and written at once.
ROWS = 8192
_NO_TABLE = "vectors: are required, unless the first argument is a table"


def package_of(value: object) -> str:
    """Returns the package that defines the class of a table, also for subclasses."""
    packages = [each.__module__.partition(".")[0] for each in type(value).__mro__]
    return next((each for each in packages if each in ("pandas", "polars", "pyarrow", "datasets")), packages[0])


def is_table(value: object) -> bool:
    """An iterator can also be one of ids, so it does not count."""
    return not isinstance(value, (list, np.ndarray)) and any(
        hasattr(type(value), each) for each in ("columns", "column_names", "iter_batches", "read_next_batch",
                                                "scanner"))


def parts(table: Any, no_table: str = _NO_TABLE) -> Iterator[Any]:
    """Yields DataFrames of pandas, or objects with the method `__arrow_c_stream__`."""
    package = package_of(table)
    if package == "pandas" and hasattr(table, "columns"):
        has_labels = any(table.index.names) or table.index.dtype.kind not in "iu"
        table = table.reset_index() if has_labels and not set(table.index.names) & set(table) else table
        yield from (table.iloc[first:first + ROWS] for first in range(0, max(len(table), 1), ROWS))
    elif package == "datasets" and hasattr(table, "iter"):
        yield from table.with_format("arrow").iter(ROWS)
    elif hasattr(table, "collect_batches"):  # a LazyFrame of polars
        yield from table.collect_batches()
    elif hasattr(table, "iter_batches"):
        yield from with_labels(parquet_batches(table), table.schema_arrow, table.metadata.num_rows)
    elif package == "pyarrow" and hasattr(table, "append_column"):
        yield from with_labels([table], table.schema, len(table))
    elif hasattr(table, "__arrow_c_stream__"):
        yield table
    elif package == "pyarrow" and hasattr(table, "to_batches"):  # a dataset or a scanner
        yield from table.to_batches()
    elif isinstance(table, Iterator):
        for each in table:
            yield from parts(each, no_table)
    else:
        raise InvalidError(f"{no_table}; got {type(table).__name__}")


def with_one_type(table: Any, id_column: str) -> Any:
    """Returns the table, or its parts, with one type for the whole decimals of all batches. Streams stay as they
    are, because their next batch may take any time."""
    package = package_of(table).lstrip("_")
    if package == "pandas" and hasattr(table, "columns"):
        return decimals.for_pandas(table, id_column, len(table) > ROWS)
    if package == "polars" and hasattr(table, "collect_schema"):
        has_leaf = any(map(decimals.has_polars_leaf, table.collect_schema().dtypes()))
        return decimals.for_polars(parts(table), id_column) if has_leaf else table
    if package == "duckdb" and re.search(r"HUGEINT|DECIMAL\(\d\d,0\)", str(getattr(table, "types", ""))):
        if find_spec("pyarrow") is None:
            return table
        reader = need("pyarrow").RecordBatchReader.from_stream(table)
        return decimals.for_arrow_query(reader.schema, reader, id_column)
    return _with_one_arrow_type(table, id_column) if package == "pyarrow" else table


def _with_one_arrow_type(table: Any, id_column: str) -> Any:
    if hasattr(table, "append_column"):
        return decimals.with_texts(table, decimals.huge_columns(table.schema, lambda _: [table], id_column))
    if hasattr(table, "iter_batches"):
        huge = decimals.huge_columns(table.schema_arrow, lambda names: table.iter_batches(columns=names), id_column)
    elif not hasattr(table, "get_fragments") or not decimals.has_leaf(table.schema):  # Datasets have fragments.
        return table
    elif hasattr(table, "files"):
        huge = decimals.huge_columns(table.schema, lambda names: table.to_batches(columns=names), id_column)
    else:
        return decimals.for_arrow_query(table.schema, table.to_batches(), id_column)
    return (decimals.with_texts(each, huge).replace_schema_metadata() for each in parts(table)) if huge else table


def parquet_batches(file: Any) -> Iterator[Any]:
    """Decodes the next batch while the caller writes one. A reader of the whole file would keep what it has read."""
    from concurrent.futures import ThreadPoolExecutor

    batches = (each for group in range(file.num_row_groups) for each in file.iter_batches(ROWS, row_groups=[group]))
    with ThreadPoolExecutor(1) as pool:
        coming = pool.submit(next, batches, None)
        while (batch := coming.result()) is not None:
            coming = pool.submit(next, batches, None)
            yield batch


def with_labels(batches: Iterable[Any], schema: Any, rows: int) -> Iterator[Any]:
    """Gives the index of pandas a column, unless it is numbers without a name. A range is only in the metadata."""
    labels, first = (schema.pandas_metadata or {}).get("index_columns", []), 0
    for batch in batches:
        out = batch
        for label in labels:
            names = out.schema.names
            if isinstance(label, dict) and label["name"] is not None and str(label["name"]) not in names:
                numbers = range(label["start"], label["stop"], label["step"])
                if len(numbers) == rows:  # or else rows were added or removed later
                    column = need("pyarrow").array(numbers[first:first + len(out)], "int64")
                    out = out.append_column(str(label["name"]), column)
            elif (label in names and label.startswith("__index_level_")
                  and not str(schema.field(label).type).startswith(("int", "uint"))):
                name = "index" if len(labels) == 1 and "index" not in names else label[len("__index_"):-2]
                out = out.rename_columns([name if each == label else each for each in names])
        first += len(batch)
        yield out


def columns_of(part: Any, no_table: str = _NO_TABLE) -> tuple[Any, list[str], list[str]]:
    """Returns what to read the part from, the names of its columns, and those that look like dense vectors."""
    if package_of(part) == "pandas" and hasattr(part, "columns"):
        names = [str(each) for each in part.columns]
        if len(set(names)) != len(names):
            raise InvalidError("table: two columns have the same name")
        part = part.set_axis(names, axis=1)
        firsts = {name: [part[name].iloc[at] for at in np.flatnonzero(part[name].notna())[:1]] for name in names}
        return part, names, [name for name, first in firsts.items() if first and _is_dense(first[0])]
    stream = part.__arrow_c_stream__()
    columns = _native.arrow_columns(stream)
    if not columns:
        raise InvalidError(f"{no_table}; got a single column")
    lists = [(name, items) for name, form, items in columns if form[:2] in ("+l", "+L", "+w")]
    dense = [name for name, items in lists if items in ("e", "f", "g")]
    return stream, [each[0] for each in columns], dense or [name for name, items in lists if items in tuple("cCsSiIlL")]


def _is_dense(value: object) -> bool:
    return isinstance(value, (list, np.ndarray)) and len(value) > 0 and isinstance(value[0], (int, float, np.number))


def vector_names(params: Mapping[str, Any]) -> list[str]:
    dense = [""] if isinstance(params["vectors"].get("size"), int) else params["vectors"]
    return [*dense, *(params.get("sparse_vectors") or {})]


def vector_columns(given: object, names: list[str], dense: list[str], params: Mapping[str, Any]) -> dict[str, str]:
    """Returns the column for each name of a vector. `params` are those of the collection."""
    if given is None or isinstance(given, Mapping):
        return dict(given or {})
    own = vector_names(params)
    if isinstance(given, str):
        return {own[0] if len(own) == 1 else given: given}
    if given is not ...:
        raise InvalidError("vectors: with a table, expected the name of a column, or one for each vector")
    if found := {name: column for name in own for column in (name or "vector", f"vector.{name}") if column in names}:
        return found
    if len(own) == 1 and len(dense) == 1:
        return {own[0]: dense[0]}
    raise InvalidError(f"vectors: name the column with the vectors, one of: {', '.join(dense or names)}; "
                       "an upsert replaces whole points, so change only payloads with set_payloads()")


def payload_columns(given: Iterable[Any] | None, names: list[str], used: list[str]) -> list[str]:
    """pandas adds a column for labels of rows that have no name."""
    chosen = [each for each in names if each not in used and not each.startswith("__index_level_")]
    chosen = chosen if given is None else list(given)
    for each in [*used, *chosen]:
        if each not in names:
            raise InvalidError(f"table: there is no column {each!r}, only {', '.join(names)}")
    return chosen


def slices(part: Any, source: Any, names: list[str]) -> Iterator[Any]:
    """Yields these columns of a part, in tables of at most ROWS rows. `source` is from `columns_of()`."""
    if package_of(part) == "pandas":
        yield source[names]
    elif package_of(part) == "polars":
        yield from part[names].iter_slices(ROWS)
    else:
        stream = SimpleNamespace(__arrow_c_stream__=lambda requested_schema=None: source)
        for batch in need("pyarrow").RecordBatchReader.from_stream(stream):
            yield from (batch.select(names).slice(first, ROWS) for first in range(0, len(batch), ROWS))


def _is_float32(kind: Any) -> bool:
    """Also recognises the types of pandas that allow missing values, Arrow's types, and categories."""
    if hasattr(kind, "categories"):
        return _is_float32(kind.categories.dtype)
    return bool(getattr(kind, "numpy_dtype", kind) == np.float32)


def rows_of(table: Any) -> list[Any]:
    """Returns the rows of a table as dictionaries, or else the items of a list."""
    if package_of(table) == "pandas" and hasattr(table, "columns"):
        # float32 has fewer digits than the float that Python makes of it.
        short = [name for name, kind in table.dtypes.items() if _is_float32(kind)]
        table = table.astype(dict.fromkeys(short, np.float32)).astype(dict.fromkeys(short, str))
        table = table.astype(dict.fromkeys(short, float))
        rows = list(table.to_dict("records")) if len(table.columns) else [{}] * len(table)
        for name, kind in table.dtypes.items():
            if kind.kind == "O":
                decimals.convert_in_rows(rows, name)
        return rows
    if is_table(table):
        return [json.loads(line) for part in parts(table) for lines in _native.arrow_lines(part.__arrow_c_stream__())
                for line in bytes(lines).splitlines()]
    return as_list(plain_column(table), "payloads")


def plain_column(values: Any) -> Any:
    """Returns a column as a NumPy array or a list, and other values as they are. Missing values become None.

    Lists of numbers that are stored together are not copied."""
    package = package_of(values)
    if package == "pandas" and hasattr(values, "name"):
        if hasattr(values.dtype, "pyarrow_dtype"):
            return plain_column(values.array.__arrow_array__())
        if isinstance(values.dtype, np.dtype) and values.dtype.kind in "iu":
            return values.to_numpy()
        return [None if is_missing else each for each, is_missing in zip(values.tolist(), values.isna(), strict=True)]
    if package == "polars" and hasattr(values, "name"):
        if hasattr(values.dtype, "inner") and not values.null_count() and values.dtype.inner.is_numeric():
            found = values.to_numpy()
            return list(found) if found.dtype == object else found
        return values.to_list()
    if package == "pyarrow" and hasattr(values, "type"):
        return _arrow_column(values)
    return list(values) if package == "datasets" else values


def _arrow_column(values: Any) -> Any:
    if hasattr(values, "chunks"):
        values = values.chunk(0) if values.num_chunks == 1 else values.combine_chunks()
    if hasattr(values, "value_lengths") and len(values) and not values.null_count:
        lengths, items = values.value_lengths().to_numpy(), values.flatten()
        if lengths.min() == lengths.max() and not items.null_count and not items.type.num_fields:
            return items.to_numpy(zero_copy_only=False).reshape(len(values), lengths[0])
    return values.to_pylist()

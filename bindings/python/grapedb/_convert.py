"""Writes binary tables as JSON lines, for `grape import`.

The first line describes the table, and a line that begins with ? is a warning. A dense vector is {"float32": BASE64}.
"""

from __future__ import annotations

import base64
import itertools
import json
import os
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator
from typing import Any, NamedTuple

import numpy as np

from . import _decimals as decimals
from . import _native, _parquet
from . import _requests as requests
from . import _tables as tables
from ._frames import need
from .errors import InvalidError

_ROWS = 2048


class _Table(NamedTuple):
    #: For the first line: `rows`, `description`, and optionally `vector_field`, `id_field` and `distance`.
    head: dict[str, Any]
    #: Parts of the table: its rows without the vectors as JSON, and the vectors or None.
    parts: Iterator[tuple[list[bytes], Any]]


def _json(value: object) -> bytes:
    return requests.encode({"payloads": [value]})[0][len('{"payloads":['):-2]


def _warn(message: str) -> None:
    sys.stdout.buffer.write(f"?{message}\n".encode())


def _vector_field(given: str, names: list[str], dense: list[str]) -> str:
    """A line break as the name means that the table has only payloads."""
    if given or len(dense) == 1:
        return given or dense[0]
    raise InvalidError(f"name the column with the vectors with --vector-field, one of: {', '.join(dense or names)}")


def _arrow_table(kind: str, schema: Any, rows: int, batches: Iterator[Any], given: str,
                 scan: Callable[[list[str]], Iterable[Any]]) -> _Table:
    """`scan` reads all batches once more, with at least the named columns."""
    huge = decimals.huge_columns(schema, scan)
    batches = tables.with_labels(batches, schema, rows)
    schema = next(tables.with_labels([schema.empty_table()], schema, rows)).schema
    names = [each for each in schema.names if not each.startswith("__index_level_")]
    field = _vector_field(given, names, tables.columns_of(schema.empty_table())[2])

    def parts() -> Iterator[tuple[list[bytes], Any]]:
        for name in sorted(huge):
            _warn(f"the column {name!r} has a number of more than 64 bits, so its whole numbers become text")
        for batch in (each.slice(first, _ROWS) for each in batches for first in range(0, len(each), _ROWS)):
            vectors = tables.plain_column(batch[field]) if field in names else None
            vectors = vectors if isinstance(vectors, np.ndarray) and vectors.ndim == 2 else None
            rest = batch.select([each for each in names if each != field or vectors is None])
            rest = decimals.with_texts(rest, huge)
            yield b"".join(map(bytes, _native.arrow_lines(rest.__arrow_c_stream__()))).splitlines(), vectors

    columns = ", ".join(f"{each} ({schema.field(each).type})" for each in names)
    return _Table({"rows": rows, "description": f"{kind}; columns: {columns}", "vector_field": field}, parts())


def _open_parquet(path: str, field: str) -> _Table:
    file = need("pyarrow.parquet").ParquetFile(path, buffer_size=1 << 20, pre_buffer=False,
                                               page_checksum_verification=True)
    if (lines := _parquet.exported_lines(file)) is not None:
        return _Table({"rows": file.metadata.num_rows, "description": "an export in Parquet"},
                      ((each, None) for each in lines))
    return _arrow_table("Parquet", file.schema_arrow, file.metadata.num_rows, tables.parquet_batches(file), field,
                        lambda names: file.iter_batches(columns=names))


def _open_arrow(path: str, field: str, is_stream: bool) -> _Table:
    arrow = need("pyarrow")

    def batches() -> Iterator[Any]:
        reader = arrow.ipc.open_stream(arrow.OSFile(path)) if is_stream else arrow.ipc.open_file(arrow.OSFile(path))
        yield reader.schema
        for batch in reader if is_stream else map(reader.get_batch, range(reader.num_record_batches)):
            batch.validate(full=True)  # the library trusts the offsets
            yield batch

    def scan(_: object = None) -> Iterator[Any]:
        return itertools.islice(batches(), 1, None)

    found = batches()
    return _arrow_table("Arrow", next(found), sum(map(len, scan())), found, field, scan)


def _array_table(kind: str, arrays: dict[str, Any], given: str) -> _Table:
    """Arrays with as many rows as the vectors are the other columns."""
    dense = [name for name, each in arrays.items() if len(each.shape) == 2 and each.dtype.kind == "f"]
    dense = dense or [name for name, each in arrays.items() if len(each.shape) == 2 and each.dtype.kind in "iu"]
    field = _vector_field(given, list(arrays), ["train"] if "train" in dense else dense)
    if field != "\n" and len(getattr(arrays.get(field), "shape", ())) != 2:
        raise InvalidError(f"--vector-field: expected an array with two dimensions, one of: {', '.join(dense)}")
    rows = (arrays[field] if field in arrays else next(iter(arrays.values()))).shape[0]
    others = {name: each for name, each in arrays.items() if name != field and each.shape[:1] == (rows,)}

    def values(array: Any) -> list[Any]:
        if array.dtype.kind == "m":
            raise InvalidError("an array has durations, which JSON lacks; convert them to numbers, such as seconds")
        if array.dtype == np.float32:  # it has fewer digits than the float that Python makes of it
            array = array.astype(str).astype(float)
        return [each.decode() if isinstance(each, bytes) else each for each in (
            list(array) if array.dtype.kind == "M" else array.tolist())]

    def parts() -> Iterator[tuple[list[bytes], Any]]:
        if left_out := [name for name in arrays if name != field and name not in others]:
            _warn(f"arrays with another number of rows are left out: {', '.join(left_out)}")
        for first in range(0, rows, _ROWS):
            columns = {name: values(each[first:first + _ROWS]) for name, each in others.items()}
            lines = [_json({name: each[i] for name, each in columns.items()}) for i in range(min(_ROWS, rows - first))]
            yield lines, arrays[field][first:first + _ROWS] if field in arrays else None

    columns = ", ".join(f"{name} ({each.dtype})" for name, each in arrays.items() if name == field or name in others)
    return _Table({"rows": rows, "description": f"{kind}; columns: {columns}", "vector_field": field}, parts())


def _open_hdf5(path: str, field: str) -> _Table:
    h5py, arrays = need("h5py"), {}
    file = h5py.File(path, "r")
    file.visititems(lambda name, item: arrays.update({name: item} if isinstance(item, h5py.Dataset) else {}))
    table = _array_table("HDF5", arrays, field)
    # The files of ann-benchmarks name their distance.
    table.head["distance"] = {"euclidean": "euclid", "angular": "cosine"}.get(str(file.attrs.get("distance")), "")
    return table


def _open_workbook(path: str, field: str) -> _Table:
    with open(path, "rb") as file:
        book = need("openpyxl").load_workbook(file, data_only=True)
        cells = itertools.chain(*need("openpyxl").load_workbook(file).worksheets[0].iter_rows())
    blank = [each.coordinate for each in cells
             if each.data_type == "f" and book.worksheets[0][each.coordinate].value is None]
    rows = [row for row in book.worksheets[0].iter_rows(values_only=True) if any(each is not None for each in row)]
    has_field = [field in [str(each).strip() for each in row] for row in rows[:8]]
    filled = [sum(each is not None for each in row) for row in rows[:8]]
    first = has_field.index(True) if any(has_field) else next((i for i, each in enumerate(filled) if each > 1), 0)
    names = ["" if each is None else str(each).strip() for each in (rows[first] if rows else [])]
    for i, name in enumerate(names):
        values = [row[i] for row in rows[first + 1:]]
        is_left_out = not name and values in ([None] * len(values), list(range(len(values))))
        if not is_left_out and (not name or names.count(name) > 1):
            raise InvalidError(f"column {i + 1} has no name, or that of another one")

    def parts() -> Iterator[tuple[list[bytes], Any]]:
        if blank:
            _warn(f"formulas without a saved result, such as that in {blank[0]}, become null; a spreadsheet program "
                  "saves the results")
        if first != 0 or len(book.worksheets) > 1:
            _warn(f"only the sheet {book.worksheets[0].title!r} is read, from its header {', '.join(names)} on")
        yield [_json({name: cell for name, cell in zip(names, row, strict=True) if name})
               for row in rows[first + 1:]], None

    return _Table({"rows": len(rows[first + 1:]), "description": f"a workbook; columns: {', '.join(names)}",
                   "vector_field": _vector_field(field, names, [])}, parts())


def _open_chroma(path: str, name: str) -> _Table:
    chroma = need("chromadb")
    client = chroma.PersistentClient(path, chroma.Settings(anonymized_telemetry=False))
    names = [each.name for each in client.list_collections()]
    if name not in names:
        raise InvalidError(f"has no collection {name!r}, only: {', '.join(names)}")
    collection = client.get_collection(name, embedding_function=None)
    space = (collection.configuration_json.get("hnsw") or {}).get("space", "l2")

    def parts() -> Iterator[tuple[list[bytes], Any]]:
        for first in range(0, collection.count(), _ROWS):
            page = collection.get(limit=_ROWS, offset=first, include=["embeddings", "documents", "metadatas", "uris"])
            lines = []
            for i, point in enumerate(page["ids"]):
                own = {key: page[key + "s"][i] for key in ("document", "uri") if page[key + "s"][i] is not None}
                fields = page["metadatas"][i] or {}
                lines.append(_json({f"metadata.{key}" if key in own else key: each for key, each in fields.items()}
                                   | own | {"#id": point}))
            yield lines, np.asarray(page["embeddings"])

    # Keys of Chroma's metadata cannot begin with #.
    return _Table({"rows": collection.count(), "description": "a collection of Chroma", "vector_field": "#embedding",
                   "id_field": "#id", "distance": {"l2": "euclid", "ip": "dot"}.get(space, space)}, parts())


def _open(path: str, field: str, collection: str) -> _Table:
    if os.path.isfile(os.path.join(path, "chroma.sqlite3")):
        return _open_chroma(path, collection)
    if os.path.isdir(path):
        folder, name = os.path.split(os.path.abspath(path))
        table = need("lancedb").connect(folder).open_table(name.removesuffix(".lance"))
        batches = iter(table.search().limit(None).to_batches(_ROWS))
        return _arrow_table("a table of LanceDB", table.schema, table.count_rows(), batches, field,
                            lambda _: table.search().limit(None).to_batches(_ROWS))
    with open(path, "rb") as file:
        start = file.read(8)
    if start.startswith(b"PAR1"):
        return _open_parquet(path, field)
    if start.startswith((b"ARROW1", b"\xff\xff\xff\xff")):
        return _open_arrow(path, field, not start.startswith(b"ARROW1"))
    if start.startswith(b"PK") and path.lower().endswith(".xlsx"):
        return _open_workbook(path, field)
    if start.startswith(b"PK"):
        with np.load(path, allow_pickle=False) as arrays:
            return _array_table("NumPy arrays", dict(arrays), field)
    if start.startswith(b"\x89HDF"):
        return _open_hdf5(path, field)
    if start.startswith(b"version "):
        raise InvalidError("is only a pointer of Git LFS; download the file itself, for example with `git lfs pull`")
    raise InvalidError("is not Parquet, Arrow, .npz, HDF5 or .xlsx; decompress it if it is compressed")


def write_table(path: str, field: str, collection: str) -> None:
    out = sys.stdout.buffer
    with tempfile.TemporaryDirectory() as folder:
        if path == "-":
            path = os.path.join(folder, "stdin")
            with open(path, "wb") as copy:
                shutil.copyfileobj(sys.stdin.buffer, copy)
        table = _open(path, field, collection)
        out.write(json.dumps(table.head).encode() + b"\n")
        start = b"{" + _json(table.head.get("vector_field")) + b':{"float32":"'
        for lines, vectors in table.parts:
            if vectors is not None and field != "\n":
                rows = np.ascontiguousarray(requests.numbers(vectors, "vectors"), np.float32)
                lines = [b'%s%s"}%s%s' % (start, base64.b64encode(row), b"," * (line != b"{}"), line[1:])  # noqa: PLW2901
                         for line, row in zip(lines, rows, strict=True)]
            out.write(b"".join(each + b"\n" for each in lines))
        out.flush()

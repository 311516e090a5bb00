"""Writes binary tables as JSON lines and batches of Arrow, for `grape import`.

The first line describes the table, a line that begins with ? is a warning, and one with # a batch (see _batches.py).
In JSON, a dense vector is {"float32": BASE64}.
"""

from __future__ import annotations

import base64
import contextlib
import glob
import itertools
import json
import os
import re
import shutil
import signal
import sys
import tempfile
import urllib.parse
from collections.abc import Callable, Iterable, Iterator
from concurrent import futures
from typing import Any, NamedTuple

import numpy as np

from . import _decimals as decimals
from . import _native, _parquet
from . import _requests as requests
from . import _tables as tables
from ._batches import write_batch
from ._frames import need
from ._workbooks import read_sheet
from .errors import InvalidError

_ROWS = 2048
#: The program looks at the values of this many rows, so it gets them as JSON.
_SAMPLED_ROWS = 1000
_NULL_PARTITION = "__HIVE_DEFAULT_PARTITION__"


class _Table(NamedTuple):
    #: For the first line: `rows`, `description`, and optionally `vector_field`, `id_field`, `distance` and
    #: `left_out`, the names of the columns that are not converted.
    head: dict[str, Any]
    #: Parts of the table: its rows without the vectors as JSON, and the vectors or None.
    parts: Iterator[tuple[list[bytes], Any]]


class _Choice(NamedTuple):
    """The options --keep-column and --drop-column. The program applies them; unwanted columns need no conversion."""

    kept: list[str]
    dropped: list[str]
    #: Whether the program takes batches of Arrow.
    takes_batches: bool = False

    def wants(self, name: str) -> bool:
        return name in self.kept if self.kept else name not in self.dropped


def _json(value: object) -> bytes:
    return requests.encode({"payloads": [value]})[0][len('{"payloads":['):-2]


def _warn(message: str) -> None:
    sys.stdout.buffer.write(f"?{message}\n".encode())


def _vector_field(given: str, names: list[str], dense: list[str]) -> str:
    """A line break as the name means that the table has only payloads."""
    if given or len(dense) == 1:
        return given or dense[0]
    raise InvalidError(f"name the column with the vectors with --vector-field, one of: {', '.join(dense or names)}")


def _without_json(schema: Any, names: list[str], scan: Callable[[list[str]], Iterable[Any]]) -> list[str]:
    """Returns the columns with bytes or durations. UUIDs and missing values of these types are no problem."""
    doubtful = [each for each in names if re.search(r"binary(?!\[16\])|duration\[|_interval",
                                                    str(schema.field(each).type))]
    found: list[str] = []
    for batch in scan(doubtful) if doubtful else ():
        for name in (each for each in doubtful if each not in found):
            try:
                _native.arrow_lines(batch.select([name]).__arrow_c_stream__())
            except InvalidError:
                found.append(name)
        if len(found) == len(doubtful):
            break
    return found


def _slices(batches: Iterable[Any]) -> Iterator[tuple[Any, bool]]:
    """Yields parts of the batches, and whether they belong to the sampled rows."""
    left = _SAMPLED_ROWS
    for batch in batches:
        sampled = min(left, len(batch))
        left -= sampled
        if sampled:
            yield batch.slice(0, sampled), True
        yield from ((batch.slice(first, tables.ROWS), False) for first in range(sampled, len(batch), tables.ROWS))


def _arrow_table(kind: str, schema: Any, rows: int, batches: Iterator[Any], given: str, choice: _Choice,
                 scan: Callable[[list[str]], Iterable[Any]]) -> _Table:
    """`scan` reads all batches once more, with at least the named columns."""
    huge, stored = decimals.huge_columns(schema, scan), schema.names
    batches = tables.with_labels(batches, schema, rows)
    schema = next(tables.with_labels([schema.empty_table()], schema, rows)).schema
    names = [each for each in schema.names if not each.startswith("__index_level_")]
    field = _vector_field(given, names, tables.columns_of(schema.empty_table())[2])
    left_out = [each for each in names if each != field and not choice.wants(each)
                and (field in names or not field.startswith((f"{each}.", f"{each}[")))]
    unusable = _without_json(schema, [each for each in stored if each in names
                                      and each not in (field, *left_out, *choice.kept, *huge)], scan)
    names = [each for each in names if each not in left_out + unusable]
    huge = {name: each for name, each in huge.items() if name not in left_out}

    def parts() -> Iterator[tuple[list[bytes], Any]]:
        for name in unusable:
            _warn(f"the column {name!r} is left out, because JSON lacks its type {schema.field(name).type}; "
                  "--drop-column does so without a warning")
        for name in sorted(huge):
            _warn(f"the column {name!r} has a number of more than 64 bits, so its whole numbers become text")
        for batch, is_sample in _slices(batches):
            vectors = tables.plain_column(batch[field]) if field in names else None
            vectors = vectors if isinstance(vectors, np.ndarray) and vectors.ndim == 2 else None
            if (choice.takes_batches and not is_sample and vectors is not None and vectors.dtype.kind in "fiu"
                    and write_batch(decimals.with_texts(batch.select(names), huge), sys.stdout.buffer)):
                continue
            rest = batch.select([each for each in names if each != field or vectors is None])
            rest = decimals.with_texts(rest, huge)
            yield b"".join(map(bytes, _native.arrow_lines(rest.__arrow_c_stream__()))).splitlines(), vectors

    columns = ", ".join(f"{each} ({schema.field(each).type})" for each in names)
    return _Table({"rows": rows, "description": f"{kind}; columns: {columns}", "vector_field": field,
                   "left_out": left_out}, parts())


def _int96_unit(path: str) -> str:
    """Spark's timestamps have nanoseconds, but 64 bits of these reach only from 1677 to 2262."""
    file = need("pyarrow.parquet").ParquetFile(path, coerce_int96_timestamp_unit="ms")
    names = [each.path for each in file.schema if each.physical_type == "INT96"]

    def is_far(array: Any) -> bool:
        kind = need("pyarrow").types
        if kind.is_timestamp(array.type):
            return bool(np.any(np.abs(array.drop_null().cast("int64").to_numpy()) >= 2**63 // 10**6))
        if kind.is_struct(array.type):
            return any(map(is_far, array.flatten()))
        return hasattr(array, "values") and is_far(array.values)

    batches = file.iter_batches(columns=names) if names else []
    return "us" if any(is_far(column) for batch in batches for column in batch.columns) else "ns"


def _partitions(path: str) -> dict[str, Any]:
    """Returns the columns in the folders above a file, such as lang=en/year=2024, as scalars of pyarrow."""
    found: dict[str, Any] = {}
    folder = os.path.dirname(path)
    while match := re.fullmatch(r"([^=]+)=(.*)", os.path.basename(folder)):
        folder = os.path.dirname(folder)
        # A column is numbers only if it is in all partitions, also in those below other folders.
        pattern = re.sub(r"=[^/\\]*", "=*", glob.escape(os.path.join(folder, match[0])))
        values = {each.rpartition("=")[2] for each in glob.glob(pattern)} - {_NULL_PARTITION}
        is_number = all(re.fullmatch(r"0|-?[1-9]\d{0,17}", each) for each in values)
        value = None if match[2] == _NULL_PARTITION else (int if is_number else urllib.parse.unquote)(match[2])
        scalar = need("pyarrow").scalar(value, "int64" if is_number else "string")
        found = {urllib.parse.unquote(match[1]): scalar} | found
    return found


def _open_parquet(path: str, field: str, choice: _Choice) -> _Table:
    file = need("pyarrow.parquet").ParquetFile(path, buffer_size=1 << 20, pre_buffer=False,
                                               page_checksum_verification=True,
                                               coerce_int96_timestamp_unit=_int96_unit(path))
    if (lines := _parquet.exported_lines(file)) is not None:
        if choice.kept or choice.dropped:
            raise InvalidError("is an export, whose columns cannot be chosen")
        return _Table({"rows": file.metadata.num_rows, "description": "an export in Parquet"},
                      ((each, None) for each in lines))
    added = {name: each for name, each in _partitions(path).items() if name not in file.schema_arrow.names}

    def completed(batch: Any) -> Any:
        for name, value in added.items():
            batch = batch.append_column(name, need("pyarrow").repeat(value, len(batch)))
        return batch

    return _arrow_table("Parquet", completed(file.schema_arrow.empty_table()).schema, file.metadata.num_rows,
                        map(completed, tables.parquet_batches(file)), field, choice,
                        lambda names: file.iter_batches(_ROWS, columns=names))


def _open_arrow(path: str, field: str, choice: _Choice, is_stream: bool) -> _Table:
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
    return _arrow_table("Arrow", next(found), sum(map(len, scan())), found, field, choice, scan)


def _array_table(kind: str, arrays: dict[str, Any], given: str, choice: _Choice) -> _Table:
    """Arrays with as many rows as the vectors are the other columns."""
    dense = [name for name, each in arrays.items() if len(each.shape) == 2 and each.dtype.kind == "f"]
    dense = dense or [name for name, each in arrays.items() if len(each.shape) == 2 and each.dtype.kind in "iu"]
    field = _vector_field(given, list(arrays), ["train"] if "train" in dense else dense)
    if field != "\n" and len(getattr(arrays.get(field), "shape", ())) != 2:
        raise InvalidError(f"--vector-field: expected an array with two dimensions, one of: {', '.join(dense)}")
    rows = (arrays[field] if field in arrays else next(iter(arrays.values()))).shape[0]
    unwanted = [name for name in arrays if name != field and not choice.wants(name)]
    arrays = {name: each for name, each in arrays.items() if name not in unwanted}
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
    return _Table({"rows": rows, "description": f"{kind}; columns: {columns}", "vector_field": field,
                   "left_out": unwanted}, parts())


def _open_hdf5(path: str, field: str, choice: _Choice) -> _Table:
    h5py, arrays = need("h5py"), {}
    file = h5py.File(path, "r")
    file.visititems(lambda name, item: arrays.update({name: item} if isinstance(item, h5py.Dataset) else {}))
    table = _array_table("HDF5", arrays, field, choice)
    # The files of ann-benchmarks name their distance.
    table.head["distance"] = {"euclidean": "euclid", "angular": "cosine"}.get(str(file.attrs.get("distance")), "")
    return table


def _open_workbook(path: str, field: str) -> _Table:
    names, rows, warnings = read_sheet(path, field)

    def parts() -> Iterator[tuple[list[bytes], Any]]:
        for each in warnings:
            _warn(each)
        yield [_json({name: cell for name, cell in zip(names, row, strict=True) if name}) for row in rows], None

    return _Table({"rows": len(rows), "description": f"a workbook; columns: {', '.join(names)}",
                   "vector_field": _vector_field(field, names, [])}, parts())


def _open_chroma(path: str, name: str, folder: str) -> _Table:
    """Chroma changes a directory that it opens, so it gets a copy in `folder`."""
    chroma = need("chromadb")
    copy = shutil.copytree(path, os.path.join(folder, "chroma"), copy_function=shutil.copyfile)
    for each, _, _ in os.walk(copy):
        os.chmod(each, 0o700)
    client = chroma.PersistentClient(copy, chroma.Settings(anonymized_telemetry=False))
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


def _open(path: str, field: str, collection: str, choice: _Choice, scratch: str) -> _Table:
    if os.path.isfile(os.path.join(path, "chroma.sqlite3")):
        return _open_chroma(path, collection, scratch)
    if os.path.isdir(path):
        folder, name = os.path.split(os.path.abspath(path))
        table = need("lancedb").connect(folder).open_table(name.removesuffix(".lance"))
        batches = iter(table.search().limit(None).to_batches(_ROWS))
        return _arrow_table("a table of LanceDB", table.schema, table.count_rows(), batches, field, choice,
                            lambda _: table.search().limit(None).to_batches(_ROWS))
    with open(path, "rb") as file:
        start = file.read(8)
    if start.startswith(b"PAR1"):
        return _open_parquet(path, field, choice)
    if start.startswith((b"ARROW1", b"\xff\xff\xff\xff")):
        return _open_arrow(path, field, choice, not start.startswith(b"ARROW1"))
    if start.startswith(b"PK") and path.lower().endswith(".xlsx"):
        return _open_workbook(path, field)
    if start.startswith(b"PK"):
        with np.load(path, allow_pickle=False) as arrays:
            return _array_table("NumPy arrays", dict(arrays), field, choice)
    if start.startswith(b"\x89HDF"):
        return _open_hdf5(path, field, choice)
    if start.startswith(b"version "):
        raise InvalidError("is only a pointer of Git LFS; download the file itself, for example with `git lfs pull`")
    raise InvalidError("is not Parquet, Arrow, .npz, HDF5 or .xlsx; decompress it if it is compressed")


@contextlib.contextmanager
def _scratch_folder() -> Iterator[str]:
    """A folder for copies of the input. It is also deleted if grape stops reading, or is interrupted."""
    with tempfile.TemporaryDirectory() as folder:
        def end(number: int, _frame: object) -> None:
            shutil.rmtree(folder, ignore_errors=True)
            os._exit(128 + number)

        for name in ("SIGINT", "SIGTERM", "SIGHUP", "SIGPIPE", "SIGBREAK"):
            # nohup ignores SIGHUP.
            if hasattr(signal, name) and signal.getsignal(getattr(signal, name)) == signal.SIG_DFL:
                signal.signal(getattr(signal, name), end)
        yield folder


def _copy_stdin(path: str) -> None:
    """Reads in another thread. A read in the main thread would delay a signal that came just before it."""
    with open(path, "wb") as copy, futures.ThreadPoolExecutor() as pool:
        copying = pool.submit(shutil.copyfileobj, sys.stdin.buffer, copy)
        while not copying.done():
            futures.wait([copying], timeout=0.1)
        copying.result()


def write_table(path: str, field: str, collection: str, choice: str) -> None:
    """`choice` is a _Choice as JSON."""
    out = sys.stdout.buffer
    with _scratch_folder() as folder:
        if path == "-":
            path = os.path.join(folder, "stdin")
            _copy_stdin(path)
        table = _open(path, field, collection, _Choice(*json.loads(choice)), folder)
        out.write(json.dumps(table.head).encode() + b"\n")
        start = b"{" + _json(table.head.get("vector_field")) + b':{"float32":"'
        for lines, vectors in table.parts:
            if vectors is not None and field != "\n":
                rows = np.ascontiguousarray(requests.numbers(vectors, "vectors"), np.float32)
                lines = [b'%s%s"}%s%s' % (start, base64.b64encode(row), b"," * (line != b"{}"), line[1:])  # noqa: PLW2901
                         for line, row in zip(lines, rows, strict=True)]
            out.write(b"".join(each + b"\n" for each in lines))
        out.flush()

"""Extracts the text of documents for `grape import`, which splits it into passages.

Stdin has `FORMAT PATH` and a zero byte for each file. The output consists of records: a line `TAG NUMBER BYTES`, and
that many bytes of UTF-8. The records of a file end with D or E.

    T  text that begins in the line NUMBER      H  a heading in that line      P  the page NUMBER begins
    S  a whole text file, decoded               W  a warning
    D  the file is done                         E  the file cannot be read, and why
"""

from __future__ import annotations

import io
import os
import sys
from typing import BinaryIO

from .._compression import unpacked
from . import limits
from .decoding import decode
from .docx import read_docx
from .html import read_html
from .output import Output, RefusedError, record
from .pdf import read_pdf

_CODECS = {".gz": "gzip", ".zst": "zstd", ".zstd": "zstd", ".xz": "xz", ".bz2": "bzip2"}


def _content(file: BinaryIO, bytes_max: int) -> bytes:
    data = file.read(bytes_max + 1)
    if len(data) > bytes_max:
        raise RefusedError(f"is larger than {bytes_max // 10**6} MB (see --max-size)")
    return data


def _convert(kind: str, path: str, encoding: str, out: Output) -> None:
    with open(path, "rb") as packed:
        start = packed.peek(64)
        if start.startswith(b"version https://git-lfs"):
            raise RefusedError("is only a pointer of Git LFS; download the file itself with `git lfs pull`")
        codec = "gzip" if start.startswith(b"\x1f\x8b") else _CODECS.get(os.path.splitext(path)[1].lower())
        file = unpacked(packed, codec) if codec else packed
        if kind == "text":
            out.source(decode(_content(file, out.bytes_max), encoding, None, out))
        elif kind == "html":
            read_html(_content(file, out.markup_bytes_max), encoding, out)
        else:
            read = read_pdf if kind == "pdf" else read_docx
            read(io.BytesIO(_content(file, out.markup_bytes_max)) if codec else file, out)
    if not out.has_text and kind != "text" and (kind != "docx" or out.has_pictures):
        raise RefusedError("has no text" + "; recognise the text in its pictures with OCR first" * out.has_pictures)


def _records(kind: str, path: str, encoding: str, bytes_max: int) -> bytes:
    out = Output(bytes_max)
    try:
        _convert(kind, path, encoding, out)
        return out.finish()
    except RefusedError as error:
        reason = str(error)
    except (MemoryError, RecursionError):
        reason = "needs too much memory"
    except ModuleNotFoundError as error:
        extra = "tables" if error.name == "pyarrow" else "documents"
        reason = f"needs the package {error.name}, which the extra grapedb[{extra}] installs"
    except Exception as error:  # each package has its own kinds of errors
        reason = f"cannot be read: {str(error)[:200] or type(error).__name__}"
    return record("E", 0, reason)


def convert_all(bytes_max: int, encoding: str) -> None:
    """`bytes_max` limits the text of a file. `encoding` is that of texts that are not Unicode, or empty."""
    # What a library prints must not get between the records.
    records, sys.stdout = sys.stdout.buffer, sys.stderr
    limits.limit_memory(bytes_max)
    for entry in sys.stdin.buffer.read().decode().split("\0")[:-1]:
        kind, _, path = entry.partition(" ")
        limits.limit_time(limits.seconds_for(bytes_max))
        result = _records(kind, path, encoding, bytes_max)
        limits.limit_time(0)  # the embedder may keep the pipe full for a long time
        records.write(result)
        records.flush()

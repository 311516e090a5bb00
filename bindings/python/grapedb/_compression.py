"""Decompresses the files that the command `grape` reads."""

from __future__ import annotations

from typing import BinaryIO, cast

from ._frames import need


def unpacked(file: BinaryIO, codec: str) -> BinaryIO:
    """`codec` is gzip, zstd, xz or bzip2."""
    if codec == "zstd":
        return cast(BinaryIO, need("pyarrow").CompressedInputStream(file, codec))
    return cast(BinaryIO, need({"gzip": "gzip", "xz": "lzma", "bzip2": "bz2"}[codec]).open(file))

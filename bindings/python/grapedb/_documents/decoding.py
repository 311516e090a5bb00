"""Finds the encoding of a text. Each guess gives a warning."""

from __future__ import annotations

import codecs
import contextlib
import importlib
import re

from .output import Output, RefusedError

# The mark of UTF-32 begins with that of UTF-16.
_MARKS = {codecs.BOM_UTF32_LE: "utf-32", codecs.BOM_UTF32_BE: "utf-32", codecs.BOM_UTF8: "utf-8-sig",
          codecs.BOM_UTF16_LE: "utf-16", codecs.BOM_UTF16_BE: "utf-16"}
# Browsers read these encodings as their supersets, and web pages rely on that.
_SUPERSETS = {"ascii": "cp1252", "iso8859-1": "cp1252", "iso8859-9": "cp1254", "gb2312": "gb18030", "gbk": "gb18030",
              "shift_jis": "cp932", "euc_kr": "cp949", "tis-620": "cp874"}
_CONTROL = re.compile("[\0-\x07\x0e-\x1a\x1c-\x1f]")
_SAMPLE = 100_000
# Below this confidence, chardet takes short Western texts for other encodings.
_CONFIDENCE_MIN = 0.08


def _is_text(text: str) -> bool:
    sample = text[:_SAMPLE]
    return len(_CONTROL.findall(sample)) <= 1 + len(sample) // 20


def _decoded(data: bytes, encoding: str) -> str | None:
    with contextlib.suppress(UnicodeError, LookupError):
        if _is_text(text := data.decode(encoding)):
            return text
    return None


def _repaired(data: bytes, encoding: str, out: Output) -> str:
    text = data.decode(encoding, "replace")
    if not _is_text(text):
        raise RefusedError("is not text")
    if (first := text.find("\ufffd")) >= 0 and _decoded(data, encoding) is None:
        line = 1 + text.count("\n", 0, first)
        out.warn(f"bytes that are not {encoding.removesuffix('-sig').upper()} are replaced, first in line {line}")
    return text


def _guessed(data: bytes, out: Output) -> str:
    # Western texts have only short runs of bytes outside ASCII.
    western = None if re.search(rb"[\x80-\xff]{4}|\x1b\$B", data) else _decoded(data, "cp1252")
    try:
        chardet = importlib.import_module("chardet")
    except ModuleNotFoundError:
        if western is None and not _is_text(data[:_SAMPLE].decode("latin-1")):
            raise RefusedError("is not text") from None
        if western is None:
            raise RefusedError("is not UTF-8; name its encoding with --encoding, or install the extra "
                               "grapedb[documents], which detects it") from None
        name, text = "Windows-1252", western
    else:
        # Lines of ASCII are no evidence, and could fill the sample.
        lines = [] if b"\0" in data else [each for each in data.split(b"\n") if not each.isascii()]
        found = chardet.detect(b"\n".join(lines) or data)
        name = found["encoding"] or ""
        detected = _decoded(data, name)
        if western is not None and (detected in (None, western) or found["confidence"] < _CONFIDENCE_MIN):
            name, detected = "Windows-1252", western
        if detected is None:
            raise RefusedError("is not text, or its encoding is unknown (see --encoding)")
        text = detected
    out.warn(f"is not UTF-8, and is read as {name} (see --encoding)")
    return text


def decode(data: bytes, given: str, declared: str | None, out: Output) -> str:
    """`given` is the user's encoding for texts that are not Unicode, and `declared` the one that the text names."""
    for mark, encoding in _MARKS.items():
        if data.startswith(mark):
            return _repaired(data, encoding, out)
    # Other encodings are hardly ever valid UTF-8, but pages often keep an old declaration when they are converted.
    if b"\x1b$B" not in data and (text := _decoded(data, "utf-8")) is not None:
        return text
    if given:
        return _repaired(data, given, out)
    with contextlib.suppress(LookupError):
        name = codecs.lookup(declared or "utf-8").name
        if not name.startswith("utf") and (text := _decoded(data, _SUPERSETS.get(name, name))) is not None:
            return text
    # A few damaged bytes do not make UTF-8 another encoding.
    text = data.decode(errors="replace")
    invalid = text.count("\ufffd")
    if len(text) - len(text.encode("ascii", "ignore")) - invalid >= 2 * invalid > 0:
        return _repaired(data, "utf-8", out)
    return _guessed(data, out)

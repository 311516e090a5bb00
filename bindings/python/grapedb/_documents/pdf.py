"""Extracts the lines of a PDF with PDFium."""

from __future__ import annotations

import contextlib
import ctypes
import importlib
import math
import re
import time
from typing import Any, BinaryIO

from . import limits
from .output import Output, RefusedError
from .pdf_layout import Line, Word, lines_of, write_pages

_PAGES_PER_MB = 500
_STAMP_WORDS_MAX = 5
_OCR, _STAMPED = "pictures that need OCR", "pictures that may need OCR"
# PDFium puts one of these in the place of a hyphen at the end of a line.
_HYPHENS = (0x2, 0xFFFE)
# A font without a table of its characters gives control characters, or those for private use.
_UNREADABLE = re.compile("[\0-\x08\x0b-\x1f\ue000-\uf8ff\ufffd\uffff]")


def _words(pdfium: Any, text_page: Any) -> list[list[Word]]:
    """Returns the words of each line, in the order in which the page draws them."""
    raw, handle = pdfium.raw, text_page.raw
    box, matrix, x, y = raw.FS_RECTF(), raw.FS_MATRIX(), ctypes.c_double(), ctypes.c_double()
    codes = [raw.FPDFText_GetUnicode(handle, i) for i in range(raw.FPDFText_CountChars(handle))]
    text = "".join("\x02" if each in _HYPHENS else chr(each) if each < 0x110000 else "\ufffd" for each in codes)
    lines: list[list[Word]] = [[]]
    for found in re.finditer(r"\n|[^\s\x02]+\x02?|\x02", text):
        if found[0] != "\n":
            raw.FPDFText_GetCharOrigin(handle, found.start(), x, y)
            raw.FPDFText_GetMatrix(handle, found.start(), matrix)
            raw.FPDFText_GetLooseCharBox(handle, found.end() - 1, box)
            size = abs(raw.FPDFText_GetFontSize(handle, found.start())) * math.hypot(matrix.c, matrix.d)
            word = found[0].replace("\x02", "-")
            if not word.isascii():  # joins surrogates
                word = word.encode("utf-16", "surrogatepass").decode("utf-16", "replace")
            # Positions follow the direction of the text, which is turned on pages in landscape.
            angle = math.atan2(matrix.b, matrix.a) if abs(matrix.b) > abs(matrix.a) else 0
            cos, sin = round(math.cos(angle)), round(math.sin(angle))
            right = max(box.right * cos + each * sin for each in (box.top, box.bottom))
            lines[-1].append(Word(word, x.value * cos + y.value * sin, right, y.value * cos - x.value * sin,
                                  round(size, 1)))
        if found[0].endswith(("\n", "\x02")):
            lines.append([])
    return [each for each in lines if each]


def _readable(rows: list[list[Word]]) -> list[list[Word]] | None:
    """Removes symbols without a meaning. Returns None if most of the page consists of them."""
    text = "".join(word.text for row in rows for word in row)
    if not (unreadable := len(_UNREADABLE.findall(text))):
        return rows
    if 3 * unreadable > len(text):
        return None
    cleaned = ([word._replace(text=rest) for word in row if (rest := _UNREADABLE.sub("", word.text))] for row in rows)
    return [row for row in cleaned if row]


def _open(pdfium: Any, file: BinaryIO) -> Any:
    try:
        return pdfium.PdfDocument(file)
    except pdfium.PdfiumError as error:
        if error.err_code in (pdfium.raw.FPDF_ERR_PASSWORD, pdfium.raw.FPDF_ERR_SECURITY):
            raise RefusedError("is encrypted, and needs a password") from None
        raise RefusedError("is damaged, or is not a PDF") from None


def _bookmarks(document: Any) -> list[tuple[int, str]]:
    found = []
    for each in document.get_toc():
        with contextlib.suppress(UnicodeDecodeError):  # a title that was cut within a character
            if (target := each.get_dest()) and (page := target.get_index()) is not None:
                found.append((page, each.get_title()))
    return found


def _some_pages(numbers: list[int]) -> str:
    more = f" and {len(numbers) - 10} more" if len(numbers) > 10 else ""
    return f"page{'s' * (len(numbers) > 1)} {', '.join(map(str, numbers[:10]))}{more}"


def read_pdf(file: BinaryIO, out: Output) -> None:
    pdfium = importlib.import_module("pypdfium2")
    seconds, started = limits.seconds_for(out.bytes_max), time.process_time()
    pages: list[list[Line]] = []
    problems: dict[str, list[int]] = {}
    size = 0
    with _open(pdfium, file) as document:
        if len(document) > (pages_max := _PAGES_PER_MB * out.bytes_max // 10**6):
            raise RefusedError(f"has more than {pages_max} pages (see --max-size)")
        for number in range(1, len(document) + 1):
            # Pages can share their content, so a small file can have many slow ones. Only text earns more time.
            if time.process_time() - started > seconds + size / 10_000:
                raise RefusedError("needs too much time")
            limits.limit_time(seconds)
            rows, problem = _read_page(pdfium, document, number, out)
            if problem:
                problems.setdefault(problem, []).append(number)
            pages.append(lines_of(rows))
            size += sum(len(each.text) for each in pages[-1])
            out.check_size(size)
        limits.limit_time(seconds + size / 10**6)
        write_pages(pages, _bookmarks(document), out)
    for problem, numbers in problems.items():
        if not out.has_text and not out.has_pictures:
            raise RefusedError(f"has no text, because of {problem}")
        amount = "little" if problem == _STAMPED else "no"
        out.warn(f"{amount} text is read from {_some_pages(numbers)}, because of {problem}")


def _read_page(pdfium: Any, document: Any, number: int, out: Output) -> tuple[list[list[Word]], str]:
    """Returns the words of each line, or why there are none."""
    try:
        page = document[number - 1]
    except pdfium.PdfiumError:
        return [], "damage"
    try:
        text_page = page.get_textpage()
        out.check_size(text_page.count_chars())
        rows = _readable(_words(pdfium, text_page))
        if rows is None:
            return [], "a font that does not name its characters"
        # A scanner may stamp a number or its name on the picture.
        words = sum(map(len, rows))
        if words <= _STAMP_WORDS_MAX and any(page.get_objects([pdfium.raw.FPDF_PAGEOBJ_IMAGE])):
            out.has_pictures = True
            return ([], _OCR) if words < 2 else (rows, _STAMPED)
        return rows, ""
    finally:
        page.close()

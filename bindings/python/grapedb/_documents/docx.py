"""Extracts the text of a Word document, with its tracked changes accepted. Each paragraph counts as a line.

It streams the XML, because a tree of it needs many times the memory.
"""

from __future__ import annotations

import dataclasses
import posixpath
import re
import zipfile
from collections.abc import Callable
from typing import BinaryIO
from xml.parsers import expat

from .output import Output, RefusedError, check_depth, is_exponent

_Attributes = dict[str, str]
# Deleted text, earlier formatting, phonetic guides, and the second copy of a text box for old programs.
_SKIPPED = frozenset({"del", "moveFrom", "pPrChange", "rPrChange", "Fallback", "rt", "tabs"})
_CHARACTERS = {"tab": "\t", "ptab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-", "den": "/", "sup": "^"}
# The font Symbol has Greek letters in the places of Latin ones, and some signs.
_SYMBOLS = dict(zip("abcdefghjklmnpqrstuwxyzDFGLPQSW\xa3\xb0\xb1\xb3\xb4\xb9\xbb",
                    "\u03b1\u03b2\u03c7\u03b4\u03b5\u03c6\u03b3\u03b7\u03d5\u03ba\u03bb\u03bc\u03bd\u03c0\u03b8\u03c1"
                    "\u03c3\u03c4\u03c5\u03c9\u03be\u03c8\u03b6\u0394\u03a6\u0393\u039b\u03a0\u0398\u03a3\u03a9"
                    "\u2264\xb0\xb1\u2265\xd7\u2260\u2248", strict=True))
_OFF = ("0", "false", "off")


class _Package:
    def __init__(self, archive: zipfile.ZipFile, bytes_max: int) -> None:
        self._archive, self._bytes_max = archive, bytes_max
        self._parts = {each.filename.replace("\\", "/").lower(): each for each in archive.infolist()}

    def __contains__(self, name: str) -> bool:
        return name.lower() in self._parts

    def parse(self, name: str, start: Callable[[str, _Attributes], None], end: Callable[[str], None] | None = None,
              text: Callable[[str], None] | None = None) -> None:
        """The callbacks get names without their namespaces, which differ between the two standards of the format."""
        part, depth = self._parts[name.lower()], 0
        if part.file_size > self._bytes_max:  # zipfile reads no more than this size
            raise RefusedError(f"unpacks to more than {self._bytes_max // 10**6} MB (see --max-size)")

        def on_start(tag: str, attributes: _Attributes) -> None:
            nonlocal depth
            depth += 1
            check_depth(depth)
            start(tag.rpartition(":")[2], {key.rpartition(":")[2]: each for key, each in attributes.items()})

        def on_end(tag: str) -> None:
            nonlocal depth
            depth -= 1
            if end:
                end(tag.rpartition(":")[2])

        def on_entity(*_: object) -> None:
            raise RefusedError("defines XML entities, which Word never does")

        parser = expat.ParserCreate()
        parser.buffer_text = True
        parser.StartElementHandler, parser.EndElementHandler = on_start, on_end
        parser.CharacterDataHandler, parser.EntityDeclHandler = text, on_entity
        with self._archive.open(part) as file:
            while data := file.read(1 << 20):
                parser.Parse(data)
        parser.Parse(b"", True)

    def related(self, name: str) -> dict[str, str]:
        """Returns the parts that a part refers to, by their types."""
        folder, base = posixpath.split(name)
        found: dict[str, str] = {}

        def start(_: str, attributes: _Attributes) -> None:
            target = posixpath.normpath(posixpath.join(folder, attributes.get("Target", ""))).lstrip("/")
            if target in self:
                found[attributes.get("Type", "").rpartition("/")[2]] = target

        if (relations := posixpath.join(folder, "_rels", base + ".rels")) in self:
            self.parse(relations, start)
        return found


def _character_of(tag: str, attributes: _Attributes) -> str:
    """Returns the character that an element stands for, or an empty text."""
    if tag not in ("sym", "symEx") or not re.fullmatch(r"[0-9A-Fa-f]{1,5}", attributes.get("char", "")):
        return _CHARACTERS.get(tag, "")
    code = int(attributes["char"], 16)
    if tag == "symEx":
        return "" if 0xD800 <= code < 0xE000 else chr(code)
    return _SYMBOLS.get(chr(code & 0xFF), "") if attributes.get("font") == "Symbol" else ""


def _role_of_name(name: str) -> str | None:
    found = re.fullmatch(r"(heading|toc) ?\d|title", name.lower())
    return found and (found[1] or "heading")


def _role_of_level(level: str) -> str:
    return "text" if level == "9" else "heading"


class _Styles:
    """Tells whether a style is for a `heading`, the table of contents (`toc`), or `text`."""

    def __init__(self) -> None:
        self._roles: dict[str, str] = {}
        self._bases: dict[str, str] = {}
        self._current = ""

    def start(self, tag: str, attributes: _Attributes) -> None:
        value = attributes.get("val", "")
        if tag == "style":
            self._current = attributes.get("styleId", "")
        elif tag == "name" and (role := _role_of_name(value)):  # names are English in all languages, unlike ids
            self._roles[self._current] = role
        elif tag == "outlineLvl" and self._current:
            self._roles.setdefault(self._current, _role_of_level(value))
        elif tag == "basedOn":
            self._bases[self._current] = value

    def role(self, style: str) -> str:
        for _ in range(20):  # the bases can form a cycle
            if role := self._roles.get(style) or _role_of_name(style):
                return role
            style = self._bases.get(style, "")
        return "text"


@dataclasses.dataclass
class _Paragraph:
    line: int
    role: str = "text"  # or heading, toc, row
    parts: list[str] = dataclasses.field(default_factory=list)
    #: Its text boxes and notes. A cell has its paragraphs here, and a row its cells.
    inner: list[_Paragraph] = dataclasses.field(default_factory=list)

    def flat(self) -> list[_Paragraph]:
        """Returns it and all inner paragraphs that have text."""
        found, waiting = [], [self]
        while waiting:
            each = waiting.pop()
            waiting += reversed(each.inner)
            if each.role != "toc" and "".join(each.parts).strip():
                found.append(each)
        return found

    def text(self) -> str:
        return " ".join("".join(each.parts).strip() for each in self.flat())


class _Story:
    """Reads the body of a document, or its notes."""

    def __init__(self, styles: _Styles, notes: dict[tuple[str, str], str], out: Output) -> None:
        self._styles, self._notes, self._out = styles, notes, out
        self._open: list[_Paragraph] = []  # also rows, cells and notes
        self._note = ("", "")
        self._lines = self._skipped = self._size = 0
        self._is_text = self._is_hidden = self._is_raised = self._was_raised = False

    def start(self, tag: str, attributes: _Attributes) -> None:
        if self._skipped or tag in _SKIPPED:
            self._skipped += 1
        elif tag == "p":
            self._lines += 1
            self._open.append(_Paragraph(self._lines))
        elif tag in ("tr", "tc", "footnote", "endnote"):
            self._open.append(_Paragraph(self._lines + 1, "row"))
            if tag.endswith("note"):
                self._note = (tag, attributes.get("id", ""))
        elif tag == "altChunk":
            self._out.warn("an embedded document is left out; Word converts it when it saves the file")
        elif self._open:
            self._start_in_paragraph(tag, attributes, self._open[-1])

    def _start_in_paragraph(self, tag: str, attributes: _Attributes, paragraph: _Paragraph) -> None:
        if tag == "t":
            self._is_text = True
        elif tag == "r":
            self._is_hidden = self._is_raised = False
        elif tag == "vertAlign":
            self._is_raised = attributes.get("val") == "superscript"
        elif tag == "vanish":
            self._is_hidden = attributes.get("val") not in _OFF
        elif (character := _character_of(tag, attributes)) and not self._is_hidden:
            paragraph.parts.append(character)
        elif tag == "pStyle":
            paragraph.role = self._styles.role(attributes.get("val", ""))
        elif tag == "outlineLvl":
            paragraph.role = _role_of_level(attributes.get("val", ""))
        elif tag in ("footnoteReference", "endnoteReference"):
            note = self._notes.pop((tag.removesuffix("Reference"), attributes.get("id", "")), "")
            paragraph.inner.append(_Paragraph(paragraph.line, parts=[note]))
        elif tag in ("blip", "imagedata"):
            self._out.has_pictures = True

    def text(self, text: str) -> None:
        if self._is_text and not self._is_hidden and not self._skipped:
            self._size += len(text)
            self._out.check_size(self._size)
            parts = self._open[-1].parts
            if self._is_raised and not self._was_raised and parts and is_exponent(parts[-1], text):
                parts.append("^")
            parts.append(text)
            self._was_raised = self._is_raised

    def end(self, tag: str) -> None:
        if self._skipped:
            self._skipped -= 1
        elif tag == "t":
            self._is_text = False
        elif tag in ("footnote", "endnote"):
            self._notes[self._note] = self._open.pop().text()
        elif tag in ("p", "tr", "tc"):
            done = self._open.pop()
            # A table with headings only arranges the page, so its paragraphs stay as they are.
            if tag == "tr" and not any(each.role == "heading" for each in done.flat()):
                cells = [each.text() for each in done.inner]
                done = _Paragraph(done.line, "row", [" | ".join(cells) if any(cells) else ""])
            if self._open:
                self._open[-1].inner.append(done)
            else:
                self._write(done)

    def _write(self, paragraph: _Paragraph) -> None:
        for each in paragraph.flat():
            text = "".join(each.parts).strip()
            if each.role == "heading":
                self._out.heading(text, each.line)
                continue
            for line in text.split("\n"):  # a break does not begin another paragraph
                self._out.text(line + "\n", each.line)
            if each.role != "row":
                self._out.text("\n", each.line)


def read_docx(file: BinaryIO, out: Output) -> None:
    if file.read(4) == b"\xd0\xcf\x11\xe0":
        raise RefusedError("is protected by a password, or has the old format .doc; save it as a plain .docx")
    with zipfile.ZipFile(file) as archive:
        package = _Package(archive, out.markup_bytes_max)
        main = package.related("").get("officeDocument", "word/document.xml")
        if main not in package:
            raise RefusedError("is not a Word document")
        related, styles = package.related(main), _Styles()
        notes: dict[tuple[str, str], str] = {}
        if "styles" in related:
            package.parse(related["styles"], styles.start)
        for name in (related.get("footnotes"), related.get("endnotes"), main):
            if name:
                story = _Story(styles, notes, out)
                package.parse(name, story.start, story.end, story.text)

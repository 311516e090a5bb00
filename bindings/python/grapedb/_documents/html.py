"""Extracts the text that a browser shows of a web page, without its navigation."""

from __future__ import annotations

import collections
import html
import re
from html.parser import HTMLParser

from .decoding import decode
from .output import Output, check_depth, is_exponent


def _names(text: str) -> frozenset[str]:
    return frozenset(text.split())


_VOID = _names("area base basefont bgsound br col embed frame hr img input link meta param source track wbr")
_HIDDEN = _names("annotation annotation-xml audio canvas datalist iframe nav noembed noscript rp rt script select "
                 "style svg template video xml")
_NAVIGATION = _names("breadcrumb breadcrumbs headerlink mw-editsection nav navbar navfooter navheader navigation "
                     "skip-link")
_HEADINGS = _names("h1 h2 h3 h4 h5 h6 title")
_PARAGRAPHS = _HEADINGS | _names("address article aside blockquote details dl fieldset figure footer form header hr "
                                 "main nav ol p pre section table ul")
_LINES = _names("body caption center dd dialog div dt figcaption legend li summary textarea tr")
_CELLS = _names("td th")
_BLOCKS = _PARAGRAPHS | _LINES | _CELLS
# A start tag ends the open elements of the first set, unless one of the second set is open within them.
_ENDS = {"li": (_names("li"), _names("ul ol menu")), "tr": (_names("tr"), _names("table")),
         **dict.fromkeys(("dt", "dd"), (_names("dt dd"), _names("dl"))),
         **dict.fromkeys(_CELLS, (_CELLS, _names("table"))), "a": (_names("a"), _BLOCKS),
         **dict.fromkeys(("option", "rt", "rp"), (_names("option rt rp"), _names("select ruby")))}
_FORMULA_MARKS = {"mfrac": "/", "msup": "^"}
_INVISIBLE = re.compile(r"(?:^|;)\s*(?:display\s*:\s*none|visibility\s*:\s*hidden)", re.I)
_DECLARATION = re.compile(rb"""<(?:meta\s[^<>]{0,200}?charset|\?xml\s[^<>]{0,200}?encoding)\s*=\s*["']?([\w.:-]+)""",
                          re.I)


class _Page(HTMLParser):
    def __init__(self, out: Output) -> None:
        super().__init__()
        self._out = out
        self._open: list[str] = []
        self._depths: dict[str, list[int]] = collections.defaultdict(list)  # the positions of each tag in _open
        self._marks: dict[int, str] = {}  # by position in _open: what follows the first child of a formula
        self._hidden_from: int | None = None
        self._gap = "\n"  # separates the last text from the next
        self._begins_cell = self._has_cell = self._follows_heading = False
        self._heading: list[str] | None = None
        self._heading_line, self._title = 0, ""
        self._last_data, self._begins_superscript = "", False

    def _innermost(self, tags: frozenset[str] | tuple[str, ...]) -> int:
        return max((found[-1] for tag in tags if (found := self._depths.get(tag))), default=-1)

    def _is_hidden(self, tag: str, attributes: dict[str, str | None]) -> bool:
        if tag in _HIDDEN or (tag == "footer" and self._innermost(("article", "main", "section", "blockquote")) < 0):
            return True
        if not attributes or tag in ("html", "body", "main"):  # a script usually shows these later
            return False
        return (attributes.get("role") in ("navigation", "search", "contentinfo")
                or attributes.get("hidden", "until-found") != "until-found"
                or bool(_INVISIBLE.search(attributes.get("style") or ""))
                or (tag not in _HEADINGS and tag != "section"
                    and not _NAVIGATION.isdisjoint((attributes.get("class") or "").split())))

    def _separate(self, tag: str) -> None:
        if self._begins_cell and tag != "tr" and tag != "table":
            return
        if tag in _PARAGRAPHS:
            self._gap = "\n\n"
        elif tag in _LINES and self._gap != "\n\n":
            self._gap = "\n"
        elif tag in ("button", "label", "img") and not self._gap:
            self._gap = " "

    def _end_heading(self) -> None:
        if self._heading:
            title = " ".join("".join(self._heading).split())
            if title != self._title or not self._follows_heading:  # h1 often repeats the title of the page
                self._out.heading(title, self._heading_line)
            self._title, self._follows_heading = title, self._follows_heading or bool(title)
        self._heading = None

    def close_from(self, depth: int) -> None:
        while len(self._open) > depth >= 0:
            tag = self._open.pop()
            self._depths[tag].pop()
            if self._hidden_from is None:
                self._separate(tag)
                if self._open and (mark := self._marks.pop(len(self._open) - 1, "")):
                    self.handle_data(mark)
                if tag in _HEADINGS:
                    self._end_heading()
            elif self._hidden_from == len(self._open):
                self._hidden_from = None

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag in _PARAGRAPHS or tag in _LINES:
            paragraph = self._innermost(("p",))
            if paragraph >= 0 and tag not in ("title", "textarea") and paragraph > self._innermost(_HIDDEN):
                self.close_from(paragraph)
        if tag in _ENDS and (depth := self._innermost(_ENDS[tag][0])) > self._innermost(_ENDS[tag][1]):
            self.close_from(depth)
        if tag == "main" and not self._depths.get("template"):
            self._hidden_from = None  # the navigation before it may lack its end tag
        attributes = dict(attrs)
        is_hidden = self._hidden_from is not None or self._is_hidden(tag, attributes)
        if tag not in _VOID:
            if is_hidden and self._hidden_from is None:
                self._hidden_from = len(self._open)
            self._depths[tag].append(len(self._open))
            self._marks[len(self._open)] = _FORMULA_MARKS.get(tag, "")
            self._open.append(tag)
            check_depth(len(self._open))
        if not is_hidden:
            self._begin(tag, attributes)

    def _begin(self, tag: str, attributes: dict[str, str | None]) -> None:
        self._begins_superscript |= tag == "sup"
        if tag == "br" and not self._begins_cell:
            self._gap = "\n\n" if "\n" in self._gap else "\n"
        if tag in _CELLS:
            if self._begins_cell or self._has_cell:
                self._gap = (self._gap if self._begins_cell else " ") + "| "
            self._begins_cell = self._has_cell = True
        if tag == "tr":
            self._begins_cell = self._has_cell = False
            self._gap = "\n\n" if "\n\n" in self._gap else "\n"
        self._separate(tag)
        if tag in _PARAGRAPHS:
            self._end_heading()  # its end tag is missing
        if tag in _HEADINGS:
            self._heading, self._heading_line = [], self.getpos()[0]
        if tag == "img" and attributes.get("alt") and self._heading is None:
            self.handle_data(f"{attributes['alt']} ")

    def handle_endtag(self, tag: str) -> None:
        depth = self._innermost(_HEADINGS if tag in _HEADINGS else (tag,))
        if depth < 0 and tag in ("p", "br") and self._hidden_from is None:
            self._begin(tag, {})
        # The end of a link or of bold text does not end the paragraph that began within it.
        elif depth == len(self._open) - 1 or tag in _BLOCKS or tag in _HIDDEN or depth > self._innermost(_BLOCKS):
            self.close_from(depth)

    def handle_data(self, data: str) -> None:
        if self._hidden_from is not None:
            return
        if self._begins_superscript and not self._gap and is_exponent(self._last_data, data):
            data = "^" + data
        self._last_data, self._begins_superscript = data, False
        if self._heading is not None:
            self._heading.append(" " + data if self._gap else data)
            self._gap = ""
        elif self._depths.get("pre") or self._depths.get("textarea"):
            self._write(data, self.getpos()[0])
        else:
            for i, line in enumerate(data.split("\n")):
                if i or line[:1].isspace():
                    self._gap = self._gap or " "
                if words := line.split():
                    self._write(" ".join(words), self.getpos()[0] + i)
                    self._gap = " " if line[-1].isspace() else ""

    def _write(self, text: str, line: int) -> None:
        if "\n" in self._gap:
            self._out.text("" if self._follows_heading else self._gap, line)
            self._gap = ""
        self._out.text(self._gap + text, line)
        self._gap, self._begins_cell, self._follows_heading = "", False, False

    def parse_marked_section(self, i: int, report: int = 1) -> int:
        # Python's parser fails on unknown sections, which browsers treat as comments.
        end = self.rawdata.find(">", i)
        return end + 1 if end >= 0 else -1


def read_html(data: bytes, encoding: str, out: Output) -> None:
    declared = _DECLARATION.search(data, 0, 100_000)
    page = _Page(out)
    text = decode(data, encoding, declared[1].decode() if declared else None, out)
    if text.startswith("<?xml") or "http://www.w3.org/1999/xhtml" in text[:1000]:
        first, *sections = text.split("<![CDATA[")
        text = first + "".join(html.escape(inner, False) + rest if end else inner
                               for inner, end, rest in (each.partition("]]>") for each in sections))
    page.feed(text.replace("\r\n", "\n").replace("\r", "\n"))
    page.close()
    page.close_from(0)

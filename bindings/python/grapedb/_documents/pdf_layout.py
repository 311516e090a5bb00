"""Finds the columns, paragraphs, headings and running heads among the lines of a PDF, and joins hyphenated words."""

from __future__ import annotations

import collections
import itertools
import re
import statistics
from typing import NamedTuple

from .output import Output


class Word(NamedTuple):
    text: str
    left: float
    right: float
    y: float  # of the baseline, from the bottom of the page
    size: float  # of the font


class Line(NamedTuple):
    text: str
    y: float
    size: float


_HEADING_CHARACTERS_MAX = 150
_LEADER = re.compile(r"(?:\. ?){5,}")  # the dots in a table of contents
_HYPHENATED = re.compile(r"(\w+)[-\xad\u2010]$")


def _cells(row: list[Word]) -> list[list[Word]]:
    """Splits a row at the gaps that are much wider than a space."""
    cells = [row[:1]]
    for before, word in itertools.pairwise(row):
        if word.left - before.right > word.size:
            cells.append([])
        cells[-1].append(word)
    return cells


def _are_columns(rows: list[list[list[Word]]]) -> bool:
    """Tells columns of prose from a table: they are long, and their sentences continue in the next line."""
    columns = list(zip(*rows, strict=True))
    return len(rows) >= 3 and len(columns) > 1 and all(
        max(each[0].left for each in column) - min(each[0].left for each in column) < 3 * column[0][0].size
        and statistics.mean(map(len, column)) >= 4
        and 2 * sum(each[0].text[0].islower() for each in column) >= len(column)
        and any("." in word.text for each in column for word in each[:-1]) for column in columns)


def lines_of(rows: list[list[Word]]) -> list[Line]:
    """Most programs draw one column after the other. If a page draws them line by line, this separates them."""
    ordered: list[list[Word]] = []
    for _, group in itertools.groupby(map(_cells, rows), len):
        run = list(group)
        if _are_columns(run):
            ordered += itertools.chain(*zip(*run, strict=True))
        else:
            ordered += (list(itertools.chain(*cells)) for cells in run)
    return [Line(" ".join(word.text for word in row), row[0].y, statistics.median_low(word.size for word in row))
            for row in ordered]


def _margins(lines: list[Line]) -> list[int]:
    """Returns the positions of the highest and the lowest lines, if a gap separates them from the others."""
    found: list[int] = []
    for sign in (1, -1):
        edge = max((sign * each.y for each in lines), default=0)
        outer = [i for i, each in enumerate(lines) if edge - sign * each.y <= each.size / 2]
        inner = [sign * each.y for each in lines if edge - sign * each.y > each.size / 2]
        if inner and edge - max(inner) > 1.8 * lines[outer[0]].size:
            found += outer
    return found


def _running_lines(pages: list[list[Line]], body_size: float) -> set[tuple[int, int]]:
    """Returns the page and the position of page numbers, and of the repetitions of running heads."""
    places: dict[tuple[str, int | None, int], list[tuple[int, int]]] = collections.defaultdict(list)
    for page, lines in enumerate(pages):
        for i in _margins(lines):
            text, y, size = lines[i]
            if size > 1.1 * body_size or len(text) > _HEADING_CHARACTERS_MAX:
                continue
            places[text, None, round(y)].append((page, i))
            # A page number begins or ends its line; other numbers may be all that tells two pages apart.
            if found := re.search(r"^\W*\d{1,4}\b|\b\d{1,4}(?=(?: ?(?:of|/) ?\d+)?\W*$)", text):
                offset = int(re.sub(r"\D", "", found[0])) - page
                is_bare = re.fullmatch(r"\W*(?:page )?\d+(?: ?(?:of|/) ?\d+)?\W*", text, re.I)
                if is_bare or (len(lines) > 8 and abs(offset) < 50):
                    places["" if is_bare else text.replace(found[0], "", 1), offset, round(y)].append((page, i))

    def is_running(text: str, offset: int | None, found: list[tuple[int, int]]) -> bool:
        if not text or len(found) < 3:
            return not text and len(found) >= 2
        if pages[found[0][0]][found[0][1]].size < 0.97 * body_size:
            return True
        # In the font of the text, it may be content, unless each page has it, or each left or right one.
        series = [range(1, len(pages))] if len(pages) < 6 else [range(first, len(pages), 2) for first in (1, 2)]
        return offset in (None, 0, 1) and any(map({page for page, _ in found}.issuperset, series))

    return {place for (text, offset, _), found in places.items() if is_running(text, offset, found)
            for place in found[1 if text else 0:]}


def _plain(title: str) -> str:
    """Returns the letters of a title, without its number."""
    return re.sub(r"[\W_]", "", re.sub(r"^[\d. ]+", "", title.strip())).casefold()


def _without_hyphen(text: str, following: str, words: set[str]) -> str | None:
    """Returns the text without a hyphen that only breaks a word, or None if the next line does not continue it."""
    first, second = _HYPHENATED.search(text[-60:]), re.match(r"\w+", following)
    if not first or not second or second[0] in ("and", "or", "und", "oder"):
        return None
    is_compound = f"{first[1]}-{second[0]}".lower() in words and (first[1] + second[0]).lower() not in words
    keeps_case = second[0][0].islower() or (first[1].isupper() and second[0].isupper())
    return text[:-1] if first[1][-1].isalpha() and keeps_case and not is_compound else text


def _write_page(lines: list[tuple[int, Line]], titles: set[str], body_size: float, words: set[str],
                out: Output) -> None:
    steps = [before.y - line.y for (_, before), (_, line) in itertools.pairwise(lines) if before.y > line.y + 1]
    usual_step = statistics.median_low(steps or [0])
    blocks: list[list[tuple[int, Line]]] = []
    for number, line in lines:
        before = blocks[-1][-1][1] if blocks else None
        if (before is None or abs(before.size - line.size) > 0.1 * body_size
                or before.y - line.y > max(1.25 * usual_step, 1.5 * line.size)
                or _plain(line.text) in titles or _plain(before.text) in titles):
            blocks.append([])
        blocks[-1].append((number, line))
    for block in blocks:
        texts = [_LEADER.sub("... ", line.text) for _, line in block]
        for i, following in enumerate(texts[1:]):
            is_wrapped = len(texts[i]) > 30 and following[0].islower()
            texts[i] = _without_hyphen(texts[i], following, words) or texts[i] + (" " if is_wrapped else "\n")
        whole = "".join(texts)
        is_large = block[0][1].size > 1.12 * body_size and len(block) <= 3 and re.search(r"[^\W\d]{2}", whole)
        if len(whole) <= _HEADING_CHARACTERS_MAX and (is_large or _plain(whole) in titles):
            out.heading(whole, block[0][0])
            continue
        for (number, _), text in zip(block, texts, strict=True):
            out.text(text, number)
        out.text("\n\n", block[-1][0])


def write_pages(pages: list[list[Line]], bookmarks: list[tuple[int, str]], out: Output) -> None:
    """A heading is larger than the usual text, or is the title of a bookmark for its page."""
    sizes: collections.Counter[float] = collections.Counter()
    words: set[str] = set()
    for line in itertools.chain(*pages):
        sizes[line.size] += len(line.text)
        words.update(re.findall(r"\w+(?:-\w+)?", line.text.lower()))
    body_size = max(sizes, key=sizes.__getitem__, default=0)
    running = _running_lines(pages, body_size)
    titles: dict[int, set[str]] = collections.defaultdict(set)
    for page, title in bookmarks:
        titles[page].add(_plain(title))
    for page, lines in enumerate(pages):
        out.page(page + 1)
        kept = [(i + 1, line) for i, line in enumerate(lines) if (page, i) not in running]
        _write_page(kept, titles[page] - {""}, body_size, words, out)

"""Turns a header of the C interface into a page of Markdown."""

import itertools
import re
import textwrap
from collections.abc import Iterator

# A comment at the start of a line, or code up to the next such comment.
PIECE = re.compile(r"^/\*.*?\*/[ \t]*$|^(?!/\*)[^\n]+(?:\n(?!/\*)[^\n]*)*", re.M | re.S)
TITLE = re.compile(r"^\d+  (.+)\n-+$", re.M)
# Guards, includes and the definitions of attributes.
PLUMBING = re.compile(r'^(?:#(?:if|el|endif|include|define GRAPE_(?:\w+_H$|API\b|CHECKED|NOEXCEPT)).*|extern "C" \{|\}'
                      r"(?: +/\*.*)?)$", re.M)
ATTRIBUTES = re.compile(r"GRAPE_(?:API|CHECKED)\s+|\s+GRAPE_NOEXCEPT")
NAME = re.compile(r"\(\*(grape_\w+)\)\(|^typedef struct (grape_\w+)|^[a-z][\w *]*\s(grape_\w+)\(", re.M)


def escaped(text: str) -> str:
    """Keeps the characters that Markdown would take for markup, except in code."""
    return re.sub(r"(`[^`]*`)|([*_<\[])", lambda match: match[1] or "\\" + match[2], text)


def paragraph_of(text: str) -> str:
    text = re.sub(r"^@param(?:\[\w+\])? (\w+(?:, \w+)*) +", r" - `\1`: ", text, flags=re.M)
    text = re.sub(r"^@returns? +", " - Returns ", text, flags=re.M)
    if re.search(r"^ *- ", text, re.M):
        return escaped(re.sub(r"\n +(?![- ])", " ", textwrap.dedent(text)))
    return escaped(re.sub(r"\n +", "\n", text))


def prose_of(comment: str) -> str:
    """Indented paragraphs are examples or tables, unless they are lists."""
    lines = [re.sub(r"^(?:/\*\*? | \* ?)", "", each) for each in comment.removesuffix("*/").rstrip().split("\n")]
    if comment.startswith("/**"):
        lines[1:] = [each.removeprefix(" ") for each in lines[1:]]
    paragraphs = re.split(r"\n\n+", TITLE.sub(r"## \1\n", "\n".join(lines)).strip())
    out = []
    for is_literal, group in itertools.groupby(paragraphs, lambda each: bool(re.match(r"  +(?![- ])", each))):
        if is_literal:
            text = textwrap.dedent("\n\n".join(group))
            out.append(f"```{'c' if re.search(r';$', text, re.M) else ''}\n{text}\n```")
        else:
            out += map(paragraph_of, group)
    return "\n\n".join(out)


def sections_of(header: str) -> Iterator[str]:
    comment = ""
    for piece in PIECE.findall(header):
        if piece.startswith("/*"):
            yield comment
            comment = prose_of(piece)
            continue
        code = re.sub(r"\n{3,}", "\n\n", ATTRIBUTES.sub("", PLUMBING.sub("", piece))).strip()
        code = re.sub(r"\n {12,}(?![ /]|\w+ */\*|0 )", "\n    ", code)  # parameters were aligned after attributes
        name = NAME.search(code)
        if comment.startswith("## ") or not code or not name:
            yield comment
            comment = ""
        if name:
            yield f"### `{name[name.lastindex or 0]}`"
        yield code and f"```c\n{code}\n```"
        yield comment
        comment = ""
    yield comment


def page_of(name: str, header: str) -> str:
    # The site has its own table of contents.
    header = re.sub(r"^ \* Contents:\n \*\n(?: \*   .*\n)+", "", header, flags=re.M)
    page = "\n\n".join(filter(None, [f"# C: {name}", *sections_of(header)])) + "\n"
    lost = [each for each in re.findall(r"^GRAPE_API[^(]*?(grape_\w+)\(", header, re.M) if f"{each}(" not in page]
    assert not lost, lost
    return page if "\n## " in page else page.replace("\n### ", "\n## ")

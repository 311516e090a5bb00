"""Finds turns of phrase that hide the meaning, in comments, documentation and messages.

It checks the patterns that recurred in this project. It cannot replace a reader.
"""

import re

from tree import Problem, TOKEN, line_of

PHRASES = [
    (r"\b(?:who|whom|whoever|nobody|somebody|anybody)\b", "name the thread, caller or component"),
    (r"\bshall\b", "write must or will"),
    (r"\bfor ever\b", "write permanently, or until when"),
    (r"\bbeside\b", "write next to, besides, during or compared with"),
    (r"\b(?:is|are|was|were) there already\b", "write already exists"),
    (r"\bdear to\b", "write expensive to, or hard to"),
]
COMPILED = [(re.compile(pattern, re.I), advice) for pattern, advice in PHRASES]
CODE = (".h", ".hpp", ".cc", ".c")
# The rules do not apply to its lists of English words.
WORD_LISTS = ("core/index/text/stopwords.cc", "core/index/text/stopword_lists.h")


def check(tree):
    for path in tree.having(CODE + (".md",)):
        if path.startswith(WORD_LISTS):
            continue
        for line, text in prose(tree, path):
            for pattern, advice in COMPILED:
                match = pattern.search(text)
                if match:
                    yield Problem(path, line, f'"{match.group()}": {advice}')


def prose(tree, path):
    """Yields the lines of a page, or of the comments and strings of code, with their numbers."""
    text = tree.text(path)
    if path.endswith(".md"):
        yield from enumerate(without_code(text).split("\n"), 1)
        return
    for match in TOKEN.finditer(text):
        # The strings of tests are mostly data.
        if match.group("comment") or not path.startswith("tests/"):
            yield from enumerate(match.group().split("\n"), line_of(text, match.start()))


def without_code(text):
    """Returns a page without its blocks of code; the other lines keep their numbers."""
    return re.sub(r"^```.*?^```", lambda match: "\n" * match.group().count("\n"), text,
                  flags=re.M | re.S)

"""Collects the records of one document."""

from __future__ import annotations

#: HTML and XML may be nested this deeply. Old web pages get deep because they do not close their elements.
DEPTH_MAX = 10_000
# Soft hyphens, zero-width spaces and ligatures would keep a search from finding the word.
_PLAIN = str.maketrans({"\xad": "", "\u200b": "", "\ufeff": "", "\0": "", "\xa0": " ", "\ufb00": "ff", "\ufb01": "fi",
                        "\ufb02": "fl", "\ufb03": "ffi", "\ufb04": "ffl", "\ufb05": "st", "\ufb06": "st"})


class RefusedError(Exception):
    """The document cannot be read. The message follows its name."""


def record(tag: str, number: int, text: str) -> bytes:
    data = text.encode(errors="replace")
    return f"{tag} {number} {len(data)}\n".encode() + data


def is_exponent(before: str, raised: str) -> bool:
    """Whether a superscript needs a mark, because it would change the number before it."""
    return before[-1:].isdigit() and (raised[:1].isdigit() or raised[:1] in ("+", "-", "\u2212"))


def check_depth(depth: int) -> None:
    if depth > DEPTH_MAX:
        raise RefusedError(f"has elements that are nested more than {DEPTH_MAX} deep")


class Output:
    def __init__(self, bytes_max: int) -> None:
        self.bytes_max = bytes_max
        self.markup_bytes_max = 5 * bytes_max
        self.has_text = False
        self.has_pictures = False
        self._records = bytearray()
        self._text_bytes = 0

    def check_size(self, text_bytes: int) -> None:
        if text_bytes > self.bytes_max:
            raise RefusedError(f"has more than {self.bytes_max // 10**6} MB of text (see --max-size)")

    def text(self, text: str, line: int, tag: str = "T") -> None:
        plain = text if text.isascii() and "\0" not in text else text.translate(_PLAIN)
        self.has_text = self.has_text or bool(plain.strip())
        self._text_bytes += len(plain.encode(errors="replace"))
        self.check_size(self._text_bytes)
        self._records += record(tag, line, plain)

    def heading(self, text: str, line: int) -> None:
        if text.strip():
            self.text(" ".join(text.split()) + "\n\n", line, "H")

    def page(self, number: int) -> None:
        self._records += record("P", number, "")

    def source(self, text: str) -> None:
        self._records += record("S", 0, text)

    def warn(self, text: str) -> None:
        self._records += record("W", 0, text)

    def finish(self) -> bytes:
        return bytes(self._records + record("D", 0, ""))

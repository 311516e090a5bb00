#!/usr/bin/env python3
"""Packs the tables of a stemmer that Snowball has generated: pack.py INPUT.c OUTPUT.c

An entry of a table has 32 bytes and a pointer, whose relocation takes 24 more. Packed, it has 4 bytes. The stemmer
unpacks its tables when it is first used; see unpack.h.
"""

import re
import sys
from pathlib import Path

TABLE = re.compile(r"static const struct among (a_\d+)\[(\d+)\] =\s*\{\n(.*?)\n\};", re.S)
ENTRY = re.compile(r"\{ \d+, (\w+), (-?\d+), (-?\d+), 0\}")  # unless it calls a function
UNPACK = ("static void unpack(struct among* table, int count, const symbol* at) { while (count-- != 0) {"
          " const Entry e = take_entry(&at); *table++ = (struct among){e.size, e.text, e.shorter, e.result, 0}; } }")
TEXT = re.compile(r"static const symbol (s_\d+_\d+)\[\d+\] = \{ (.*) \};")


def pack(source: str) -> str:
    texts = {name: symbols.split(", ") for name, symbols in TEXT.findall(source)}
    calls: list[str] = []

    def pack_table(table: re.Match[str]) -> str:
        name, count, body = table.groups()
        entries = ENTRY.findall(body)
        if len(entries) != int(count):
            return table.group()
        packed: list[str] = []
        for text, shorter, result in entries:
            symbols = texts[text] if text != "0" else []
            # bytes() refuses numbers that do not fit.
            packed += [*map(str, bytes([len(symbols), *divmod(int(shorter) + 1, 256), int(result) + 1])), *symbols]
        calls.append(f"unpack({name}, {count}, packed_{name});")
        return f"static struct among {name}[{count}];\nstatic const symbol packed_{name}[] = {{{','.join(packed)}}};"

    source = TABLE.sub(pack_table, source)
    head, create, tail = re.split(r"(extern struct SN_env \* \w+_create_env\(void\) \{)", source)
    return (f'{head}#include "unpack.h"\n{UNPACK}\nstatic void unpack_tables(void) {{ {" ".join(calls)} }}\n'
            f"{create} ONCE(unpack_tables); {tail}")


if __name__ == "__main__":
    Path(sys.argv[2]).write_text(pack(Path(sys.argv[1]).read_text(encoding="utf-8")), encoding="utf-8")

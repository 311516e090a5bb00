#!/usr/bin/env python3
"""Writes utf8proc as one file with packed tables: pack.py FOLDER_OF_UTF8PROC OUTPUT.c

Each column of a table is packed by itself; unpack.h has the format. The first use of a table restores all.
"""

import itertools
import re
import sys
from collections.abc import Iterator
from pathlib import Path

NONE = 0xFFFF
TABLE = re.compile(r"static const (\w+) utf8proc_(\w+)\[\] = \{(.*?)\};", re.S)
PACKED = ("stage1table", "stage2table", "properties")


def varint(number: int) -> Iterator[int]:
    while number >= 128:
        yield number & 127 | 128
        number >>= 7
    yield number


def steps(column: list[int]) -> Iterator[int]:
    last = 0
    for value in column:
        if value == NONE:
            yield 0
        else:
            yield 1 + (2 * (value - last) if value >= last else 2 * (last - value) - 1)
            last = value


def pack_column(column: list[int]) -> str:
    packed: list[int] = []
    for step, run in itertools.groupby(steps(column)):
        count = len(list(run))
        packed += [*varint(2 * step + 1), *varint(count)] if count > 1 else varint(2 * step)
    return f"{{(const unsigned char[]){{{','.join(map(str, packed))}}}}}"


def pack(folder: Path) -> str:
    header, code, data = ((folder / f"utf8proc{end}").read_text(encoding="utf-8") for end in (".h", ".c", "_data.c"))
    constants = {"false": "0", "true": "1", "UINT16_MAX": str(NONE)}
    constants.update(re.findall(r"(UTF8PROC_\w+) *= *(\d+)", header))
    loops: list[str] = []

    def pack_table(table: re.Match[str]) -> str:
        kind, name, body = table.groups()
        if name not in PACKED:
            return table.group()
        rows = [[int(constants.get(word, word)) for word in re.findall(r"\w+", row)]
                for row in re.findall(r"\{.*?\}|\w+", body)]
        columns = [pack_column([row[index] for row in rows]) for index in range(len(rows[0]))]
        values = ", ".join(f"v[{index}]" for index in range(len(columns)))
        loops.append(f"for (int i = 0, v[{len(columns)}]; i < {len(rows)}; ++i) {{ "
                     f"take_row({name}_columns, {len(columns)}, v); {name}[i] = ({kind}){{{values}}}; }}")
        return f"static {kind} {name}[{len(rows)}];\nstatic Column {name}_columns[] = {{{', '.join(columns)}}};"

    lines = ['#include "unpack.h"', TABLE.sub(pack_table, data), "static void unpack_tables(void) {", *loops, "}",
             "static pthread_once_t once = PTHREAD_ONCE_INIT;",
             *(f"#define utf8proc_{name} (pthread_once(&once, unpack_tables), {name})" for name in PACKED)]
    return code.replace('#include "utf8proc_data.c"', "\n".join(lines))


if __name__ == "__main__":
    Path(sys.argv[2]).write_text(pack(Path(sys.argv[1])), encoding="utf-8")

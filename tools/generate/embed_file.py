#!/usr/bin/env python3
"""Writes a C++ source that defines a std::string_view with the bytes of a file. Meson calls this.

usage: embed_file.py NAMESPACE::NAME INPUT OUTPUT
"""

import pathlib
import sys


def main():
    namespace, _, name = sys.argv[1].rpartition("::")
    data = pathlib.Path(sys.argv[2]).read_bytes()
    lines = ("".join(f"\\{byte:03o}" for byte in data[at:at + 24]) for at in range(0, len(data), 24))
    literal = "".join(f'    "{line}"\n' for line in lines)
    pathlib.Path(sys.argv[3]).write_text(
        f"#include <string_view>\nnamespace {namespace} {{\n"
        f"extern const std::string_view {name}(\n{literal}    , {len(data)});\n}}\n")


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Checks the order of the members of everything that nodes store or send by position (docs/formats/cluster.md#values).

usage: layouts_test.py [--update]

layouts.txt has one line for each struct, variant and enum that can be reached from ROOTS. A type may only grow at its
end. `--update` records such additions. Fixed bytes would not notice if two members with equal values changed places,
so this reads the names from the headers.
"""

import glob
import os
import re
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
HEADERS = ["core/request/*.h", "core/reply/*.h", "core/query/**/*.h", "core/index/field/*.h", "core/index/text/*.h",
           "core/vector/**/*.h", "core/base/status.h", "core/payload/number.h", "storage/blob.h",
           "net/raft/types.h", "net/cluster/**/*.h"]
ROOTS = ["request::Request", "net::raft::Entry", "net::raft::Header", "net::cluster::Catalogue", "net::cluster::Command",
         "net::cluster::Level", "net::cluster::Answer::Kind", "net::raft::Message::Type", "net::cluster::host::ShardReply",
         "net::cluster::host::Question", "net::cluster::host::Identity", "net::cluster::host::Traits",
         "net::cluster::gateway::RegionRule", "net::cluster::SplitStep",
         "net::cluster::Ownership", "net::cluster::host::CopiedFile", "net::cluster::Remains",
         "base::Cause"]
DERIVED_VARIANT = r"struct (\w+) : (std::variant<.*>)"
NAME = r"[A-Za-z_][\w:]*"


def statements(text):
    """Yields (head, body, tail) for each `head {body} tail;` or `head;`. Nested braces stay in the body."""
    depth, parts = 0, ["", "", ""]
    for each in text:
        depth -= each == "}"
        is_block = re.search(r"\)|namespace", parts[0].split("=")[0]) if each == "}" and depth == 0 else None
        if depth == 0 and (each == ";" or is_block):
            yield [" ".join(part.split()) for part in parts]
            parts = ["", "", ""]
        elif depth != 0 or each not in "{}":
            parts[1 if depth else 2 if parts[1] else 0] += each
        depth += each == "{"


def split(text):
    """Splits at the commas outside of angle brackets."""
    depth, items = 0, [""]
    for each in text:
        depth += (each == "<") - (each == ">")
        if each == "," and depth == 0:
            items.append("")
        else:
            items[-1] += each
    return [each.strip() for each in items if each.strip()]


def parse(text, scope, types):
    """Adds the types as {name: (items, text with the types of the items)}. Returns the same pair for the members."""
    members, used = [], ""
    for head, body, tail in statements(text):
        if found := re.fullmatch(f"namespace ({NAME})", head):
            parse(body, f"{scope}::{found[1]}", types)
        elif found := re.fullmatch(r"using (\w+) = (.*)", head) or re.fullmatch(DERIVED_VARIANT, head):
            variant = re.fullmatch("std::variant<(.*)>", found[2])
            types[f"{scope}::{found[1]}"] = (split(variant[1]) if variant else None, found[2])
        elif found := re.fullmatch(r"(struct|enum class) (\w+)( : .*)?", head):
            name = f"{scope}::{found[2]}"
            if found[1] != "struct":
                types[name] = (split(body), "")
            elif body or name not in types:
                types[name] = parse(body, name, types)
            if tail:
                members.append(tail.split()[0])
                used += f" {found[2]}"
        elif head and not re.search(r"\(|^(static|friend|class|template|inline) |operator", head.split("=")[0]):
            members += [re.findall(r"\w+", each.split("=")[0])[-1] for each in split(head)]
            used += f" {head.split('=')[0]}"
            if variant := re.search("std::variant<(.*)>", head):
                types[f"{scope}::{members[-1]}"] = (split(variant[1]), "")
    return members, used


def read_layouts():
    types = {}
    for path in sorted(path for each in HEADERS for path in glob.glob(os.path.join(ROOT, each), recursive=True)):
        with open(path, encoding="utf-8") as file:
            parse(re.sub(r'"[^"\n]*"|//.*|^#.*', "", file.read(), flags=re.M), "", types)
    layouts, waiting = {}, [f"::grape::{each}" for each in ROOTS]
    while waiting:
        name = waiting.pop()
        if name in layouts:
            continue
        layouts[name], used = types[name]
        scopes = [name.rsplit("::", level)[0] for level in range(name.count("::"))]
        for each in re.findall(NAME, used):
            waiting += [f"{scope}::{each}" for scope in scopes if f"{scope}::{each}" in types][:1]
    return {name.removeprefix("::grape::"): items for name, items in layouts.items() if items is not None}


def main():
    path, current = os.path.join(HERE, "layouts.txt"), read_layouts()
    with open(path, encoding="utf-8") as file:
        recorded = {line.split()[0][:-1]: split(line.partition(" ")[2]) for line in file}
    broken = [f"{name}: must begin with {', '.join(items)}" for name, items in recorded.items()
              if name not in current or current[name][:len(items)] != items]
    if broken:
        sys.exit("\n".join(broken) + "\nAdd members only at the end. After a renaming, edit layouts.txt.")
    if "--update" in sys.argv:
        with open(path, "w", encoding="utf-8") as file:
            file.writelines(f"{name}: {', '.join(items)}".strip() + "\n" for name, items in sorted(current.items()))
    elif current != recorded:
        sys.exit("There are new types or members. Run tests/cluster/layouts_test.py --update")
    print("1 passed, 0 failed, 0 skipped")


if __name__ == "__main__":
    main()

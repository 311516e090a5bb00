#!/usr/local/bin/python3 -IS
"""Stands in for cc and c++ in the test system, so that all installations together compile each file once, at -O0.

ccache would compile it for each, because their sources are in different folders. Here an object is used again if the
flags and the sources are equal, and if the include folders still offer all its headers.
"""

import hashlib
import json
import os
import re
import shutil
import sys

CACHE = "/var/cache/objects"
# These either change no object at -O0, or only say where files are.
IGNORED = ("-I", "-isystem", "-O", "-g", "-W", "-fdiagnostics", "-U_GLIBCXX_ASSERTIONS")


def digest(path: str) -> str:
    with open(path, "rb") as file:
        return hashlib.sha256(file.read()).hexdigest()


def members_of(source: str) -> list[str]:
    """Returns the files of a unity group, or else the source itself."""
    if not re.search(r"-unity\d+\.", source):
        return [source]
    with open(source, encoding="utf-8") as file:
        return re.findall(r"#include<(.*)>", file.read())


def find(name: str, sha256: str, folders: list[str]) -> str | None:
    paths = (os.path.join(folder, name) for folder in folders)
    return next((path for path in paths if os.path.isfile(path) and digest(path) == sha256), None)


def name_in(path: str, folders: list[str]) -> str:
    return min((os.path.relpath(path, folder) for folder in folders), key=lambda name: (name.count("../"), len(name)))


def compile_once(compiler: str, arguments: list[str]) -> int:
    output, depfile, source = (arguments[arguments.index(flag) + 1] for flag in ("-o", "-MF", "-c"))
    members = members_of(source)
    folders = [re.sub("^-(I|isystem)", "", each) for each in arguments if each.startswith(("-I", "-isystem"))]
    folders = list(dict.fromkeys(folders + [os.path.dirname(member) or "." for member in members]))
    flags = sorted(each for each in arguments if each.startswith("-") and not each.startswith(IGNORED))
    entry = os.path.join(CACHE, hashlib.sha256(repr((compiler, flags, *map(digest, members))).encode()).hexdigest())
    if os.path.exists(entry + ".json"):
        with open(entry + ".json", encoding="utf-8") as file:
            paths = [find(name, sha256, folders) for name, sha256 in json.load(file)]
        if None not in paths:
            shutil.copy(entry, output)
            with open(depfile, "w", encoding="utf-8") as file:
                print(f"{output}:", source, *paths, file=file)
            return 0
    status = os.spawnv(os.P_WAIT, compiler, [compiler, *arguments, "-O0", "-g0"])
    if status == 0:
        with open(depfile, encoding="utf-8") as file:
            paths_read = [path for path in file.read().partition(":")[2].split() if path not in ("\\", source)]
        os.makedirs(CACHE, exist_ok=True)
        shutil.copy(output, entry)
        with open(entry + ".json", "w", encoding="utf-8") as file:
            own = [path for path in paths_read if not path.startswith("/usr/") and "/lib/gcc/" not in path]
            json.dump([(name_in(path, folders), digest(path)) for path in own], file)
    return status


if __name__ == "__main__":
    program = "/usr/local/bin/g++" if sys.argv[0].endswith("++") else "/usr/local/bin/gcc"
    if {"-o", "-MF", "-c"} <= set(sys.argv):
        sys.exit(compile_once(program, sys.argv[1:]))
    os.execv(program, [program, *sys.argv[1:]])

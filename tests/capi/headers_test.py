#!/usr/bin/env python3
"""Compiles grape.h and grape.hpp with gcc and clang in every supported version of C and C++, and reads
grape.h with Python's cffi, like an author of bindings.

Warnings are errors. Compilers and modules that are not installed are reported as skipped.
"""

import re
import shutil
import subprocess
import sys
import tempfile

HEADERS, HPP, EXAMPLES = sys.argv[1:4]
FLAGS = ["-pedantic", "-Wall", "-Wextra", "-Wconversion", "-Wshadow", "-Wstrict-prototypes",
         "-Werror", "-fsyntax-only"]
C = ["c99", "c11", "c23"]
CXX = ["c++11", "c++17", "c++20", "c++23"]
COMPILERS = [("gcc", "c", C), ("clang-22", "c", C), ("g++", "c++", CXX), ("clang++-22", "c++", CXX)]

passed = failed = 0
skipped = []


def compile_text(compiler, language, standard, text, name):
    """Runs one case: compiles `text` as a source file in `language`."""
    global passed, failed
    flags = [flag for flag in FLAGS if language == "c" or flag != "-Wstrict-prototypes"]
    command = [compiler, "-std=" + standard, "-x", language, *flags, "-I", HEADERS, "-I", HPP]
    with tempfile.NamedTemporaryFile("w", suffix=".txt") as source:
        source.write(text)
        source.flush()
        done = subprocess.run([*command, source.name], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True)
    if done.returncode == 0:
        passed += 1
    else:
        failed += 1
        print(f"FAILED {name} {compiler} {standard}\n{done.stdout}")


def example_of_header():
    """Returns the example program in section 1 of grape.h."""
    lines = open(HEADERS + "/grape/grape.h", encoding="utf-8").read().splitlines()
    begin = next(i for i, line in enumerate(lines) if line.startswith(" *     #include"))
    end = next(i for i in range(begin, len(lines)) if lines[i] == " *     }")
    return "\n".join(line[7:] for line in lines[begin:end + 1]) + "\n"


def constants():
    """Returns the enumerators of grape.h with their values."""
    text = open(HEADERS + "/grape/grape.h", encoding="utf-8").read()
    text = re.sub(r"/\*.*?\*/", "", text, flags=re.S)
    enums = " ".join(re.findall(r"^enum \{(.*?)\}", text, re.M | re.S))
    return {name: int(value) for name, value in re.findall(r"(\w+)\s*=\s*(-?\d+)", enums)}


def read_with_cffi():
    """Runs one case: cffi accepts the preprocessed header and knows every constant."""
    global passed, failed
    try:
        import cffi
    except ImportError:
        skipped.append("cffi: is not installed")
        return
    text = subprocess.run(["cc", "-std=c99", "-E", "-P", "-D__attribute__(x)=", "-x", "c", "-I", HEADERS,
                           HEADERS + "/grape/grape.h"], check=True, stdout=subprocess.PIPE,
                          text=True).stdout
    ffi = cffi.FFI()
    ffi.cdef(text)
    library = ffi.dlopen(None)
    wrong = {name: value for name, value in constants().items()
             if getattr(library, name, None) != value}
    if constants() and not wrong and ffi.sizeof("grape_error") == 256:
        passed += 1
    else:
        failed += 1
        print(f"FAILED cffi: {wrong}")


def main():
    twice = "#include <grape/grape.h>\n#include <grape/grape.h>\nextern int unused;\n"
    for compiler, language, standards in COMPILERS:
        if shutil.which(compiler) is None:
            skipped.append(f"{compiler}: is not installed")
            continue
        for standard in standards:
            compile_text(compiler, language, standard, twice, "header")
        if language == "c":
            compile_text(compiler, language, "c99", example_of_header(), "example of grape.h")
        else:
            for standard in ("c++17", "c++20", "c++23"):
                text = open(EXAMPLES, encoding="utf-8").read()
                compile_text(compiler, language, standard, text, "grape.hpp")
    read_with_cffi()
    for reason in skipped:
        print("skipped: " + reason)
    print(f"{passed} passed, {failed} failed, {len(skipped)} skipped")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/env python3
"""Tests that the interface of each released version is still part of the current one."""

import os
import re
import subprocess
import sys
import tempfile
import unittest

ROOT, FLATC = sys.argv[1:3]
VERSIONS = ["0.5"]
HERE = os.path.join(ROOT, "tests", "abi")
FUNCTION = re.compile(r"^GRAPE_API\b[^;(]*\bgrape_\w+\s*\([^;]*?\)(?= GRAPE_NOEXCEPT;)", re.M)


def run(*command):
    """Returns the exit code of a command and what it printed."""
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    return done.returncode, done.stdout


def compile_header(folder, library):
    """Compiles a library that has the functions of a header, but does nothing.

    Unlike libgrape.so it contains debug information about this interface, and only that.
    """
    with open(os.path.join(folder, "grape", "grape.h"), encoding="utf-8") as file:
        functions = FUNCTION.findall(file.read())
    if len(functions) < 20:
        raise ValueError(f"found only {len(functions)} functions in the header")
    source = library + ".c"
    with open(source, "w", encoding="utf-8") as file:
        file.write("#include <grape/grape.h>\n")
        file.writelines(function + " { __builtin_trap(); }\n" for function in functions)
    code, output = run("gcc", "-g", "-w", "-shared", "-fPIC", "-I", folder, source, "-o", library)
    if code:
        raise ValueError(output)


def compare(old, new):
    """Returns what has changed between the headers in two folders, except additions."""
    with tempfile.TemporaryDirectory() as work:
        libraries = [os.path.join(work, name) for name in ("old.so", "new.so")]
        compile_header(old, libraries[0])
        compile_header(new, libraries[1])
        code, output = run("abidiff", "--no-added-syms", "--suppressions", os.path.join(HERE, "additions.ini"),
                           *libraries)
        return output if code else ""


class Interface(unittest.TestCase):
    def test_functions_and_structs_are_compatible(self):
        for version in VERSIONS:
            with self.subTest(version):
                self.assertEqual(compare(os.path.join(HERE, version), os.path.join(ROOT, "capi", "include")), "")

    def test_schemas_are_compatible(self):
        for version in VERSIONS:
            for name in ("common.fbs", "request.fbs", "reply.fbs"):
                with self.subTest(version=version, schema=name):
                    old = os.path.join(HERE, version, "schema")
                    code, output = run(FLATC, "--conform", os.path.join(old, name), "--conform-includes", old,
                                       "-I", os.path.join(ROOT, "schema"), os.path.join(ROOT, "schema", name))
                    self.assertEqual((code, output), (0, ""))


class Comparison(unittest.TestCase):
    """Tests that the comparison finds changes."""

    def compare_with(self, old, new):
        """Compares the current header with one in which `old` is replaced by `new`."""
        current = os.path.join(ROOT, "capi", "include")
        with open(os.path.join(current, "grape", "grape.h"), encoding="utf-8") as file:
            text = file.read()
        self.assertIn(old, text)
        with tempfile.TemporaryDirectory() as changed:
            os.mkdir(os.path.join(changed, "grape"))
            with open(os.path.join(changed, "grape", "grape.h"), "w", encoding="utf-8") as file:
                file.write(text.replace(old, new))
            return compare(current, changed)

    def test_changes_are_found(self):
        self.assertIn("uint32_t dim", self.compare_with("    uint32_t type; ", "    uint64_t type; "))
        self.assertIn("grape_flush", self.compare_with("grape_flush(", "grape_flush_all("))
        self.assertIn("grape_count", self.compare_with("uint64_t* count,\n", "uint32_t* count,\n"))

    def test_additions_are_allowed(self):
        self.assertEqual(self.compare_with("grape_state_fn on_state;",
                                           "grape_state_fn on_state; uint64_t new_option;"), "")
        self.assertEqual(self.compare_with("/** Returns one line for bug",
                                           "GRAPE_API int32_t grape_new(void) GRAPE_NOEXCEPT;\n/** Returns"), "")


def main():
    result = unittest.main(argv=sys.argv[:1], exit=False).result
    failed = len(result.failures) + len(result.errors)
    print(f"{max(result.testsRun - failed, 0)} passed, {failed} failed, 0 skipped")
    sys.exit(failed > 0)


if __name__ == "__main__":
    main()

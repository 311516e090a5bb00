"""Tests that each linter reports a fault in a new file, and that only old files are exempt."""

import json
import os
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools/lint"))

import exempt
import linters
import summary
import tidy
from tree import Tree

OLD = "".join(f"print({number})\n" for number in range(6))


class InFolder(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        hashes = " ".join(map(exempt.line_hash, OLD.splitlines()))
        self.write({exempt.TABLE: f"a/old.py {hashes}\na/old.cc\na/old.h\n"})

    def write(self, files):
        for path, text in files.items():
            (self.root / path).parent.mkdir(parents=True, exist_ok=True)
            (self.root / path).write_text(text)
        return Tree(self.root)

    def places(self, check, files):
        try:
            return sorted({f"{problem.path}:{problem.line}" for problem in check(self.write(files))})
        except linters.NotInstalledError as error:
            self.skipTest(str(error))


class Exemption(InFolder):
    def checked(self, files):
        return exempt.checked_files(self.write(files))

    def test_the_list_does_not_grow(self):
        self.assertEqual(len(exempt.read_table(Tree(ROOT))), 1614)

    def test_a_copy_of_an_old_file_is_new(self):
        self.assertEqual(self.checked({"a/old.py": "rewritten\n", "b/old.py": OLD}), ["b/old.py"])

    def test_an_old_file_can_be_moved_renamed_and_edited(self):
        self.assertEqual(self.checked({"b/other.py": "import x\n" + OLD.replace("1", "7")}), [])

    def test_only_one_part_of_a_split_file_is_old(self):
        self.assertEqual(self.checked({"b/one.py": OLD[:27], "b/two.py": OLD[18:]}), ["b/one.py"])

    def test_the_name_of_a_deleted_file_exempts_nothing(self):
        self.assertEqual(self.checked({"b/old.py": "pass\n"}), ["b/old.py"])

    def test_an_archive_ignores_the_same_folders_as_git(self):
        files = ["a/builder/x.py", "build/x.py", "a/node_modules/x.js", "bindings/node/dist/x.js"]
        self.assertEqual(self.checked(dict.fromkeys(files, "")), files[:1])


class Scripts(InFolder):
    def test_ruff(self):
        files = dict.fromkeys(["a/old.py", "a/new.py", "tests/new.py"], "import os\n")
        self.assertEqual(self.places(linters.ruff, files), ["a/new.py:1", "tests/new.py:1"])

    def test_mypy(self):
        files = dict.fromkeys(["a/old.py", "a/new.py", "tests/new.py"], "def f(x):\n    return x\n")
        files["a/caller.py"] = "import old\nold.f(1)\n"
        self.assertEqual(self.places(linters.mypy, files), ["a/new.py:1"])

    def test_shellcheck(self):
        files = {"a/sourced.sh": "rm $1\n", "a/run": "#!/usr/bin/env bash\nrm $1\n", "a/good.sh": 'rm "$1"\n'}
        self.assertEqual(self.places(linters.shellcheck, files), ["a/run:2", "a/sourced.sh:1"])

    def test_eslint(self):
        files = {"tests/a.mjs": "process.exit(0);\nmissing();\n", "b.ts": "export let a: number;\nexport let b: any;\n"}
        self.assertEqual(self.places(linters.eslint, files), ["b.ts:2", "tests/a.mjs:2"])

    def test_a_linter_that_crashes_is_a_problem(self):
        self.assertEqual(len(linters.findings(linters.run(self.root, "sh", "-c", "kill -9 $$"))), 1)


class ClangTidy(InFolder):
    def tidy(self, files):
        command = {"file": "a-unity0.cpp", "command": "g++ -I.. -std=c++23 -DZERO=0 -Wno-subobject-linkage"}
        self.write({"build/compile_commands.json": json.dumps([command]),
                    "build/a-unity0.cpp": f"#include<{self.root}/a/old.cc>\n#include<{self.root}/a/new.cc>\n"})
        with mock.patch.object(tidy, "CACHE", self.root / "build"):
            return self.places(lambda tree: tidy.check(tree, self.root / "build"), files)

    def test_checks_new_sources_and_headers_of_a_unity_build(self):
        files = {"a/old.h": "inline int* a = 0;\n", "a/old.cc": '#include "a/new.h"\nint* b = 0;\n',
                 "a/new.h": "inline int* c = 0;\n",
                 "a/new.cc": '#include "a/old.h"\nint f(int x) {\n    int y = ZERO;\n    return x / y;\n}\n'}
        self.assertEqual(self.tidy(files), ["a/new.cc:4", "a/new.h:1"])

    def test_checks_files_that_meson_does_not_compile(self):
        files = {"tests/x.c": "int f(int class) {\n    return class == class;\n}\n", "b/y.cc": '#include "gone.h"\n'}
        self.assertEqual(self.tidy(files), ["b/y.cc:1", "tests/x.c:2"])

    def test_checks_the_use_of_locks(self):
        source = ('struct __attribute__((capability("mutex"))) Mutex {};\nMutex mutex;\n'
                  "int count __attribute__((guarded_by(mutex)));\nint f() { return count; }\n")
        self.assertEqual(self.tidy({"a/old.cc": "", "a/new.cc": source}), ["a/new.cc:4"])

    def test_checks_again_after_a_header_has_changed(self):
        self.assertEqual(self.tidy({"a/old.h": "using T = int;\n", "a/new.cc": '#include "a/old.h"\nT t = 0;\n'}), [])
        self.assertEqual(len(os.listdir(self.root / "build/tidy")), 1)
        for _ in range(2):
            self.assertEqual(self.tidy({"a/old.h": "using T = int*;\n"}), ["a/new.cc:2"])


if __name__ == "__main__":
    summary.run("__main__")

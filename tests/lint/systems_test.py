#!/usr/bin/env python3
"""Checks that the system folder compiles for each platform. `./dev platforms` builds and runs the rest."""

import shutil
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools/lint"))

from linters import BUILD

FLAGS = ["-std=c++23", "-Wall", "-Wextra", "-Wconversion", "-Wshadow", "-Werror", "-D_FILE_OFFSET_BITS=64", f"-I{ROOT}"]
MINGW = "x86_64-w64-mingw32-g++-posix"


class Systems(unittest.TestCase):
    def check(self, command, *endings):
        sources = [path for path in sorted(ROOT.glob("core/base/system/**/*.cc")) if path.stem.endswith(endings)]
        self.assertGreater(len(sources), 2)
        # One unit for each folder, because most of the time goes into the headers.
        for folder in sorted({path.parent for path in sources}):
            unit = "".join(f'#include "{path}"\n' for path in sources if path.parent == folder)
            done = subprocess.run([*command, *FLAGS, "-x", "c++", "-"], input=unit, capture_output=True, text=True,
                                  check=False)
            self.assertEqual(done.returncode, 0, done.stderr)

    def check_with_zig(self, target, *endings):
        zig = next(BUILD.glob("python/lib/*/site-packages/ziglang/zig"), None)
        if zig is None:
            self.skipTest("zig is not installed")
        self.check([zig, "c++", "-target", target, "-g0", "-fno-sanitize=all", "-S", "-o", "-",
                    "-Wno-unused-command-line-argument"], *endings)

    def test_windows(self):
        if shutil.which(MINGW) is None:
            self.skipTest("MinGW is not installed")
        self.check([MINGW, "-D_WIN32_WINNT=0x0A00", "-fsyntax-only"], "_windows", "_none")

    # Emscripten is too large for CI. It also has musl, LLVM's C++ library and pointers of 32 bits.
    def test_web(self):
        self.check_with_zig("x86-linux-musl", "_web")

    def test_macos(self):
        self.check_with_zig("aarch64-macos.13.3", "_posix", "socket_none")

    def test_musl_on_32_bit_arm(self):
        self.check_with_zig("arm-linux-musleabihf", "_posix", "_linux")

    def test_old_glibc_on_64_bit_arm(self):
        self.check_with_zig("aarch64-linux-gnu.2.28", "_posix", "_linux")


if __name__ == "__main__":
    result = unittest.main(exit=False, verbosity=0).result
    for case, reason in result.skipped:
        print(f"skipped: {case.id().split('.')[-1]}: {reason}")
    failed = len(result.failures) + len(result.errors)
    print(f"{result.testsRun - failed - len(result.skipped)} passed, {failed} failed, {len(result.skipped)} skipped")
    sys.exit(1 if failed else 0)

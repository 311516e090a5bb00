"""Tests which cases tools/dev/run_tests.py chooses, and in which order, with a small project for Meson."""

import json
import os
import re
import shutil
import subprocess
import sys

import pytest
from programs import ROOT

FILES = {
    "meson.build": """
project('sample', 'c', default_options: 'unity=on')
trees = executable('trees', 'oak.c', 'elm.c')
tool = executable('tool', 'tool.c')
executable('shipped', 'tool.c', install: true)
test('plain', trees, args: '--gtest_filter=-*falls*', suite: 'unit')
test('storm', trees, args: '--gtest_filter=*falls*', suite: ['unit', 'extra'])
test('setup', tool, suite: ['installs', 'extra'])
test('mixed', find_program('env'), args: ['pytest', files('birds_test.py')], suite: 'birds',
  env: {'GRAPE_PROGRAM': tool.full_path()}, depends: tool)
test('hangs', find_program('sleep'), args: '600', suite: ['broken', 'extra'])
test('wrong', find_program('env'), args: ['pytest', files('wrong_test.py')], suite: ['broken', 'extra'])
""",
    "oak.c": "TEST(Oak, grows) {}\nTEST_F(Oak,\n  falls) {}\n",
    "elm.c": "TEST_P(Elm, grows) {}\nINSTANTIATE_TEST_SUITE_P(Ages, Elm, Values(1));\n",
    "tool.c": 'run_case("saws", saws);\n',
    "birds_test.py": """
import os, subprocess, sys, pytest
def helper(folder, more): assert False
def sings(folder): print("\\nmixed: sings", os.path.relpath(os.environ["GRAPE_PROGRAM"]))
@pytest.mark.extra
def migrates(folder):
    print("\\nmixed: migrates")
    subprocess.run([sys.executable, "-c", "import time\\nwhile time.process_time() < float(%s): pass"
                    % os.environ.get("WORK_S", 0)])
""",
    "wrong_test.py": """
import pytest
def helper(folder): assert False
def test_passes(): pass
def test_fails(): assert 1 == 2
def test_lacks_a_fixture(missing): pass
def test_skips(): pytest.skip("no reason")
""",
}
# Stands in for a program with GoogleTest, and prints the filter that would count.
TREES = """#!/bin/sh
for word; do GTEST_FILTER=${word#*=}; done
printf 'plain: %s\\nstorm: %s\\n1 passed, 0 failed, 0 skipped\\n' "$GTEST_FILTER" "$GTEST_FILTER"
"""


@pytest.fixture(scope="module")
def build(tmp_path_factory):
    source = tmp_path_factory.mktemp("sample")
    for name, text in FILES.items():
        (source / name).write_text(text)
    for name in ("conftest.py", "pytest.ini"):
        shutil.copy(ROOT / "tests" / name, source)
    subprocess.run(["meson", "setup", "build"], cwd=source, check=True, stdout=subprocess.DEVNULL)
    (source / "build/trees").write_text(TREES)
    (source / "build/trees").chmod(0o755)
    return source / "build"


def run(build, options, code=0, **variables):
    variables["PATH"] = os.path.dirname(sys.executable) + ":" + os.environ["PATH"]
    done = subprocess.run([sys.executable, ROOT / "tools/dev/run_tests.py", "--build", build, "--jobs=1",
                           *options.split()], env=os.environ | variables, capture_output=True, text=True, check=False)
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout


def headlines(output):
    return re.findall(r"^\w+: .*", output, re.M)


@pytest.mark.parametrize(("options", "targets", "suites"), [
    ("", "trees tool", "birds pytest unit"),
    ("--only unit --only installs --extra", "trees tool shipped", "extra installs unit"),
    ("--filter grows", "trees", "unit"),
    ("--filter sings", "tool", "birds pytest"),
    ("--filter migrates", "tool", "birds extra pytest scripts"),
    ("--filter falls", "trees", "extra unit"),
    ("--filter saws", "tool shipped", "extra installs"),
    ("--filter helper", "", ""),
])
def test_only_the_needs_of_the_chosen_cases_are_printed(build, options, targets, suites):
    assert run(build, options + " --print-targets --print-suites").splitlines() == [targets, suites]


@pytest.mark.parametrize(("options", "expected"), [
    ("", ["mixed: sings tool", "plain: -*falls*"]),
    ("--extra --only birds --only unit", ["mixed: migrates", "storm: *falls*"]),
    ("--filter birds_test.py", ["mixed: migrates", "mixed: sings tool"]),
    ("--filter storm", ["storm: *falls*"]),
    ("--filter grows", ["plain: Ages/Elm.grows/*:Oak.grows-*falls*"]),
    ("--filter Oak.g*s", ["plain: Oak.grows-*falls*"]),
    ("--filter Elm.grows/old", ["plain: Ages/Elm.grows/*-*falls*"]),
    ("--filter oak.c", ["plain: Oak.grows-*falls*", "storm: Oak.falls-"]),
])
def test_only_the_chosen_cases_run(build, options, expected):
    assert sorted(headlines(run(build, options))) == expected


def test_an_emulator_starts_the_programs_and_keeps_their_filters(build):
    mixed, plain = sorted(headlines(run(build, "--emulator env")))
    assert mixed == "mixed: sings emulated/tool" and plain.startswith("plain: *-*falls*:BlobDamage.")


def test_failures_errors_and_skips_of_pytest_are_counted(build):
    output = run(build, "--filter wrong", code=1)
    assert "wrong: test_fails: assert 1 == 2" in output and "wrong.test_skips was skipped" in output
    assert output.endswith("1 passed, 3 failed, 1 skipped\n")


def test_a_program_that_hangs_is_killed(build):
    assert "hangs: timed out" in run(build, "--filter hangs --timeout-factor 0.001", code=1)


def test_the_cpu_time_includes_children(build):
    output = run(build, "--all --only birds", WORK_S="1")
    assert float(re.search(r"([\d.]+) s CPU", output)[1]) >= 1
    assert json.loads((build / "test-times.json").read_text())["mixed"]["cpu_s"] >= 1


@pytest.mark.parametrize("order", [["plain", "storm"], ["storm", "plain"]])
def test_the_longest_program_starts_first(build, order):
    (build / "test-times.json").write_text(json.dumps({order[0]: {"wall_s": 9}, order[1]: {"wall_s": 1}}))
    assert re.findall(r"^ok +(\w+)", run(build, "--all --only unit"), re.M) == order

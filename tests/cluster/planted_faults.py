#!/usr/bin/env python3
"""Shows that the tests with real processes find bugs in the protocols that the simulator does not run. For each fault,
this script links a server with a changed copy of one file, and runs one test up to three times.

  planted_faults.py BUILD [NAME...]   BUILD is build/test, after ./dev test --all; takes about a minute per fault
  planted_faults.py --check           only checks that each text to replace exists once
"""

import os
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SERVER = "net/server/grape-server"
REGIONS, MOMENT = "net/cluster/gateway/region_writes.cc", "net/cluster/host/moment.cc"
COPY = "net/server/call/key_copy.cc"
MOVES = "cluster/placement_test.py", "concurrent_moves_leave_one_copy_of_each_point"
FAILED_MOVE = "cluster/answers_test.py", "a_failed_move_between_regions_leaves_one_copy"
PAUSE = "cluster/answers_test.py", "a_paused_node_uses_the_present_aliases_and_shard_keys"
SNAPSHOT = "cluster/snapshots_test.py", "a_snapshot_has_all_shards_as_of_one_moment"
TENANTS = "server/shard_keys_test.py", "tenants_get_their_own_keys_under_load"

# The name, the test, the file, the correct text, and the faulty one.
FAULTS = [
    ("delete_any_version", MOVES, REGIONS, "{ids, nullptr, version}", "{ids, nullptr}"),
    ("delete_without_touch", MOVES, REGIONS, "return send_parts(*shards_, parts, ignored);", "return {};"),
    ("failed_move_forgotten", FAILED_MOVE, REGIONS, "tasks.fail(ticket, ids);", "{}"),
    ("write_by_old_catalogue", PAUSE, "net/cluster/gateway/context.cc", "if (!confirmation) run({});",
     "if (!confirmation) confirmation = Outcome();"),
    ("no_moment", SNAPSHOT, MOMENT, "GRAPE_TRY(keep_one_moment());", ""),
    ("writes_not_paused", SNAPSHOT, MOMENT, "collection_, hold_ms, left_ms}", "collection_, 0, 0}"),
    ("no_last_round", TENANTS, COPY, "GRAPE_TRY(copy_changes().status());", ""),
    ("changes_not_copied", TENANTS, COPY, " || known.mapped() != point.version", ""),
    ("deletions_not_copied", TENANTS, COPY, "GRAPE_TRY(run_in(target_, std::move(deletion)).status());", ""),
    ("late_write_not_repeated", TENANTS, "core/rest/keyed_request.cc", "if (*state == KeyState::active) return true;",
     ""),
]


def check():
    missing = [name for name, _, path, correct, _ in FAULTS if (ROOT / path).read_text().count(correct) != 1]
    for name in missing:
        print(f"{name}: the text to replace must occur once; update {Path(__file__).name}")
    print(f"{len(FAULTS) - len(missing)} passed, {len(missing)} failed, 0 skipped")
    return not missing


def link_server(build, source, program):
    """The functions of `source` come first, so the linker prefers them to those in the libraries."""
    commands = subprocess.check_output(["ninja", "-C", build, "-t", "commands", SERVER], text=True).splitlines()
    compile_main = next(each for each in commands if f"-o {SERVER}.p/" in each)
    flags = [each for each in shlex.split(compile_main) if each.startswith(("-I", "-D", "-std="))]
    compiler, *link = shlex.split(commands[-1])
    link[link.index("-o") + 1] = program
    subprocess.run([compiler, *flags, "-w", source, "-Wl,--allow-multiple-definition", *link], cwd=build, check=True)


def is_found(build, test, path, correct, faulty):
    with tempfile.TemporaryDirectory() as folder:
        source, program = Path(folder, "faulty.cc"), Path(folder, "grape-server")
        source.write_text((ROOT / path).read_text().replace(correct, faulty))
        link_server(build, source, program)
        command = [Path(build).resolve().parent / "python/bin/pytest", "--tb=native",
                   ROOT / "tests" / "::".join(test)]
        variables = os.environ | {"GRAPE_SERVER": str(program)}
        runs = (subprocess.run(command, env=variables, capture_output=True, check=False) for _ in range(3))
        for each in runs:
            if each.returncode > 1:
                sys.exit(f"the test could not run:\n{each.stdout.decode()}")
            if b"AssertionError" in each.stdout + each.stderr:
                return True
        return False


def main(build, *names):
    if not (is_current := check()) or build == "--check":
        return is_current
    found = []
    for name, *fault in FAULTS:
        if name in names or not names:
            found.append(is_found(build, *fault))
            print(f"{name}: {'found' if found[-1] else 'NOT FOUND'}", flush=True)
    return bool(found) and all(found)


if __name__ == "__main__":
    sys.exit(__doc__ if len(sys.argv) < 2 else not main(*sys.argv[1:]))

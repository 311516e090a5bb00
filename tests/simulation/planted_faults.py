#!/usr/bin/env python3
"""Shows that the simulator finds bugs. For each fault below, this script changes a copy of net/,
compiles the simulator, and prints the first seed that fails.

  planted_faults.py [--seeds N] [NAME...]   takes about a minute per fault
  planted_faults.py --check                 only checks that each text to replace exists once
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
COPIED = ["net/raft", "net/cluster", "net/cluster/repair", "tests/simulation"]
ONE_COPY, CLEAN_UP = "net/cluster/repair/one_copy.cc", "net/cluster/repair/clean_up.cc"
OTHER_PROGRAM = "tests/simulation/simulate_at_scale.cc"
BASE = ["bytes.cc", "cat.cc", "check.cc", "checksum.cc", "status.cc", "system/cpu.cc", "utf8.cc",
        "../payload/point_id.cc"]
# ./dev test builds these.
RAFT_FLAGS = [f"-I{each}" for each in ROOT.glob("build/test/subprojects/*raft*/include")]
RAFT_LIBRARY = ROOT / "build/test/packaging/server/libgrape_libraft.a"

# The name, the file, the correct text, and the faulty one.
FAULTS = [
    ("vote_before_sync", "net/raft/group.cc",
     "if (vote_change_ <= stored_change_) return", "if (true) return"),
    ("read_without_majority", "net/raft/group_reads.cc",
     "return rounds[rounds.size() / 2];", "return rounds[0];"),
    ("read_before_own_entry", "net/raft/group_reads.cc",
     "is_leader() ? !is_ready() : leader() == 0", "!is_leader() && leader() == 0"),
    ("repeated_write", "net/cluster/replica.cc",
     "uint64_t index = calls_.find(attempt.call);", "uint64_t index = 0;"),
    ("forgotten_write", "net/cluster/replica.cc",
     "attempt.index < calls_.forgotten()", "false"),
    ("compaction_before_sync", "net/cluster/replica.cc",
     "durable = std::min(last, synced_);", "durable = last;"),
    ("entries_reported_before_sync", "net/raft/group.cc",
     "!unstored_.empty() && unstored_.front().first <= number;", "!unstored_.empty();"),
    ("no_guard_g2", "net/raft/group_receive.cc",
     "if (each.configuration && !message.entries.empty()) {", "if (false) {"),
    ("stale_plan", "net/cluster/membership.cc",
     "if (plan.epoch < next.epoch) return false;", ""),
    ("question_is_no_majority", "net/raft/group_reads.cc", "members.voters() <= 3 &&", ""),
    ("frozen_shard_writes", "net/cluster/ownership.cc",
     "Ownership{Phase::frozen, splits, step.child, index}", "Ownership{Phase::open, splits, step.child, index}"),
    ("split_without_copies", "net/cluster/splitter.cc", "if (has_data(split->group)) tell", "tell"),
    ("child_before_parent_ends", "net/cluster/splitter.cc",
     "if (has_data(split->group)) tell_parent(split, Kind::finish);", "record(split, Step::finished);"),
    ("format_before_upgrade", "net/cluster/node.cc", "std::min(format, view_.report_from(id).format)", "format"),
    ("sleep_without_leader", "net/cluster/sleep.cc", "return Rest::orphaned;",
     "return replica.is_asleep() ? Rest::asleep : Rest::awake;"),
    ("leader_never_sleeps", "net/cluster/sleep.cc", "? Rest::asleep : Rest::drowsy;", "? Rest::awake : Rest::drowsy;"),
    ("stop_before_hand_over", "net/cluster/node.cc", "is_handing_over_ |= !successors.empty();", ""),
    ("shrink_in_one_step", "net/cluster/membership.cc", "Configuration smaller = without(next, each.id);",
     "Configuration smaller = next; std::erase_if(smaller.members, [&](const Member& other) {"
     " return other.is_voter && other.id != group.id() && !has(plan.wanted, other.id); });"),
    ("replication_only_grows", "net/cluster/balancer.cc",
     "if (shard.replicas == 0 || !can_move", "if (shard.replicas < shard.wanted.size() || !can_move"),
    ("too_few_witnesses", "net/cluster/witnesses.cc", "(plan.settled.size() + 1) / 2,", "1,"),
    ("witness_with_later_entry", "net/cluster/witnesses.cc", "if (answer.index > round_.index) {", "if (false) {"),
    ("no_guard_g12", "net/raft/group_receive.cc", "return note_denial(message.from);", "return;"),
    ("faulty_replica_reads", "net/cluster/replica.cc", "if (refuses_reads() || (is_arbiter()", "if ((is_arbiter()"),
    ("renewal_keeps_indexes", "net/cluster/replica.cc", "synced_ = applied_ = dispatched_ = 0;", ""),
    ("differences_ignored", "net/cluster/node.cc", "replica.measured())) replica.distrust();", "replica.measured())) {}"),
    ("halves_without_copies", "net/cluster/splitter.cc", "if (has_data(split->group) && has_data(",
     "if (has_data(split->group) || has_data("),
    ("halves_after_take_back", "net/cluster/splitter.cc", "> kFrozenMsMax) return record(split, Step::unwanted);",
     "> 40) send({split, &split->child}, child.parent, 0, encode_step({Kind::take_back, split->group}));"),
    ("half_without_log", "net/raft/group.cc", "is_new_(is_new)", "is_new_(false)"),
    ("async_write_in_freeze", "net/cluster/replica.cc", "&& !may_refuse_for_split()", ""),
    ("arbiter_reads", "net/cluster/replica.cc", "(is_arbiter() && read.attempt.request != nullptr)", "false"),
    ("arbiter_keeps_leading", "net/cluster/node.cc", "!leader.has_data() ||", ""),
    ("arbiter_skips_data", "net/cluster/replica.cc", "if (was_arbiter && !is_arbiter())", "if (false)"),
    ("no_detour", "net/cluster/node.cc", "if (detour->origin != 0) from = detour->origin;", ""),
    ("revival_without_voter", "net/cluster/revival.cc", "!can_elect(best.voters, shard.hosts)", "false"),
    ("revival_hides_loss", "net/cluster/revival.cc", "if (may_lack_writes && shard.is_listed())", "if (false)"),
    ("restore_keeps_old_shard", "net/cluster/tasks.cc", "catalogue.shards.erase(command.shard);", ""),
    ("restore_during_split", "net/cluster/tasks.cc", "old->is_splitting() ||", ""),
    ("no_second_look", ONE_COPY, "return rounds.leave_one_copy();", "return {};"),
    ("erase_without_touch", ONE_COPY, "steps_.touch(kept);", "Status();"),
    ("old_copy_left_to_others", ONE_COPY, "return old.empty();", "return true;"),
    ("erase_without_new_copy", ONE_COPY, "GRAPE_TRY(steps_.write_again(lost));", ""),
    ("stuck_read_asks_one", "net/cluster/router.cc", "running.shown) index = std::max(index, each);", "running.shown) {}"),
    ("stuck_read_after_restart", "net/cluster/replica.cc", "{from, std::max(applied_, once_shown_),", "{from, applied_,"),
    ("failed_move_forgotten", CLEAN_UP, "if (!own.has_failed) {", "if (true) {"),
    ("dead_node_not_repaired", CLEAN_UP, "        if (is_restore) {", "if (true) {"),
    ("zones_not_spread", "net/cluster/balancer.cc", "if (now == 0 || !can_balance", "if (now < 2 || !can_balance"),
]


def check():
    missing = [name for name, path, correct, _ in FAULTS
               if (ROOT / path).read_text().count(correct) != 1]
    for name in missing:
        print(f"{name}: the text to replace must occur once; update {Path(__file__).name}")
    print(f"{len(FAULTS) - len(missing)} passed, {len(missing)} failed, 0 skipped")
    return not missing


def compile_source(folder, source):
    """Returns the object file. Headers are taken from the copy if it has them."""
    output = folder / (source.name + ".o")
    command = [os.environ.get("CC", "cc")] if source.suffix == ".c" else [
        os.environ.get("CXX", "c++"), "-std=c++23"]
    subprocess.run([*command, "-O1", "-w", f"-I{folder}", f"-I{ROOT}", *RAFT_FLAGS,
                    "-c", source, "-o", output], check=True)
    return output


def compile_together(folder, name, sources):
    unity = folder / f"{name}.cc"
    unity.write_text("".join(f'#include "{each}"\n' for each in sources))
    return compile_source(folder, unity)


def compile_unchanged(folder, faults):
    """Returns the object files by the path of their source, or by their folder."""
    changed = {folder / path for _, path, _, _ in faults}
    objects = {str(each.relative_to(folder)): compile_source(folder, each) for each in changed}
    for name in COPIED:
        others = sorted(set((folder / name).glob("*.cc")) - changed - {folder / OTHER_PROGRAM})
        objects[name] = compile_together(folder, name.replace("/", "_"), others)
    objects["shim"] = compile_source(folder, folder / "net/raft/shim.c")
    objects["base"] = compile_together(folder, "base", [ROOT / "core/base" / each for each in BASE])
    objects["avx2"] = compile_source(folder, ROOT / "core/base/checksum_avx2.cc")
    return objects


def first_failure(program, seeds):
    for seed in range(1, seeds + 1):
        run = subprocess.run([program, str(seed), "1"], capture_output=True, text=True, check=False)
        if run.returncode != 0:
            return " / ".join((run.stderr or run.stdout.splitlines()[0]).splitlines()[::-1])
    return None


def find_faults(folder, faults, seeds):
    for name in COPIED:
        shutil.copytree(ROOT / name, folder / name, dirs_exist_ok=True)
    objects = compile_unchanged(folder, faults)
    has_found_all = True
    for name, path, correct, faulty in faults:
        source = folder / f"{name}.cc"
        source.write_text((folder / path).read_text().replace(correct, faulty))
        linked = {**objects, path: compile_source(folder, source)}
        program = folder / "simulate"
        subprocess.run([os.environ.get("CXX", "c++"), *linked.values(), RAFT_LIBRARY,
                        "-o", program], check=True)
        failure = first_failure(program, seeds)
        print(f"{name}: {failure or f'NOT FOUND with {seeds} seeds'}", flush=True)
        has_found_all = has_found_all and failure is not None
    return has_found_all


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--seeds", type=int, default=300)
    parser.add_argument("names", nargs="*", metavar="NAME")
    options = parser.parse_args()
    for name in set(options.names) - {each[0] for each in FAULTS}:
        parser.error(f"there is no fault '{name}'")
    if not check():
        return 1
    if options.check:
        return 0
    faults = [each for each in FAULTS if not options.names or each[0] in options.names]
    with tempfile.TemporaryDirectory() as folder:
        return 0 if find_faults(Path(folder), faults, options.seeds) else 1


if __name__ == "__main__":
    sys.exit(main())

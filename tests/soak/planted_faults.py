#!/usr/bin/env python3
"""Checks the soak test: it must find each of these bugs, which are inserted one at a time.

    tests/soak/planted_faults.py [--build build/test] [NAME...]

Build tests/soak/soak first. Each bug is compiled from a copy of one source and linked into a
temporary program; the source tree and the build folder are not changed.
With --check, only checks that each bug can still be inserted.
"""
import argparse
import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = "tests/soak/soak"
RUN_MINUTES = 0.1

# The name, the part of the soak test that must find it, the file, the correct and the faulty code.
FAULTS = [
    ("log_not_synced", "crashes", "storage/env/frame_file.cc",
     "    GRAPE_TRY(context_.latch.keep(file_->sync()));\n", ""),
    ("vector_log_not_synced", "crashes", "storage/vlog/log_disk.cc",
     "    GRAPE_TRY(file_.sync());\n", ""),
    ("directory_not_synced", "crashes", "storage/blobs/blob_writer.cc",
     "    GRAPE_TRY(base::sync_directory(directory_->options.directory, directory_->options.faults));\n",
     ""),
    ("renamed_before_sync", "crashes", "storage/env/current_file.cc",
     "    GRAPE_TRY(file.sync());\n", ""),
    ("length_unchecked", "crashes", "storage/env/frame_reader.cc",
     "    size = static_cast<size_t>(std::min<uint64_t>(size, file_bytes_ - offset));\n", ""),
    ("checksum_unchecked", "flips", "storage/blobs/blob_file.cc",
     "content_page_checksum(name_, page, bytes) == expected", "true"),
    ("unknown_outcome_hidden", "faults", "storage/stores/leveldb_store.cc",
     'Status::make_unknown_outcome("write', 'Status::make_io("write'),
]


def check():
    stale = [name for name, _, path, correct, _ in FAULTS if (ROOT / path).read_text().count(correct) != 1]
    for name in stale:
        print(f"{name}: the correct code does not occur exactly once; update FAULTS")
    print(f"{len(FAULTS) - len(stale)} passed, {len(stale)} failed, 0 skipped")
    return not stale


def find_unit(build, path):
    """Returns the compile command and the text of the unity file that includes the source."""
    for entry in json.loads((build / "compile_commands.json").read_text()):
        if "-unity" in entry["file"] and entry["output"].startswith("storage/"):
            text = (build / entry["file"]).read_text()
            if f"/{path}>" in text:
                return entry, text
    sys.exit(f"{path}: not in a unity file of {build}")


def build_with_fault(build, folder, path, correct, faulty):
    entry, unit = find_unit(build, path)
    (folder / "faulty.cc").write_text((ROOT / path).read_text().replace(correct, faulty))
    (folder / "unit.cc").write_text(re.sub(f"<.*/{re.escape(path)}>", f"<{folder}/faulty.cc>", unit))
    words = shlex.split(entry["command"])
    member = folder / Path(entry["output"]).name
    subprocess.run([*words[:words.index("-MD")], "-O0", "-w", "-c", folder / "unit.cc", "-o", member],
                   cwd=build, check=True)
    # The linker then takes no symbol from the correct object, which is in an archive.
    commands = subprocess.run(["ninja", "-t", "commands", "-s", PROGRAM], cwd=build, check=True,
                              capture_output=True, text=True).stdout
    link = shlex.split(commands)
    at = link.index("-o")
    link[at + 1:at + 2] = [folder / "soak", member]
    subprocess.run(link, cwd=build, check=True)
    return folder / "soak"


def first_finding(program, part, minutes):
    """Uses several short runs, because a part stops only at the end of a seed or of its time."""
    command = [program, "--part", part, "--minutes", str(RUN_MINUTES), "--stop",
               "--out", program.with_suffix(".json")]
    for _ in range(round(minutes / RUN_MINUTES)):
        output = subprocess.run(command, capture_output=True, text=True, errors="replace").stdout
        for line in output.splitlines():
            if line.startswith("FOUND"):
                return line[:300]
    return None


def occurs_without_fault(build, finding):
    case = re.search(r"--part \S+ --seed \d+ --case \d+", finding).group().split()
    return "FOUND" in subprocess.run([build / PROGRAM, *case], capture_output=True, text=True,
                                     errors="replace").stdout


def main():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--build", type=Path, default=ROOT / "build/test")
    parser.add_argument("--minutes", type=float, default=3, help="for each bug, at most")
    parser.add_argument("names", nargs="*", metavar="NAME")
    options = parser.parse_args()
    for name in set(options.names) - {each[0] for each in FAULTS}:
        parser.error(f"there is no fault '{name}'")
    if not check():
        return 1
    missed = 0
    for name, part, path, correct, faulty in FAULTS:
        if options.check or (options.names and name not in options.names):
            continue
        with tempfile.TemporaryDirectory() as folder:
            program = build_with_fault(options.build.resolve(), Path(folder), path, correct, faulty)
            finding = first_finding(program, part, options.minutes)
        if finding and occurs_without_fault(options.build, finding):
            sys.exit(f"the soak test also fails without a planted bug: {finding}")
        print(f"{name}: {finding or 'NOT FOUND'}", flush=True)
        missed += finding is None
    return 1 if missed else 0


if __name__ == "__main__":
    sys.exit(main())

"""Checks for forbidden calls and keywords. Each message names the replacement.

A rule applies to the files that match `where`, except those that match `but`. Comments and strings are
ignored.
"""

import collections
import fnmatch
import re

from tree import Problem, line_of

Rule = collections.namedtuple("Rule", "pattern where but instead")

LIBRARY = ("core/*", "storage/*", "capi/*")
# Only the command `grape` links this folder, so the rules for the library do not apply.
COMMAND_SYSTEM = ("core/base/system/command/*",)
ALL = ("*",)
CODE = LIBRARY + ("tools/grape/*", "bindings/*", "examples/*", "bench/*", "fuzz/*", "tests/*")
# A call of a global or std function. Does not match members, functions in other namespaces, and
# declarations (a type and a space before the name).
CALL = r"(?<![\w.>:])(?:(?<=return )|(?<![\w&*>] ))(?:std::|::)?{}\s*\("
# Functions of <cmath> whose results IEEE 754 does not define to the last bit.
INEXACT = r"(?:exp(?:2|10|m1)?|log(?:2|10|1p)?|pow|cbrt|hypot|a?(?:sin|cos|tan)h?|atan2|sincos|erfc?|[lt]gamma)[fl]?\b"


def call(names):
    return CALL.format(f"(?:{names})")


RULES = [
    Rule(r"\bGetSnapshot\b", ALL, ("tests/unit/storage/stores/leveldb_snapshot_test.cc",),
         "LevelDB snapshots can show deleted keys; use the versions in the keys"),
    Rule(call("printf|fprintf|vprintf|puts|fputs|putchar|perror") + r"|\bstd::(cout|cerr|clog)\b",
         LIBRARY, ("core/base/check.cc", "core/base/system/strict_files.cc"),
         "the library must not print: return a Status, or use core/base/log.h"),
    Rule(call("abort|exit|_exit|_Exit|quick_exit|terminate|atexit"), LIBRARY,
         ("core/base/check.cc",),
         "the library must not end the process: return a Status, or use GRAPE_NEVER for impossible cases"),
    Rule(call("signal|sigaction|raise"), LIBRARY, (),
         "signals belong to the program; core/base/thread.h blocks them in the library's threads"),
    Rule(call("setlocale|uselocale|strtod|strtof|atof|atoi|stoi|stod|stof|stoul"), LIBRARY, ("core/base/real.cc",),
         "depends on the locale or throws exceptions: use std::from_chars"),
    # An s3:// address asks for the variables of Amazon's tools.
    Rule(call("getenv|secure_getenv|setenv|putenv"), LIBRARY,
         ("core/base/system/strict_files.cc", "storage/objects/aws.cc"),
         "the library must not use environment variables: pass an option"),
    Rule(r"\bstd::(thread|jthread|async)\b(?!::)", LIBRARY, (),
         "use core/base/thread.h, which names threads and blocks signals"),
    Rule(r"[.>]detach\s*\(", CODE, (), "a detached thread can outlive the library: join it"),
    Rule(call("rand|srand|random|drand48") + r"|\bstd::random_device\b", LIBRARY, (),
         "results must be repeatable: take a seed as an argument"),
    # storage/env may read the clock and sleep, because it implements these functions for LevelDB.
    Rule(call("time|clock|gettimeofday|clock_gettime|localtime|gmtime") +
         r"|\b(system|steady|high_resolution)_clock::now\b", LIBRARY,
         ("core/base/system/process_*", "storage/env/*"), "tests must control the time: use core/base/clock.h"),
    Rule(call("sleep|usleep|nanosleep") + r"|\bsleep_(for|until)\b", LIBRARY, ("storage/env/*",),
         "wait for a Condition instead (core/base/mutex.h)"),
    # yyjson allocates with malloc, so its caller turns a failure into std::bad_alloc.
    Rule(r"\bthrow\b(?!\s*;)", LIBRARY, ("core/base/json_reader.cc",),
         "the library must not throw exceptions: return Status or Result"),
    Rule(r"\b(dynamic_cast|typeid)\b", LIBRARY, (), "runtime type information is not allowed: use an enum or a variant"),
    Rule(call("strcpy|strcat|sprintf|vsprintf|gets|strtok|alloca"), CODE, (),
         "does not check sizes: use std::string, cat() or std::span"),
    Rule(call("system|popen"), LIBRARY, (), "the library must not start other programs"),
    # nomem.h calls the log() of core/base/log.h.
    Rule(rf"\b(?:std::|__builtin_){INEXACT}|"
         rf'(?<![\w.:])(?<!->)(?:(?<=return )|(?<!\w ))(?:::)?{INEXACT}\s*\((?!\s*[")])',
         ("core/*", "storage/*"), ("core/base/math/*", "core/base/nomem.h"),
         "the last bit depends on the CPU and the C library: use core/base/math/functions.h"),
    # The kernels prefetch while they compute a result.
    Rule(r"\b__builtin_prefetch\b", LIBRARY, ("core/base/system/prefetch.h", "core/vector/codes/*"),
         "GCC removes the calls to functions that only prefetch: use core/base/system/prefetch.h"),
    Rule(call("assert"), LIBRARY, (),
         "use GRAPE_DCHECK for internal checks; return a Status for invalid input"),
    # grape_set_stop() is defined for a thread, because the functions of the ABI cannot get a further argument.
    Rule(r"\bthread_local\b|\b__thread\b", LIBRARY, ("capi/shared/stopper.cc",),
         "programs may call the library from changing threads: pass the value as an argument"),
    Rule(r"\busing\s+namespace\s+(?!std::(?:\w+::)*\w*literals\b)", CODE, (),
         "name each symbol instead; only namespaces of literals are allowed"),
    Rule(r"\bstd::(mutex|condition_variable|lock_guard|unique_lock|shared_mutex)\b", LIBRARY,
         ("core/base/mutex.h", "core/engine/snapshot/snapshot.h"), "use core/base/mutex.h, so that clang can check the locks"),
    Rule(r"\bstd::(regex|iostream|endl)\b", LIBRARY, (), "large and slow: write simple code instead"),
    Rule(r"\bpthread_create\b", LIBRARY, ("core/base/system/process_posix.cc",), "use core/base/thread.h"),
]

COMPILED = [(re.compile(rule.pattern), rule) for rule in RULES]


def fits(path, patterns):
    return any(fnmatch.fnmatchcase(path, pattern) for pattern in patterns)


def check(tree):
    for path in tree.cpp():
        code = tree.code(path)
        for pattern, rule in COMPILED:
            if not fits(path, rule.where) or fits(path, rule.but):
                continue
            if rule.where == LIBRARY and fits(path, COMMAND_SYSTEM):
                continue
            for match in pattern.finditer(code):
                word = match.group().strip(" (\t\n")
                yield Problem(path, line_of(code, match.start()), f"{word}: {rule.instead}")

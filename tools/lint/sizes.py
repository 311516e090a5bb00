"""Checks the sizes of files and functions.

A function may exceed the limit if the line directly before it is `// long: REASON` (`# long: REASON` in
Python).
"""

import re
import statistics

import functions
from tree import CPP_ENDINGS, Problem, SCRIPT_ENDINGS

FILE_WARN, FILE_MAX = 400, 600
HEADER_MAX = 200
FUNCTION_MAX = 70
# No size limit: grape.h is also the manual of the C ABI, and grape.hpp must remain a single header. Go
# modules need a copy of grape.h.
LONG_HEADERS = ("capi/include/", "bindings/cpp/", "bindings/go/grape.h")
INDENTED_ENDINGS = (".go", ".java", ".js", ".mjs", ".rs", ".ts")
GENERATED = ("// Generated ", "// Code generated ", "// automatically generated ")
REASON = re.compile(r"^\s*(//|#) long: \S+")


def check(tree):
    for path in measured(tree):
        yield from check_file(tree, path)
        for function in functions_of(tree, path):
            yield from check_function(tree, path, function)


def measured(tree):
    return [path for path in tree.having(CPP_ENDINGS + SCRIPT_ENDINGS + INDENTED_ENDINGS)
            if not tree.text(path).startswith(GENERATED)]


def check_file(tree, path):
    size = len(tree.lines(path))
    limit = HEADER_MAX if path.endswith((".h", ".hpp")) else FILE_MAX
    if size > limit and not path.startswith(LONG_HEADERS):
        yield Problem(path, size, f"{size} lines (maximum {limit}); split the file by topic")


def functions_of(tree, path):
    if path.endswith(CPP_ENDINGS):
        return functions.cpp_functions(tree.code(path))
    if path.endswith(INDENTED_ENDINGS):
        return functions.indented_functions(tree.lines(path))
    if path.endswith(".py"):
        try:
            return functions.python_functions(tree.text(path))
        except SyntaxError:
            return []
    return []


def check_function(tree, path, function):
    lines = tree.lines(path)
    if function.first >= 2 and REASON.match(lines[function.first - 2]):
        return
    size = function.last - function.first + 1
    if size > FUNCTION_MAX:
        yield Problem(path, function.first,
                      f"{function.name}: {size} lines (maximum {FUNCTION_MAX}); split the function, or write "
                      "`// long: reason` on the line before it")


def warnings(tree):
    for path in measured(tree):
        size = len(tree.lines(path))
        if FILE_WARN < size and not path.startswith(LONG_HEADERS):
            yield Problem(path, size, f"{size} lines; 100 to {FILE_WARN} are preferred")


def summary(tree):
    files = [len(tree.lines(path)) for path in tree.cpp()]
    sizes = [f.last - f.first + 1 for path in tree.cpp() for f in functions_of(tree, path)]
    if not files or not sizes:
        return "no C or C++ files"
    return (f"{len(files)} C and C++ files, median {statistics.median(files):.0f} lines, largest "
            f"{max(files)}; {len(sizes)} functions, median {statistics.median(sizes):.0f} lines, "
            f"largest {max(sizes)}")

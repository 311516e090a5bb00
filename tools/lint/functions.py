"""Finds the first and last line of each function.

Python files are parsed with `ast`. For C++ this follows the braces: the text between an opening brace
and the previous `;`, `{` or `}` shows whether a namespace, a type, a function or something else
begins. Braces inside functions are only counted. In Go, Java, JavaScript, Rust and TypeScript it follows
the indentation, which needs no knowledge of their literals.
"""

import ast
import collections
import re

Function = collections.namedtuple("Function", "name first last")

DIRECTIVE = re.compile(r"^[ \t]*#(?:[^\n\\]|\\.|\\\n)*", re.M)
CONDITION = re.compile(r"^[ \t]*#[ \t]*(if|ifdef|ifndef|elif|else|endif)\b")
SCOPE = re.compile(r'\bnamespace\b|^\s*extern\s*""\s*$')
TYPE = re.compile(r"\b(class|struct|union|enum)\b")
NAME = re.compile(r"([~\w:]+|operator\s*\S{1,3})\s*\($")
# A line with a parenthesis that is neither a comment nor the beginning of a type.
INDENTED_HEAD = re.compile(r"(?!\s*(?:/|\*|(?:pub\(\w+\) )?[\w ]*\b(?:class|enum|impl|interface|mod|record|struct|trait)[ <]))"
                           r"(\s*)\S.*?\(")
# A line that continues a function's head, although it is not indented further.
HEAD_CONTINUES = re.compile(r"\s*(?:[)}].*\{|where|\{)$")


def cpp_functions(code):
    """Returns the functions in C++ code, whose comments and strings must have been removed."""
    code = DIRECTIVE.sub(lambda match: "\n" * match.group().count("\n"), drop_else(code))
    found, stack = [], []
    head_start = 0
    for match in re.finditer(r"[{};]", code):
        at, sign = match.start(), match.group()
        inside = any(kind == "function" for kind, _, _ in stack)
        if sign == "{":
            stack.append(opening(code, head_start, at, inside))
        elif sign == "}" and stack:
            kind, name, start = stack.pop()
            # This brace may end a member initialiser, `x_{x}`; the function body follows later.
            if kind == "function" and not re.match(r"\s*,|\s*\{", code[at + 1:]):
                found.append(Function(name, line(code, start), line(code, at)))
            elif kind == "function":
                continue
        if not (stack and stack[-1][0] in ("function", "inner")):
            head_start = at + 1
    return found


def opening(code, head_start, at, inside):
    head = code[head_start:at]
    if inside:
        return "inner", "", at
    start = head_start + len(head) - len(head.lstrip())
    name = function_name(head)
    if SCOPE.search(head) and "(" not in head:
        return "scope", "", start
    if name is not None and not re.search(r"=\s*$", head):
        return "function", name, start
    if TYPE.search(head):
        return "type", "", start
    return "inner", "", start


def function_name(head):
    """Returns the name before the first parenthesis, ignoring attributes, or None."""
    head = re.sub(r"__attribute__\s*\(\(.*?\)\)|GRAPE_THREAD_ATTRIBUTE\s*\(.*?\)\)?|alignas\s*\(.*?\)",
                  "", head, flags=re.S)
    opens = head.find("(")
    if opens < 0:
        return None
    match = NAME.search(head[:opens + 1])
    return match.group(1) if match else None


def drop_else(code):
    """Removes #else and #elif branches, because counting the braces of all branches would be wrong."""
    kept, skipping = [], []
    for text in code.split("\n"):
        match = CONDITION.match(text)
        word = match.group(1) if match else ""
        if word.startswith("if"):
            skipping.append(False)
        elif word in ("else", "elif") and skipping:
            skipping[-1] = True
        elif word == "endif" and skipping:
            skipping.pop()
        kept.append("" if any(skipping) else text)
    return "\n".join(kept)


def line(code, offset):
    return code.count("\n", 0, offset) + 1


def indented_functions(lines):
    """Returns the outermost functions. Each ends with a brace that is indented like its first line."""
    found = []
    for first, text in enumerate(lines):
        head = INDENTED_HEAD.match(text)
        if not head or (found and first < found[-1].last):
            continue
        last = block_end(lines, first, head.group(1))
        if last is not None:
            found.append(Function(text[:head.end() - 1].strip(), first + 1, last + 1))
    return found


def block_end(lines, first, indent):
    """Returns the index of the line that closes the block, or None if `lines[first]` opens none."""
    for index in range(first + 1, len(lines)):
        text = lines[index]
        if text and not text.startswith((indent + " ", indent + "\t")) and not HEAD_CONTINUES.match(text):
            return index if text.startswith(indent + "}") else None
    return None


def python_functions(text):
    kinds = (ast.FunctionDef, ast.AsyncFunctionDef)
    return [Function(node.name, node.lineno, node.end_lineno)
            for node in ast.walk(ast.parse(text)) if isinstance(node, kinds)]

"""Finds the names of test cases in their sources, so that cases can be chosen before anything is compiled."""

import ast
import re
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

INCLUDED_SOURCE = re.compile(r'^#\s*include\s*[<"](.+\.cc?)[>"]', re.M)
GOOGLE_CASE = re.compile(r"^\s*(TEST|TEST_F|TEST_P|TYPED_TEST)\(\s*(\w+),\s*(\w+)\s*\)", re.M)
GOOGLE_INSTANCE = re.compile(r"^\s*INSTANTIATE_TEST_SUITE_P\(\s*(\w*),\s*(\w+)", re.M)
C_CASE = re.compile(r'\brun_case\(\s*"(\w+)"')


class Case(NamedTuple):
    name: str  # as its framework selects it; `*` stands for a parameter of GoogleTest
    source: Path
    is_extra: bool = False


def with_included(sources: Iterable[Path], folders: list[Path]) -> Iterator[Path]:
    """Yields the sources that exist, and the sources that they include, as unity files do."""
    for source in sources:
        if source.suffix in (".c", ".cc", ".cpp") and source.is_file():
            yield source.resolve()
            for name in INCLUDED_SOURCE.findall(source.read_text("utf-8")):
                yield from with_included({folder / name for folder in (source.parent, *folders)}, folders)


def google_cases(sources: list[Path]) -> Iterator[Case]:
    texts = {source: source.read_text("utf-8") for source in sources}
    instances = [each for text in texts.values() for each in GOOGLE_INSTANCE.findall(text)]
    for source, text in texts.items():
        for macro, suite, name in GOOGLE_CASE.findall(text):
            if macro == "TEST_P":
                yield from (Case(f"{prefix}/{suite}.{name}/*".lstrip("/"), source)
                            for prefix, instantiated in instances if instantiated == suite)
            else:
                yield Case(f"{suite}/*.{name}" if macro == "TYPED_TEST" else f"{suite}.{name}", source)


def c_cases(source: Path) -> list[Case]:
    return [Case(name, source) for name in C_CASE.findall(source.read_text("utf-8"))]


def python_cases(source: Path) -> list[Case]:
    """Follows the rules of pytest and tests/conftest.py."""
    body = ast.parse(source.read_bytes()).body
    functions = {each.name: each for each in body if isinstance(each, ast.FunctionDef)}
    methods = {f"{owner.name}::{each.name}": each for owner in body if isinstance(owner, ast.ClassDef)
               for each in owner.body if isinstance(each, ast.FunctionDef)}
    cases = {name: each for name, each in (functions | methods).items() if each.name.startswith("test_")}
    cases = cases or {name: each for name, each in functions.items() if parameters_of(each) == ["folder"]}
    return [Case(name, source, "pytest.mark.extra" in map(ast.unparse, each.decorator_list))
            for name, each in cases.items()]


def parameters_of(function: ast.FunctionDef) -> list[str]:
    return [each.arg for each in ast.walk(function.args) if isinstance(each, ast.arg)]

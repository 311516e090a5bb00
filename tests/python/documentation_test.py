"""Runs the examples in docstrings and in examples/python, and checks the types."""

import doctest
import importlib
import os
import pydoc
import re
import subprocess
import sys

import grapedb
import pytest

HERE = os.path.dirname(os.path.abspath(__file__))
ROOT = os.path.dirname(os.path.dirname(HERE))
PACKAGE = os.path.dirname(grapedb.__file__)
MODELS = os.path.join(HERE, "models")  # takes the place of the package fastembed


def run_examples(module):
    """Runs the examples of each docstring with the points from the one of the package."""
    runner = doctest.DocTestRunner(optionflags=doctest.NORMALIZE_WHITESPACE)
    for example in doctest.DocTestFinder().find(module):
        if not example.examples:
            continue
        with grapedb.open(":memory:") as db:
            words = db.create_collection("words", dim=2)
            words.upsert([1, 2, 3], [[1, 0], [0, 1], [1, 1]],
                         [{"word": "oak", "rank": 7}, {"word": "elm", "rank": 3}, {"word": "ash"}])
            example.globs.update(grapedb=grapedb, db=db, words=words, Field=grapedb.Field)
            runner.run(example)
    assert runner.failures == 0, f"{runner.failures} examples of {module.__name__} failed"
    return runner.tries


@pytest.mark.extra
def test_examples_in_docstrings():
    names = sorted(name[:-3] for name in os.listdir(PACKAGE) if name.endswith(".py"))
    tries = [run_examples(importlib.import_module("grapedb." + name)) for name in names]
    assert run_examples(grapedb) > 0 and sum(tries) > 20


def test_help():
    """Each class is described without the methods that it inherits from Python's types."""
    text = pydoc.plain(pydoc.render_doc(grapedb))
    assert "inherited from builtins" not in text and "class Collection" in text


def test_pages_in_docstrings_are_installed():
    folder = os.path.join(ROOT, "bindings", "python", "grapedb")
    with open(os.path.join(folder, "meson.build"), encoding="utf-8") as file:
        build = file.read()
    for name in os.listdir(PACKAGE):
        if name.endswith(".py"):
            with open(os.path.join(PACKAGE, name), encoding="utf-8") as file:
                for page in re.findall(r"docs/\w+\.md", file.read()):
                    assert f"'../../../{page}'" in build, f"{name}: {page}"


def test_searching_files():
    """With word counts instead of a model."""
    os.makedirs("texts/more")
    write("texts/boats.md", "A sail moves a boat.\n\nOars move a boat, too.\n")
    write("texts/more/birds.txt", "Wings move a bird.\n")
    assert search_files("oars").startswith("0.45  boats.md: Oars move a boat, too.\n")
    write("texts/boats.md", "A keel keeps a boat upright.\n")
    os.remove("texts/more/birds.txt")
    assert search_files("oars") == "0.00  boats.md: A keel keeps a boat upright.\n"


def write(path, text):
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


def search_files(question):
    return run_program(os.path.join(ROOT, "examples", "python", "search_files.py"), "texts", question,
                       path=MODELS)


@pytest.mark.extra
def test_langchain_example():
    output = run_program(os.path.join(ROOT, "examples", "python", "langchain_search.py"))
    assert output.startswith("0.81  wedding:"), output


def run_program(*arguments, folder=".", path=""):
    environment = dict(os.environ, PYTHONPATH=os.path.dirname(PACKAGE) + ":" + path)
    done = subprocess.run([sys.executable, "-B", *arguments], env=environment, cwd=folder,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    assert done.returncode == 0, done.stdout
    return done.stdout


@pytest.mark.extra
def test_types():
    environment = dict(os.environ, MYPYPATH=os.path.dirname(PACKAGE))
    for target in (["--package", "grapedb"], [os.path.join(HERE, "typed_program.py")]):
        done = subprocess.run([sys.executable, "-m", "mypy", "--strict", "--cache-dir", "cache", *target],
                              env=environment, text=True, stdout=subprocess.PIPE, check=False)
        assert done.returncode == 0, done.stdout

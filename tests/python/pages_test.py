"""Runs the examples of README.md and of all pages in docs/, except those in NOT_HERE.

Each page has a folder with the files that `prepare()` creates. The language of a block says what is done:

    python   the blocks of a page are one program; it must print the `text` blocks that directly follow them
    sh       runs in bash
    json     is sent to my.grape, if it consists of requests or is a filter
    c, cpp   is compiled as the body of a function, with an open database `db`
"""

import glob
import json
import os
import re
import shutil
import subprocess
import sys

import grapedb
import numpy as np
import pytest

from documentation_test import MODELS, PACKAGE, ROOT

# The blocks of a page that are left out, and what tests them.
NOT_HERE = {
    "docs/c.md": ("c cpp", "tests/examples/readme_test.py"),
    "docs/changes.md": ("sh", "nothing, because the stream never ends"),
    "docs/cli.md": ("sh python", "tests/integration/cli/pages_test.py runs the commands; embed.py is tested below"),
    "docs/cluster.md": ("sh python json", "tests/cluster/page_test.py runs the commands"),
    "docs/frameworks.md": ("python", "tests/frameworks/test_documentation.py"),
    "docs/languages.md": ("python c cpp", "tests/examples/readme_test.py"),
    "docs/requests.md": ("json", "tests/unit/core/request/decode/requests_page_test.cc"),
    "docs/server.md": ("sh python json", "operations_test.py and client_test.py in tests/server; JSON is not tested"),
    "docs/transactions.md": ("cpp", "tests/examples/readme_test.py"),
    "docs/tutorial.md": ("sh python", "tests/examples/tutorial_test.py"),
    "docs/url.md": ("python c", "tests/server/url_test.py opens such URLs, also with a transport"),
}
PROGRAMS = {
    "c": "#include <grape/grape.h>\n#include <stdio.h>\nvoid example(grape_db* db) {{ {{ {} }} }}",
    "cpp": '#include "grape.hpp"\nstd::vector<float> run_model(std::string_view text);\n'
           "void example(grape::Database& db) {{ {} }}",
}


def run(*command, text=None):
    environment = dict(os.environ, PYTHONPATH=os.path.dirname(PACKAGE) + ":" + MODELS, PYTHONDONTWRITEBYTECODE="1",
                       PATH=":".join([PACKAGE, os.path.dirname(sys.executable), os.environ["PATH"]]))
    done = subprocess.run(command, input=text or "", env=environment, text=True, check=False,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert done.returncode == 0, f"{text or command[-1]}\n{done.stdout}"
    return done.stdout


def prepare():
    np.save("vectors.npy", np.eye(2, dtype=np.float32))
    with open("words.jsonl", "w", encoding="utf-8") as file:
        file.write('{"word": "oak"}\n{"word": "elm"}\n')
    with grapedb.open("my.grape") as db:
        db.create_collection("words", dim=2).upsert([1], [[1, 0]])
    os.mkdir("docs")
    shutil.copy(os.path.join(ROOT, "docs", "backup.md"), "docs")
    os.symlink(os.path.join(ROOT, "examples"), "examples")


def run_python(blocks):
    program = "".join(text for language, text in blocks if language == "python")
    expected = "".join(text for (before, _), (language, text) in zip(blocks, blocks[1:])
                       if (before, language) == ("python", "text"))
    for _ in range(2):  # with a new database, then with an existing one
        output = run(sys.executable, "-c", program)
        assert output == expected, f"the page shows:\n{expected}\nbut it prints:\n{output}"


def send_json(text):
    with grapedb.open("my.grape") as db:
        while text := text.strip():
            value, end = json.JSONDecoder().raw_decode(text)
            if "must" in value:
                db.collection("words").count(value)
            elif any(isinstance(each, dict) and "collection_name" in each for each in value.values()):
                db.request(value)
            text = text[end:]


def compile_fragment(language, text):
    includes, body = re.fullmatch(r"((?:#include [^\n]*\n)*)(.*)", text, re.S).groups()
    run("gcc", "-x", language.replace("pp", "++"), "-fsyntax-only", "-Wall", "-Werror", "-I", ROOT + "/capi/include",
        "-I", ROOT + "/bindings/cpp", "-", text=includes + PROGRAMS[language].format(body))


@pytest.mark.parametrize("page", ["README.md", "bindings/python/README.md",
                                  *sorted(glob.glob("docs/*.md", root_dir=ROOT))])
def test_page(page):
    with open(os.path.join(ROOT, page), encoding="utf-8") as file:
        blocks = re.findall(r"^```(\w*)\n(.*?)^```$", file.read(), re.M | re.S)
    left = {"python", "sh", "json", *PROGRAMS} - set(NOT_HERE.get(page, [""])[0].split())
    if any(language in left for language, _ in blocks):
        prepare()
    for language, text in blocks:
        if language not in left:
            continue
        if language == "python":
            run_python(blocks)
            left.remove("python")
        elif language == "sh":
            run("bash", "-ec", text)
        elif language == "json":
            send_json(text)
        else:
            compile_fragment(language, text)


def test_the_embedder_for_the_command_line():
    with open(os.path.join(ROOT, "docs", "cli.md"), encoding="utf-8") as file:
        [program] = re.findall(r"^```python\n(.*?)^```$", file.read(), re.M | re.S)
    vectors = json.loads(run(sys.executable, "-c", program, text='["a ship", "a bee"]'))
    assert [len(vector) for vector in vectors] == [384, 384]

"""Runs the examples that use a model as they are written, with fastembed and the real model, which they download."""

import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from programs import ROOT, built

ENVIRONMENT = Path(os.environ.get("GRAPE_BUILD", ROOT / "build"), "python-model").resolve()


class RealModel(unittest.TestCase):
    def output_of(self, program):
        if not any(ENVIRONMENT.glob("lib/*/site-packages/fastembed")):
            self.skipTest("fastembed is not installed")
        variables = {"PYTHONPATH": Path(built("GRAPE_PACKAGE")).parent, "FASTEMBED_CACHE_PATH": ENVIRONMENT / "models"}
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([ENVIRONMENT / "bin/python", "-c", program], cwd=folder, env=os.environ | variables,
                                  capture_output=True, text=True, check=False)
        if done.returncode != 0 and not any(ENVIRONMENT.glob("models/**/*.onnx")) and "download_model" in done.stderr:
            self.skipTest("the model could not be downloaded")
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def examples_of(self, page):
        return re.findall(r"^```python\n([^`]*)```\n\n```text\n([^`]*)```", (ROOT / page).read_text("utf-8"), re.M)

    def test_the_readme(self):
        program, expected = map("".join, zip(*self.examples_of("README.md"), strict=True))
        self.assertIn('model="local"', program)
        self.assertEqual(self.output_of(program), expected)

    def test_the_page_about_embeddings_twice_in_one_process(self):
        program, expected = self.examples_of("docs/embeddings.md")[0]
        self.assertEqual(self.output_of(program * 2), expected * 2)

    def test_pooling(self):
        self.output_of("""
from grapedb.embedders import local_model
[mean, _], [first, _] = (local_model("Xenova/all-MiniLM-L6-v2", pooling=each).embed(["a ship", "bee " * 900])
                         for each in ("mean", "cls"))
assert abs(mean @ mean - 1) < 1e-4 and 0 < mean @ first < 0.99
""")

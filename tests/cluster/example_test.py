#!/usr/bin/env python3
"""Runs the program of `./dev cluster`, which also tests `grape cluster status`.

usage: example_test.py GRAPE_SERVER GRAPE
"""

import os
import re
import subprocess
import sys

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

if __name__ == "__main__":
    command = [sys.executable, "-B", os.path.join(ROOT, "examples", "cluster", "three_nodes.py"), *sys.argv[1:]]
    output = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout
    print(output)
    assert "It counts 3050 points" in output and re.search(r"127.0.0.1:\d+ +silent +3 ", output)
    print("1 passed, 0 failed, 0 skipped")

"""Starts the command `grape`. It is not part of the package grapedb, which would load NumPy first."""

import os
import signal
import sys


def _local_mode(words: list[str]) -> tuple[str, list[str]] | None:
    """Returns the directory after --from-qdrant, if it is one, and the words with that option at their end."""
    for i, word in enumerate(words):
        option, is_joined, value = word.partition("=")
        if option != "--from-qdrant":
            continue
        directory, end = (value, i + 1) if is_joined else ("".join(words[i + 1:i + 2]), i + 2)
        if directory and os.path.isfile(os.path.join(directory, "meta.json")):
            return directory, [*words[:i], *words[end:], option]
    return None


def main() -> None:
    program = os.path.join(os.path.dirname(__file__), "grapedb", "grape")
    os.environ["GRAPE_PYTHON"] = sys.executable  # for the tasks of grapedb/_helper.py
    if found := _local_mode(sys.argv[1:]):
        from grapedb._local_mode import run_import

        sys.exit(run_import(program, *found))
    if sys.platform == "win32":
        import subprocess

        # Windows cannot replace a process. The program gets Ctrl-C too, and decides when to end.
        signal.signal(signal.SIGINT, signal.SIG_IGN)
        signal.signal(signal.SIGBREAK, signal.SIG_IGN)
        code = subprocess.call([program + ".exe", *sys.argv[1:]], close_fds=False)
        sys.exit(code - 2**32 if code >= 2**31 else code)  # it takes only signed numbers
    # Python ignores this signal. The program must end silently when `head` has read enough.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    os.execv(program, ["grape", *sys.argv[1:]])

"""Starts the command `grape`. It is not part of the package grapedb, which would load NumPy first."""

import os
import signal
import sys


def main() -> None:
    program = os.path.join(os.path.dirname(__file__), "grapedb", "grape")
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

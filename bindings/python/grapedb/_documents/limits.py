"""Limits the memory and the time of this process. Too much time ends it, also within the code of a library."""

from __future__ import annotations

import contextlib
import faulthandler
import signal
import sys


def seconds_for(bytes_max: int) -> float:
    """Returns the CPU time for a file, or for one page of a PDF."""
    return 2 + bytes_max / 2.5e6


def limit_memory(bytes_max: int) -> None:
    """Only Linux enforces a limit. It is added to the address space that the process has now."""
    if sys.platform == "linux":
        import resource

        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        used = 1 << 30
        with contextlib.suppress(OSError), open("/proc/self/statm", encoding="ascii") as file:
            used = int(file.read().split()[0]) * resource.getpagesize()
        wanted = used + 400_000_000 + 30 * bytes_max
        soft, hard = resource.getrlimit(resource.RLIMIT_AS)
        if soft == resource.RLIM_INFINITY or soft > wanted:
            resource.setrlimit(resource.RLIMIT_AS, (wanted, hard))


def limit_time(seconds: float) -> None:
    """Replaces the earlier limit; 0 removes it."""
    if sys.platform != "win32":
        signal.signal(signal.SIGPROF, signal.SIG_DFL)
        signal.setitimer(signal.ITIMER_PROF, seconds)
    elif seconds:
        faulthandler.dump_traceback_later(3 * seconds, exit=True)  # counts real time
    else:
        faulthandler.cancel_dump_traceback_later()

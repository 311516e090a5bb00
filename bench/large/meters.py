"""Reads the time, I/O and memory of a process from Linux, and evicts files from the system's cache."""

import contextlib
import ctypes
import os
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

MADV_PAGEOUT = 21
SAMPLE_SECONDS = 0.02


def counters() -> dict[str, float]:
    """Returns the times and /proc/self/io. `wchar` and `rchar` count the bytes of system calls. `write_bytes`
    counts pages that became dirty, also in mapped files, and `read_bytes` those that came from the disk."""
    lines = (line.split(": ") for line in Path("/proc/self/io").read_text().splitlines())
    return {"cpu_s": time.process_time(), "wall_s": time.perf_counter(), **{key: int(value) for key, value in lines}}


def since(before: dict[str, float]) -> dict[str, float]:
    return {key: value - before[key] for key, value in counters().items()}


def files(folder: Path) -> list[Path]:
    return [path for path in folder.rglob("*") if path.is_file()]


def disk_bytes(folder: Path) -> int:
    """Returns the allocated bytes, because some engines have sparse files."""
    return sum(512 * path.stat().st_blocks for path in files(folder))


class Memory(NamedTuple):
    at: float  # time.monotonic(), which all processes share
    resident: int
    anonymous: int


def memory(process: int) -> Memory:
    _, resident, shared, *_ = map(int, Path(f"/proc/{process}/statm").read_text().split())
    page = os.sysconf("SC_PAGE_SIZE")
    return Memory(time.monotonic(), resident * page, (resident - shared) * page)


def memory_level() -> Memory:
    """Returns the memory of this process, without freed memory that an engine could use unnoticed."""
    libc = ctypes.CDLL(None)
    if hasattr(libc, "malloc_trim"):
        libc.malloc_trim(0)
    return memory(os.getpid())


@contextlib.contextmanager
def sampling(process: int) -> Iterator[list[Memory]]:
    """Samples the memory of another process. A thread of that process would add to its counters, and would
    not run while an engine holds the interpreter lock."""
    samples: list[Memory] = []
    stop = threading.Event()

    def sample() -> None:
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            while not stop.wait(SAMPLE_SECONDS):
                samples.append(memory(process))

    thread = threading.Thread(target=sample)
    thread.start()
    try:
        yield samples
    finally:
        stop.set()
        thread.join()


def evict(folder: Path) -> None:
    """Removes the files in a folder from the system's cache. posix_fadvise() skips mapped and dirty pages."""
    madvise = ctypes.CDLL(None, use_errno=True).madvise
    for line in Path("/proc/self/maps").read_text().splitlines():
        if f" {folder.resolve()}/" in line:
            start, end = (int(address, 16) for address in line.split()[0].split("-"))
            if madvise(ctypes.c_void_p(start), ctypes.c_size_t(end - start), MADV_PAGEOUT) != 0:
                raise OSError(ctypes.get_errno(), f"MADV_PAGEOUT, which needs Linux 5.4, failed for {line}")
    for path in files(folder):
        with contextlib.suppress(FileNotFoundError), path.open("rb") as file:
            os.fdatasync(file)
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)

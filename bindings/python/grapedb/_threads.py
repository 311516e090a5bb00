"""Runs blocking functions for asynchronous callers."""

from __future__ import annotations

import asyncio
import contextvars
import functools
import weakref
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from . import _native

#: Far more than there are cores, because calls can wait for models. A thread starts only if all others are busy.
_THREADS_MAX = 256
#: The threads of a pool end when its loop is freed.
_pools: weakref.WeakKeyDictionary[asyncio.AbstractEventLoop, ThreadPoolExecutor] = weakref.WeakKeyDictionary()


async def in_thread[**P, R](function: Callable[P, R], *args: P.args, **kwargs: P.kwargs) -> R:
    """Like `asyncio.to_thread()`, but without the default executor. Cancelling it stops the running and later
    calls that `function` makes to the library."""
    loop = asyncio.get_running_loop()
    if loop not in _pools:
        _pools[loop] = ThreadPoolExecutor(_THREADS_MAX, "grapedb")
    stop = _native.make_stop()
    call: Callable[[], R] = functools.partial(contextvars.copy_context().run, function, *args, **kwargs)
    try:
        return await loop.run_in_executor(_pools[loop], _native.call_with_stop, stop, call)
    except asyncio.CancelledError:
        _native.request_stop(stop)
        raise

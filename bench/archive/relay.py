"""Relays connections to a store in a process of its own, delays requests, and counts them.

A request belongs to the round after the latest one of which a reply had begun when it was sent.
"""

import asyncio
import contextlib
import multiprocessing
from collections.abc import Iterator
from multiprocessing.connection import Connection
from typing import NamedTuple


class Counts(NamedTuple):
    rounds: int
    requests: int
    bytes: int


class Relay:
    def __init__(self, port: int, delay_s: float) -> None:
        self.port, self.delay_s = port, delay_s
        self.rounds = self.requests = self.bytes = 0
        self.tasks: list[object] = []  # asyncio keeps only weak references

    async def connect(self, from_client: asyncio.StreamReader, to_client: asyncio.StreamWriter) -> None:
        from_store, to_store = await asyncio.open_connection("127.0.0.1", self.port, limit=1 << 22)
        own_round = 0

        async def reply() -> None:
            with contextlib.closing(to_client), contextlib.suppress(OSError):
                while data := await from_store.read(1 << 22):
                    self.rounds = max(self.rounds, own_round)
                    self.bytes += len(data)
                    to_client.write(data)
                    await to_client.drain()

        replying = asyncio.create_task(reply())
        self.tasks += [replying, asyncio.current_task()]
        with contextlib.closing(to_store), contextlib.suppress(OSError):
            while data := await from_client.read(1 << 16):
                if data.startswith((b"GET ", b"HEAD ")):
                    self.requests += 1
                    own_round = self.rounds + 1
                    await asyncio.sleep(self.delay_s)
                to_store.write(data)
        await replying

    def report(self, pipe: Connection) -> None:
        pipe.recv()
        pipe.send((self.rounds, self.requests, self.bytes))
        self.rounds = self.requests = self.bytes = 0

    async def serve(self, pipe: Connection) -> None:
        server = await asyncio.start_server(self.connect, "127.0.0.1", 0, backlog=1024)
        pipe.send(server.sockets[0].getsockname()[1])
        asyncio.get_running_loop().add_reader(pipe, self.report, pipe)
        await server.serve_forever()


def run(port: int, delay_s: float, pipe: Connection) -> None:
    asyncio.run(Relay(port, delay_s).serve(pipe))


class Meter:
    def __init__(self, pipe: Connection) -> None:
        self.pipe = pipe
        self.url = f"http://127.0.0.1:{pipe.recv()}"

    def take(self) -> Counts:
        """Returns the counts since the last call."""
        self.pipe.send(None)
        return Counts(*self.pipe.recv())


@contextlib.contextmanager
def delayed(port: int, delay_s: float) -> Iterator[Meter]:
    context = multiprocessing.get_context("spawn")
    own, other = context.Pipe()
    process = context.Process(target=run, args=(port, delay_s, other))
    process.start()
    try:
        yield Meter(own)
    finally:
        process.kill()

"""The link between the regions: relays on loopback that delay, count or drop what passes."""

import asyncio
import contextlib
import multiprocessing
import os
import time
from collections.abc import Iterator, Sequence

from peers.processes import Failure

# Nodes listen on HOME. They find the nodes of the other region at FAR, on the same ports.
HOME = "127.0.0.1"
FAR = "127.0.9.1"
CHUNK_BYTES = 1 << 16
CHUNKS_UNDER_WAY = 256
# Connections take turns on a narrow link with so many bytes.
PACKET_BYTES = 1_500


class Link:
    """The relays run in a process of their own, so that the clients' threads do not delay them.

    A cut is silent: bytes are dropped, and nothing is closed. Its end resets the connections that it has met.
    """

    def __init__(self, ports: Sequence[int], round_trip_seconds: float) -> None:
        context = multiprocessing.get_context("fork")
        self._round_trip = context.RawValue("d", round_trip_seconds)
        self._is_cut = context.RawValue("b", 0)
        self._bytes_per_second = context.RawValue("d", 0)
        self._busy_until = 0.0
        self._bytes = context.RawValue("q", 0)
        self._listens = context.Event()
        self._parent = os.getpid()
        self._met: set[asyncio.StreamWriter] = set()
        self._process = context.Process(target=lambda: asyncio.run(self._serve(ports)), daemon=True)
        self._process.start()
        if not self._listens.wait(10):
            self.close()
            raise Failure(f"the relays cannot listen on {FAR}, ports {ports[0]} to {ports[-1]}")

    def close(self) -> None:
        self._process.kill()
        self._process.join()

    def carried_bytes(self) -> int:
        """Of both directions, without the headers of TCP and IP."""
        return int(self._bytes.value)

    @contextlib.contextmanager
    def without_delay(self) -> Iterator[None]:
        usual, self._round_trip.value = self._round_trip.value, 0
        try:
            yield
        finally:
            self._round_trip.value = usual

    @contextlib.contextmanager
    def narrowed(self, bytes_per_second: float) -> Iterator[None]:
        """Both directions together carry no more."""
        self._bytes_per_second.value = bytes_per_second
        try:
            yield
        finally:
            self._bytes_per_second.value = 0

    @contextlib.contextmanager
    def cut(self) -> Iterator[None]:
        self._is_cut.value = 1
        try:
            yield
        finally:
            self._is_cut.value = 0

    async def _serve(self, ports: Sequence[int]) -> None:
        async with contextlib.AsyncExitStack() as servers:
            for port in ports:
                await servers.enter_async_context(await asyncio.start_server(self._relay, FAR, port))
            self._listens.set()
            while os.getppid() == self._parent:
                await asyncio.sleep(0.05)
                while self._met and not self._is_cut.value:
                    self._met.pop().transport.abort()
            os._exit(0)

    async def _relay(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        if self._is_cut.value:
            self._met.add(writer)
            return
        try:
            far_reader, far_writer = await asyncio.open_connection(HOME, writer.get_extra_info("sockname")[1])
        except OSError:
            writer.close()
            return
        await asyncio.gather(self._carry(reader, far_writer, writer), self._carry(far_reader, writer, far_writer))

    async def _carry(
        self, source: asyncio.StreamReader, sink: asyncio.StreamWriter, back: asyncio.StreamWriter
    ) -> None:
        under_way: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue(CHUNKS_UNDER_WAY)
        delivery = asyncio.create_task(self._deliver(under_way, sink, back))
        with contextlib.suppress(OSError):
            while chunk := await source.read(PACKET_BYTES if self._bytes_per_second.value else CHUNK_BYTES):
                if rate := self._bytes_per_second.value:
                    self._busy_until = max(self._busy_until, time.monotonic()) + len(chunk) / rate
                    await asyncio.sleep(self._busy_until - time.monotonic())
                await under_way.put((time.monotonic() + self._round_trip.value / 2, chunk))
        await under_way.put((0, b""))
        await delivery

    async def _deliver(
        self, under_way: asyncio.Queue[tuple[float, bytes]], sink: asyncio.StreamWriter, back: asyncio.StreamWriter
    ) -> None:
        while True:
            due, chunk = await under_way.get()
            if due > time.monotonic():
                await asyncio.sleep(due - time.monotonic())
            if self._is_cut.value:
                self._met.update((sink, back))
            if sink not in self._met and not sink.is_closing():
                self._bytes.value += len(chunk)
                with contextlib.suppress(OSError):
                    sink.write(chunk)
                    await sink.drain()
                if not chunk:
                    sink.close()
            if not chunk:
                return

"""One HTTP/2 connection, on the state machine of h2."""

import asyncio
import contextlib
import logging
import os
from typing import cast

from h2 import events
from h2.config import H2Configuration
from h2.connection import H2Connection
from h2.errors import ErrorCodes
from h2.exceptions import H2Error, StreamClosedError
from h2.settings import SettingCodes

from dotkv._transport.failure import Code, Failure
from dotkv._transport.stream import WINDOW_BYTES, Stream

_CONNECTION_WINDOW_BYTES = 16 << 20
_FRAME_HEADER_BYTES = 9
_GOAWAY = 7
# A node takes one ping a second.
_TICK_SECONDS = 0.6
_TICKS_TO_PING = 2
_TICKS_TO_GIVE_UP = 4
# On a slow line, a ping waits behind what was written before it.
_BYTES_PER_TICK = 32 << 10

# At the level of debugging, it would log the headers with the token.
logging.getLogger("hpack").setLevel(logging.INFO)


class Connection(asyncio.Protocol):
    """Writes what all streams have sent in one turn of the loop at once.

    While an answer is awaited and nothing arrives, it pings. If the node hangs, all streams end after about 2 s.
    """

    def __init__(self, endpoint: str) -> None:
        self.endpoint = endpoint
        self.is_retired = False
        """Whether it takes no more streams."""
        self._loop = asyncio.get_running_loop()
        self._process = os.getpid()
        self._h2 = H2Connection(H2Configuration(client_side=True))
        self._transport: asyncio.Transport | None = None
        self._input = bytearray()
        self._streams: dict[int, Stream] = {}
        self._writing: dict[int, Stream] = {}
        self._has_received = False
        self._is_flush_due = False
        self._quiet_ticks = 0
        self._unanswered_bytes = 0
        self._is_owed_a_sign = False
        self._ticker: asyncio.TimerHandle | None = None

    def open(self, headers: list[tuple[str, str]]) -> Stream:
        """A stream that cannot be opened has ended at once."""
        with contextlib.suppress(H2Error):
            if not self.is_retired:
                stream = Stream(self, self._h2.get_next_available_stream_id())
                self._h2.send_headers(stream.number, headers)
                self._streams[stream.number] = stream
                return stream
        self.retire()
        stream = Stream(self, 0)
        stream.ended(self._failure("takes no more calls").unsent())
        return stream

    def write_soon(self, stream: Stream) -> None:
        if stream.end is None:
            self._writing[stream.number] = stream
            self._is_owed_a_sign = True
            self._ticker = self._ticker or self._loop.call_later(_TICK_SECONDS, self._tick)
            self._flush_soon()

    def acknowledge(self, stream: Stream, size_bytes: int) -> None:
        with contextlib.suppress(StreamClosedError, KeyError):
            self._h2.increment_flow_control_window(size_bytes, stream.number)
        self._flush_soon()

    def forget(self, stream: Stream) -> None:
        self._writing.pop(stream.number, None)
        if self._streams.pop(stream.number, None):
            with contextlib.suppress(H2Error):
                self._h2.reset_stream(stream.number, ErrorCodes.CANCEL)
            self._flush_soon()

    def retire(self) -> None:
        """Closes the connection when its streams have ended."""
        self.is_retired = True
        for stream in self._streams.values():
            stream.finish()
        self._flush_soon()

    def close(self, failure: Failure | None = None) -> None:
        self.is_retired = True
        transport, self._transport = self._transport, None
        # A forked child shares the socket and the selector with its parent, and must leave both alone.
        if transport is not None and self._process == os.getpid():
            transport.abort()
            for stream in list(self._streams.values()):
                stream.ended(failure or self._failure("was closed"))

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)
        self._h2.initiate_connection()
        self._h2.update_settings({SettingCodes.INITIAL_WINDOW_SIZE: WINDOW_BYTES, SettingCodes.ENABLE_PUSH: 0})
        self._flush()

    def connection_lost(self, exc: Exception | None) -> None:
        self.close(self._failure("broke before the answer came" + (f": {exc}" if exc else "")))

    def data_received(self, data: bytes) -> None:
        """Keeps GOAWAY from h2, which would drop the answers that a stopping node still sends."""
        # HTTP/2 begins with the length of a short frame, whose first byte is 0. A Redis error begins with a minus sign.
        if not self._has_received and data[0] != 0:
            what = "is a Redis port" if data.startswith(b"-") else "does not speak gRPC"
            message = f"{self.endpoint} {what}. Give the main port of a node, which its option --listen sets."
            self.close(Failure(Code.UNAVAILABLE, message, self.endpoint, is_sent=False))
            return
        self._has_received = True
        self._quiet_ticks = self._unanswered_bytes = 0
        self._is_owed_a_sign = False
        self._input += data
        frames = self._input
        start = at = 0
        while (end := at + _FRAME_HEADER_BYTES + int.from_bytes(frames[at : at + 3])) <= len(frames):
            if frames[at + 3] == _GOAWAY:
                self._receive(frames[start:at])
                self._go_away(int.from_bytes(frames[at + _FRAME_HEADER_BYTES : at + _FRAME_HEADER_BYTES + 4]))
                start = end
            at = end
        self._receive(frames[start:at])
        del frames[:at]
        self._flush_soon()

    def _go_away(self, last_number: int) -> None:
        self.retire()
        for stream in [stream for number, stream in self._streams.items() if number > last_number]:
            stream.ended(self._failure("takes no more calls").unsent())

    def _receive(self, frames: bytearray) -> None:
        try:
            received = self._h2.receive_data(bytes(frames))
        except H2Error as error:
            self.close(self._failure(f"does not carry valid HTTP/2: {error!r}"))
            return
        for event in received:
            stream = self._streams.get(getattr(event, "stream_id", 0))
            if stream is None:
                continue
            if isinstance(event, events.DataReceived):
                stream.received(event.data, event.flow_controlled_length)
            elif isinstance(event, events.ResponseReceived | events.TrailersReceived):
                stream.received_headers(dict(event.headers))
            elif isinstance(event, events.StreamEnded):
                stream.ended()
            elif isinstance(event, events.StreamReset):
                failure = self._failure("has reset the call")
                stream.ended(failure.unsent() if event.error_code == ErrorCodes.REFUSED_STREAM else failure)

    def _flush_soon(self) -> None:
        if not self._is_flush_due and self._transport is not None and not self._loop.is_closed():
            self._is_flush_due = True
            self._loop.call_soon(self._flush)

    def _flush(self) -> None:
        self._is_flush_due = False
        if self._transport is None or self._transport.is_closing():
            return
        try:
            if (used := _CONNECTION_WINDOW_BYTES - self._h2.inbound_flow_control_window) > WINDOW_BYTES:
                self._h2.increment_flow_control_window(used)
            # The shortest first, so that a large value does not hold up the renewal of a lease.
            for stream in sorted(self._writing.values(), key=lambda stream: len(stream.output)):
                self._write(stream)
        except H2Error as error:
            self.close(self._failure(f"has failed: {error!r}"))
            return
        output = self._h2.data_to_send()
        self._unanswered_bytes += len(output)
        self._transport.write(output)
        if self.is_retired and not self._streams:
            self.close()

    def _write(self, stream: Stream) -> None:
        while True:
            window = max(0, self._h2.local_flow_control_window(stream.number))
            size = min(len(stream.output), window, self._h2.max_outbound_frame_size)
            if stream.output and size == 0:
                return
            is_all = size == len(stream.output)
            self._h2.send_data(stream.number, bytes(stream.output[:size]), end_stream=is_all and stream.is_finished)
            del stream.output[:size]
            if is_all:
                del self._writing[stream.number]
                return

    def _tick(self) -> None:
        self._ticker = None
        is_expecting = self._is_owed_a_sign or any(stream.is_awaited for stream in self._streams.values())
        if self._transport is None or not is_expecting:
            self._quiet_ticks = 0
            return
        self._quiet_ticks += 1
        if self._quiet_ticks >= _TICKS_TO_GIVE_UP + self._unanswered_bytes // _BYTES_PER_TICK:
            self.close(Failure(Code.UNAVAILABLE, f"{self.endpoint} does not respond", self.endpoint))
            return
        if self._quiet_ticks == _TICKS_TO_PING:
            self._is_owed_a_sign = True
            self._h2.ping(bytes(8))
            self._flush()
        self._ticker = self._loop.call_later(_TICK_SECONDS, self._tick)

    def _failure(self, what: str) -> Failure:
        return Failure(Code.UNAVAILABLE, f"the connection to {self.endpoint} {what}", self.endpoint)

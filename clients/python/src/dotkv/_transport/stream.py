"""One gRPC call: messages with a length before them, and a status in the trailers.

Source: gRPC over HTTP2, doc/PROTOCOL-HTTP2.md of github.com/grpc/grpc. Compression is not offered.
"""

import asyncio
import base64
import contextlib
from collections.abc import Callable
from typing import TYPE_CHECKING
from urllib.parse import unquote

from google.protobuf.message import DecodeError

from dotkv._proto import replication
from dotkv._transport.failure import Code, Failure, silence
from dotkv._transport.rpc import MAX_ANSWER_BYTES

if TYPE_CHECKING:
    from dotkv._transport.connection import Connection

WINDOW_BYTES = 1 << 20
_PREFIX_BYTES = 5
_MAX_MESSAGE_BYTES = MAX_ANSWER_BYTES + 1024


class Stream:
    """The node may send more only when all whole messages are taken, so a slow reader needs no more memory."""

    def __init__(self, connection: Connection, number: int) -> None:
        self._connection = connection
        self._input = bytearray()
        self._unacknowledged_bytes = 0
        self._headers: dict[bytes, bytes] = {}
        self.number = number
        self.output = bytearray()
        self.is_finished = False
        """Whether the last message is sent, or in the output."""
        self.is_awaited = True
        self.end: Failure | None = None
        """Why no more messages come. A reader that has its answer does not look at it."""
        self.on_change: Callable[[], object] = lambda: None

    def send(self, message: bytes) -> None:
        self.output += len(message).to_bytes(_PREFIX_BYTES)
        self.output += message
        self._connection.write_soon(self)

    def finish(self) -> None:
        if not self.is_finished:
            self.is_finished = True
            self._connection.write_soon(self)

    def take(self) -> bytes | Failure | None:
        """The next message, the end, or None if neither has come."""
        if len(self._input) >= _PREFIX_BYTES:
            # The flag of a compressed message makes it too long.
            end = _PREFIX_BYTES + int.from_bytes(self._input[:_PREFIX_BYTES])
            if end > _MAX_MESSAGE_BYTES:
                self._input.clear()
                self.cancel(self._failure(Code.INTERNAL, "has sent a message that is too large, or compressed"))
            elif end <= len(self._input):
                message = bytes(self._input[_PREFIX_BYTES:end])
                del self._input[:end]
                return message
        if self.end is None and self._unacknowledged_bytes >= WINDOW_BYTES // 4:
            self._connection.acknowledge(self, self._unacknowledged_bytes)
            self._unacknowledged_bytes = 0
        return self.end

    async def receive(self, seconds: float) -> bytes | Failure:
        """Waits for the next message. If none comes in time, the call is cancelled."""
        timer = asyncio.get_running_loop().call_later(seconds, self.cancel, silence(self._connection.endpoint))
        changed = asyncio.Event()
        self.on_change = changed.set
        try:
            while (taken := self.take()) is None:
                await changed.wait()
                changed.clear()
            return taken
        finally:
            timer.cancel()

    def cancel(self, failure: Failure | None = None) -> None:
        if self.end is None:
            self.ended(failure or self._failure(Code.CANCELLED, "was told to cancel the call"))

    def received(self, data: bytes, window_bytes: int) -> None:
        self._input += data
        self._unacknowledged_bytes += window_bytes
        self.on_change()

    def received_headers(self, headers: dict[bytes, bytes]) -> None:
        self._headers |= headers

    def ended(self, failure: Failure | None = None) -> None:
        """Without a failure, the headers have the status."""
        self.end = failure or self._status()
        self.is_finished = True
        self._connection.forget(self)
        self.on_change()

    def _status(self) -> Failure:
        status = self._headers.get(b"grpc-status", b"0")
        if status == b"0" or not status.isdigit():
            http = self._headers.get(b":status", b"").decode("latin-1")
            return self._failure(Code.UNAVAILABLE, f"has ended the call without an answer (HTTP status {http})")
        code = Code(int(status))
        message = unquote(self._headers.get(b"grpc-message", b""))
        failure = self._failure(code, f"has answered {code.name}: {message}")
        with contextlib.suppress(KeyError, ValueError, DecodeError):
            details = base64.b64decode(self._headers[b"grpc-status-details-bin"] + b"==")
            return Failure(code, message, failure.endpoint).detailed(replication.Failure.FromString(details))
        return failure

    def _failure(self, code: Code, what: str) -> Failure:
        return Failure(code, f"{self._connection.endpoint} {what}", self._connection.endpoint)

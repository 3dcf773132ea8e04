"""What the client knows of one address."""

import asyncio
import math
from collections.abc import Callable

from dotkv._transport.channel import Channel
from dotkv._transport.endpoint import Endpoint
from dotkv._transport.failure import CLOSED, Code, Failure, silence

_REST_SECONDS = 3.0
_UNWELL = {Code.UNAVAILABLE, Code.DEADLINE_EXCEEDED, Code.ABORTED}


class Node:
    """A node is *down* from a failure until it is connected again, and *rests* for a while if it stays connected."""

    def __init__(self, endpoint: Endpoint, dial: Callable[[Endpoint], asyncio.Task[Channel | Failure]]) -> None:
        self.endpoint = endpoint
        self.failed_at = -math.inf
        self._dial = dial
        self._dialling: asyncio.Task[Channel | Failure] | None = None
        self._channel: Channel | None = None
        self._has_failed = False

    @property
    def channel(self) -> Channel | None:
        return None if self._channel is None or self._channel.connection.is_retired else self._channel

    @property
    def is_down(self) -> bool:
        return self._has_failed and self.channel is None

    def rests(self, now: float) -> bool:
        return now < self.failed_at + _REST_SECONDS

    def answered(self) -> None:
        self._has_failed = False

    def failed(self, failure: Failure, now: float) -> None:
        if failure.code in _UNWELL or self.channel is None:
            self._has_failed = True
            self.failed_at = now

    def connect_soon(self) -> asyncio.Task[Channel | Failure]:
        if self._dialling is None:
            self._dialling = self._dial(self.endpoint)
            self._dialling.add_done_callback(self._dialled)
        return self._dialling

    async def connect(self, seconds: float) -> Channel | Failure:
        """All callers wait for one attempt to connect, which goes on when their time is over."""
        dialling = self.connect_soon()
        await asyncio.wait([dialling], timeout=seconds)
        if not dialling.done():
            return silence(str(self.endpoint)).unsent()
        return CLOSED if dialling.cancelled() else dialling.result()

    def retire(self) -> None:
        if self._channel is not None:
            self._channel.connection.retire()

    def _dialled(self, dialling: asyncio.Task[Channel | Failure]) -> None:
        self._dialling = None
        if not dialling.cancelled() and isinstance(result := dialling.result(), Channel):
            self._channel = result
            self._has_failed = False
            self.failed_at = -math.inf

"""A watch that outlives its streams."""

import asyncio
import time

from dotkv._errors import NotAppliedError, RefusedError
from dotkv._proto import feed as pb
from dotkv._transport.attempts import Verdict, verdict
from dotkv._transport.caller import Caller, Following
from dotkv._transport.cluster import log
from dotkv._transport.failure import Code, Failure, silence
from dotkv._transport.rpc import FEEDS, Rpc

_WATCH = Rpc(FEEDS, "Watch", pb.WatchResponse)
_HEARTBEAT_SECONDS = 5
_SILENCE_SECONDS = 3 * _HEARTBEAT_SECONDS
_UNAVAILABLE_SECONDS = 10
_PAUSE_SECONDS = 0.2


class Resuming:
    """Continues behind the last token through any node, after outages of any length.

    Until it has begun it fails like any call, so that a wrong endpoint is reported. So does one that has an end.
    """

    def __init__(self, caller: Caller, request: pb.WatchRequest) -> None:
        self._caller = caller
        self._request = request
        self._following: Following[pb.WatchResponse] | None = None
        self._whole_at = 0.0
        self._stuck_at: float | None = None
        self._has_begun = False
        self._is_over = False

    async def next(self) -> pb.WatchResponse | None:
        """None when the watch is over."""
        while not self._is_over:
            answer = await (self._open() if self._following is None else self._receive(self._following))
            if answer is not None and not self._is_over:
                self._take(answer)
                return answer
        self.close()
        return None

    def close(self) -> None:
        self._is_over = True
        self._leave()

    async def _open(self) -> pb.WatchResponse | None:
        try:
            self._following, answer = await self._caller.follow(_WATCH, self._request, _HEARTBEAT_SECONDS)
        except NotAppliedError as error:
            outlasts = self._has_begun and not self._request.until_caught_up
            if not self._is_over and (isinstance(error, RefusedError) or not outlasts):
                raise
            log.warning("a watch waits for a node: %r", error)
            await asyncio.sleep(_PAUSE_SECONDS)
            return None
        self._whole_at = time.monotonic()
        return answer

    async def _receive(self, following: Following[pb.WatchResponse]) -> pb.WatchResponse | None:
        answer = await following.receive(_SILENCE_SECONDS)
        if not isinstance(answer, Failure):
            return answer
        # The credentials may have been renewed meanwhile. If not, opening the watch again is refused.
        if verdict(answer, is_write=False) is Verdict.REFUSED and answer.code is not Code.UNAUTHENTICATED:
            raise RefusedError(answer.message, answer.reason or answer.code.name, answer.endpoint)
        if not self._is_over:
            log.info("a watch has broken, and resumes: %r", answer.message)
            self._leave(answer)
            await asyncio.sleep(_PAUSE_SECONDS)
        return None

    def _take(self, answer: pb.WatchResponse) -> None:
        # A member gets no token until it has joined its group, and resumes at the committed positions.
        is_member = self._request.HasField("group")
        self._has_begun |= not is_member or bool(answer.token)
        if answer.token and not is_member:
            self._request.token = answer.token
        if self._request.until_caught_up:
            self._end_if_stuck(answer)
        if self._request.until_caught_up and answer.caught_up:
            self.close()
        elif not answer.partitions_unavailable:
            self._whole_at = time.monotonic()
        elif self._following and time.monotonic() - self._whole_at > _UNAVAILABLE_SECONDS:
            # The node may be the one that is cut off.
            self._leave(silence(str(self._following.node.endpoint)))

    def _end_if_stuck(self, answer: pb.WatchResponse) -> None:
        is_stalled = answer.partitions_stalled == answer.partitions_behind > 0
        if answer.changes or not (is_stalled or answer.partitions_unavailable):
            self._stuck_at = None
        elif self._stuck_at is None:
            self._stuck_at = time.monotonic()
        elif time.monotonic() - self._stuck_at >= self._caller.timeout:
            self.close()
            reason = "STALLED" if is_stalled else "TOO_FEW_REPLICAS"
            raise NotAppliedError("the watch has not caught up: some partitions wait for a node that is down", reason)

    def _leave(self, failure: Failure | None = None) -> None:
        following, self._following = self._following, None
        if following is not None:
            following.leave(failure)

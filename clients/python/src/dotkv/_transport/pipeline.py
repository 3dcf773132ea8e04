"""Many operations on one stream. See docs/reference/api.md#pipelines."""

import asyncio
from typing import Any

from google.protobuf.message import DecodeError, Message

from dotkv._transport.failure import Code, Failure, silence
from dotkv._transport.stream import Stream

_GRACE_SECONDS = 1.0
# An open stream counts against the quota of its user.
_IDLE_SECONDS = 10.0


class Pipeline:
    """A node ends each operation at its timeout. If it does not, the stream is cancelled, so that nothing piles up."""

    def __init__(self, stream: Stream, endpoint: str, types: tuple[Any, Any]) -> None:
        self._stream = stream
        self._endpoint = endpoint
        self._request_type, self._response_type = types
        self._loop = asyncio.get_running_loop()
        self._last_id = 0
        self._waiting: dict[int, tuple[asyncio.Future[Any], asyncio.TimerHandle]] = {}
        self._idle: asyncio.TimerHandle | None = None
        stream.on_change = self._take

    @property
    def is_open(self) -> bool:
        return not self._stream.is_finished

    def send(self, operation: str, request: Message, seconds: float) -> asyncio.Future[Any]:
        """The future has the response or a failure."""
        answer = self._loop.create_future()
        if self._stream.end is not None:
            answer.set_result(self._stream.end.unsent())
            return answer
        if self._idle is not None:
            self._idle.cancel()
            self._idle = None
        self._last_id += 1
        # The node gives up earlier, so that its failure with the outcome still arrives.
        millis = max(1, int(1000 * (seconds - min(0.1, seconds / 4))))
        message = self._request_type(id=self._last_id, timeout_millis=millis, **{operation: request})
        self._waiting[self._last_id] = answer, self._loop.call_later(seconds, self._expire, self._last_id)
        self._stream.is_awaited = True
        self._stream.send(message.SerializeToString())
        return answer

    def _expire(self, number: int) -> None:
        answer, _ = self._waiting[number]
        failure = silence(self._endpoint)
        self._waiting[number] = answer, self._loop.call_later(_GRACE_SECONDS, self._stream.cancel, failure)
        if not answer.done():
            answer.set_result(failure)

    def _take(self) -> None:
        while isinstance(taken := self._stream.take(), bytes):
            try:
                self._deliver(self._response_type.FromString(taken))
            except DecodeError:
                self._stream.cancel(self._malformed())
        if taken is not None:
            for number in list(self._waiting):
                self._resolve(number, taken)
        self._stream.is_awaited = bool(self._waiting)
        if not self._waiting and self.is_open and self._idle is None:
            self._idle = self._loop.call_later(_IDLE_SECONDS, self._stream.finish)

    def _deliver(self, response: Any) -> None:
        kind = response.WhichOneof("result")
        result = self._malformed() if kind is None else getattr(response, kind)
        if kind == "failure":
            status = response.failure
            result = Failure(Code(status.code), status.message, self._endpoint).detailed(status)
        if response.id in self._waiting:
            self._resolve(response.id, result)

    def _resolve(self, number: int, result: object) -> None:
        answer, timer = self._waiting.pop(number)
        timer.cancel()
        if not answer.done():
            answer.set_result(result)

    def _malformed(self) -> Failure:
        return Failure(Code.INTERNAL, f"{self._endpoint} has sent a malformed answer", self._endpoint)

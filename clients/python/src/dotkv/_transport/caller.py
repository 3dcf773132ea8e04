"""Makes a call: finds a node, retries, fails over and keeps the deadline. Features never do that themselves."""

import asyncio
import os
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, replace
from typing import Any, cast

from google.protobuf.message import Message

from dotkv._errors import NotAppliedError, RefusedError, UnknownOutcomeError
from dotkv._options import Consistency
from dotkv._stopwatch import Stopwatch
from dotkv._transport.attempts import Attempts
from dotkv._transport.channel import Channel
from dotkv._transport.cluster import Cluster, Settings, log
from dotkv._transport.failure import CLOSED, Code, Failure
from dotkv._transport.node import Node
from dotkv._transport.rpc import Rpc
from dotkv._transport.stream import Stream

# While another node could take the call, a new connection is awaited only so long.
_BRIEFLY_SECONDS = 0.3


class Link:
    """What the views of a client share. It begins anew in a forked child, and after its event loop has ended."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._by_process: dict[int, Cluster] = {}
        self._is_closed = False

    def cluster(self) -> Cluster:
        if self._is_closed:
            raise RefusedError(CLOSED.message, CLOSED.reason)
        cluster = self._by_process.get(os.getpid())
        if cluster is None or cluster.loop.is_closed():
            cluster = self._by_process[os.getpid()] = Cluster(self._settings)
        if cluster.loop is not asyncio.get_running_loop():
            raise RuntimeError("this client is in use on another event loop; make one for each loop")
        return cluster

    async def close(self) -> None:
        if not self._is_closed:
            cluster = self.cluster()
            self._is_closed = True
            await cluster.close()


@dataclass(frozen=True)
class Following[R: Message]:
    """A stream of answers from one node."""

    rpc: Rpc[R]
    cluster: Cluster
    node: Node
    channel: Channel
    stream: Stream

    async def receive(self, seconds: float) -> R | Failure:
        return await self.channel.receive(self.stream, self.rpc, seconds)

    def leave(self, failure: Failure | None = None) -> None:
        """After a failure, other nodes are preferred."""
        self.stream.cancel()
        if failure is not None:
            self.node.failed(failure, self.cluster.loop.time())


@dataclass(frozen=True)
class Caller:
    """One view of a client."""

    link: Link
    timeout: float
    consistency: Consistency = Consistency.DEFAULT
    sloppy: bool | None = None

    async def call[R: Message](self, rpc: Rpc[R], request: Message, key: bytes | None = None) -> R:
        """`key` chooses the node."""
        cluster = self.link.cluster()
        attempts = Attempts(rpc, self.timeout, cluster.loop.time())
        request_id = getattr(request, "request_id", "")
        is_retry = getattr(request, "retry", False)
        places = cluster.in_flight.places_for(request.ByteSize())
        if not await cluster.in_flight.take(places, attempts.deadline):
            message = "the call was not sent: the client had max_in_flight calls under way for all of its timeout"
            kind = UnknownOutcomeError if is_retry else NotAppliedError
            raise kind(message, "CLIENT_OVERLOADED", request_id=request_id)

        def attempt(_: Node, channel: Channel, seconds: float) -> Awaitable[R | Failure]:
            if attempts.was_unknown and hasattr(request, "retry"):
                cast("Any", request).retry = True
            return channel.call(rpc, request, seconds)

        try:
            answer = await _retry(cluster, attempts, key, attempt)
        finally:
            cluster.in_flight.give(places)
        if answer is None:
            raise attempts.error(request_id, is_retry)
        if (attempts.was_unknown or is_retry) and rpc.is_inconclusive and rpc.is_inconclusive(answer):
            message = "the condition does not hold, perhaps because an earlier attempt of this write was applied"
            raise UnknownOutcomeError(message, "CONDITION_FAILED", request_id=request_id)
        return answer

    async def call_at_once[R: Message](self, rpc: Rpc[R], request: Message, wait: float = 0) -> R:
        """For locks, which neither wait behind other calls nor hold them up. A node may hold the call for `wait`."""
        return await self._read(rpc, wait, lambda _, channel, seconds: channel.call(rpc, request, seconds))

    async def follow[R: Message](self, rpc: Rpc[R], request: Message, wait: float) -> tuple[Following[R], R]:
        """A stream with its first answer, which may take `wait`."""
        cluster = self.link.cluster()

        async def attempt(node: Node, channel: Channel, seconds: float) -> tuple[Following[R], R] | Failure:
            following = Following(rpc, cluster, node, channel, channel.start(rpc, request))
            try:
                first = await following.receive(seconds)
            except asyncio.CancelledError:
                following.leave()
                raise
            return first if isinstance(first, Failure) else (following, first)

        return await self._read(rpc, wait, attempt)

    async def _read[T](
        self, rpc: Rpc[Any], wait: float, attempt: Callable[[Node, Channel, float], Awaitable[T | Failure]]
    ) -> T:
        cluster = self.link.cluster()
        attempts = Attempts(rpc, self.timeout, cluster.loop.time(), wait)
        answer = await _retry(cluster, attempts, None, attempt)
        if answer is None:
            raise attempts.error("")
        return answer


async def _retry[T](
    cluster: Cluster,
    attempts: Attempts,
    key: bytes | None,
    attempt: Callable[[Node, Channel, float], Awaitable[T | Failure]],
) -> T | None:
    """None if `attempts` has given up."""
    tried: set[Node] = set()
    began = Stopwatch()
    while not cluster.is_closed and (seconds := attempts.seconds(cluster.loop.time())) > 0:
        if attempts.may_be_forgotten(began.seconds()):
            return None
        node = cluster.choose(key, tried)
        if node is None:
            tried.clear()
            continue
        result = await _attempt(cluster, node, seconds, attempt)
        if result is None:
            continue
        if not isinstance(result, Failure):
            node.answered()
            return result
        log.debug("an attempt has failed: %r", result.message)
        now = cluster.loop.time()
        node.failed(result, now)
        tried.add(node)
        pause = attempts.failed(result, now, ends_round=cluster.choose(key, tried) is None)
        if pause is None:
            return None
        await asyncio.sleep(pause)
    if cluster.is_closed:
        attempts.failed(CLOSED, cluster.loop.time(), ends_round=True)
    return None


async def _attempt[T](
    cluster: Cluster, node: Node, seconds: float, attempt: Callable[[Node, Channel, float], Awaitable[T | Failure]]
) -> T | Failure | None:
    """None if it has only connected. The client may know a better node after that."""
    channel = node.channel
    if channel is not None and channel.identity is not cluster.identity():
        node.retire()
        channel = None
    if channel is None:
        connected = await node.connect(min(seconds, _BRIEFLY_SECONDS) if cluster.is_connected() else seconds)
        return connected if isinstance(connected, Failure) else None
    result = await attempt(node, channel, seconds)
    is_denied = isinstance(result, Failure) and result.code is Code.UNAUTHENTICATED
    if isinstance(result, Failure) and is_denied and channel.identity is not cluster.identity(is_urgent=True):
        return replace(result, code=Code.UNAVAILABLE, is_sent=False)
    return result

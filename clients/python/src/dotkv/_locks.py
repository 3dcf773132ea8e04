"""Locks and elections. See docs/guide/strict.md#leases-locks-and-elections."""

import asyncio
import math
import time
from dataclasses import dataclass
from datetime import timedelta
from typing import Self

from dotkv._errors import DotKvError, LockHeldError, LockLostError, RefusedError
from dotkv._lease import ENDED, Lease
from dotkv._proto import strict as pb
from dotkv._times import Seconds, seconds, to_duration
from dotkv._transport.caller import Caller
from dotkv._transport.cluster import log
from dotkv._transport.rpc import LOCKS, Rpc

_LOCK = Rpc(LOCKS, "Lock", pb.LockResponse)
_GET_HOLDERS = Rpc(LOCKS, "GetHolders", pb.GetHoldersResponse)
_LONGEST_CALL_SECONDS = 10


@dataclass(frozen=True)
class Holder:
    lease: str
    value: str
    token: int


class AsyncLock:
    """One claim of a lock, for one task. `async with` acquires and releases it, and its lease is kept meanwhile.

    Entering raises `LockHeldError` if the wait is over. Leaving raises `LockLostError` if the lock was lost.
    """

    def __init__(self, caller: Caller, claim: pb.LockRequest, ttl: float, wait: float) -> None:
        self._caller = caller
        self._claim = claim
        self._ttl = ttl
        self._wait = wait
        self._lease: Lease | None = None
        self._token = 0

    @property
    def token(self) -> int:
        """The fencing token, above those of all earlier holders. Send it with each access to the resource."""
        if not self._token:
            raise RuntimeError(f"the lock {self._claim.name!r} is not acquired")
        return self._token

    @property
    def is_held(self) -> bool:
        """False as soon as the lease may have ended."""
        lease = self._lease
        return bool(self._token and lease and lease.left())

    def check(self) -> None:
        """Raises `LockLostError` unless the lock is held."""
        if not self.is_held:
            raise LockLostError(f"the lease of the lock {self._claim.name!r} may have ended", ENDED)

    async def wait_lost(self, timeout: Seconds | None = None) -> bool:
        """Returns True when the lock is no longer held, or False after the timeout."""
        if self._lease is None or not self._token:
            return True
        return await self._lease.wait_lost(None if timeout is None else seconds(timeout, "timeout"))

    async def acquire(self) -> bool:
        """False if others have held the lock for all of the wait.

        It waits through outages, and replaces a lease that ends meanwhile. Only its first call must succeed.
        """
        if self._lease is not None:
            raise RuntimeError(f"this claim of the lock {self._claim.name!r} is in use; make one for each holder")
        deadline = time.monotonic() + self._wait
        self._lease = await Lease.grant(self._caller, self._ttl)
        try:
            while not await self._try(self._lease, deadline):
                await asyncio.sleep(0.05)
        finally:
            if not self._token:
                await self.release()
        return bool(self._token)

    async def release(self) -> None:
        """Never fails: if no node can be told, the lock is free when its lease expires."""
        lease, self._lease, self._token = self._lease, None, 0
        if lease is not None:
            await lease.end(self._claim.name)

    async def __aenter__(self) -> Self:
        if not await self.acquire():
            raise LockHeldError(f"others hold the lock {self._claim.name!r}", "LOCK_HELD")
        return self

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        try:
            if kind is None and self._token:
                self.check()
        finally:
            await self.release()

    async def _try(self, lease: Lease, deadline: float) -> bool:
        """Whether the matter is decided."""
        try:
            if not lease.left():
                await lease.end(self._claim.name)
                lease = self._lease = await Lease.grant(self._caller, self._ttl)
            wait = max(0, min(deadline - time.monotonic(), _LONGEST_CALL_SECONDS))
            request = pb.LockRequest(lease=lease.id, wait=to_duration(wait, "wait") if wait > 0.001 else None)
            request.MergeFrom(self._claim)
            answer = await self._caller.call_at_once(_LOCK, request, wait)
        except DotKvError as error:
            if error.reason == ENDED:
                lease.abandon()
            if time.monotonic() >= deadline or (isinstance(error, RefusedError) and error.reason != ENDED):
                raise
            log.warning("still waiting for the lock %r: %r", self._claim.name, error)
            return False
        if answer.acquired and lease.left():
            self._token = answer.token
            return True
        if answer.acquired and time.monotonic() >= deadline:
            self.check()
        return time.monotonic() >= deadline


class AsyncLocks:
    """Locks that are held by leases. An election is a lock whose holders are the leaders."""

    def __init__(self, caller: Caller) -> None:
        self._caller = caller

    def lock(
        self, name: str, *, wait: Seconds | None = None, ttl: Seconds = 10, holders: int = 1, value: str = ""
    ) -> AsyncLock:
        """A claim that is not yet acquired.

        It waits for ever, or for `wait`, which may be 0. If this process dies, the lock is free after `ttl`. So many
        `holders` can have it at once, and `value` is what others see of this one.
        """
        if seconds(ttl, "ttl") < 1 or holders < 1:
            raise ValueError("ttl must be at least a second, and holders at least 1")
        patience = math.inf if wait is None else 0 if wait in (0, timedelta()) else seconds(wait, "wait")
        claim = pb.LockRequest(name=name, holders=holders, value=value)
        return AsyncLock(self._caller, claim, seconds(ttl, "ttl"), patience)

    async def holders(self, name: str) -> tuple[Holder, ...]:
        """The oldest first."""
        answer = await self._caller.call(_GET_HOLDERS, pb.GetHoldersRequest(name=name))
        return tuple(Holder(holder.lease, holder.value, holder.token) for holder in answer.holders)

"""Linearizable keys and sequences. See docs/guide/strict.md."""

import asyncio
import inspect
import random
import re
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any, Unpack

from dotkv._codecs import Codec
from dotkv._errors import NotAppliedError
from dotkv._options import new_id
from dotkv._pages import by_token
from dotkv._proto import strict as pb
from dotkv._strict_batch import (
    Batch,
    BatchResult,
    Conditions,
    IncrementOptions,
    StrictEntry,
    StrictResult,
    Verdict,
    entries_of,
    entry_of,
    operations_of,
)
from dotkv._times import Seconds
from dotkv._transport.caller import Caller
from dotkv._transport.rpc import STRICT, Rpc

_GET = Rpc(STRICT, "Get", pb.GetResponse)
_BATCH = Rpc(STRICT, "Batch", pb.BatchResponse, is_write=True)
_SCAN = Rpc(STRICT, "Scan", pb.ScanResponse)
_NEXT = Rpc(STRICT, "Next", pb.NextResponse)
_WRITES: dict[str, Rpc[Any]] = {
    "put": Rpc(STRICT, "Put", pb.PutResponse, is_write=True),
    "delete": Rpc(STRICT, "Delete", pb.DeleteResponse, is_write=True),
    "increment": Rpc(STRICT, "Increment", pb.IncrementResponse, is_write=True),
    "expire": Rpc(STRICT, "Expire", pb.ExpireResponse, is_write=True),
}
_TAG = re.compile(r"\{[^}]*\}")


class AsyncStrict[V = str]:
    """Keys of their own, whose names are text. A condition that does not hold is a result, not an error."""

    def __init__(self, caller: Caller, values: Codec[V]) -> None:
        self._caller = caller
        self._values = values

    async def get(self, key: str) -> StrictEntry[V] | None:
        return entry_of((await self._caller.call(_GET, pb.GetRequest(key=key), _row(key))).entry, self._values)

    async def put(
        self, key: str, value: V, *, ttl: Seconds | None = None, request_id: str = "", **only: Unpack[Conditions[V]]
    ) -> StrictResult[V]:
        """With a condition this is a compare-and-set."""
        return await self._write(self.batch().put(key, value, ttl=ttl, **only), request_id)

    async def delete(self, key: str, *, request_id: str = "", **only: Unpack[Conditions[V]]) -> StrictResult[V]:
        return await self._write(self.batch().delete(key, **only), request_id)

    async def increment(
        self, key: str, amount: int = 1, *, request_id: str = "", **options: Unpack[IncrementOptions[V]]
    ) -> StrictResult[V]:
        """Adds to a decimal number, within `min` and `max`. A key without a value counts as 0."""
        return await self._write(self.batch().increment(key, amount, **options), request_id)

    async def expire(self, key: str, ttl: Seconds, *, request_id: str = "") -> StrictResult[V]:
        """It is not applied if the key has no value."""
        return await self._write(self.batch().expire(key, ttl), request_id)

    async def persist(self, key: str, *, request_id: str = "") -> StrictResult[V]:
        """Removes the expiry."""
        return await self._write(self.batch().expire(key, None), request_id)

    def batch(self) -> Batch[V]:
        """An empty batch, to fill and to pass to `apply`."""
        return Batch(self._values)

    async def apply(self, batch: Batch[V], *, request_id: str = "") -> BatchResult[V]:
        """Applies all operations or none."""
        request = pb.BatchRequest(operations=operations_of(batch), request_id=request_id or new_id())
        row = _row(request.operations[0].ListFields()[0][1].key) if request.operations else None
        answer = await self._caller.call(_BATCH, request, row)
        current = {entry.key: entry for entry in entries_of(answer.current, self._values)}
        return BatchResult(Verdict(answer.result), answer.version, tuple(answer.numbers), current)

    async def update(self, key: str, function: Callable[[V | None], V | Awaitable[V]], ttl: Seconds | None = None) -> V:
        """Replaces the value by what `function` makes of it, atomically, and returns that.

        `function` is called again if another has written meanwhile, until the timeout. The key keeps its expiry.

        After an unknown outcome, the new value can still be written until the key has another version, so a read alone
        does not tell whether to update again. First put the value that was read, with its time to live, and with
        its version as `if_version`.
        """
        deadline = time.monotonic() + self._caller.timeout
        pause = 0.002
        while time.monotonic() < deadline:
            entry = await self.get(key)
            made = function(entry.value if entry else None)
            value: V = await made if inspect.isawaitable(made) else made
            kept = entry.ttl if entry and ttl is None else ttl
            if await self.put(key, value, ttl=kept, if_version=entry.version if entry else 0):
                return value
            await asyncio.sleep(random.uniform(0, pause))
            pause = min(2 * pause, 0.2)
        raise NotAppliedError(f"others have changed {key!r} each time before the update", "CONTENDED")

    async def next(self, name: str, *, cache: int = 0, after: int = 0) -> int:
        """A number of a sequence that no other call returns. See docs/guide/strict.md#sequences."""
        return (await self.next_range(name, 1, cache=cache, after=after))[0]

    async def next_range(self, name: str, count: int, *, cache: int = 0, after: int = 0) -> range:
        """So many consecutive numbers."""
        if count < 1:
            raise ValueError(f"count must be at least 1, not {count}")
        answer = await self._caller.call(_NEXT, pb.NextRequest(name=name, count=count, cache=cache, after=after))
        return range(answer.first, answer.last + 1)

    def scan(self, prefix: str = "", *, page_size: int = 0) -> AsyncIterator[StrictEntry[V]]:
        """The keys in the order of their groups. They are fetched page by page, and are no snapshot."""

        async def page(token: str) -> tuple[list[StrictEntry[V]], str]:
            answer = await self._caller.call(
                _SCAN, pb.ScanRequest(prefix=prefix, page_size=page_size, page_token=token)
            )
            return entries_of(answer.entries, self._values), answer.next_page_token

        return by_token(page)

    async def _write(self, batch: Batch[V], request_id: str) -> StrictResult[V]:
        """Sends the one operation as a call of its own, since a batch also needs the role to read."""
        [(kind, request)] = operations_of(batch)[0].ListFields()
        request.request_id = request_id or new_id()
        answer = await self._caller.call(_WRITES[kind.name], request, _row(request.key))
        number = answer.number if kind.name == "increment" and answer.HasField("number") else None
        return StrictResult(Verdict(answer.result), answer.version, number, entry_of(answer.current, self._values))


def _row(key: str) -> bytes:
    """The reserved key under which nodes store the group of a key. It serves only to choose a node."""
    tag = _TAG.search(key)
    return b"\xff\0dkv\0sk" + (tag[0] if tag and tag[0] != "{}" else key).encode()

"""The calls on the collection under one key, in messages."""

from collections.abc import AsyncIterator, Callable, Iterable
from dataclasses import dataclass, replace
from typing import Any

from dotkv._options import read_level, write_level
from dotkv._pages import by_token
from dotkv._proto import collection as pb
from dotkv._transport.caller import Caller
from dotkv._transport.rpc import COLLECTIONS, MAX_ANSWER_BYTES, Rpc

_ADD = Rpc(COLLECTIONS, "Add", pb.AddResponse, is_write=True)
_REMOVE = Rpc(COLLECTIONS, "Remove", pb.RemoveResponse, is_write=True)
_INCREMENT = Rpc(COLLECTIONS, "Increment", pb.IncrementResponse, is_write=True)
# Not repeated after an unknown outcome: a replica that has missed the first attempt would pop again.
_POP = Rpc(replace(COLLECTIONS, id_seconds=0), "Pop", pb.PopResponse, is_write=True)
_EXPIRE = Rpc(COLLECTIONS, "Expire", pb.ExpireResponse, is_write=True)
_DELETE = Rpc(COLLECTIONS, "Delete", pb.DeleteResponse, is_write=True)
_GET = Rpc(COLLECTIONS, "Get", pb.GetResponse)
_RANK = Rpc(COLLECTIONS, "Rank", pb.RankResponse)
_SCAN = Rpc(COLLECTIONS, "Scan", pb.ScanResponse)
_DESCRIBE = Rpc(COLLECTIONS, "Describe", pb.DescribeResponse)


@dataclass(frozen=True)
class Elements:
    """Each write takes its `id_fields`."""

    caller: Caller
    key: bytes
    kind: str = "KIND_UNSPECIFIED"

    async def add(self, elements: Iterable[pb.Element], ids: dict[str, Any], front: bool = False) -> pb.AddResponse:
        request = pb.AddRequest(kind=self.kind, elements=elements, front=front, **self._write(ids))
        return await self.caller.call(_ADD, request, self.key)

    async def remove(self, members: Iterable[bytes], ids: dict[str, Any]) -> int:
        request = pb.RemoveRequest(kind=self.kind, raw_members=members, **self._write(ids))
        return (await self.caller.call(_REMOVE, request, self.key)).removed

    async def increment(self, member: bytes, ids: dict[str, Any], **amount: Any) -> pb.IncrementResponse:
        request = pb.IncrementRequest(raw_member=member, **amount, **self._write(ids))
        return await self.caller.call(_INCREMENT, request, self.key)

    async def pop(self, count: int, back: bool, ids: dict[str, Any]) -> list[pb.Element]:
        if count < 1:
            raise ValueError(f"count must be at least 1, not {count}")
        request = pb.PopRequest(kind=self.kind, count=count, back=back, form="RAW", **self._write(ids))
        return list((await self.caller.call(_POP, request, self.key)).elements)

    async def expire(self, ids: dict[str, Any], **time: Any) -> bool:
        return (await self.caller.call(_EXPIRE, pb.ExpireRequest(**time, **self._write(ids)), self.key)).changed

    async def delete(self, ids: dict[str, Any]) -> bool:
        return (await self.caller.call(_DELETE, pb.DeleteRequest(**self._write(ids)), self.key)).deleted

    async def get(self, members: Iterable[bytes]) -> list[pb.Element]:
        request = pb.GetRequest(
            kind=self.kind, raw_members=members, form="RAW", max_answer_bytes=MAX_ANSWER_BYTES, **self._read()
        )
        return list((await self.caller.call(_GET, request, self.key)).elements)

    async def rank(self, member: bytes, reverse: bool) -> int | None:
        request = pb.RankRequest(raw_member=member, reverse=reverse, **self._read())
        answer = await self.caller.call(_RANK, request, self.key)
        return answer.rank if answer.HasField("rank") else None

    async def describe(self) -> pb.DescribeResponse:
        return await self.caller.call(_DESCRIBE, pb.DescribeRequest(kind=self.kind, **self._read()), self.key)

    def scan[E](self, decode: Callable[[pb.Element], E], limit: int | None, **fields: Any) -> AsyncIterator[E]:
        if limit is not None and limit < 1:
            raise ValueError(f"limit must be at least 1, not {limit}")
        request = pb.ScanRequest(kind=self.kind, form="RAW", limit=limit, **fields, **self._read())

        async def fetch(token: str) -> tuple[list[E], str]:
            request.page_token = token
            page = await self.caller.call(_SCAN, request, self.key)
            return list(map(decode, page.elements)), page.next_page_token

        return by_token(fetch)

    def _read(self) -> dict[str, Any]:
        return {"raw_key": self.key, "consistency": read_level(self.caller.consistency)}

    def _write(self, ids: dict[str, Any]) -> dict[str, Any]:
        level = write_level(self.caller.consistency)
        return {"raw_key": self.key, "consistency": level, **ids}

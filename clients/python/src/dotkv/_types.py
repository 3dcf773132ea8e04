"""Counters, sets, flags, registers and maps. See docs/guide/types.md."""

import enum
from dataclasses import dataclass
from typing import Unpack

from dotkv._change import Change, request_of
from dotkv._codecs import Codec
from dotkv._content import Content, content_of, elements_of
from dotkv._options import WriteOptions, read_level, write_fields, write_level
from dotkv._proto import replication as pb
from dotkv._transport.caller import Caller
from dotkv._transport.rpc import MAX_ANSWER_BYTES, REPLICATION, Rpc

_UPDATE = Rpc(REPLICATION, "Update", pb.UpdateResponse, is_write=True)
_READ = Rpc(REPLICATION, "Read", pb.ReadResponse)
_COMBINE = Rpc(REPLICATION, "CombineSets", pb.CombineSetsResponse)


class SetOperation(enum.Enum):
    UNION = 1
    INTERSECTION = 2
    DIFFERENCE = 3
    """The elements of the first set that are in no other."""


@dataclass(frozen=True)
class UpdateResult:
    """An acknowledged update."""

    acknowledged_by: tuple[str, ...]
    fallbacks: tuple[str, ...]
    """The nodes that keep a sloppy write for replicas that could not be reached."""
    request_id: str


class AsyncTypes[K = str, V = str]:
    """Data types whose concurrent changes merge. Elements and registers have the codec of values."""

    def __init__(self, caller: Caller, keys: Codec[K], values: Codec[V]) -> None:
        self._caller = caller
        self._keys = keys
        self._values = values

    async def add(self, key: K, amount: int = 1, **options: Unpack[WriteOptions]) -> UpdateResult:
        """Adds to the counter of the key."""
        return await self._update(key, pb.UpdateRequest(counter={"add": amount}), options)

    async def counter(self, key: K) -> int:
        return (await self._read(key)).counter.value

    async def add_element(self, key: K, element: V, **options: Unpack[WriteOptions]) -> UpdateResult:
        """Adds to the add-wins set of the key."""
        return await self._update(key, pb.UpdateRequest(set={"raw_add": [self._values.encode(element)]}), options)

    async def remove_element(self, key: K, element: V, *, request_id: str = "", retry: bool = False) -> UpdateResult:
        request = pb.UpdateRequest(set={"raw_remove": [self._values.encode(element)]})
        return await self._update(key, request, {"request_id": request_id, "retry": retry})

    async def elements(self, key: K) -> tuple[V, ...]:
        """Of the add-wins set, in the order of their bytes."""
        return elements_of((await self._read(key)).set, self._values)

    def change(self) -> Change[V]:
        """An empty change, to fill and to pass to `update`."""
        return Change(pb.FieldChange(), self._values)

    async def update(self, key: K, change: Change[V], **options: Unpack[WriteOptions]) -> UpdateResult:
        """Applies all of the change or nothing."""
        return await self._update(key, request_of(change), options)

    async def read(self, key: K) -> Content[V]:
        """Everything under the key."""
        return content_of(await self._read(key), self._values)

    async def combine(self, operation: SetOperation, *keys: K, remove_wins: bool = False) -> tuple[V, ...]:
        """Of the add-wins sets of up to 100 keys, or of their remove-wins sets. They are no snapshot."""
        request = pb.CombineSetsRequest(
            operation=operation.name,
            sets=[pb.SetOperand(raw_key=self._keys.encode(key), remove_wins=remove_wins) for key in keys],
            consistency=read_level(self._caller.consistency),
            max_answer_bytes=MAX_ANSWER_BYTES,
        )
        return elements_of((await self._caller.call(_COMBINE, request)).set, self._values)

    async def _update(self, key: K, change: pb.UpdateRequest, options: WriteOptions) -> UpdateResult:
        raw = self._keys.encode(key)
        request = pb.UpdateRequest(
            raw_key=raw,
            consistency=write_level(self._caller.consistency),
            sloppy=self._caller.sloppy,
            **write_fields(**options),
        )
        request.MergeFrom(change)
        answer = await self._caller.call(_UPDATE, request, raw)
        return UpdateResult(tuple(answer.acknowledged_by), tuple(answer.fallbacks), answer.request_id)

    async def _read(self, key: K) -> pb.Content:
        raw = self._keys.encode(key)
        request = pb.ReadRequest(
            raw_key=raw, consistency=read_level(self._caller.consistency), max_answer_bytes=MAX_ANSWER_BYTES
        )
        return (await self._caller.call(_READ, request, raw)).content

"""Sets, hashes, sorted sets and lists of any size. See docs/guide/collections.md."""

import enum
from collections.abc import AsyncIterator, Mapping
from dataclasses import dataclass
from datetime import datetime

from dotkv._codecs import DEFAULT, Codec
from dotkv._elements import Elements
from dotkv._options import id_fields
from dotkv._proto import collection as pb
from dotkv._times import Seconds, of_timestamp, to_duration, to_timestamp
from dotkv._transport.caller import Caller


class CollectionKind(enum.Enum):
    SET = 1
    HASH = 2
    SORTED_SET = 3
    LIST = 4
    STRING = 5
    """No collection, but a plain value or a counter."""
    STREAM = 6


@dataclass(frozen=True)
class CollectionInfo:
    kind: CollectionKind
    size: int
    """The number of elements; of a string, the number of bytes."""
    expires_at: datetime | None


class _Handle[V = str]:
    def __init__(self, elements: Elements, values: Codec[V]) -> None:
        self._elements = elements
        self._values = values

    async def size(self) -> int:
        """It costs the same for any size."""
        return (await self._elements.describe()).size


class AsyncStoredSet[V = str](_Handle[V]):
    """Distinct members. An addition wins over a concurrent removal."""

    async def add(self, *members: V, request_id: str = "", retry: bool = False) -> int:
        """Returns how many are new."""
        elements = [pb.Element(raw_member=self._values.encode(member)) for member in members]
        return (await self._elements.add(elements, id_fields(request_id, retry))).added

    async def remove(self, *members: V, request_id: str = "", retry: bool = False) -> int:
        """Returns how many were there."""
        return await self._elements.remove(list(map(self._values.encode, members)), id_fields(request_id, retry))

    async def contains(self, member: V) -> bool:
        return bool(await self._elements.get([self._values.encode(member)]))

    def scan(self, *, limit: int | None = None, page_size: int = 0) -> AsyncIterator[V]:
        """The members, in an arbitrary order."""
        return self._elements.scan(lambda element: self._values.decode(element.raw_member), limit, page_size=page_size)


class AsyncStoredHash[F = str, V = str](_Handle[V]):
    """Fields with a value each. Of concurrent puts the newest wins, and concurrent increments add up."""

    def __init__(self, elements: Elements, fields: Codec[F], values: Codec[V]) -> None:
        super().__init__(elements, values)
        self._fields = fields

    async def put(self, field: F, value: V, *, request_id: str = "", retry: bool = False) -> bool:
        """Returns whether the field is new."""
        return bool((await self._elements.add([self._encode(field, value)], id_fields(request_id, retry))).added)

    async def put_many(self, fields: Mapping[F, V], *, request_id: str = "", retry: bool = False) -> int:
        """Returns how many are new."""
        return (
            await self._elements.add([self._encode(*field) for field in fields.items()], id_fields(request_id, retry))
        ).added

    async def get(self, field: F) -> V | None:
        found = await self._elements.get([self._fields.encode(field)])
        return self._values.decode(found[0].raw_value) if found else None

    async def get_many(self, *fields: F) -> dict[F, V]:
        """Those of them that exist."""
        return dict(map(self._decode, await self._elements.get(list(map(self._fields.encode, fields)))))

    async def remove(self, *fields: F, request_id: str = "", retry: bool = False) -> int:
        """Returns how many were there."""
        return await self._elements.remove(list(map(self._fields.encode, fields)), id_fields(request_id, retry))

    async def increment(self, field: F, amount: int = 1, *, request_id: str = "", retry: bool = False) -> int:
        """Adds to a value that is an integer in decimal, or to 0 for a missing field, and returns the sum."""
        return (
            await self._elements.increment(
                self._fields.encode(field), id_fields(request_id, retry), add_to_value=amount
            )
        ).value

    def scan(self, *, limit: int | None = None, page_size: int = 0) -> AsyncIterator[tuple[F, V]]:
        """The fields with their values, in an arbitrary order."""
        return self._elements.scan(self._decode, limit, page_size=page_size)

    def _encode(self, field: F, value: V) -> pb.Element:
        return pb.Element(raw_member=self._fields.encode(field), raw_value=self._values.encode(value))

    def _decode(self, element: pb.Element) -> tuple[F, V]:
        return self._fields.decode(element.raw_member), self._values.decode(element.raw_value)


class AsyncStoredSortedSet[V = str](_Handle[V]):
    """Distinct members, ordered by their scores and then by their bytes."""

    async def add(self, member: V, score: float, *, request_id: str = "", retry: bool = False) -> bool:
        """Adds the member or changes its score, and returns whether it is new."""
        return bool((await self._elements.add([self._encode(member, score)], id_fields(request_id, retry))).added)

    async def add_many(self, scores: Mapping[V, float], *, request_id: str = "", retry: bool = False) -> int:
        """Returns how many are new."""
        return (
            await self._elements.add([self._encode(*scored) for scored in scores.items()], id_fields(request_id, retry))
        ).added

    async def increment(self, member: V, amount: float = 1, *, request_id: str = "", retry: bool = False) -> float:
        """Adds to the score, or to 0 for a missing member, and returns the sum."""
        return (
            await self._elements.increment(
                self._values.encode(member), id_fields(request_id, retry), add_to_score=amount
            )
        ).score

    async def remove(self, *members: V, request_id: str = "", retry: bool = False) -> int:
        """Returns how many were there."""
        return await self._elements.remove(list(map(self._values.encode, members)), id_fields(request_id, retry))

    async def score(self, member: V) -> float | None:
        found = await self._elements.get([self._values.encode(member)])
        return found[0].score if found else None

    async def rank(self, member: V, *, reverse: bool = False) -> int | None:
        """The number of members before it."""
        return await self._elements.rank(self._values.encode(member), reverse)

    async def pop(
        self, count: int = 1, *, highest: bool = False, request_id: str = "", retry: bool = False
    ) -> list[tuple[V, float]]:
        """Removes and returns up to so many members, the lowest first. It stops when they reach 1 MiB."""
        return list(map(self._decode, await self._elements.pop(count, highest, id_fields(request_id, retry))))

    def scan(
        self,
        *,
        min: float | None = None,
        above: float | None = None,
        max: float | None = None,
        below: float | None = None,
        reverse: bool = False,
        offset: int = 0,
        limit: int | None = None,
        page_size: int = 0,
    ) -> AsyncIterator[tuple[V, float]]:
        """The members with their scores. `min` and `max` are inclusive."""
        if None not in (min, above) or None not in (max, below):
            raise ValueError("pass at most one of min and above, and one of max and below")
        bounds = {"min_score": min, "above_score": above, "max_score": max, "below_score": below}
        return self._elements.scan(self._decode, limit, reverse=reverse, offset=offset, page_size=page_size, **bounds)

    def _encode(self, member: V, score: float) -> pb.Element:
        return pb.Element(raw_member=self._values.encode(member), score=score)

    def _decode(self, element: pb.Element) -> tuple[V, float]:
        return self._values.decode(element.raw_member), element.score


class AsyncStoredList[V = str](_Handle[V]):
    """Values that are pushed and popped at both ends. During a fault, both sides can pop the same value."""

    async def push(self, *values: V, front: bool = False, request_id: str = "", retry: bool = False) -> int:
        """Appends each value in turn, or prepends it, and returns the new size."""
        elements = [pb.Element(raw_value=self._values.encode(value)) for value in values]
        return (await self._elements.add(elements, id_fields(request_id, retry), front)).size

    async def pop(self, count: int = 1, *, back: bool = False, request_id: str = "", retry: bool = False) -> list[V]:
        """Removes and returns up to so many values, without waiting for one. It stops when they reach 1 MiB."""
        return list(map(self._decode, await self._elements.pop(count, back, id_fields(request_id, retry))))

    def scan(
        self, *, reverse: bool = False, offset: int = 0, limit: int | None = None, page_size: int = 0
    ) -> AsyncIterator[V]:
        """The values from the front."""
        return self._elements.scan(self._decode, limit, reverse=reverse, offset=offset, page_size=page_size)

    def _decode(self, element: pb.Element) -> V:
        return self._values.decode(element.raw_value)


class AsyncCollections[K = str, V = str]:
    """Handles for the collections under keys. Members and values have the codec of values.

    A collection exists while it has elements. Each call is atomic, and takes 1 to 1,000 elements. A scan reads a page
    when it needs one, and is no snapshot.
    """

    def __init__(self, caller: Caller, keys: Codec[K], values: Codec[V]) -> None:
        self._caller = caller
        self._keys = keys
        self._values = values

    def set(self, key: K) -> AsyncStoredSet[V]:
        return AsyncStoredSet(self._of(key, "SET"), self._values)

    def hash[F](self, key: K, fields: Codec[F] = DEFAULT) -> AsyncStoredHash[F, V]:
        """The names of its fields are text, unless they have a codec."""
        return AsyncStoredHash(self._of(key, "HASH"), fields, self._values)

    def sorted_set(self, key: K) -> AsyncStoredSortedSet[V]:
        return AsyncStoredSortedSet(self._of(key, "SORTED_SET"), self._values)

    def list(self, key: K) -> AsyncStoredList[V]:
        return AsyncStoredList(self._of(key, "LIST"), self._values)

    async def describe(self, key: K) -> CollectionInfo | None:
        answer = await self._of(key).describe()
        expires_at = of_timestamp(answer.expires_at) if answer.HasField("expires_at") else None
        return CollectionInfo(CollectionKind(answer.kind), answer.size, expires_at) if answer.kind else None

    async def expire(self, key: K, time: Seconds | datetime, *, request_id: str = "", retry: bool = False) -> bool:
        """After a time or at an instant, also with elements that are added later. False if the key holds nothing."""
        if isinstance(time, datetime):
            return await self._of(key).expire(id_fields(request_id, retry), expires_at=to_timestamp(time))
        if time is None:
            raise TypeError("expire needs a time; persist removes the expiry")
        return await self._of(key).expire(id_fields(request_id, retry), ttl=to_duration(time))

    async def persist(self, key: K, *, request_id: str = "", retry: bool = False) -> bool:
        """Removes the expiry, and returns whether there was one."""
        return await self._of(key).expire(id_fields(request_id, retry))

    async def delete(self, key: K, *, request_id: str = "", retry: bool = False) -> bool:
        """Returns whether the key held something. It takes the same time for any size."""
        return await self._of(key).delete(id_fields(request_id, retry))

    def _of(self, key: K, kind: str = "KIND_UNSPECIFIED") -> Elements:
        return Elements(self._caller, self._keys.encode(key), kind)

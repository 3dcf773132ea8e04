"""Describes operations on strict keys, and what they return."""

import enum
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import timedelta
from typing import Self, TypedDict, Unpack

from dotkv._codecs import Codec
from dotkv._content import bytes_of
from dotkv._proto import strict as pb
from dotkv._times import Seconds, of_duration, to_duration


class Conditions[V = str](TypedDict, total=False):
    """The keyword arguments that make a write conditional. Give at most one."""

    if_absent: bool
    if_found: bool
    if_version: int
    """0 stands for a key without a value."""
    if_value: V


class IncrementOptions[V = str](Conditions[V], total=False):
    """The keyword arguments of an increment."""

    min: int | None
    max: int | None
    ttl: Seconds | None
    """Applies if the key is created."""


class Verdict(enum.Enum):
    """Whether a write of strict keys was applied."""

    UNRECOGNIZED = 0
    APPLIED = 1
    CONDITION_FAILED = 2
    OUT_OF_BOUNDS = 3

    @classmethod
    def _missing_(cls, value: object) -> Verdict:
        return cls.UNRECOGNIZED


@dataclass(frozen=True)
class StrictEntry[V = str]:
    """A strict key that has a value."""

    key: str
    value: V
    version: int
    ttl: timedelta | None
    """The time that is left."""


@dataclass(frozen=True)
class StrictResult[V = str]:
    """The result of a write. It is true if the write was applied."""

    verdict: Verdict
    version: int
    number: int | None
    """The sum, if an increment was applied."""
    current: StrictEntry[V] | None
    """If it was not applied: the key as it is now."""

    def __bool__(self) -> bool:
        return self.verdict is Verdict.APPLIED


@dataclass(frozen=True)
class BatchResult[V = str]:
    """The result of a batch. It is true if the batch was applied."""

    verdict: Verdict
    version: int
    numbers: tuple[int, ...]
    """The sums of the increments, in their order."""
    current: dict[str, StrictEntry[V]]
    """If nothing was changed: those keys of the batch that have a value."""

    def __bool__(self) -> bool:
        return self.verdict is Verdict.APPLIED


class Batch[V = str]:
    """Operations on keys with the same tag in braces. All conditions are checked before the first change."""

    def __init__(self, codec: Codec[V]) -> None:
        self._codec = codec
        self._operations: list[pb.Operation] = []

    def check(self, key: str, **conditions: Unpack[Conditions[V]]) -> Self:
        """Only reads the key."""
        return self._add(pb.Operation(check=pb.Check(key=key, only_if=self._condition(conditions))))

    def put(self, key: str, value: V, *, ttl: Seconds | None = None, **conditions: Unpack[Conditions[V]]) -> Self:
        only_if = self._condition(conditions)
        put = pb.PutRequest(key=key, raw_value=self._codec.encode(value), ttl=to_duration(ttl), only_if=only_if)
        return self._add(pb.Operation(put=put))

    def delete(self, key: str, **conditions: Unpack[Conditions[V]]) -> Self:
        return self._add(pb.Operation(delete=pb.DeleteRequest(key=key, only_if=self._condition(conditions))))

    def increment(self, key: str, amount: int = 1, **options: Unpack[IncrementOptions[V]]) -> Self:
        low, high, ttl = options.pop("min", None), options.pop("max", None), to_duration(options.pop("ttl", None))
        only_if = self._condition(options)
        increment = pb.IncrementRequest(key=key, amount=amount, min=low, max=high, ttl=ttl, only_if=only_if)
        return self._add(pb.Operation(increment=increment))

    def expire(self, key: str, ttl: Seconds | None) -> Self:
        """None removes the expiry."""
        return self._add(pb.Operation(expire=pb.ExpireRequest(key=key, ttl=to_duration(ttl))))

    def _add(self, operation: pb.Operation) -> Self:
        self._operations.append(operation)
        return self

    def _condition(self, conditions: Conditions[V]) -> pb.Condition | None:
        """A condition that is misspelt or None must not make a write unconditional."""
        if unknown := conditions.keys() - Conditions.__annotations__.keys():
            raise TypeError(f"unexpected keyword argument {min(unknown)!r}")
        given = [pb.Condition(absent=True)] if conditions.get("if_absent") else []
        if conditions.get("if_found"):
            given.append(pb.Condition(absent=False))
        if "if_version" in conditions:
            given.append(pb.Condition(version=int(conditions["if_version"])))
        if "if_value" in conditions:
            given.append(pb.Condition(raw_value=self._codec.encode(conditions["if_value"])))
        if len(given) > 1:
            raise ValueError("give only one of if_absent, if_found, if_version and if_value")
        return given[0] if given else None


def operations_of[V](batch: Batch[V]) -> list[pb.Operation]:
    return batch._operations


def entry_of[V](entry: pb.Entry, codec: Codec[V]) -> StrictEntry[V] | None:
    if not entry.version:
        return None
    ttl = of_duration(entry.ttl) if entry.HasField("ttl") else None
    return StrictEntry(entry.key, codec.decode(bytes_of(entry, "value")), entry.version, ttl)


def entries_of[V](entries: Iterable[pb.Entry], codec: Codec[V]) -> list[StrictEntry[V]]:
    return [found for entry in entries if (found := entry_of(entry, codec))]

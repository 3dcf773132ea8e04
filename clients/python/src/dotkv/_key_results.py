"""What calls of plain keys return."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime

from dotkv._codecs import Codec
from dotkv._content import bytes_of
from dotkv._proto import replication as pb
from dotkv._times import of_timestamp


@dataclass(frozen=True)
class StoredValue[V = str]:
    """One current value of a key."""

    value: V
    written_at: datetime
    dot: str
    expires_at: datetime | None


@dataclass(frozen=True)
class GetResult[V = str]:
    """The plain values of a key. Several are siblings: they were written concurrently."""

    stored: tuple[StoredValue[V], ...]
    """The newest first."""
    context: str
    """A write with it replaces exactly these values."""
    left_out: tuple[str, ...]
    """The dots of values beyond 64 MiB. The context does not cover them, so they show after a write with it."""

    @property
    def values(self) -> tuple[V, ...]:
        return tuple(stored.value for stored in self.stored)

    @property
    def newest(self) -> V | None:
        """The newest value by the clocks of the nodes, which ignores its siblings. None if the key has no value."""
        return self.stored[0].value if self.stored else None

    @property
    def is_found(self) -> bool:
        return bool(self.stored)

    @property
    def has_siblings(self) -> bool:
        return len(self.stored) + len(self.left_out) > 1


@dataclass(frozen=True)
class KeyEntry[K = str, V = str](GetResult[V]):
    """One key of a scan. It has no values if the key has only data types."""

    key: K


@dataclass(frozen=True)
class DeleteResult:
    """An acknowledged delete."""

    context: str
    replaced: int
    """The number of values that it has replaced at the coordinating replica."""
    acknowledged_by: tuple[str, ...]
    fallbacks: tuple[str, ...]
    """The nodes that keep a sloppy write for replicas that could not be reached."""
    request_id: str


@dataclass(frozen=True)
class PutResult:
    """An acknowledged put, or one whose condition did not hold. The fields are those of `DeleteResult`."""

    context: str
    replaced: int
    acknowledged_by: tuple[str, ...]
    fallbacks: tuple[str, ...]
    request_id: str
    condition_failed: bool
    """If so, nothing was written, and the other fields are empty."""


def stored_of[V](values: Iterable[pb.Value], codec: Codec[V]) -> tuple[StoredValue[V], ...]:
    return tuple(
        StoredValue(
            codec.decode(bytes_of(value, "value")),
            of_timestamp(value.written_at),
            value.dot,
            of_timestamp(value.expires_at) if value.HasField("expires_at") else None,
        )
        for value in values
    )


def acknowledgement(
    answer: pb.PutResponse | pb.DeleteResponse,
) -> tuple[str, int, tuple[str, ...], tuple[str, ...], str]:
    return answer.context, answer.replaced, tuple(answer.acknowledged_by), tuple(answer.fallbacks), answer.request_id

"""Times between Python and the protos."""

import math
from datetime import UTC, datetime, timedelta

from google.protobuf.duration_pb2 import Duration
from google.protobuf.timestamp_pb2 import Timestamp

Seconds = float | timedelta

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def seconds(time: Seconds, name: str) -> float:
    """A time that a user has given, which must be above zero."""
    number = time.total_seconds() if isinstance(time, timedelta) else time
    if not 0 < number < math.inf:
        raise ValueError(f"{name} must be finite and above zero, not {time!r}")
    return number


def to_duration(time: Seconds | None, name: str = "ttl") -> dict[str, int] | None:
    return None if time is None else _split(timedelta(seconds=seconds(time, name)))


def to_timestamp(instant: datetime | None) -> dict[str, int] | None:
    if instant is not None and instant.utcoffset() is None:
        raise ValueError(f"{instant} has no time zone; use datetime.now(UTC) or astimezone()")
    return None if instant is None else _split(instant - _EPOCH)


def _split(time: timedelta) -> dict[str, int]:
    return {"seconds": time.days * 86_400 + time.seconds, "nanos": time.microseconds * 1000}


def of_duration(message: Duration | Timestamp) -> timedelta:
    return timedelta(seconds=message.seconds, microseconds=message.nanos // 1000)


def of_timestamp(message: Timestamp) -> datetime:
    return _EPOCH + of_duration(message)

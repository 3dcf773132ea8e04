"""The options that several features share."""

import enum
import secrets
from datetime import datetime
from typing import Any, TypedDict

from dotkv._times import Seconds, to_duration, to_timestamp


class Consistency(enum.Enum):
    """How many replicas of a key take part in a call. See docs/reference/guarantees.md#levels."""

    ONE = 1
    TWO = 2
    QUORUM = 3
    ALL = 4
    LOCAL_QUORUM = 5


class WriteOptions(TypedDict, total=False):
    """The keyword arguments of a write."""

    ttl: Seconds | None
    """What is written expires after this time."""
    expires_at: datetime | None
    """Or at this instant."""
    request_id: str
    """That of an `UnknownOutcomeError`, to repeat its write. Default: a random one."""


def write_fields(
    *, ttl: Seconds | None = None, expires_at: datetime | None = None, request_id: str = ""
) -> dict[str, Any]:
    return {"ttl": to_duration(ttl), "expires_at": to_timestamp(expires_at), "request_id": request_id or new_id()}


def new_id() -> str:
    return secrets.token_urlsafe(15)

"""The options that several features share."""

import enum
import secrets
from datetime import datetime
from typing import Any, TypedDict

from dotkv._times import Seconds, to_duration, to_timestamp


class Consistency(enum.Enum):
    """How many replicas of a key take part in a call. See docs/reference/guarantees.md#levels."""

    DEFAULT = 0
    """The cluster chooses: LOCAL_QUORUM if it has regions, and else QUORUM."""
    ONE = 1
    TWO = 2
    QUORUM = 3
    ALL = 4
    LOCAL_QUORUM = 5
    EACH_QUORUM = 6
    """For writes: a majority in each region. A view with this level reads at DEFAULT, which sees all such writes."""


def write_level(level: Consistency) -> str | None:
    """What the request of a write names."""
    return None if level is Consistency.DEFAULT else level.name


def read_level(level: Consistency) -> str | None:
    """What the request of a read names. Nodes refuse a read at EACH_QUORUM."""
    return None if level is Consistency.EACH_QUORUM else write_level(level)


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

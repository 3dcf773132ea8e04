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
    retry: bool
    """Marks such a repetition. If it is not applied, the outcome stays unknown."""


def write_fields(
    *, ttl: Seconds | None = None, expires_at: datetime | None = None, request_id: str = "", retry: bool = False
) -> dict[str, Any]:
    return {"ttl": to_duration(ttl), "expires_at": to_timestamp(expires_at), **id_fields(request_id, retry)}


def id_fields(request_id: str, retry: bool) -> dict[str, Any]:
    """The fields by which nodes recognize the attempts of a write of an ordinary key."""
    if retry and not request_id:
        raise ValueError("a retry needs the request_id of the first attempt")
    return {"request_id": request_id or new_id(), "retry": retry}


def new_id() -> str:
    return secrets.token_urlsafe(15)

"""Why one attempt has no answer."""

import contextlib
import enum
from dataclasses import dataclass, replace
from typing import Self

from google.protobuf.message import DecodeError

from dotkv._proto import details, replication
from dotkv._times import of_duration


class Code(enum.IntEnum):
    """The status codes of gRPC."""

    OK = 0
    CANCELLED = 1
    UNKNOWN = 2
    INVALID_ARGUMENT = 3
    DEADLINE_EXCEEDED = 4
    NOT_FOUND = 5
    ALREADY_EXISTS = 6
    PERMISSION_DENIED = 7
    RESOURCE_EXHAUSTED = 8
    FAILED_PRECONDITION = 9
    ABORTED = 10
    OUT_OF_RANGE = 11
    UNIMPLEMENTED = 12
    INTERNAL = 13
    UNAVAILABLE = 14
    DATA_LOSS = 15
    UNAUTHENTICATED = 16

    @classmethod
    def _missing_(cls, value: object) -> Code:
        return cls.UNKNOWN


class Outcome(enum.IntEnum):
    """What a node has said of a failed write."""

    UNTOLD = 0
    NOT_APPLIED = 1
    UNKNOWN = 2

    @classmethod
    def _missing_(cls, value: object) -> Outcome:
        return cls.UNKNOWN


@dataclass(frozen=True)
class Failure:
    """A status with its details."""

    code: Code
    message: str
    endpoint: str = ""
    is_sent: bool = True
    """Whether the request may have reached the node."""
    reason: str = ""
    outcome: Outcome = Outcome.UNTOLD
    retry_after: float = 0

    def unsent(self) -> Self:
        return replace(self, is_sent=False)

    def detailed(self, status: replication.Failure) -> Self:
        """With the details of a failed operation, or of a google.rpc.Status, which has the same fields."""
        found = {detail.type_url.rpartition("/")[2]: detail.value for detail in status.details}
        with contextlib.suppress(DecodeError):
            info = details.ErrorInfo.FromString(found.get("google.rpc.ErrorInfo", b""))
            retry = details.RetryInfo.FromString(found.get("google.rpc.RetryInfo", b""))
            write = replication.WriteOutcome.FromString(found.get("dotkv.replication.v1.WriteOutcome", b""))
            pause = of_duration(retry.retry_delay).total_seconds()
            return replace(self, reason=info.reason, outcome=Outcome(write.outcome), retry_after=pause)
        return self


CLOSED = Failure(Code.FAILED_PRECONDITION, "the client is closed", is_sent=False, reason="CLIENT_CLOSED")


def silence(endpoint: str) -> Failure:
    return Failure(Code.DEADLINE_EXCEEDED, f"{endpoint} did not answer in time", endpoint)

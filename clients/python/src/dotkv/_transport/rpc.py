"""What the transport must know of a method."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from google.protobuf.message import Message

from dotkv._proto import replication, strict

MAX_ANSWER_BYTES = 64 << 20


@dataclass(frozen=True, eq=False)
class Service:
    name: str
    id_seconds: float = float("inf")
    """For how long a write may be repeated: somewhat less than nodes remember its request id."""
    pipeline: tuple[Any, Any] | None = None
    """The types of the messages of its pipeline."""
    pipelined: tuple[str, ...] = ()


REPLICATION = Service(
    "dotkv.replication.v1.ReplicationService",
    19 * 60,
    (replication.PipelineRequest, replication.PipelineResponse),
    ("Put", "Get", "Delete", "Update", "Read"),
)
STRICT = Service(
    "dotkv.strict.v1.StrictService",
    55,
    (strict.PipelineRequest, strict.PipelineResponse),
    ("Put", "Get", "Delete", "Increment", "Batch"),
)
COLLECTIONS = Service("dotkv.collection.v1.CollectionService", 19 * 60)
LOCKS = Service("dotkv.strict.v1.LockService")
FEEDS = Service("dotkv.feed.v1.FeedService")
CLUSTER = Service("dotkv.cluster.v1.ClusterService")


@dataclass(frozen=True)
class Rpc[R: Message]:
    service: Service
    method: str
    response: type[R]
    is_write: bool = False
    is_inconclusive: Callable[[R], bool] | None = None
    """Whether an answer leaves open what became of an earlier attempt."""

    @property
    def path(self) -> str:
        return f"/{self.service.name}/{self.method}"

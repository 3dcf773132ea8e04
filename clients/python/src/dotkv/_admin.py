"""The status of the cluster, and plans to move partitions. See docs/operate/scale.md."""

import enum
from collections.abc import Mapping
from dataclasses import dataclass, field

from dotkv._proto import cluster as pb
from dotkv._transport.caller import Caller
from dotkv._transport.cluster import GET_CLUSTER, GET_LAYOUT
from dotkv._transport.rpc import CLUSTER, Rpc

_PLAN = Rpc(CLUSTER, "PlanLayout", pb.PlanLayoutResponse)
_REBALANCE = Rpc(CLUSTER, "Rebalance", pb.RebalanceResponse, is_write=True)
_SET_REPLICAS = Rpc(CLUSTER, "SetReplicas", pb.SetReplicasResponse, is_write=True)


class Health(enum.Enum):
    UNRECOGNIZED = 0
    ALIVE = 1
    SUSPECT = 2
    DEAD = 3
    LEFT = 4
    """It was stopped in order, and is expected to return."""

    @classmethod
    def _missing_(cls, value: object) -> Health:
        return cls.UNRECOGNIZED


@dataclass(frozen=True)
class Member:
    name: str
    endpoint: str
    health: Health
    zone: str
    capacity: int
    partitions: int
    is_leaving: bool
    region: str = ""
    """Empty if it has none."""


@dataclass(frozen=True)
class ClusterStatus:
    """The cluster as one node sees it."""

    cluster_id: str
    """Empty until the cluster has formed."""
    answered_by: str
    members: tuple[Member, ...]
    departed: tuple[str, ...]
    replicas: int
    layout_version: int
    partitions: int
    partitions_degraded: int
    """Those that lack a replica, but have a live majority."""
    partitions_without_quorum: int
    partitions_moving: int
    regions: Mapping[str, int] = field(default_factory=dict, hash=False)
    """How many replicas of each partition each region is to have. Empty in a cluster without regions."""


@dataclass(frozen=True)
class Move:
    """A partition that would get other replicas."""

    partition: int
    previous: tuple[str, ...]
    next: tuple[str, ...]


@dataclass(frozen=True)
class Plan:
    """The partitions that would move."""

    id: str
    """Empty if there are none."""
    moves: tuple[Move, ...]
    replicas: int
    is_safe: bool
    reason: str
    """Why it is not safe."""


class AsyncAdmin:
    """The cluster as a whole."""

    def __init__(self, caller: Caller) -> None:
        self._caller = caller

    async def status(self) -> ClusterStatus:
        view = await self._caller.call(GET_CLUSTER, pb.GetClusterRequest())
        return ClusterStatus(
            cluster_id=view.cluster_id,
            answered_by=view.answered_by,
            members=tuple(map(_member, view.members)),
            departed=tuple(departed.node for departed in view.departed),
            replicas=view.replicas,
            layout_version=view.layout_version,
            partitions=view.partitions,
            partitions_degraded=view.partitions_degraded,
            partitions_without_quorum=view.partitions_without_quorum,
            partitions_moving=view.partitions_joining + view.partitions_leaving,
            regions={count.region: count.replicas for count in view.regions},
        )

    async def layout(self) -> tuple[tuple[str, ...], ...]:
        """For each partition the names of its nodes, the preferred one first."""
        layout = await self._caller.call(GET_LAYOUT, pb.GetLayoutRequest())
        return tuple(tuple(partition.nodes) for partition in layout.partitions)

    async def plan(
        self,
        *,
        join: str | None = None,
        leave: str | None = None,
        remove: str | None = None,
        replicas: int | Mapping[str, int] | None = None,
        region: str = "",
    ) -> Plan:
        """What would move now, or after one of these changes of a named node or of the replicas. Changes nothing.

        `replicas` is as in `set_replicas`, and `region` is that of the node that joins.
        """
        if sum(change is not None for change in (join, leave, remove, replicas)) > 1:
            raise ValueError("give only one of join, leave, remove and replicas")
        if region and join is None:
            raise ValueError("region is that of a node that joins, so it needs join")
        if isinstance(replicas, Mapping):
            request = pb.PlanLayoutRequest(regions=pb.RegionCounts(regions=_counts(replicas)))
        else:
            joining = None if join is None else pb.MemberSettings(node=join, region=region)
            request = pb.PlanLayoutRequest(join=joining, leave=leave, remove=remove, replicas=replicas)
        plan = await self._caller.call(_PLAN, request)
        moves = tuple(Move(move.partition, tuple(move.previous), tuple(move.next)) for move in plan.moves)
        return Plan(plan.plan, moves, plan.replicas, plan.safe, plan.reason)

    async def rebalance(self, plan: Plan) -> int:
        """Starts the moves of a plan without a change, and returns their number. Refused if they would be others."""
        if not plan.id:
            return 0
        return (await self._caller.call(_REBALANCE, pb.RebalanceRequest(plan=plan.id))).partitions

    async def set_replicas(self, replicas: int | Mapping[str, int]) -> int:
        """Changes the replicas of each partition, and returns how many partitions have to move.

        A mapping such as `{"eu": 3, "us": 3}` has numbers for regions. Other regions keep theirs, and 0 drains one.
        """
        if isinstance(replicas, Mapping):
            request = pb.SetReplicasRequest(regions=_counts(replicas))
        else:
            request = pb.SetReplicasRequest(replicas=replicas)
        return (await self._caller.call(_SET_REPLICAS, request)).partitions


def _counts(replicas: Mapping[str, int]) -> list[pb.RegionReplicas]:
    return [pb.RegionReplicas(region=region, replicas=count) for region, count in replicas.items()]


def _member(member: pb.Member) -> Member:
    endpoint, health = member.addresses.replication, Health(member.health)
    return Member(
        member.node, endpoint, health, member.zone, member.capacity, member.partitions, member.leaving, member.region
    )

"""Finds the nodes, and chooses one for each attempt. See docs/guide/clients.md#route-requests."""

import asyncio
import contextlib
import itertools
import logging
import weakref
from collections.abc import Collection, Coroutine
from dataclasses import dataclass, replace
from typing import Any

from dotkv._proto import cluster as pb
from dotkv._transport.channel import Channel
from dotkv._transport.connection import Connection
from dotkv._transport.credentials import PLAIN, Credentials, Identity
from dotkv._transport.endpoint import Endpoint, parse
from dotkv._transport.failure import CLOSED, Code, Failure, silence
from dotkv._transport.in_flight import InFlight
from dotkv._transport.node import Node
from dotkv._transport.partitions import partition_of
from dotkv._transport.rpc import CLUSTER, Rpc

GET_CLUSTER = Rpc(CLUSTER, "GetCluster", pb.GetClusterResponse)
GET_LAYOUT = Rpc(CLUSTER, "GetLayout", pb.GetLayoutResponse)

_DIAL_SECONDS = 10.0
_REDIAL_SECONDS = 0.5
_REFRESH_SECONDS = 5.0

log = logging.getLogger("dotkv")


@dataclass(frozen=True)
class Settings:
    seeds: list[Endpoint]
    credentials: Credentials | None
    discovers: bool
    max_in_flight: int


class Cluster:
    """The state of a client on one event loop.

    Each connection begins with GetCluster, which shows that the node is of the same cluster, and names the others. Work
    in the background is started by calls, so an idle client does nothing.

    In a cluster with regions, the client is at home in the region of the first seed whose region it knows. It finds
    only the nodes of that region. Seeds of other regions come last.
    """

    def __init__(self, settings: Settings) -> None:
        self.loop = asyncio.get_running_loop()
        self.in_flight = InFlight(settings.max_in_flight)
        self.is_closed = False
        self._settings = settings
        self._nodes = {seed: Node(seed, self._dial_soon) for seed in settings.seeds}
        self._members: dict[str, Node] = {}
        self._regions_of_seeds: dict[Endpoint, str] = {}
        self._replicas: list[tuple[str, ...]] = []
        self._rules: tuple[str, ...] = ()
        self._cluster_id = ""
        self._layout_version = 0
        self._redial_at = 0.0
        self._refresh_at = self.loop.time() + _REFRESH_SECONDS
        self._tasks: set[asyncio.Task[Any]] = set()
        self._connections: weakref.WeakSet[Connection] = weakref.WeakSet()

    def choose(self, key: bytes | None, tried: Collection[Node]) -> Node | None:
        """The best node that this round has not tried: a replica of the key, then the seeds, then the others."""
        now = self.loop.time()
        if now >= self._redial_at:
            self._keep_up(now)
        names = self._replicas[partition_of(key, len(self._replicas), self._rules)] if key and self._replicas else ()
        resting = None
        for node in itertools.chain(map(self._members.get, names), self._nodes.values()):
            if node is not None and node not in tried and not node.is_down:
                if not node.rests(now):
                    return node
                resting = resting or node
        if resting or self.is_connected():
            return resting
        return min((node for node in self._nodes.values() if node not in tried), key=_failed_at, default=None)

    def is_connected(self) -> bool:
        return any(node.channel for node in self._nodes.values())

    def identity(self, *, is_urgent: bool = False) -> Identity:
        credentials = self._settings.credentials
        return PLAIN if credentials is None else credentials.identity(is_urgent=is_urgent)

    def spawn[T](self, work: Coroutine[Any, Any, T]) -> asyncio.Task[T]:
        """Runs it until the client is closed."""
        task = self.loop.create_task(work)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)
        if self.is_closed:
            task.cancel()
        return task

    async def close(self) -> None:
        self.is_closed = True
        for connection in list(self._connections):
            connection.close(replace(CLOSED, code=Code.CANCELLED, is_sent=True))
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, asyncio.sleep(0), return_exceptions=True)

    def _keep_up(self, now: float) -> None:
        self._redial_at = now + _REDIAL_SECONDS
        for node in self._nodes.values():
            if node.is_down:
                node.connect_soon()
        if now >= self._refresh_at and self._settings.discovers:
            # Of the connected nodes, the one that has failed least recently is the least likely to be cut off.
            node = min(self._nodes.values(), key=lambda node: (node.channel is None, node.failed_at))
            if node.channel is not None:
                self._refresh_at = now + _REFRESH_SECONDS
                self.spawn(self._learn(node.endpoint, node.channel))

    def _dial_soon(self, endpoint: Endpoint) -> asyncio.Task[Channel | Failure]:
        return self.spawn(self._dial(endpoint))

    async def _dial(self, endpoint: Endpoint) -> Channel | Failure:
        channel = Channel(endpoint, self.identity(is_urgent=True))
        self._connections.add(channel.connection)
        try:
            async with asyncio.timeout(_DIAL_SECONDS):
                failure = await channel.connect() or await self._learn(endpoint, channel)
        except TimeoutError:
            failure = silence(str(endpoint))
        if failure is None:
            if endpoint not in self._nodes:
                channel.connection.retire()
            return channel
        channel.connection.close()
        log.debug("no connection: %r", failure.message)
        return failure.unsent()

    async def _learn(self, source: Endpoint, channel: Channel) -> Failure | None:
        view = await channel.call(GET_CLUSTER, pb.GetClusterRequest(), _DIAL_SECONDS)
        if isinstance(view, Failure):
            # A process that runs only the replication layer does not offer the call.
            return None if view.code is Code.UNIMPLEMENTED else view
        self._cluster_id = self._cluster_id or view.cluster_id
        if view.cluster_id != self._cluster_id:
            endpoint = channel.connection.endpoint
            channel.connection.close()
            message = f"{endpoint} is not a node of the cluster {self._cluster_id}, which this client has met first"
            return Failure(Code.UNAVAILABLE, message, endpoint, reason="WRONG_CLUSTER")
        self._locate_seeds(source, view)
        if self._settings.discovers and view.layout_version >= self._layout_version:
            self._set_members(view)
            if view.layout_version > self._layout_version:
                layout = await channel.call(GET_LAYOUT, pb.GetLayoutRequest(), _DIAL_SECONDS)
                if not isinstance(layout, Failure) and layout.version > self._layout_version:
                    self._layout_version = layout.version
                    self._replicas = [tuple(partition.nodes) for partition in layout.partitions]
                    self._rules = tuple(layout.partition_by)
        return None

    def _locate_seeds(self, source: Endpoint, view: pb.GetClusterResponse) -> None:
        """The region of a seed, once known, stays."""
        for member in view.members if view.regions else ():
            for seed in self._settings.seeds:
                is_it = member.node == view.answered_by if seed == source else member.addresses.replication == str(seed)
                if is_it and member.region:
                    self._regions_of_seeds.setdefault(seed, member.region)

    def _set_members(self, view: pb.GetClusterResponse) -> None:
        seeds, regions = self._settings.seeds, self._regions_of_seeds
        home = next((regions[seed] for seed in seeds if seed in regions), None)
        former = self._nodes
        self._nodes = {seed: former[seed] for seed in seeds if regions.get(seed, home) == home}
        self._members = {}
        for member in view.members:
            if home not in (None, member.region):
                continue
            with contextlib.suppress(ValueError):
                endpoint = parse(member.addresses.replication)
                node = former.get(endpoint) or Node(endpoint, self._dial_soon)
                self._members[member.node] = self._nodes.setdefault(endpoint, node)
        self._nodes |= {seed: former[seed] for seed in seeds}
        for endpoint in former.keys() - self._nodes.keys():
            former[endpoint].retire()


def _failed_at(node: Node) -> float:
    return node.failed_at

"""The client for asyncio."""

import copy
from collections.abc import Iterable
from dataclasses import replace
from typing import Self

from dotkv._admin import AsyncAdmin
from dotkv._codecs import DEFAULT, Codec
from dotkv._collections import AsyncCollections
from dotkv._feeds import AsyncFeeds
from dotkv._keys import AsyncKeys
from dotkv._locks import AsyncLocks
from dotkv._options import Consistency
from dotkv._strict import AsyncStrict
from dotkv._times import Seconds, seconds
from dotkv._transport.caller import Caller, Link
from dotkv._transport.cluster import Settings
from dotkv._transport.credentials import Credentials
from dotkv._transport.endpoint import parse_all
from dotkv._types import AsyncTypes


class Views:
    """The settings of a client, and the views of it that share its connections."""

    def __init__(
        self,
        endpoints: str | Iterable[str],
        *,
        timeout: Seconds = 20,
        credentials: Credentials | None = None,
        discovery: bool = True,
        max_in_flight: int = 1024,
    ) -> None:
        """Connects with the first call, so it also succeeds while no node is up.

        Args:
            endpoints: one or more nodes, as `host:port,host:port`.
            timeout: for each call with all its attempts.
            credentials: for TLS and authentication.
            discovery: whether to find the other nodes, and to call the replicas of a key directly.
            max_in_flight: how many calls are sent at once, where each 64 KiB of a request count as one more. Further
                calls wait within their timeout.
        """
        if max_in_flight < 1:
            raise ValueError(f"max_in_flight must be at least 1, not {max_in_flight}")
        settings = Settings(parse_all(endpoints), credentials, discovery, max_in_flight)
        self._caller = Caller(Link(settings), seconds(timeout, "timeout"))

    def with_timeout(self, timeout: Seconds) -> Self:
        return self._with(replace(self._caller, timeout=seconds(timeout, "timeout")))

    def with_consistency(self, level: Consistency) -> Self:
        """For plain keys, data types and collections. By default the cluster chooses; see `Consistency.DEFAULT`."""
        return self._with(replace(self._caller, consistency=level))

    def with_sloppy_quorum(self, sloppy: bool = True) -> Self:
        """Whether other nodes may keep a write for replicas that cannot be reached. Default: as the nodes are set."""
        return self._with(replace(self._caller, sloppy=sloppy))

    def _with(self, caller: Caller) -> Self:
        view = copy.copy(self)
        view._caller = caller
        return view


class AsyncDotKv(Views):
    """A client of one cluster, for one event loop. Make one for the whole program, and close it at the end.

    It finds the other nodes, sends each call to a replica of its key, and retries through another node what is safe to
    retry. A call that fails nevertheless raises a `DotKvError`. A write that is cancelled may still be applied.
    """

    def keys[V, K](self, values: Codec[V] = DEFAULT, keys: Codec[K] = DEFAULT) -> AsyncKeys[K, V]:
        return AsyncKeys(self._caller, keys, values)

    def types[V, K](self, values: Codec[V] = DEFAULT, keys: Codec[K] = DEFAULT) -> AsyncTypes[K, V]:
        return AsyncTypes(self._caller, keys, values)

    def collections[V, K](self, values: Codec[V] = DEFAULT, keys: Codec[K] = DEFAULT) -> AsyncCollections[K, V]:
        return AsyncCollections(self._caller, keys, values)

    def strict[V](self, values: Codec[V] = DEFAULT) -> AsyncStrict[V]:
        return AsyncStrict(self._caller, values)

    def locks(self) -> AsyncLocks:
        return AsyncLocks(self._caller)

    def feeds[V, K](self, values: Codec[V] = DEFAULT, keys: Codec[K] = DEFAULT) -> AsyncFeeds[K, V]:
        return AsyncFeeds(self._caller, keys, values)

    def admin(self) -> AsyncAdmin:
        return AsyncAdmin(self._caller)

    async def close(self) -> None:
        """Fails the calls and watches of all views. Their locks are lost, and free when their leases expire."""
        await self._caller.link.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

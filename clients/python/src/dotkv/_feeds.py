"""Change feeds and history. See docs/guide/feeds.md."""

import enum
import time
from collections import deque
from collections.abc import AsyncIterator
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Self, TypedDict, Unpack

from dotkv._codecs import Codec
from dotkv._content import Content, bytes_of, content_of, type_name
from dotkv._errors import NotAppliedError
from dotkv._pages import Pages
from dotkv._proto import feed as pb
from dotkv._resuming import Resuming
from dotkv._strict_batch import StrictEntry, entries_of
from dotkv._times import of_timestamp, to_timestamp
from dotkv._transport.caller import Caller
from dotkv._transport.rpc import FEEDS, Rpc

_COMMIT = Rpc(FEEDS, "Commit", pb.CommitResponse, is_write=True)
_DELETE_GROUP = Rpc(FEEDS, "DeleteGroup", pb.DeleteGroupResponse, is_write=True)
_READ_AT = Rpc(FEEDS, "ReadAt", pb.ReadAtResponse)


class WatchMode(enum.Enum):
    STATES = 1
    """The present state of each key that has changed."""
    EVENTS = 2
    """Every write, from the history."""
    CAUSAL_EVENTS = 3


class ChangeKind(enum.Enum):
    UNRECOGNIZED = 0
    WRITTEN = 1
    DELETED = 2
    EXPIRED = 3
    RESYNC = 4
    """Changes of the partition were missed. Every consumer must handle it: see docs/guide/feeds.md#resync."""
    ELEMENT_WRITTEN = 5
    """An element of a large collection was added or changed. The content has only this element."""
    ELEMENT_REMOVED = 6
    ELEMENTS_CLEARED = 7
    """Only among events: a write has replaced a large collection by another."""

    @classmethod
    def _missing_(cls, value: object) -> ChangeKind:
        return cls.UNRECOGNIZED


class WatchOptions[K = str](TypedDict, total=False):
    """The keyword arguments of a watch. Without `from_beginning`, `token`, `group` or `since` it begins now."""

    key: K | None
    """One key, in place of a prefix."""
    mode: WatchMode
    from_beginning: bool
    token: str | None
    """Continues behind the batch that had it. It wins over `from_beginning`."""
    group: str | None
    """Joins a consumer group, which begins at its committed positions."""
    since: datetime | None
    strict: bool
    """Watches the groups of strict keys."""
    until_caught_up: bool
    elements: bool
    """Also delivers the changes of single elements of large collections."""


@dataclass(frozen=True)
class ChangedElement:
    """An element of a large collection."""

    type: str
    """Of its collection: SET, MAP, SORTED_SET or LIST."""
    id: bytes
    """Identifies it in its collection: the first 16 bytes of the SHA-256 of its name."""
    name: bytes | None
    """None for a list, and for a removal among states, because nothing is kept of a removed element."""


@dataclass(frozen=True)
class KeyChange[K = str, V = str]:
    """A change of one key, or of one group of strict keys."""

    kind: ChangeKind
    key: K | None
    """None for a resync."""
    partition: int
    content: Content[V]
    entries: tuple[StrictEntry[V], ...]
    """Of strict keys: those of the group that have a value."""
    id: str
    """Of an event: the same in each delivery."""
    time: datetime | None
    element: ChangedElement | None = None


@dataclass(frozen=True)
class ChangeBatch[K = str, V = str]:
    """Changes, or a heartbeat."""

    changes: tuple[KeyChange[K, V], ...]
    token: str
    """The position behind these changes. Set about once a second, and empty otherwise."""
    caught_up: bool
    partitions_behind: int
    partitions_unavailable: int
    partitions_stalled: int


class AsyncWatch[K = str, V = str]:
    """Delivers each change at least once, and resumes by itself. Iterate over it or over `batches()`, in one task.

    A watch that begins now has all changes after `async with` was entered.
    """

    def __init__(self, caller: Caller, request: pb.WatchRequest, keys: Codec[K], values: Codec[V]) -> None:
        self._keys = keys
        self._values = values
        self._timeout = caller.timeout
        self._answers = Resuming(caller, request)
        self._begins_now = request.WhichOneof("start") is None and not request.HasField("since")
        self._unread: deque[pb.WatchResponse] = deque()
        self._changes = Pages(self._next_changes)

    def __aiter__(self) -> AsyncIterator[KeyChange[K, V]]:
        return self._changes

    def batches(self) -> AsyncIterator[ChangeBatch[K, V]]:
        """The changes with the tokens to store or to commit."""
        return Pages(self._next_batches)

    async def close(self) -> None:
        """Also ends an iteration that waits in another task."""
        self._answers.close()
        self._unread.clear()

    async def __aenter__(self) -> Self:
        deadline = time.monotonic() + self._timeout
        try:
            while self._begins_now and (answer := await self._answers.next()) is not None:
                self._begins_now = not answer.token
                if answer.token or answer.changes:
                    self._unread.append(answer)
                if self._begins_now and time.monotonic() > deadline:
                    raise NotAppliedError("some partitions have no replica that can be reached", "TOO_FEW_REPLICAS")
        except BaseException:
            await self.close()
            raise
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def _next_changes(self) -> tuple[KeyChange[K, V], ...] | None:
        batches = await self._next_batches()
        return None if batches is None else batches[0].changes

    async def _next_batches(self) -> list[ChangeBatch[K, V]] | None:
        """An answer that a codec refuses stays unread, so that no change is skipped."""
        if not self._unread:
            if (answer := await self._answers.next()) is None:
                return None
            self._unread.append(answer)
        answer = self._unread[0]
        changes = tuple(map(self._change, answer.changes))
        self._unread.popleft()
        partitions = answer.partitions_behind, answer.partitions_unavailable, answer.partitions_stalled
        return [ChangeBatch(changes, answer.token, answer.caught_up, *partitions)]

    def _change(self, change: pb.Change) -> KeyChange[K, V]:
        return KeyChange(
            kind=ChangeKind(change.kind),
            key=self._keys.decode(bytes_of(change, "key")) if change.WhichOneof("key_form") else None,
            partition=change.partition,
            content=content_of(change.content, self._values),
            entries=tuple(entries_of(change.entries, self._values)),
            id=change.id,
            time=of_timestamp(change.time) if change.HasField("time") else None,
            element=_element(change.element) if change.HasField("element") else None,
        )


def _element(element: pb.ChangedElement) -> ChangedElement:
    name = bytes_of(element, "name") if element.WhichOneof("name_form") else None
    return ChangedElement(type_name(element.type), element.id, name)


class AsyncFeeds[K = str, V = str]:
    """The changes of the whole cluster."""

    def __init__(self, caller: Caller, keys: Codec[K], values: Codec[V]) -> None:
        self._caller = caller
        self._keys = keys
        self._values = values

    def watch(self, prefix: K | None = None, **options: Unpack[WatchOptions[K]]) -> AsyncWatch[K, V]:
        """The changes of the keys with a prefix, or of all keys."""
        if unknown := options.keys() - WatchOptions.__annotations__.keys():
            raise TypeError(f"unexpected keyword argument {min(unknown)!r}")
        key, token, group = options.get("key"), options.get("token"), options.get("group")
        if (key is not None and prefix is not None) or (token and group is not None):
            raise ValueError("give either a key or a prefix, and either a token or a group")
        start: dict[str, Any] = {"from_beginning": options.get("from_beginning") or None}
        if token or group is not None:
            start = {"token": token} if token else {"group": group}
        request = pb.WatchRequest(
            raw_key=None if key is None else self._keys.encode(key),
            raw_prefix=None if prefix is None else self._keys.encode(prefix),
            mode=options.get("mode", WatchMode.STATES).name,
            since=to_timestamp(options.get("since")),
            strict=options.get("strict"),
            until_caught_up=options.get("until_caught_up"),
            elements=options.get("elements"),
            **start,
        )
        return AsyncWatch(self._caller, request, self._keys, self._values)

    async def commit(self, group: str, token: str) -> None:
        """Stores the position of a member of a consumer group, when it has processed everything before the token."""
        await self._caller.call(_COMMIT, pb.CommitRequest(group=group, token=token))

    async def delete_group(self, group: str) -> None:
        """Forgets a consumer group. Stop its members first."""
        await self._caller.call(_DELETE_GROUP, pb.DeleteGroupRequest(group=group))

    async def read_at(self, key: K, time: datetime) -> Content[V]:
        """The key as it was then, from its history."""
        raw = self._keys.encode(key)
        answer = await self._caller.call(_READ_AT, pb.ReadAtRequest(raw_key=raw, time=to_timestamp(time)), raw)
        return content_of(answer.content, self._values)

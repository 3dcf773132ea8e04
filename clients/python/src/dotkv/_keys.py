"""Plain keys. See docs/guide/keys.md."""

import copy
import enum
import inspect
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Mapping
from datetime import datetime
from typing import Self, TypedDict, Unpack

from dotkv._codecs import BYTES, Codec
from dotkv._content import bytes_of
from dotkv._errors import RefusedError
from dotkv._key_results import DeleteResult, GetResult, KeyEntry, PutResult, acknowledgement, stored_of
from dotkv._many import Results, each
from dotkv._options import WriteOptions, id_fields, read_level, write_fields, write_level
from dotkv._pages import by_token
from dotkv._proto import replication as pb
from dotkv._session import Contexts
from dotkv._times import Seconds, to_duration, to_timestamp
from dotkv._transport.caller import Caller
from dotkv._transport.rpc import MAX_ANSWER_BYTES, REPLICATION, Rpc

_GET = Rpc(REPLICATION, "Get", pb.GetResponse)
_PUT = Rpc(REPLICATION, "Put", pb.PutResponse, is_write=True, is_inconclusive=lambda answer: answer.condition_failed)
_DELETE = Rpc(REPLICATION, "Delete", pb.DeleteResponse, is_write=True)
_EXPIRE = Rpc(REPLICATION, "Expire", pb.ExpireResponse, is_write=True)
_SCAN = Rpc(REPLICATION, "Scan", pb.ScanResponse)


class If(enum.Flag):
    """Conditions of a put, which `|` combines. They are no compare-and-set: see docs/guide/keys.md#conditions."""

    ABSENT = enum.auto()
    FOUND = enum.auto()
    CONTEXT = enum.auto()
    """The context covers all values."""


class ScanOptions[K = str](TypedDict, total=False):
    """The keyword arguments of a scan."""

    start: K | None
    """The lower bound, inclusive."""
    end: K | None
    """The upper bound, exclusive."""
    reverse: bool
    page_size: int


class AsyncKeys[K = str, V = str]:
    """Keys whose concurrent values stay as siblings."""

    def __init__(self, caller: Caller, keys: Codec[K], values: Codec[V]) -> None:
        self._caller = caller
        self._keys = keys
        self._values = values
        self._contexts = Contexts(0)

    def session(self, max_keys: int = 10_000) -> Self:
        """A view that passes the last context of a key with each call of it, for so many keys.

        It reads its own writes at every level, and its writes replace only what it has seen. Use it for one actor.
        """
        session = copy.copy(self)
        session._contexts = Contexts(max_keys)
        return session

    async def forget(self, key: K) -> None:
        """Drops the context that a session has of the key."""
        self._contexts.forget(self._keys.encode(key))

    async def get(self, key: K, context: str = "", *, monotonic: bool = False) -> GetResult[V]:
        """The answer reflects all that `context` covers. See docs/guide/keys.md#read-your-writes."""
        raw = self._keys.encode(key)
        request = pb.GetRequest(
            raw_key=raw,
            consistency=read_level(self._caller.consistency),
            form="RAW",
            context=context or self._contexts.of(raw),
            monotonic=monotonic,
            max_answer_bytes=MAX_ANSWER_BYTES,
        )
        try:
            answer = await self._caller.call(_GET, request, raw)
        except RefusedError as error:
            if error.reason in ("FOREIGN_TOKEN", "CONTEXT_FROM_NOWHERE"):
                self._contexts.forget(raw)
            raise
        result = GetResult(stored_of(answer.values, self._values), answer.context, tuple(answer.left_out))
        self._contexts.remember(raw, answer.context)
        return result

    async def put(
        self, key: K, value: V, context: str = "", *, only_if: If | None = None, **options: Unpack[WriteOptions]
    ) -> PutResult:
        """Replaces what `context` covers, or without one all values that the coordinating replica has."""
        raw = self._keys.encode(key)
        request = pb.PutRequest(
            raw_key=raw,
            raw_value=self._values.encode(value),
            context=context or self._contexts.of(raw),
            consistency=write_level(self._caller.consistency),
            sloppy=self._caller.sloppy,
            **write_fields(**options),
        )
        if only_if is not None:
            request.if_absent = If.ABSENT in only_if
            request.if_found = If.FOUND in only_if
            request.if_context = If.CONTEXT in only_if
        answer = await self._caller.call(_PUT, request, raw)
        self._contexts.remember(raw, answer.context)
        return PutResult(*acknowledgement(answer), answer.condition_failed)

    async def delete(self, key: K, context: str = "", *, request_id: str = "", retry: bool = False) -> DeleteResult:
        """Deletes what `context` covers, or without one the key with its data types. A missing key is no error."""
        raw = self._keys.encode(key)
        request = pb.DeleteRequest(
            raw_key=raw,
            context=context or self._contexts.of(raw),
            consistency=write_level(self._caller.consistency),
            sloppy=self._caller.sloppy,
            **id_fields(request_id, retry),
        )
        answer = await self._caller.call(_DELETE, request, raw)
        self._contexts.remember(raw, answer.context)
        return DeleteResult(*acknowledgement(answer))

    async def update(
        self, key: K, function: Callable[[tuple[V, ...]], V | Awaitable[V]], **options: Unpack[WriteOptions]
    ) -> V:
        """Replaces the values of a key by what `function` makes of them, and returns that.

        It is called once, with no value, one, or siblings. A concurrent write is not lost: it becomes a sibling.
        The key keeps its expiry. After an unknown outcome, read the key: another update would call `function` again.
        """
        if options.get("request_id") or options.get("retry"):
            raise ValueError("an update takes no request id: its repetition would be another value")
        found = await self.get(key)
        ends = [value.expires_at for value in found.stored if value.expires_at]
        if ends and len(ends) == len(found.stored) and options.get("ttl") is None:
            options["expires_at"] = options.get("expires_at") or max(ends)
        made = function(found.values)
        value: V = await made if inspect.isawaitable(made) else made
        await self.put(key, value, found.context, **options)
        return value

    def get_many(self, keys: Iterable[K]) -> Results[GetResult[V]]:
        """A result or an error for each key, in their order. They are no snapshot."""
        return each(keys, self.get)

    def put_many(
        self, entries: Mapping[K, V] | Iterable[tuple[K, V]], *, ttl: Seconds | None = None
    ) -> Results[PutResult]:
        """A result or an error for each entry, in their order. They are written concurrently, and not atomically."""
        pairs = entries.items() if isinstance(entries, Mapping) else entries
        raw = AsyncKeys(self._caller, BYTES, BYTES)
        raw._contexts = self._contexts
        encoded = [(self._keys.encode(key), self._values.encode(value)) for key, value in pairs]
        return each(encoded, lambda pair: raw.put(*pair, ttl=ttl))

    def delete_many(self, keys: Iterable[K]) -> Results[DeleteResult]:
        """A result or an error for each key, in their order."""
        return each(keys, self.delete)

    async def expire(self, key: K, when: Seconds | datetime) -> None:
        """Lets all that the key has expire after a time, or at an instant."""
        if isinstance(when, datetime):
            await self._expire(key, pb.ExpireRequest(expires_at=to_timestamp(when)))
        else:
            await self._expire(key, pb.ExpireRequest(ttl=to_duration(when)))

    async def persist(self, key: K) -> None:
        """Removes the expiry."""
        await self._expire(key, pb.ExpireRequest())

    def scan(self, prefix: K | None = None, **options: Unpack[ScanOptions[K]]) -> AsyncIterator[KeyEntry[K, V]]:
        """The keys in the order of their bytes. They are fetched page by page, and are no snapshot."""
        request = self._scan_request(prefix, **options)

        async def page(token: str) -> tuple[list[KeyEntry[K, V]], str]:
            request.page_token = token
            answer = await self._caller.call(_SCAN, request)
            return [self._entry(entry) for entry in answer.entries], answer.next_page_token

        return by_token(page)

    async def count(self, prefix: K | None = None, **options: Unpack[ScanOptions[K]]) -> int:
        """The number of keys that `scan` returns."""
        request = self._scan_request(prefix, **options)
        request.count_only = True

        async def page(token: str) -> tuple[list[int], str]:
            request.page_token = token
            answer = await self._caller.call(_SCAN, request)
            return [answer.count], answer.next_page_token

        return sum([count async for count in by_token(page)])

    async def _expire(self, key: K, request: pb.ExpireRequest) -> None:
        level = write_level(self._caller.consistency)
        request.MergeFrom(pb.ExpireRequest(raw_key=self._keys.encode(key), consistency=level))
        await self._caller.call(_EXPIRE, request, request.raw_key)

    def _scan_request(
        self, prefix: K | None, start: K | None = None, end: K | None = None, reverse: bool = False, page_size: int = 0
    ) -> pb.ScanRequest:
        raw_prefix, raw_start, raw_end = (None if k is None else self._keys.encode(k) for k in (prefix, start, end))
        return pb.ScanRequest(
            raw_prefix=raw_prefix,
            raw_start=raw_start,
            raw_end=raw_end,
            reverse=reverse,
            page_size=page_size,
            consistency=read_level(self._caller.consistency),
            form="RAW",
            max_answer_bytes=MAX_ANSWER_BYTES,
        )

    def _entry(self, entry: pb.Entry) -> KeyEntry[K, V]:
        key = self._keys.decode(bytes_of(entry, "key"))
        return KeyEntry(stored_of(entry.values, self._values), entry.context, tuple(entry.left_out), key)

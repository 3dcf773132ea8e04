"""Features on answers that a real node gives only in an outage, or in another release."""

import asyncio
import functools
import itertools
import unittest
from collections.abc import Iterable
from typing import Any
from unittest import mock

import dotkv
from dotkv._collections import AsyncCollections
from dotkv._content import content_of
from dotkv._feeds import AsyncWatch
from dotkv._keys import AsyncKeys
from dotkv._many import each
from dotkv._proto import feed, replication, strict
from dotkv._strict import AsyncStrict
from dotkv._transport.caller import Caller
from dotkv._transport.failure import Code, Failure, Outcome
from dotkv._transport.in_flight import InFlight
from dotkv._types import AsyncTypes

BROKEN = Failure(Code.UNAVAILABLE, "broken")
DOWN = dotkv.NotAppliedError("no node answers", "UNAVAILABLE")


class Script:
    """Stands for a caller and its stream. It gives the answers in their order, and raises those that are errors."""

    consistency = dotkv.Consistency.QUORUM
    sloppy = None
    timeout = 3

    def __init__(self, answers: Iterable[Any]) -> None:
        self.requests: list[Any] = []
        self._answers = iter(answers)

    async def call(self, _: object, request: Any, key: bytes | None = None) -> Any:
        self.requests.append(request)
        return await self.receive(0)

    async def follow(self, *_: object) -> tuple[Script, Any]:
        return self, await self.receive(0)

    async def receive(self, _: float) -> Any:
        answer = next(self._answers)
        if isinstance(answer, Exception):
            raise answer
        return answer

    def leave(self, _: object = None) -> None:
        pass


class ScriptedTest(unittest.IsolatedAsyncioTestCase):
    def let_a_second_pass_with_each_look_at_the_clock(self) -> None:
        clock = mock.Mock(monotonic=itertools.count().__next__)
        for module in ("_feeds", "_resuming", "_strict"):
            self.enterContext(mock.patch(f"dotkv.{module}.time", clock))

    async def reason_of_watch(self, answers: Iterable[Any], **request: Any) -> str:
        self.let_a_second_pass_with_each_look_at_the_clock()
        with self.assertRaises(dotkv.NotAppliedError) as failed:
            async with AsyncWatch(Script(answers), feed.WatchRequest(**request), dotkv.BYTES, dotkv.BYTES) as watch:
                async for _ in watch:
                    pass
        return failed.exception.reason

    async def test_a_watch_that_gets_no_position_is_not_entered(self) -> None:
        answers = [feed.WatchResponse(partitions_unavailable=1)] * 20
        self.assertEqual(await self.reason_of_watch(answers), "TOO_FEW_REPLICAS")

    async def test_a_watch_with_an_end_gives_up_on_partitions_that_do_not_advance(self) -> None:
        for reason, answer in [
            ("STALLED", feed.WatchResponse(token="t", partitions_behind=2, partitions_stalled=2)),
            ("TOO_FEW_REPLICAS", feed.WatchResponse(token="t", partitions_behind=2, partitions_unavailable=1)),
        ]:
            self.assertEqual(await self.reason_of_watch([answer] * 20, token="t", until_caught_up=True), reason)

    async def test_a_watch_with_an_end_does_not_outlast_an_outage(self) -> None:
        answers = [feed.WatchResponse(token="t", partitions_behind=1), BROKEN, DOWN]
        self.assertEqual(await self.reason_of_watch(answers, token="t", until_caught_up=True), "UNAVAILABLE")

    async def test_a_session_forgets_a_context_that_the_cluster_does_not_know(self) -> None:
        for reason in ("FOREIGN_TOKEN", "CONTEXT_FROM_NOWHERE"):
            found = replication.GetResponse(context="seen")
            script = Script([found, dotkv.RefusedError("unknown", reason), found])
            session = AsyncKeys(script, dotkv.BYTES, dotkv.BYTES).session()
            await session.get(b"k")
            with self.assertRaises(dotkv.RefusedError):
                await session.get(b"k")
            await session.get(b"k")
            self.assertEqual([request.context for request in script.requests], ["", "seen", ""])

    async def test_an_update_takes_no_request_id(self) -> None:
        with self.assertRaisesRegex(ValueError, "no request id"):
            await AsyncKeys(Script([]), dotkv.BYTES, dotkv.BYTES).update(b"k", lambda _: b"v", request_id="id")

    async def test_only_the_attempts_after_an_unknown_outcome_are_marked_as_retries(self) -> None:
        too_few = Failure(Code.UNAVAILABLE, "too few", outcome=Outcome.NOT_APPLIED)
        answers = iter([too_few, BROKEN, too_few, replication.PutResponse()])
        marks = []

        async def call(_: object, request: Any, __: float) -> Any:
            marks.append(request.retry)
            return next(answers)

        def attempt(_: object, node: object, seconds: float, send: Any) -> Any:
            return send(node, mock.Mock(call=call), seconds)

        cluster = mock.Mock(is_closed=False, loop=asyncio.get_running_loop(), in_flight=InFlight(1))
        self.enterContext(mock.patch("dotkv._transport.caller._attempt", attempt))
        await AsyncKeys(Caller(mock.Mock(cluster=lambda: cluster), 600), dotkv.BYTES, dotkv.BYTES).put(b"k", b"v")
        self.assertEqual(marks, [False, False, True, True])

    async def test_a_program_marks_the_retry_of_a_write_whose_id_it_names(self) -> None:
        script = Script(itertools.repeat(mock.MagicMock()))
        keys, types, collections = (
            feature(script, dotkv.BYTES, dotkv.BYTES) for feature in (AsyncKeys, AsyncTypes, AsyncCollections)
        )
        for write in [
            functools.partial(keys.put, b"k", b"v"),
            functools.partial(keys.delete, b"k"),
            functools.partial(types.add, b"k"),
            functools.partial(types.remove_element, b"k", b"v"),
            functools.partial(collections.set(b"k").add, b"v"),
            functools.partial(collections.list(b"k").pop),
            functools.partial(collections.expire, b"k", 60),
        ]:
            await write(request_id="id", retry=True)
            self.assertEqual((script.requests[-1].request_id, script.requests[-1].retry), ("id", True))
            with self.assertRaisesRegex(ValueError, "needs the request_id"):
                await write(retry=True)

    async def test_a_strict_update_that_always_loses_is_contended(self) -> None:
        self.let_a_second_pass_with_each_look_at_the_clock()
        script = Script([strict.GetResponse(), strict.PutResponse(result="CONDITION_FAILED")] * 20)
        with self.assertRaises(dotkv.NotAppliedError) as failed:
            await AsyncStrict(script, dotkv.BYTES).update("k", lambda _: b"v")
        self.assertEqual(failed.exception.reason, "CONTENDED")

    async def test_refusals_of_many_keys_are_not_taken_for_an_outage(self) -> None:
        async def refuse(_: int) -> None:
            await asyncio.sleep(0)
            raise dotkv.RefusedError("not yours", "PERMISSION_DENIED")

        asyncio.get_running_loop().set_debug(False)
        self.assertEqual({error.reason for error in await each(range(1000), refuse)}, {"PERMISSION_DENIED"})

    async def test_a_closed_client_gives_the_reason_that_the_java_client_gives(self) -> None:
        db = dotkv.AsyncDotKv("localhost:1")
        await db.close()
        with self.assertRaises(dotkv.RefusedError) as refused:
            await db.keys().get("k")
        self.assertEqual(refused.exception.reason, "CLIENT_CLOSED")

    def test_large_collections_have_the_names_of_their_types_also_from_a_newer_node(self) -> None:
        content = content_of(replication.Content(large=["SET", 99]), dotkv.BYTES)
        self.assertEqual(content.large, ("SET", "UNKNOWN"))

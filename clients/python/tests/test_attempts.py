import asyncio
import pickle
import unittest

import dotkv
from dotkv._many import each
from dotkv._transport.attempts import Attempts, Verdict, verdict
from dotkv._transport.failure import Code, Failure, Outcome, silence
from dotkv._transport.in_flight import InFlight
from dotkv._transport.rpc import REPLICATION, STRICT, Rpc

READ = Rpc(REPLICATION, "Get", None)
WRITE = Rpc(REPLICATION, "Put", None, is_write=True)
BROKEN = Failure(Code.UNAVAILABLE, "broken")
TOO_FEW = Failure(Code.UNAVAILABLE, "too few", reason="TOO_FEW_REPLICAS", outcome=Outcome.NOT_APPLIED)
INVALID = Failure(Code.INVALID_ARGUMENT, "invalid", reason="INVALID_REQUEST")


class AttemptsTest(unittest.TestCase):
    def test_the_verdict_of_a_write_is_unknown_unless_it_was_not_sent_or_a_node_says_otherwise(self):
        for failure, of_write, of_read in [
            (BROKEN, Verdict.UNKNOWN_OUTCOME, Verdict.NOT_APPLIED),
            (BROKEN.unsent(), Verdict.NOT_APPLIED, Verdict.NOT_APPLIED),
            (silence("a:1"), Verdict.UNKNOWN_OUTCOME, Verdict.NOT_APPLIED),
            (TOO_FEW, Verdict.NOT_APPLIED, Verdict.NOT_APPLIED),
            (INVALID, Verdict.REFUSED, Verdict.REFUSED),
            (Failure(Code.RESOURCE_EXHAUSTED, ""), Verdict.NOT_APPLIED, Verdict.NOT_APPLIED),
            (Failure(Code.RESOURCE_EXHAUSTED, "gRPC message exceeds maximum size 9"), Verdict.REFUSED, Verdict.REFUSED),
            (Failure(Code.ABORTED, "", reason="TOO_MANY_BYTES"), Verdict.UNKNOWN_OUTCOME, Verdict.NOT_APPLIED),
            (Failure(Code.INTERNAL, ""), Verdict.UNKNOWN_OUTCOME, Verdict.DEFECT),
            (Failure(Code(99), ""), Verdict.UNKNOWN_OUTCOME, Verdict.DEFECT),
        ]:
            with self.subTest(failure):
                self.assertEqual((verdict(failure, True), verdict(failure, False)), (of_write, of_read))

    def test_an_outcome_that_was_unknown_stays_so(self):
        attempts = Attempts(WRITE, 20, 0)
        self.assertEqual(attempts.failed(BROKEN, 1, ends_round=False), 0)
        self.assertIsNone(attempts.failed(INVALID, 2, ends_round=False))
        error = pickle.loads(pickle.dumps(attempts.error("id")))
        self.assertEqual((type(error), error.request_id), (dotkv.UnknownOutcomeError, "id"))

    def test_a_retry_that_is_not_applied_leaves_the_outcome_unknown_and_a_refusal_is_told(self):
        for failure, kind in [(TOO_FEW, dotkv.UnknownOutcomeError), (INVALID, dotkv.RefusedError)]:
            attempts = Attempts(WRITE, 20, 0)
            attempts.failed(failure, 20, ends_round=True)
            error = attempts.error("id", is_retry=True)
            self.assertEqual((type(error), error.reason), (kind, failure.reason))

    def test_what_a_node_has_explained_is_told_in_place_of_the_last_timeout(self):
        attempts = Attempts(WRITE, 20, 0)
        attempts.failed(TOO_FEW, 1, ends_round=False)
        self.assertIsNone(attempts.failed(silence("a:1").unsent(), 20, ends_round=False))
        error = attempts.error("")
        self.assertEqual((type(error), error.reason), (dotkv.NotAppliedError, "TOO_FEW_REPLICAS"))

    def test_a_write_is_not_repeated_when_its_id_may_be_forgotten(self):
        attempts = Attempts(Rpc(STRICT, "Put", None, is_write=True), 600, 0)
        attempts.failed(BROKEN, 50, ends_round=False)
        self.assertEqual(attempts.seconds(50), 5)
        self.assertIsNone(attempts.failed(TOO_FEW, 55, ends_round=False))

    def test_a_write_that_was_not_applied_gets_no_attempt_that_is_too_short(self):
        self.assertIsNone(Attempts(WRITE, 20, 0).failed(TOO_FEW, 19.9, ends_round=False))
        self.assertEqual(Attempts(READ, 20, 0).failed(TOO_FEW, 19.9, ends_round=False), 0)

    def test_many_calls_are_not_sent_after_all_in_flight_have_failed(self):
        async def fail(_):
            await asyncio.sleep(0)
            raise dotkv.NotAppliedError("down", "UNAVAILABLE")

        reasons = [error.reason for error in asyncio.run(each(range(10_000), fail))]
        self.assertEqual((reasons[0], set(reasons[256:]), len(reasons)), ("UNAVAILABLE", {"NOT_SENT"}, 10_000))

    def test_an_attempt_gets_more_time_after_it_had_too_little(self):
        attempts = Attempts(READ, 20, 0)
        self.assertEqual(attempts.seconds(0), 2)
        attempts.failed(silence("a:1"), 2, ends_round=False)
        self.assertEqual((attempts.seconds(2), attempts.seconds(19)), (4, 1))

    def test_rounds_pause_for_up_to_a_second_or_as_a_node_asks(self):
        attempts = Attempts(READ, 20, 0)
        pauses = [attempts.failed(BROKEN, 0, ends_round=True) for _ in range(10)]
        self.assertTrue(0 < pauses[0] <= 0.05 and 0.5 <= pauses[-1] <= 1, pauses)
        self.assertEqual(attempts.failed(Failure(Code.RESOURCE_EXHAUSTED, "", retry_after=3), 0, ends_round=True), 3)

    def test_a_call_that_no_node_offers_is_refused_after_one_round(self):
        attempts = Attempts(WRITE, 20, 0)
        self.assertEqual(attempts.failed(Failure(Code.UNIMPLEMENTED, ""), 0, ends_round=False), 0)
        self.assertIsNone(attempts.failed(Failure(Code.UNIMPLEMENTED, ""), 0, ends_round=True))
        self.assertIsInstance(attempts.error(""), dotkv.RefusedError)


class InFlightTest(unittest.IsolatedAsyncioTestCase):
    async def test_places_go_in_order_and_none_is_lost_to_a_call_that_gives_up(self):
        bound = InFlight(4)
        never = asyncio.get_running_loop().time() + 1000
        self.assertEqual([bound.places_for(size) for size in (1, 64 << 10, 64 << 20)], [1, 2, 4])
        self.assertTrue(await bound.take(3, never))
        self.assertFalse(await bound.take(2, 0))
        large, small = (asyncio.create_task(bound.take(places, never)) for places in (4, 1))
        await asyncio.sleep(0)
        self.assertFalse(small.done())
        bound.give(3)
        large.cancel()
        self.assertTrue(await small)
        bound.give(1)
        self.assertTrue(await bound.take(4, 0))
        self.assertFalse(await bound.take(1, 0))

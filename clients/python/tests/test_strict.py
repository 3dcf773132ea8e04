from concurrent.futures import ThreadPoolExecutor

from support import ClusterTest

import dotkv


class StrictTest(ClusterTest):
    def test_a_compare_and_set_tells_the_current_value(self):
        strict = self.db.strict()
        self.assertIsNone(strict.get(self.key))
        first = strict.put(self.key, "ann", if_absent=True)
        second = strict.put(self.key, "ben", if_version=0)
        self.assertEqual((bool(first), bool(second), second.current.value), (True, False, "ann"))
        self.assertTrue(strict.put(self.key, "", if_version=first.version, ttl=3600))
        self.assertIsNotNone(strict.get(self.key).ttl)
        self.assertTrue(strict.persist(self.key))
        self.assertIsNone(strict.get(self.key).ttl)
        self.assertFalse(strict.delete(self.key, if_value="ann"))
        self.assertTrue(strict.delete(self.key, if_value=""))
        self.assertFalse(strict.expire(self.key, 60))

    def test_a_mistaken_condition_writes_nothing(self):
        strict = self.db.strict()
        self.assertRaises(TypeError, strict.put, self.key, "a", if_absnet=True)
        self.assertRaises(TypeError, strict.put, self.key, "a", if_version=None)
        self.assertRaises(ValueError, strict.increment, self.key, if_absent=True, if_version=1)
        self.assertIsNone(strict.get(self.key))

    def test_a_batch_applies_all_or_nothing(self):
        strict = self.db.strict()
        ann, ben = f"{{{self.key}}}ann", f"{{{self.key}}}ben"
        self.assertEqual(strict.increment(ann, 10).number, 10)
        transfer = strict.batch().increment(ben, 7).increment(ann, -7, min=0)
        self.assertEqual(strict.apply(transfer).numbers, (7, 3))
        again = strict.apply(transfer)
        self.assertEqual((again.verdict, again.current[ann].value), (dotkv.Verdict.OUT_OF_BOUNDS, "3"))
        self.assertEqual([(e.key, e.value) for e in strict.scan(f"{{{self.key}}}")], [(ann, "3"), (ben, "7")])

    def test_updates_of_many_threads_lose_nothing(self):
        strict = self.db.strict(dotkv.JSON)
        with ThreadPoolExecutor(4) as threads:
            counts = threads.map(lambda _: strict.update(self.key, lambda count: (count or 0) + 1), range(12))
        self.assertCountEqual(counts, range(1, 13))

    def test_a_sequence_increases(self):
        numbers = self.db.strict().next_range(self.key, 3)
        self.assertEqual(len(numbers), 3)
        self.assertGreater(self.db.strict().next(self.key), numbers[-1])


class LocksTest(ClusterTest):
    def test_a_lock_excludes_others_until_it_is_released(self):
        locks = self.db.locks()
        waiting = locks.lock(self.key, ttl=60)
        with ThreadPoolExecutor(1) as thread, locks.lock(self.key, ttl=60, value="ann") as first:
            token = first.token
            self.assertEqual([(holder.value, holder.token) for holder in locks.holders(self.key)], [("ann", token)])
            self.assertFalse(locks.lock(self.key, wait=0).acquire())
            self.assertRaises(dotkv.LockHeldError, locks.lock(self.key, wait=0.05).__enter__)
            acquired = thread.submit(waiting.acquire)
        self.assertEqual((acquired.result(), first.is_held, waiting.is_held), (True, False, True))
        self.assertGreater(waiting.token, token)
        waiting.release()
        self.assertEqual(locks.holders(self.key), ())


class FeedsTest(ClusterTest):
    def test_a_watch_has_the_changes_after_it_was_entered(self):
        self.db.with_consistency(dotkv.Consistency.ALL).keys().put(self.key + "/early", "a")
        with self.db.feeds().watch(self.key) as watch:
            self.db.keys().put(self.key + "/late", "b")
            change = next(iter(watch))
            self.assertEqual((change.key, change.content.values), (self.key + "/late", ("b",)))
            self.db.keys().delete(change.key)
            self.assertIn(dotkv.ChangeKind.DELETED, (change.kind for change in watch))
            with ThreadPoolExecutor(1) as thread:
                rest = thread.submit(list, watch)
                watch.close()
            self.assertLessEqual({change.key for change in rest.result()}, {change.key})

    def test_a_group_continues_behind_its_commit(self):
        feeds, key = self.db.feeds(), "history/" + self.key
        keys = self.db.with_consistency(dotkv.Consistency.ALL).keys()

        def consume():
            with feeds.watch(key=key, mode=dotkv.WatchMode.EVENTS, group=self.key, until_caught_up=True) as watch:
                batches = list(watch.batches())
            feeds.commit(self.key, batches[-1].token)
            return [change for batch in batches for change in batch.changes]

        keys.put(key, "placed")
        [placed] = consume()
        keys.put(key, "paid")
        self.assertEqual([change.content.values for change in consume()], [("paid",)])
        self.assertEqual(feeds.read_at(key, placed.time).values, ("placed",))
        feeds.delete_group(self.key)

    def test_a_watch_that_cannot_be_served_is_refused(self):
        with self.assertRaises(dotkv.RefusedError) as refused:
            list(self.db.feeds().watch(self.key, mode=dotkv.WatchMode.EVENTS))
        self.assertEqual(refused.exception.reason, "NO_HISTORY")

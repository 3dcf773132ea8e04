import math

from support import ClusterTest

import dotkv


class CollectionsTest(ClusterTest):
    def test_a_set_is_read_in_pages(self):
        members = self.db.collections().set(self.key)
        numbers = [str(number) for number in range(100)]
        self.assertEqual((members.add(*numbers), members.add("7"), members.remove("0", "none")), (100, 0, 1))
        self.assertEqual(("7" in members, "0" in members, members.size()), (True, False, 99))
        self.assertCountEqual(members.scan(page_size=40), numbers[1:])

    def test_a_hash_has_a_codec_for_fields_and_one_for_values(self):
        fields = self.db.collections(dotkv.JSON).hash(self.key, dotkv.BYTES)
        self.assertEqual(fields.put_many({b"\xff": [1], b"n": 2}), 2)
        self.assertEqual((fields.put(b"", 0), fields.increment(b"n", 5), fields.get(b"none")), (True, 7, None))
        self.assertEqual(fields.get_many(b"n", b"none", b""), {b"n": 7, b"": 0})
        self.assertEqual(fields.remove(b""), 1)
        self.assertEqual(dict(fields.scan()), {b"\xff": [1], b"n": 7})

    def test_a_sorted_set_has_ranges_by_score_and_by_rank(self):
        board = self.db.collections().sorted_set(self.key)
        board.add_many({"a": 0, "b": 1, "c": math.inf})
        self.assertEqual((board.increment("b", 0.5), board.score("a"), board.score("none")), (1.5, 0, None))
        self.assertEqual((board.rank("a"), board.rank("a", reverse=True), board.rank("none")), (0, 2, None))
        self.assertEqual(list(board.scan(above=0, below=math.inf)), [("b", 1.5)])
        self.assertEqual(list(board.scan(reverse=True, offset=1, limit=2, page_size=1)), [("b", 1.5), ("a", 0)])
        self.assertRaises(ValueError, board.scan, min=0, above=0)
        self.assertEqual(board.pop(highest=True), [("c", math.inf)])

    def test_a_pop_that_is_repeated_under_its_id_takes_one_value(self):
        queue = self.db.collections().list(self.key)
        self.assertEqual((queue.push("b", "c"), queue.push("a", front=True)), (2, 3))
        self.assertEqual((queue.pop(request_id="once"), queue.pop(request_id="once")), (["a"], ["a"]))
        self.assertEqual(list(queue), ["b", "c"])
        self.assertEqual(queue.pop(5, back=True), ["c", "b"])

    def test_a_whole_collection_expires_and_is_deleted(self):
        collections = self.db.collections()
        collections.list(self.key).push("a")
        with self.assertRaises(dotkv.RefusedError) as refused:
            collections.set(self.key).add("a")
        self.assertEqual(refused.exception.reason, "WRONG_KIND")
        self.assertTrue(collections.expire(self.key, 3600))
        self.assertIsNotNone(collections.describe(self.key).expires_at)
        self.assertTrue(collections.persist(self.key))
        self.assertEqual(collections.describe(self.key), dotkv.CollectionInfo(dotkv.CollectionKind.LIST, 1, None))
        self.assertEqual((collections.delete(self.key), collections.describe(self.key)), (True, None))

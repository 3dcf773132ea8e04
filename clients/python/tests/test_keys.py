import os
from datetime import UTC, datetime, timedelta
from unittest import mock

from support import ROOT, ClusterTest, endpoints, eventually

import dotkv
from dotkv._transport import pipeline
from dotkv._transport.partitions import partition_of


class KeysTest(ClusterTest):
    def test_an_update_resolves_siblings(self):
        keys = self.db.keys()
        seen = keys.put(self.key, "milk").context
        keys.put(self.key, "bread", seen)
        keys.put(self.key, "eggs", seen)
        self.assertTrue(keys.get(self.key).has_siblings)
        self.assertEqual(keys.update(self.key, lambda values: "+".join(sorted(values))), "bread+eggs")
        self.assertEqual(keys.get(self.key).values, ("bread+eggs",))
        keys.delete(self.key)
        self.assertIsNone(keys.get(self.key).newest)

    def test_the_function_of_an_update_can_call_the_client_and_fail(self):
        keys = self.db.keys()
        keys.update(self.key, lambda _: keys.put(self.key, "concurrent") and "mine")
        with self.assertRaises(ZeroDivisionError):
            keys.update(self.key, lambda _: 1 / 0)
        self.assertCountEqual(keys.get(self.key).values, ["concurrent", "mine"])

    def test_a_session_replaces_only_what_it_has_seen_of_the_keys_that_it_remembers(self):
        session = self.db.keys().session(max_keys=1)
        session.put(self.key, "first")
        self.db.keys().update(self.key, lambda _: "other")
        session.put(self.key, "second")
        self.assertCountEqual(session.get(self.key).values, ["other", "second"])
        session.put(self.key, "merged")
        self.assertEqual(self.db.keys().get(self.key).values, ("merged",))
        session.get(self.key + "2")
        self.assertEqual(session._keys._contexts.of(self.key.encode()), "")

    def test_codecs_keep_values_of_any_size(self):
        for codec, value in [
            (dotkv.TEXT, ""),
            (dotkv.TEXT, "grüße"),
            (dotkv.JSON, {"a": [1, None, "日本"]}),
            (dotkv.BYTES, b"\xff" + os.urandom((1 << 20) - 1)),
        ]:
            keys, key = self.db.keys(codec, dotkv.BYTES), b"\xfe" + os.urandom(16)
            keys.put(key, value)
            self.assertEqual(keys.get(key).values, (value,))
        self.assertRaises(UnicodeDecodeError, self.db.keys(dotkv.TEXT, dotkv.BYTES).get, key)
        keys.delete(key)

    def test_a_condition_that_fails_writes_nothing(self):
        keys = self.db.keys()
        self.assertTrue(keys.put(self.key, "a", only_if=dotkv.If.FOUND).condition_failed)
        self.assertFalse(keys.put(self.key, "b", only_if=dotkv.If.ABSENT).condition_failed)
        self.assertTrue(keys.put(self.key, "c", only_if=dotkv.If.ABSENT).condition_failed)
        seen = keys.get(self.key)
        self.assertEqual(seen.values, ("b",))
        unchanged = dotkv.If.FOUND | dotkv.If.CONTEXT
        puts = [keys.put(self.key, value, seen.context, only_if=unchanged) for value in "de"]
        self.assertEqual([put.condition_failed for put in puts], [False, True])

    def test_an_expiry_is_set_changed_and_removed(self):
        keys = self.db.keys()
        instant = datetime(2100, 1, 1, 0, 0, 0, 5000, UTC)
        keys.put(self.key, "a", ttl=timedelta(hours=1))
        self.assertLess(keys.get(self.key).stored[0].expires_at, instant)
        keys.expire(self.key, instant)
        self.assertEqual(keys.get(self.key).stored[0].expires_at, instant)
        keys.persist(self.key)
        self.assertIsNone(keys.get(self.key).stored[0].expires_at)

    def test_many_keys_succeed_or_fail_alone_and_a_scan_finds_them(self):
        keys = self.db.keys()
        names = [f"{self.key}/{number:03}" for number in range(150)]
        refused, *stored = keys.put_many({"": "no key"} | {name: name for name in names})
        self.assertEqual((type(refused), refused.reason), (dotkv.RefusedError, "INVALID_REQUEST"))
        self.assertEqual({type(result) for result in stored}, {dotkv.PutResult})
        self.assertEqual([result.newest for result in keys.get_many(names)], names)
        self.assertEqual([entry.key for entry in keys.scan(self.key, page_size=60)], names)
        between = keys.scan(start=names[1], end=names[3], reverse=True)
        self.assertEqual([entry.newest for entry in between], [names[2], names[1]])
        keys.delete_many(entry.key for entry in keys.scan(self.key, end=names[10]))
        self.assertEqual(keys.count(self.key, page_size=100), 140)

    def test_an_update_keeps_the_expiry(self):
        keys, strict = self.db.keys(), self.db.strict()
        instant = datetime(2100, 1, 1, tzinfo=UTC)
        keys.put(self.key, "a", expires_at=instant)
        keys.update(self.key, lambda _: "b")
        self.assertEqual([value.expires_at for value in keys.get(self.key).stored], [instant])
        strict.put(self.key, "a", ttl=3600)
        strict.update(self.key, lambda _: "b")
        self.assertIsNotNone(strict.get(self.key).ttl)

    def test_what_a_codec_refuses_costs_no_other_key_of_many(self):
        keys, other = self.db.keys(), self.key + "/binary"
        with self.assertRaises(TypeError):
            keys.put_many({self.key: "text", other: 5})
        self.assertIsNone(keys.get(self.key).newest)
        self.db.keys(dotkv.BYTES).put_many({self.key: b"text", other: b"\xff"})
        text, binary = keys.get_many([self.key, other])
        self.assertEqual((text.newest, binary.reason), ("text", "CODEC"))

    def test_an_idle_pipeline_is_closed_and_opened_again(self):
        with (
            mock.patch.object(pipeline, "_IDLE_SECONDS", 0),
            mock.patch.object(
                pipeline.Pipeline, "__init__", autospec=True, side_effect=pipeline.Pipeline.__init__
            ) as opened,
        ):
            eventually(lambda: self.db.keys().put(self.key, "a") and opened.call_count > 3)

    def test_a_single_call_that_is_refused_has_the_reason_of_the_node(self):
        with self.assertRaises(dotkv.RefusedError) as refused:
            self.db.keys().expire(self.key, 60)
        self.assertEqual(refused.exception.reason, "CHANGE_IMPOSSIBLE")

    def test_mistakes_are_named_before_anything_is_sent(self):
        keys = self.db.keys()
        self.assertRaisesRegex(TypeError, "dotkv.BYTES", keys.put, self.key, b"bytes")
        self.assertRaises(TypeError, self.db.keys(dotkv.BYTES).put, self.key, 5)
        self.assertRaisesRegex(TypeError, "tll", keys.put, self.key, "a", tll=5)
        self.assertRaisesRegex(TypeError, "not one", keys.get_many, self.key)
        self.assertRaisesRegex(ValueError, "above zero", keys.put, self.key, "a", ttl=0)
        self.assertRaisesRegex(ValueError, "time zone", keys.put, self.key, "a", expires_at=datetime(2100, 1, 1))
        for wrong in ("", "localhost", "a:0", "::1:3001", "http://a:1", "a:1,", "a..b:1", []):
            self.assertRaisesRegex(ValueError, "host:port", dotkv.DotKv, wrong)
        self.assertFalse(keys.get(self.key).is_found)


class ClusterViewTest(ClusterTest):
    def test_partitions_are_those_of_the_nodes(self):
        lines = (ROOT / "examples/clients/partition-vectors.tsv").read_text("utf-8").splitlines()
        for key, partitions, partition in (line.split("\t") for line in lines[1:]):
            self.assertEqual(partition_of(key.encode(), int(partitions)), int(partition), key)

    def test_partitions_follow_the_rule_of_their_database(self):
        rules = ("slot", "slot", "database")
        prefix = bytes.fromhex("ff00646b760064ff9c41e70bd258a6")
        for key, slot in ((b"foo", 12182), (b"a{foo}{b}", 12182), (b"foo{}{bar}", 8363), (prefix + b"\1foo", 12182)):
            self.assertEqual(partition_of(key, 256, rules), slot >> 6, key)
        self.assertEqual(partition_of(prefix + b"\2foo", 256, rules), 2)
        self.assertEqual(partition_of(b"\xff\0dkv\0skfoo", 256, rules), partition_of(b"\xff\0dkv\0skfoo", 256))

    def test_a_client_that_knows_one_node_sends_each_key_to_its_preferred_replica(self):
        layout = self.db.admin().layout()
        members = {member.name: member.endpoint for member in self.db.admin().status().members}
        self.assertCountEqual(members.values(), endpoints())
        for name, endpoint in members.items():
            key = next(k for k in map(str, range(999)) if layout[partition_of(k.encode(), len(layout))][0] == name)
            eventually(lambda key=key, endpoint=endpoint: self._refuser_of(key) == endpoint)

    def _refuser_of(self, key):
        with self.assertRaises(dotkv.RefusedError) as refused:
            self.db.keys().get(key, "not a context")
        return refused.exception.endpoint

    def test_a_plan_changes_nothing(self):
        admin = self.db.admin()
        before = admin.status()
        self.assertTrue(all("n9" in move.next for move in admin.plan(join="n9").moves))
        self.assertRaises(dotkv.RefusedError, admin.rebalance, admin.plan(join="n9"))
        self.assertRaises(dotkv.RefusedError, admin.plan, leave="n9")
        self.assertEqual(admin.rebalance(admin.plan()), 0)
        self.assertEqual(admin.status().layout_version, before.layout_version)


class TypesTest(ClusterTest):
    def test_an_addition_with_the_same_id_counts_once(self):
        types = self.db.with_consistency(dotkv.Consistency.ALL).types()
        added = types.add(self.key, 5)
        types.add(self.key, 5, request_id=added.request_id)
        types.add(self.key, -2)
        types.add(self.key, 0)
        self.assertEqual((types.counter(self.key), len(added.acknowledged_by)), (3, 3))

    def test_sets_combine_in_the_order_of_their_bytes(self):
        types = self.db.types(dotkv.BYTES)
        for key, element in [("a", b"\x80"), ("a", "é".encode()), ("a", b"x"), ("a", b"gone"), ("b", b"x")]:
            types.add_element(self.key + key, element)
        types.remove_element(self.key + "a", b"gone")
        self.assertEqual(types.elements(self.key + "a"), (b"x", b"\x80", "é".encode()))
        self.assertEqual(types.combine(dotkv.SetOperation.INTERSECTION, self.key + "a", self.key + "b"), (b"x",))

    def test_one_update_changes_every_type(self):
        types = self.db.types()
        change = types.change()
        change.flag.enable()
        change.disable_wins_flag.disable()
        change.last_write.write("")
        change.remove_wins_set.add("a", "b")
        change.field("old").counter.add()
        change.field("inner").field("name").register.write("ann")
        types.update(self.key, change)
        change = types.change()
        change.map.remove("old")
        change.remove_wins_set.remove("a")
        types.update(self.key, change)
        found = types.read(self.key)
        self.assertEqual((found.flag, found.disable_wins_flag, found.last_write), (True, False, ""))
        self.assertEqual((found.remove_wins_set, list(found.map)), (("b",), ["inner"]))
        self.assertEqual(found.map["inner"].map["name"], dotkv.Content(("ann",), 0, (), (), False, True, None, {}, ()))

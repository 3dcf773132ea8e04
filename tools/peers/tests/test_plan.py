"""Which systems the rows need, and in which order."""

import itertools
import tempfile
import unittest
from pathlib import Path

from peers import rows
from peers.rows import Selection
from peers.systems import Data, DotKv

EVERYTHING = Selection(Path("build"), ["rocksdb", "log"], rows.PEERS, 100_000)


def names(row: str, selection: Selection = EVERYTHING) -> list[list[str]]:
    return [[system.name for system in step.systems()] for step in rows.plan([rows.ROWS[row]], selection)]


class PlanTest(unittest.TestCase):
    def test_equal_names_mean_equal_systems(self) -> None:
        systems = {system for step in rows.plan(list(rows.ROWS.values()), EVERYTHING) for system in step.systems()}
        self.assertEqual(len(systems), len({system.name for system in systems}))

    def test_synced_and_periodic_clusters_do_not_run_together(self) -> None:
        durability = (step.row.sync for step in rows.plan(rows.USUAL, EVERYTHING))
        self.assertEqual([sync for sync, _ in itertools.groupby(durability)], [True, False])

    def test_each_side_has_the_durability_of_its_row(self) -> None:
        self.assertEqual(names("put")[0][2:], ["etcd", "Cassandra batch", "Valkey", "durable floor"])
        self.assertEqual(names("periodic")[0][1:], ["DotKV log periodic", "Cassandra periodic", "floor"])

    def test_a_long_row_takes_one_engine_at_a_time(self) -> None:
        self.assertEqual(names("keys-get")[0], ["DotKV log, 10,000,000 keys", "DotKV log, 1,000,000 keys"])

    def test_another_build_is_a_baseline_with_the_same_engine(self) -> None:
        [step] = rows.plan([rows.ROWS["get"]], Selection(Path("new"), ["log"], [], 10, other_home=Path("old")))
        commands = [system.commands([1, 2, 3], Path("data"))[0] for system in step.systems()]
        self.assertEqual([command[0] for command in commands], ["new/bin/dotkv", "old/bin/dotkv"])
        self.assertEqual(commands[0][1:], commands[1][1:])

    def test_builds_differ_if_any_of_their_jars_does(self) -> None:
        versions = []
        for code in ("old", "old", "new"):
            home = Path(self.enterContext(tempfile.TemporaryDirectory()))
            (home / "lib").mkdir()
            (home / "lib/dotkv.jar").write_text("only a manifest")
            (home / "lib/kernel.jar").write_text(code)
            versions.append(DotKv(name="DotKV", data=Data(10), home=home, engine="log").version())
        self.assertEqual(versions[0], versions[1])
        self.assertNotEqual(versions[0], versions[2])

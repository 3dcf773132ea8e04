"""Which rounds count, the ratios, and the report."""

import unittest
from dataclasses import replace
from xml.etree import ElementTree

from peers import report, rounds, ycsb
from peers.processes import Failure
from peers.report import Report
from peers.rounds import Limits, Ratio, Turn

LIMITS = Limits()


def etcd(number: int, operations: int) -> Turn:
    return Turn(row="put", round=number, system="etcd", version="3.4", operations=operations, seconds=1)


def log(number: int, operations: int) -> Turn:
    return replace(etcd(number, operations), system="DotKV log", version="a", engine="log", against={"etcd": "etcd"})


def ratio(*turns: Turn) -> Ratio | None:
    return rounds.ratio(rounds.pairs(rounds.newest(turns), "log", "etcd"), lambda turn: turn.rate, LIMITS)


class RoundsTest(unittest.TestCase):
    def test_a_ratio_is_formed_within_each_round(self) -> None:
        turns = log(1, 200), etcd(1, 100), etcd(2, 50), log(2, 150), log(3, 100), etcd(3, 10)
        self.assertEqual(ratio(*turns), Ratio(median=3, lowest=2, highest=10, rounds=3))

    def test_a_round_counts_at_the_limits(self) -> None:
        self.assertIsNotNone(ratio(replace(log(1, 2), jit_percent=5, idle_percent=25), etcd(1, 1)))

    def test_a_flaw_of_either_side_spoils_a_round(self) -> None:
        def flawed(turn: Turn) -> list[Turn]:
            return [
                *(replace(turn, jit_percent=5.1), replace(turn, idle_percent=25.1)),
                *(replace(turn, errors=1), replace(turn, missing=1), replace(turn, operations=0)),
            ]

        for subject, baseline in zip(flawed(log(1, 2)), flawed(etcd(1, 1)), strict=True):
            self.assertIsNone(ratio(subject, etcd(1, 1)))
            self.assertIsNone(ratio(log(1, 2), baseline))

    def test_an_interrupted_round_is_not_paired_with_another_run(self) -> None:
        self.assertIsNone(ratio(log(1, 2), replace(etcd(1, 1), run="later")))

    def test_runs_of_one_build_add_up(self) -> None:
        later = (replace(turn, run="later") for turn in (log(1, 4), etcd(1, 1)))
        self.assertEqual(ratio(log(1, 2), etcd(1, 1), *later), Ratio(3, 2, 4, 2))

    def test_a_new_build_replaces_the_rounds_of_the_one_before(self) -> None:
        later = replace(log(1, 4), run="later", version="b"), replace(etcd(1, 1), run="later")
        self.assertEqual(ratio(log(1, 2), etcd(1, 1), *later), Ratio(4, 4, 4, 1))

    def test_a_saved_turn_is_read_back(self) -> None:
        self.assertEqual(rounds.parse(log(1, 2).to_json() + "\n"), [log(1, 2)])


class ReportTest(unittest.TestCase):
    def test_the_tables_have_ratios_and_medians(self) -> None:
        subject = replace(log(1, 2000), server_cpu_seconds=0.1, client_cpu_seconds=0.01, p50_us=500, p99_us=2000)
        subject = replace(subject, p999_us=30_000, resident_bytes=10**9)
        text = Report([subject, etcd(1, 1000), replace(log(2, 1), errors=3), etcd(2, 1000)], LIMITS).markdown()
        self.assertIn("| synced put | etcd | **2.00** (2.00–2.00; 1) |", text)
        self.assertIn("| synced put | DotKV log | 2,000 | 50 | 5.0 | 0.50 | 2.0 | 30 | 1,000 | 3 / 0 |", text)
        self.assertIn("etcd has the version", " ".join(text.split()))
        self.assertNotIn("Valkey", text)

    def test_a_row_in_which_nothing_counts_has_a_dash_and_no_plot(self) -> None:
        result = Report([log(1, 2), replace(etcd(1, 1), jit_percent=30)], LIMITS)
        self.assertIn("| synced put | etcd | – |", result.markdown())
        self.assertEqual(result.plots(), {})

    def test_a_row_of_latency_compares_the_p50(self) -> None:
        turns = replace(log(1, 9), row="one-put", p50_us=100), replace(etcd(1, 1), row="one-put", p50_us=400)
        self.assertIn("| etcd | **0.25**", Report(turns, LIMITS).markdown())

    def test_sustained_puts_are_compared_by_medians_from_their_fifth_minute_on(self) -> None:
        rates = [1, 1, 1, 1, 120, 100, 100, 80, 100, 50, 90, 90, 200, 90]
        turns = [replace(log(n, rate), row="sustained", p50_us=10, p999_us=10 * n) for n, rate in enumerate(rates, 1)]
        turns = [replace(turn, server_cpu_seconds=turn.round, client_cpu_seconds=2) for turn in turns]
        text = Report(turns, LIMITS).markdown()
        self.assertIn("| `log` | 14 | 100 | 0.90 / 0.50 | 3.5 / 6.0 | 9.5 / 14.0 | 0 |", text)

    def test_the_plots_are_well_formed_and_linked(self) -> None:
        result = Report([log(1, 30), etcd(1, 1), replace(log(1, 5), row="sustained", against={})], LIMITS)
        self.assertEqual(set(result.plots()), {report.RATIOS_PLOT, report.MINUTES_PLOT})
        for path, plot in result.plots().items():
            self.assertIn(f"]({path})", result.markdown())
            self.assertIn("log", ElementTree.fromstring(plot).itertext())

    def test_only_the_text_between_the_markers_is_replaced(self) -> None:
        page = f"above\n{report.BEGIN}\nold\n{report.END}\nbelow\n"
        self.assertEqual(report.replace_section(page, "new\n"), page.replace("old\n", "\nnew\n\n"))
        self.assertRaises(Failure, report.replace_section, "a page without markers", "new\n")


class YcsbTest(unittest.TestCase):
    def test_its_report_becomes_a_turn(self) -> None:
        turn = ycsb.parse(
            "Starting test.\n[OVERALL], RunTime(ms), 2000\n[OVERALL], Throughput(ops/sec), 50.0\n"
            "[READ], 50thPercentileLatency(us), 7\n[READ], Return=OK, 48\n[READ], Return=NOT_FOUND, 2\n"
            "[UPDATE], Return=OK, 47\n[UPDATE], Return=ERROR, 3\n"
        )
        self.assertEqual(turn, Turn(operations=100, seconds=2, errors=3, missing=2, p50_us=7))

    def test_a_run_without_a_report_is_a_failure(self) -> None:
        self.assertRaises(Failure, ycsb.parse, "Unknown DB")

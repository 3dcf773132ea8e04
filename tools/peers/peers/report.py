"""Turns the saved turns into Markdown and plots."""

import statistics
import textwrap
from collections.abc import Callable, Iterable, Sequence
from operator import attrgetter

from peers import plots, rounds
from peers.processes import Failure
from peers.rounds import Limits, Ratio, Turn
from peers.rows import ROWS, Kind, Row

BEGIN, END = "<!-- begin of what make bench-peers writes -->", "<!-- end of what make bench-peers writes -->"
RATIOS_PLOT, MINUTES_PLOT = "plots/peers.svg", "plots/sustained.svg"
REFERENCE_MINUTE = 5
STRETCH_MINUTES = 5
DETAILED_ROWS = ("put", "get")
FIGURES: dict[str, Callable[[Turn], float]] = {
    "operations per second": lambda turn: turn.rate,
    "servers' CPU, µs": lambda turn: turn.server_us,
    "client's CPU, µs": lambda turn: turn.client_us,
    "p50, ms": lambda turn: turn.p50_us / 1000,
    "p99, ms": lambda turn: turn.p99_us / 1000,
    "p99.9, ms": lambda turn: turn.p999_us / 1000,
    "memory, MB": lambda turn: turn.resident_bytes / 1e6,
}


class Report:
    def __init__(self, turns: Sequence[Turn], limits: Limits) -> None:
        self._turns = rounds.newest(turns)
        self._limits = limits
        self._engines = list(dict.fromkeys(turn.engine for turn in self._turns if turn.engine))
        self._rows = {row: of for row in ROWS.values() if (of := [t for t in self._turns if t.row == row.name])}

    def markdown(self) -> str:
        parts = [self._setting(), *self._comparisons(), *self._ycsb(), *self._sustained()]
        return "\n\n".join(parts) + "\n"

    def plots(self) -> dict[str, str]:
        """The documents, by their paths from the page."""
        lines = {f"{row.title} / {label}": by for (row, label), by in self._ratios().items() if _is_plotted(row, by)}
        rates = {engine: [turn.rate for turn in turns] for engine, turns in self._minutes().items()}
        return ({RATIOS_PLOT: plots.ratios(lines)} if lines else {}) | (
            {MINUTES_PLOT: plots.minutes(rates)} if rates else {}
        )

    def _setting(self) -> str:
        versions = {turn.system.split()[0]: turn.version for turn in self._turns}
        machines = " and ".join(dict.fromkeys(turn.machine for turn in self._turns))
        counts = {f"{turns[0].keys:,}" for row, turns in self._rows.items() if row.kind is not Kind.KEYS}
        sentences = [f"Machine: {machines}.", *([f"There are {' or '.join(sorted(counts))} keys."] if counts else [])]
        for peer in ("etcd", "Cassandra", "Valkey"):
            if peer in versions:
                sentences.append(f"{peer} has the version {versions[peer]}.")
        sentences.append(
            f"In the rounds that count, JIT compilers took at most {self._limits.jit_percent:g} % of the CPU time, "
            f"and idle clusters at most {self._limits.idle_percent:g} % of the machine."
        )
        return _prose(" ".join(sentences))

    def _ratios(self) -> dict[tuple[Row, str], dict[str, Ratio]]:
        lines = {}
        for row, turns in self._rows.items():
            figure = attrgetter("p50_us" if row.kind is Kind.LATENCY else "rate")
            for label in dict.fromkeys(label for turn in turns for label in turn.against):
                pairs = {engine: rounds.pairs(turns, engine, label) for engine in self._engines}
                if any(pairs.values()):
                    ratios = {engine: rounds.ratio(of, figure, self._limits) for engine, of in pairs.items()}
                    lines[row, label] = {engine: ratio for engine, ratio in ratios.items() if ratio}
        return lines

    def _comparisons(self) -> list[str]:
        parts = []
        if ratios := self._ratios():
            lines = [
                [row.title, label, *(_ratio(by_engine.get(engine)) for engine in self._engines)]
                for (row, label), by_engine in ratios.items()
            ]
            has_latencies = any(row.kind is Kind.LATENCY for row, _ in ratios)
            parts += [
                _prose(
                    "Each cell has DotKV's figure divided by that of the other side: the median, the range, and the "
                    "number of rounds. The figure is throughput"
                    + (", except in the rows of p50, where less is better." if has_latencies else ".")
                    + (" A dash means that no round counts." if any("–" in line for line in lines) else "")
                ),
                _table(["load", "against", *(f"`{engine}`" for engine in self._engines)], lines),
            ]
        if RATIOS_PLOT in self.plots():
            parts.append(f"![The ratios of throughput, with their ranges]({RATIOS_PLOT})")
        if figures := self._figures(row for row in self._rows if self._has_details(row)):
            parts += [
                _prose(
                    "These are the medians of each side. CPU time is for one operation. It and the resident memory "
                    "are sums over all nodes. Errors and missing keys are those of all rounds, counted or not."
                ),
                figures,
            ]
        return parts

    def _has_details(self, row: Row) -> bool:
        has_faults = any(turn.errors or turn.missing for turn in self._rows[row])
        return row.name in DETAILED_ROWS or (has_faults and row.kind not in (Kind.YCSB, Kind.SUSTAINED))

    def _figures(self, rows: Iterable[Row]) -> str:
        lines = []
        for row in rows:
            for system in dict.fromkeys(turn.system for turn in self._rows[row]):
                turns = [turn for turn in self._rows[row] if turn.system == system]
                good = [turn for turn in turns if not turn.flaw(self._limits)]
                medians = [_number(statistics.median(map(of, good))) if good else "–" for of in FIGURES.values()]
                faults = f"{sum(turn.errors for turn in turns)} / {sum(turn.missing for turn in turns)}"
                if good or faults != "0 / 0":
                    lines.append([row.title.removeprefix("p50 of a "), system, *medians, faults])
        return _table(["load", "system", *FIGURES, "errors / missing"], lines) if lines else ""

    def _ycsb(self) -> list[str]:
        figures = self._figures(row for row in self._rows if row.kind is Kind.YCSB)
        introduction = (
            "YCSB's own client has 64 threads, which make unary calls. A record has ten fields of 100 bytes, and is "
            "stored as a map. Writes are synced. Latencies are those of reads. Each run includes the client's start."
        )
        return ["### YCSB", _prose(introduction), figures] if figures else []

    def _minutes(self) -> dict[str, list[Turn]]:
        """The last sustained run of each engine."""
        turns = self._rows.get(ROWS["sustained"], [])
        last = {turn.engine: turn.run for turn in turns}
        return {
            engine: [t for t in turns if (t.engine, t.run) == (engine, run)]
            for engine in self._engines
            if (run := last.get(engine)) is not None
        }

    def _sustained(self) -> list[str]:
        lines = [[f"`{engine}`", *_course(turns)] for engine, turns in self._minutes().items()]
        introduction = (
            f"The beginning is the median of {STRETCH_MINUTES} minutes from minute {REFERENCE_MINUTE} on, and the end "
            f"that of the last {STRETCH_MINUTES}. The client's work for a put is constant, so the servers' CPU time "
            "as a multiple of the client's leaves out changes of the machine's speed."
        )
        head = ["engine", "minutes", "puts per second, beginning", "end / slowest minute against it"]
        head += ["servers' CPU by the client's, beginning / end", "p99.9 by p50, median / worst minute", "errors"]
        plot = f"![Puts per second in each minute]({MINUTES_PLOT})"
        return ["### Sustained puts", _prose(introduction), _table(head, lines), plot] if lines else []


def _course(minutes: Sequence[Turn]) -> list[str]:
    settled = minutes[min(REFERENCE_MINUTE, len(minutes)) - 1 :]
    stretches = settled[:STRETCH_MINUTES], settled[-STRETCH_MINUTES:]
    first, last = (max(statistics.median(turn.rate for turn in each), 1) for each in stretches)
    costs = (statistics.median(turn.server_us / max(turn.client_us, 0.1) for turn in each) for each in stretches)
    tails = [turn.p999_us / max(turn.p50_us, 1) for turn in settled]
    return [
        str(len(minutes)),
        _number(first),
        f"{last / first:.2f} / {min(turn.rate for turn in settled) / first:.2f}",
        " / ".join(f"{cost:.1f}" for cost in costs),
        f"{statistics.median(tails):.1f} / {max(tails):.1f}",
        str(sum(turn.errors for turn in minutes)),
    ]


def replace_section(page: str, section: str) -> str:
    before, begin, rest = page.partition(BEGIN)
    _, end, after = rest.partition(END)
    if not begin or not end:
        raise Failure(f"The page needs the lines {BEGIN} and {END}.")
    return f"{before}{BEGIN}\n\n{section}\n{END}{after}"


def _is_plotted(row: Row, by_engine: dict[str, Ratio]) -> bool:
    return row.kind is Kind.THROUGHPUT and bool(by_engine)


def _ratio(ratio: Ratio | None) -> str:
    return f"**{ratio.median:.2f}** ({ratio.lowest:.2f}–{ratio.highest:.2f}; {ratio.rounds})" if ratio else "–"


def _number(value: float) -> str:
    return f"{value:,.0f}" if value >= 10 else f"{value:.1f}" if value >= 1 else f"{value:.2f}"


def _prose(text: str) -> str:
    return textwrap.fill(text, 120, break_on_hyphens=False)


def _table(head: Sequence[str], lines: Iterable[Sequence[str]]) -> str:
    return "\n".join(f"| {' | '.join(cells)} |" for cells in (head, ["---"] * len(head), *lines))

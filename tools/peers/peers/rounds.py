"""What was measured, which of it counts, and the ratios. In a round, each system of a row has one turn under load."""

import json
import statistics
from collections.abc import Callable, Iterable, Sequence
from dataclasses import asdict, dataclass, field


@dataclass(frozen=True)
class Limits:
    """The most that a turn which counts may have of Turn.jit_percent and Turn.idle_percent."""

    jit_percent: float = 5
    idle_percent: float = 25


@dataclass(frozen=True, kw_only=True)
class Turn:
    """One system under one load, and a line of the results file."""

    run: str = ""
    machine: str = ""
    row: str = ""
    round: int = 0
    system: str = ""
    version: str = ""
    keys: int = 0
    # Only for a subject: its engine, and the system behind the label of each baseline.
    engine: str = ""
    against: dict[str, str] = field(default_factory=dict)

    operations: int
    seconds: float
    errors: int = 0
    first_error: str = ""
    missing: int = 0
    p50_us: float = 0
    p99_us: float = 0
    p999_us: float = 0
    # With what the servers did after the load, until they were idle.
    server_cpu_seconds: float = 0
    client_cpu_seconds: float = 0
    resident_bytes: int = 0
    # The share of all JIT compilers in the CPU time of servers and client.
    jit_percent: float = 0
    # The share of the machine that the idle clusters took.
    idle_percent: float = 0

    @property
    def rate(self) -> float:
        return self.operations / self.seconds

    @property
    def server_us(self) -> float:
        return 1e6 * self.server_cpu_seconds / max(1, self.operations)

    @property
    def client_us(self) -> float:
        return 1e6 * self.client_cpu_seconds / max(1, self.operations)

    def flaw(self, limits: Limits) -> str | None:
        """Why it does not count, if so."""
        if self.errors:
            return f"{self.errors} errors: {self.first_error}"
        if not self.operations:
            return "no operation ended"
        if self.missing:
            return f"{self.missing} missing keys"
        if self.jit_percent > limits.jit_percent:
            return "not warm"
        if self.idle_percent > limits.idle_percent:
            return f"idle clusters took {self.idle_percent:.0f} % of the machine"
        return None

    def to_json(self) -> str:
        return json.dumps(asdict(self))


@dataclass(frozen=True)
class Ratio:
    median: float
    lowest: float
    highest: float
    rounds: int


def parse(text: str) -> list[Turn]:
    return [Turn(**json.loads(line)) for line in text.splitlines()]


def newest(turns: Sequence[Turn]) -> list[Turn]:
    """For each row and engine, the turns of the setup that was measured last, with the turns of their baselines."""

    def setup(turn: Turn) -> tuple[str, int, str]:
        return turn.version, turn.keys, turn.machine

    last = {(turn.row, turn.engine): setup(turn) for turn in turns if turn.engine}
    wanted = {
        (turn.run, turn.row, turn.round, system)
        for turn in turns
        if turn.engine and last[turn.row, turn.engine] == setup(turn)
        for system in (turn.system, *turn.against.values())
    }
    return [turn for turn in turns if (turn.run, turn.row, turn.round, turn.system) in wanted]


def pairs(turns: Iterable[Turn], engine: str, label: str) -> list[tuple[Turn, Turn]]:
    """Of these turns of one row, those of an engine, each with the turn of a baseline in the same round."""
    by_place = {(turn.run, turn.round, turn.system): turn for turn in turns}
    return [
        (turn, by_place[place])
        for turn in by_place.values()
        if turn.engine == engine and (place := (turn.run, turn.round, turn.against.get(label, ""))) in by_place
    ]


def ratio(rounds: Iterable[tuple[Turn, Turn]], figure: Callable[[Turn], float], limits: Limits) -> Ratio | None:
    """Over the rounds in which both turns count."""
    ratios = [
        figure(subject) / figure(baseline)
        for subject, baseline in rounds
        if not subject.flaw(limits) and not baseline.flaw(limits)
    ]
    return Ratio(statistics.median(ratios), min(ratios), max(ratios), len(ratios)) if ratios else None

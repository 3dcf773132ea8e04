"""Carries out the steps. Each cluster is started and warmed up once, and stopped after its last step."""

import itertools
import re
import sys
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from peers import processes, ycsb
from peers.cluster import Cluster
from peers.generator import Generator
from peers.processes import Failure
from peers.rounds import Limits, Turn
from peers.rows import Kind, Row, Step
from peers.systems import DotKv, System

SPARE_ROUNDS = 2
WARM_UP_SLICE_SECONDS = 2.0
IDLE_CORES = 0.2
IDLE_PROBE_SECONDS = 0.2
STARTED = time.monotonic()


@dataclass(frozen=True)
class Method:
    rounds: int
    seconds: float
    warm_up_seconds: float
    limits: Limits
    minutes: int


def say(text: str) -> None:
    minutes, seconds = divmod(int(time.monotonic() - STARTED), 60)
    print(f"{minutes:2}:{seconds:02} {text}", file=sys.stderr, flush=True)


class Runner:
    def __init__(self, method: Method, folder: Path, results: Path) -> None:
        self.method = method
        self.failed: set[System] = set()
        self._folder = folder
        self._results = results
        self._run = time.strftime("%Y-%m-%dT%H:%M:%S")
        model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
        self._machine = f"{model[1] if model else 'unknown processor'}, cores: {len(processes.first_cores(None))}"
        self._clusters: dict[System, Cluster] = {}
        self._generator = Generator()

    def close(self) -> None:
        processes.stop([self._generator.child, *(node for each in self._clusters.values() for node in each.nodes)])

    def run(self, steps: Sequence[Step]) -> None:
        for index, step in enumerate(steps):
            for system in step.systems():
                if system not in self._clusters and system not in self.failed and self._has_subject(step):
                    self._start(system, [later.row for later in steps[index:] if system in later.systems()])
            self._measure(step)
            needed = {system for later in steps[index + 1 :] for system in later.systems()}
            for system in self._clusters.keys() - needed:
                self._clusters.pop(system).stop()

    def hold(self, step: Step, seconds: float) -> None:
        """Keeps the first subject under load, for a profiler."""
        self._start(subject := step.systems()[0], [step.row])
        end = time.monotonic() + seconds
        while subject in self._clusters and time.monotonic() < end:
            self._say(step.row, subject, self._turn(self._clusters[subject], step.row, self.method.seconds))

    def _has_subject(self, step: Step) -> bool:
        return not self.failed.issuperset(step.subjects)

    def _start(self, system: System, rows: list[Row]) -> None:
        say(f"starting {system.name}")
        cluster = self._clusters[system] = Cluster(system, self._folder, self._generator)
        try:
            cluster.start()
            pids = [node.pid for node in cluster.nodes]
            say(f"{system.name} has its keys: processes {pids}, ports {cluster.ports}, logs in {cluster.folder}")
            rows = [row for row in rows if row.kind not in (Kind.YCSB, Kind.SUSTAINED)]
            by_load = {replace(row.load, protocol=system.protocol(row.load.protocol)): row for row in rows}
            self._warm_up(cluster, list(by_load.values()))
        except Failure as failure:
            self._leave_out(system, failure)

    def _leave_out(self, system: System, failure: Failure) -> None:
        say(f"{system.name} is left out. {failure}")
        self.failed.add(system)
        self._clusters.pop(system).stop()

    def _may_warm_up(self, cluster: Cluster) -> bool:
        return cluster.warm_up_seconds < cluster.system.warm_up_factor * self.method.warm_up_seconds

    def _warm_up(self, cluster: Cluster, rows: list[Row]) -> None:
        """The loads alternate, since a new kind of load makes the compilers discard code."""
        while rows and self._may_warm_up(cluster):
            turn = self._turn(cluster, rows[0], min(WARM_UP_SLICE_SECONDS, self.method.seconds))
            cluster.warm_up_seconds += max(turn.seconds, 1)
            rows = rows[1:] + (rows[:1] if turn.jit_percent > self.method.limits.jit_percent else [])
            if not rows or not self._may_warm_up(cluster):
                state = "is not warm" if rows else "is warm"
                say(f"{cluster.system.name} {state} after {cluster.warm_up_seconds:.0f} s")
                self._settle(cluster)

    def _measure(self, step: Step) -> None:
        wanted, spare = self.method.rounds, SPARE_ROUNDS
        if step.row.kind is Kind.SUSTAINED:
            wanted, spare = self.method.minutes, 0
        elif step.row.kind is Kind.YCSB:
            wanted = 1
        for number in range(1, wanted + spare + 1):
            if wanted == 0 or not self._has_subject(step):
                return
            # The order is reversed in every second round, so that a steady drift favours nobody.
            turns = {
                system: turn
                for system in step.systems()[:: 1 if number % 2 else -1]
                if system in self._clusters and (turn := self._record(step, number, system))
            }
            cold = [system for system, turn in turns.items() if turn.jit_percent > self.method.limits.jit_percent]
            can_warm = [each for each in cold if self._may_warm_up(self._clusters[each])]
            is_disturbed = any(turn.flaw(self.method.limits) for system, turn in turns.items() if system not in cold)
            wanted -= not can_warm and not is_disturbed
            if step.row.kind not in (Kind.YCSB, Kind.SUSTAINED):
                self._warm_up_again(can_warm, step.row)

    def _warm_up_again(self, systems: Iterable[System], row: Row) -> None:
        for system in systems:
            try:
                self._warm_up(self._clusters[system], [row])
            except Failure as failure:
                self._leave_out(system, failure)

    def _record(self, step: Step, number: int, system: System) -> Turn | None:
        cluster, row = self._clusters[system], step.row
        try:
            if row.kind is Kind.YCSB and not cluster.has_ycsb_records:
                ycsb.insert_records(cluster)
                cluster.has_ycsb_records = True
            factor = {Kind.SUSTAINED: 60 / self.method.seconds, Kind.YCSB: self.method.rounds}.get(row.kind, 1)
            turn = self._turn(cluster, row, factor * self.method.seconds)
        except Failure as failure:
            self._leave_out(system, failure)
            return None
        if row.kind is not Kind.SUSTAINED:
            turn = replace(turn, server_cpu_seconds=turn.server_cpu_seconds + self._settle(cluster))
        turn = replace(turn, run=self._run, machine=self._machine, row=row.name, round=number)
        turn = replace(turn, system=system.name, version=cluster.version, keys=system.data.keys)
        if isinstance(system, DotKv) and system in step.subjects:
            against = {label: baseline.name for label, baseline in step.subjects[system].items()}
            turn = replace(turn, engine=system.engine, against=against)
        with self._results.open("a") as file:
            print(turn.to_json(), file=file)
        self._say(row, system, turn)
        return turn

    def _turn(self, cluster: Cluster, row: Row, seconds: float) -> Turn:
        idle = itertools.chain(*(other.nodes for other in self._clusters.values() if other is not cluster))
        groups = cluster.nodes, [self._generator.child], list(idle)
        began, before = time.monotonic(), [processes.cpu(group) for group in groups]
        turn = ycsb.run(cluster, row.load, seconds) if row.kind is Kind.YCSB else cluster.load(row.load, seconds)
        servers, client, others = (processes.cpu(group) - old for group, old in zip(groups, before, strict=True))
        client_seconds = turn.client_cpu_seconds + client.total
        return replace(
            turn,
            server_cpu_seconds=servers.total,
            client_cpu_seconds=client_seconds,
            resident_bytes=processes.resident_bytes(cluster.nodes),
            jit_percent=100 * (servers.jit + client.jit) / max(servers.total + client_seconds, 0.01),
            idle_percent=100 * others.total / (time.monotonic() - began) / len(processes.first_cores(None)),
        )

    def _settle(self, cluster: Cluster) -> float:
        """Waits until compaction and the like have ended, for at most two turns; returns their CPU time."""
        first = last = processes.cpu(cluster.nodes)
        for _ in range(int(2 * self.method.seconds / IDLE_PROBE_SECONDS)):
            time.sleep(IDLE_PROBE_SECONDS)
            before, last = last, processes.cpu(cluster.nodes)
            if (last - before).total <= IDLE_CORES * IDLE_PROBE_SECONDS:
                break
        return max(0.0, (last - first).total - (last - first).jit)

    def _say(self, row: Row, system: System, turn: Turn) -> None:
        flaw = turn.flaw(self.method.limits)
        say(
            f"{row.name:9} {system.name:22} {turn.rate:7.0f}/s  CPU {turn.server_us:5.1f} + {turn.client_us:4.1f} µs"
            f"  p50 {turn.p50_us:.0f} p99 {turn.p99_us:.0f} µs  {turn.resident_bytes / 1e6:.0f} MB"
            f"  JIT {turn.jit_percent:.0f} %" + (f"  ({flaw})" if flaw else "")
        )

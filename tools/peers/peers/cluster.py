"""The running nodes of one system."""

import shutil
import socket
import tempfile
import time
from dataclasses import replace
from pathlib import Path

from peers import processes
from peers.generator import Generator, Refused
from peers.processes import Child, Failure
from peers.rounds import Limits, Turn
from peers.rows import Load
from peers.systems import HOST, PORTS, Floor, System

START_SECONDS = 300
PRELOAD_IN_FLIGHT = 256


class Cluster:
    def __init__(self, system: System, parent: Path, generator: Generator) -> None:
        self.system = system
        self.version = system.version() or ""
        self.folder = Path(tempfile.mkdtemp(dir=parent))
        self.ports = [next(PORTS) for _ in range(system.nodes)]
        self.nodes: list[Child] = []
        self.warm_up_seconds = 0.0
        self.has_ycsb_records = False
        self._generator = generator

    def start(self) -> None:
        """Starts the nodes, waits until each takes puts, and writes every key."""
        cores = ",".join(map(str, processes.first_cores(self.system.cores)))
        for index, command in enumerate(self.system.commands(self.ports, self.folder)):
            self.nodes.append(processes.start(["taskset", "-c", cores, *command], self.folder / f"{index}.log"))
        deadline = time.monotonic() + START_SECONDS
        while reason := self._why_not_serving():
            if time.monotonic() > deadline:
                raise Failure(f"It did not serve within {START_SECONDS} s: {reason}{self._last_words(0)}")
            time.sleep(0.5)
        if not isinstance(self.system, Floor):
            keys = self.system.data.keys
            turn = self.load(Load(in_flight=PRELOAD_IN_FLIGHT), 0, "each")
            if turn.operations != keys:
                raise Failure(f"It took only {turn.operations} of {keys} keys: {turn.first_error}")

    def load(self, load: Load, seconds: float, spread: str | None = None) -> Turn:
        self._check_alive()
        processes.pin(self._generator.child, processes.first_cores(self.system.cores))
        load = replace(load, protocol=self.system.protocol(load.protocol))
        data = replace(self.system.data, spread=spread or self.system.data.spread)
        turn = self._generator.run(load, self.ports, data, seconds)
        self._check_alive()
        return turn

    def stop(self) -> None:
        processes.stop(self.nodes)
        shutil.rmtree(self.folder)

    def _why_not_serving(self) -> str | None:
        self._check_alive()
        try:
            for port in self.ports:
                socket.create_connection((HOST, port), timeout=5).close()
            turn = self.load(Load(in_flight=16), 0.3, "uniform")
        except (OSError, Refused) as refused:
            return str(refused)
        return turn.flaw(Limits())

    def _check_alive(self) -> None:
        for index, node in enumerate(self.nodes):
            if node.poll() is not None:
                raise Failure(f"A node has ended with the code {node.returncode}.{self._last_words(index)}")

    def _last_words(self, index: int) -> str:
        lines = (self.folder / f"{index}.log").read_text(errors="replace").splitlines()
        return "".join(f"\n    {line[:200]}" for line in lines[-12:])

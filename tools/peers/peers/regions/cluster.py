"""The nodes of both regions, and a client of one node."""

import contextlib
import functools
import http.client
import json
import re
import socket
import subprocess
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from peers import processes
from peers.processes import Failure
from peers.regions.link import FAR, HOME

PARTITIONS = 2
CALL_SECONDS = 15
PATIENCE_SECONDS = 180
Word = str | bytes | int


class Refused(Exception):
    """A node has answered with an error."""


# All the ways in which a call fails.
CALL_ERRORS = (Refused, OSError, http.client.HTTPException)


@dataclass(frozen=True)
class Node:
    name: str
    region: str
    port: int

    @property
    def redis_port(self) -> int:
        return self.port + 10

    @property
    def metrics_port(self) -> int:
        return self.port + 20

    @property
    def address(self) -> str:
        return f"{self.name}.test:{self.port}"

    def metric(self, name: str) -> float:
        with contextlib.closing(http.client.HTTPConnection(HOME, self.metrics_port, timeout=CALL_SECONDS)) as web:
            web.request("GET", "/metrics")
            text = web.getresponse().read().decode()
        values = re.findall(rf"^{name}(?:{{.*}})? (\S+)", text, re.MULTILINE)
        if not values:
            raise Failure(f"{self.name} has no metric {name}")
        return sum(map(float, values))


class Client:
    """Speaks the Redis protocol and HTTP with one node. It connects when it has to, also after a failure."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._web = http.client.HTTPConnection(HOME, node.port, timeout=CALL_SECONDS)
        self._socket: socket.socket | None = None

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._web.close()
        if self._socket:
            self._replies.close()
            self._socket.close()
            self._socket = None

    def redis(self, *words: Word) -> bytes | None:
        return self.pipeline([words])[0]

    def pipeline(self, commands: Sequence[Sequence[Word]]) -> list[bytes | None]:
        """For commands whose replies are no arrays."""
        try:
            if not self._socket:
                self._socket = socket.create_connection((HOME, self._node.redis_port), CALL_SECONDS)
                self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                self._replies = self._socket.makefile("rb")
            self._socket.sendall(b"".join(map(_frame, commands)))
            return [self._reply() for _ in commands]
        except CALL_ERRORS:
            self.close()
            raise

    def _reply(self) -> bytes | None:
        line = self._replies.readline().rstrip()
        if not line or line.startswith(b"-"):
            raise Refused(line.decode() or "the connection was closed")
        if not line.startswith(b"$"):
            return line[1:]
        return None if line == b"$-1" else self._replies.read(int(line[1:]) + 2)[:-2]

    def http(self, method: str, path: str, body: bytes | None = None) -> bytes | None:
        """None for a key without a value."""
        try:
            self._web.request(method, path, body)
            answer = self._web.getresponse()
            text = answer.read()
        except CALL_ERRORS:
            self.close()
            raise
        if answer.status >= 400 and answer.status != 404:
            raise Refused(f"{answer.status} {text.decode(errors='replace')}")
        return None if answer.status == 404 else text

    def json(self, path: str) -> Any:
        return json.loads(self.http("GET", path) or b"{}")


def _frame(words: Sequence[Word]) -> bytes:
    encoded = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(encoded) + b"".join(b"$%d\r\n%b\r\n" % (len(word), word) for word in encoded)


def await_true(what: str, condition: Callable[[], object], pause_seconds: float = 0.25) -> None:
    """While its calls fail, a condition does not hold."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    trouble = ""
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except CALL_ERRORS as error:
            trouble = f"; the last error was: {error}"
        time.sleep(pause_seconds)
    raise Failure(f"waited {PATIENCE_SECONDS} s in vain until {what}{trouble}")


class Cluster:
    """Each region has a hosts file, in which the names of the other region lead to the link."""

    def __init__(self, dotkv: Path, folder: Path, port: int, flags: Sequence[str]) -> None:
        self.eu = [Node(f"eu{number + 1}", "eu", port + number) for number in range(3)]
        self.us = [Node(f"us{number + 1}", "us", port + 3 + number) for number in range(3)]
        self.nodes = self.eu + self.us
        self._dotkv, self._folder, self._flags = dotkv.resolve(), folder, flags
        self._founders = self.nodes
        self._running: dict[Node, processes.Child] = {}
        self._starts = 0
        for region in ("eu", "us"):
            lines = [f"{HOME if node.region == region else FAR} {node.name}.test\n" for node in self.nodes]
            (folder / f"{region}.hosts").write_text(f"{HOME} localhost\n" + "".join(lines))

    def form(self, founders: list[Node]) -> None:
        self._founders = founders
        self.start(founders)
        self.await_writes(founders)

    def start(self, nodes: Sequence[Node]) -> None:
        self._starts += 1
        for node in nodes:
            options = {
                "name": node.name,
                "region": node.region,
                "listen": f"{HOME}:{node.port}",
                "advertise": node.address,
                "redis": f"{HOME}:{node.redis_port}",
                "metrics": f"{HOME}:{node.metrics_port}",
                "seeds": ",".join(founder.address for founder in self._founders),
                "expect": len(self._founders),
                "data": self._folder / node.name,
                "partitions": PARTITIONS,
                "catch-up-writes": 0,
                "memory-mib": 512,
                "rebalance-after": "1s",
            }
            command = ["env", f"JDK_JAVA_OPTIONS=-Djdk.net.hosts.file={self._folder}/{node.region}.hosts"]
            command += [str(self._dotkv), "node", *(f"--{name}={value}" for name, value in options.items())]
            command += [*self._flags, *([] if node in self._founders else ["--join-only"])]
            self._running[node] = processes.start(command, self._folder / f"{node.name}.{self._starts}.log")

    def kill(self, nodes: Sequence[Node]) -> None:
        children = [self._running.pop(node) for node in nodes if node in self._running]
        for child in children:
            child.kill()
        for child in children:
            child.wait()

    def await_writes(self, nodes: Sequence[Node]) -> None:
        for node in nodes:
            await_true(f"{node.name} takes writes", functools.partial(self.takes_write, node), 0.1)

    def takes_write(self, node: Node) -> bool:
        if self._running[node].poll() is not None:
            raise Failure(f"{node.name} has ended with exit code {self._running[node].returncode}")
        with Client(node) as client:
            return client.redis("SET", f"ready:{node.name}", 1) == b"OK"

    def await_alive(self, count: int) -> None:
        """Until the first node of each region sees so many members alive."""
        for node in (self.eu[0], self.us[0]):
            await_true(f"{node.name} sees {count} nodes alive", functools.partial(sees, node, count, "ALIVE"))

    def command(self, *words: str) -> None:
        command = [str(self._dotkv), *words, f"--endpoint={HOME}:{self.eu[0].port}"]
        ended = subprocess.run(command, cwd=self._folder, capture_output=True, text=True, timeout=2 * PATIENCE_SECONDS)
        if ended.returncode:
            raise Failure(f"dotkv {' '.join(words)} has failed: {ended.stdout}{ended.stderr}")

    def settle(self) -> None:
        """Until all nodes are alive and equal."""
        self.await_alive(len(self.nodes))
        self.command("cluster", "converge", "--wait", f"--timeout={PATIENCE_SECONDS}s")


def sees(node: Node, count: int, health: str) -> bool:
    with Client(node) as client:
        members = client.json("/v1/cluster")["members"]
    return count == sum(1 for member in members if member["health"].endswith(health))

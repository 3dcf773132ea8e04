"""The process of the load generator."""

import json
import os
from dataclasses import asdict

from peers import processes
from peers.processes import Failure
from peers.rounds import Turn
from peers.rows import Load
from peers.systems import HOME, Data


class Refused(Failure):
    """A node did not accept the connection."""


def java(*arguments: str) -> list[str]:
    """The command that runs a class of this folder or of its libraries."""
    libraries = HOME / "target/classpath"
    if not libraries.is_file():
        raise Failure("The load generator has not been built. Run: make bench-peers")
    program = f"{os.environ['JAVA_HOME']}/bin/java" if "JAVA_HOME" in os.environ else "java"
    return [
        *(program, "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow"),
        *("-XX:+UseSerialGC", "-Xms256m", "-Xmx256m", "-Dio.netty.leakDetection.level=disabled"),
        *("-cp", f"{HOME}/target/classes:{libraries.read_text()}", *arguments),
    ]


class Generator:
    def __init__(self) -> None:
        self.child = processes.start(java("io.dotkv.peers.Generator"))

    def run(self, load: Load, ports: list[int], data: Data, seconds: float) -> Turn:
        assert self.child.stdin and self.child.stdout
        words = asdict(load) | asdict(data) | {"ports": ",".join(map(str, ports)), "millis": round(1000 * seconds)}
        print(*(f"{name}={value}" for name, value in words.items()), file=self.child.stdin, flush=True)
        line = self.child.stdout.readline()
        if not line:
            raise SystemExit("The load generator has ended. It needs Linux, and a JDK 25 or later in JAVA_HOME.")
        result = json.loads(line)
        if "refused" in result:
            raise Refused(result["refused"])
        return Turn(**result)

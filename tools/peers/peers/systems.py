"""The stores that are compared: whether each is installed, and the commands that start it on 127.0.0.1."""

import functools
import hashlib
import os
import shutil
import socket
import string
import subprocess
from abc import ABC, abstractmethod
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from peers.processes import Failure

HOME = Path(__file__).resolve().parent.parent
HOST = "127.0.0.1"
Commands = list[list[str]]


def _free_ports() -> Iterator[int]:
    """Each port once, from below those that the kernel gives to outgoing connections."""
    for port in range(20_000 + os.getpid() % 50 * 200, 32_768):
        with socket.socket() as probe:
            try:
                probe.bind((HOST, port))
            except OSError:
                continue
        yield port


PORTS = _free_ports()


def addresses(ports: list[int]) -> str:
    return ",".join(f"{HOST}:{port}" for port in ports)


@dataclass(frozen=True)
class Data:
    keys: int
    value_bytes: int = 1024
    spread: str = "zipfian"


@dataclass(frozen=True, kw_only=True)
class System(ABC):
    """A store with its settings and its data. Equal systems share one cluster."""

    name: str
    data: Data
    sync: bool = True
    cores: int | None = None
    nodes: int = 3
    warm_up_factor: int = 1

    @abstractmethod
    def version(self) -> str | None:
        """What would run, or None if it is not installed."""

    @abstractmethod
    def commands(self, ports: list[int], folder: Path) -> Commands:
        """The command of each node. Clients connect to these ports."""

    @abstractmethod
    def protocol(self, of_dotkv: str) -> str:
        """What the generator speaks with it in a row in which DotKV gets that protocol."""


@dataclass(frozen=True, kw_only=True)
class Build(System):
    """Processes of the program in a checkout or a distribution of DotKV."""

    home: Path

    def version(self) -> str | None:
        for distribution in (self.home, self.home / "node-launcher/target/dotkv"):
            if (distribution / "lib/dotkv.jar").is_file():
                return _checksum(distribution)
        return None

    def protocol(self, of_dotkv: str) -> str:
        return of_dotkv


@dataclass(frozen=True, kw_only=True)
class DotKv(Build):
    engine: str
    flags: tuple[str, ...] = ()

    def version(self) -> str | None:
        build = super().version()
        return build and " ".join([build, *self.flags])

    def commands(self, ports: list[int], folder: Path) -> Commands:
        return [
            [
                *(f"{self.home}/bin/dotkv", "node", f"--name=n{index}", f"--listen={HOST}:{port}"),
                *(f"--data={folder}/n{index}", f"--seeds={addresses(ports)}", f"--expect={self.nodes}"),
                *(f"--engine={self.engine}", f"--durability={'sync' if self.sync else 'periodic'}", *self.flags),
            ]
            for index, port in enumerate(ports, 1)
        ]


@dataclass(frozen=True, kw_only=True)
class Floor(Build):
    def commands(self, ports: list[int], folder: Path) -> Commands:
        return [
            [
                *(f"{self.home}/bin/dotkv", "bench-floor-node", f"--listen={HOST}:{port}"),
                f"--peers={addresses([other for other in ports if other != port])}",
                *(f"--value-size={self.data.value_bytes}", f"--parent-pid={os.getpid()}"),
                *([f"--journal={folder}/{port}.journal"] if self.sync else []),
            ]
            for port in ports
        ]


@dataclass(frozen=True, kw_only=True)
class Etcd(System):
    def version(self) -> str | None:
        return _version("etcd", "Version: ")

    def commands(self, ports: list[int], folder: Path) -> Commands:
        urls = {f"e{port}": f"http://{HOST}:{next(PORTS)}" for port in ports}
        return [
            [
                *("etcd", f"--name={name}", f"--data-dir={folder}/{name}", f"--quota-backend-bytes={8 << 30}"),
                *(f"--listen-client-urls=http://{HOST}:{port}", f"--advertise-client-urls=http://{HOST}:{port}"),
                *(f"--listen-peer-urls={url}", f"--initial-advertise-peer-urls={url}"),
                "--initial-cluster=" + ",".join(map("=".join, urls.items())),
            ]
            for port, (name, url) in zip(ports, urls.items(), strict=True)
        ]

    def protocol(self, of_dotkv: str) -> str:
        return "etcd"


@dataclass(frozen=True, kw_only=True)
class Valkey(System):
    nodes: int = 1

    def version(self) -> str | None:
        return _version("valkey-server", " v=")

    def commands(self, ports: list[int], folder: Path) -> Commands:
        place = ["--bind", HOST, "--port", str(ports[0]), "--dir", str(folder)]
        return [["valkey-server", *place, "--save", "", "--appendonly", "yes", "--appendfsync", "always"]]

    def protocol(self, of_dotkv: str) -> str:
        return "resp"


@dataclass(frozen=True, kw_only=True)
class Cassandra(System):
    warm_up_factor: int = 5

    def version(self) -> str | None:
        jar = self._jar("*cassandra-all-5*") or self._jar("apache-cassandra-5*")
        return jar.stem.rpartition("-")[2] if jar and self._java() else None

    def commands(self, ports: list[int], folder: Path) -> Commands:
        settings = HOME / "cassandra"
        jamm = self._jar("jamm-*")
        if jamm is None:
            raise Failure("The folder lib of CASSANDRA_HOME has no jar of jamm.")
        storage_ports = [next(PORTS) for _ in ports]
        commands = []
        for index, port in enumerate(ports):
            configuration = folder / f"c{index}.yaml"
            configuration.write_text(
                string.Template((settings / "cassandra.yaml").read_text()).substitute(
                    token=-(2**63) + 1 + index * (2**64 // len(ports)),
                    seeds=addresses(storage_ports),
                    storage_port=storage_ports[index],
                    native_port=port,
                    commit_log="commitlog_sync: " + ("batch" if self.sync else "periodic\ncommitlog_sync_period: 10s"),
                )
            )
            commands.append(
                [
                    *(str(self._java()), f"@{settings}/jvm17.options", f"-javaagent:{jamm}"),
                    *(f"-Dcassandra.config={configuration.as_uri()}", f"-Dcassandra.storagedir={folder}/c{index}"),
                    *(f"-Dlogback.configurationFile={settings}/logback.xml", f"-Djava.io.tmpdir={folder}"),
                    *("-cp", f"{jamm.parent}/*", "org.apache.cassandra.service.CassandraDaemon"),
                ]
            )
        return commands

    def protocol(self, of_dotkv: str) -> str:
        return "cql"

    @staticmethod
    def _jar(pattern: str) -> Path | None:
        home = os.environ.get("CASSANDRA_HOME")
        return min(Path(home).resolve().glob(f"lib/{pattern}.jar"), default=None) if home else None

    @staticmethod
    def _java() -> Path | None:
        home = os.environ.get("CASSANDRA_JAVA_HOME")
        found = Path(home).glob("bin/java") if home else Path("/usr/lib/jvm").glob("*-17-*/bin/java")
        return min(found, default=None)


@functools.cache
def _checksum(distribution: Path) -> str:
    """Of all jars, and of the scripts that choose Java's options."""
    digest = hashlib.sha256()
    for pattern in ("lib/*.jar", "bin/*", "libexec/*"):
        for file in sorted(distribution.glob(pattern)):
            digest.update(file.read_bytes())
    return digest.hexdigest()[:8]


def _version(program: str, label: str) -> str | None:
    if shutil.which(program) is None:
        return None
    said = subprocess.run([program, "--version"], capture_output=True, text=True, check=False, timeout=30).stdout
    return next(iter(said.partition(label)[2].split()), None)

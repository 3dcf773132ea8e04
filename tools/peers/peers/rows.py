"""The rows of the table, and the steps that measure them."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from enum import Enum, auto
from pathlib import Path

from peers.systems import Cassandra, Data, DotKv, Etcd, Floor, System, Valkey


class Kind(Enum):
    THROUGHPUT = auto()
    LATENCY = auto()
    YCSB = auto()
    SUSTAINED = auto()
    KEYS = auto()
    CORES = auto()


@dataclass(frozen=True)
class Load:
    protocol: str = "pipeline"
    read_percent: int = 0
    in_flight: int = 64


@dataclass(frozen=True)
class Row:
    name: str
    title: str
    load: Load
    peers: tuple[str, ...] = ()
    kind: Kind = Kind.THROUGHPUT
    sync: bool = True


PUT, GET = Load(), Load(read_percent=100)
PEERS = ("etcd", "cassandra", "valkey", "floor")
USUAL = (
    Row("put", "synced put", PUT, PEERS),
    Row("put-256", "synced put, 256 in flight", Load(in_flight=256), ("etcd",)),
    Row("periodic", "periodic put", PUT, ("cassandra", "floor"), sync=False),
    Row("get", "get", GET, PEERS),
    Row("reads-95", "95 % reads", Load(read_percent=95), ("etcd", "cassandra")),
    Row("unary-put", "unary put", Load("unary"), ("etcd",)),
    Row("unary-get", "unary get", Load("unary", 100), ("etcd",)),
    Row("strict", "strict put", Load("strict-pipeline"), ("etcd",)),
    Row("unary-strict", "unary strict put", Load("strict-unary"), ("etcd",)),
    Row("one-put", "p50 of a put, one in flight", Load(in_flight=1), ("etcd",), Kind.LATENCY),
    Row("one-get", "p50 of a get, one in flight", Load(read_percent=100, in_flight=1), ("etcd",), Kind.LATENCY),
    Row("ycsb-a", "A: 50 % reads, 50 % updates", Load("update", 50), kind=Kind.YCSB),
    Row("ycsb-b", "B: 95 % reads, 5 % updates", Load("update", 95), kind=Kind.YCSB),
    Row("ycsb-c", "C: reads", Load("update", 100), kind=Kind.YCSB),
    Row("ycsb-f", "F: 50 % reads, 50 % read-modify-writes", Load("readmodifywrite", 50), kind=Kind.YCSB),
)
ON_REQUEST = (
    Row("keys-put", "uniform put of 100 bytes", PUT, kind=Kind.KEYS),
    Row("keys-get", "uniform get of 100 bytes", GET, kind=Kind.KEYS),
    Row("cores-put", "synced put on two cores", PUT, kind=Kind.CORES),
    Row("cores-get", "get on two cores", GET, kind=Kind.CORES),
    Row("sustained", "sustained puts", PUT, kind=Kind.SUSTAINED),
)
ROWS = {row.name: row for row in USUAL + ON_REQUEST}


@dataclass(frozen=True)
class Selection:
    """What the user wants to have compared."""

    home: Path
    engines: Sequence[str]
    peers: Sequence[str]
    keys: int
    flags: tuple[str, ...] = ()
    other_home: Path | None = None


@dataclass(frozen=True)
class Step:
    """A row with its subjects. Each has baselines, by the label that the table gives them."""

    row: Row
    subjects: dict[DotKv, dict[str, System]] = field(default_factory=dict)

    def systems(self) -> list[System]:
        baselines = [system for against in self.subjects.values() for system in against.values()]
        return list(dict.fromkeys([*self.subjects, *baselines]))


def plan(rows: Sequence[Row], selection: Selection) -> list[Step]:
    """Orders the steps so that few clusters are idle. Cassandra takes longest to warm up, and so comes late."""
    steps: list[Step] = []
    for row in rows:
        subjects = dict(_subject(row, engine, selection) for engine in selection.engines)
        if row in USUAL:
            steps.append(Step(row, subjects))
        else:
            steps.extend(Step(row, {subject: against}) for subject, against in subjects.items())

    def order(step: Step) -> tuple[int | str, ...]:
        row = step.row
        if row in USUAL:
            return 0, not row.sync, row.kind is Kind.YCSB, "cassandra" in row.peers
        return 1, row.kind.value, next(iter(step.subjects)).engine

    return sorted(steps, key=order)


def _subject(row: Row, engine: str, selection: Selection) -> tuple[DotKv, dict[str, System]]:
    data = Data(selection.keys)
    name = f"DotKV {engine}" + ("" if row.sync else " periodic")
    subject = DotKv(name=name, data=data, sync=row.sync, home=selection.home, engine=engine, flags=selection.flags)
    if row.kind is Kind.KEYS:
        few, many = (
            replace(subject, name=f"{name}, {keys:,} keys", data=Data(keys, 100, "uniform"))
            for keys in (10 * data.keys, 100 * data.keys)
        )
        return many, {f"a tenth of {many.data.keys:,} keys": few}
    if row.kind is Kind.CORES:
        one = replace(subject, name=f"{name}, one core", cores=1)
        return replace(subject, name=f"{name}, two cores", cores=2), {"one core": one}
    if row.kind is Kind.SUSTAINED:
        return replace(subject, name=f"{name}, sustained"), {}
    peers = (_peer(peer, row, data, selection.home) for peer in row.peers if peer in selection.peers)
    against = {peer.name: peer for peer in peers}
    if selection.other_home and row.kind is not Kind.YCSB:
        other = replace(subject, home=selection.other_home)
        label = f"build {other.version()}"
        against[label] = replace(other, name=f"{name}, {label}")
    return subject, against


def _peer(peer: str, row: Row, data: Data, home: Path) -> System:
    if peer == "etcd":
        return Etcd(name="etcd", data=data)
    if peer == "valkey":
        return Valkey(name="Valkey", data=data)
    if peer == "cassandra":
        return Cassandra(name="Cassandra batch" if row.sync else "Cassandra periodic", data=data, sync=row.sync)
    durable = row.sync and row.load.read_percent < 100
    return Floor(name="durable floor" if durable else "floor", data=data, sync=durable, home=home)

"""Runs YCSB's own client with the binding for DotKV."""

import re
import resource
import subprocess
from dataclasses import replace

from peers import processes
from peers.cluster import Cluster
from peers.generator import java
from peers.processes import Failure
from peers.rounds import Turn
from peers.rows import Load
from peers.systems import addresses

LOAD_SECONDS = 1800
GRACE_SECONDS = 60


def insert_records(cluster: Cluster) -> None:
    turn = _client(cluster, ["-load", "-threads", "64"], {"core_workload_insertion_retry_limit": 3}, LOAD_SECONDS)
    if turn.operations != cluster.system.data.keys:
        raise Failure(f"YCSB inserted only {turn.operations} records.")


def run(cluster: Cluster, load: Load, seconds: float) -> Turn:
    """The protocol of the load is YCSB's name of the operation that is not a read."""
    mix: dict[str, object] = {"readproportion": load.read_percent / 100, "updateproportion": 0}
    mix |= {f"{load.protocol}proportion": (100 - load.read_percent) / 100}
    return _client(cluster, ["-t", "-threads", str(load.in_flight)], mix, max(1, round(seconds)))


def parse(report: str) -> Turn:
    """Reads lines such as "[READ], Return=OK, 17". The latencies are those of reads."""
    figures = {(part, name): float(number) for part, name, number in re.findall(r"(?m)^\[(.+)], (.+), (\S+)$", report)}
    if ("OVERALL", "RunTime(ms)") not in figures:
        raise Failure(f"YCSB gave no result: {report[-500:]}")
    seconds = figures["OVERALL", "RunTime(ms)"] / 1000
    returned = [(name, int(count)) for (_, name), count in figures.items() if name.startswith("Return=")]
    return Turn(
        operations=round(figures["OVERALL", "Throughput(ops/sec)"] * seconds),
        seconds=seconds,
        errors=sum(count for name, count in returned if name not in ("Return=OK", "Return=NOT_FOUND")),
        missing=sum(count for name, count in returned if name == "Return=NOT_FOUND"),
        p50_us=figures.get(("READ", "50thPercentileLatency(us)"), 0),
        p99_us=figures.get(("READ", "99thPercentileLatency(us)"), 0),
        p999_us=figures.get(("READ", "99.9PercentileLatency(us)"), 0),
    )


def _client(cluster: Cluster, arguments: list[str], properties: dict[str, object], seconds: int) -> Turn:
    properties = properties | {
        "workload": "site.ycsb.workloads.CoreWorkload",
        "requestdistribution": "zipfian",
        "recordcount": cluster.system.data.keys,
        "operationcount": 10**9,
        "maxexecutiontime": seconds,
        "hdrhistogram.percentiles": "50,99,99.9",
        "dotkv.endpoints": addresses(cluster.ports),
    }
    # Each run is a new process. The optimizing compiler would take more from the nodes than it could give back.
    command = java("-XX:TieredStopAtLevel=1", "site.ycsb.Client", "-db", "io.dotkv.peers.YcsbBinding", *arguments)
    command += [word for name, value in properties.items() for word in ("-p", f"{name}={value}")]
    log = cluster.folder / "ycsb.log"
    before = _cpu_of_ended_children()
    client = processes.start(command, log)
    try:
        client.wait(seconds + GRACE_SECONDS)
    except subprocess.TimeoutExpired as late:
        raise Failure("YCSB did not end.") from late
    finally:
        processes.stop([client])
    return replace(parse(log.read_text()), client_cpu_seconds=_cpu_of_ended_children() - before)


def _cpu_of_ended_children() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime

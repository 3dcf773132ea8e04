"""Nodes that claim many processors. The results are counts, so they also mean something on a small machine."""

import argparse
import base64
import os
import random
import re
import subprocess
import tempfile
import time
import urllib.request
import zipfile
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
DOTKV = os.environ.get("DOTKV", str(ROOT / "bin/dotkv"))
PUTS_PER_SECOND = 5_000


@dataclass
class Node:
    pid: int
    port: int
    data: Path

    def metric(self, name: str) -> float:
        """The first series whose line begins like this."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(f"http://127.0.0.1:{self.port + 10}/metrics", timeout=60) as answer:
            return next(float(line.split()[-1]) for line in answer if line.startswith(name.encode()))

    def threads(self) -> tuple[Counter[str], int]:
        """The CPU time of each thread but the compilers, and how often they all have gone to sleep."""
        nanos: Counter[str] = Counter()
        sleeps = 0
        for task in Path(f"/proc/{self.pid}/task").iterdir():
            with suppress(OSError):
                status = dict(line.split(":", 1) for line in (task / "status").read_text().splitlines())
                if "Compiler" not in status["Name"]:
                    nanos[f"{status['Name'].strip()} ({task.name})"] = int((task / "schedstat").read_text().split()[0])
                    sleeps += int(status["voluntary_ctxt_switches"])
        return nanos, sleeps

    def rocksdb_log(self, since: str) -> list[str]:
        lines = (line for file in self.data.glob("storage/rocksdb/LOG*") for line in file.read_text().splitlines())
        return sorted(line for line in lines if line[:4].isdigit() and line >= since)


def command(nodes: list[Node], *words: str) -> list[str]:
    return [DOTKV, *words, "--timeout=30s", "-e", ",".join(f"127.0.0.1:{node.port}" for node in nodes)]


@contextmanager
def running(options: argparse.Namespace, work: Path, count: int, java: str = "") -> Iterator[list[Node]]:
    ports = range(options.port, options.port + count)
    java = f"-XX:ActiveProcessorCount={options.cores} {java} {os.environ.get('DOTKV_JAVA_OPTS', '')}"
    with ExitStack() as stack:
        nodes = []
        for port in ports:
            words = [DOTKV, "node", f"--listen=127.0.0.1:{port}", f"--metrics=127.0.0.1:{port + 10}"]
            words += [f"--data={work}/{port}", *options.node_flags.split()]
            if count > 1:
                words += [f"--expect={count}", "--seeds=" + ",".join(f"127.0.0.1:{each}" for each in ports)]
            process = stack.enter_context(subprocess.Popen(words, env=os.environ | {"DOTKV_JAVA_OPTS": java}))
            stack.callback(process.terminate)
            nodes.append(Node(process.pid, port, work / str(port)))
        deadline = time.monotonic() + 180
        for port in ports:
            while subprocess.run([DOTKV, "health", "-e", f"127.0.0.1:{port}"], capture_output=True).returncode:
                if time.monotonic() > deadline:
                    raise TimeoutError(f"the node on port {port} does not serve")
                time.sleep(1)
        yield nodes


def stalls(options: argparse.Namespace, work: Path) -> int:
    """Fills a node, deletes 6 %, and puts at a fixed rate beside the compaction. Fails if a write had to wait."""
    with running(options, work, 1) as nodes:
        node = nodes[0]
        load = command(nodes, "load", "--format=tsv", "--in-flight=1024", "--patience=5m", "-")
        with subprocess.Popen(load, stdin=subprocess.PIPE) as filling:
            assert filling.stdin
            filling.stdin.writelines(map(line_of, range(options.keys)))
        since = time.strftime("%Y/%m/%d-%H:%M:%S")
        waited = node.metric("dotkv_engine_stall_seconds_total")
        print(f"filled; the lanes waited {waited:.1f} s meanwhile", flush=True)
        subprocess.run(command(nodes, "delete", "--prefix=gone:", "--yes"), check=True)
        puts_since = time.strftime("%Y/%m/%d-%H:%M:%S")
        began = time.monotonic()
        with subprocess.Popen(load, stdin=subprocess.PIPE) as putting:
            assert putting.stdin
            for tick in range(options.seconds * 20):
                time.sleep(max(0, began + tick / 20 - time.monotonic()))
                putting.stdin.writelines(line_of(random.randrange(options.keys)) for _ in range(PUTS_PER_SECOND // 20))
        rate = options.seconds * PUTS_PER_SECOND / (time.monotonic() - began)
        waited = node.metric("dotkv_engine_stall_seconds_total") - waited
    log = "\n".join(node.rocksdb_log(since))
    steps = sum('"ManualCompaction"' in line for line in node.rocksdb_log(puts_since))
    stops, delays = log.count("Stopping writes"), log.count("Stalling writes")
    files = max(map(int, re.findall(r'"lsm_state": \[(\d+)', log)), default=0)
    print(f"{rate:.0f} puts a second beside {steps} steps of the compaction; at most {files} files in level 0")
    print(f"RocksDB stopped writes {stops} times and delayed them {delays} times; the lanes waited {waited:.3f} s")
    return int(bool(stops or waited or not steps or filling.returncode or putting.returncode))


def line_of(key: int) -> bytes:
    """With a value of 1,000 bytes that LZ4 cannot compress. Each partition gets its share of the keys to delete."""
    return b"%s:%010d\t%s\n" % (b"gone" if key % 50 < 3 else b"kept", key, base64.b64encode(random.randbytes(750)))


def agent_in(work: Path) -> str:
    """Builds LockCounter, and returns the option of Java for it."""
    jdk = subprocess.check_output([ROOT / ".mvn/find-jdk"], text=True).strip()
    source = ROOT / "tools/peers/src/main/java/io/dotkv/peers/LockCounter.java"
    subprocess.run([f"{jdk}/bin/javac", "-d", work, source], check=True)
    with zipfile.ZipFile(work / "agent.jar", "w") as jar:
        jar.writestr("META-INF/MANIFEST.MF", "Premain-Class: io.dotkv.peers.LockCounter\n")
        for file in work.rglob("*.class"):
            jar.write(file, file.relative_to(work))
    return f"-javaagent:{work}/agent.jar={work}/counting"


def sharing(options: argparse.Namespace, work: Path) -> int:
    """Prints what three nodes together share for each request, and the busiest threads of the first."""
    with running(options, work, 3, agent_in(work)) as nodes:

        def bench(workload: str, requests: int) -> None:
            words = command(nodes, "bench", f"--workload={workload}", f"--operations={requests // options.clients}")
            words += ["--keys=uniform", "--no-preload", "--warmup=0", "--seconds=600"]
            # So few keys that the puts write them all: a get that finds nothing counts as a failure.
            words += [f"--key-count={options.requests // 40}"]
            brief = os.environ | {"DOTKV_JAVA_OPTS": "-XX:TieredStopAtLevel=1"}
            clients = [subprocess.Popen(words, stdout=subprocess.DEVNULL, env=brief) for _ in range(options.clients)]
            codes = [client.wait() for client in clients]
            if any(codes):
                raise RuntimeError(f"requests have failed; the exit codes of dotkv bench are {codes}")

        for workload in ("put", "get"):
            # Counting slows the nodes down, so the threads are measured in a run of their own.
            counted = options.requests // 4
            (work / "counting").touch()
            bench(workload, counted)
            (work / "counting").unlink()
            before = [node.threads() for node in nodes]
            bench(workload, options.requests)
            after = [node.threads() for node in nodes]
            sleeps = sum(each[1] for each in after) - sum(each[1] for each in before)
            print(f"\n{workload}: {sleeps / options.requests:.2f} wake-ups of threads for each request")
            nanos = after[0][0] - before[0][0]
            for thread, used in nanos.most_common(24):
                print(f"  {used / nanos.total():6.1%} of the CPU time  {thread}")
            counts: Counter[str] = Counter()
            for node in nodes:
                for line in (work / f"counting.{node.pid}").read_text().splitlines():
                    count, name = line.split(" ", 1)
                    counts[name] += int(count)
            for name, total in counts.most_common():
                if total >= counted / 100:
                    print(f"  {total / counted:6.2f} for each request  {name}", flush=True)
    return 0


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("mode", choices=["stalls", "sharing"], help="what to measure")
    parser.add_argument("--cores", type=int, default=32, help="processors that each node claims")
    parser.add_argument("--port", type=int, default=7431, help="the first of 13 ports")
    parser.add_argument("--node-flags", default="", help="further flags of dotkv node")
    parser.add_argument("--keys", type=int, default=4_000_000, help="stalls: values of 1 kB")
    parser.add_argument("--seconds", type=int, default=120, help="stalls: duration of the puts")
    parser.add_argument("--requests", type=int, default=100_000, help="sharing: puts, and as many gets")
    parser.add_argument("--clients", type=int, default=4, help="sharing: clients, each with 64 requests in flight")
    options = parser.parse_args(arguments)
    with tempfile.TemporaryDirectory() as work:
        return (stalls if options.mode == "stalls" else sharing)(options, Path(work))

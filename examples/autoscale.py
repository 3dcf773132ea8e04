#!/usr/bin/env python3
"""Adds nodes to a cluster on this machine when it is busy or full, and removes them when it is not.

An example for programs that do the same with machines or containers. It keeps no state: it can be stopped and
started at any time, and the nodes run on.
"""

import argparse
import json
import pathlib
import subprocess
import time


def options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--dotkv", default="bin/dotkv", help="the program")
    parser.add_argument("--endpoint", default="localhost:3001", help="a node that stays")
    parser.add_argument("--expect", type=int, default=3, help="the same as on the other nodes")
    parser.add_argument("--data", default="build/autoscale", help="the folder for the data of new nodes")
    parser.add_argument("--requests", type=float, default=5000, help="requests per second that a node can take")
    parser.add_argument("--bytes", type=float, default=100e9, help="bytes that a node can store")
    parser.add_argument("--min", type=int, default=3, help="the smallest number of nodes")
    parser.add_argument("--max", type=int, default=6, help="the largest number of nodes")
    parser.add_argument("--interval", type=float, default=30, help="seconds between two looks")
    return parser.parse_args()


def look(chosen):
    """The status of the cluster; None while nodes join, leave, are down, or get partitions."""
    command = [chosen.dotkv, "cluster", "status", "--require", "whole", "--output", "json"]
    seen = subprocess.run([*command, "--endpoint", chosen.endpoint], stdout=subprocess.PIPE, text=True)
    if seen.returncode != 0:
        return None
    status = json.loads(seen.stdout)
    is_settled = not status["moves"] and all("load" in node and node["placed"] for node in status["nodes"])
    return status if is_settled else None


def needed(chosen, before, now, seconds):
    """How many nodes the load between two looks fills."""
    earlier = {node["node"]: node["load"]["requests"] for node in before["nodes"]}
    requests = sum(
        max(0, node["load"]["requests"] - earlier.get(node["node"], node["load"]["requests"])) for node in now["nodes"]
    )
    size = sum(node["diskBytes"] for node in now["nodes"])
    return max(requests / seconds / chosen.requests, size / chosen.bytes)


def grow(chosen, status):
    """Starts a node on the next port. The name of a node that has left cannot be used again."""
    host, port = chosen.endpoint.rsplit(":", 1)
    number = 1 + len(status["nodes"]) + len(status["departed"])
    name, data = f"n{number}", pathlib.Path(chosen.data, f"n{number}")
    data.mkdir(parents=True, exist_ok=True)
    with open(data.with_suffix(".log"), "ab") as log:
        command = [chosen.dotkv, "node", "--name", name, "--listen", f"{host}:{int(port) + number - 1}"]
        command += ["--data", str(data), "--seeds", chosen.endpoint, "--expect", str(chosen.expect)]
        node = subprocess.Popen(command, stdout=log, stderr=log)
    health = [chosen.dotkv, "health", "--endpoint", f"{host}:{int(port) + number - 1}"]
    while node.poll() is None and subprocess.run(health, capture_output=True, check=False).returncode != 0:
        time.sleep(1)
    if node.returncode is not None:
        raise SystemExit(f"{name} has ended; see {data.with_suffix('.log')}")
    return name


def shrink(chosen, status):
    """Lets the newest node leave. It hands its partitions over, and then its process ends."""
    newest = max(status["nodes"], key=lambda node: int(node["node"].lstrip("n")))
    subprocess.run([chosen.dotkv, "cluster", "leave", "--endpoint", newest["at"]], check=False)
    return newest["node"]


def main():
    chosen = options()
    before, looked = None, 0.0
    while True:
        now, at = look(chosen), time.monotonic()
        if now and before:
            nodes, load = len(now["nodes"]), needed(chosen, before, now, at - looked)
            print(f"{nodes} nodes, and a load for {load:.1f}", flush=True)
            if load > nodes and nodes < chosen.max:
                print(f"{grow(chosen, now)} has joined", flush=True)
                now = None
            elif load < (nodes - 1) / 2 and nodes > chosen.min:
                print(f"{shrink(chosen, now)} is leaving", flush=True)
                now = None
        before, looked = now, at
        time.sleep(chosen.interval)


if __name__ == "__main__":
    main()

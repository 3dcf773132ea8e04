"""Measures two regions of three nodes of 512 MiB, all on loopback.

The chosen measurements run in the order below, on one cluster. The exit code is 1 if a figure misses its bar, and 2 if
a measurement cannot be made.
"""

import argparse
import contextlib
import shlex
import sys
import tempfile
import time
from pathlib import Path

from peers.processes import Failure
from peers.regions.bars import BARS, Rig
from peers.regions.cluster import CALL_ERRORS, Cluster
from peers.regions.link import Link


def parse(arguments: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="regions",
        description=__doc__,
        epilog="measurements:\n" + "".join(f"  {name:11} {bar.__doc__}\n" for name, bar in BARS.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    program = Path(__file__).resolve().parents[4] / "bin/dotkv"
    parser.add_argument("names", nargs="+", choices=["all", *BARS], metavar="MEASUREMENT", help="one below, or all")
    parser.add_argument("--dotkv", type=Path, default=program, help="the program")
    parser.add_argument("--port", type=int, default=9501, help="the first of 26 free ports (default: 9501)")
    parser.add_argument("--delay", type=float, default=80, help="the round trip in milliseconds (default: 80)")
    parser.add_argument("--rate", type=float, default=500, help="writes a second of all clients (default: 500)")
    parser.add_argument("--keys", type=int, default=20_000, help="values of 1 KiB that are stored (default: 20000)")
    parser.add_argument("--scale", type=float, default=1, help="a factor for all times under load (default: 1)")
    parser.add_argument("--node-flags", type=shlex.split, default=[], help="further options of the nodes")
    parser.add_argument("--keep", type=Path, help="a new folder in which the data and logs of the nodes stay")
    options = parser.parse_args(arguments)
    are_positive = options.scale > 0 and options.rate > 0
    if options.delay < 0 or not are_positive or options.keys < 5_000 or not 0 < options.port < 65_510:
        parser.error("--delay is 0 or more, --scale and --rate above 0, --keys 5000 or more, and --port 1 to 65509")
    return options


def measure(options: argparse.Namespace, folder: Path) -> list[str]:
    """The figures that miss their bars."""
    names = [name for name in BARS if name in options.names or "all" in options.names]
    cluster = Cluster(options.dotkv, folder, options.port, options.node_flags)
    with contextlib.closing(Link([node.port for node in cluster.nodes], options.delay / 1000)) as link:
        rig = Rig(cluster, link, options.delay, options.keys, options.rate, options.scale)
        began = time.monotonic()
        try:
            cluster.form(cluster.eu if "new-region" in names else cluster.nodes)
            for name in names:
                print(f"{name}, at {time.monotonic() - began:.0f} s: {BARS[name].__doc__}", flush=True)
                BARS[name](rig)
        finally:
            cluster.kill(cluster.nodes)
    return rig.missed


def main(arguments: list[str]) -> int:
    options = parse(arguments)
    try:
        if options.keep:
            options.keep.mkdir(parents=True)
        with contextlib.nullcontext(options.keep) if options.keep else tempfile.TemporaryDirectory() as folder:
            missed = measure(options, Path(folder).resolve())
    except (Failure, *CALL_ERRORS) as failure:
        print(f"regions: {failure}. With --keep, the logs of the nodes stay.", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130
    print("missed: " + "; ".join(missed) if missed else "every bar is met")
    return 1 if missed else 0

"""The command line."""

import argparse
import shlex
import signal
import sys
import tempfile
from collections.abc import Callable, Collection
from pathlib import Path

from peers import report, rounds, rows
from peers.processes import Failure, first_cores
from peers.rounds import Limits
from peers.rows import Selection, Step
from peers.runner import Method, Runner, say
from peers.systems import HOME, Build

ROOT = HOME.parent.parent
ENDING_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def main(arguments: list[str]) -> int:
    options = _parser().parse_args(arguments)
    try:
        if options.page:
            report.replace_section(options.page.read_text(), "")
        code = 0 if options.report else _measure(options)
        if not options.hold:
            _report(options)
        return code
    except (Failure, OSError) as failure:
        print(failure, file=sys.stderr)
        return 1


def _measure(options: argparse.Namespace) -> int:
    flags = tuple(shlex.split(options.node_flags))
    selection = Selection(options.dotkv, options.engines, options.peers, options.keys, flags, options.against)
    steps = _installed(rows.plan([rows.ROWS[name] for name in options.rows], selection))
    method = Method(
        options.rounds, options.seconds, options.warm_up, Limits(options.jit, options.idle), options.minutes
    )
    options.results.parent.mkdir(parents=True, exist_ok=True)
    for number in ENDING_SIGNALS:
        signal.signal(number, signal.default_int_handler)
    # Beside the results, since /tmp may be in memory, where a sync costs nothing.
    with tempfile.TemporaryDirectory(prefix="data-", dir=options.results.parent) as folder:
        runner = Runner(method, Path(folder), options.results)
        try:
            if options.hold:
                runner.hold(steps[0], options.hold)
            else:
                runner.run(steps)
        except KeyboardInterrupt:
            say("interrupted")
            return 130
        finally:
            for number in ENDING_SIGNALS:
                signal.signal(number, signal.SIG_IGN)
            runner.close()
    return 1 if runner.failed else 0


def _installed(steps: list[Step]) -> list[Step]:
    systems = dict.fromkeys(system for step in steps for system in step.systems())
    if any(system.cores and len(first_cores(system.cores)) < system.cores for system in systems):
        raise Failure("The rows cores-put and cores-get need two cores.")
    absent = [system for system in systems if system.version() is None]
    for system in absent:
        if isinstance(system, Build):
            raise Failure(f"{system.home} has no build of DotKV. Run make build there.")
        say(f"{system.name} is not installed, and is left out. See tools/peers/README.md.")
    for step in steps:
        for subject, against in step.subjects.items():
            step.subjects[subject] = {label: system for label, system in against.items() if system not in absent}
    return steps


def _report(options: argparse.Namespace) -> None:
    try:
        turns = rounds.parse(options.results.read_text()) if options.results.exists() else []
    except (ValueError, TypeError) as damaged:
        raise Failure(f"{options.results} has a line that is not a result: {damaged}") from damaged
    if not any(turn.engine for turn in turns):
        raise Failure(f"{options.results} has no results.")
    result = report.Report(turns, Limits(options.jit, options.idle))
    print(result.markdown())
    if options.page:
        options.page.write_text(report.replace_section(options.page.read_text(), result.markdown()))
        for name, plot in result.plots().items():
            (options.page.parent / name).parent.mkdir(exist_ok=True)
            (options.page.parent / name).write_text(plot)


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description="Compares DotKV with its peers. See tools/peers/README.md.")
    usual, on_request = (",".join(row.name for row in group) for group in (rows.USUAL, rows.ON_REQUEST))

    def option(name: str, kind: Callable[[str], object], default: str | None, text: str) -> None:
        parser.add_argument(name, type=kind, default=default, help=text + (" (%(default)s)" if default else ""))

    option("--rows", _names(rows.ROWS), usual, f"what to measure; only on request: {on_request}")
    option("--engines", lambda text: text.split(","), "rocksdb,log", "the engines of DotKV")
    option("--peers", _names([*rows.PEERS, "none"]), ",".join(rows.PEERS), "the other sides, or none")
    option("--dotkv", _path, str(ROOT), "a built checkout or a distribution")
    option("--against", _path, None, "another build, as a further side in the usual rows")
    option("--node-flags", str, "", "further flags of dotkv node, as --node-flags='--memory-mib 512'")
    option("--keys", _at_least(int, 10), "100000", "the number of keys; the rows keys-* have 10 and 100 times as many")
    option("--rounds", _at_least(int, 1), "3", "rounds of each row; up to two are added for those that do not count")
    option("--seconds", _at_least(float, 0.1), "3", "the length of a turn; a run of YCSB is as long as all rounds")
    option("--warm-up", _at_least(float, 0), "240", "seconds for all warm-up of a system; Cassandra gets five times")
    option("--jit", _at_least(float, 0), f"{Limits.jit_percent}", "the percentage of CPU time that compilers may take")
    option("--idle", _at_least(float, 0), f"{Limits.idle_percent}", "the percentage of the machine for idle clusters")
    option("--minutes", _at_least(int, 1), "45", "the length of the row sustained")
    option("--hold", _at_least(float, 1), None, "keep one engine under the load of one row for so many seconds")
    option("--results", _path, str(ROOT / "target/peers/rounds.jsonl"), "the file to which turns are added")
    option("--page", _path, None, "a Markdown page into which the report and its plots are written")
    parser.add_argument("--report", action="store_true", help="measure nothing, and report the saved results")
    return parser


def _path(text: str) -> Path:
    return Path(text).resolve()


def _names(known: Collection[str]) -> Callable[[str], list[str]]:
    def names(text: str) -> list[str]:
        for name in text.split(","):
            if name not in known:
                raise argparse.ArgumentTypeError(f"'{name}' is not one of {', '.join(known)}")
        return list(dict.fromkeys(text.split(",")))

    return names


def _at_least(kind: Callable[[str], float], least: float) -> Callable[[str], float]:
    def number(text: str) -> float:
        if not least <= kind(text) < 20_000_000:
            raise argparse.ArgumentTypeError(f"{text} is not between {least} and 20 million")
        return kind(text)

    return number

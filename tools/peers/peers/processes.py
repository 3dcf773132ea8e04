"""Child processes, and what /proc says about them."""

import contextlib
import os
import subprocess
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

TICK_SECONDS = 1 / os.sysconf("SC_CLK_TCK")
STOP_SECONDS = 5
Child = subprocess.Popen[str]


class Failure(Exception):
    """Something that the user must know of, in a sentence."""


def start(command: Sequence[str], log: Path | None = None) -> Child:
    """Starts a child that writes to the log, or without one talks through pipes.

    It gets a session of its own, since Linux shares the cores out by session, as it would among services. The kernel
    kills it if this process is killed.
    """
    with log.open("w") if log else contextlib.nullcontext() as file:
        return subprocess.Popen(
            ["setpriv", "--pdeathsig", "KILL", *command],
            stdin=subprocess.DEVNULL if log else subprocess.PIPE,
            stdout=file or subprocess.PIPE,
            stderr=file,
            start_new_session=True,
            text=True,
        )


def stop(children: Sequence[Child]) -> None:
    for child in children:
        child.terminate()
    for child in children:
        with contextlib.suppress(subprocess.TimeoutExpired):
            child.wait(STOP_SECONDS / len(children))
    for child in children:
        child.kill()
        child.wait()


@dataclass(frozen=True)
class Cpu:
    """Seconds of CPU time: all of it, and the part of JIT compilers."""

    total: float
    jit: float

    def __sub__(self, earlier: Cpu) -> Cpu:
        return Cpu(self.total - earlier.total, max(0.0, self.jit - earlier.jit))


def cpu(children: Iterable[Child]) -> Cpu:
    total = jit = 0.0
    for child in children:
        total += _stat(Path(f"/proc/{child.pid}"))[1]
        for thread in _threads(child):
            name, seconds = _stat(thread)
            if name.startswith(("C1 Compiler", "C2 Compiler")):
                jit += seconds
    return Cpu(total, jit)


def resident_bytes(children: Iterable[Child]) -> int:
    pages = sum(int(Path(f"/proc/{child.pid}/statm").read_text().split()[1]) for child in children)
    return pages * os.sysconf("SC_PAGE_SIZE")


def pin(child: Child, cores: Iterable[int]) -> None:
    for thread in _threads(child):
        with contextlib.suppress(ProcessLookupError):
            os.sched_setaffinity(int(thread.name), cores)


def first_cores(count: int | None) -> list[int]:
    """So many of the cores that this process may use, or all."""
    return sorted(os.sched_getaffinity(0))[:count]


def _threads(child: Child) -> list[Path]:
    return list(Path(f"/proc/{child.pid}/task").glob("*"))


def _stat(folder: Path) -> tuple[str, float]:
    try:
        head, _, tail = (folder / "stat").read_text().rpartition(")")
    except OSError:  # The thread has ended.
        return "", 0.0
    user, system = tail.split()[11:13]
    return head.partition("(")[2], (int(user) + int(system)) * TICK_SECONDS

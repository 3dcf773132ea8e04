"""The keys of size-check, and a mixed load that knows what each reply must be."""

import base64
import collections
import random
import subprocess
import threading
import time

from redis_client import Client

SLICE_KEYS = 50_000
BACKLOG_JOBS = 500
LIFE_SECONDS = 10
PIPELINE = 100


class Keys:
    """Strings that are filled slice by slice. A value has its place in the slice, and the random text of the slice.

    The slice is the end of a name, so neighbours on disk have different texts, and compression gains little.
    """

    def __init__(self, count: int, value_bytes: int) -> None:
        self.slices = range(-(-count // SLICE_KEYS))
        self.count = len(self.slices) * SLICE_KEYS
        texts = (base64.b64encode(random.Random(part).randbytes(value_bytes)).decode() for part in self.slices)
        self.texts = [text[12:value_bytes] for text in texts]

    def fill(self, part: int, port: int) -> str:
        """Returns the error, or an empty text."""
        command = (
            f"valkey-benchmark -h 127.0.0.1 -p {port} -q -c 4 -P 500 -n {SLICE_KEYS} -r {SLICE_KEYS} --sequential"
            f" SET key:__rand_int__:{part} __rand_1st__{self.texts[part]}"
        )
        result = subprocess.run(command.split(), capture_output=True, text=True, check=False, timeout=600)
        return f"valkey-benchmark: {result.stderr.strip()}" if result.returncode else ""

    def draw(self) -> tuple[str, str]:
        """A random key, and the value that it was filled with."""
        part, place = divmod(random.randrange(self.count), SLICE_KEYS)
        return f"key:{place:012}:{part}", f"{place:012}{self.texts[part]}"


class Load:
    """Sends rounds of commands through the nodes in turn. Whoever holds `between_rounds` may change `ports`."""

    def __init__(self, keys: Keys) -> None:
        self.keys = keys
        self.ports: list[int] = []
        self.between_rounds = threading.Lock()
        self.stopping = threading.Event()
        self.errors: list[str] = []
        self.timings: collections.deque[tuple[float, str]] = collections.deque()
        self.clients: dict[int, Client] = {}
        self.port = 0
        self.rounds = 0
        self.overwritten: dict[str, str] = {}
        self.expiring: collections.deque[tuple[float, str]] = collections.deque()
        self.jobs: set[str] = set()

    def fail(self, error: str) -> None:
        self.errors.append(error)
        if len(self.errors) <= 100:
            print(f"error at {time.strftime('%X')}: {error[:300]}", flush=True)

    def call(self, command: str) -> str | None:
        began = time.monotonic()
        try:
            if self.port not in self.clients:
                self.clients[self.port] = Client(self.port)
            reply = self.clients[self.port].run([command])[0]
            return None if reply is None else reply.decode()
        except OSError as error:
            self.clients.pop(self.port, None)
            raise OSError(f"{command[:40]} on port {self.port}: {error}") from error
        finally:
            self.timings.append((time.monotonic() - began, command.split()[0]))

    def expect(self, command: str, expected: str | None) -> None:
        if (reply := self.call(command)) != expected:
            self.fail(f"{command[:40]} on port {self.port} gave {reply!r:.40} instead of {expected!r:.40}")

    def avoid(self, port: int) -> None:
        self.ports.remove(port)
        self.clients.pop(port, None)

    def run(self, pause_seconds: float) -> None:
        while not self.stopping.wait(pause_seconds):
            with self.between_rounds:
                self.rounds += 1
                self.port = self.ports[self.rounds % len(self.ports)]
                for work in (self.read, self.read, self.overwrite, self.expire, self.queue):
                    try:
                        work()
                    except OSError as error:
                        self.fail(str(error))

    def read(self) -> None:
        key, filled = self.keys.draw()
        self.expect(f"GET {key}", self.overwritten.get(key, filled))

    def overwrite(self) -> None:
        key, filled = self.keys.draw()
        self.overwritten[key] = f"{self.rounds}:{filled}"
        self.expect(f"SET {key} {self.overwritten[key]}", "OK")

    def expire(self) -> None:
        key, began = f"session:{self.rounds}", time.monotonic()
        self.expect(f"SET {key} open EX {LIFE_SECONDS}", "OK")
        self.expiring.append((time.monotonic() + LIFE_SECONDS + 1, key))
        if self.call(f"GET {key}") != "open" and time.monotonic() < began + LIFE_SECONDS:
            self.fail(f"{key} is gone before its time")
        while self.expiring and self.expiring[0][0] < time.monotonic():
            self.expect(f"GET {self.expiring.popleft()[1]}", None)

    def queue(self) -> None:
        """Adds more jobs than it takes until there is a backlog, so that jobs wait through each step."""
        added = [f"{self.rounds}.{job}" for job in range(10 if len(self.jobs) < BACKLOG_JOBS else 1)]
        self.jobs.update(added)
        self.call("LPUSH {jobs}:waiting " + " ".join(added))
        job = self.call("LMOVE {jobs}:waiting {jobs}:active RIGHT LEFT")
        self.finish(job)
        self.expect(f"LREM {{jobs}}:active 1 {job}", "1")

    def finish(self, job: str | None) -> None:
        if job in self.jobs:
            self.jobs.remove(job)
        else:
            self.fail(f"the queue gave {job}, which is no waiting job")

    def verify(self, count_seconds: float) -> None:
        """After the last round: empties the queue, reads all overwritten keys and some others, and counts all keys."""
        while job := self.call("RPOP {jobs}:waiting"):
            self.finish(job)
        if self.jobs:
            self.fail(f"{len(self.jobs)} jobs are lost, such as {min(self.jobs)}")
        for _, key in self.expiring:
            self.call(f"DEL {key}")
        # Pipelines and the count take long by their nature, so they stay out of the timings.
        client = Client(self.port)
        client.socket.settimeout(count_seconds)
        expected = dict(self.keys.draw() for _ in range(self.keys.count // 200)) | self.overwritten
        names = list(expected)
        for page in (names[first : first + PIPELINE] for first in range(0, len(names), PIPELINE)):
            for key, value in zip(page, client.run([f"GET {name}" for name in page])):
                if value != expected[key].encode():
                    self.fail(f"{key} has {value!r:.40} instead of {expected[key]!r:.40}")
        if (count := int(client.run(["DBSIZE"])[0] or 0)) != self.keys.count:
            self.fail(f"there are {count} keys instead of {self.keys.count}")

"""Calls at a steady rate, each kind on a thread and a connection of its own."""

import json
import math
import random
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from peers.regions.cluster import CALL_ERRORS, Client, Node

VALUE_BYTES = 1024
SMALL_KEYS = 200
SCRIPT = "return redis.call('set', KEYS[1], ARGV[1]) and redis.call('expire', KEYS[1], 600)"
Call = Callable[[Client, int], object]


@dataclass
class Caller:
    """Makes the calls 0, 1, 2 and so on. A call that is late begins at once."""

    name: str
    node: Node
    per_second: float
    call: Call
    # Of each successful call: its number, when it began, and its seconds.
    done: list[tuple[int, float, float]] = field(default_factory=list)
    errors: list[str] = field(default_factory=list)

    def run(self, stop: threading.Event) -> None:
        first = time.monotonic() + random.random() / self.per_second
        number = 0
        with Client(self.node) as client:
            while not stop.wait(max(0, first + number / self.per_second - time.monotonic())):
                began = time.monotonic()
                try:
                    self.call(client, number)
                    self.done.append((number, began, time.monotonic() - began))
                except CALL_ERRORS as error:
                    self.errors.append(f"{self.name}: {error}")
                number += 1

    def millis(self, spans: Sequence[tuple[float, float]]) -> list[float]:
        """The durations of the calls that began within these spans of time."""
        return [1000 * took for _, began, took in self.done if any(low <= began < high for low, high in spans)]


class Load:
    """Runs its callers while it is entered."""

    def __init__(self, callers: Sequence[Caller]) -> None:
        self.callers = callers
        self._stop = threading.Event()
        self._threads = [threading.Thread(target=each.run, args=(self._stop,), daemon=True) for each in callers]

    def __enter__(self) -> Load:
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()

    def count(self) -> int:
        return sum(len(caller.done) for caller in self.callers)

    def errors(self) -> list[str]:
        return [error for caller in self.callers for error in caller.errors]


def mixed(writes_per_second: float, *regions: Sequence[Node]) -> Load:
    """Three kinds of writes with values of 100 bytes, and a read, in each of these regions."""
    value = "v" * 100
    callers = []
    for nodes in regions:
        region = nodes[0].region
        for index, (name, call) in enumerate(_mixed_calls(region, value).items()):
            rate = writes_per_second / 3 / len(regions)
            callers.append(Caller(f"{name} in {region}", nodes[index % len(nodes)], rate, call))
    return Load(callers)


def _mixed_calls(region: str, value: str) -> dict[str, Call]:
    return {
        "SET": lambda client, n: client.redis("SET", f"s:{region}:{n % SMALL_KEYS}", value),
        "script": lambda client, n: client.redis("EVAL", SCRIPT, 1, f"l:{region}:{n % SMALL_KEYS}", value),
        "put": lambda client, n: client.http("PUT", f"/v1/keys/p:{region}:{n % SMALL_KEYS}", value.encode()),
        "GET": lambda client, n: client.redis("GET", f"s:{region}:{n % SMALL_KEYS}"),
    }


def spread(writes_per_second: float, nodes: Sequence[Node], call: Call) -> Load:
    """One kind of write through all these nodes. No two calls get the same number."""

    def caller(index: int, node: Node) -> Caller:
        rate = writes_per_second / len(nodes)
        return Caller(node.name, node, rate, lambda client, n: call(client, n * len(nodes) + index))

    return Load([caller(index, node) for index, node in enumerate(nodes)])


def random_value() -> bytes:
    return random.randbytes(VALUE_BYTES)


def json_value() -> bytes:
    """An order with random numbers and words."""
    words = ["lamp", "chair", "desk", "shelf", "cable", "screen", "red", "green", "black", "small", "large", "oak"]
    lines = [
        {
            "article": f"A-{random.randrange(10**6):06}",
            "title": " ".join(random.sample(words, 3)),
            "quantity": random.randint(1, 9),
            "price": random.randrange(100, 50_000) / 100,
            "currency": "EUR",
            "inStock": random.random() < 0.9,
        }
        for _ in range(8)
    ]
    order = {"id": random.randbytes(16).hex(), "createdMillis": int(time.time() * 1000), "lines": lines}
    return json.dumps(order, separators=(",", ":")).encode().ljust(VALUE_BYTES)[:VALUE_BYTES]


def percentile(values: Sequence[float], percent: int) -> float:
    """Infinite without values, so that no bar is met."""
    return sorted(values)[math.ceil(len(values) * percent / 100) - 1] if values else math.inf

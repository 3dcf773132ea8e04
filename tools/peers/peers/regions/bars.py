"""The measurements. Each leaves the cluster whole, except the last."""

import contextlib
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from peers.processes import Failure
from peers.regions import load
from peers.regions.cluster import PARTITIONS, Client, Cluster, Node, Word, await_true, sees
from peers.regions.link import Link
from peers.regions.load import VALUE_BYTES, Caller, Load, percentile

# A quarter more than the log keeps for each partition and actor, with --catch-up-writes 0.
BEYOND_LOG = 16_384 * 5 // 4 * PARTITIONS
# Every replica pulls from every peer at least once within this time.
PULL_SECONDS = 13
PIPELINE = 200


@dataclass
class Rig:
    cluster: Cluster
    link: Link
    round_trip_millis: float
    keys: int
    writes_per_second: float
    # The factor for the times during which load runs.
    scale: float
    missed: list[str] = field(default_factory=list)
    is_filled: bool = False
    is_warm: bool = False

    def judge(self, what: str, figure: float, most: float, detail: str = "") -> None:
        verdict = "ok" if figure <= most else "MISSED"
        print(f"  {what:42} {figure:8.3g}  at most {most:<4g} {verdict:6}  {detail}".rstrip(), flush=True)
        if figure > most:
            self.missed.append(what)

    def judge_errors(self, what: str, ended: Load) -> None:
        errors = ended.errors()
        self.judge(
            what, len(errors), 0, f"of {ended.count() + len(errors)} calls" + "".join(f"; {e}" for e in errors[:1])
        )

    def span(self, seconds: float) -> tuple[float, float]:
        began = time.monotonic()
        time.sleep(seconds * self.scale)
        return began, time.monotonic()

    def mixed(self) -> Load:
        """The usual load in both regions, after a warm-up."""
        if not self.is_warm:
            with load.mixed(self.writes_per_second, self.cluster.eu, self.cluster.us):
                self.span(60)
            self.is_warm = True
        return load.mixed(self.writes_per_second, self.cluster.eu, self.cluster.us)

    def overwrites(self, nodes: Sequence[Node], make: Callable[[], bytes]) -> Load:
        return load.spread(
            self.writes_per_second, nodes, lambda client, n: client.redis("SET", f"value:{n % self.keys}", make())
        )

    def fill(self) -> int:
        """Stores the data if it is not there; its bytes."""
        if not self.is_filled:
            _pipeline(self.cluster.eu[0], [("SET", f"value:{n}", load.random_value()) for n in range(self.keys)])
            self.is_filled = True
        return self.keys * VALUE_BYTES


def _pipeline(node: Node, commands: Sequence[Sequence[Word]]) -> None:
    with Client(node) as client:
        for first in range(0, len(commands), PIPELINE):
            client.pipeline(commands[first : first + PIPELINE])


def new_region(rig: Rig) -> None:
    """a region is added under load: bytes across, and errors"""
    cluster = rig.cluster
    data = rig.fill()
    cluster.start(cluster.us)
    cluster.await_alive(len(cluster.nodes))
    before, began = rig.link.carried_bytes(), time.monotonic()
    with load.mixed(rig.writes_per_second, cluster.eu) as calls, Client(cluster.eu[0]) as client:
        cluster.command("cluster", "replicas", "eu=3,us=3")
        await_true("the moves have ended", lambda: _is_placed(client, len(cluster.nodes)))
    carried = rig.link.carried_bytes() - before
    detail = f"{carried} bytes with the load's, for {data}, in {time.monotonic() - began:.0f} s"
    rig.judge("new region: bytes across / data", carried / data, 1.5, detail)
    rig.judge_errors("new region: errors", calls)
    cluster.await_writes(cluster.us)


def _is_placed(client: Client, replicas: int) -> bool:
    partitions = client.json("/v1/cluster/layout")["partitions"]
    return all(len(each["nodes"]) == replicas and not each["next"] for each in partitions)


def latency(rig: Rig) -> None:
    """p50 and p99 of local requests, against a link without delay"""
    near, far = [], []
    with rig.mixed() as calls:
        for _ in range(3):
            far.append(rig.span(5))
            with rig.link.without_delay():
                near += [rig.span(5), rig.span(5)]
            far.append(rig.span(5))
    for caller in calls.callers:
        for percent in (50, 99):
            _compare(rig, f"p{percent} of {caller.name}", percent, caller.millis(far), caller.millis(near), 1.2)
    rig.judge_errors("latency: errors", calls)
    writes = sum(len(caller.millis(near + far)) for caller in calls.callers if not caller.name.startswith("GET"))
    print(f"  {writes / sum(high - low for low, high in near + far):.0f} writes a second were reached", flush=True)


def _compare(rig: Rig, what: str, percent: int, times: list[float], usual: list[float], most: float) -> None:
    figure, base = percentile(times, percent), percentile(usual, percent)
    rig.judge(what, figure / base if usual else figure, most, f"{figure:.1f} ms against {base:.1f} ms")


def cut(rig: Rig) -> None:
    """local errors and p99 through a silent cut and its end"""
    with rig.mixed() as calls:
        before = rig.span(15)
        with rig.link.cut():
            during = rig.span(20)
        after = rig.span(15)
    rig.judge_errors("cut: errors", calls)
    for caller in calls.callers:
        _compare(rig, f"cut: p99 of {caller.name}", 99, caller.millis([during, after]), caller.millis([before]), 2)
    rig.cluster.settle()


def visible(rig: Rig) -> None:
    """from the answer to a write until a read in the other region has it"""
    eu, us = rig.cluster.eu, rig.cluster.us
    with rig.mixed():
        count = max(10, int(150 * rig.scale))
        millis = _delays(eu[0], us[1], count) + _delays(us[0], eu[1], count)
    detail = f"p50 {percentile(millis, 50):.1f} ms, of {len(millis)} writes"
    rig.judge("visible in the other region: p99, ms", percentile(millis, 99), rig.round_trip_millis / 2 + 30, detail)


def _delays(source: Node, target: Node, count: int) -> list[float]:
    def delay(key: str) -> float:
        value = str(time.time_ns()).encode()
        writer.redis("SET", key, value)
        began = time.monotonic()
        await_true(f"{key} has arrived", lambda: reader.redis("GET", key) == value, 0.002)
        return 1000 * (time.monotonic() - began)

    with Client(source) as writer, Client(target) as reader:
        return [delay(f"seen:{source.region}:{number}") for number in range(count)]


def link_bytes(rig: Rig) -> None:
    """bytes across for each byte of values of 1 KiB"""
    rig.cluster.settle()
    before, (began, ended) = rig.link.carried_bytes(), rig.span(10)
    print(f"  idle: {(rig.link.carried_bytes() - before) / (ended - began):.0f} bytes a second", flush=True)
    _bytes_of(rig, "JSON", load.json_value, 0.5)
    _bytes_of(rig, "random", load.random_value, 1.3)


def _bytes_of(rig: Rig, name: str, make: Callable[[], bytes], most: float) -> None:
    before = rig.link.carried_bytes()
    with rig.overwrites(rig.cluster.nodes, make) as calls:
        rig.span(20)
    time.sleep(0.5)
    carried = rig.link.carried_bytes() - before
    ratio = carried / max(1, calls.count() * VALUE_BYTES)
    rig.judge(f"bytes across / bytes of {name} values", ratio, most, f"{calls.count()} writes")


def full_link(rig: Rig) -> None:
    """local errors and p99 while the link carries a third of what is written"""
    eu = rig.cluster.eu
    with rig.overwrites(eu, load.random_value) as calls:
        before = rig.span(15)
        with rig.link.narrowed(rig.writes_per_second * VALUE_BYTES / 3):
            during = rig.span(45)
            lag = eu[0].metric("dotkv_region_lag_seconds")
    began = time.monotonic()
    rig.cluster.settle()
    print(f"  the lag was {lag:.0f} s; equal {time.monotonic() - began:.0f} s after the load", flush=True)
    rig.judge_errors("full link: errors", calls)
    for caller in calls.callers:
        _compare(rig, f"full link: p99 at {caller.name}", 99, caller.millis([during]), caller.millis([before]), 2)


def comeback(rig: Rig) -> None:
    """bytes across after a cut beyond the log, in which 1 % of the values has changed"""
    cluster = rig.cluster
    data = rig.fill()
    cluster.settle()
    changed = {f"value:{n}": load.random_value() for n in range(0, rig.keys, 100)}
    keys = list(changed)
    with rig.link.cut():
        cluster.await_alive(len(cluster.eu))
        _pipeline(cluster.eu[0], [("SET", keys[n % len(keys)], n) for n in range(BEYOND_LOG)])
        _pipeline(cluster.eu[0], [("SET", key, value) for key, value in changed.items()])
        await_true("the logs are pruned", lambda: all(_logged(node) < BEYOND_LOG * 0.95 for node in cluster.eu))
        before, began = rig.link.carried_bytes(), time.monotonic()
    await_true("all replicas have the changes", lambda: all(_has(node, changed) for node in cluster.us))
    seconds = time.monotonic() - began
    time.sleep(PULL_SECONDS)
    carried = rig.link.carried_bytes() - before
    rig.judge("return: bytes across / data", carried / data, 0.1, f"{carried} for {data}; equal after {seconds:.0f} s")


def _logged(node: Node) -> float:
    return node.metric("dotkv_storage_log_records")


def _has(node: Node, values: dict[str, bytes]) -> bool:
    with Client(node) as client:
        return all(client.http("GET", f"/v1/keys/{key}?consistency=one") == value for key, value in values.items())


def expiry(rig: Rig) -> None:
    """the stored bytes of values that live for 3 s, in a cut against with the link"""
    node = rig.cluster.eu[0]

    def peak(seconds: float) -> float:
        most, end = 0.0, time.monotonic() + seconds * rig.scale
        while time.monotonic() < end:
            time.sleep(0.5)
            removed = node.metric("dotkv_expiry_keys_total") - removed_before
            most = max(most, (calls.count() - removed) * VALUE_BYTES / 2**20)
        return most

    def write(client: Client, number: int) -> None:
        client.redis("SET", f"brief:{number}", load.random_value(), "EX", 3)

    removed_before = node.metric("dotkv_expiry_keys_total")
    with load.spread(rig.writes_per_second, rig.cluster.eu, write) as calls:
        linked = peak(35)
        with rig.link.cut():
            early, late = peak(35), peak(35)
    detail = f"{linked:.1f} MiB with the link, then {early:.1f} and {late:.1f} MiB"
    rig.judge("expiry: stored in a cut / with the link", max(early, late) / max(linked, 0.001), 2, detail)
    rig.cluster.settle()


def restart(rig: Rig) -> None:
    """all nodes of a region are killed and started: the first write, in a cut against with the link"""
    cluster = rig.cluster
    # The first start after a long time reads the program from the disk.
    _first_write(cluster)
    cluster.settle()
    linked = _first_write(cluster)
    cluster.settle()
    with rig.link.cut():
        cluster.await_alive(len(cluster.us))
        alone = _first_write(cluster)
    rig.judge("restart: first write later in a cut, s", alone - linked, 5, f"{alone:.1f} s against {linked:.1f} s")
    cluster.settle()
    rig.is_warm = False


def _first_write(cluster: Cluster) -> float:
    cluster.kill(cluster.us)
    began = time.monotonic()
    cluster.start(cluster.us)
    cluster.await_writes(cluster.us[:1])
    return time.monotonic() - began


def give_up(rig: Rig) -> None:
    """a region is lost under load and given up: acknowledged writes that are missing"""
    cluster = rig.cluster
    routes = {
        "strict": ("/v1/strict/strict:{}", "/v1/strict/strict:{}"),
        "QUORUM": ("/v1/keys/quorum:{}?consistency=quorum", "/v1/keys/quorum:{}?consistency=quorum"),
        "EACH_QUORUM": ("/v1/keys/each:{}?consistency=each_quorum", "/v1/keys/each:{}"),
    }
    writers = [_writer(name, put, node) for name, (put, _) in routes.items() for node in cluster.nodes[1::2]]
    with contextlib.ExitStack() as lost:
        with Load(writers):
            rig.span(10)
            lost.enter_context(rig.link.cut())
            cluster.kill(cluster.us)
        await_true("us is dead", lambda: sees(cluster.eu[0], len(cluster.us), "DEAD"))
        began = time.monotonic()
        cluster.command("cluster", "give-up", "us", "--yes")
        with Client(cluster.eu[0]) as client:
            await_true("strict keys are written", lambda: client.http("PUT", "/v1/strict/alone", b"1") is not None)
            print(f"  strict keys are written {time.monotonic() - began:.1f} s after the command began", flush=True)
            for name, (_, get) in routes.items():
                keys = [f"{w.node.name}:{n}" for w in writers if w.name == name for n, _, _ in w.done]
                if not keys:
                    raise Failure(f"no {name} write was acknowledged")
                missing = sum(not _is_there(client, get.format(key)) for key in keys)
                rig.judge(f"give-up: {name} writes lost", missing, 0, f"of {len(keys)}")


def _writer(name: str, route: str, node: Node) -> Caller:
    return Caller(name, node, 20, lambda client, n: client.http("PUT", route.format(f"{node.name}:{n}"), b"kept"))


def _is_there(client: Client, path: str) -> bool:
    answers: list[bytes | None] = []

    def read() -> bool:
        answers.append(client.http("GET", path))
        return True

    await_true(f"{path} is answered", read)
    return answers == [b"kept"]


# In the order in which they run.
BARS: dict[str, Callable[[Rig], None]] = {
    "new-region": new_region,
    "latency": latency,
    "visible": visible,
    "cut": cut,
    "bytes": link_bytes,
    "full": full_link,
    "return": comeback,
    "expiry": expiry,
    "restart": restart,
    "give-up": give_up,
}

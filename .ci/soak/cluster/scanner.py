"""Scans all primaries again and again, in two ways. A scanner that has missed a key says so and ends."""

import contextlib
import sys
import threading
import time
from collections.abc import Callable, Iterator

from redis import Redis
from redis.cluster import RedisCluster
from redis.exceptions import RedisClusterException, RedisError

KEYS = {f"scanned:{number}" for number in range(100)}


def connect() -> RedisCluster:
    return RedisCluster("127.0.0.1", int(sys.argv[1]), decode_responses=True)


def by_library(client: RedisCluster) -> Iterator[str]:
    for key in client.scan_iter("scanned:*", count=50):
        time.sleep(0.02)
        yield key


def in_turn(client: RedisCluster) -> Iterator[str]:
    """Waits for a primary that has failed, so that one scan lasts through the whole fault."""
    for primary in client.get_primaries():
        with Redis(primary.host, primary.port, decode_responses=True) as node:
            cursor = None
            while cursor != 0:
                time.sleep(1)
                with contextlib.suppress(RedisError):
                    cursor, keys = node.scan(cursor or 0, "scanned:*", count=60)
                    yield from keys


def run(name: str, scan: Callable[[RedisCluster], Iterator[str]]) -> None:
    client = connect()
    missed: set[str] = set()
    while not missed:
        try:
            client.nodes_manager.initialize()
            missed = KEYS - set(scan(client))
            result = f"has missed {len(missed)} keys" if missed else "ok"
        except (RedisError, RedisClusterException) as error:
            result = str(error)
        print(f"{name} {result}\n", end="", flush=True)
        time.sleep(0.2)


connect().mset_nonatomic(dict.fromkeys(KEYS, 1))
threading.Thread(target=run, args=("scan-in-turn", in_turn)).start()
run("scan_iter", by_library)

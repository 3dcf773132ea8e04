"""Writes while somebody kills and pauses nodes, and then checks it all: workload.py ENDPOINT SECONDS

No error may reach it. It knows one node, holds a lock for all of the time, and watches its keys.
"""

import asyncio
import sys
import time
import uuid

from support import PATIENCE

import dotkv


async def counts(types, key, expected):
    """Two attempts that have met different replicas can count twice for some seconds."""
    deadline = time.monotonic() + PATIENCE
    while (counted := await types.counter(key)) != expected and time.monotonic() < deadline:
        await asyncio.sleep(0.5)
    return counted


async def write(db, prefix, seconds):
    end = time.monotonic() + seconds
    written = 0
    while time.monotonic() < end:
        await db.keys().put(f"{prefix}/{written}", str(written))
        await db.types().add(prefix)
        written += 1
        assert (await db.strict().increment(prefix)).number == written, "an increment was lost, or counted twice"
        await asyncio.sleep(0.05)
    return written


async def main(endpoint, seconds):
    prefix = uuid.uuid4().hex
    async with dotkv.AsyncDotKv(endpoint, timeout=30) as db, db.feeds().watch(f"{prefix}/") as watch:
        async with db.locks().lock(prefix, ttl=15):
            written = await write(db, prefix, seconds)
        unseen = {f"{prefix}/{number}": str(number) for number in range(written)}
        for (key, value), found in zip(unseen.items(), await db.keys().get_many(unseen), strict=True):
            assert value in found.values, f"{key} is lost"
        async with asyncio.timeout(PATIENCE):
            async for change in watch:
                unseen.pop(change.key, None)
                if not unseen:
                    break
        counted = await counts(db.types(), prefix, written)
    print(f"python: {written} written and watched, {counted} counted")
    assert counted == written, "an addition was lost, or a retry counted twice"


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], float(sys.argv[2])))

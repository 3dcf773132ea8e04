import asyncio
import itertools
import signal
import time
import unittest

from support import Nodes, eventually
from workload import counts

import dotkv

ADDITIONS = 100_000
TASKS = 64
KEYS = [f"counter:{number}" for number in range(100)]
FAULTS = list(itertools.product([signal.SIGKILL, signal.SIGSTOP, signal.SIGTERM], range(3)))


class AdditionsTest(unittest.IsolatedAsyncioTestCase):
    """Each of three nodes is killed, paused and stopped in turn. Every fault has its share of the additions."""

    async def test_each_addition_counts_once_and_no_error_reaches_the_caller(self):
        asyncio.get_running_loop().set_debug(False)
        self.nodes = Nodes(3)
        self.addCleanup(self.nodes.close)
        await asyncio.to_thread(self.nodes.start_all)
        self.done, self.slowest = 0, 0
        began = time.monotonic()
        async with dotkv.AsyncDotKv(self.nodes.endpoints[0]) as db:
            waiting = iter(range(ADDITIONS))
            for number, (fault, index) in enumerate(FAULTS, 1):
                self.share = ADDITIONS * number // len(FAULTS) - self.done
                numbers = itertools.islice(waiting, self.share)
                async with asyncio.TaskGroup() as tasks:
                    tasks.create_task(self.disturb(fault, index))
                    for _ in range(TASKS):
                        tasks.create_task(self.add(db.types(), numbers))
            took = time.monotonic() - began
            every = db.with_consistency(dotkv.Consistency.ALL).types()
            counted = await asyncio.gather(*(counts(every, key, ADDITIONS // len(KEYS)) for key in KEYS))
        print(f"{self.done} added in {took:.0f} s, {sum(counted)} counted; the slowest call took {self.slowest:.1f} s")
        self.assertEqual(counted, [ADDITIONS // len(KEYS)] * len(KEYS))

    async def add(self, types, numbers):
        for number in numbers:
            began = time.monotonic()
            await types.add(KEYS[number % len(KEYS)])
            self.slowest = max(self.slowest, time.monotonic() - began)
            self.done += 1

    async def disturb(self, fault, index):
        """The node is away for the second quarter of the share."""
        process, first = self.nodes.processes[index], self.done
        await asyncio.to_thread(eventually, lambda: self.done >= first + self.share // 4)
        process.send_signal(fault)
        await asyncio.to_thread(eventually, lambda: self.done >= first + self.share // 2)
        if fault == signal.SIGSTOP:
            process.send_signal(signal.SIGCONT)
        else:
            await asyncio.to_thread(process.wait)
            self.nodes.start(index)
        await asyncio.to_thread(eventually, lambda: self.nodes.serves(index))

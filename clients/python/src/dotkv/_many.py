"""One call for each of many keys."""

import asyncio
from collections.abc import Awaitable, Callable, Coroutine, Iterable
from typing import Any

from dotkv._errors import DotKvError, NotAppliedError, RefusedError

type Results[U] = Coroutine[Any, Any, list[U | DotKvError]]

_AT_ONCE = 128


def each[T, U](items: Iterable[T], call: Callable[[T], Awaitable[U]]) -> Results[U]:
    """Reads the items at once, and so in the thread of the caller: they may come from a blocking scan."""
    if isinstance(items, str | bytes):
        raise TypeError("expected several keys, not one")
    return _each(list(items), call)


async def _each[T, U](items: list[T], call: Callable[[T], Awaitable[U]]) -> list[U | DotKvError]:
    """The timeout of each call begins when its turn has come. In an outage, the later ones are not sent."""
    waiting = enumerate(items)
    results: dict[int, U | DotKvError] = {}
    failures_in_a_row = 0

    async def work() -> None:
        nonlocal failures_in_a_row
        for number, item in waiting:
            try:
                results[number] = await call(item)
                failures_in_a_row = 0
            except ValueError as error:
                results[number] = RefusedError(f"a codec has refused it: {error}", "CODEC")
            except RefusedError as error:
                results[number] = error
            except DotKvError as error:
                results[number] = error
                failures_in_a_row += 1
            if failures_in_a_row >= _AT_ONCE:
                unsent = NotAppliedError("the calls before it have failed, so it was not sent", "NOT_SENT")
                results.update((later, unsent) for later, _ in waiting)

    workers = [asyncio.create_task(work()) for _ in items[:_AT_ONCE]]
    try:
        await asyncio.gather(*workers)
    finally:
        for worker in workers:
            worker.cancel()
    return [results[number] for number in range(len(items))]

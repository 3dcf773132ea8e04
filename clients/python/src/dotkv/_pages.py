"""Iterators that fetch many items at once."""

from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable


class Pages[T](AsyncIterator[T]):
    """The items of all pages. After an error or a cancellation it goes on where it was."""

    def __init__(self, fetch: Callable[[], Awaitable[Iterable[T] | None]]) -> None:
        """`fetch` returns the next page, or None after the last."""
        self._fetch = fetch
        self.items: deque[T] = deque()

    async def fill(self) -> bool:
        """Whether there is another item."""
        while not self.items:
            page = await self._fetch()
            if page is None:
                return False
            self.items.extend(page)
        return True

    async def __anext__(self) -> T:
        if await self.fill():
            return self.items.popleft()
        raise StopAsyncIteration


def by_token[T](fetch: Callable[[str], Awaitable[tuple[list[T], str]]]) -> Pages[T]:
    """The pages of a scan, each of which names the next."""
    token: str | None = ""

    async def next_page() -> list[T] | None:
        nonlocal token
        if token is None:
            return None
        items, following = await fetch(token)
        token = following or None
        return items

    return Pages(next_page)

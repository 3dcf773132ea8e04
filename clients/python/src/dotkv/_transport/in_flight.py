"""The bound on calls that are under way."""

import asyncio
from collections import deque

_BYTES_OF_A_PLACE = 64 << 10


class InFlight:
    """So many places, given in order of arrival. A call takes one, and one more for each 64 KiB of its request."""

    def __init__(self, places: int) -> None:
        self._places = places
        self._free = places
        self._waiting: deque[tuple[int, asyncio.Future[None]]] = deque()

    def places_for(self, size_bytes: int) -> int:
        return min(self._places, 1 + size_bytes // _BYTES_OF_A_PLACE)

    async def take(self, places: int, deadline: float) -> bool:
        """Whether they were free in time."""
        if places <= self._free and not self._waiting:
            self._free -= places
            return True
        turn = asyncio.get_running_loop().create_future()
        self._waiting.append((places, turn))
        try:
            async with asyncio.timeout_at(deadline):
                await turn
        except (TimeoutError, asyncio.CancelledError) as ended:
            self.give(0 if turn.cancelled() else places)
            if isinstance(ended, TimeoutError):
                return False
            raise
        return True

    def give(self, places: int) -> None:
        self._free += places
        while self._waiting:
            wanted, turn = self._waiting[0]
            if not turn.cancelled():
                if wanted > self._free:
                    return
                self._free -= wanted
                turn.set_result(None)
            self._waiting.popleft()

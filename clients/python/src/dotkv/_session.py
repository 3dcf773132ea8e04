"""The contexts that a session carries."""

from collections import OrderedDict


class Contexts:
    """The last context of each of so many keys. Those that were used least recently are forgotten."""

    def __init__(self, max_keys: int) -> None:
        self._max_keys = max_keys
        self._by_key: OrderedDict[bytes, str] = OrderedDict()

    def of(self, key: bytes) -> str:
        return self._by_key.get(key, "")

    def remember(self, key: bytes, context: str) -> None:
        if context and self._max_keys > 0:
            self._by_key[key] = context
            self._by_key.move_to_end(key)
            if len(self._by_key) > self._max_keys:
                self._by_key.popitem(last=False)

    def forget(self, key: bytes) -> None:
        self._by_key.pop(key, None)

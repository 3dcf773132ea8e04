"""The blocking client. Each class has the methods of its counterpart for asyncio, which has the logic."""

from collections.abc import Callable, Iterator
from typing import Self, Unpack

from dotkv._admin import AsyncAdmin
from dotkv._blocking_collections import Collections
from dotkv._client import Views
from dotkv._codecs import DEFAULT, Codec
from dotkv._collections import AsyncCollections
from dotkv._feeds import AsyncFeeds, AsyncWatch, KeyChange
from dotkv._keys import AsyncKeys
from dotkv._locks import AsyncLock, AsyncLocks
from dotkv._loop import Functions, blocking, iterating, run
from dotkv._options import WriteOptions
from dotkv._strict import AsyncStrict
from dotkv._times import Seconds
from dotkv._types import AsyncTypes


def _returning[A, B, **P](face: Callable[[A], B], method: Callable[P, A]) -> Callable[P, B]:
    return lambda *args, **kwargs: face(method(*args, **kwargs))


class Keys[K = str, V = str]:
    """`AsyncKeys`, blocking."""

    def __init__(self, keys: AsyncKeys[K, V]) -> None:
        self._keys = keys
        self.get = blocking(keys.get)
        self.put = blocking(keys.put)
        self.delete = blocking(keys.delete)
        self.get_many = blocking(keys.get_many)
        self.put_many = blocking(keys.put_many)
        self.delete_many = blocking(keys.delete_many)
        self.expire = blocking(keys.expire)
        self.persist = blocking(keys.persist)
        self.scan = iterating(keys.scan)
        self.count = blocking(keys.count)
        self.forget = blocking(keys.forget)

    def session(self, max_keys: int = 10_000) -> Keys[K, V]:
        """See `AsyncKeys.session`."""
        return Keys(self._keys.session(max_keys))

    def update(self, key: K, function: Callable[[tuple[V, ...]], V], **options: Unpack[WriteOptions]) -> V:
        """See `AsyncKeys.update`. The function runs in the calling thread."""
        functions = Functions()
        return run(self._keys.update(key, functions.awaitable(function), **options), functions)


class Types[K = str, V = str]:
    """`AsyncTypes`, blocking."""

    def __init__(self, types: AsyncTypes[K, V]) -> None:
        self.add = blocking(types.add)
        self.counter = blocking(types.counter)
        self.add_element = blocking(types.add_element)
        self.remove_element = blocking(types.remove_element)
        self.elements = blocking(types.elements)
        self.change = types.change
        self.update = blocking(types.update)
        self.read = blocking(types.read)
        self.combine = blocking(types.combine)


class Strict[V = str]:
    """`AsyncStrict`, blocking."""

    def __init__(self, strict: AsyncStrict[V]) -> None:
        self._strict = strict
        self.get = blocking(strict.get)
        self.put = blocking(strict.put)
        self.delete = blocking(strict.delete)
        self.increment = blocking(strict.increment)
        self.expire = blocking(strict.expire)
        self.persist = blocking(strict.persist)
        self.batch = strict.batch
        self.apply = blocking(strict.apply)
        self.next = blocking(strict.next)
        self.next_range = blocking(strict.next_range)
        self.scan = iterating(strict.scan)

    def update(self, key: str, function: Callable[[V | None], V], ttl: Seconds | None = None) -> V:
        """See `AsyncStrict.update`. The function runs in the calling thread."""
        functions = Functions()
        return run(self._strict.update(key, functions.awaitable(function), ttl), functions)


class Lock:
    """`AsyncLock`, blocking, for `with`. Its lease is kept also while the holder computes or sleeps."""

    def __init__(self, lock: AsyncLock) -> None:
        self._lock = lock
        self.check = lock.check
        self.wait_lost = blocking(lock.wait_lost)
        self.release = blocking(lock.release)

    @property
    def token(self) -> int:
        return self._lock.token

    @property
    def is_held(self) -> bool:
        return self._lock.is_held

    def acquire(self) -> bool:
        return self._take(blocking(self._lock.acquire))

    def __enter__(self) -> Self:
        self._take(blocking(self._lock.__aenter__))
        return self

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        run(self._lock.__aexit__(kind))

    def _take[A](self, acquire: Callable[[], A]) -> A:
        """An interrupt can come just when the lock is acquired, and its lease must not be kept for ever then."""
        was_held = self.is_held
        try:
            return acquire()
        except BaseException:
            if self.is_held and not was_held:
                self.release()
            raise


class Locks:
    """`AsyncLocks`, blocking."""

    def __init__(self, locks: AsyncLocks) -> None:
        self.lock = _returning(Lock, locks.lock)
        self.holders = blocking(locks.holders)


class Watch[K = str, V = str]:
    """`AsyncWatch`, blocking, for `with` and `for`. Any thread may close it."""

    def __init__(self, watch: AsyncWatch[K, V]) -> None:
        self._watch = watch
        self.batches = iterating(watch.batches)
        self.close = blocking(watch.close)

    def __iter__(self) -> Iterator[KeyChange[K, V]]:
        return iterating(self._watch.__aiter__)()

    def __enter__(self) -> Self:
        run(self._watch.__aenter__())
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class Feeds[K = str, V = str]:
    """`AsyncFeeds`, blocking."""

    def __init__(self, feeds: AsyncFeeds[K, V]) -> None:
        self.watch = _returning(Watch[K, V], feeds.watch)
        self.commit = blocking(feeds.commit)
        self.delete_group = blocking(feeds.delete_group)
        self.read_at = blocking(feeds.read_at)


class Admin:
    """`AsyncAdmin`, blocking."""

    def __init__(self, admin: AsyncAdmin) -> None:
        self.status = blocking(admin.status)
        self.layout = blocking(admin.layout)
        self.plan = blocking(admin.plan)
        self.rebalance = blocking(admin.rebalance)
        self.set_replicas = blocking(admin.set_replicas)


class DotKv(Views):
    """`AsyncDotKv`, blocking. All threads may share it. In a forked child it makes connections of its own.

    Ctrl-C cancels the call of the main thread. A write may still be applied then.
    """

    def keys[V, K](self, values: Codec[V] = DEFAULT, keys: Codec[K] = DEFAULT) -> Keys[K, V]:
        return Keys(AsyncKeys(self._caller, keys, values))

    def types[V, K](self, values: Codec[V] = DEFAULT, keys: Codec[K] = DEFAULT) -> Types[K, V]:
        return Types(AsyncTypes(self._caller, keys, values))

    def collections[V, K](self, values: Codec[V] = DEFAULT, keys: Codec[K] = DEFAULT) -> Collections[K, V]:
        return Collections(AsyncCollections(self._caller, keys, values))

    def strict[V](self, values: Codec[V] = DEFAULT) -> Strict[V]:
        return Strict(AsyncStrict(self._caller, values))

    def locks(self) -> Locks:
        return Locks(AsyncLocks(self._caller))

    def feeds[V, K](self, values: Codec[V] = DEFAULT, keys: Codec[K] = DEFAULT) -> Feeds[K, V]:
        return Feeds(AsyncFeeds(self._caller, keys, values))

    def admin(self) -> Admin:
        return Admin(AsyncAdmin(self._caller))

    def close(self) -> None:
        """See `AsyncDotKv.close`."""
        run(self._caller.link.close())

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

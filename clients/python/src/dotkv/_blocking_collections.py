"""The collections of the blocking client."""

from collections.abc import Iterator

from dotkv._codecs import DEFAULT, Codec
from dotkv._collections import AsyncCollections, AsyncStoredHash, AsyncStoredList, AsyncStoredSet, AsyncStoredSortedSet
from dotkv._loop import blocking, iterating


class StoredSet[V = str]:
    """`AsyncStoredSet`, blocking, also for `for` and `in`."""

    def __init__(self, stored: AsyncStoredSet[V]) -> None:
        self.add = blocking(stored.add)
        self.remove = blocking(stored.remove)
        self.contains = blocking(stored.contains)
        self.size = blocking(stored.size)
        self.scan = iterating(stored.scan)

    def __iter__(self) -> Iterator[V]:
        return self.scan()

    def __contains__(self, member: V) -> bool:
        return self.contains(member)


class StoredHash[F = str, V = str]:
    """`AsyncStoredHash`, blocking."""

    def __init__(self, stored: AsyncStoredHash[F, V]) -> None:
        self.put = blocking(stored.put)
        self.put_many = blocking(stored.put_many)
        self.get = blocking(stored.get)
        self.get_many = blocking(stored.get_many)
        self.remove = blocking(stored.remove)
        self.increment = blocking(stored.increment)
        self.size = blocking(stored.size)
        self.scan = iterating(stored.scan)


class StoredSortedSet[V = str]:
    """`AsyncStoredSortedSet`, blocking."""

    def __init__(self, stored: AsyncStoredSortedSet[V]) -> None:
        self.add = blocking(stored.add)
        self.add_many = blocking(stored.add_many)
        self.increment = blocking(stored.increment)
        self.remove = blocking(stored.remove)
        self.score = blocking(stored.score)
        self.rank = blocking(stored.rank)
        self.pop = blocking(stored.pop)
        self.size = blocking(stored.size)
        self.scan = iterating(stored.scan)


class StoredList[V = str]:
    """`AsyncStoredList`, blocking, also for `for`."""

    def __init__(self, stored: AsyncStoredList[V]) -> None:
        self.push = blocking(stored.push)
        self.pop = blocking(stored.pop)
        self.size = blocking(stored.size)
        self.scan = iterating(stored.scan)

    def __iter__(self) -> Iterator[V]:
        return self.scan()


class Collections[K = str, V = str]:
    """`AsyncCollections`, blocking."""

    def __init__(self, collections: AsyncCollections[K, V]) -> None:
        self._collections = collections
        self.describe = blocking(collections.describe)
        self.expire = blocking(collections.expire)
        self.persist = blocking(collections.persist)
        self.delete = blocking(collections.delete)

    def set(self, key: K) -> StoredSet[V]:
        return StoredSet(self._collections.set(key))

    def hash[F](self, key: K, fields: Codec[F] = DEFAULT) -> StoredHash[F, V]:
        return StoredHash(self._collections.hash(key, fields))

    def sorted_set(self, key: K) -> StoredSortedSet[V]:
        return StoredSortedSet(self._collections.sorted_set(key))

    def list(self, key: K) -> StoredList[V]:
        return StoredList(self._collections.list(key))

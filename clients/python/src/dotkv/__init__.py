"""The client of DotKV: `DotKv` blocks, and `AsyncDotKv` is for asyncio. See docs/guide/python.md.

with dotkv.DotKv("localhost:3001") as db:
    db.keys().put("greeting", "hello")
"""

import pkgutil

from dotkv._admin import AsyncAdmin, ClusterStatus, Health, Member, Move, Plan
from dotkv._blocking import Admin, DotKv, Feeds, Keys, Lock, Locks, Strict, Types, Watch
from dotkv._blocking_collections import Collections, StoredHash, StoredList, StoredSet, StoredSortedSet
from dotkv._change import Change
from dotkv._client import AsyncDotKv
from dotkv._codecs import BYTES, JSON, TEXT, Codec
from dotkv._collections import (
    AsyncCollections,
    AsyncStoredHash,
    AsyncStoredList,
    AsyncStoredSet,
    AsyncStoredSortedSet,
    CollectionInfo,
    CollectionKind,
)
from dotkv._content import Content
from dotkv._errors import DotKvError, LockHeldError, LockLostError, NotAppliedError, RefusedError, UnknownOutcomeError
from dotkv._feeds import AsyncFeeds, AsyncWatch, ChangeBatch, ChangedElement, ChangeKind, KeyChange, WatchMode
from dotkv._key_results import DeleteResult, GetResult, KeyEntry, PutResult, StoredValue
from dotkv._keys import AsyncKeys, If
from dotkv._locks import AsyncLock, AsyncLocks, Holder
from dotkv._options import Consistency
from dotkv._strict import AsyncStrict
from dotkv._strict_batch import Batch, BatchResult, StrictEntry, StrictResult, Verdict
from dotkv._transport.credentials import Credentials
from dotkv._types import AsyncTypes, SetOperation, UpdateResult

# Code that a program has generated from the protos, such as dotkv.replication.v1, is found beside this package.
__path__ = pkgutil.extend_path(__path__, __name__)

__all__ = [
    "BYTES",
    "JSON",
    "TEXT",
    "Admin",
    "AsyncAdmin",
    "AsyncCollections",
    "AsyncDotKv",
    "AsyncFeeds",
    "AsyncKeys",
    "AsyncLock",
    "AsyncLocks",
    "AsyncStoredHash",
    "AsyncStoredList",
    "AsyncStoredSet",
    "AsyncStoredSortedSet",
    "AsyncStrict",
    "AsyncTypes",
    "AsyncWatch",
    "Batch",
    "BatchResult",
    "Change",
    "ChangeBatch",
    "ChangeKind",
    "ChangedElement",
    "ClusterStatus",
    "Codec",
    "CollectionInfo",
    "CollectionKind",
    "Collections",
    "Consistency",
    "Content",
    "Credentials",
    "DeleteResult",
    "DotKv",
    "DotKvError",
    "Feeds",
    "GetResult",
    "Health",
    "Holder",
    "If",
    "KeyChange",
    "KeyEntry",
    "Keys",
    "Lock",
    "LockHeldError",
    "LockLostError",
    "Locks",
    "Member",
    "Move",
    "NotAppliedError",
    "Plan",
    "PutResult",
    "RefusedError",
    "SetOperation",
    "StoredHash",
    "StoredList",
    "StoredSet",
    "StoredSortedSet",
    "StoredValue",
    "Strict",
    "StrictEntry",
    "StrictResult",
    "Types",
    "UnknownOutcomeError",
    "UpdateResult",
    "Verdict",
    "Watch",
    "WatchMode",
]

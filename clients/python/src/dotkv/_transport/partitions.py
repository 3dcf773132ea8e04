"""Computes the partitions of keys as the nodes do. See docs/guide/clients.md#route-requests."""

import binascii
from collections.abc import Sequence

import mmh3

_RESERVED = b"\xff\0dkv\0"
_DATABASES = _RESERVED + bytes.fromhex("64ff9c41e70bd258a6")
_SLOTS = 16384


def partition_of(key: bytes, partitions: int, rules: Sequence[str] = ()) -> int:
    """Without rules, all databases are partitioned by key."""
    database, name = 0, key
    if key.startswith(_DATABASES) and len(key) > len(_DATABASES):
        database, name = key[len(_DATABASES)], key[len(_DATABASES) + 1 :]
    is_internal = database == 0 and key.startswith(_RESERVED)
    rule = "key" if is_internal or database >= len(rules) else rules[database]
    if rule == "slot":
        tag, closed, _ = name.partition(b"{")[2].partition(b"}")
        return binascii.crc_hqx(tag if tag and closed else name, 0) % _SLOTS * partitions // _SLOTS
    if rule == "database":
        return database % partitions
    return mmh3.hash64(key, signed=False)[0] * partitions >> 64

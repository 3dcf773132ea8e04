"""Everything under a key, as reads and feeds return it."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime

from google.protobuf.message import Message

from dotkv._codecs import Codec
from dotkv._proto import replication as pb
from dotkv._times import of_timestamp


@dataclass(frozen=True)
class Content[V = str]:
    """The contents of a key or of a field of a map. Each type that was not written has its initial state."""

    values: tuple[V, ...]
    """The plain values of a key, or the multi-value register of a field; the newest first."""
    counter: int
    set: tuple[V, ...]
    """In the order of their bytes."""
    remove_wins_set: tuple[V, ...]
    flag: bool
    disable_wins_flag: bool
    last_write: V | None
    map: Mapping[str, Content[V]]
    expiries: tuple[datetime, ...]
    """When parts of the above expire, ascending. The fields of the map have their own."""
    raw_map: Mapping[bytes, Content[V]] = field(default_factory=dict)
    """The fields of the map whose names are not UTF-8."""
    sorted_set: tuple[tuple[V, float], ...] = ()
    """The elements with their scores, ascending."""
    list: tuple[V, ...] = ()
    large: tuple[str, ...] = ()
    """In a feed: the large collections, of which this has only some elements: SET, MAP, SORTED_SET, LIST, STREAM."""
    positions: tuple[bytes, ...] = ()
    """One for each value of a part of a large list. The list is in their order."""
    stream: tuple[tuple[str, tuple[tuple[bytes, V], ...]], ...] = ()
    """The entries of a stream, ascending: the id of each, and the names and values of its fields."""


_ON, _OFF = 1, 2


def content_of[V](message: pb.Content, codec: Codec[V]) -> Content[V]:
    return Content(
        values=tuple(codec.decode(bytes_of(value, "value")) for value in message.register.values),
        counter=message.counter.value,
        set=elements_of(message.set, codec),
        remove_wins_set=elements_of(message.remove_wins_set, codec),
        flag=message.flag.state == _ON,
        disable_wins_flag=message.disable_wins_flag.state != _OFF,
        last_write=codec.decode(bytes_of(message.last_write, "value")) if message.HasField("last_write") else None,
        map={name: content_of(inside, codec) for name, inside in sorted(message.map.fields.items())},
        expiries=tuple(sorted(of_timestamp(expiry.expires_at) for expiry in message.expiries)),
        raw_map={raw.name: content_of(raw.content, codec) for raw in message.map.raw_fields},
        sorted_set=tuple((codec.decode(bytes_of(each, "value")), each.score) for each in message.sorted_set.elements),
        list=tuple(codec.decode(bytes_of(value, "value")) for value in message.list.values),
        large=tuple(map(type_name, message.large)),
        positions=tuple(message.list.positions),
        stream=tuple(
            (entry.id, tuple((bytes_of(each, "name"), codec.decode(bytes_of(each, "value"))) for each in entry.fields))
            for entry in message.stream.entries
        ),
    )


def type_name(number: int) -> str:
    """The name of a data type in the API; UNKNOWN for one of a newer node."""
    types = pb.Content.DESCRIPTOR.fields_by_name["large"].enum_type
    return types.values_by_number[number].name if types and number in types.values_by_number else "UNKNOWN"


def elements_of[V](message: pb.SetValue, codec: Codec[V]) -> tuple[V, ...]:
    return tuple(map(codec.decode, sorted([*map(str.encode, message.elements), *message.raw_elements])))


def bytes_of(message: Message, name: str) -> bytes:
    """A key or value, whichever of its two forms the node has chosen."""
    data: bytes = getattr(message, f"raw_{name}") or getattr(message, name).encode()
    return data

"""Describes changes of data types."""

from dotkv._codecs import Codec
from dotkv._proto import replication as pb


class CounterChange:
    def __init__(self, message: pb.CounterChange) -> None:
        self._message = message

    def add(self, amount: int = 1) -> None:
        self._message.add += amount

    def reset(self) -> None:
        """Do not reset a counter while others add to it: see docs/guide/types.md#before-you-use-a-type."""
        self._message.Clear()
        self._message.reset = True


class SetChange[V = str]:
    def __init__(self, message: pb.SetChange, codec: Codec[V]) -> None:
        self._message = message
        self._codec = codec

    def add(self, *elements: V) -> None:
        self._message.raw_add.extend(map(self._codec.encode, elements))

    def remove(self, *elements: V) -> None:
        self._message.raw_remove.extend(map(self._codec.encode, elements))

    def clear(self) -> None:
        self._message.clear = True


class FlagChange:
    def __init__(self, message: pb.FlagChange) -> None:
        self._message = message

    def enable(self) -> None:
        self._message.CopyFrom(pb.FlagChange(enable=True))

    def disable(self) -> None:
        self._message.CopyFrom(pb.FlagChange(disable=True))

    def reset(self) -> None:
        self._message.CopyFrom(pb.FlagChange(reset=True))


class RegisterChange[V = str]:
    def __init__(self, message: pb.RegisterChange, codec: Codec[V]) -> None:
        self._message = message
        self._codec = codec

    def write(self, value: V) -> None:
        self._message.raw_value = self._codec.encode(value)

    def clear(self) -> None:
        self._message.clear = True


class MapChange:
    def __init__(self, message: pb.MapChange) -> None:
        self._message = message

    def remove(self, *fields: str) -> None:
        self._message.remove.extend(fields)

    def clear(self) -> None:
        self._message.clear = True


class Change[V = str]:
    """The changes of a key or of a field, such as `change.field("visits").counter.add(1)`.

    A replica applies all of them or none: first clears, then removals, then additions and changes of fields.
    """

    def __init__(self, message: pb.FieldChange, codec: Codec[V]) -> None:
        self._message = message
        self._codec = codec
        self.counter = CounterChange(message.counter)
        self.set = SetChange(message.set, codec)
        self.remove_wins_set = SetChange(message.remove_wins_set, codec)
        self.flag = FlagChange(message.flag)
        self.disable_wins_flag = FlagChange(message.disable_wins_flag)
        self.last_write = RegisterChange(message.last_write, codec)
        self.register = RegisterChange(message.register, codec)
        """Only of a field. That of a key is its plain value."""
        self.map = MapChange(message.map)

    def field(self, name: str) -> Change[V]:
        """The changes of a field of the map."""
        return Change(self._message.map.fields[name], self._codec)


def request_of[V](change: Change[V]) -> pb.UpdateRequest:
    if change._message.HasField("register"):
        raise ValueError("only a field has a register; write the plain value of a key with keys().put")
    return pb.UpdateRequest(**{field.name: value for field, value in change._message.ListFields()})

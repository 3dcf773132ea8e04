"""Makes the classes of the protos.

They have a descriptor pool of their own, so a program can also import code that it has generated from any version of
the same protos. And unlike such code they do not depend on the version of protoc.
"""

from google.protobuf import any_pb2, descriptor_pool, duration_pb2, message_factory, timestamp_pb2
from google.protobuf.message import Message

_POOL = descriptor_pool.DescriptorPool()
for _imported in (any_pb2, duration_pb2, timestamp_pb2):
    _POOL.AddSerializedFile(_imported.DESCRIPTOR.serialized_pb)


def load(descriptor: bytes) -> dict[str, type[Message]]:
    """The messages of one file by their names."""
    messages = _POOL.AddSerializedFile(descriptor).message_types_by_name
    return {name: message_factory.GetMessageClass(message) for name, message in messages.items()}

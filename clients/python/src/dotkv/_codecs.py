"""How keys and values become bytes."""

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Codec[T]:
    """Two functions. They run on the event loop of the client, and what they raise reaches the caller."""

    encode: Callable[[T], bytes]
    decode: Callable[[bytes], T]


def _of_text(text: str) -> bytes:
    if not isinstance(text, str):
        raise TypeError(f"expected str, not {type(text).__name__}; pass a codec such as dotkv.BYTES or dotkv.JSON")
    return text.encode()


def _to_text(data: bytes) -> str:
    try:
        return data.decode()
    except UnicodeDecodeError as error:
        error.add_note("The stored bytes are not text; read them with dotkv.BYTES.")
        raise


def _of_json(value: Any) -> bytes:
    return json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":"), sort_keys=True).encode()


TEXT: Codec[str] = Codec(_of_text, _to_text)
"""UTF-8, which is the default."""

BYTES: Codec[bytes] = Codec(lambda data: memoryview(data).tobytes(), bytes)
"""Bytes as they are."""

JSON: Codec[Any] = Codec(_of_json, json.loads)
"""What the module json takes. Equal values have equal bytes, so they can be elements of sets."""

DEFAULT: Codec[Any] = TEXT

"""The address of a node."""

import re
from collections.abc import Iterable
from typing import NamedTuple

_FORM = re.compile(r"(?:\[([0-9A-Fa-f:.]+(?:%\w+)?)\]|((?:[\w-]{1,63}\.)*[\w-]{1,63}\.?)):([0-9]{1,5})", re.ASCII)


class Endpoint(NamedTuple):
    host: str
    port: int

    def __str__(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"


def parse(text: str) -> Endpoint:
    found = _FORM.fullmatch(text.strip())
    if not found or not 0 < int(found[3]) < 65_536:
        raise ValueError(f"{text!r} is not of the form host:port, or [address]:port for IPv6")
    return Endpoint(found[1] or found[2], int(found[3]))


def parse_all(endpoints: str | Iterable[str]) -> list[Endpoint]:
    """At least one. A text separates them by commas."""
    parsed = [parse(text) for text in (endpoints.split(",") if isinstance(endpoints, str) else endpoints)]
    if not parsed:
        raise ValueError("name at least one node, as host:port")
    return list(dict.fromkeys(parsed))

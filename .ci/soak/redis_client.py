"""A connection for Redis commands whose words have no spaces, and whose replies are no arrays."""

import socket


class Client:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), timeout=60)
        self.replies = self.socket.makefile("rb")

    def run(self, lines: list[str]) -> list[bytes | None]:
        """Sends a pipeline. An error reply raises an OSError."""
        commands = (line.split(" ") for line in lines)
        text = "".join(f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words) for words in commands)
        self.socket.sendall(text.encode())
        return [self.reply() for _ in lines]

    def reply(self) -> bytes | None:
        line = self.replies.readline()
        if not line or line.startswith(b"-"):
            raise OSError(f"refused: {line!r}")
        if line.startswith(b"$"):
            return None if int(line[1:]) < 0 else self.replies.read(int(line[1:]) + 2)[:-2]
        return line[1:-2]

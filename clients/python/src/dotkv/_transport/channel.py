"""The calls on one connection."""

import asyncio
import ssl
from typing import Any, cast

from google.protobuf.message import DecodeError, Message

from dotkv._transport.connection import Connection
from dotkv._transport.credentials import Identity
from dotkv._transport.endpoint import Endpoint
from dotkv._transport.failure import Code, Failure
from dotkv._transport.pipeline import Pipeline
from dotkv._transport.rpc import Rpc, Service
from dotkv._transport.stream import Stream

# A larger request would hold up the others in a pipeline.
_MAX_PIPELINED_BYTES = 256 << 10
_MAX_ATTEMPT_SECONDS = 3600


class Channel:
    """A connection with the credentials that it was made with, and its pipelines."""

    def __init__(self, endpoint: Endpoint, identity: Identity) -> None:
        self.connection = Connection(str(endpoint))
        self.identity = identity
        self._endpoint = endpoint
        self._pipelines: dict[Service, Pipeline] = {}

    async def connect(self) -> Failure | None:
        loop = asyncio.get_running_loop()
        # Other loops, such as uvloop, try the addresses of a name one after the other.
        racing: dict[str, Any] = {"happy_eyeballs_delay": 0.25} if isinstance(loop, asyncio.BaseEventLoop) else {}
        try:
            await loop.create_connection(lambda: self.connection, *self._endpoint, ssl=self.identity.tls, **racing)
        except ssl.SSLError as error:
            advice = "Does the node run with --certs, from the same CA, for this host name?"
            message = f"the TLS handshake with {self._endpoint} failed: {error}. {advice}"
        except OSError as error:
            message = f"{self._endpoint} cannot be reached; is the node running? {error!r}"
        else:
            return None
        return Failure(Code.UNAVAILABLE, message, str(self._endpoint), is_sent=False)

    async def call[R: Message](self, rpc: Rpc[R], request: Message, seconds: float) -> R | Failure:
        seconds = min(seconds, _MAX_ATTEMPT_SECONDS)
        service = rpc.service
        if service.pipeline and rpc.method in service.pipelined and request.ByteSize() <= _MAX_PIPELINED_BYTES:
            pipeline = self._pipelines.get(service)
            if pipeline is None or not pipeline.is_open:
                stream = self._open(f"/{service.name}/Pipeline")
                pipeline = self._pipelines[service] = Pipeline(stream, self.connection.endpoint, service.pipeline)
            return cast("R | Failure", await pipeline.send(rpc.method.lower(), request, seconds))
        stream = self.start(rpc, request, ("grpc-timeout", f"{max(1, int(1000 * seconds))}m"))
        try:
            return await self.receive(stream, rpc, seconds)
        except asyncio.CancelledError:
            stream.cancel()
            raise

    def start[R: Message](self, rpc: Rpc[R], request: Message, *headers: tuple[str, str]) -> Stream:
        stream = self._open(rpc.path, *headers)
        stream.send(request.SerializeToString())
        stream.finish()
        return stream

    async def receive[R: Message](self, stream: Stream, rpc: Rpc[R], seconds: float) -> R | Failure:
        received = await stream.receive(seconds)
        try:
            return received if isinstance(received, Failure) else rpc.response.FromString(received)
        except DecodeError:
            stream.cancel()
            return Failure(Code.INTERNAL, f"{self._endpoint} has sent a malformed answer", str(self._endpoint))

    def _open(self, path: str, *headers: tuple[str, str]) -> Stream:
        authorization = self.identity.authorization
        return self.connection.open(
            [
                (":method", "POST"),
                (":scheme", "https" if self.identity.tls else "http"),
                (":path", path),
                (":authority", self.connection.endpoint),
                ("content-type", "application/grpc"),
                ("te", "trailers"),
                ("user-agent", "dotkv-python"),
                *headers,
                *([("authorization", authorization)] if authorization else []),
            ]
        )

import asyncio
import logging
import struct
import unittest

from h2.config import H2Configuration
from h2.connection import H2Connection

from dotkv._transport.connection import Connection
from dotkv._transport.failure import Code
from dotkv._transport.stream import WINDOW_BYTES

HEADERS = [(":method", "POST"), (":scheme", "http"), (":path", "/S/M"), (":authority", "a:1")]


class Peer(asyncio.Transport):
    """The other end of a connection, in memory."""

    def __init__(self):
        self.h2 = H2Connection(H2Configuration(client_side=False))
        self.h2.initiate_connection()
        self.is_aborted = False
        self.connection = Connection("a:1")
        self.connection.connection_made(self)

    def is_closing(self) -> bool:
        return self.is_aborted

    def write(self, data):
        assert not self.is_aborted, "uvloop refuses a write to a closed transport"
        self.h2.receive_data(data)

    def abort(self):
        self.is_aborted = True

    async def call(self):
        stream = self.connection.open(HEADERS)
        stream.send(b"request")
        await self.exchange()
        self.h2.send_headers(stream.number, [(":status", "200")])
        return stream

    async def exchange(self):
        self.connection.data_received(self.h2.data_to_send())
        await asyncio.sleep(0)


class ConnectionTest(unittest.IsolatedAsyncioTestCase):
    async def test_a_stopping_node_answers_what_it_has_taken_and_the_rest_was_not_sent(self):
        peer = Peer()
        taken, late = await peer.call(), await peer.call()
        peer.h2.send_data(taken.number, b"\0\0\0\0\2ok", end_stream=True)
        go_away = struct.pack("!3sBBIII", b"\0\0\x08", 7, 0, 0, taken.number, 0)
        for byte in go_away + peer.h2.data_to_send():
            peer.connection.data_received(bytes([byte]))
        await peer.exchange()
        self.assertEqual(taken.take(), b"ok")
        self.assertFalse(late.take().is_sent)
        self.assertTrue(peer.is_aborted)
        self.assertFalse(peer.connection.open(HEADERS).take().is_sent)

    async def test_the_port_of_another_protocol_is_named_and_has_taken_nothing(self):
        for answer, what in (b"-ERR unknown command\r\n", "is a Redis port"), (b"HTTP/1.1 400", "does not speak gRPC"):
            connection = Peer().connection
            stream = connection.open(HEADERS)
            connection.data_received(answer)
            failure = stream.take()
            self.assertIn(f"a:1 {what}", failure.message)
            self.assertFalse(failure.is_sent)

    async def test_a_reader_that_takes_nothing_gets_no_more_than_its_window(self):
        peer = Peer()
        stream = await peer.call()
        message = (16_379).to_bytes(5) + bytes(16_379)
        for _ in range(WINDOW_BYTES // len(message)):
            peer.h2.send_data(stream.number, message)
            await peer.exchange()
        self.assertEqual(peer.h2.local_flow_control_window(stream.number), 0)
        while stream.take():
            await peer.exchange()
        await peer.exchange()
        self.assertEqual(peer.h2.local_flow_control_window(stream.number), WINDOW_BYTES)

    async def test_a_message_that_is_too_large_ends_only_its_stream(self):
        peer = Peer()
        stream = await peer.call()
        peer.h2.send_data(stream.number, (1 << 30).to_bytes(5))
        await peer.exchange()
        self.assertEqual(stream.take().code, Code.INTERNAL)
        self.assertFalse(peer.connection.is_retired)

    async def test_a_node_that_does_not_answer_a_ping_is_given_up(self):
        peer = Peer()
        stream = await peer.call()
        for _ in range(10):
            peer.connection._tick()
            await peer.exchange()
        self.assertIsNone(stream.take())
        for _ in range(4):
            peer.connection._tick()
        self.assertEqual(stream.take().message, "a:1 does not respond")

    async def test_a_ping_behind_a_large_request_gets_more_time(self) -> None:
        peer = Peer()
        stream = await peer.call()
        stream.send(bytes(60_000))
        await peer.exchange()
        for _ in range(4):
            peer.connection._tick()
        self.assertIsNone(stream.take())
        peer.connection._tick()
        self.assertEqual(stream.take().message, "a:1 does not respond")

    async def test_nothing_is_written_between_a_reset_and_the_news_of_it(self) -> None:
        peer = Peer()
        stream = await peer.call()
        peer.abort()
        stream.send(b"more")
        peer.connection._flush()
        peer.connection.connection_lost(ConnectionResetError())
        self.assertEqual(stream.take().code, Code.UNAVAILABLE)

    async def test_a_log_of_everything_has_no_token(self) -> None:
        with self.assertLogs(level=logging.DEBUG) as log:
            logging.getLogger().debug("begins")
            Peer().connection.open([*HEADERS, ("authorization", "Bearer secret")])
        self.assertNotIn("secret", str(log.output))

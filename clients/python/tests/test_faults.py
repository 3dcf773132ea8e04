import asyncio
import ssl
import subprocess
import tempfile
import unittest
import uuid
from pathlib import Path

from support import PATIENCE, Relay, endpoints, free_ports

import dotkv


class FaultsTest(unittest.IsolatedAsyncioTestCase):
    """The client knows a relay and, in some tests, a second node."""

    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        self.key = uuid.uuid4().hex
        self.relay = await self.enterAsyncContext(Relay(endpoints()[0]))

    async def client(self, *others, **options):
        """Its pipelines are open, so the next thing that the node sends is an answer."""
        client = dotkv.AsyncDotKv([self.relay.endpoint, *others], timeout=PATIENCE, discovery=False, **options)
        await self.enterAsyncContext(client)
        await client.keys().get(self.key)
        await client.strict().get(self.key)
        return client

    async def test_a_write_whose_answer_is_lost_is_applied_once_through_the_next_node(self):
        db = await self.client(endpoints()[1])
        self.relay.on_answer = self.relay.go_down
        self.assertEqual((await db.strict().increment(self.key)).number, 1)
        self.assertEqual((await db.strict().get(self.key)).value, "1")
        self.assertTrue(self.relay.is_refusing)

    async def test_a_node_that_hangs_is_passed(self):
        db = await self.client(endpoints()[1])
        self.relay.hang()
        results = await asyncio.gather(*(db.strict().increment(self.key) for _ in range(20)))
        self.assertCountEqual([result.number for result in results], range(1, 21))

    async def test_an_unknown_outcome_is_settled_with_its_request_id(self):
        db = await self.client()
        self.relay.on_answer = self.relay.go_down
        with self.assertRaises(dotkv.UnknownOutcomeError) as unknown:
            await db.with_timeout(0.5).strict().increment(self.key)
        self.relay.on_answer, self.relay.is_refusing = None, False
        self.assertEqual((await db.strict().increment(self.key, request_id=unknown.exception.request_id)).number, 1)

    async def test_a_conditional_put_that_fails_after_a_lost_answer_may_have_been_applied(self):
        db = await self.client()
        await db.keys().put(self.key, "perhaps of the first attempt")
        self.relay.on_answer = self.relay.cut
        with self.assertRaises(dotkv.UnknownOutcomeError):
            await db.keys().put(self.key, "mine", only_if=dotkv.If.ABSENT)

    async def test_a_write_that_reaches_no_node_is_not_applied(self):
        async with dotkv.AsyncDotKv(f"localhost:{free_ports(1)[0]}", timeout=0.2) as db:
            with self.assertRaises(dotkv.NotAppliedError) as failed:
                await db.keys().put(self.key, "a")
        self.assertNotIsInstance(failed.exception, dotkv.RefusedError)

    async def test_a_node_of_another_cluster_gets_no_request(self):
        db = await self.client()
        db._caller.link.cluster()._cluster_id = "another"
        self.relay.cut()
        with self.assertRaises(dotkv.DotKvError):
            await db.with_timeout(0.3).keys().put(self.key, "a")
        async with dotkv.AsyncDotKv(endpoints()) as direct:
            self.assertFalse((await direct.keys().get(self.key)).is_found)

    async def test_a_call_beyond_the_bound_is_not_sent_and_closing_ends_the_others(self):
        db = await self.client(max_in_flight=1)
        self.relay.hang()
        first = asyncio.create_task(db.keys().put(self.key, "a"))
        await asyncio.sleep(0)
        with self.assertRaises(dotkv.NotAppliedError) as failed:
            await db.with_timeout(0.05).keys().put(self.key, "b")
        self.assertEqual(failed.exception.reason, "CLIENT_OVERLOADED")
        await db.close()
        with self.assertRaises(dotkv.UnknownOutcomeError):
            await first
        with self.assertRaisesRegex(dotkv.RefusedError, "closed"):
            await db.keys().get(self.key)

    async def test_a_watch_delivers_what_was_written_while_it_was_broken(self):
        db = await self.client(endpoints()[1])
        async with db.feeds().watch(key=self.key) as watch:
            self.relay.go_down()
            await db.keys().put(self.key, "missed")
            async with asyncio.timeout(PATIENCE):
                self.assertEqual(await anext(c.content.values async for c in watch if c.key), ("missed",))

    async def test_a_lock_that_cannot_be_kept_tells_so(self):
        db = await self.client()
        with self.assertRaises(dotkv.LockLostError):
            async with db.locks().lock(self.key, ttl=1) as lock:
                self.relay.go_down()
                self.assertTrue(await lock.wait_lost(PATIENCE))
                self.assertFalse(lock.is_held)


class TlsTest(unittest.IsolatedAsyncioTestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.server.verify_mode = ssl.CERT_OPTIONAL
        self.server.load_cert_chain(*self.certify("localhost", "ca"))

    def certify(self, name, file):
        certificate, key = self.folder / f"{file}.crt", self.folder / f"{file}.key"
        command = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
        command += f" -subj /CN={name} -addext subjectAltName=DNS:{name}"
        subprocess.run([*command.split(), "-out", certificate, "-keyout", key], check=True, capture_output=True)
        self.server.load_verify_locations(certificate)
        return certificate, key

    async def test_a_renewed_certificate_is_used_and_a_half_written_one_is_not(self):
        self.certify("first", "tls")
        credentials = dotkv.Credentials(self.folder)
        async with (
            Relay(endpoints()[0], self.server) as relay,
            dotkv.AsyncDotKv(relay.endpoint, credentials=credentials, discovery=False, timeout=PATIENCE) as db,
        ):
            await db.admin().status()
            (self.folder / "tls.key").write_text("half")
            relay.cut()
            await db.admin().status()
            self.assertEqual(relay.certificates[-1], ((("commonName", "first"),),))
            self.certify("second", "tls")
            credentials.identity(is_urgent=True)
            await db.admin().status()
            self.assertEqual(relay.certificates[-1], ((("commonName", "second"),),))

    async def test_a_node_with_a_certificate_for_another_host_is_not_trusted(self):
        asyncio.get_running_loop().set_debug(False)
        self.server.load_cert_chain(*self.certify("elsewhere", "ca"))
        async with (
            Relay(endpoints()[0], self.server) as relay,
            dotkv.AsyncDotKv(relay.endpoint, credentials=dotkv.Credentials(self.folder), timeout=1) as db,
        ):
            with self.assertRaises(dotkv.NotAppliedError):
                await db.admin().status()
            self.assertEqual(relay.certificates, [])

    def test_a_token_file_is_followed_in_the_forms_that_editors_save(self):
        file = self.folder / "token"
        file.write_text("first\n")
        credentials = dotkv.Credentials(self.folder, token_file=file)
        for data, token in [(b"\xef\xbb\xbfa\r\n", "a"), ("b\r\n".encode("utf-16"), "b"), (b"", "b"), (b"x\ny", "b")]:
            file.write_bytes(data)
            self.assertEqual(credentials.identity(is_urgent=True).token, token)
        self.assertRaisesRegex(ValueError, "has no token", dotkv.Credentials, self.folder, token_file=file)
        self.assertRaisesRegex(FileNotFoundError, "ca.crt", dotkv.Credentials, self.folder / "missing")

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

from support import PATIENCE, PROGRAM, Nodes, eventually

import dotkv


class SecurityTest(unittest.TestCase):
    """One node with certificates, and a user who may use the keys that begin with cart:."""

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.nodes = Nodes(1, "--certs", cls.folder / "n1")
        cls.addClassCleanup(cls.nodes.close)
        cls.run_command("cert create-ca ca --cluster shop")
        cls.run_command("cert create-node n1 --ca ca --host localhost --out n1")
        cls.nodes.start_all()
        cls.run_command("security enable")
        cls.run_command("user create web")
        cls.run_command("role grant web read-write cart:")
        (cls.folder / "client").mkdir()
        (cls.folder / "client/ca.crt").write_bytes((cls.folder / "ca/ca.crt").read_bytes())

    @classmethod
    def run_command(cls, words):
        environment = os.environ | {"DOTKV_CERTS": "n1", "DOTKV_ENDPOINT": cls.nodes.endpoints[0]}
        command = [PROGRAM, *words.split()]
        return subprocess.run(command, cwd=cls.folder, env=environment, check=True, capture_output=True).stdout

    def client(self, credentials):
        return self.enterContext(dotkv.DotKv(self.nodes.endpoints, credentials=credentials, timeout=PATIENCE))

    def refusal(self, db, key):
        try:
            db.keys().put(key, "a")
        except dotkv.RefusedError as refused:
            return refused.reason
        return None

    def test_calls_without_valid_credentials_are_refused(self):
        certs = self.folder / "client"
        self.assertEqual(self.refusal(self.client(None), "cart:1"), "TLS_REQUIRED")
        self.assertEqual(self.refusal(self.client(dotkv.Credentials(certs)), "cart:1"), "NO_CREDENTIALS")
        self.assertEqual(self.refusal(self.client(dotkv.Credentials(certs, token="wrong")), "cart:1"), "INVALID_TOKEN")

    def test_calls_and_watches_outlive_their_first_token(self):
        file = self.folder / "web.token"
        second = self.run_command("token create web --ttl 1h")
        file.write_bytes(self.run_command("token create web --ttl 10s"))
        stale = self.client(dotkv.Credentials(self.folder / "client", token=file.read_text()))
        db = self.client(dotkv.Credentials(self.folder / "client", token_file=file))
        self.assertEqual(self.refusal(db, "salary:1"), "ROLE_MISSING")
        with db.feeds().watch(key="cart:watched") as watch:
            file.write_bytes(second)
            self.assertEqual(eventually(lambda: self.refusal(stale, "cart:2")), "INVALID_TOKEN")
            db.keys().put("cart:watched", "later")
            self.assertEqual(next(iter(watch)).content.values, ("later",))

    def test_a_revoked_certificate_is_refused_until_it_is_renewed(self):
        self.run_command("cert create-client web --ca ca --out web")
        db = self.client(dotkv.Credentials(self.folder / "web"))
        self.assertIsNone(self.refusal(db, "cart:3"))
        self.run_command("cert revoke --file web")
        self.assertEqual(eventually(lambda: self.refusal(db, "cart:3")), "CERTIFICATE_REVOKED")
        self.run_command("cert create-client web --ca ca --out web")
        self.assertIsNone(self.refusal(db, "cart:3"))


class PasswordTest(unittest.TestCase):
    """One node with a password, and without TLS."""

    def test_the_password_is_needed_and_its_file_is_followed(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        of_node, of_client = folder / "node", folder / "client"
        of_node.write_text("grüne Äpfel\n", encoding="utf-8")
        of_client.write_text("wrong\n")
        nodes = Nodes(1, "--password-file", of_node)
        self.addCleanup(nodes.close)
        nodes.start_all()

        def refusal(db):
            try:
                db.keys().put("key", "a")
            except dotkv.RefusedError as refused:
                return refused.reason
            return None

        def client(credentials):
            return self.enterContext(dotkv.DotKv(nodes.endpoints, credentials=credentials, timeout=PATIENCE))

        self.assertEqual(refusal(client(None)), "NO_CREDENTIALS")
        self.assertIsNone(refusal(client(dotkv.Credentials(None, password="grüne Äpfel"))))
        following = client(dotkv.Credentials(None, password_file=of_client))
        self.assertEqual(refusal(following), "INVALID_TOKEN")
        of_client.write_text("grüne Äpfel\nother\n", encoding="utf-8")
        eventually(lambda: refusal(following) is None)
        with self.assertRaisesRegex(ValueError, "over TLS only"):
            dotkv.Credentials(None, token="secret")

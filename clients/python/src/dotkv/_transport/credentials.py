"""How a client trusts nodes and proves who it is. See docs/operate/security.md."""

import base64
import codecs
import contextlib
import os
import re
import ssl
import time
from dataclasses import dataclass, field
from pathlib import Path

_RECENT_SECONDS = 0.2
_MAX_FILE_BYTES = 1 << 20


@dataclass(frozen=True)
class Identity:
    """The credentials of one connection."""

    tls: ssl.SSLContext | None
    authorization: str = field(repr=False)

    @property
    def token(self) -> str:
        """Empty if there is none."""
        scheme, _, secret = self.authorization.partition(" ")
        return secret if scheme == "Bearer" else ""


class Credentials:
    """Follows files that somebody renews. While they are missing or not valid, the former ones stay in use."""

    def __init__(
        self,
        certs: str | os.PathLike[str] | None,
        *,
        token: str | None = None,
        token_file: str | os.PathLike[str] | None = None,
        password: str | None = None,
        password_file: str | os.PathLike[str] | None = None,
    ) -> None:
        """`certs` is a folder with ca.crt, and optionally tls.crt and tls.key. Raises OSError or ValueError.

        With a password, `certs` can be None. The password can then be read on the network.
        """
        if [token, token_file, password, password_file].count(None) < 3:
            raise ValueError("give either token or token_file or password or password_file")
        is_password = password is not None or password_file is not None
        if certs is None and not is_password:
            raise ValueError("give certs or a password; a token is sent over TLS only")
        self._certs = None if certs is None else Path(certs).absolute()
        self._header = _basic if is_password else _bearer
        file, secret = (password_file, password) if is_password else (token_file, token)
        self._secret_file = None if file is None else Path(file).absolute()
        self._texts = self._read_certificates()
        if self._secret_file is not None:
            header = self._header(_text(self._secret_file), self._secret_file)
        else:
            header = "" if secret is None else self._header(secret, "password" if is_password else "token")
        self._identity = Identity(self._load_certificates(), header)
        self._read_at = time.monotonic()

    def identity(self, *, is_urgent: bool = False) -> Identity:
        """As of a moment ago, or of now if it is urgent. The same object as long as nothing has changed."""
        if is_urgent or time.monotonic() - self._read_at > _RECENT_SECONDS:
            self._read_at = time.monotonic()
            tls, header = self._identity.tls, self._identity.authorization
            with contextlib.suppress(OSError, ValueError):
                if (texts := self._read_certificates()) != self._texts:
                    tls, self._texts = self._load_certificates(), texts
            # A pipe can be read only once.
            with contextlib.suppress(OSError, ValueError):
                if self._secret_file is not None and self._secret_file.is_file():
                    header = self._header(_text(self._secret_file), self._secret_file)
            if Identity(tls, header) != self._identity:
                self._identity = Identity(tls, header)
        return self._identity

    def _read_certificates(self) -> list[str]:
        if self._certs is None:
            return []
        files = (self._certs / name for name in ("ca.crt", "tls.crt", "tls.key"))
        return [_text(file) for file in files if file.is_file()]

    def _load_certificates(self) -> ssl.SSLContext | None:
        if self._certs is None:
            return None
        roots, certificate, key = (self._certs / name for name in ("ca.crt", "tls.crt", "tls.key"))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.set_alpn_protocols(["h2"])
        try:
            context.load_verify_locations(cadata=_text(roots).encode("ascii", "ignore").decode())
        except (ssl.SSLError, ValueError) as error:
            raise ValueError(f"{roots} has no valid certificate in PEM") from error
        if certificate.exists() or key.exists():
            try:
                context.load_cert_chain(certificate, key, password="")
            except OSError as error:
                wanted = "a certificate and its unencrypted key, in PEM and UTF-8"
                raise ValueError(f"{certificate} and {key} are not {wanted}: {error}") from error
        return context


def _text(file: Path) -> str:
    """UTF-8, or UTF-16 as PowerShell writes it."""
    with file.open("rb") as opened:
        data = opened.read(_MAX_FILE_BYTES)
    is_utf16 = data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
    return data.decode("utf-16" if is_utf16 else "utf-8", "replace").replace("\ufeff", "")


def _bearer(text: str, source: object) -> str:
    if not re.fullmatch("[!-~]+", text.strip()):
        raise ValueError(f"{source} has no token, which is one word of ASCII characters")
    return f"Bearer {text.strip()}"


def _basic(text: str, source: object) -> str:
    """The header for the password in the first line."""
    if not text.strip():
        raise ValueError(f"{source} has no password")
    password = re.split("[\r\n]", text.strip())[0].strip()
    return "Basic " + base64.b64encode(f"default:{password}".encode()).decode()


PLAIN = Identity(None, "")

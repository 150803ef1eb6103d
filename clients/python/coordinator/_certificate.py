"""The client certificate."""

import os
import re
import ssl
import tempfile
from pathlib import Path
from typing import Optional

_CERTIFICATE = re.compile(rb"-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----")


def load_chain(context: ssl.SSLContext, certificate: str, key: Optional[str]) -> None:
    """Loads a chain in any order. OpenSSL expects the certificate of the key first, and reads only files."""
    try:
        context.load_cert_chain(certificate, key)
    except ssl.SSLError:
        chain = _CERTIFICATE.findall(Path(certificate).read_bytes())
        for first in range(1, len(chain)):
            with tempfile.TemporaryDirectory() as folder:
                ordered = os.path.join(folder, "chain.pem")
                Path(ordered).write_bytes(b"\n".join([chain[first], *chain[:first], *chain[first + 1 :], b""]))
                try:
                    context.load_cert_chain(ordered, key or certificate)
                    return
                except ssl.SSLError:
                    continue
        raise


def withheld(certificate: str) -> str:
    """Explains the alert "certificate required" to a user who has a certificate."""
    return (
        f"the node requires a client certificate, and can't use {certificate}: it accepts only RSA, P-256 and P-384 keys,"
        " unless it uses the JDK's TLS, and only certificates from a CA in its client_ca"
    )

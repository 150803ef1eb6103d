"""The chain of a client certificate may be in any order."""

import shutil
import ssl
import subprocess
import tempfile
import unittest
from pathlib import Path

from coordinator._certificate import load_chain


@unittest.skipUnless(shutil.which("openssl"), "openssl makes the certificates")
class ChainTest(unittest.TestCase):
    def load(self, *names: str) -> None:
        with tempfile.TemporaryDirectory() as folder:
            for name in ("own", "other"):
                key = f"-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {name}.key"
                options = f"{key} -subj /CN={name} -out {name}"
                subprocess.run(["openssl", "req", "-x509", *options.split()], cwd=folder, check=True, capture_output=True)
            chain = Path(folder, "chain")
            chain.write_text("".join(Path(folder, name).read_text() for name in names))
            load_chain(ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), str(chain), str(Path(folder, "own.key")))

    def test_own_certificate_may_come_last(self) -> None:
        self.load("other", "other", "own")

    def test_chain_without_the_certificate_of_the_key_is_rejected(self) -> None:
        with self.assertRaisesRegex(ssl.SSLError, "KEY_VALUES_MISMATCH"):
            self.load("other", "other")

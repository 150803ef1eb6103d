"""The connection file of `coordctl setup`."""

import base64
import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from coordinator import Member
from coordinator._connection_file import VARIABLE, ConnectionFile, connection_file_of

TEXT = "# orders\nurls = https://n1:7402\ntoken = secret\n-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n"


class ConnectionFileTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.path = Path(folder.name, "orders.connection")
        self.path.write_text(TEXT)

    def test_file_as_windows_saves_it_is_read_again_for_its_token(self) -> None:
        file = ConnectionFile(self.path)
        self.path.write_bytes(TEXT.replace("secret", "newer").replace("\n", "\r\n").encode("utf-8-sig"))
        self.assertEqual((file.urls, file.token()), ("https://n1:7402", "newer"))

    def test_content_as_editors_and_secret_stores_change_it(self) -> None:
        whole = "# " + "comment " * 30 + "\n" + TEXT
        for text in (
            whole,
            whole.replace("\n", "\r"),
            whole.replace("\n", "\n    "),
            whole.replace("\n", " "),
            '"' + whole.replace("\n", "\\n") + '"',
            whole.replace("secret", '"secret"'),
            whole.replace("7402", "7402  # moved"),
            whole.replace("\n", "\n\ufeff"),
            base64.encodebytes(whole.encode()).decode(),
        ):
            self.path.write_bytes(text.encode("utf-16"))
            for file in (ConnectionFile(text), ConnectionFile(self.path)):
                self.assertEqual((file.urls, file.token()), ("https://n1:7402", "secret"))
                self.assertEqual(file.certificates(), TEXT[TEXT.index("-----"):])

    def test_another_encoding_is_named(self) -> None:
        for encoding, name in (("utf-16-le", "UTF-16 without"), ("utf-32", "UTF-32"), ("cp1252", "Windows-1252")):
            self.path.write_bytes(("site = k\xf6ln\n" + TEXT).encode(encoding))
            with self.assertRaisesRegex(ValueError, f"orders.connection: .*{name}"):
                ConnectionFile(self.path)

    def test_pipe_serves_several_members(self) -> None:
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        os.write(writer, TEXT.encode())
        os.close(writer)
        self.assertEqual([ConnectionFile(f"/dev/fd/{reader}").token() for _ in range(2)], ["secret", "secret"])

    def test_sites(self) -> None:
        file = ConnectionFile("site = fra\nnode_sites = ams\n" + TEXT)
        self.assertEqual((file.site, file.node_sites), ("fra", ["ams"]))
        with self.assertRaisesRegex(ValueError, "node_sites has 2 entries, but urls has 1"):
            ConnectionFile("node_sites = ams,fra\n" + TEXT)

    def test_token_in_the_wrong_option_is_not_shown(self) -> None:
        token = "coord_" + "s3cret" * 7
        for option in ("connection_file", "token_file", "key", "ca", "nodes"):
            for value in (token, "token = " + token):
                with self.assertRaises(ValueError) as raised:
                    Member("orders", "a", **{option: value})  # type: ignore[arg-type]
                self.assertNotIn("s3cret", str(raised.exception))

    def test_incomplete_file_is_named_without_its_token(self) -> None:
        for part in ("urls", "token", "END"):
            self.path.write_text(TEXT.replace(part, "x"))
            with self.assertRaisesRegex(ValueError, "orders.connection is not a complete") as raised:
                Member("orders", "a", connection_file=self.path)
            self.assertNotIn("secret", str(raised.exception))

    def test_token_of_the_variable_is_not_sent_to_other_nodes(self) -> None:
        with mock.patch.dict(os.environ, {VARIABLE: str(self.path), "COORDINATOR_URLS": ""}):
            self.assertIsNotNone(connection_file_of(None, None))
            self.assertIsNone(connection_file_of(None, "other:7402"))
            os.environ["COORDINATOR_URLS"] = "other:7402"
            self.assertIsNone(connection_file_of(None, None))

    def test_token_is_not_sent_in_plaintext(self) -> None:
        with self.assertRaisesRegex(ValueError, "https://HOST:PORT"):
            Member("orders", "a", "http://balancer:7402", connection_file=self.path)

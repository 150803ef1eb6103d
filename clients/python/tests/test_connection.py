"""The connection that is kept between requests, and TLS."""
import shutil
import socket
import ssl
import subprocess
import tempfile
import threading
import unittest
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, List, Optional
from unittest import mock

from coordinator._http import Transport
from coordinator._recall import RECALL_TEXT
from coordinator._state_machine import ConnectionClosed, Request


class Handler(BaseHTTPRequestHandler):
    """Responds with the port of the client, and then closes the connection if the path says so."""

    protocol_version = "HTTP/1.1"
    polled = threading.Event()

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        text = b"%d" % self.client_address[1]
        header = b""
        if self.path.startswith("/poll"):  # the path has the header for the response to a recall; without one there is none
            self.polled.set()
            header = self.path[len("/poll/"):].replace("=", ": ").encode()
            self.rfile.read(len(RECALL_TEXT) if header else -1)
            header += b"\r\n"
        if header != b"\r\n":
            self.wfile.write(b"HTTP/1.1 200 OK\r\n%sContent-Length: %d\r\n\r\n%s" % (header, len(text), text))
        self.close_connection = self.path == "/close"

    def log_message(self, *_: Any) -> None:
        """Keeps the output of the tests clean."""


@mock.patch("coordinator._http.MAX_CONNECT", 30)  # includes the handshake with a thread that may be late
class ConnectionTest(unittest.TestCase):
    def test_connection_is_kept_until_the_other_side_closes_it(self) -> None:
        url, transport = f"http://127.0.0.1:{self.serve(None)}", self.transport()
        first = self.send(transport, url)
        self.assertEqual(self.send(transport, url, "/close"), first)
        with self.assertRaises(ConnectionClosed):
            self.send(transport, url)
        self.assertNotEqual(self.send(transport, url), first)

    def test_leave_after_a_long_poll_keeps_the_connection_only_to_a_node(self) -> None:
        url = f"https://127.0.0.1:{self.serve(self.certify())}"
        for header, wait, is_kept in (("Long-Poll=recalled", 60, True), ("Via=proxy", 60, False), ("", 0.005, False)):
            with self.subTest(header), mock.patch.multiple("coordinator._recall", MIN_WAIT=wait, MAX_WAIT=wait):
                transport = self.transport(ca=self.folder / "root.crt")
                first = self.send(transport, url)

                self.interrupt_a_long_poll(transport, Request(url, "/poll/" + header, {}, 0, timeout=3600, wait=3600))

                self.assertEqual(self.send(transport, url) == first, is_kept)

    def interrupt_a_long_poll(self, transport: Transport, poll: Request) -> None:
        def interrupt() -> None:
            Handler.polled.wait(60)
            transport.interrupt()

        Handler.polled.clear()
        transport.prepare(poll)
        threading.Thread(target=interrupt, daemon=True).start()
        with suppress(OSError):
            transport.send(poll)

    def test_changed_authority_applies_to_the_next_request(self) -> None:
        url = f"https://127.0.0.1:{self.serve(self.certify())}"
        transport = self.transport(ca=shutil.copy(self.folder / "root.crt", self.folder / "ca.crt"))
        first = self.send(transport, url)
        self.assertEqual(self.send(transport, url), first)

        self.issue("ca", None, "basicConstraints=critical,CA:TRUE")
        with self.assertRaises(ssl.SSLCertVerificationError):
            self.send(transport, url)

    def test_intermediate_authority_is_enough_and_a_name_may_have_a_last_dot(self) -> None:
        port = self.serve(self.certify())
        transport = self.transport(ca=self.folder / "intermediate.crt")
        loopback = socket.getaddrinfo("127.0.0.1", port, type=socket.SOCK_STREAM)
        with mock.patch("socket.getaddrinfo", return_value=loopback) as resolve:
            self.send(transport, f"https://n1.test.:{port}")
            self.assertEqual(resolve.call_args.args[0], "n1.test.")
            with self.assertRaises(ssl.SSLCertVerificationError):
                self.send(transport, f"https://n2.test.:{port}")

    def serve(self, tls: Optional[ssl.SSLContext]) -> int:
        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server.server_port

    def transport(self, ca: object = None) -> Transport:
        transport = Transport(str(ca) if ca else None, None, None, None)
        self.addCleanup(transport.close)
        return transport

    def send(self, transport: Transport, url: str, path: str = "/") -> str:
        request = Request(url, path, {}, 0, 30)
        transport.prepare(request)
        return transport.send(request)[2]

    def certify(self) -> ssl.SSLContext:
        """Returns the context of a node whose certificate is issued by an intermediate authority."""
        if not shutil.which("openssl"):
            self.skipTest("openssl makes the certificates")
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.issue("root", None, "keyUsage=keyCertSign")
        self.issue("intermediate", "root", "keyUsage=keyCertSign")
        self.issue("node", "intermediate", "subjectAltName=IP:127.0.0.1,DNS:n1.test", "basicConstraints=CA:FALSE")
        chain = self.folder / "chain.crt"
        chain.write_text((self.folder / "node.crt").read_text() + (self.folder / "intermediate.crt").read_text())
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(chain, self.folder / "node.key")
        return context

    def issue(self, name: str, issuer: Optional[str], *extensions: str) -> None:
        command: List[str] = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        command += ["-subj", "/CN=" + name, "-keyout", name + ".key", "-out", name + ".crt"]
        command += ["-CA", issuer + ".crt", "-CAkey", issuer + ".key"] if issuer else []
        command += [word for extension in extensions for word in ("-addext", extension)]
        subprocess.run(command, cwd=self.folder, check=True, stderr=subprocess.DEVNULL)

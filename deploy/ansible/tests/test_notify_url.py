"""The script that posts a message, against a server on the loopback device."""

from __future__ import annotations

import json
import re
import subprocess
import sys
import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

TEMPLATE = Path(__file__).parents[1] / "playbooks/templates/notify-url.j2"


class Receiver(BaseHTTPRequestHandler):
    """Responds with the status in the path."""

    requests: list[tuple[str, str | None, bytes]] = []

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.requests.append((self.command, self.headers["Authorization"], body))
        self.send_response(int(self.path[1:]))
        self.send_header("Location", "/200")
        self.end_headers()

    do_GET = do_POST

    def log_message(self, *_: Any) -> None:
        pass


class NotifyUrlTest(unittest.TestCase):
    def test_only_an_accepted_message_is_a_success(self) -> None:
        server = HTTPServer(("127.0.0.1", 0), Receiver)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        for status in (200, 204, 301, 302, 303, 307, 308, 404, 500):
            with self.subTest(status):
                Receiver.requests.clear()
                url = json.dumps(f"http://a:b%40@127.0.0.1:{server.server_port}/{status}")
                script = re.sub(r"{{.*}}", url, TEMPLATE.read_text())
                done = subprocess.run([sys.executable, "-c", script], input=b"down", capture_output=True, env={}, timeout=60)
                self.assertEqual(Receiver.requests, [("POST", "Basic YTpiQA==", b"down")])
                self.assertEqual(done.returncode, int(status >= 300))
                self.assertEqual(b"redirects to /200" in done.stderr, 300 <= status < 400)

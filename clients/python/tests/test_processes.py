"""Real processes that check in at a Unix socket, and are killed, frozen or forked."""
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from socketserver import ThreadingUnixStreamServer
from typing import Any, Dict, List, Tuple
from unittest import mock

from coordinator import Member
from coordinator._process import process_identity
from tests.test_member import Handler

PACKAGE = Path(__file__).parent.parent
PROGRAM = """
import os, sys
from coordinator import Member
with Member("p", "a", sys.argv[1], state_dir=sys.argv[2], ends_with_process=True) as member:
    for lease in member:
        if sys.argv[3] == "alone" or os.fork() == 0:
            print(lease.stop_reason, flush=True)
        os.read(0, 1)  # until the test ends it
        os._exit(0)
"""


class Agent(ThreadingUnixStreamServer):
    """Grants a lease to each process."""

    daemon_threads = True
    lease_ms, role = 100_000, "ROLE_PRIMARY"

    def __init__(self, path: str) -> None:
        super().__init__(path, Handler)
        self.requests: List[Tuple[str, Dict[str, Any]]] = []
        self.tokens: List[str] = []
        self.closing = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def handle_error(self, *_: Any) -> None:
        """Ignores it, because clients are killed."""

    def first_check_ins(self) -> List[Dict[str, Any]]:
        return [body for _, body in self.requests if body["seq"] == "1"]


@unittest.skipUnless(sys.platform == "linux", "needs /proc")
class ProcessesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, self.root)
        self.agent, self.endpoint = Agent(f"{self.root}/http.sock"), f"unix://{self.root}/http.sock"
        for stop in (self.agent.server_close, self.agent.shutdown, self.agent.closing.set):
            self.addCleanup(stop)

    def start_primary(self, mode: str = "alone") -> "subprocess.Popen[bytes]":
        command = [sys.executable, "-W", "ignore", "-c", PROGRAM, self.endpoint, self.root, mode]
        process = subprocess.Popen(
            command, cwd=PACKAGE, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
        )
        self.addCleanup(process.__exit__, None, None, None)
        self.addCleanup(process.kill)
        assert process.stdout
        self.assertEqual(process.stdout.readline(), b"None\n" if mode == "alone" else b"FORKED\n")
        return process

    def assert_refused(self) -> None:
        with mock.patch("coordinator._state_directory.PATIENCE", 0), self.assertRaisesRegex(RuntimeError, "another process"):
            Member("p", "a", self.endpoint, state_dir=self.root).start()

    def assert_restart_supersedes(self) -> None:
        self.start_primary()
        first, second = self.agent.first_check_ins()
        self.assertEqual(second["supersedes"], [first["incarnation"]])

    def test_check_in_names_the_process(self) -> None:
        pid = self.start_primary().pid
        identity = process_identity(f"/proc/{pid}/stat") or {}
        self.assertEqual(self.agent.first_check_ins()[0]["endsWithProcess"], {**identity, "pid": pid})

    def test_frozen_process_is_superseded_only_after_its_death(self) -> None:
        process = self.start_primary()
        os.kill(process.pid, signal.SIGSTOP)
        self.assert_refused()
        process.kill()
        process.wait()
        self.assert_restart_supersedes()

    def test_restart_beside_a_fork_joins_and_supersedes_nothing(self) -> None:
        process = self.start_primary("fork")
        self.assert_refused()
        process.kill()
        process.wait()
        restarted = self.start_primary()
        self.assert_refused()
        restarted.kill()
        restarted.wait()
        self.start_primary()
        _, second, third = self.agent.first_check_ins()
        self.assertNotIn("supersedes", second)
        self.assertEqual(third["supersedes"], [second["incarnation"]])

    def test_dead_process_is_superseded_when_its_fork_has_ended(self) -> None:
        process = self.start_primary("fork")
        process.kill()
        process.communicate()  # ends the fork
        self.assert_restart_supersedes()

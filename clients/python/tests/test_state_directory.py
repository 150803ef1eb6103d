"""State directories, beyond the cases that all clients pass."""
import fcntl
import os
import shutil
import tempfile
import unittest
from pathlib import Path
from typing import List
from unittest import mock

from coordinator import Member
from coordinator._state_directory import StateDirectory
from tests.test_member import Node


class StateDirectoryTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, self.root)

    def superseded_by(self, run: int) -> List[int]:
        state = StateDirectory(self.root, "p", "a", run, mock.Mock())
        state.close()
        return state.earlier_runs

    def test_next_run_supersedes_the_last(self) -> None:
        node = Node()
        self.addCleanup(node.stop)
        for _ in range(2):
            with Member("p", "a", node.url, state_dir=self.root) as member:
                next(iter(member))
        first, second = [body for _, body in node.requests if body["seq"] == "1"]
        self.assertEqual(second["supersedes"], [first["incarnation"]])

    @mock.patch("coordinator._state_directory.PATIENCE", 0)
    def test_living_process_of_release_1_1_is_not_superseded(self) -> None:
        """It holds only the work lock."""
        self.superseded_by(1)
        with open(Path(self.root, "p.d/a.python-lock")) as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertEqual(self.superseded_by(2), [])

    def test_pipe_in_place_of_the_record_blocks_nothing(self) -> None:
        Path(self.root, "p.d").mkdir()
        os.mkfifo(Path(self.root, "p.d/a.python-runs"))
        self.assertEqual(self.superseded_by(1), [])
        self.assertEqual(self.superseded_by(2), [1])

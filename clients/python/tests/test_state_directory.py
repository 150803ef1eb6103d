"""Which earlier runs a state directory proves to be dead."""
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

    def superseded_by(self, run: int, folder: str = "") -> List[int]:
        state = StateDirectory(self.root + folder, "p", "a", run, mock.Mock())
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
    def test_living_run_is_never_superseded(self) -> None:
        self.addCleanup(StateDirectory(self.root + "/x", "p", "a", 1, mock.Mock()).close)
        self.assertRaisesRegex(RuntimeError, "another process", self.superseded_by, 2, "/x")
        shutil.copytree(self.root + "/x", self.root + "/copy")
        self.assertEqual(self.superseded_by(3, "/copy"), [])
        Path(self.root, "x/p.d/a.python-lock").unlink()
        self.assertEqual(self.superseded_by(4, "/x"), [])

    def test_damaged_record_and_unknown_file_system_prove_nothing(self) -> None:
        self.superseded_by(1)
        Path(self.root, "p.d/a.python-runs").write_text("1 {}")
        self.assertEqual(self.superseded_by(2), [])
        with mock.patch("coordinator._state_directory.LOCAL", ()):
            self.assertEqual(self.superseded_by(3), [])

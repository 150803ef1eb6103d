"""The cases for state directories that all clients pass."""
import re
import shutil
import sys
import tempfile
import unittest
from contextlib import ExitStack
from pathlib import Path
from typing import Dict, List
from unittest import mock

from coordinator._state_directory import StateDirectory

CASES = (Path(__file__).resolve().parents[2] / "conformance" / "state-directory.txt").read_text().split("\ncase ")[1:]


class Host:
    """Executes the steps of one case. Each public method is a step."""

    def __init__(self, cleanup: ExitStack) -> None:
        self._cleanup = cleanup
        self._folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        self._root = self._folder / "state"
        self._processes: Dict[str, StateDirectory] = {}
        for name, value in {"BOOT_ID": self._folder / "boot", "MOUNT_TABLE": self._folder / "mounts", "PATIENCE": 0}.items():
            cleanup.enter_context(mock.patch(f"coordinator._state_directory.{name}", value))
        self.boot("first")
        self.mounts("ext4")

    def start(self, number: str) -> str:
        log = mock.Mock()
        try:
            state = self._processes[number] = StateDirectory(str(self._root), "p", "a", int(number), log)
        except RuntimeError:
            return "fails"
        self._cleanup.callback(state.close)
        return f"supersedes {' '.join(map(str, state.earlier_runs)) or 'none'}{', warns' if log.warning.called else ''}"

    def register(self, number: str) -> None:
        self._processes[number].forget_earlier_runs()

    def end(self, number: str) -> None:
        self._processes[number].close()

    def copy(self) -> None:
        self._root = Path(shutil.copytree(self._root, self._folder / "copy"))

    def record(self, how: str) -> None:
        file = self._root / "p.d/a.python-runs"
        whole = file.read_bytes()
        file.unlink()
        if how == "directory":
            file.mkdir()
            return
        changed = whole.replace(b"[1]", b"[3]")
        file.write_bytes({"empty": b"", "truncated": whole[:-2], "zeros": bytes(len(whole)), "changed": changed}[how])

    def lock(self, how: str) -> None:
        for name in ("a.python-lock", "a.python-owner"):
            (self._root / "p.d" / name).unlink()
            if how == "copied":
                (self._root / "p.d" / name).touch()

    def block(self, what: str) -> None:
        if what == "directory":
            self._root.touch()
        else:
            (self._root / "p.d" / {"lock": "a.python-lock", "record": "a.python-new"}[what]).mkdir(parents=True)

    def boot(self, boot_id: str = "") -> None:
        (self._folder / "boot").write_text(boot_id)

    def mounts(self, *kinds: str) -> None:
        lines: List[str] = []
        for line in Path("/proc/self/mountinfo").read_text("latin-1").splitlines():
            number, parent, device, root, point = line.split(" ")[:5]
            lines += [f"9999{number} {parent} 999:1 / {point} rw - {kind} none rw\n" for kind in kinds[:-1]]
            lines.append(f"{number} {parent} {device} {root} {point} rw - {kinds[-1]} none rw\n")
        (self._folder / "mounts").write_text("".join(lines), "latin-1")

    def subvolume(self) -> None:
        table = self._folder / "mounts"
        table.write_text(re.sub(r" \d+:\d+ ", " 999:2 ", table.read_text("latin-1")), "latin-1")


@unittest.skipUnless(sys.platform == "linux", "needs /proc")
class StateDirectoryCasesTest(unittest.TestCase):
    def test_cases(self) -> None:
        self.assertTrue(CASES)
        for case in CASES:
            name, *steps = case.strip().splitlines()
            with self.subTest(name), ExitStack() as cleanup:
                host = Host(cleanup)
                for step in steps:
                    action, _, outcome = step.partition(" -> ")
                    verb, *arguments = action.split()
                    self.assertEqual(getattr(host, verb)(*arguments) or "", outcome, step)

"""The option `state_dir`: proof that earlier runs of an instance have ended, so that a new one needn't wait for them."""
import json
import os
import re
import threading
import time
import zlib
from pathlib import Path
from typing import Any, List

MAX_SUPERSEDED = 16
PATIENCE = 2.0  # seconds for a killed process to disappear
LOCAL = ("ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "tmpfs", "ramfs", "overlay")


class StateDirectory:
    """Lock and record of one instance.

    The record counts only if it names this boot and the very file that is now locked. Its writer had that file open, so a
    copy or a replaced file never matches. Forks keep the lock, because the work may continue there.
    """

    def __init__(self, root: str, pool: str, instance: str, run: int, log: Any) -> None:
        self.earlier_runs: List[int] = []  # that are certainly dead
        self._run, self._log, self._name = run, log, f"{pool}/{instance}"
        folder = Path(root, pool.replace("/", "+") + ".d").absolute()
        folder.mkdir(0o700, parents=True, exist_ok=True)
        lock = folder / (instance.replace("/", "+") + ".python-lock")
        self._record = lock.with_suffix(".python-runs")
        self._writing = threading.Lock()
        self._file = os.open(lock, os.O_RDWR | os.O_CREAT, 0o600)
        try:
            self._proof = _identity(self._file)
            if not self._proof:
                self._warn(f"{folder} is not on a local file system of Linux")
                self.close()
                return
            _lock(self._file, f"another process runs {self._name}, or a fork of it: it has locked {lock}")
            runs = self._read()
            self.earlier_runs = runs[:1] + runs[1:][1 - MAX_SUPERSEDED:]  # the first one may hold the lease
            self._write([*self.earlier_runs, run])
        except BaseException:
            self.close()
            raise

    def forget_earlier_runs(self) -> None:
        """Call it when the cluster has registered this run."""
        with self._writing:
            try:
                if self._file >= 0:
                    self._write([self._run])
            except OSError as error:
                self._log.warning("%s: can't write %s: %s", self._name, self._record, error)

    def close(self) -> None:
        """Call it only when the work has stopped for good."""
        with self._writing:
            if self._file >= 0:
                os.close(self._file)
                self._file = -1

    def _read(self) -> List[int]:
        try:
            checksum, _, text = self._record.read_bytes().partition(b" ")
            if int(checksum) != zlib.crc32(text):
                raise ValueError("wrong checksum")
            record = json.loads(text)
            if record["lock"] == self._proof:
                return [int(run) for run in record["runs"]]
            self._warn(f"{self._record} is a copy, or was written before the last boot")
        except FileNotFoundError:
            pass
        except (ValueError, LookupError, TypeError):
            self._warn(f"{self._record} is damaged")
        return []

    def _write(self, runs: List[int]) -> None:
        text = json.dumps({"lock": self._proof, "runs": runs}).encode()
        new = self._record.with_suffix(".python-new")
        with open(new, "wb") as file:
            file.write(b"%d %s" % (zlib.crc32(text), text))
            file.flush()
            os.fsync(file.fileno())
        os.replace(new, self._record)

    def _warn(self, why: str) -> None:
        self._log.warning("%s: %s, so the lease of an earlier run has to expire first", self._name, why)


def _identity(file: int) -> str:
    """Returns boot id, device and inode. Empty if processes of other hosts may use the file."""
    try:
        mount = re.findall(r"mnt_id:\s*(\d+)", Path(f"/proc/self/fdinfo/{file}").read_text())[0]
        kind = re.findall(rf"(?m)^{mount} .*? - (\S+)", Path("/proc/self/mountinfo").read_text("latin-1"))[0]
        boot, status = Path("/proc/sys/kernel/random/boot_id").read_text().strip(), os.fstat(file)
    except (OSError, IndexError):
        return ""
    return f"{boot} {status.st_dev} {status.st_ino}" if boot and kind in LOCAL else ""


def _lock(file: int, refusal: str) -> None:
    import fcntl  # Windows has none

    ends = time.monotonic() + PATIENCE
    while True:
        try:
            return fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if time.monotonic() >= ends:
                raise RuntimeError(refusal) from None
            time.sleep(0.01)

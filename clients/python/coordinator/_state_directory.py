"""The option `state_dir`: proof that earlier processes of an instance have ended, so that a new one needn't wait."""
import json
import os
import re
import threading
import time
import zlib
from pathlib import Path
from typing import Any, Callable, Dict, List

from ._process import this_process

MAX_SUPERSEDED = 16
MAX_RECORD_BYTES = 4096
PATIENCE = 2.0  # seconds for a killed process to disappear
LOCAL = (
    "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "jfs", "reiserfs", "ubifs",
    "tmpfs", "ramfs", "rootfs", "overlay", "fuse.fuse-overlayfs",
)
BOOT_ID = Path("/proc/sys/kernel/random/boot_id")
MOUNT_TABLE = Path("/proc/self/mountinfo")

# The owner locks that were taken in this process or in its ancestors: device and inode, and the process that took them.
# A POSIX lock doesn't exclude its own process, and ends when that process closes any descriptor of the file.
_owners: Dict[str, int] = {}


class StateDirectory:
    """Two locks and the record of one instance.

    Forks inherit the *work lock*, because the work may continue there. The record counts only if it names this boot and the
    very file that is now locked. Its writer had that file open, so a copy or a replaced file never matches.

    Forks don't inherit the *owner lock*. It proves no death, and only keeps a second process out while the first one lives.
    That is the only error: if anything else goes wrong, the process starts and supersedes no other.
    """

    def __init__(self, root: str, pool: str, instance: str, incarnation: int, log: Any) -> None:
        self.earlier_runs: List[int] = []  # that are certainly dead
        self._incarnation, self._log, self._name = incarnation, log, f"{pool}/{instance}"
        self._writing = threading.Lock()
        self._owner_lock = self._work_lock = -1
        try:
            self._open(Path(root, pool.replace("/", "+") + ".d").absolute(), instance.replace("/", "+"))
        except OSError as error:
            self._warn(f"the state directory {root} can't be used ({error})")
            self.close()
        except BaseException:
            self.close()
            raise

    def forget_earlier_runs(self) -> None:
        """Call it when the cluster has registered this process."""
        with self._writing:
            if self._work_lock >= 0:
                self._write([self._incarnation])

    def close(self) -> None:
        """Call it only when the work has stopped for good."""
        with self._writing:
            work, owner = self._work_lock, self._owner_lock
            self._owner_lock = self._work_lock = -1  # first, so that a call after an exception closes no other file
            if work >= 0:
                os.close(work)
            if owner >= 0:
                _owners.pop(_file_id(os.fstat(owner)), None)
                os.close(owner)

    def _open(self, folder: Path, name: str) -> None:
        folder.mkdir(0o700, parents=True, exist_ok=True)
        boot = _boot_if_local(folder)
        if not boot:
            self._warn(f"{folder} is not on a local file system of Linux")
            return
        import fcntl  # Windows has none

        ends = time.monotonic() + PATIENCE
        owner, work = folder / f"{name}.python-owner", folder / f"{name}.python-lock"
        if not _retry(lambda: self._lock_as_owner(owner), ends):
            raise RuntimeError(f"another process runs {self._name}: it has locked {owner}")
        self._work_lock = _open_lock(work)
        is_free = _retry(lambda: fcntl.flock(self._work_lock, fcntl.LOCK_EX | fcntl.LOCK_NB), ends)
        if not is_free:
            # Idle workers of a pool may live forever. A new file lets the next process supersede this one all the same.
            self._warn(f"an earlier process, or a fork of it, still has {work} locked")
            work.unlink()
            inherited, self._work_lock = self._work_lock, _open_lock(work)
            os.close(inherited)
            fcntl.flock(self._work_lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        self._proof = f"{boot} {_file_id(os.fstat(self._work_lock))}"
        self._record = folder / f"{name}.python-runs"
        dead = self._read() if is_free else []
        self.earlier_runs = dead[:1] + dead[1:][1 - MAX_SUPERSEDED:]  # the first one may hold the lease
        self._write([*self.earlier_runs, self._incarnation])

    def _lock_as_owner(self, path: Path) -> None:
        import fcntl

        if path.exists() and _owners.get(_file_id(path.stat())) == this_process():
            raise BlockingIOError
        file = _open_lock(path)
        try:
            fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BaseException:
            os.close(file)
            raise
        self._owner_lock = file
        _owners[_file_id(os.fstat(file))] = this_process()

    def _read(self) -> List[int]:
        try:
            with open(self._record, "rb", opener=lambda path, flags: os.open(path, flags | os.O_NONBLOCK)) as file:
                checksum, _, text = file.read(MAX_RECORD_BYTES).partition(b" ")
            if int(checksum) != zlib.crc32(text):
                raise ValueError("wrong checksum")
            record = json.loads(text)
            if record["lock"] == self._proof:
                return [int(incarnation) for incarnation in record["runs"]]
            self._warn(f"{self._record} is a copy, or was written before the last boot")
        except FileNotFoundError:
            pass
        except OSError as error:
            self._warn(f"{self._record} can't be read ({error})")
        except (ValueError, LookupError, TypeError):
            self._warn(f"{self._record} is damaged")
        return []

    def _write(self, incarnations: List[int]) -> None:
        text = json.dumps({"lock": self._proof, "runs": incarnations}).encode()
        new = self._record.with_suffix(".python-new")
        try:
            with open(new, "wb") as file:
                file.write(b"%d %s" % (zlib.crc32(text), text))
                file.flush()
                os.fsync(file.fileno())
            os.replace(new, self._record)
        except OSError as error:  # what the old record says is still true
            self._log.warning(
                "%s: can't write %s (%s): after a crash, the next process may have to wait for the old lease",
                self._name, self._record, error,
            )

    def _warn(self, why: str) -> None:
        self._log.warning("%s: %s, so the lease of an earlier process has to expire first", self._name, why)


def _boot_if_local(folder: Path) -> str:
    """Returns the boot id. Empty if processes of other hosts may use the folder."""
    if not BOOT_ID.exists():
        return ""
    file = os.open(folder, os.O_PATH)
    try:
        mount = re.findall(r"mnt_id:\s*(\d+)", Path(f"/proc/self/fdinfo/{file}").read_text())[0]
        kind = re.findall(rf"(?m)^{mount} .*? - (\S+)", MOUNT_TABLE.read_text("latin-1"))[0]
        return BOOT_ID.read_text().strip() if kind in LOCAL else ""
    except IndexError:
        return ""
    finally:
        os.close(file)


def _file_id(status: os.stat_result) -> str:
    return f"{status.st_dev} {status.st_ino}"


def _open_lock(path: Path) -> int:
    return os.open(path, os.O_RDWR | os.O_CREAT, 0o600)


def _retry(lock: Callable[[], None], ends: float) -> bool:
    """Returns whether the lock was free before that time."""
    while True:
        try:
            lock()
            return True
        except BlockingIOError:
            if time.monotonic() >= ends:
                return False
            time.sleep(0.01)

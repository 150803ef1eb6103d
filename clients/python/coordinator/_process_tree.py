"""Child processes and their descendants. Only Linux shows those, and only while their parent lives."""
import os
import threading
import time
from contextlib import suppress
from typing import Callable, Dict, List, NamedTuple, Optional, Tuple

POLL = 0.1  # seconds between two looks at the known processes
SEARCH = 0.5  # seconds between two searches for descendants

_table: Tuple[float, List["Process"]] = (-SEARCH, [])  # with its time; all trees share it


class Process(NamedTuple):
    pid: int
    parent: int
    name: str
    start: bytes  # tells it from a later process with its id


class ProcessTree:
    """The running processes of one activity. A thread follows them while there are any, and then calls `emptied`."""

    def __init__(self, emptied: Callable[[], None]) -> None:
        self._emptied = emptied
        self._lock = threading.RLock()
        self._running: Dict[int, Tuple[str, Callable[[], bool]]] = {}  # by id: the name, and whether it still runs
        self._is_followed = False

    @property
    def names(self) -> List[str]:
        return [name for name, is_running in self._running.copy().values() if self._is_followed or is_running()]

    def add(self, pid: int, is_running: Callable[[], bool]) -> None:
        """`is_running` is for systems without /proc."""
        process = _read(pid)
        with self._lock:
            if process:
                self._note(process)
            elif not _read(os.getpid()):
                self._running[pid] = f"process {pid}", is_running
            if self._running and not self._is_followed:
                with suppress(RuntimeError):  # no thread can start, as at the exit; then `names` looks each time
                    threading.Thread(target=self._follow, name="coordinator-processes", daemon=True).start()
                    self._is_followed = True

    def note_descendants(self, max_age: float = 0.0) -> None:
        if not self._running:
            return
        processes = _processes(max_age)
        with self._lock:
            found = set(self._running)
            while found:
                children = [each for each in processes if each.parent in found and each.pid not in self._running]
                for child in children:
                    self._note(child)
                found = {child.pid for child in children}

    def _note(self, process: Process) -> None:
        def is_running() -> bool:
            current = _read(process.pid)
            return current is not None and current.start == process.start

        self._running[process.pid] = f"process {process.pid} ({process.name})", is_running

    def _follow(self) -> None:
        is_followed = True
        while is_followed:
            time.sleep(POLL)
            self.note_descendants(SEARCH)
            with self._lock:
                self._running = {pid: (name, runs) for pid, (name, runs) in self._running.items() if runs()}
                is_followed = self._is_followed = bool(self._running)
        self._emptied()


def _processes(max_age: float) -> List[Process]:
    global _table
    now = time.monotonic()
    if now - _table[0] >= max_age:
        try:
            pids = [int(name) for name in os.listdir("/proc") if name.isdecimal()]
        except OSError:
            return []
        _table = now, [process for process in map(_read, pids) if process]
    return _table[1]


def _read(pid: int) -> Optional[Process]:
    """Returns None if the process has ended, also if its parent hasn't collected its status."""
    try:
        with open(f"/proc/{pid}/stat", "rb") as file:
            head, _, tail = file.read().rpartition(b")")  # the name may contain spaces and parentheses
        fields = tail.split()
        if fields[0] in b"ZX" and int(fields[17]) <= 1:  # a zombie with further threads still works
            return None
        return Process(pid, int(fields[1]), head.partition(b"(")[2].decode(errors="replace"), fields[19])
    except (OSError, ValueError, IndexError):
        return None

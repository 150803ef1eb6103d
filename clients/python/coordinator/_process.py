"""The option `ends_with_process`: an agent watches this process, and ends its incarnation when it has exited."""
import os
from typing import Any, Dict, Mapping, Optional

from ._endpoints import is_socket

_forks = 0


def _count_fork() -> None:
    global _forks
    _forks += 1


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_count_fork)


def this_process() -> int:
    """Returns a number that differs in every fork, also in one that has received the process id of an ancestor."""
    return _forks << 32 | os.getpid()


def process_identity(stat: str = "/proc/self/stat") -> Optional[Dict[str, Any]]:
    """Returns the field `endsWithProcess` of a check-in, or None if the system doesn't show when this process started."""
    try:
        with open(stat, "rb") as file:
            after_name = file.read().rpartition(b")")[2].split()  # the name may contain spaces and parentheses
        with open("/proc/self/mountinfo", "rb") as file:
            first_mount_id = int(file.readline().split()[0])  # differs between containers
        return {"pid": os.getpid(), "startTicks": str(int(after_name[19])), "firstMountId": first_mount_id}
    except (OSError, ValueError, IndexError):
        return None


class ProcessWatch:
    """Request to be watched, in the check-ins of one membership. Warns once if no agent does it."""

    def __init__(self, name: str, identity: Optional[Dict[str, Any]], log: Any) -> None:
        self.watching = False  # by the latest response
        self._name, self._identity, self._log = name, identity, log
        self._warned = False

    def attach_to(self, body: Dict[str, Any], node: str) -> None:
        if self._identity and is_socket(node):
            body["endsWithProcess"] = self._identity

    def answered(self, node: str, result: Optional[Mapping[str, Any]]) -> None:
        """Applies the field `processWatch` of the response to an accepted check-in."""
        if not self._identity:
            self._unwatched("this system has no /proc/self/stat")
        elif not is_socket(node):
            self._unwatched(f"{node} is not the socket of an agent; use unix:PATH with its http.sock")
        elif result is None:
            self._unwatched(f"{node} is not an agent that watches processes")
        elif not result.get("watching"):
            self._unwatched(str(result.get("problem") or "the agent gives no reason"))
        else:
            self.watching = True

    def _unwatched(self, why: str) -> None:
        self.watching = False
        if not self._warned:
            self._warned = True
            self._log.warning("%s: no agent watches this process, so a crash costs the whole lease: %s", self._name, why)

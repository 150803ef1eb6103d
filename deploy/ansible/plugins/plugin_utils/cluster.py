"""The state of a cluster, as `coordctl cluster status` reports it."""

from __future__ import annotations

import socket
import time
from typing import Any, Callable

from .coordctl import Coordctl
from .errors import SiteError
from .site import API_PORT, Node

PAUSE_SECONDS = 1
CONNECT_SECONDS = 5
LIMIT_SECONDS = 180
ROUTES = (
    "The control machine must reach port 7400 of each node's coordinator_address, and the nodes 7400 and 7401 of each other."
    " See on the nodes: journalctl --unit coordinator-server"
)


class ClusterState:
    def __init__(self, report: dict[str, Any]) -> None:
        self._statuses = {node["status"]["nodeId"]: node["status"] for node in report.get("nodes", []) if "status" in node}
        self._waiting = {node["apiAddress"] for node in report.get("nodes", []) if node.get("waitingToBeAdded")}
        self._leader = self._statuses.get(report.get("leaderId"), {})
        self.has_quorum = bool(report.get("quorum"))

    @property
    def responds(self) -> bool:
        return bool(self._statuses)

    @property
    def members(self) -> dict[str, Any]:
        """The nodes by their ids; none without a quorum."""
        return {node["nodeId"]: node for node in self._leader.get("nodes", [])}

    @property
    def committed_index(self) -> int:
        return int(self._leader.get("committedIndex", 0))

    @property
    def can_be_finalized(self) -> bool:
        newest = [int(status.get("newestRulesVersion", 0)) for status in self._statuses.values()]
        return self.has_quorum and min(newest) > int(self._leader.get("rulesVersion", 0))

    def has_response_of(self, node: str) -> bool:
        return node in self._statuses

    def is_waiting(self, node: Node) -> bool:
        """Whether it runs with an empty log. Such a node accepts no token, so it can't tell its id."""
        return node.endpoint(API_PORT) in self._waiting

    def troubles(self, index: int, ignored: str | None = None) -> list[str]:
        """Returns why no node may stop now. Each must have applied the log up to the index."""
        if not self.has_quorum:
            return ["it has no quorum"]
        found = {node: self._trouble_of(node, index) for node in self.members if node != ignored}
        return [f"{node} {trouble}" for node, trouble in found.items() if trouble]

    def _trouble_of(self, node: str, index: int) -> str | None:
        status = self._statuses.get(node)
        if status is None:
            return "doesn't respond"
        if status.get("waitingToBeAdded") or self.members[node].get("standing") != "NODE_STANDING_MEMBER":
            return "is joining or leaving"
        if status.get("draining"):
            return "is drained"
        return "lags behind" if int(status.get("appliedIndex", 0)) < index else None


def look(coordctl: Coordctl) -> ClusterState:
    return ClusterState(coordctl.as_admin("cluster", "status", timeout="10s").json)


def watch(coordctl: Coordctl, seconds: int, is_done: Callable[[ClusterState], bool]) -> ClusterState:
    """Returns the first state that is done, or the last one of that time."""
    end = time.monotonic() + seconds
    state = look(coordctl)
    while not is_done(state) and time.monotonic() < end:
        time.sleep(PAUSE_SECONDS)
        state = look(coordctl)
    return state


def await_health(coordctl: Coordctl, seconds: int, ignored: str | None = None) -> tuple[ClusterState, list[str]]:
    """Returns the last state, and its troubles. The log keeps growing, so the nodes need only reach its first known end."""
    index = 0

    def is_healthy(state: ClusterState) -> bool:
        nonlocal index
        index = index or state.committed_index
        return not state.troubles(index, ignored)

    last = watch(coordctl, seconds, is_healthy)
    return last, last.troubles(index, ignored)


def require_quorum(coordctl: Coordctl) -> None:
    state = watch(coordctl, LIMIT_SECONDS, lambda each: each.has_quorum)
    _require_none([] if state.has_quorum else ["it has no quorum" if state.responds else "no node responds"])


def require_health(coordctl: Coordctl) -> None:
    _require_none(await_health(coordctl, LIMIT_SECONDS)[1])


def _require_none(troubles: list[str]) -> None:
    if troubles:
        raise SiteError(f"The cluster isn't healthy after {LIMIT_SECONDS} s: {', '.join(troubles)}. {ROUTES}")


def accepts_connections(node: Node) -> bool:
    try:
        socket.create_connection((node.address, API_PORT), CONNECT_SECONDS).close()
    except (OSError, UnicodeError):
        return False
    return True

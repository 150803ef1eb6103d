"""Makes this machine's node a voter if it waits for that: as a new node, or in place of the one whose data is lost."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import cluster
from ..plugin_utils.action import SiteAction
from ..plugin_utils.errors import SiteError
from ..plugin_utils.site import API_PORT, RAFT_PORT

START_SECONDS = 120


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        node = self.site.nodes[self.host]

        def has_started(state: cluster.ClusterState) -> bool:
            return state.is_waiting(node) or state.has_response_of(node.id)

        last = cluster.watch(self.coordctl, START_SECONDS, has_started)
        if not has_started(last):
            raise SiteError(f"The control machine gets no response from {node.id} at {node.endpoint(API_PORT)}.")
        if not last.is_waiting(node):
            return {}
        addresses = (f"--api={node.endpoint(API_PORT)}", f"--raft={node.endpoint(RAFT_PORT)}")
        self.coordctl.as_admin("cluster", "replace", node.id, node.id, *addresses).require(f"{node.id} has not joined")
        return {"changed": True}

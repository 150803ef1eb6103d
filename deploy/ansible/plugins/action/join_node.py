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
        state = cluster.watch(self.coordctl, START_SECONDS, lambda each: each.has_response_of(node.id))
        if not state.has_response_of(node.id):
            raise SiteError(f"The control machine gets no response from {node.id} at {node.endpoint(API_PORT)}.")
        if not state.is_waiting(node.id):
            return {}
        addresses = (f"--api={node.endpoint(API_PORT)}", f"--raft={node.endpoint(RAFT_PORT)}")
        self.coordctl.as_admin("cluster", "replace", node.id, node.id, *addresses).require(f"{node.id} has not joined")
        return {"changed": True}

"""Drains this machine's node if all other nodes are healthy, or with `undo` ends the drain."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import cluster
from ..plugin_utils.action import SiteAction
from ..plugin_utils.errors import SiteError

HEALTH_SECONDS = 60


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        node = self.registered("survey")["node_id"]
        if self.arguments.get("undo"):
            return {"changed": node is not None and self.coordctl.as_admin("cluster", "drain", node, "--undo").status == 0}
        state, troubles = cluster.await_health(self.coordctl, HEALTH_SECONDS, ignored=node)
        if troubles:
            raise SiteError(f"The upgrade stops before {self.host}. The cluster isn't healthy: {', '.join(troubles)}.")
        # A single node has none to take over from it.
        if not state.has_response_of(node) or len(state.members) == 1:
            return {}
        outcome = self.coordctl.as_admin("cluster", "drain", node, "--comment=upgrade")
        if outcome.status != 0:
            self.coordctl.as_admin("cluster", "drain", node, "--undo")
        outcome.require(f"The upgrade stops before {self.host}")
        return {"changed": True}

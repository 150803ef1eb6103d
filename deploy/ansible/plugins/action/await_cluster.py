"""Waits until the cluster has a quorum, or with `all_nodes` until all its nodes are healthy."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import cluster
from ..plugin_utils.action import SiteAction
from ..plugin_utils.errors import SiteError

LIMIT_SECONDS = 180


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        if self.arguments.get("all_nodes"):
            _, troubles = cluster.await_health(self.coordctl, LIMIT_SECONDS)
        else:
            state = cluster.watch(self.coordctl, LIMIT_SECONDS, lambda each: each.has_quorum)
            troubles = [] if state.has_quorum else ["it has no quorum" if state.responds else "no node responds"]
        if troubles:
            raise SiteError(
                f"The cluster isn't healthy after {LIMIT_SECONDS} s: {', '.join(troubles)}. The control machine must reach"
                " port 7400 of each node, and the nodes 7400 and 7401 of each other. See on the nodes: journalctl --unit"
                " coordinator-server"
            )
        return {}

"""Waits until the cluster has a quorum, or with `all_nodes` until all its nodes are healthy."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import cluster, folder
from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        if self.is_check:
            return {}
        if self.arguments.get("all_nodes"):
            cluster.require_health(self.coordctl)
        elif not self.registered("plan")["has_quorum"]:
            cluster.require_quorum(self.coordctl)
        folder.note_quorum(self.site)
        return {}

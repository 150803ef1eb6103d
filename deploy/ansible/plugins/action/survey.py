"""Asks a machine what it has of the site. Changes nothing."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        node = self.site.nodes.get(self.host)
        return self.call_module(
            "survey_machine",
            address=node.address if node else None,
            groups={work.pool: [list(member) for member in work.members] for work in self.site.groups_of(self.host)},
        )

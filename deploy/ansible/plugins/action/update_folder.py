"""Runs `coordctl setup`, which also renews certificates that are due, and pushes the result to running nodes."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import folder
from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        plan = self.registered("plan")
        if self.is_check or not plan["changes_folder"]:
            return {"changed": plan["changes_folder"], "written": plan["outdated_files"]}
        outcome = folder.set_up(self.coordctl, self.site, pushes=plan["pushes"], is_dry_run=False)
        return {
            "changed": outcome.json["changed"],
            "written": outcome.json["written"],
            "warnings": [outcome.message] if outcome.message else [],
        }

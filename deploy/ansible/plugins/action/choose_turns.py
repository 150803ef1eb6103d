"""Returns the order in which the machines install their groups and crontabs."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import plan
from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        return {"machines": plan.turns(self.site, self.surveys())}

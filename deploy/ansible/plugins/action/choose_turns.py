"""Returns the order in which the machines install their groups and crontabs."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ..plugin_utils import handover, turns
from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        def next_in_line(pool: str) -> list[str]:
            can_ask = not self.is_check or self.registered("plan")["has_quorum"]
            return handover.successors(self.coordctl, pool) if can_ask else []

        chosen = turns.choose(self.site, self.surveys(), next_in_line)
        return {
            "hosts": {turn: list(dict.fromkeys(step.host for step in steps)) for turn, steps in chosen.items()},
            "steps": {turn: [asdict(step) for step in steps] for turn, steps in chosen.items()},
        }

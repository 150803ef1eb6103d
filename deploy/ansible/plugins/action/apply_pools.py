"""Runs `coordctl apply` with coordinator_pools."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import options
from ..plugin_utils.action import SiteAction
from ..plugin_utils.coordctl import OK


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        if not self.site.pool_settings:
            return {}
        if self.is_check and not self.registered("plan")["has_quorum"]:
            return {"changed": True}
        mode = "--dry-run" if self.is_check else "--yes"
        outcome = self.coordctl.as_admin("apply", mode, "--file=-", stdin=options.pools_file(self.site))
        if outcome.status != OK:
            raise options.pools_error(outcome.message)
        pools = outcome.json["pools"]
        warnings = [f"{pool['pool']}: {warning}." for pool in pools for warning in pool["warnings"]]
        return {"changed": bool(pools), "pools": pools, "warnings": warnings}

"""Copies this machine's package to it, and installs that."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        package = self.registered("plan")["machines"][self.host]["package"]
        if self.is_check:
            return {"changed": True, "package": package}
        return {"package": package, **self.install_package(package)}

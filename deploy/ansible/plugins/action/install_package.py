"""Copies this machine's package to it, and installs that."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        package = self.registered("plan")["machines"][self.host]["package"]
        if self.is_check:
            return {"changed": True, "package": package}
        folder = self._make_tmp_path()
        copy = self._transfer_file(package, self._connection._shell.join_path(folder, "coordinator.deb"))
        self._fixup_perms2((folder, copy))
        return {"package": package, **self.call_module("run_apt", file=copy)}

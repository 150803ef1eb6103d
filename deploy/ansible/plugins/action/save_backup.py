"""Saves a backup of the cluster in the folder, before an upgrade."""

from __future__ import annotations

import time
from typing import Any

from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        file = self.site.folder / "backups" / time.strftime("before-upgrade-%Y%m%dT%H%M%SZ.backup", time.gmtime())
        if not self.is_check:
            file.parent.mkdir(mode=0o700, exist_ok=True)
            self.coordctl.as_admin("backup", "save", str(file), timeout="1m").require("The backup has failed")
        return {"changed": True, "file": str(file)}

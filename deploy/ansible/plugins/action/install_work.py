"""Runs `coordctl install` for the group or crontab of `pool` on this machine."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        work = self.site.works[self.arguments["pool"]]
        connection = self.site.connection_file(work.application)
        if self.is_check:
            plan = self.registered("plan")
            package_step = plan["machines"][self.host]["package_step"]
            # A dry run needs the package, the token and the cluster. Whatever brings those also changes the unit.
            if package_step != "none" or str(connection) in plan["outdated_files"] or not plan["has_quorum"]:
                is_crontab_as_before = work.crontab and package_step == "upgrade" and not plan["changes_folder"]
                if not is_crontab_as_before:
                    return {"changed": True}
        files = {connection.name: connection}
        if work.crontab:
            # The file names the unit. After a rename, a second unit would compete with the first.
            name = self.registered("survey")["pools"].get(work.pool, work.crontab.name)
            files[name] = work.crontab
            members = [f"--crontab=./{name}", f"--pool-prefix={work.pool}"]
        else:
            members = work.group_options
        return self.install(
            work.place,
            files,
            command=["coordctl", "install", connection.name, "--timeout=30s", *members],
            secret_options=work.options[self.host],
            restarts_old_code=work.crontab is None,
        )

"""Checks the inventory, and returns what the playbook needs of it. That contains no secret."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from ansible.release import __version__ as ansible_release

from ..plugin_utils import options, packages, plan
from ..plugin_utils.action import SiteAction
from ..plugin_utils.errors import SiteError
from ..plugin_utils.site import BACKUP_CALLER, DOCTOR_CALLER


class ActionModule(SiteAction):
    precedes_changes = True

    def perform(self) -> dict[str, Any]:
        plan.require_working_ansible(ansible_release)
        site = self.site
        left_out = [host for host in site.machines if host not in self.variables["ansible_play_hosts"]]
        if left_out:
            has_failed = left_out[0] in self.variables["ansible_play_hosts_all"]
            cause = "A failure in an earlier play" if has_failed else "--limit"
            raise SiteError(f"{cause} leaves out {', '.join(left_out)}, but the order of the steps depends on all machines.")
        for name in self.variables:
            if name.startswith("coordinator_") and name not in self.variables["hostvars"][self.host]:
                raise SiteError(f"{name} is a variable of a playbook, which doesn't count. Set it in the inventory.")
        for source in map(Path, self.variables["ansible_inventory_sources"]):
            if Path(os.path.abspath(source)) in site.folder.parents:
                raise SiteError(
                    f"coordinator_folder: Ansible would read the secrets in {site.folder} as a part of the inventory."
                    f" Choose a folder beside {source}, such as ../{site.folder.name}."
                )
        for package in packages.find(site.packages).values():
            if package.file.exists():
                package.verify()
        options.check(self.coordctl, site)
        callers = {"backup": BACKUP_CALLER, **({"doctor": DOCTOR_CALLER} if site.notify else {})}
        return {
            "name": site.folder.name,
            "nodes": list(site.nodes),
            "timers": {timer: str(site.connection_file(caller)) for timer, caller in callers.items()},
            "notify_kind": site.notify_kind,
        }

"""Asks a machine what it has of Coordinator, and with `asks_install` which groups would restart. Changes nothing."""

from __future__ import annotations

from typing import Any

from ansible import constants
from ansible.errors import AnsibleConnectionFailure

from ..plugin_utils import folder
from ..plugin_utils.action import SiteAction


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        try:
            survey = self._survey()
        except AnsibleConnectionFailure as failure:
            hint = "The playbook needs all machines. To work without a dead one, take it out of the inventory for that time."
            return {"unreachable": True, "msg": f"{str(failure).strip().rstrip('.')}. {hint}"}
        if survey.get("failed") or not self.arguments.get("asks_install"):
            return survey
        for work in self.site.groups_of(self.host):
            group = survey["groups"][work.pool]
            if work.pool in survey["pools"] and len(work.hosts) > 1:
                dry_run = self.install_work(work, only_asks=True)
                if dry_run.get("failed"):
                    return dry_run
                group["needs_restart"] = dry_run["restarts"]
        return survey

    def _survey(self) -> dict[str, Any]:
        # Ansible would warn for each machine that it has chosen a Python. Any will do for our modules.
        if constants.config.get_config_value("INTERPRETER_PYTHON", variables=self.variables) == "auto":
            self.variables = {**self.variables, "ansible_python_interpreter": "auto_silent"}
        node = self.site.nodes.get(self.host)
        return self.call_module(
            "survey_machine",
            address=node.address if node else None,
            former_address=folder.read(self.site).addresses.get(node.id) if node else None,
            timers=self.site.folder.name,
            groups={work.pool: [list(member) for member in work.members] for work in self.site.groups_of(self.host)},
        )

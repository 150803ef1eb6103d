"""Returns the hosts of one play, so that the playbook touches no other host of the inventory."""

from __future__ import annotations

from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils.errors import SiteError
from ..plugin_utils.host_variables import HostVariables
from ..plugin_utils.inventory import InventoryReader
from ..plugin_utils.site import NODES
from ..plugin_utils.values import plain

DOCUMENTATION = """
name: hosts
short_description: The hosts of one play
description:
  - A part of the playbook coordinator.cluster.site. Its terms may change with any release.
author: Coordinator maintainers
options:
  _terms:
    description: The word C(declared) for the machines of the inventory, or the name of a list of hosts in the plan.
    required: true
"""

# An empty list would be an error, and an unknown group would cause a warning.
NO_HOST = ["!all"]


class LookupModule(LookupBase):  # type: ignore[misc]
    def run(self, terms: list[str], variables: Any = None, **_: Any) -> list[str]:
        nodes: list[str] = plain(variables.get("groups", {}).get(NODES, []))
        # Ansible has no variables of hosts for --list-hosts and --syntax-check.
        has_variables = "hostvars" in variables
        if terms[0] == "declared":
            return (self._machines(variables) if has_variables else []) or nodes or ["localhost"]
        results = variables["hostvars"].raw_get(nodes[0]) if nodes and has_variables else {}
        for name in ("_coordinator_plan", "_coordinator_turns"):
            hosts: list[str] = plain(results.get(name, {}).get("hosts", {}).get(terms[0], []))
            if hosts:
                return hosts
        return NO_HOST

    def _machines(self, variables: Any) -> list[str]:
        try:
            return InventoryReader(variables["groups"], HostVariables(variables["hostvars"], self._loader)).read().machines
        except (SiteError, OSError):
            return []  # The first task reports that.

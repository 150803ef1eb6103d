"""Refuses machines that contradict the inventory, and a folder that is missing or isn't theirs. Changes nothing."""

from __future__ import annotations

import socket
from typing import Any

from ..plugin_utils import folder, plan
from ..plugin_utils.action import SiteAction
from ..plugin_utils.errors import SiteError
from ..plugin_utils.site import Node


class ActionModule(SiteAction):
    precedes_changes = True

    def perform(self) -> dict[str, Any]:
        site, surveys, present = self.site, self.surveys(), folder.read(self.site)
        warnings = plan.second_names(site, surveys)
        plan.require_folder(site, surveys, site.has_folder)
        plan.require_fitting_machines(site, surveys, present)
        plan.require_own_folder(site, surveys, present)
        for node in site.nodes.values():
            if surveys[node.host]["node_id"] is None or present.has_elsewhere(node):
                _require_known_address(node)
        installed = [node for node in site.nodes.values() if surveys[node.host]["node_id"] is not None]
        needed = [site.connection_file("admin"), *map(site.node_file, installed)] if installed else []
        for file in needed:
            if not file.exists():
                raise SiteError(
                    f"coordinator_folder: there is no {file}. Use the newest copy of the folder. If you have only deleted"
                    f" that file, run: {site.command} setup {site.folder}."
                )
        return {"warnings": warnings}


def _require_known_address(node: Node) -> None:
    """Each machine knows its own name, and ssh may know an alias. Neither leads other programs there."""
    try:
        socket.getaddrinfo(node.address, None)
    except (OSError, UnicodeError):
        raise SiteError(
            f"coordinator_address of {node.host}, by default its ansible_host, is {node.address}, but the control machine"
            " can't resolve that name. Set it to an IP address."
        ) from None

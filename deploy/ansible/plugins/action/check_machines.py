"""Refuses machines that contradict the inventory, and a missing folder. Changes nothing."""

from __future__ import annotations

import socket
from typing import Any

from ..plugin_utils import plan
from ..plugin_utils.action import SiteAction
from ..plugin_utils.errors import SiteError
from ..plugin_utils.site import Node


class ActionModule(SiteAction):
    precedes_changes = True

    def perform(self) -> dict[str, Any]:
        site, surveys = self.site, self.surveys()
        plan.require_folder(site, surveys, site.has_folder)
        plan.require_fitting_machines(site, surveys)
        for node in site.nodes.values():
            if surveys[node.host]["node_id"] is None:
                _require_known_address(node)
        installed = [node for node in site.nodes.values() if surveys[node.host]["node_id"] is not None]
        needed = [site.connection_file("admin"), *map(site.node_file, installed)] if installed else []
        for file in needed:
            if not file.exists():
                raise SiteError(
                    f"coordinator_folder: there is no {file}. Use the newest copy of the folder. If you have only deleted"
                    f" that file, run: coordctl setup {site.folder}."
                )
        return {}


def _require_known_address(node: Node) -> None:
    """Each machine knows its own name, and ssh may know an alias. Neither leads other programs there."""
    try:
        socket.getaddrinfo(node.address, None)
    except (OSError, UnicodeError):
        raise SiteError(
            f"coordinator_address of {node.host}, by default its ansible_host, is {node.address}, but the control machine"
            " can't resolve that name. Set it to an IP address."
        ) from None

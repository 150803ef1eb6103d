"""Runs `coordinator-server install` with the file of this machine. In check mode, that only asks the node."""

from __future__ import annotations

from typing import Any

from ..plugin_utils.action import SiteAction
from ..plugin_utils.packages import NODE_PACKAGE

DATA_REFUSED = 3


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        node = self.site.nodes[self.host]
        survey = self.registered("survey")
        is_installed = survey["node_id"] is not None
        has_program = survey["package"].get("name") == NODE_PACKAGE and survey["package"]["is_complete"]
        if self.is_check and not (is_installed and has_program):
            return {"changed": True, "started": True, "written": []}
        file = self.site.node_file(node)
        command = ["coordinator-server", "install", file.name]
        command += ["--join"] if node.is_rebuilt else []
        command += [f"--listen={node.listen}"] if node.listen and not is_installed else []
        place = f"The node {node.id} refuses {file}, from coordinator_folder"
        result = self.install(place, {file.name: file}, command=command)
        if result.get("rc") == DATA_REFUSED and "--join" in result["msg"]:
            result["msg"] += f" For --join, give the playbook: -e coordinator_rebuilt={self.host}"
        return result

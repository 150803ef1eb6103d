"""Runs `coordinator-server install` with the file of this machine, and makes its node a voter if it waits for that.

With `readdresses`, the node only takes the new addresses of all nodes, and stays stopped. In check mode, it is only asked.
"""

from __future__ import annotations

from typing import Any

from ..plugin_utils import cluster, folder
from ..plugin_utils.action import SiteAction
from ..plugin_utils.errors import SiteError
from ..plugin_utils.packages import NODE_PACKAGE
from ..plugin_utils.site import API_PORT, RAFT_PORT, Node

DATA_REFUSED = 3
START_SECONDS = 120


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        node = self.site.nodes[self.host]
        result = self._install(node)
        if self.is_check or result.get("failed"):
            return result
        if self.arguments.get("readdresses"):
            stop = {"name": "coordinator-server", "state": "stopped"}
            return {**self._execute_module("ansible.legacy.systemd", stop, task_vars=self.variables), "changed": True}
        plan = self.registered("plan")
        if not plan["is_new"] and (result["started"] or plan["machines"][self.host]["may_join"]) and self._join(node):
            result["changed"] = True
        if plan["has_quorum"] and result["started"]:
            cluster.require_quorum(self.coordctl)
        return result

    def _install(self, node: Node) -> dict[str, Any]:
        survey = self.registered("survey")
        is_installed = survey["node_id"] is not None
        has_program = survey["package"].get("name") == NODE_PACKAGE and survey["package"]["is_complete"]
        if self.is_check and not (is_installed and has_program):
            return {"changed": True, "started": True, "written": []}
        present = folder.read(self.site)
        is_first_run = present.awaits_first_quorum
        file = self.site.node_file(node)
        command = ["coordinator-server", "install", file.name]
        command += ["--join"] if node.is_rebuilt else []
        command += [f"--listen={node.listen}"] if node.listen and (is_first_run or not is_installed) else []
        command += ["--readdress"] if self.arguments.get("readdresses") else []
        command += ["--new-cluster"] if is_first_run and present.has_moved_nodes and not is_installed else []
        place = f"The node {node.id} refuses {file}, from coordinator_folder"
        result = self.install(place, {file.name: file}, command=command)
        if result.get("rc") == DATA_REFUSED:
            result["msg"] = in_terms_of_the_inventory(result["msg"], self.host)
        return result

    def _join(self, node: Node) -> bool:
        """Returns whether it has joined: as a new node, or in place of the one whose data is lost."""

        def has_started(state: cluster.ClusterState) -> bool:
            return state.is_waiting(node) or state.has_response_of(node.id)

        last = cluster.watch(self.coordctl, START_SECONDS, has_started)
        if not has_started(last):
            raise SiteError(
                f"The control machine gets no response from {node.id} at {node.endpoint(API_PORT)}. {cluster.ROUTES}"
            )
        if last.is_waiting(node):
            addresses = (f"--api={node.endpoint(API_PORT)}", f"--raft={node.endpoint(RAFT_PORT)}")
            self.coordctl.as_admin("cluster", "replace", node.id, node.id, *addresses).require(f"{node.id} has not joined")
        return last.is_waiting(node)


def in_terms_of_the_inventory(refusal: str, host: str) -> str:
    """The operator can't pass an option to the command."""
    refusal = refusal.replace("--join", f"-e coordinator_rebuilt={host}")
    refusal = refusal.replace("add --listen", "set coordinator_listen to")
    by_hand = f" Its other options need that file on {host}, and there: sudo coordinator-server install FILE OPTION"
    return refusal + (by_hand if " --" in refusal else "")

"""Asks the cluster, refuses what would harm it, and returns the steps for each machine. Changes nothing."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ..plugin_utils import cluster, folder, options, packages, plan
from ..plugin_utils.action import SiteAction
from ..plugin_utils.coordctl import OK
from ..plugin_utils.errors import SiteError

BOOT_ID = Path("/proc/sys/kernel/random/boot_id")
HEALTH_SECONDS = 20


class ActionModule(SiteAction):
    precedes_changes = True

    def perform(self) -> dict[str, Any]:
        site, surveys = self.site, self.surveys()
        is_new = all(surveys[host]["node_id"] is None for host in site.nodes)
        state = cluster.ClusterState({}) if is_new else cluster.look(self.coordctl)
        plan.require_named_rebuilds(site, surveys, state)
        machines = {host: self._steps(host, surveys[host], state) for host in site.machines}
        upgraded = [host for host, steps in machines.items() if steps["package_step"] == "upgrade"]
        if upgraded and not is_new:
            self._require_health(upgraded[0])
        preview = folder.set_up(self.coordctl, site, pushes=state.responds, is_dry_run=True).json
        if site.pool_settings and state.has_quorum:
            outcome = self.coordctl.as_admin("apply", "--dry-run", "--file=-", stdin=options.pools_file(site))
            if outcome.status != OK:
                raise options.pools_error(outcome.message)
        return {
            "is_new": is_new,
            "responds": state.responds,
            "has_quorum": state.has_quorum,
            "upgrades": bool(upgraded) and not is_new,
            "changes_folder": preview["changed"],
            "outdated_files": preview["written"],
            "machines": machines,
            "warnings": plan.leftovers(site, surveys, state) + self._about_control_machine(surveys),
        }

    def _steps(self, host: str, survey: dict[str, Any], state: cluster.ClusterState) -> dict[str, Any]:
        name = plan.package_name(self.site, host, survey)
        package = packages.find(self.site.packages)[name]
        if not package.file.exists():
            raise SiteError(f"coordinator_packages: there is no {package.file}, which {host} needs.")
        node = self.site.nodes.get(host)
        return {
            "package": str(package.file),
            "package_step": plan.package_step(host, survey["package"], name, package.version, package.content_id()),
            "may_join": node is not None and (node.id not in state.members or state.is_waiting(node)),
        }

    def _require_health(self, first: str) -> None:
        _, troubles = cluster.await_health(self.coordctl, HEALTH_SECONDS, self.registered("survey", first)["node_id"])
        if troubles:
            raise SiteError(
                f"coordinator_packages differs from what {first} has, but an upgrade needs a healthy cluster:"
                f" {', '.join(troubles)}. Repair that first, with the packages that the cluster has now."
            )

    def _about_control_machine(self, surveys: plan.Surveys) -> list[str]:
        own = BOOT_ID.read_text().strip() if BOOT_ID.exists() else None
        return [
            f"Ansible runs on the node {host}, so the CA's key in {self.site.folder} is on a node. Keep it elsewhere."
            for host in self.site.nodes
            if surveys[host]["boot_id"] == own
        ]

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
        site, surveys, present = self.site, self.surveys(), folder.read(self.site)
        is_new = all(surveys[host]["node_id"] is None for host in site.nodes)
        state = cluster.look(self.coordctl) if site.connection_file("admin").exists() else cluster.ClusterState({})
        plan.require_own_cluster(site, surveys, state)
        is_first_run = plan.is_first_run(surveys, present, state)
        readdresses = plan.readdresses(site, present, is_first_run)
        if not state.responds and not readdresses:
            plan.require_route(site, surveys, cluster.accepts_connections)
        plan.require_named_rebuilds(site, surveys, state)
        machines = {host: self._steps(host, surveys[host], state) for host in site.machines}
        upgraded = [host for host, steps in machines.items() if steps["package_step"] == "upgrade"]
        upgrades = bool(upgraded) and not is_new and not is_first_run
        if upgrades:
            self._require_health(upgraded[0])
        pushes = state.responds and not readdresses
        preview = folder.set_up(self.coordctl, site, pushes=pushes, is_dry_run=True).json
        timer_hosts = plan.timer_hosts(site, surveys, present)
        plan.require_mail(site, surveys, timer_hosts)
        installed = [host for host in site.nodes if surveys[host]["node_id"] is not None]
        changes_all = preview["changed"] or readdresses
        outdated = [host for host in installed if changes_all or machines[host]["may_join"] or self._differs(host)]
        return {
            "is_new": is_new,
            "responds": state.responds,
            "pushes": pushes,
            "has_quorum": state.has_quorum,
            "upgrades": upgrades,
            "readdresses": readdresses,
            "changes_folder": preview["changed"],
            "outdated_files": preview["written"],
            "machines": machines,
            "hosts": {
                "machines": site.machines,
                "java": [host for host, steps in machines.items() if steps["java"] and steps["package_step"] != "none"],
                "upgrade": upgraded,
                "readdress": installed if readdresses else [],
                # The installed nodes come first, so that they can refuse an empty machine that has lost its data.
                "nodes": outdated + [host for host in site.nodes if host not in installed],
                "timers": timer_hosts,
            },
            "warnings": [
                *plan.leftovers(site, surveys, state, timer_hosts, self._check_pools() if state.has_quorum else {}),
                *folder.exposure(site),
                *self._about_control_machine(surveys),
            ],
        }

    def _differs(self, host: str) -> bool:
        check = self.registered("node_check", host)
        return bool(check["started"] or check["written"])

    def _check_pools(self) -> dict[str, Any]:
        """Returns the settings that the pools have now."""
        if self.site.pool_settings:
            outcome = self.coordctl.as_admin("apply", "--dry-run", "--file=-", stdin=options.pools_file(self.site))
            if outcome.status != OK:
                raise options.pools_error(outcome.message)
        return dict(self.coordctl.as_admin("export").json.get("pools", {}))

    def _steps(self, host: str, survey: dict[str, Any], state: cluster.ClusterState) -> dict[str, Any]:
        name = plan.package_name(self.site, host, survey)
        package = packages.find(self.site.packages)[name]
        if not package.file.exists():
            raise SiteError(f"coordinator_packages: there is no {package.file}, which {host} needs.")
        node = self.site.nodes.get(host)
        return {
            "package": str(package.file),
            "java": package.required_java(),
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

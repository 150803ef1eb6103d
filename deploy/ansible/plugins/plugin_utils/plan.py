"""Decisions from the inventory and the surveys of the machines. They read no file and call no command."""

from __future__ import annotations

import re
from typing import Any, Dict

from .cluster import ClusterState
from .errors import SiteError
from .packages import HOST_PACKAGE, NODE_PACKAGE
from .site import NODES, Node, Site, Work

# For each machine, the result of the module survey_machine.
Surveys = Dict[str, Dict[str, Any]]

MANUAL = "docs/reference/ansible.md"


def require_folder(site: Site, surveys: Surveys, has_folder: bool) -> None:
    """A second cluster beside the first one would give each pool two primaries."""
    installed = [host for host in site.nodes if surveys[host]["node_id"] is not None]
    if installed and not has_folder:
        raise SiteError(
            f"coordinator_folder: {site.folder} has no setup.json, but a node is installed on {', '.join(installed)}."
            ' Restore the folder from your backup, or see "A lost folder" in docs/operate/cluster.md.'
        )
    for work in site.works.values():
        for host in work.hosts:
            if not installed and work.pool in surveys[host]["pools"]:
                raise SiteError(
                    f"No machine in the group {NODES} has a node, but {host} has installed {work.pool} for a cluster."
                    " Name the machines of that cluster, or restore it: see docs/operate/backup.md."
                )


def require_fitting_machines(site: Site, surveys: Surveys) -> None:
    for node in site.nodes.values():
        _require_fitting_node(node, surveys[node.host])
    for work in site.works.values():
        _require_fitting_hosts(site, work, surveys)
    for host in site.timer_hosts:
        if site.notify_kind == "mail" and not surveys[host]["has_mail"]:
            raise SiteError(f"coordinator_notify is a mail address, but {host} has no program `mail`.")


def _require_fitting_node(node: Node, survey: dict[str, Any]) -> None:
    if survey["node_id"] not in (None, node.id):
        raise SiteError(
            f"coordinator_node_id of {node.host} is {node.id}, but the machine has the node '{survey['node_id']}'."
        )
    if survey["node_id"] is None and node.listen is None and not survey["has_address"]:
        raise SiteError(
            f"coordinator_address of {node.host}, by default its ansible_host, is {node.address}, but the machine has no"
            " such address. Correct it, or behind NAT set coordinator_listen to 0.0.0.0."
        )


def _require_fitting_hosts(site: Site, work: Work, surveys: Surveys) -> None:
    ids: dict[str, str] = {}
    for host, options in work.options.items():
        instance = next((option[5:] for option in options if option.startswith("--id=")), surveys[host]["host_name"])
        if ids.setdefault(instance, host) != host:
            raise SiteError(
                f"{work.place}.hosts: {ids[instance]} and {host} would both have the id '{instance}'. Give each machine"
                " its own host name."
            )
        group = surveys[host]["groups"].get(work.pool, {})
        for key, name in group.get("missing", []):
            raise SiteError(f"{work.place}.{key}: {host} has no {name}. Install the application on each host first.")
        if group.get("dropped") and work.pool not in site.shrinking_pools:
            raise SiteError(
                f"{work.place} lacks {', '.join(group['dropped'])}, which {host} has in that group. To stop it and take it"
                f" out of the lease, add: -e coordinator_shrink={work.pool}"
            )


def require_named_rebuilds(site: Site, surveys: Surveys, cluster: ClusterState) -> None:
    """While the first run is unfinished, an empty machine may be new. `coordinator-server install` then asks the cluster."""
    was_finished = any(survey["pools"] or survey["has_backup_timer"] for survey in surveys.values())
    for node in site.nodes.values():
        if node.is_rebuilt and not cluster.has_quorum:
            raise SiteError(
                f"coordinator_rebuilt: {node.host} can only join a cluster that has a quorum. Start the other nodes, or see"
                ' "Quorum loss" in docs/operate/backup.md.'
            )
        if was_finished and node.id in cluster.members and surveys[node.host]["node_id"] is None and not node.is_rebuilt:
            raise SiteError(
                f"The cluster has the node {node.id}, but {node.host} is empty. If you have rebuilt that machine, and its"
                f" old disk never starts again, add: -e coordinator_rebuilt={node.host}"
            )


def package_name(site: Site, host: str, survey: dict[str, Any]) -> str:
    """A machine keeps the package of a node, because the other package would remove the node."""
    return NODE_PACKAGE if host in site.nodes or survey["package"].get("name") == NODE_PACKAGE else HOST_PACKAGE


def package_step(host: str, installed: dict[str, Any], name: str, version: str, content_id: str) -> str:
    """Returns "none", "install" for a machine on which nothing of Coordinator can be interrupted, or "upgrade"."""
    if not installed:
        return "install"
    old, new = _release(installed["version"]), _release(version)
    place = f"coordinator_packages has release {version}, but {host} has {installed['version']}"
    if new < old:
        raise SiteError(f'{place}. The playbook doesn\'t roll back: see "Go back" in docs/operate/compatibility.md.')
    if installed["name"] == NODE_PACKAGE and new[0] == old[0] and new[1] > old[1] + 1:
        raise SiteError(f"{place}. Don't skip a release: upgrade to {old[0]}.{old[1] + 1} first.")
    is_same = (installed["name"], installed["version"], installed["content_id"]) == (name, version, content_id)
    return "none" if is_same and installed["is_complete"] else "upgrade"


def _release(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in re.findall(r"\d+", version.split("~")[0]))


def leftovers(site: Site, surveys: Surveys, cluster: ClusterState) -> list[str]:
    """Describes what has left the inventory."""
    ids = [node.id for node in site.nodes.values()]
    notes = [f"The cluster has the node {node}" for node in cluster.members if node not in ids]
    for host, survey in surveys.items():
        declared = [work.pool for work in site.works.values() if host in work.options]
        notes += [f"{host} has installed {pool}" for pool in survey["pools"] if pool not in declared]
    return [f"{note}, which the inventory lacks. It stays: see {MANUAL}." for note in notes]


def turns(site: Site, surveys: Surveys) -> dict[str, dict[str, list[str]]]:
    """Returns for each machine the pools that it installs in the turns "serving", "standby" and "primary"."""
    found: dict[str, dict[str, list[str]]] = {host: {"serving": [], "standby": [], "primary": []} for host in surveys}
    for work in site.works.values():
        for host in work.hosts:
            found[host][_turn(work, host, surveys)].append(work.pool)
    return found


def _turn(work: Work, host: str, surveys: Surveys) -> str:
    if work.crontab:
        return "standby"
    groups = {each: surveys[each]["groups"][work.pool] for each in work.hosts}
    if any(work.pool in surveys[each]["pools"] for each in work.hosts):
        return "primary" if groups[host]["is_primary"] else "standby"
    # The first host to install becomes primary. An installed nginx runs everywhere, so the address counts most.
    serving = max(work.hosts, key=lambda each: (groups[each]["addresses"], groups[each]["running"]))
    return "serving" if host == serving else "standby"

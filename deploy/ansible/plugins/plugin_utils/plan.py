"""Decisions from the inventory and the surveys of the machines. They read no file and call no command."""

from __future__ import annotations

import re
import shlex
from typing import Any, Callable, Dict

from .cluster import ClusterState
from .errors import SiteError
from .folder import Folder
from .packages import HOST_PACKAGE, NODE_PACKAGE, OLDEST_RELEASE, is_too_old, release
from .site import API_PORT, NODES, Node, Site, Work

# For each machine, the result of the module survey_machine.
Surveys = Dict[str, Dict[str, Any]]

MANUAL = "docs/reference/ansible.md"


def require_working_ansible(version: str) -> None:
    if re.match(r"2\.19\.[0-3](?!\d)", version):
        raise SiteError(
            f"ansible-core {version} can hang for ever in the middle of a playbook. Install a later release than 2.19.3."
        )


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


def require_own_folder(site: Site, surveys: Surveys, folder: Folder) -> None:
    """Two inventories in one directory have the same folder by default. Their hosts may even have the same names."""

    def is_in_folder(node: Node) -> bool:
        survey = surveys[node.host]
        is_same_machine = survey["node_id"] == node.id or survey["has_former_address"]
        return node.id in folder.addresses and (is_same_machine or not folder.has_elsewhere(node))

    if folder.addresses and not any(map(is_in_folder, site.nodes.values())):
        nodes = ", ".join(f"{name} at {address}" for name, address in folder.addresses.items())
        unused = " If no node of that folder was ever installed, delete the folder." if folder.awaits_first_quorum else ""
        raise SiteError(
            f"coordinator_folder: {site.folder} belongs to other machines: {nodes}. Give this inventory a coordinator_folder"
            f" of its own.{unused}"
        )


def require_own_cluster(site: Site, surveys: Surveys, cluster: ClusterState) -> None:
    if cluster.responds and all(surveys[host]["node_id"] is None for host in site.nodes):
        raise SiteError(
            f"coordinator_folder: the cluster of {site.folder} responds, but no machine in the group {NODES} has a node."
            " Name the machines of that cluster, or give this inventory a coordinator_folder of its own."
        )


def is_first_run(surveys: Surveys, folder: Folder, cluster: ClusterState) -> bool:
    """Whether an earlier run has created the folder, and nothing has used its cluster since."""
    return folder.awaits_first_quorum and not cluster.has_quorum and not _was_finished(surveys)


def _was_finished(surveys: Surveys) -> bool:
    return any(survey["pools"] or survey["has_backup_timer"] for survey in surveys.values())


def readdresses(site: Site, folder: Folder, is_first: bool) -> bool:
    """Returns whether the nodes get new addresses. That stops all of them, so it is only for the first run."""
    moved = [node for node in site.nodes.values() if folder.has_elsewhere(node)]
    if moved and not is_first:
        moves = ",".join(f"{node.id}={node.address}" for node in moved)
        raise SiteError(
            f"coordinator_address of {moved[0].host}, by default its ansible_host, is {moved[0].address}, but its node is at"
            f" {folder.addresses[moved[0].id]}. Correct it. To move the node, take the steps that"
            f" `{site.command} setup {shlex.quote(str(site.folder))} --move {shlex.quote(moves)}` prints."
        )
    # A run may have ended between the folder and the nodes.
    return is_first and (bool(moved) or folder.has_moved_nodes)


def require_route(site: Site, surveys: Surveys, is_reachable: Callable[[Node], bool]) -> None:
    """A node that is reached, but refuses the token or has an expired certificate, is repaired by its file."""
    listening = [node for node in site.nodes.values() if surveys[node.host]["listens"]]
    if listening and not any(map(is_reachable, listening)):
        endpoints = ", ".join(node.endpoint(API_PORT) for node in listening)
        raise SiteError(
            f"The control machine can't connect to {endpoints}, although a node listens there. Open that port for it, or"
            " run the playbook on a machine that has a route. ssh is not enough."
        )


def second_names(site: Site, surveys: Surveys) -> list[str]:
    """Refuses two names of one machine if both would install a package, because each removes the other. Otherwise warns."""
    warnings = []
    names: dict[str, str] = {}
    for host, survey in surveys.items():
        first = names.setdefault(survey["machine"], host)
        if first != host:
            text = f"{first} and {host} are the same machine. Give it one name in the inventory, and use that in all groups."
            if any(survey["package"].get("name") != package_name(site, each, survey) for each in (first, host)):
                raise SiteError(text)
            warnings.append(text)
    return warnings


def timer_hosts(site: Site, surveys: Surveys, folder: Folder) -> list[str]:
    """By default the first two nodes. No other node takes the place of one that is only left out of the inventory."""
    if site.timer_hosts:
        return site.timer_hosts
    first = list(site.nodes)[:2]
    is_complete = set(folder.addresses) <= {node.id for node in site.nodes.values()}
    return first if is_complete else [host for host in site.nodes if surveys[host]["timers"]] or first


def require_mail(site: Site, surveys: Surveys, hosts: list[str]) -> None:
    for host in hosts:
        if site.notify_kind == "mail" and not surveys[host]["has_mail"]:
            raise SiteError(f"coordinator_notify is a mail address, but {host} has no program `mail`.")


def require_fitting_machines(site: Site, surveys: Surveys, folder: Folder) -> None:
    for node in site.nodes.values():
        _require_fitting_node(node, surveys[node.host], folder)
    for work in site.works.values():
        _require_fitting_hosts(site, work, surveys)


def _require_fitting_node(node: Node, survey: dict[str, Any], folder: Folder) -> None:
    if survey["node_id"] not in (None, node.id):
        raise SiteError(
            f"coordinator_node_id of {node.host} is {node.id}, but the machine has the node '{survey['node_id']}'."
        )
    gets_address = survey["node_id"] is None or (folder.awaits_first_quorum and folder.has_elsewhere(node))
    if gets_address and node.listen is None and not survey["has_address"]:
        raise SiteError(
            f"coordinator_address of {node.host}, by default its ansible_host, is {node.address}, but the machine has no"
            " such address. Correct it, or behind NAT set coordinator_listen to 0.0.0.0."
        )


def instance_id(work: Work, host: str, survey: dict[str, Any]) -> str:
    return str(next((option[5:] for option in work.options[host] if option.startswith("--id=")), survey["host_name"]))


def _require_fitting_hosts(site: Site, work: Work, surveys: Surveys) -> None:
    ids: dict[str, str] = {}
    for host in work.hosts:
        instance = instance_id(work, host, surveys[host])
        if ids.setdefault(instance, host) != host:
            raise SiteError(
                f"{work.place}.hosts: {ids[instance]} and {host} would both have the id '{instance}'. Give each machine"
                " its own host name."
            )
        group = surveys[host]["groups"].get(work.pool, {})
        for key, name in group.get("missing", []):
            raise SiteError(f"{work.place}.{key}: {host} has no {name}. Install the application on each host first.")
        if group.get("other_pools") and len(work.hosts) > 1:
            other = group["other_pools"][0]
            raise SiteError(
                f"{work.place}: {host} has installed a member of it in the pool {other}. While the hosts change, each pool"
                f" would have a primary. Keep that name, or first run on each host: coordctl uninstall --pool {other}"
            )
    _require_named_shrink(site, work, surveys)
    _require_no_second_copy(work, surveys)


def _require_no_second_copy(work: Work, surveys: Surveys) -> None:
    """A standby tries a new member before the other hosts get the change, which would stop the member there."""
    groups = {host: surveys[host]["groups"].get(work.pool, {}) for host in work.hosts}
    standbys = [host for host, group in groups.items() if not group.get("is_primary")]
    for host in (host for host in work.hosts if work.pool in surveys[host]["pools"]):
        for name in groups[host].get("unleased", []):
            idle = [each for each in standbys if name not in groups[each].get("unleased", [])]
            if idle:
                raise SiteError(
                    f"{work.place}: the new member {name} runs on {host} without a lease. It would run twice while"
                    f" {idle[0]} tries the change. Stop it on {host}, and run the playbook again."
                )


def _require_named_shrink(site: Site, work: Work, surveys: Surveys) -> None:
    """A member that only some hosts have is from a change that was not completed. The old inventory may take that back."""
    hosts = [host for host in work.hosts if work.pool in surveys[host]["pools"]]
    dropped = [surveys[host]["groups"].get(work.pool, {}).get("dropped", []) for host in hosts]
    from_all = [member for member in (dropped or [[]])[0] if all(member in each for each in dropped)]
    if from_all and work.pool not in site.shrinking_pools:
        raise SiteError(
            f"{work.place} lacks {', '.join(from_all)}, which {hosts[0]} has in that group. To stop it and take it"
            f" out of the lease, add: -e coordinator_shrink={work.pool}"
        )


def require_named_rebuilds(site: Site, surveys: Surveys, cluster: ClusterState) -> None:
    """While the first run is unfinished, an empty machine may be new. `coordinator-server install` then asks the cluster."""
    was_finished = _was_finished(surveys)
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
    old, new = release(installed["version"]), release(version)
    place = f"coordinator_packages has release {version}, but {host} has {installed['version']}"
    if new < old:
        raise SiteError(f'{place}. The playbook doesn\'t roll back: see "Go back" in docs/operate/compatibility.md.')
    if is_too_old(installed["version"]):
        raise SiteError(f"{place}. Install {OLDEST_RELEASE} first, with the collection of that release.")
    if installed["name"] == NODE_PACKAGE and new[0] == old[0] and new[1] > old[1] + 1:
        raise SiteError(f"{place}. Don't skip a release: upgrade to {old[0]}.{old[1] + 1} first.")
    is_same = (installed["name"], installed["version"], installed["content_id"]) == (name, version, content_id)
    return "none" if is_same and installed["is_complete"] else "upgrade"


def leftovers(site: Site, surveys: Surveys, cluster: ClusterState, timers: list[str], settings: dict[str, Any]) -> list[str]:
    """Describes what has left the inventory.

    timers: the hosts that should have the timers.
    settings: those that the pools have, as `coordctl export` prints them.
    """
    ids = [node.id for node in site.nodes.values()]
    notes = [f"The cluster has the node {node}" for node in cluster.members if node not in ids]
    for host, survey in surveys.items():
        declared = [work.pool for work in site.works.values() if host in work.options]
        notes += [f"{host} has installed {pool}" for pool in survey["pools"] if pool not in declared]
        wanted = [] if host not in timers else ["backup", "doctor"] if site.notify else ["backup"]
        notes += [f"{host} has coordctl-{kind}@{site.folder.name}.timer" for kind in survey["timers"] if kind not in wanted]
    # The other pools may be managed by hand.
    for pool in dict.fromkeys([*site.works, *site.pool_settings]):
        declared = [key.replace("-", "_") for key in site.pool_settings.get(pool) or {}]
        notes += [f"The pool {pool} has the setting {key}" for key in settings.get(pool, {}) if key not in declared]
    return [f"{note}, which the inventory lacks. It stays: see {MANUAL}." for note in notes]

"""The sample installation: three nodes, and one group on two of them."""

from __future__ import annotations

import copy
from typing import Any

from plugins.plugin_utils.cluster import ClusterState
from plugins.plugin_utils.inventory import InventoryReader
from plugins.plugin_utils.site import Site

POOL = "orders/shop"
GROUP = {"hosts": ["h1", "h2"], "floating_ip": "192.0.2.10/24", "unit": ["nginx"]}
ADDRESSES = {"h1": "192.0.2.11", "h2": "192.0.2.12", "h3": "192.0.2.13"}


class Variables:
    """Those of the hosts, without templates."""

    def __init__(self, by_host: dict[str, dict[str, Any]]) -> None:
        self._by_host = by_host

    def names(self, host: str) -> list[str]:
        return list(self._by_host[host])

    def get(self, host: str, name: str) -> Any:
        return copy.deepcopy(self._by_host[host].get(name))


def site(
    nodes: str = "h1 h2 h3", own: dict[str, Any] | None = None, group: dict[str, Any] | None = None, **shared: Any
) -> Site:
    """own: variables of single hosts. group: further keys of the group. shared: variables without their prefix."""
    shared = {"packages": "packages", "groups": {POOL: {**GROUP, **(group or {})}}, **shared}
    common = {"inventory_dir": "/srv/ops", **{f"coordinator_{name}": value for name, value in shared.items()}}
    by_host = {
        host: {**common, "ansible_host": address, **(own or {}).get(host, {})}
        for host, address in {**ADDRESSES, "web1": "192.0.2.21", "db1": "192.0.2.31"}.items()
    }
    variables: Any = Variables(by_host)
    groups = {"all": list(by_host), "coordinator_nodes": nodes.split(), "web": ["h2", "web1"]}
    return InventoryReader(groups, variables).read()


def empty(host: str, group: dict[str, Any] | None = None, **changes: Any) -> dict[str, Any]:
    """The survey of a machine without Coordinator."""
    return {
        "host_name": host,
        "machine": host,
        "package": {},
        "node_id": None,
        "listens": False,
        "has_address": True,
        "has_former_address": False,
        "has_mail": False,
        "has_backup_timer": False,
        "timers": [],
        "pools": {},
        "groups": {POOL: {"missing": [], "dropped": [], "addresses": 0, "running": 0, "is_primary": False, **(group or {})}},
        **changes,
    }


def installed(host: str, group: dict[str, Any] | None = None, **changes: Any) -> dict[str, Any]:
    """The survey of a machine with its node and the group."""
    present = {"package": {"name": "coordinator"}, "node_id": host, "listens": True, "pools": {POOL: "orders.shop"}}
    return empty(host, group, **{**present, **changes})


def all_empty(**changes: dict[str, Any]) -> dict[str, dict[str, Any]]:
    return {**{host: empty(host) for host in ADDRESSES}, **changes}


def all_installed(**changes: dict[str, Any]) -> dict[str, dict[str, Any]]:
    return {"h1": installed("h1"), "h2": installed("h2"), "h3": installed("h3", pools={}), **changes}


def cluster(responding: str = "h1 h2 h3") -> ClusterState:
    members = [{"nodeId": host, "standing": "NODE_STANDING_MEMBER"} for host in ADDRESSES]
    nodes = [{"status": {"nodeId": host, "nodes": members}} for host in responding.split()]
    return ClusterState({"quorum": len(nodes) > 1, "leaderId": "h1" if len(nodes) > 1 else "", "nodes": nodes})

"""Reader of the inventory. It checks the form of each variable; coordctl checks the meaning of what is passed on to it."""

from __future__ import annotations

import ipaddress
import os
import re
from pathlib import Path
from typing import TYPE_CHECKING, Any, Mapping

from . import values
from .errors import SiteError, suggestion
from .site import NODES, Node, Site, Work

if TYPE_CHECKING:
    from .host_variables import HostVariables

SITE_VARIABLES = (
    "coordinator_packages",
    "coordinator_folder",
    "coordinator_apps",
    "coordinator_groups",
    "coordinator_crontabs",
    "coordinator_pools",
    "coordinator_notify",
    "coordinator_timer_hosts",
    "coordinator_rebuilt",
    "coordinator_shrink",
)
NODE_VARIABLES = ("coordinator_address", "coordinator_node_id", "coordinator_listen")
ADDRESS_VARIABLES = ("coordinator_address", "ansible_ssh_host", "ansible_host")

NAME = r"[A-Za-z0-9][A-Za-z0-9._-]{0,62}"
NAME_RULE = "1 to 63 characters of [A-Za-z0-9._-] that begin with a letter or digit"
MAILBOX = r"(\w[\w.+=-]*@[\w.-]+|[a-z_][\w-]*)"  # An address, or a local user.
NOTIFY = rf"(?s)#!.+\n.+|https?://[^\s/]+\S*|{MAILBOX}([,\s]+{MAILBOX})*"
MEMBER_KEYS = ("floating_ip", "unit", "compose", "container")
SYNONYMS = {"floating_ips": "floating_ip", "units": "unit", "labels": "label", "host": "hosts"}

# The playbook sets these itself.
RESERVED_KEYS = (
    "pool", "pool_prefix", "crontab", "agent", "check", "check_options", "dry_run", "output", "quiet", "help",
    "connection", "endpoints", "ca", "cert", "key", "token_file", "profile",
)


class InventoryReader:
    def __init__(self, groups: Mapping[str, list[str]], variables: HostVariables) -> None:
        self._groups = {str(name): [str(host) for host in hosts] for name, hosts in groups.items()}
        self._variables = variables
        self._node_hosts = self._groups.get(NODES, [])

    def read(self) -> Site:
        if not self._node_hosts:
            raise SiteError(
                f"The inventory has no host in the group {NODES}.{self._similar_group()}"
                " If Ansible has warned that it can't parse the inventory, correct that first."
            )
        self._require_known_variables(self._node_hosts)
        if self._shared("coordinator_packages") is None:
            raise SiteError(
                "coordinator_packages is not set. Set it in the inventory, or in the group_vars beside that. The variables"
                " of your own playbook don't count."
            )
        works = self._works()
        site = Site(
            packages=self._path("coordinator_packages", self._shared("coordinator_packages")),
            folder=self._folder(),
            nodes=self._nodes(),
            applications=self._applications(works),
            works=works,
            pool_settings=values.mapping("coordinator_pools", self._shared("coordinator_pools")),
            timer_hosts=self._timer_hosts(),
            notify=self._notify(),
            shrinking_pools=self._among("coordinator_shrink", list(works), "coordinator_groups"),
        )
        self._require_known_variables(site.machines)
        for name in SITE_VARIABLES:
            self._shared(name, site.machines)
        _require_free_addresses(site)
        return site

    def _similar_group(self) -> str:
        others = [name for name in self._groups if name != NODES and suggestion(name, [NODES])]
        return f" It has the group {others[0]}." if others else ""

    def _require_known_variables(self, hosts: list[str]) -> None:
        known = SITE_VARIABLES + NODE_VARIABLES
        for host in hosts:
            for name in self._variables.names(host):
                if name.startswith("coordinator_") and name not in known:
                    raise SiteError(f"{name} of {host} is no variable of this collection.{suggestion(name, known)}")

    def _shared(self, name: str, hosts: list[str] | None = None) -> Any:
        """Returns the value for all hosts. A host without a node need not have it."""
        first = self._node_hosts[0]
        value = self._variables.get(first, name)
        for host in hosts or []:
            own = self._variables.get(host, name)
            if own != value and (own is not None or host in self._node_hosts):
                raise SiteError(f"{name} differs between {first} and {host}. Set it once, in the vars of the group all.")
        return value

    def _path(self, place: str, value: Any) -> Path:
        """A relative path begins at the inventory, so that the current directory can't choose another folder."""
        base = self._variables.get(self._node_hosts[0], "inventory_dir") or os.getcwd()
        return Path(os.path.abspath(os.path.join(base, os.path.expanduser(values.text(place, value)))))

    def _folder(self) -> Path:
        given = self._shared("coordinator_folder")
        folder = self._path("coordinator_folder", "prod" if given is None else given)
        values.matching("The last part of coordinator_folder", folder.name or "/", NAME, NAME_RULE)
        return folder

    def _among(self, name: str, known: list[str], where: str) -> list[str]:
        chosen = values.words(name, self._shared(name))
        for word in chosen:
            if word not in known:
                raise SiteError(f"{name}: '{word}' is not in {where}.{suggestion(word, known)}")
        return chosen

    def _nodes(self) -> dict[str, Node]:
        rebuilt = self._among("coordinator_rebuilt", self._node_hosts, f"the group {NODES}")
        nodes: dict[str, Node] = {}
        for host in self._node_hosts:
            node = self._node(host, host in rebuilt)
            for other in nodes.values():
                if node.id == other.id:
                    raise SiteError(f"coordinator_node_id is {node.id} for both {other.host} and {host}.")
                if node.address == other.address:
                    raise SiteError(
                        f"coordinator_address, by default ansible_host, is {node.address} for both {other.host} and {host}."
                    )
            nodes[host] = node
        return nodes

    def _node(self, host: str, is_rebuilt: bool) -> Node:
        given = next(filter(None, (self._variables.get(host, name) for name in ADDRESS_VARIABLES)), host)
        place = f"coordinator_address of {host}, by default its ansible_host,"
        address = values.text(place, given).strip("[]")
        if not _is_ip_address(address):
            values.matching(place, address, r"(?![\d.]+$)[\w.-]+", "a host name or an IP address, without a port")
        name = self._variables.get(host, "coordinator_node_id") or host
        listen = self._variables.get(host, "coordinator_listen")
        if listen is not None and not _is_ip_address(values.text(f"coordinator_listen of {host}", listen)):
            raise SiteError(f"coordinator_listen of {host} must be an IP address such as 0.0.0.0, not '{listen}'.")
        node_id = values.matching(f"coordinator_node_id of {host}, by default its name,", name, NAME, NAME_RULE)
        return Node(host, node_id, address, listen, is_rebuilt)

    def _hosts(self, place: str, value: Any) -> dict[str, Any]:
        """Reads names of hosts and of inventory groups. Each may have a value."""
        hosts: dict[str, Any] = {}
        for name, own in values.named(place, value).items():
            if name not in self._groups["all"] and name not in self._groups:
                known = [*self._groups["all"], *self._groups]
                raise SiteError(f"{place}: the inventory has no host or group '{name}'.{suggestion(name, known)}")
            hosts.update(dict.fromkeys([name] if name in self._groups["all"] else self._groups[name], own))
        if not hosts:
            raise SiteError(f"{place} must name at least one host.")
        return hosts

    def _timer_hosts(self) -> list[str]:
        given = self._shared("coordinator_timer_hosts")
        return [] if given is None else list(self._hosts("coordinator_timer_hosts", given))

    def _notify(self) -> str | None:
        given = self._shared("coordinator_notify")
        if given is None:
            return None
        is_list = isinstance(given, list)
        target = " ".join(values.words("coordinator_notify", given)) if is_list else values.text("coordinator_notify", given)
        if not re.fullmatch(NOTIFY, target) or (is_list and "://" in target and " " in target):
            raise SiteError("coordinator_notify must be mail addresses, one URL of HTTP, or a script that begins with #!.")
        return target

    def _applications(self, works: dict[str, Work]) -> dict[str, list[str]]:
        applications: dict[str, list[str]] = {work.application: [] for work in works.values()}
        for name, pools in values.named("coordinator_apps", self._shared("coordinator_apps")).items():
            values.matching("A name in coordinator_apps", name, NAME, NAME_RULE)
            applications[name] = values.words(f"coordinator_apps.{name}", pools)
        return applications

    def _works(self) -> dict[str, Work]:
        works: dict[str, Work] = {}
        for variable in ("coordinator_groups", "coordinator_crontabs"):
            for pool, entry in values.mapping(variable, self._shared(variable)).items():
                values.matching(f"A name in {variable}", pool, NAME + r"(/[\w.:-]+)*", "a pool such as orders/shop")
                work = self._work(f"{variable}.{pool}", pool, entry, variable == "coordinator_crontabs")
                for other in works.values():
                    _require_separate(work, other)
                works[pool] = work
        return works

    def _work(self, place: str, pool: str, entry: Any, is_crontab: bool) -> Work:
        keys = _keys(place, entry)
        hosts = self._hosts(f"{place}.hosts", keys.pop("hosts", None))
        key = "file" if is_crontab else "crontab"
        crontab = self._path(f"{place}.{key}", keys.pop(key, None)) if is_crontab or key in keys else None
        if crontab is not None and not crontab.is_file():
            raise SiteError(f"{place}.{key}: there is no file {crontab}.")
        members = [] if is_crontab else _members(place, keys)
        options = {
            host: _options(place, {**keys, **_keys(f"{place}.hosts.{host}", own)}) for host, own in hosts.items()
        }
        return Work(place, pool, members, crontab, options)


def _is_ip_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def _keys(place: str, entry: Any) -> dict[str, Any]:
    """A key may be written as its option, or in the plural."""
    keys: dict[str, Any] = {}
    for given, value in values.mapping(place, entry).items():
        key = given.lstrip("-").replace("-", "_")
        key = SYNONYMS.get(key, key)
        if key in keys:
            raise SiteError(f"{place} has {key} twice.")
        keys[key] = value
    return keys


def _members(place: str, keys: dict[str, Any]) -> list[tuple[str, str]]:
    """Takes the members out of the keys. They keep their order, which is that of their start."""
    members: list[tuple[str, str]] = []
    for key in [key for key in keys if key in MEMBER_KEYS]:
        value = keys.pop(key)
        read = values.words if key in ("floating_ip", "unit") else lambda where, one: [values.text(where, one)]
        members += [(key, name) for name in read(f"{place}.{key}", value)]
    if not members:
        similar = "".join(f" It has the key {key}." for key in keys if suggestion(key, MEMBER_KEYS))
        raise SiteError(f"{place} needs a member: {', '.join(MEMBER_KEYS)}.{similar}")
    for key, name in members:
        if key == "compose" and not name.startswith("/"):
            raise SiteError(f"{place}.compose must be an absolute path on the hosts, not '{name}'.")
        if key == "floating_ip":
            try:
                ipaddress.ip_interface(name.split("@")[0])
            except ValueError:
                raise SiteError(f"{place}.floating_ip must be an address such as 192.0.2.10/24, not '{name}'.") from None
    return members


def _options(place: str, keys: dict[str, Any]) -> list[str]:
    options: list[str] = []
    for key, value in keys.items():
        if key in RESERVED_KEYS or key in MEMBER_KEYS:
            raise SiteError(f"{place}.{key} can't be set here.")
        option = "--" + key.replace("_", "-")
        if isinstance(value, bool):
            options += [option] if value else [f"{option}=false"]
        elif isinstance(value, dict):
            options += [f"{option}={name}={values.text(f'{place}.{key}.{name}', each)}" for name, each in value.items()]
        else:
            items = value if isinstance(value, list) else [value]
            options += [f"{option}={values.text(f'{place}.{key}', each)}" for each in items]
    return options


def _require_free_addresses(site: Site) -> None:
    for work in site.works.values():
        floating = [re.split("[/@]", name)[0] for key, name in work.members if key == "floating_ip"]
        for node in site.nodes.values():
            if node.address in floating:
                raise SiteError(f"{work.place}.floating_ip: {node.address} is the address of {node.host}.")


def _require_separate(work: Work, other: Work) -> None:
    if work.pool == other.pool:
        raise SiteError(f"{work.place} and {other.place} have the same pool.")
    shares_host = bool(set(work.hosts) & set(other.hosts))
    if work.crontab and other.crontab and shares_host and work.crontab.name == other.crontab.name:
        raise SiteError(f"The crontabs of {work.place} and {other.place} have the same name, {work.crontab.name}.")
    for key, name in work.members:
        if (shares_host or key == "floating_ip") and (key, name) in other.members:
            raise SiteError(f"{work.place}.{key}: {name} is a member of {other.pool} too.")

"""An installation as its inventory declares it. docs/reference/ansible.md describes the variables."""

from __future__ import annotations

import os
import shlex
from dataclasses import dataclass
from pathlib import Path
from typing import Any

NODES = "coordinator_nodes"
BACKUP_CALLER = "nightly"
DOCTOR_CALLER = "doctor"
API_PORT, RAFT_PORT, HTTP_PORT = 7400, 7401, 7402


@dataclass(frozen=True)
class Node:
    host: str
    id: str
    address: str
    listen: str | None
    is_rebuilt: bool

    def endpoint(self, port: int) -> str:
        return f"[{self.address}]:{port}" if ":" in self.address else f"{self.address}:{port}"


@dataclass(frozen=True)
class Work:
    """A group or a crontab.

    members: the options of `coordctl install` that name the members of a group, each with its value.
    options: for each host, its other options. They may contain passwords.
    """

    place: str
    pool: str
    members: list[tuple[str, str]]
    crontab: Path | None
    options: dict[str, list[str]]

    @property
    def is_group(self) -> bool:
        """A group may have a crontab too."""
        return bool(self.members)

    @property
    def hosts(self) -> list[str]:
        return list(self.options)

    @property
    def group_options(self) -> list[str]:
        """The options of `coordctl install` that name a group."""
        return [f"--pool={self.pool}", *(f"--{key.replace('_', '-')}={name}" for key, name in self.members)]

    @property
    def application(self) -> str:
        return self.pool.split("/")[0]


@dataclass(frozen=True)
class Site:
    """applications: each with its pools, or with none for the default.
    timer_hosts: empty if the inventory leaves the choice to the playbook.
    """

    packages: Path
    folder: Path
    nodes: dict[str, Node]
    applications: dict[str, list[str]]
    works: dict[str, Work]
    pool_settings: dict[str, Any]
    timer_hosts: list[str]
    notify: str | None
    shrinking_pools: list[str]

    @property
    def machines(self) -> list[str]:
        hosts = [host for work in self.works.values() for host in work.hosts]
        return list(dict.fromkeys([*self.nodes, *hosts, *self.timer_hosts]))

    @property
    def notify_kind(self) -> str | None:
        if self.notify is None:
            return None
        return "script" if self.notify.startswith("#!") else "url" if "://" in self.notify else "mail"

    @property
    def has_folder(self) -> bool:
        return (self.folder / "setup.json").exists()

    @property
    def command(self) -> str:
        """coordctl as the operator can type it. A checkout and a release each have one, which is not in the PATH."""
        found = [file for file in (self.packages / "deploy/bin/coordctl", self.packages / "coordctl") if file.is_file()]
        if not found:
            return "coordctl"
        return ("" if os.access(found[0], os.X_OK) else "sh ") + shlex.quote(str(found[0]))

    def connection_file(self, caller: str) -> Path:
        return self.folder / f"{caller}.connection"

    def node_file(self, node: Node) -> Path:
        return self.folder / f"{node.id}.node"

    def groups_of(self, host: str) -> list[Work]:
        return [work for work in self.works.values() if work.is_group and host in work.options]

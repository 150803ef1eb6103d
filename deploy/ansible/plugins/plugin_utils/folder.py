"""The folder of `coordctl setup`: what it has, and the call that makes it match the inventory."""

from __future__ import annotations

import ipaddress
import json
import shlex
import stat
from dataclasses import dataclass, field

from .coordctl import OK, UNAVAILABLE, Coordctl, Outcome
from .errors import SiteError
from .site import BACKUP_CALLER, DOCTOR_CALLER, NODES, Node, Site

VARIABLES = {
    "--node": f"The group {NODES}",
    "--move": "coordinator_address",
    "--app": "coordinator_apps, or the pool of a group or crontab",
}

# Without this mark, a cluster that doesn't respond may well be in use.
FIRST_RUN = "first-run.txt"
FIRST_RUN_TEXT = "The playbook has created this folder, and has seen no quorum yet. It deletes this file when it does.\n"


@dataclass(frozen=True)
class Folder:
    """addresses: those of its nodes, by their ids."""

    addresses: dict[str, str] = field(default_factory=dict)
    has_moved_nodes: bool = False
    awaits_first_quorum: bool = False

    def has_elsewhere(self, node: Node) -> bool:
        return node.id in self.addresses and _canonical(self.addresses[node.id]) != _canonical(node.address)


def _canonical(address: str) -> str:
    try:
        return str(ipaddress.ip_address(address))
    except ValueError:
        return address.lower().rstrip(".")


def read(site: Site) -> Folder:
    try:
        nodes = json.loads((site.folder / "setup.json").read_text(encoding="utf-8-sig"))["nodes"]
        addresses = {node["name"]: node["host"] for node in nodes}
    except (FileNotFoundError, NotADirectoryError, ValueError, KeyError, TypeError):
        return Folder()  # `coordctl setup` describes a damaged file.
    return Folder(addresses, any(node.get("formerAddresses") for node in nodes), (site.folder / FIRST_RUN).exists())


def note_quorum(site: Site) -> None:
    if (site.folder / FIRST_RUN).exists():
        (site.folder / FIRST_RUN).unlink()


def exposure(site: Site) -> list[str]:
    """Returns a warning if other users can read the tokens, as after a `git clone`."""
    if not site.has_folder:
        return []
    entered, opened = site.folder.stat().st_mode, (site.folder / "setup.json").stat().st_mode
    if not (entered & stat.S_IXOTH and opened & stat.S_IROTH):
        return []
    return [f"All users can read the secrets in {site.folder}. Run: chmod -R go= {shlex.quote(str(site.folder))}"]


def set_up(coordctl: Coordctl, site: Site, pushes: bool, is_dry_run: bool) -> Outcome:
    """A node that doesn't respond is no failure, because the others pass the change on to it.

    A node with a new address moves. The plan has refused that for a cluster that may be in use.
    """
    present, is_new = read(site), not site.has_folder
    arguments = ["--timeout=15s", "--output=json", "setup", str(site.folder), f"--backup={BACKUP_CALLER}"]
    for node in site.nodes.values():
        arguments.append(f"{'--move' if present.has_elsewhere(node) else '--node'}={node.id}={node.address}")
    arguments += [f"--app={name}={','.join(pools)}".rstrip("=") for name, pools in site.applications.items()]
    arguments += [f"--reader={DOCTOR_CALLER}"] if site.notify else []
    arguments += ["--push", "--renew-if-due"] if pushes else []
    arguments += ["--dry-run"] if is_dry_run else []
    outcome = coordctl.run(*arguments)
    if outcome.status in (OK, UNAVAILABLE) and outcome.json:
        if is_new and not is_dry_run:
            (site.folder / FIRST_RUN).write_text(FIRST_RUN_TEXT)
        return outcome
    option = next((option for option in VARIABLES if outcome.message.startswith(option)), None)
    refusals = [f"{node['node']}: {node['error']}." for node in outcome.json.get("nodes", []) if node["error"]]
    place = VARIABLES[option] if option else f"coordinator_folder ({site.folder})"
    message = outcome.message[len(option or ""):].lstrip(": ")
    by_hand = f"Those options belong to: {site.command} setup {shlex.quote(str(site.folder))}" if " --" in message else ""
    raise SiteError(" ".join([f"{place}:", message, *refusals, by_hand]).strip())

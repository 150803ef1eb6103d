"""The call of `coordctl setup` that makes the folder match the inventory."""

from __future__ import annotations

from .coordctl import OK, UNAVAILABLE, Coordctl, Outcome
from .errors import SiteError
from .site import BACKUP_CALLER, DOCTOR_CALLER, NODES, Site

VARIABLES = {"--node": f"The group {NODES}", "--app": "coordinator_apps, or the pool of a group or crontab"}


def set_up(coordctl: Coordctl, site: Site, pushes: bool, is_dry_run: bool) -> Outcome:
    """A node that doesn't respond is no failure, because the others pass the change on to it."""
    arguments = ["--timeout=15s", "--output=json", "setup", str(site.folder), f"--backup={BACKUP_CALLER}"]
    arguments += [f"--node={node.id}={node.address}" for node in site.nodes.values()]
    arguments += [f"--app={name}={','.join(pools)}".rstrip("=") for name, pools in site.applications.items()]
    arguments += [f"--reader={DOCTOR_CALLER}"] if site.notify else []
    arguments += ["--push", "--renew-if-due"] if pushes else []
    arguments += ["--dry-run"] if is_dry_run else []
    outcome = coordctl.run(*arguments)
    if outcome.status in (OK, UNAVAILABLE) and outcome.json:
        return outcome
    place = next((name for option, name in VARIABLES.items() if outcome.message.startswith(option)), None)
    refusals = [f"{node['node']}: {node['error']}." for node in outcome.json.get("nodes", []) if node["error"]]
    raise SiteError(" ".join([f"{place or f'coordinator_folder ({site.folder})'}:", outcome.message, *refusals]))

"""Reports what a machine has of a site. It needs no package of Coordinator, and changes nothing."""

from __future__ import annotations

import hashlib
import ipaddress
import os
import re
import socket
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: survey_machine
short_description: Report the package, the node and the groups of a machine
description:
  - A part of the playbook coordinator.cluster.site. Its options may change with any release.
author: Coordinator maintainers
options:
  address:
    description: The address that the machine's node should have.
    type: str
  groups:
    description: By pool, the members that the group should have, each as its kind and its name.
    type: dict
    required: true
"""

SETTINGS = Path("/etc/coordinator")
TRIAL_CONFIGURATION = Path("/usr/share/coordinator/single-node.yaml")
ENGINES = ("docker", "podman")
# The members are the first words of this variable. The others may contain any text.
INSTALLED_MEMBERS = r"""(?m)^RUN_OPTIONS="?((?:'--compose=[^']*' ?|--(?:floating-ip|unit|compose|container)=[^\s"]+ ?)*)"""


def output_of(module: Any, *command: str) -> str:
    """Empty if the program is missing or fails."""
    if not module.get_bin_path(command[0]):
        return ""
    status, output, _ = module.run_command(list(command), expand_user_and_vars=False)
    return str(output).strip() if status == 0 else ""


def property_of(module: Any, unit: str, name: str) -> str:
    return output_of(module, "systemctl", "show", "--value", f"--property={name}", "--", unit)


def package(module: Any) -> dict[str, Any]:
    for name in ("coordinator", "coordctl"):
        state, _, version = output_of(module, "dpkg-query", "-Wf", "${db:Status-Status} ${Version}", name).partition(" ")
        if version and state not in ("not-installed", "config-files"):
            sums = output_of(module, "dpkg-query", "--control-show", name, "md5sums").encode()
            content_id = hashlib.sha256(b" ".join(sorted(sums.split()))).hexdigest()
            return {"name": name, "version": version, "content_id": content_id, "is_complete": state == "installed"}
    return {}


def node_id() -> str | None:
    """None for a machine without a node, or with the trial node of the package."""
    configuration = SETTINGS / "coordinator.yaml"
    if not configuration.exists():
        return None
    text = configuration.read_text()
    if TRIAL_CONFIGURATION.exists() and text == TRIAL_CONFIGURATION.read_text():
        return None
    section = re.search(r"(?m)^node:.*\n(?:[ #].*\n|\n)*", text + "\n")
    found = re.search(r"""(?m)^[^#\n]*\bid: *["']?([\w.-]+)""", section[0]) if section else None
    is_removed_trial = found and found[1] == "local" and not (SETTINGS / "tls").exists() and not TRIAL_CONFIGURATION.exists()
    return None if is_removed_trial else found[1] if found else ""


def is_local(host: str) -> bool:
    try:
        addresses = socket.getaddrinfo(host, 0, type=socket.SOCK_STREAM)
    except (OSError, UnicodeError):
        return False
    for family, kind, _, _, address in addresses:
        try:
            with socket.socket(family, kind) as probe:
                probe.bind(address)
            return True
        except OSError:
            continue
    return False


def installed_settings() -> dict[str, Path]:
    """The files that `coordctl install` has written for groups and crontabs, by their pools."""
    found = {}
    for file in sorted([*SETTINGS.glob("service/*.env"), *SETTINGS.glob("cron/*.env")]):
        pool = re.search(r"""(?m)(?:^COORDINATOR_POOL="?|^CRON_OPTIONS=.*--pool-prefix[= ])([\w.:/-]+)""", file.read_text())
        if pool:
            found[pool[1]] = file
    return found


def identity(module: Any, kind: str, name: str) -> str:
    """The same for all spellings of a member."""
    if kind == "floating_ip":
        return str(ipaddress.ip_interface(name.split("@")[0]).ip)
    if kind == "unit":
        return property_of(module, name, "Id") or name
    return os.path.normpath(name)


def exists(module: Any, kind: str, name: str) -> bool:
    if kind == "unit":
        return property_of(module, name, "LoadState") not in ("", "not-found")
    if kind == "container":
        return any(output_of(module, engine, "container", "inspect", "--format={{.Id}}", name) for engine in ENGINES)
    return kind != "compose" or os.path.isdir(name)


def is_running(module: Any, kind: str, name: str) -> bool:
    if kind == "unit":
        return property_of(module, name, "ActiveState") == "active"
    if kind == "container":
        return any(output_of(module, engine, "ps", "--quiet", f"--filter=name=^{name}$") for engine in ENGINES)
    label = f"com.docker.compose.project.working_dir={os.path.normpath(name)}"
    return kind == "compose" and bool(output_of(module, "docker", "ps", "--quiet", f"--filter=label={label}"))


def group(module: Any, members: list[list[str]], settings: Path | None) -> dict[str, Any]:
    wanted = [identity(module, kind, name) for kind, name in members]
    text = settings.read_text() if settings else ""
    options = re.search(INSTALLED_MEMBERS, text)
    words = re.findall(r"'--([\w-]+)=([^']*)'|--([\w-]+)=(\S+)", options[1] if options else "")
    installed = [identity(module, (word[0] or word[2]).replace("-", "_"), word[1] or word[3]) for word in words]
    own_addresses = re.findall(r"inet6? ([^/\s]+)", output_of(module, "ip", "-oneline", "address"))
    status = property_of(module, f"coordctl-service@{settings.stem}.service", "StatusText") if settings else ""
    return {
        "missing": [[kind, name] for kind, name in members if not exists(module, kind, name)],
        "dropped": [member for member in installed if member not in wanted],
        "addresses": sum(member in own_addresses for member in wanted),
        "running": sum(is_running(module, kind, name) for kind, name in members),
        "is_primary": ", epoch " in status,
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={"address": {"type": "str"}, "groups": {"type": "dict", "required": True}},
        supports_check_mode=True,
    )
    if not module.get_bin_path("apt-get") or not os.path.isdir("/run/systemd/system"):
        module.fail_json(msg="The playbook needs apt and a running systemd. On other systems, see docs/operate/install.md.")
    installed = package(module)
    if not installed and os.path.exists("/opt/coordinator"):
        module.fail_json(msg="This machine has Coordinator from the archive, and the playbook manages only the packages.")
    settings = installed_settings()
    module.exit_json(
        changed=False,
        host_name=socket.gethostname(),
        boot_id=Path("/proc/sys/kernel/random/boot_id").read_text().strip(),
        package=installed,
        node_id=node_id(),
        has_address=bool(module.params["address"]) and is_local(module.params["address"]),
        has_mail=bool(module.get_bin_path("mail")),
        has_backup_timer=any(SETTINGS.glob("backup/*.connection")),
        pools={pool: file.stem for pool, file in settings.items()},
        groups={pool: group(module, members, settings.get(pool)) for pool, members in module.params["groups"].items()},
    )


if __name__ == "__main__":
    main()

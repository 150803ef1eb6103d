"""Reports what a machine has of Coordinator. It needs no package of that, and changes nothing."""

from __future__ import annotations

import hashlib
import ipaddress
import os
import re
import socket
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.installed import instance_in, last_failure_in, members_in, node_id_in, pool_in, shows_lease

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
  former_address:
    description: The address that the folder has for that node.
    type: str
  timers:
    description: The name of the timers.
    type: str
  groups:
    description: By pool, the members that the group should have, each as its kind and its name.
    type: dict
    required: true
"""

SETTINGS = Path("/etc/coordinator")
TRIAL_CONFIGURATION = Path("/usr/share/coordinator/single-node.yaml")
API_PORT = 7400
ENGINES = ("docker", "podman")
FOLDER_LABEL = "com.docker.compose.project.working_dir"
# The containers of `compose run` have the label of the folder too, but are no services.
SERVICE_LABEL = "com.docker.compose.oneoff=False"
RUNTIME = Path("/run/coordctl-service")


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
    found = node_id_in(text)
    is_removed_trial = found == "local" and not (SETTINGS / "tls").exists() and not TRIAL_CONFIGURATION.exists()
    return None if is_removed_trial else found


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


def listens(address: str) -> bool:
    """Behind NAT, the node listens on all addresses."""
    try:
        socket.create_connection((address if is_local(address) else "127.0.0.1", API_PORT), timeout=5).close()
    except OSError:
        return False
    return True


def enabled_timers(module: Any, name: str) -> list[str]:
    states = {kind: property_of(module, f"coordctl-{kind}@{name}.timer", "UnitFileState") for kind in ("backup", "doctor")}
    return [kind for kind, state in states.items() if state == "enabled"]


def installed_settings() -> dict[str, Path]:
    """The files that `coordctl install` has written for groups and crontabs, by their pools."""
    found = {}
    for file in sorted([*SETTINGS.glob("service/*.env"), *SETTINGS.glob("cron/*.env")]):
        pool = pool_in(file.read_text())
        if pool:
            found[pool] = file
    return found


def identity(module: Any, kind: str, name: str) -> str:
    """The same for all spellings of a member."""
    if kind == "floating_ip":
        return str(ipaddress.ip_interface(name.split("@")[0]).ip)
    if kind == "unit":
        return property_of(module, name, "Id") or name
    return os.path.normpath(name)


def container_id(module: Any, name: str) -> str:
    """Empty if no engine has that container."""
    ids = (output_of(module, engine, "container", "inspect", "--format={{.Id}}", name) for engine in ENGINES)
    return next(filter(None, ids), "")


def exists(module: Any, kind: str, name: str) -> bool:
    if kind == "unit":
        return property_of(module, name, "LoadState") not in ("", "not-found")
    if kind == "container":
        return bool(container_id(module, name))
    return kind != "compose" or os.path.isdir(name)


def is_running(module: Any, kind: str, name: str) -> bool:
    if kind == "unit":
        return property_of(module, name, "ActiveState") == "active"
    if kind == "container":
        return any(output_of(module, engine, "ps", "--quiet", f"--filter=name=^{name}$") for engine in ENGINES)
    label = f"{FOLDER_LABEL}={os.path.normpath(name)}"
    return kind == "compose" and bool(output_of(module, "docker", "ps", "--quiet", f"--filter=label={label}"))


def last_failed_run(service: str) -> str:
    """From the record that coordctl lets a service keep. Each line has a time and an event."""
    name = re.sub(r"[^\w.@-]", "_", service)
    lines = [line for record in RUNTIME.glob(f"*/{name}.runs") for line in record.read_text().splitlines()]
    failures = [line for line in lines if not re.match(r"\S+ (started|success|stopped|exec-condition)\b", line)]
    return failures[-1] if failures else ""


def last_crash(module: Any, kind: str, name: str) -> str | None:
    """A text that changes with each run of a member that fails. None while systemd waits to repeat such a run."""
    if kind == "unit":
        if "auto-restart" in property_of(module, name, "SubState") and property_of(module, name, "Result") != "success":
            return None
        service = property_of(module, name, "Triggers") or identity(module, kind, name)
        return last_failed_run(service)
    if kind == "floating_ip":
        return ""
    if kind == "container":
        # Docker takes a name as a prefix, so "db" would also match "db-exporter".
        subject = [f"--filter=container={container_id(module, name) or name}"]
    else:
        subject = [f"--filter=label={FOLDER_LABEL}={os.path.normpath(name)}", f"--filter=label={SERVICE_LABEL}"]
    events = ("events", "--since=10m", *subject)
    of_docker = (f"--until={time.time():.6f}", "--filter=event=die", "--format={{.TimeNano}} {{.Actor.Attributes.exitCode}}")
    of_podman = ("--stream=false", "--filter=event=died", "--format={{.Time}} {{.ContainerExitCode}}")
    ends = output_of(module, "docker", *events, *of_docker)
    if kind == "container" and not ends:
        ends = output_of(module, "podman", "--events-backend=file", *events, *of_podman)
    return last_failure_in(ends)


def last_crashes(module: Any, members: list[list[str]]) -> list[str] | None:
    found = [last_crash(module, kind, name) for kind, name in members]
    return None if None in found else [str(each) for each in found]


def has_lease(module: Any, unit: str) -> bool:
    """A unit that was killed keeps its last status."""
    has_ended = property_of(module, unit, "ActiveState") in ("inactive", "failed")
    return not has_ended and shows_lease(property_of(module, unit, "StatusText"))


def group(module: Any, pool: str, members: list[list[str]], files: dict[str, Path]) -> dict[str, Any]:
    wanted = [identity(module, kind, name) for kind, name in members]
    settings = files.get(pool)
    text = settings.read_text() if settings else ""
    by_pool = {each: [identity(module, *member) for member in members_in(file.read_text())] for each, file in files.items()}
    own_addresses = re.findall(r"inet6? ([^/\s]+)", output_of(module, "ip", "-oneline", "address"))
    unit = f"coordctl-service@{settings.stem}.service" if settings else None
    is_primary = unit is not None and has_lease(module, unit)
    running = [(name, each) for (kind, name), each in zip(members, wanted) if is_running(module, kind, name)]
    return {
        "missing": [[kind, name] for kind, name in members if not exists(module, kind, name)],
        "dropped": [member for member in by_pool.get(pool, []) if member not in wanted],
        "other_pools": [each for each, taken in by_pool.items() if each != pool and set(taken) & set(wanted)],
        "addresses": sum(member in own_addresses for member in wanted),
        "running": len(running),
        "unleased": [name for name, each in running if each not in by_pool.get(pool, [])],
        "last_crashes": last_crashes(module, members) if is_primary else [],
        "unit": unit,
        "instance": instance_in(text) or socket.gethostname(),
        "is_primary": is_primary,
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str"},
            "former_address": {"type": "str"},
            "timers": {"type": "str"},
            "groups": {"type": "dict", "required": True},
        },
        supports_check_mode=True,
    )
    if not module.get_bin_path("apt-get") or not os.path.isdir("/run/systemd/system"):
        module.fail_json(msg="The playbook needs apt and a running systemd. On other systems, see docs/operate/install.md.")
    installed = package(module)
    if not installed and os.path.exists("/opt/coordinator"):
        module.fail_json(msg="This machine has Coordinator from the archive, and the playbook manages only the packages.")
    settings = installed_settings()
    address, former_address, timers = (module.params[name] for name in ("address", "former_address", "timers"))
    boot_id, root, node = Path("/proc/sys/kernel/random/boot_id").read_text().strip(), os.stat("/"), node_id()
    module.exit_json(
        changed=False,
        host_name=socket.gethostname(),
        boot_id=boot_id,
        # Containers may share the id of their kernel's boot.
        machine=f"{boot_id} {root.st_dev} {root.st_ino}",
        package=installed,
        node_id=node,
        listens=bool(address) and node is not None and listens(address),
        has_address=bool(address) and is_local(address),
        has_former_address=bool(former_address) and is_local(former_address),
        timers=enabled_timers(module, timers) if timers else [],
        has_mail=bool(module.get_bin_path("mail")),
        has_backup_timer=any(SETTINGS.glob("backup/*.connection")),
        pools={pool: file.stem for pool, file in settings.items()},
        groups={pool: group(module, pool, members, settings) for pool, members in module.params["groups"].items()},
    )


if __name__ == "__main__":
    main()

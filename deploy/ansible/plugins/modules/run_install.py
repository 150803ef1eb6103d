"""Runs one of Coordinator's two commands `install` with files that stay only in memory."""

from __future__ import annotations

import base64
import json
import os
import re
import tempfile
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.installed import restarts_unit, shows_lease

DOCUMENTATION = """
module: run_install
short_description: Run the command install of coordctl or coordinator-server
description:
  - A part of the playbook coordinator.cluster.site. Its options may change with any release.
  - Check mode is a dry run of the command.
author: Coordinator maintainers
options:
  command:
    description: The command line.
    type: list
    elements: str
    required: true
  secret_options:
    description: Further options, which no output shows.
    type: list
    elements: str
    default: []
  files:
    description: The files in the command's directory, by name and in Base64.
    type: dict
    required: true
  restarts_old_code:
    description: Whether to restart the installed unit if it still runs an earlier package.
    type: bool
    default: false
  only_asks:
    description: Whether to make a dry run, as in check mode.
    type: bool
    default: false
  spared_unit:
    description: A unit that must not restart while it has the lease. Nothing is changed then, and the result has is_spared.
    type: str
"""


def install(module: Any, folder: str, is_dry_run: bool) -> dict[str, Any]:
    command = [*module.params["command"], *module.params["secret_options"], "--output=json"]
    command += ["--dry-run"] if is_dry_run else []
    # Another coordctl may come first in the PATH.
    command[0] = f"/usr/bin/{command[0]}"
    status, output, errors = module.run_command(command, cwd=folder, expand_user_and_vars=False)
    if status != 0:
        # The jobs of a crontab come before the error, and their commands may contain passwords.
        error = re.search(r"(?ms)^coordctl: (?!Waiting until ).*", errors)
        module.fail_json(msg=" ".join((error[0] if error else errors).split()) or output, rc=status)
    report: dict[str, Any] = json.loads(output)
    # coordinator-server warns only there.
    report.setdefault("warnings", re.findall(r"(?m)^Warning: (.*)", errors))
    return report


def property_of(module: Any, unit: str, name: str) -> str:
    return str(module.run_command(["systemctl", "show", "--value", f"--property={name}", unit], check_rc=True)[1]).strip()


def runs_old_code(module: Any, unit: str) -> bool:
    """A process keeps its jar open when a package replaces that."""
    for descriptor in Path("/proc", property_of(module, unit, "MainPID"), "fd").glob("*"):
        try:
            if re.search(r"/coordctl\.jar.* \(deleted\)$", os.readlink(descriptor)):
                return True
        except FileNotFoundError:
            continue
    return False


def runs_job(module: Any, unit: str) -> bool:
    """Each run has a guard. A restart would end the run after ten minutes."""
    guard = rf"\(primary-guard\) \w {property_of(module, unit, 'MainPID')} "
    for process in Path("/proc").glob("[0-9]*"):
        try:
            if re.search(guard, (process / "stat").read_text(errors="replace")):
                return True
        except OSError:
            continue
    return False


def install_with_new_code(module: Any, folder: str, is_dry_run: bool) -> dict[str, Any]:
    report = install(module, folder, is_dry_run)
    if not module.params["restarts_old_code"]:
        return report
    is_old = runs_old_code(module, report["unit"])
    if is_old and report["unit"].startswith("coordctl-cron@") and runs_job(module, report["unit"]):
        module.warn(f"{report['unit']} keeps its old code, because a job is running. Run the playbook again later.")
    elif is_old:
        steps = [*report["steps"], {"description": f"Restart {report['unit']}"}]
        if not is_dry_run:
            module.run_command(["systemctl", "restart", report["unit"]], check_rc=True)
            report = install(module, folder, is_dry_run)  # It waits until this host has joined, and the group runs.
        report.update(changed=True, steps=steps)
    return {**report, "restarts": restarts_unit(report)}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "command": {"type": "list", "elements": "str", "required": True},
            "secret_options": {"type": "list", "elements": "str", "default": [], "no_log": True},
            "files": {"type": "dict", "required": True, "no_log": True},
            "restarts_old_code": {"type": "bool", "default": False},
            "only_asks": {"type": "bool", "default": False},
            "spared_unit": {"type": "str"},
        },
        supports_check_mode=True,
    )
    with tempfile.TemporaryDirectory(prefix="coordinator-install.", dir="/run") as folder:
        for name, content in module.params["files"].items():
            Path(folder, name).touch(mode=0o600)
            Path(folder, name).write_bytes(base64.b64decode(content))
        spared = module.params["spared_unit"]
        if spared and shows_lease(property_of(module, spared, "StatusText")):
            if install_with_new_code(module, folder, is_dry_run=True)["restarts"]:
                module.exit_json(changed=False, is_spared=True)
        report = install_with_new_code(module, folder, module.check_mode or module.params["only_asks"])
    warnings = report.pop("warnings")
    for warning in warnings if report["changed"] else []:
        module.warn(warning)
    module.exit_json(**report)


if __name__ == "__main__":
    main()

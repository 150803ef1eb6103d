"""Installs a package file, or a dependency.

Ansible's module apt needs python3-apt, and skips another build of the installed version.
"""

from __future__ import annotations

from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: run_apt
short_description: Install a package file or a dependency with apt-get
description:
  - A part of the playbook coordinator.cluster.site. Its options may change with any release.
author: Coordinator maintainers
options:
  file:
    description: The .deb file on the machine.
    type: path
  satisfy:
    description: In place of a file, a dependency in the syntax of apt.
    type: str
"""

APT = [
    "apt-get", "--yes", "--no-install-recommends",
    "-o", "DPkg::Lock::Timeout=300", "-o", "Dpkg::Options::=--force-confold",
]
DATABASE = Path("/var/lib/dpkg/status")
# needrestart would restart the application.
ENVIRONMENT = {"DEBIAN_FRONTEND": "noninteractive", "NEEDRESTART_SUSPEND": "1"}
SHOWN_LINES = 15


def main() -> None:
    module = AnsibleModule(
        argument_spec={"file": {"type": "path"}, "satisfy": {"type": "str"}}, required_one_of=[["file", "satisfy"]]
    )
    module.run_command_environ_update = ENVIRONMENT
    file, before = module.params["file"], DATABASE.read_bytes()
    install = [*APT, "install", "--reinstall", file] if file else [*APT, "satisfy", "--no-remove", module.params["satisfy"]]
    status, output, errors = module.run_command(install)
    if status != 0:
        # An interrupted dpkg must finish first, and the lists of a new machine may be too old for Java.
        module.run_command(["dpkg", "--configure", "--pending", "--force-confold"])
        module.run_command(["apt-get", "update"])
        status, output, errors = module.run_command(install)
    if status != 0:
        lines = [*output.splitlines()[-SHOWN_LINES:], *errors.splitlines()[-SHOWN_LINES:]]
        module.fail_json(msg="apt-get install has failed: " + " ".join(" ".join(lines).split()), rc=status)
    module.exit_json(changed=bool(file) or DATABASE.read_bytes() != before)


if __name__ == "__main__":
    main()

"""Installs a package file. Ansible's module apt needs python3-apt, and skips another build of the installed version."""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

DOCUMENTATION = """
module: run_apt
short_description: Install a package file with apt-get
description:
  - A part of the playbook coordinator.cluster.site. Its options may change with any release.
author: Coordinator maintainers
options:
  file:
    description: The .deb file on the machine.
    type: path
    required: true
"""

INSTALL = [
    "apt-get", "install", "--yes", "--reinstall", "--no-install-recommends",
    "-o", "DPkg::Lock::Timeout=300", "-o", "Dpkg::Options::=--force-confold",
]
# needrestart would restart the application.
ENVIRONMENT = {"DEBIAN_FRONTEND": "noninteractive", "NEEDRESTART_SUSPEND": "1"}
SHOWN_LINES = 15


def main() -> None:
    module = AnsibleModule(argument_spec={"file": {"type": "path", "required": True}})
    module.run_command_environ_update = ENVIRONMENT
    install = [*INSTALL, module.params["file"]]
    status, output, errors = module.run_command(install)
    if status != 0:
        # An interrupted dpkg must finish first, and the lists of a new machine may be too old for Java.
        module.run_command(["dpkg", "--configure", "--pending", "--force-confold"])
        module.run_command(["apt-get", "update"])
        status, output, errors = module.run_command(install)
    if status != 0:
        lines = [*output.splitlines()[-SHOWN_LINES:], *errors.splitlines()[-SHOWN_LINES:]]
        module.fail_json(msg="apt-get install has failed: " + " ".join(" ".join(lines).split()), rc=status)
    module.exit_json(changed=True)


if __name__ == "__main__":
    main()

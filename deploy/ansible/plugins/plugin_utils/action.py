"""The base of all actions. They run on the control machine, and read the inventory and the folder there."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.plugins.action import ActionBase

from .coordctl import Coordctl
from .errors import SiteError
from .host_variables import HostVariables
from .inventory import InventoryReader
from .plan import Surveys
from .site import Work
from .values import plain


class SiteAction(ActionBase):  # type: ignore[misc]
    """Secrets pass from here straight to a module, so no variable or result of Ansible contains one."""

    # Whether a refusal may say that nothing was changed.
    precedes_changes = False

    def perform(self) -> dict[str, Any]:
        raise NotImplementedError

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        self.variables = task_vars or {}
        self.host = str(self.variables["inventory_hostname"])
        self.arguments = plain(self._task.args)
        self.is_check = bool(self._task.check_mode)
        try:
            host_variables = HostVariables(self.variables["hostvars"], self._loader)
            self.site = InventoryReader(self.variables["groups"], host_variables).read()
            self.coordctl = Coordctl(self.site, Path(constants.DEFAULT_LOCAL_TMP))
            return {"changed": False, **self.perform()}
        except (SiteError, OSError) as error:
            return {"failed": True, "msg": f"{error}{' Nothing was changed.' if self.precedes_changes else ''}"}
        finally:
            self._remove_tmp_path(self._connection._shell.tmpdir)

    def registered(self, name: str, host: str | None = None) -> Any:
        """Returns the result that the playbook has registered as _coordinator_NAME, or None."""
        return plain(self.variables["hostvars"][host or self.host].get(f"_coordinator_{name}"))

    def surveys(self) -> Surveys:
        return {host: self.registered("survey", host) for host in self.site.machines}

    def call_module(self, name: str, **arguments: Any) -> dict[str, Any]:
        result: dict[str, Any] = self._execute_module(f"coordinator.cluster.{name}", arguments, task_vars=self.variables)
        return result

    def install_package(self, file: str) -> dict[str, Any]:
        """Copies a package of the control machine to this one, and installs it."""
        folder = self._connection._shell.tmpdir or self._make_tmp_path()
        copy = self._transfer_file(file, self._connection._shell.join_path(folder, "coordinator.deb"))
        self._fixup_perms2((folder, copy))
        return self.call_module("run_apt", file=copy)

    def install_work(self, work: Work, **arguments: Any) -> dict[str, Any]:
        """Runs `coordctl install` for a group or crontab. The arguments are those of the module run_install."""
        connection = self.site.connection_file(work.application)
        if self.is_check:
            plan = self.registered("plan")
            package_step = plan["machines"][self.host]["package_step"]
            # A dry run needs the package, the token and the cluster. Whatever brings those also changes the unit.
            if package_step != "none" or str(connection) in plan["outdated_files"] or not plan["has_quorum"]:
                return {"changed": True, "restarts": True}
        files = {connection.name: connection}
        members = work.group_options if work.is_group else [f"--pool-prefix={work.pool}"]
        if work.crontab:
            # The file names the unit. After a rename, a second unit would compete with the first.
            installed = {} if work.is_group else self.registered("survey")["pools"]
            name = installed.get(work.pool, work.crontab.name)
            files[name] = work.crontab
            members.append(f"--crontab=./{name}")
        return self.install(
            work.place,
            files,
            command=["coordctl", "install", connection.name, "--timeout=30s", *members],
            secret_options=work.options[self.host],
            restarts_old_code=True,
            **arguments,
        )

    def install(self, place: str, files: dict[str, Path], **arguments: Any) -> dict[str, Any]:
        """Calls the module run_install. A failure begins with the place in the inventory."""
        contents = {name: base64.b64encode(file.read_bytes()).decode() for name, file in files.items()}
        result = self.call_module("run_install", files=contents, **arguments)
        if result.get("failed"):
            result["msg"] = f"{place}: {result.get('msg')}"
        return result

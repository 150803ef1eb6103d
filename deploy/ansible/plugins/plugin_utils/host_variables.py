"""The variables of the hosts, with their templates evaluated."""

from __future__ import annotations

import re
from typing import Any

from ansible.template import Templar

from .errors import SiteError
from .values import plain


class HostVariables:
    """Ansible's own `hostvars` won't do: in ansible-core 2.14, it returns a template as it is if a variable is undefined."""

    def __init__(self, hostvars: Any, loader: Any) -> None:
        self._hostvars = hostvars
        self._loader = loader
        self._known: dict[str, dict[str, Any]] = {}

    def names(self, host: str) -> list[str]:
        return list(self._raw(host))

    def get(self, host: str, name: str) -> Any:
        """Returns None for a variable that isn't set."""
        variables = self._raw(host)
        try:
            return plain(Templar(loader=self._loader, variables=variables).template(variables.get(name)))
        except Exception as failure:  # Each release of Ansible has its own errors for a template.
            undefined = re.search(r"'[\w.]+' is undefined", str(failure))
            cause = undefined[0] if undefined else "check its template"
            hint = " The playbook gathers no facts." if cause.startswith("'ansible_") else ""
            raise SiteError(f"{name} of {host} can't be evaluated: {cause}.{hint}") from None

    def _raw(self, host: str) -> dict[str, Any]:
        if host not in self._known:
            self._known[host] = {**self._hostvars.raw_get(host), "hostvars": self._hostvars}
        return self._known[host]

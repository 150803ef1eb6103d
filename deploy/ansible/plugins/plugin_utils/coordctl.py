"""coordctl on the control machine. It comes from the package, so it has the release that the machines get."""

from __future__ import annotations

import json
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .errors import SiteError
from .packages import NODE_PACKAGE, find
from .site import Site

OK, FAILED, USAGE, UNAVAILABLE = 0, 1, 2, 4
TIME_LIMIT_SECONDS = 15 * 60


@dataclass(frozen=True)
class Outcome:
    status: int
    output: str
    errors: str

    @property
    def json(self) -> Any:
        """An empty object if the command has printed no result."""
        return json.loads(self.output) if self.output.lstrip().startswith("{") else {}

    @property
    def message(self) -> str:
        lines = [line for line in self.errors.splitlines() if not line.endswith("--help' for the usage.")]
        return " ".join(" ".join(lines).replace("coordctl: ", "").split())

    def require(self, context: str) -> Outcome:
        if self.status != OK:
            raise SiteError(f"{context}: {self.message or f'coordctl has exited with {self.status}.'}")
        return self


class Coordctl:
    def __init__(self, site: Site, scratch: Path) -> None:
        """scratch: a private folder that lasts as long as the playbook."""
        self._site = site
        self._scratch = scratch

    def run(self, *arguments: str, stdin: str = "", time_limit: int | None = TIME_LIMIT_SECONDS) -> Outcome:
        # The operator's variables and profiles may name another cluster.
        environment = {
            name: value
            for name, value in os.environ.items()
            if not name.startswith(("COORDINATOR_", "COORDCTL_")) or name == "COORDCTL_JAVA_OPTS"
        }
        environment.update(COORDCTL_ARCHIVE="manual", XDG_CONFIG_HOME=str(self._scratch))
        try:
            done = subprocess.run(
                ["sh", str(self._launcher()), *arguments],
                input=stdin,
                capture_output=True,
                encoding="utf-8",
                errors="replace",
                env=environment,
                timeout=time_limit,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise SiteError(f"coordctl has not ended within {time_limit} s.") from None
        return Outcome(done.returncode, done.stdout, done.stderr)

    def as_admin(self, *arguments: str, stdin: str = "", timeout: str = "30s") -> Outcome:
        connection = str(self._site.connection_file("admin"))
        return self.run("--connection", connection, "--timeout", timeout, "--output", "json", *arguments, stdin=stdin)

    def move(self, command: str, pool: str, to: str, comment: str) -> Outcome:
        """Runs `switchover` or `failover`. It has its own limit: the time that the host allows for the start."""
        options = (f"--connection={self._site.connection_file('admin')}", "--timeout=30s", "--quiet")
        return self.run(*options, command, f"--to={to}", f"--comment={comment}", "--", pool, time_limit=None)

    def without_cluster(self, *arguments: str, stdin: str = "") -> Outcome:
        """For a command that checks its input first. If it then needs the cluster, it ends with UNAVAILABLE."""
        return self.run("--endpoints", "unix:/dev/null/none", "--timeout", "100ms", *arguments, stdin=stdin)

    def _launcher(self) -> Path:
        launcher = self._scratch / "coordctl"
        if not launcher.exists():
            package = find(self._site.packages)[NODE_PACKAGE]
            for name in ("lib/coordctl.jar", "bin/coordctl"):
                (self._scratch / Path(name).name).write_bytes(package.read("data", f"./usr/share/coordinator/{name}"))
        return launcher

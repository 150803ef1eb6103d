"""Runs `coordctl doctor`. Fails with its problems, or returns its verdict and the next steps as lines for the operator."""

from __future__ import annotations

import shlex
import time
from typing import Any

from ..plugin_utils import cluster
from ..plugin_utils.action import SiteAction
from ..plugin_utils.coordctl import Outcome
from ..plugin_utils.errors import SiteError
from ..plugin_utils.site import HTTP_PORT

# A problem that a restart has caused ends within this time.
SETTLE_SECONDS = 30
# After changes that have failed, a pool counts as failing until its work has run for two minutes or somewhat more.
RECOVERY_SECONDS = 240
PAUSE_SECONDS = 5


def _count(number: int, noun: str) -> str:
    return f"{number or 'no'} {noun}{'' if number == 1 else 's'}"


def _describe(finding: dict[str, str]) -> str:
    return "; fix: ".join(filter(None, [f"{finding['level']}: {finding['where']}: {finding['what']}", finding["next"]]))


def _time_to_end(outcome: Outcome) -> int:
    checks = {finding["check"] for finding in outcome.json.get("findings", []) if finding["level"] == "problem"}
    return RECOVERY_SECONDS if checks == {"keeps-failing"} else SETTLE_SECONDS


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        plan = self.registered("plan")
        if self.is_check and not plan["responds"]:
            return {"lines": ["No cluster runs yet, so there is no verdict of doctor."]}
        outcome = self._doctor()
        report = outcome.json or outcome.require("coordctl doctor has failed").json
        problems = int(report["problems"])
        lines = [f"coordctl doctor: {_count(problems, 'problem')}, {_count(int(report['warnings']), 'warning')}."]
        findings = [finding for finding in report["findings"] if finding["level"] != "ok"]
        if problems and not self.is_check:
            described = [_describe(finding) for finding in findings if finding["level"] == "problem"]
            raise SiteError(f"{lines[0]} {' | '.join(described)} | For all findings, run: {self._as_admin()} doctor")
        return {"lines": lines + [_describe(finding) for finding in findings] + self._next_steps(plan)}

    def _as_admin(self) -> str:
        return f"{self.site.command} --connection {shlex.quote(str(self.site.connection_file('admin')))}"

    def _doctor(self) -> Outcome:
        start = time.monotonic()
        outcome = self.coordctl.as_admin("doctor")
        while outcome.status != 0 and not self.is_check and time.monotonic() - start < _time_to_end(outcome):
            time.sleep(PAUSE_SECONDS)
            outcome = self.coordctl.as_admin("doctor")
        return outcome

    def _next_steps(self, plan: dict[str, Any]) -> list[str]:
        site = self.site
        folder, admin = shlex.quote(str(site.folder)), shlex.quote(str(site.connection_file("admin")))
        console = next(iter(site.nodes.values())).endpoint(HTTP_PORT)
        lines = [
            f"Console: https://{console}/ with the token in {admin}. Browsers import {site.folder}/pki/browser-ca.pem.",
            f"Commands: {self._as_admin()} status",
            f"Keep {folder} secret, and back it up{' again' if plan['changes_folder'] and not plan['is_new'] else ''}."
            " It has the CA's key, which no node has.",
            "Certificates: this playbook renews them in the last third of their lifetime, which is a year by default. Run it"
            f" at least every three months, or let a timer run: {site.command} setup {folder} --renew-if-due",
        ]
        if not site.notify:
            lines.append("No message is sent if a node dies. Set coordinator_notify for that.")
        if cluster.look(self.coordctl).can_be_finalized:
            lines.append(
                "Unless it is held, the upgrade is finalized a week after its last node, and then you can't roll back."
                f" To do that now, run: {self._as_admin()} cluster finalize-upgrade. To wait longer, use hold-upgrade."
            )
        return lines

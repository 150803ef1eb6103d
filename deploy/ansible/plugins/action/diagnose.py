"""Runs `coordctl doctor`, and returns its verdict and the next steps as lines for the operator."""

from __future__ import annotations

import shlex
import time
from typing import Any

from ..plugin_utils import cluster
from ..plugin_utils.action import SiteAction
from ..plugin_utils.coordctl import Outcome
from ..plugin_utils.site import HTTP_PORT

# A problem that a restart has caused ends within this time.
SETTLE_SECONDS = 30


def _count(number: int, noun: str) -> str:
    return f"{number or 'no'} {noun}{'' if number == 1 else 's'}"


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        plan = self.registered("plan")
        if self.is_check and not plan["responds"]:
            return {"problems": 0, "lines": ["No cluster runs yet, so there is no verdict of doctor."]}
        outcome = self._doctor()
        report = outcome.json or outcome.require("coordctl doctor has failed").json
        problems = int(report["problems"])
        lines = [f"coordctl doctor: {_count(problems, 'problem')}, {_count(int(report['warnings']), 'warning')}."]
        lines += [
            "; fix: ".join(filter(None, [f"{finding['level']}: {finding['where']}: {finding['what']}", finding["next"]]))
            for finding in report["findings"]
            if finding["level"] != "ok"
        ]
        return {"problems": problems, "lines": lines + self._next_steps(plan)}

    def _doctor(self) -> Outcome:
        end = time.monotonic() + (0 if self.is_check else SETTLE_SECONDS)
        outcome = self.coordctl.as_admin("doctor")
        while outcome.status != 0 and time.monotonic() < end:
            time.sleep(cluster.PAUSE_SECONDS)
            outcome = self.coordctl.as_admin("doctor")
        return outcome

    def _next_steps(self, plan: dict[str, Any]) -> list[str]:
        site = self.site
        folder, admin = shlex.quote(str(site.folder)), shlex.quote(str(site.connection_file("admin")))
        console = next(iter(site.nodes.values())).endpoint(HTTP_PORT)
        lines = [
            f"Console: https://{console}/ with the token in {admin}. Its CA is {site.folder}/pki/ca.crt.",
            f"Commands: coordctl --connection {admin} status",
            f"Keep {folder} secret, and back it up{' again' if plan['changes_folder'] and not plan['is_new'] else ''}."
            " It has the CA's key, which no node has.",
            "Certificates: this playbook renews them in the last third of their lifetime, which is a year by default. Run it"
            f" at least every three months, or let a timer run: coordctl setup {folder} --renew-if-due",
        ]
        if not site.notify:
            lines.append("No message is sent if a node dies. Set coordinator_notify for that.")
        if cluster.look(self.coordctl).can_be_finalized:
            lines.append(f"If you won't roll back, run: coordctl --connection {admin} cluster finalize-upgrade")
        return lines

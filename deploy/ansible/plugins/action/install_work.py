"""Runs `coordctl install` for this machine's groups and crontabs in the turn `turn`. It stops at the first failure."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..plugin_utils import plan
from ..plugin_utils.action import SiteAction
from ..plugin_utils.coordctl import FAILED
from ..plugin_utils.errors import SiteError
from ..plugin_utils.handover import Handover
from ..plugin_utils.site import Work
from ..plugin_utils.turns import Step


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        steps = [Step(**each) for each in self.registered("turns")["steps"][self.arguments["turn"]]]
        report: dict[str, Any] = {"changed": False, "warnings": []}
        done = {}
        for step in steps:
            if step.host != self.host:
                continue
            work = self.site.works[step.pool]
            result = self._install(work, step)
            report["changed"] |= bool(result.get("changed")) or step.takes_over
            done[work.pool] = [each["description"] for each in result.get("steps", [])]
            report["warnings"] += result.get("warnings", [])
            if result.get("failed"):
                return {**report, "failed": True, "msg": result["msg"] + self._about_health(work, result)}
            # A new group, or one with a single host, has started here without a handover.
            has_started = result.get("role") == "primary" and result.get("restarts")
            if (step.takes_over or has_started) and not self.is_check:
                try:
                    Handover(self.coordctl, work.pool).try_on(self._instance(work), partial(self._crashes, work))
                except SiteError as fault:
                    return {**report, "failed": True, "msg": self._about_handover(work, fault, result["unit"])}
        return {**report, "steps": done}

    def _install(self, work: Work, step: Step) -> dict[str, Any]:
        installed = self.registered("survey")["groups"].get(work.pool, {})
        is_spared = step.spares_primary and not self.is_check
        result = self.install_work(work, spared_unit=installed["unit"] if is_spared else None)
        if not result.get("is_spared"):
            return result
        if Handover(self.coordctl, work.pool).has_lasting_primary(installed["instance"]):
            raise SiteError(
                f"{work.place}: {self.host} has become primary during this run, so it was not changed. Run the"
                " playbook again."
            )
        return self.install_work(work)

    def _instance(self, work: Work) -> str:
        return plan.instance_id(work, self.host, self.registered("survey"))

    def _crashes(self, work: Work) -> object:
        survey = self.call_module("survey_machine", groups={work.pool: [list(member) for member in work.members]})
        if survey.get("failed"):
            raise SiteError(f"{self.host} can't be surveyed: {survey.get('msg')}")
        return survey["groups"][work.pool]["last_crashes"]

    def _about_health(self, work: Work, result: dict[str, Any]) -> str:
        has_check = any(option.startswith("--health-command=") for option in work.options[self.host])
        is_missing = result.get("rc") == FAILED and "has not joined" in result["msg"]
        return f". A host joins only when {work.place}.health_command has succeeded." if has_check and is_missing else ""

    def _about_handover(self, work: Work, fault: SiteError, unit: str) -> str:
        return (
            f"{work.place}: the change was not seen to work on {self.host}. {fault} {self.host} keeps the change, also for"
            " a failover: remove the cause or restore the old inventory, and run the playbook again."
            f" See on {self.host}: journalctl --unit {unit}"
        )

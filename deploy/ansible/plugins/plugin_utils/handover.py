"""The move of a group to a host with a change, and back if it doesn't work there."""

from __future__ import annotations

import re
import time
from typing import Any, Callable

from .coordctl import FAILED, OK, Coordctl
from .errors import SiteError

# A member that keeps crashing runs between its crashes. So the group must run for this time without a crash.
STEADY_SECONDS = 20
# One crash may be harmless, as while a database starts. A host gives the group up at the third.
STEADY_ATTEMPTS = 4
# The cluster rejects a move for a moment while a broken group goes from host to host.
MOVE_ATTEMPTS = 5
RETURN_SECONDS = 180
PAUSE_SECONDS = 2

# The kinds of problems that say why a term has ended, the most precise first.
FAILURES = tuple(f"HOST_PROBLEM_KIND_{kind}" for kind in ("TERM_FAILED", "START_FAILED", "START_REFUSED", "START_DOUBTED"))


class PoolState:
    """A pool as `coordctl pool` reports it."""

    def __init__(self, report: dict[str, Any]) -> None:
        primary = report.get("primary", {})
        findings = {finding["check"]: finding["text"] for finding in report.get("findings", [])}
        self.is_known = bool(report)
        self.primary: str = primary.get("instanceId", "")
        self.epoch = int(primary.get("epoch", 0))
        self.has_started = bool(self.primary) and "group-starting" not in findings
        self.part_down: str = findings.get("part-down", "").split(": ", 1)[-1]
        self.is_paused = bool(report.get("paused"))
        self.next_in_line: list[str] = report.get("nextInLine", [])
        self.has_failed_back = report.get("lastChange", {}).get("cause") == "CHANGE_CAUSE_FAILBACK"


def look(coordctl: Coordctl, pool: str) -> PoolState:
    return PoolState(coordctl.as_admin("pool", "--", pool).json.get("pool", {}))


def successors(coordctl: Coordctl, pool: str) -> list[str]:
    """The instances that can take over, the best first. A paused pool has no such order."""
    if next_in_line := look(coordctl, pool).next_in_line:
        return next_in_line
    instances = coordctl.as_admin("instances", "--", pool).json.get("instances", [])
    return [each["instanceId"] for each in instances if each["live"] and each["role"] == "ROLE_STANDBY"]


class Handover:
    def __init__(self, coordctl: Coordctl, pool: str, clock: Any = time) -> None:
        """clock: has `sleep` and `monotonic`."""
        self._coordctl = coordctl
        self._pool = pool
        self._clock = clock

    def has_lasting_primary(self, instance: str) -> bool:
        """False only if it is seen to lose its lease. A group that fails on one host after the other has nothing to lose."""
        before = self._look()
        self._clock.sleep(STEADY_SECONDS)
        after = self._look()
        return not (before.is_known and after.is_known) or (after.primary, after.epoch) == (instance, before.epoch)

    def try_on(self, successor: str, crashes: Callable[[], object]) -> None:
        """Moves the group to that instance, and returns when it works there. Otherwise moves it back, and raises.

        crashes: returns a value that changes with each crash of a member there, or None while a crashed one waits.
        """
        before = self._look()
        try:
            fault = self._move(successor) or self._watch(successor, crashes)
        except Exception:  # Such as a lost connection to that host.
            self._hand_back(before, successor)
            raise
        if fault:
            raise SiteError(f"{fault.rstrip('.')}. {self._hand_back(before, successor)}".strip())

    def _look(self) -> PoolState:
        return look(self._coordctl, self._pool)

    def _move(self, successor: str) -> str | None:
        """Returns why the group hasn't started there."""
        for _ in range(MOVE_ATTEMPTS):
            if self._look().primary == successor:
                return None
            outcome = self._coordctl.move("switchover", self._pool, successor, "Ansible tries a change")
            if outcome.status in (OK, FAILED):
                break
            self._clock.sleep(PAUSE_SECONDS)
        if outcome.status == OK:
            return None
        # The warnings name differences between the hosts, which are intended here. The advice is for `coordctl` itself.
        lines = [line for line in outcome.errors.splitlines() if "Warning: " not in line] or outcome.output.splitlines()
        reason = re.split(r"\. (?:See: |Nothing was changed|To see why)", (lines or ["no result"])[-1])[0]
        return reason.replace("coordctl: ", "")

    def _watch(self, successor: str, crashes: Callable[[], object]) -> str | None:
        """Returns why the group doesn't run steadily."""
        start, latest = self._look(), crashes()
        fault = None
        for _ in range(STEADY_ATTEMPTS):
            self._clock.sleep(STEADY_SECONDS)
            state, earlier, latest = self._look(), latest, crashes()
            if not state.is_known:
                fault = "The cluster doesn't respond"
            elif state.primary != successor or (start.is_known and state.epoch != start.epoch):
                failure = self._failure_of(successor)
                if state.has_failed_back and not failure:
                    return fault  # That is no failure, but it also clears none.
                return f"{successor} has lost the lease{f': {failure}' if failure else ''}"
            elif state.part_down or not state.has_started:
                fault = f"Not everything works on {successor}: {state.part_down or 'the group is still starting'}"
            elif latest is None or latest != earlier:
                fault = f"A member keeps crashing on {successor}"
            else:
                return None
        return fault

    def _failure_of(self, instance: str) -> str:
        for each in self._coordctl.as_admin("instances", "--", self._pool).json.get("instances", []):
            if each["instanceId"] == instance:
                texts = {problem["kind"]: problem["text"] for problem in each.get("problems", [])}
                return str(next((texts[kind] for kind in FAILURES if kind in texts), each["unelectableReason"]))
        return ""

    def _hand_back(self, before: PoolState, successor: str) -> str:
        """Returns a sentence about the result."""
        former = before.primary
        if former in ("", successor):
            return ""
        end = self._clock.monotonic() + RETURN_SECONDS
        state = self._look()
        while not (state.primary == former and state.has_started):
            if self._clock.monotonic() >= end:
                return f"{former} is unchanged, but the group was NOT seen to run there again within {RETURN_SECONDS} s."
            # A paused pool chooses no primary.
            if state.primary != former and (state.primary or state.is_paused):
                command = "switchover" if state.primary else "failover"
                self._coordctl.move(command, self._pool, former, "Ansible returns from a change that has failed")
            self._clock.sleep(PAUSE_SECONDS)
            state = self._look()
        return f"{former} is unchanged, and {'still' if state.epoch == before.epoch else 'again'} runs the group."

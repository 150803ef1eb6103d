"""The mode without a cluster."""
import json
import time
from typing import Any, Dict, Set, Tuple

from ._checkpoints import CheckpointError, changed
from ._jobs import format_time, parse_time
from ._state_machine import MAX_LEASE, Request


class StandaloneNode:
    """Replacement of the transport that grants the lease whenever the instance is electable."""

    def __init__(self, instance: str) -> None:
        self._instance = instance
        self._epoch = time.time_ns() // 1000  # so that a fence accepts it after the epochs of earlier processes
        self._checkpoints: Dict[str, str] = {}
        self._next: Dict[str, float] = {}  # due times of the jobs
        self._started: Dict[str, str] = {}  # due times of the runs that haven't ended
        self._warned: Set[str] = set()  # of these jobs with a cron line

    def prepare(self, request: Request) -> None:
        """Does nothing, because no request waits."""

    def interrupt(self) -> None:
        """Does nothing, because no request waits."""

    def close(self) -> None:
        """Does nothing, because there is no connection."""

    def send(self, request: Request) -> Tuple[int, str, str]:
        body = request.body
        holds = body.get("holdingEpoch", "0") != "0" and not body.get("release")
        electable = body.get("electable", True)
        response: Dict[str, Any] = {"seq": body["seq"], "nonce": 0, "nextCheckInMs": 30_000}
        if not holds and (body.get("release") or not electable):
            role, reason = ("STANDBY", "YIELDED") if electable else ("UNELECTABLE", "REPORTED_UNELECTABLE")
            response.update(epoch=0, leaseValidMs=0)
        else:
            role, reason = "PRIMARY", "RENEWED" if holds else "GRANTED"
            self._epoch += not holds
            primary = {**body, "instanceId": self._instance, "epoch": self._epoch}
            response.update(epoch=self._epoch, leaseValidMs=int(MAX_LEASE * 1000), primary=primary)
            if "checkpointWrite" in body:
                response["checkpointWrite"] = self._write(body["checkpointWrite"]["values"])
            if "planJobs" in body:
                now = parse_time(body["planJobs"]["now"]).timestamp()
                response["jobPlan"] = {"jobs": [self._plan(asked, now) for asked in body["planJobs"]["jobs"]]}
            response["checkpoints"] = {"values": self._checkpoints}
        return 200, "", json.dumps({**response, "role": "ROLE_" + role, "reason": "ROLE_REASON_" + reason})

    def _plan(self, asked: Dict[str, Any], now: float) -> Dict[str, Any]:
        name = asked["job"]["name"]
        if "cron" in asked["job"]:
            warning = "it doesn't run in standalone mode: a cron line needs a node (`coordinator-server dev`)"
            warnings = [] if name in self._warned else [warning]
            self._warned.add(name)
            return {"name": name, "warnings": warnings}
        if "lastRun" in asked and asked["lastRun"]["due"] == self._started.get(name):
            del self._started[name]
            self._next[name] = now + int(asked["job"]["delayMs"]) / 1000
        due = self._next.setdefault(name, now)
        if due <= now and not asked["startNone"]:
            self._started[name] = format_time(due)
        return {"name": name, "start" if name in self._started else "next": format_time(due)}

    def _write(self, changes: Dict[str, str]) -> Dict[str, str]:
        try:
            self._checkpoints = changed(self._checkpoints, changes)
        except CheckpointError as error:
            return {"outcome": "CHECKPOINT_OUTCOME_" + error.reason, "message": error.message}
        return {"outcome": "CHECKPOINT_OUTCOME_CONFIRMED"}

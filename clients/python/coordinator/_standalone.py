"""The mode without a cluster."""
import json
from typing import Any, Dict, Tuple

from ._checkpoints import CheckpointError, changed
from ._state_machine import MAX_LEASE, Request


class StandaloneNode:
    """Replacement of the transport that grants the lease whenever the instance is electable. Epochs begin at 1."""

    def __init__(self, instance: str) -> None:
        self._instance = instance
        self._epoch = 0
        self._checkpoints: Dict[str, str] = {}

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
            response["checkpoints"] = {"values": self._checkpoints}
        return 200, "", json.dumps({**response, "role": "ROLE_" + role, "reason": "ROLE_REASON_" + reason})

    def _write(self, changes: Dict[str, str]) -> Dict[str, str]:
        try:
            self._checkpoints = changed(self._checkpoints, changes)
        except CheckpointError as error:
            return {"outcome": "CHECKPOINT_OUTCOME_" + error.reason, "message": error.message}
        return {"outcome": "CHECKPOINT_OUTCOME_CONFIRMED"}

"""Checkpoints: a few named values that a primary hands to the next one."""
import re
from collections import deque
from dataclasses import dataclass, field
from typing import Any, Deque, Dict, Mapping, Optional

MAX_NAMES, MAX_BYTES = 32, 4096
MAX_WAITING = 1000

_NAME = re.compile(r"[A-Za-z0-9._:/-]{1,128}")
_SURROGATE = re.compile(r"[\ud800-\udfff]")


@dataclass(frozen=True)
class Checkpoints:
    """Checkpoints of a pool."""

    values: Mapping[str, str] = field(default_factory=dict)
    may_be_old: bool = False  # the cluster was restored since the last write, or an old agent hasn't delivered them


class CheckpointError(Exception):
    """A write of checkpoints wasn't confirmed. The lease isn't affected.

    With the `reason` OUTCOME_UNKNOWN, the next primary may still receive it. It has changed nothing with NOT_PRIMARY,
    INVALID, TOO_LARGE, CLUSTER_FULL, UPGRADE_NOT_FINALIZED and REJECTED.
    """

    def __init__(self, reason: str, message: str) -> None:
        super().__init__(reason, message)
        self.reason, self.message = reason, message

    def __str__(self) -> str:
        return f"{self.reason}: {self.message}"


def not_primary(epoch: int) -> CheckpointError:
    return CheckpointError("NOT_PRIMARY", f"this instance doesn't hold epoch {epoch}")


def changed(values: Mapping[str, str], changes: Mapping[str, Optional[str]]) -> Dict[str, str]:
    """Returns the values after a write. Raises CheckpointError if a node could never accept that."""
    _at_most(2 * MAX_NAMES, len(changes), "names in one write")
    for name, value in changes.items():
        if not isinstance(name, str) or not _NAME.fullmatch(name):
            rule = "1 to 128 of [A-Za-z0-9._:/-]"
            raise CheckpointError("INVALID", f"the name of a checkpoint must be {rule}, was {name!r:.200}")
        if value is not None and not isinstance(value, str):
            raise CheckpointError("INVALID", f"checkpoint {name} must be a string, was of type {type(value).__name__}")
        if value is not None and _SURROGATE.search(value):
            raise CheckpointError("INVALID", f"checkpoint {name} must be valid Unicode text, was {value!r:.200}")
    result = {name: value for name, value in {**values, **changes}.items() if value}
    _at_most(MAX_NAMES, len(result), "names")
    _at_most(MAX_BYTES, sum(len((name + value).encode()) for name, value in result.items()), "bytes")
    return result


def _at_most(limit: int, size: int, unit: str) -> None:
    if size > limit:
        raise CheckpointError("TOO_LARGE", f"checkpoints may have at most {limit} {unit}, would have {size}")


class Write:
    """One write. It is confirmed if it has ended without an error."""

    def __init__(self, epoch: int, changes: Mapping[str, Optional[str]]) -> None:
        changed({}, changes)
        self.epoch = epoch
        self.values = {name: value or "" for name, value in changes.items()}
        self.attempts = 0
        self.error: Optional[CheckpointError] = None
        self.ended = False

    def end(self, error: Optional[CheckpointError]) -> None:
        self.error, self.ended = error, True


class CheckpointQueue:
    """Writes of one grant that wait for their result.

    Every check-in carries the first write until its result is known, and only then the next one. Each check-in has a
    higher sequence number, so a late attempt never overwrites a later write.
    """

    def __init__(self) -> None:
        self._writes: Deque[Write] = deque()
        self._renews_first = False  # a check-in was rejected with its write, which the next one could cause again

    def __len__(self) -> int:
        return len(self._writes)

    @property
    def is_under_way(self) -> bool:
        """Whether the next check-in must repeat a write."""
        return bool(self._writes) and self._writes[0].attempts > 0

    def add(self, write: Write) -> None:
        if len(self._writes) < MAX_WAITING:
            self._writes.append(write)
        else:
            write.end(CheckpointError("REJECTED", f"{MAX_WAITING} writes are waiting already"))

    def attach_to(self, body: Dict[str, Any]) -> None:
        if self._writes and not self._renews_first:
            write = self._writes[0]
            write.attempts += 1
            body["checkpointWrite"] = {"epoch": str(write.epoch), "values": write.values}

    def answered(self, epoch: int, outcome: str, message: str, has_checkpoints: bool) -> None:
        """Applies the response to the latest check-in, in which the instance holds `epoch`."""
        self._renews_first = False
        if not self._writes or not self._writes[0].attempts:
            return
        write = self._writes.popleft()
        if outcome == "CONFIRMED":
            write.end(None)
        elif outcome == "INVALID":
            write.end(CheckpointError(outcome, message))
        elif outcome in ("TOO_LARGE", "CLUSTER_FULL", "UPGRADE_NOT_FINALIZED"):
            # A write that was applied is accepted again in its epoch, unless an operator has changed the checkpoints
            # since. The response contains them in that case.
            may_be_applied = write.attempts > 1 and (has_checkpoints or epoch != write.epoch)
            write.end(_rejection(CheckpointError(outcome, message), may_be_applied))
        elif not outcome and epoch == write.epoch:
            ignored = CheckpointError("REJECTED", "the node has ignored the write. Upgrade it first")
            write.end(_rejection(ignored, write.attempts > 1))
        elif outcome in ("", "NOT_HOLDER"):
            write.end(_too_late(write, write.attempts > 1))
        else:
            write.end(CheckpointError("OUTCOME_UNKNOWN", message))

    def rejected(self, message: str) -> None:
        """The latest check-in, which carried a write, was rejected as a whole."""
        self._renews_first = True
        if self._writes:
            write = self._writes.popleft()
            write.end(_rejection(CheckpointError("REJECTED", message), write.attempts > 1))

    def denied(self, message: str) -> None:
        """The primary has just lost its access. A proxy may have delivered a copy of the write before that."""
        self._renews_first = True
        if self._writes:
            self._writes.popleft().end(CheckpointError("OUTCOME_UNKNOWN", f"access has ended during the write: {message}"))

    def lease_ended(self) -> None:
        while self._writes:
            write = self._writes.popleft()
            write.end(_too_late(write, write.attempts > 0))


def _rejection(error: CheckpointError, may_be_applied: bool) -> CheckpointError:
    if may_be_applied:  # by an earlier attempt
        return CheckpointError("OUTCOME_UNKNOWN", f"a repetition of the write has failed with {error}")
    return error


def _too_late(write: Write, may_be_applied: bool) -> CheckpointError:
    if may_be_applied:
        return CheckpointError("OUTCOME_UNKNOWN", f"epoch {write.epoch} has ended before the write was confirmed")
    return not_primary(write.epoch)

"""One grant of the lease, and why its work must stop. Times are in seconds of the lease clock."""
import math
from typing import Literal, Optional, Set

from ._checkpoints import CheckpointQueue, Checkpoints

StopReason = Literal[
    "STEP_DOWN", "LEASE_ENDED", "EPOCH_ENDED", "NO_PROGRESS", "UNELECTABLE", "CLOSED", "SUPERSEDED", "RELEASED", "FORKED"
]


class Grant:
    """One grant of the lease. Once it has ended it never returns."""

    def __init__(self, epoch: int, begin: float, end: float, progress_deadline: float) -> None:
        self.epoch = epoch
        self.begin, self.end = begin, end
        self.returned = False  # the work has ended, or will never begin
        self.calls: Set[object] = set()  # of functions with `primary_only` that are running
        self.stops_with_calls = False  # the work has followed a request to stop before the calls have
        self.stop_began = math.inf  # when the member first saw that the work must stop
        self.is_stop_reported = False  # as one that lasts long
        self.stopped = False  # the work and all calls have ended
        self.stalls = begin + progress_deadline  # unless the work reports progress
        self.signed_token: Optional[str] = None
        self.checkpoints = Checkpoints()
        self.writes = CheckpointQueue()
        self.releases = False  # the work has ended without having been asked to
        self.replaced_end = 0.0  # `end` before another process replaced this one; the cluster still accepts its writes
        self._progress_deadline = progress_deadline
        self._reason: Optional[StopReason] = None

    @property
    def writes_end(self) -> float:
        return max(self.end, self.replaced_end)

    @property
    def stop(self) -> bool:
        """Whether the work was asked to stop."""
        return self._reason is not None

    def ask_to_stop(self, now: float, reason: StopReason) -> None:
        """The first reason stays."""
        self._reason = self.stop_reason(now) or reason

    def refusal_of_inner_call(self, now: float, restarts: bool) -> Optional[str]:
        """Why a job must not call another one; None if it may.

        `restarts` says whether the call would begin the next round of a job whose outermost call has returned.
        """
        if self.stopped or now >= self.end:
            return f"the lease of epoch {self.epoch} has ended"
        if self.must_stop(now) and restarts:
            return "the work must stop, and the job starts itself again"
        return None

    def stop_reason(self, now: float) -> Optional[StopReason]:
        if self._reason or now < min(self.end, self.stalls):
            return self._reason
        return "NO_PROGRESS" if self.stalls < self.end else "LEASE_ENDED"

    def must_stop(self, now: float) -> bool:
        return self.stop_reason(now) is not None

    def progress(self, now: float) -> None:
        if now < self.stalls:
            self.stalls = now + self._progress_deadline

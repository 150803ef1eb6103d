"""One grant of the lease, and why its work must stop. Times are in seconds of the lease clock."""
import math
from typing import TYPE_CHECKING, Any, Dict, Optional, Set

from ._checkpoints import CheckpointQueue, Checkpoints
from ._job_term import JobTerm
from ._stop_reason import StopReason

if TYPE_CHECKING:
    from ._activity import Activity


class Grant:
    """One grant of the lease. Once it has ended it never returns."""

    def __init__(self, epoch: int, begin: float, end: float, progress_deadline: float, jobs: JobTerm) -> None:
        self.epoch = epoch
        self.begin, self.end = begin, end
        self.valid = end - begin  # the longest time for which a response has granted it
        self.jobs = jobs
        self.returned = False  # the work has ended, or will never begin
        self.has_failed = False  # that work
        self.holds: Set["Activity"] = set()  # the activities for which the lease is held
        self.earlier_holds: Set["Activity"] = set()  # those of the grant that this one has replaced
        self.resumptions = 0  # how often a request to stop was taken back
        self.restarts = False  # the work still follows such a request, and then starts again
        self.settles_by = math.inf  # until when the release waits for a node to record the runs
        self.unsafe_until = -math.inf  # no release before that, because a statement or a process may still run
        self.stopped = False  # the work, the runs and all that they have started have ended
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

    def resume(self, now: float) -> bool:
        """Takes back the stop for a move. Returns whether there was one. Work that has received it must start again."""
        if self._reason not in ("STEP_DOWN", "UNELECTABLE") or self.has_failed or self.stopped or now >= self.end:
            return False
        self.resumptions += 1  # first, because other threads read it without a lock
        self.restarts, self.returned = not self.returned, False
        self.stalls, self.settles_by = now + self._progress_deadline, math.inf
        self._reason = None
        return True

    def withhold_release(self, now: float) -> None:
        if now < self.writes_end:  # a process that has replaced this one waits for the release too
            self.unsafe_until = now + self.valid

    def stop_reason(self, now: float) -> Optional[StopReason]:
        if self._reason or now < min(self.end, self.stalls):
            return self._reason
        return "NO_PROGRESS" if self.stalls < self.end else "LEASE_ENDED"

    def must_stop(self, now: float) -> bool:
        return self.stop_reason(now) is not None

    def may_start_runs(self, now: float) -> bool:
        return not self.must_stop(now) and not self.earlier_holds

    def time_to_question(self, now: float) -> float:
        """Returns 0 or less if a node must be asked about the jobs."""
        if self.stopped or now >= self.end:
            return math.inf
        return self.jobs.time_to_question(now, self.may_start_runs(now))

    def attach_work_report(self, body: Dict[str, Any]) -> None:
        """Also names what is left over, if a move or the next call of the work waits for it."""
        left = [(activity, name) for activity in self.holds if activity.returned for name in activity.leftovers]
        delays_move = next((name for _, name in left if self.returned), "")
        delays_work = next((name for activity, name in left if not activity.is_job and not self.stop), "")
        self.jobs.attach_work_report(body, delays_move, delays_work)

    def progress(self, now: float) -> None:
        if now < self.stalls:
            self.stalls = now + self._progress_deadline

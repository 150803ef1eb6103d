"""What the work and the jobs receive."""
from typing import TYPE_CHECKING, Mapping, Optional

from ._activity import Activity
from ._changes import CHECK
from ._checkpoints import Checkpoints
from ._job_term import Run
from ._process import this_process
from ._stop_reason import StopReason

if TYPE_CHECKING:
    from ._member import Member

WRITE_POLL = 0.005  # seconds between two looks at a write of checkpoints


class Lease:
    """The right to work as primary. `epoch` is the fencing token: pass it to everything that the work writes."""

    def __init__(self, member: "Member", activity: Activity, run: Optional[Run] = None) -> None:
        self.epoch: int = activity.grant.epoch
        self._member, self._activity, self._grant, self._run = member, activity, activity.grant, run
        self._resumptions = self._grant.resumptions
        self._stop_reason: Optional[StopReason] = None  # the first that the caller has seen

    def must_stop(self) -> bool:
        """Whether the work or the job must stop. Needs no network.

        Work must stop when the lease has ended, for a handover, and at a shutdown. A job must stop when the lease has
        ended, at its time limit, and at an operator's request. Always true in a forked process.
        """
        return self.stop_reason is not None

    @property
    def stop_reason(self) -> Optional[StopReason]:
        """Why the work or the job must stop; None while it may continue."""
        if self._member._process != this_process():
            return "FORKED"
        if not self._stop_reason:
            reason = self._reason(self._member._clock())
            if reason:
                self._activity.children.note_descendants()  # the caller may now end their parents
                self._stop_reason = reason
        return self._stop_reason

    def _reason(self, now: float) -> Optional[StopReason]:
        if self._run:
            return self._run.stop_reason(now) or ("LEASE_ENDED" if now >= self._grant.end or self._grant.stopped else None)
        return self._grant.stop_reason(now) or ("STEP_DOWN" if self._resumptions != self._grant.resumptions else None)

    def wait(self, seconds: float) -> bool:
        """Sleeps, but not longer than the work or the job may continue. Returns must_stop()."""
        member, grant = self._member, self._grant
        if self.must_stop():
            return True  # in a fork, another thread may have taken the lock forever
        until = member._clock() + seconds
        while True:
            seen, now = member._changes.count, member._clock()
            if self.must_stop() or now >= until:
                return self.must_stop()
            deadline = self._run.times_out if self._run else grant.stalls
            member._changes.wait(seen, min(until, grant.end, deadline, now + CHECK) - now)

    def progress(self) -> None:
        """Reports that the work advances: the member's `progress_deadline` begins again. A job has a time limit instead."""
        if not self._run:
            self._grant.progress(self._member._clock())

    @property
    def checkpoints(self) -> Checkpoints:
        """Those that came with this lease, changed by its confirmed writes and by operators. Needs no network."""
        return self._grant.checkpoints

    def write_checkpoints(self, values: Mapping[str, Optional[str]]) -> None:
        """Writes checkpoints for the next primary, all or none. None or an empty value removes its name.

        Returns when the cluster has committed them, also while the work stops. Otherwise it raises CheckpointError, at the
        end of the lease at the latest.
        """
        member = self._member
        write = member._write(self.epoch, values)
        while True:
            seen = member._changes.count
            if member._is_written(write):
                return
            member._changes.wait(seen, min(CHECK, max(WRITE_POLL, self._grant.writes_end - member._clock())))

    @property
    def signed_token(self) -> Optional[str]:
        """The latest signed fencing token for the member's `signed_tokens_for`. Read it for every write.

        None if the lease has ended, or the cluster can't sign.
        """
        member, grant = self._member, self._grant
        holds = member._process == this_process() and not grant.stopped and member._clock() < grant.end
        return grant.signed_token if holds else None

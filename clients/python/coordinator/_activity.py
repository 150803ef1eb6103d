"""What the lease is held for: the work, the runs of jobs, and what they have started."""
import math
from concurrent.futures import Future
from contextvars import ContextVar
from typing import Any, Callable, List, Optional, Set, Tuple

from ._grant import Grant
from ._process_tree import ProcessTree

LEFTOVER = 1.0  # seconds after which what an activity has left behind causes a warning
LONG_STOP = 10.0  # seconds after which a stop causes a warning
PROCESS_PATIENCE = 10.0  # seconds for processes that are left over at a shutdown, or after the end of the lease

# The activities of all members that the current thread or task is part of.
ACTIVITIES: "ContextVar[Tuple[Activity, ...]]" = ContextVar("coordinator_activities", default=())


def current_activities() -> Tuple["Activity", ...]:
    return tuple(activity for activity in ACTIVITIES.get() if not activity.ended)


class Activity:
    """One call of the work or of a job. It ends when its processes and its calls in executors have ended too."""

    def __init__(self, name: str, grant: Grant, is_job: bool, changed: Callable[[], None]) -> None:
        self.name, self.grant, self.is_job = name, grant, is_job
        self.returned = False
        self.is_abandoned = False  # nothing waits for its processes any more
        self.children = ProcessTree(changed)
        self.reports_leftovers_at: Optional[float] = None
        self._calls: "Set[Future[Any]]" = set()
        self._changed = changed

    def enter(self) -> None:
        """Makes the current thread or task a part of this activity, for as long as that lasts."""
        ACTIVITIES.set((self, *current_activities()))

    def hold_for(self, call: "Future[Any]") -> None:
        if not self.returned:  # a task that was left behind is still in its context
            self._calls.add(call)
            call.add_done_callback(self._call_ended)

    def _call_ended(self, call: "Future[Any]") -> None:
        self._calls.discard(call)
        if self.returned:
            self._changed()

    @property
    def leftovers(self) -> List[str]:
        """What it has started that still runs, for the log."""
        return [*(["a function in an executor"] if self._calls else []), *self.children.names]

    @property
    def finished(self) -> bool:
        """Whether only its processes may still run."""
        return self.returned and not self._calls

    @property
    def ended(self) -> bool:
        return self.finished and (self.is_abandoned or not self.children.names)


class Activities:
    """The activities of a member that haven't ended. None of them holds the lease in silence."""

    def __init__(self, name: str, log: Any) -> None:
        self.all: List[Activity] = []
        self._name, self._log = name, log
        self._reports_stop_at: Optional[float] = None
        self._abandons_at = math.inf

    def add(self, activity: Activity) -> None:
        self.all.append(activity)
        activity.grant.holds.add(activity)

    def remove_ended(self) -> bool:
        """Returns whether there were any. Safe to repeat after an exception."""
        ended = [activity for activity in self.all if activity.ended]
        for activity in ended:
            activity.grant.holds.discard(activity)
            self.all.remove(activity)
        return bool(ended)

    def abandon_processes(self, now: float, is_leaving: bool) -> None:
        """A process that is left over prevents the release. It only delays a shutdown or the next term."""
        if not self.all or not all(each.finished and (is_leaving or now >= each.grant.end) for each in self.all):
            self._abandons_at = math.inf
            return
        self._abandons_at = min(self._abandons_at, now + PROCESS_PATIENCE)
        if now < self._abandons_at:
            return
        for activity in self.all:
            grant, names = activity.grant, ", ".join(activity.leftovers)
            if names:
                line = "%s: stops waiting for %s; the lease of epoch %d isn't released"
                self._log.warning(line, self._name, names, grant.epoch)
                grant.withhold_release(now)
            activity.is_abandoned = True

    def delay_work(self, grant: Grant) -> bool:
        """Whether the work of this grant would run beside what earlier work, or an earlier epoch, has left."""
        return any(not activity.is_job or activity.grant is not grant for activity in self.all)

    def warn_of_leftovers(self, now: float) -> None:
        for activity in self.all:
            if not activity.returned:
                continue
            if activity.reports_leftovers_at is None:
                activity.reports_leftovers_at = now + LEFTOVER
            elif now >= activity.reports_leftovers_at and activity.leftovers:
                activity.reports_leftovers_at = math.inf
                left = ", ".join(activity.leftovers)
                self._log.warning("%s: %s has ended, but the lease is held for %s", self._name, activity.name, left)

    def warn_of_long_stop(self, now: float) -> None:
        stopping = [activity for activity in self.all if activity.grant.must_stop(now)]
        if not stopping:
            self._reports_stop_at = None
        elif self._reports_stop_at is None:
            self._reports_stop_at = now + LONG_STOP
        elif now >= self._reports_stop_at:
            self._reports_stop_at = math.inf
            names = ", ".join(name for each in stopping for name in (each.leftovers if each.returned else [each.name]))
            line = "%s: epoch %d has had to stop for 10 s, but waits for %s"
            self._log.warning(line, self._name, stopping[0].grant.epoch, names)

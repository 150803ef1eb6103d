"""Runs the jobs of a member, each run in a thread of its own."""
import asyncio
import inspect
from concurrent.futures import Future
from typing import TYPE_CHECKING, Any, Awaitable, Optional, Set

from ._changes import CHECK
from ._coroutines import ProtectedTask, cancel, start_task, until_stop
from ._job_term import Run
from ._lease import Lease
from ._log import LOG

if TYPE_CHECKING:
    from ._member import Member


class JobRunner:
    def __init__(self, member: "Member") -> None:
        self.loop: Optional[asyncio.AbstractEventLoop] = None  # of Member.run(); without one, each run has its own
        self.tasks: Set[ProtectedTask] = set()  # on that loop
        self._member = member

    def dispatch(self) -> None:
        """Has a node asked when a job is due, and starts the runs that it grants. Returns when the member has left."""
        member, machine = self._member, self._member._machine
        while not member._ended:
            seen = member._changes.count
            with member._lock:
                if machine.ask_about_jobs(member._clock()):
                    member._wake()
                starts = [(run, member._begin(str(run), grant, run)) for grant, run in machine.take_starts()]
                pause = machine.grant.time_to_question(member._clock()) if machine.grant else CHECK
            for run, lease in starts:
                try:
                    member._start_thread(f"job-{run.job.name}-", self._perform, run, lease)
                except RuntimeError as error:  # no thread can start
                    self._end(run, lease, error)
            member._changes.wait(seen, pause if 0 < pause < CHECK else CHECK)

    def _perform(self, run: Run, lease: Lease) -> None:
        member, error = self._member, None
        try:
            if not lease.must_stop():
                self._call(run, lease)
        except BaseException as failure:  # in this thread, sys.exit() doesn't end the process
            if not isinstance(failure, SystemExit) or failure.code:
                error = failure
                LOG.error("%s: %s has failed", member._name, run, exc_info=error)
        lease._activity.returned = True
        while lease.must_stop() and not lease._activity.ended:  # an interrupt may have ended only the wait for them
            member._changes.wait(member._changes.count, CHECK)
        self._end(run, lease, error)

    def _end(self, run: Run, lease: Lease, error: Optional[BaseException]) -> None:
        member = self._member
        with member._lock:
            lease._activity.returned = True
            member._settle()
            member._machine.run_ended(member._clock(), lease._grant, run, error)
            member._wake()

    def _call(self, run: Run, lease: Lease) -> None:
        lease._activity.enter()
        result = run.job.function(run.due, lease)
        if isinstance(result, Future):
            result.result()
        elif inspect.isawaitable(result):
            error = self._on_loop(self.loop, result, lease) if self.loop else asyncio.run(_supervise(result, lease))
            if error is not None:
                raise error

    def _on_loop(self, loop: asyncio.AbstractEventLoop, job: Awaitable[Any], lease: Lease) -> Optional[BaseException]:
        ended: "Future[ProtectedTask]" = Future()

        def start() -> None:
            task = ProtectedTask(_supervise(job, lease))
            self.tasks.add(task)
            task.add_done_callback(self.tasks.discard)
            task.add_done_callback(ended.set_result)

        loop.call_soon_threadsafe(start)
        error: Optional[BaseException] = ended.result().result()
        return error


async def _supervise(job: Awaitable[Any], lease: Lease) -> Optional[BaseException]:
    """Returns the error of the job. A cancellation is one, because it may have ended only the wait for a server."""
    error: Optional[BaseException] = None

    async def call() -> None:
        nonlocal error
        try:
            await job
        except (asyncio.CancelledError, SystemExit) as failure:  # the latter would stop the loop
            error = failure

    task = start_task(call, lease)
    try:
        await until_stop(task, lease)
    finally:
        await cancel(task, lease)
    return error if error is not None or task.cancelled() else task.exception()

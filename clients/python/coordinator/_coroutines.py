"""Runs the coroutine of the work or of a job, and cancels it when it must stop."""
import asyncio
from typing import Any, Awaitable, Callable

from ._changes import CHECK
from ._child_processes import watch_processes_of_loop
from ._executor_calls import watch_executor_calls
from ._lease import Lease

POLL = 0.1  # seconds between two looks at the lease
CLEAN_UP = 10.0  # seconds for a cancelled coroutine while it has the lease


class ProtectedTask(asyncio.Task):  # type: ignore[type-arg]
    """Task that the end of asyncio.run doesn't cancel.

    That cancels all tasks while the loop stands still. It would abort a job, and cut the cleanup of the work off.
    """

    def cancel(self, *args: Any, **options: Any) -> bool:
        return self.get_loop().is_running() and super().cancel(*args, **options)


def start_task(call: Callable[[], Awaitable[Any]], lease: Lease) -> ProtectedTask:
    """The lease is also held for the processes of the task, and for the functions that it passes to an executor."""
    async def run() -> None:
        lease._activity.enter()
        await call()

    watch_executor_calls(asyncio.get_running_loop())
    watch_processes_of_loop(asyncio.get_running_loop())
    return ProtectedTask(run())


async def until_stop(task: ProtectedTask, lease: Lease) -> None:
    while not task.done() and not lease.must_stop():
        await asyncio.wait({task}, timeout=POLL)


async def cancel(task: ProtectedTask, lease: Lease) -> None:
    """Returns only when the task has ended, also if this one is cancelled meanwhile."""
    clock = lease._member._clock
    lease._activity.children.note_descendants()  # the task may now end their parents
    task.cancel()
    started, cancelled = clock(), None
    while not task.done():
        try:
            await asyncio.wait({task}, timeout=POLL)
            if clock() >= min(started + CLEAN_UP, max(started + CHECK, lease._grant.end)):
                task.cancel()  # again, because asyncio.wait_for swallows some cancellations before Python 3.12
        except asyncio.CancelledError as again:
            cancelled = again
    if cancelled:
        raise cancelled

"""The functions that a coroutine has passed to an executor, as asyncio.to_thread does, or to a thread of AnyIO.

A cancellation ends only the wait for such a function. Neither library has a hook for them, so this wraps their calls.
"""
import asyncio
import concurrent.futures
import contextlib
import functools
import importlib
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, Awaitable, Callable, Optional, Tuple

from ._activity import ACTIVITIES, current_activities

Watcher = Callable[["Future[Any]"], None]  # receives a future that is done when the function has ended, or will never begin


def watch_executor_calls(loop: Any) -> None:
    """Safe to repeat. Calls from outside of an activity stay as they are."""
    if not isinstance(loop.run_in_executor, _RunInExecutor):
        loop.run_in_executor = _RunInExecutor(loop.run_in_executor)
    _watch_anyio()


@functools.lru_cache(maxsize=None)  # once for the process
def _watch_anyio() -> None:
    """FastAPI's run_in_threadpool calls this function of AnyIO, whose threads belong to no executor."""
    with contextlib.suppress(ImportError):
        to_thread: Any = importlib.import_module("anyio.to_thread")
        to_thread.run_sync = _watched_run_sync(to_thread.run_sync)


def _watched_run_sync(original: Callable[..., Awaitable[Any]]) -> Callable[..., Awaitable[Any]]:
    @functools.wraps(original)
    async def run_sync(func: Callable[..., Any], *args: Any, **options: Any) -> Any:
        if not current_activities():
            return await original(func, *args, **options)
        run, end = _reported(func, args)
        try:
            return await original(run, **options)
        finally:
            end.cancel()  # if it has never begun

    return run_sync


class _RunInExecutor:
    def __init__(self, original: Callable[..., "asyncio.Future[Any]"]) -> None:
        self._original = original

    def __call__(self, executor: Optional[Any], func: Callable[..., Any], *args: Any) -> "asyncio.Future[Any]":
        if not current_activities():
            return self._original(executor, func, *args)
        if not _has_threads(executor):
            return self._original(_WatchedExecutor(executor, _report), func, *args)
        # The loop hides its default executor, so the function itself reports its end.
        run, end = _reported(func, args)

        def follow(call: Any) -> None:
            call.add_done_callback(lambda _: end.cancel())  # if it has never begun

        try:
            result = self._original(None if executor is None else _WatchedExecutor(executor, follow), run)
        except BaseException:
            end.cancel()
            raise
        follow(result)
        return result


def _reported(func: Callable[..., Any], args: Tuple[Any, ...]) -> Tuple[Callable[[], Any], "Future[None]"]:
    """Returns what the thread must run, and its end, for which the lease is held. Cancel that if it never begins."""
    end: "Future[None]" = Future()
    activities = current_activities()

    def run() -> Any:
        if not end.set_running_or_notify_cancel():
            return None
        outside = ACTIVITIES.set(activities)
        try:
            return func(*args)
        finally:
            ACTIVITIES.reset(outside)
            end.set_result(None)

    _report(end)
    return run, end


def _has_threads(executor: Optional[Any]) -> bool:
    """A pool of interpreters is a ThreadPoolExecutor too, but it pickles its functions."""
    interpreters = getattr(concurrent.futures, "InterpreterPoolExecutor", ())
    return executor is None or (isinstance(executor, ThreadPoolExecutor) and not isinstance(executor, interpreters))


class _WatchedExecutor:
    """Leaves the function as it is, because a pool of processes must pickle it."""

    def __init__(self, executor: Any, watcher: Watcher) -> None:
        self._executor, self._watcher = executor, watcher

    def submit(self, function: Callable[..., Any], *args: Any) -> "Future[Any]":
        end: "Future[Any]" = self._executor.submit(function, *args)
        self._watcher(end)
        return end


def _report(end: "Future[Any]") -> None:
    for activity in current_activities():
        activity.hold_for(end)

"""The functions that a coroutine has passed to an executor, as asyncio.to_thread does.

A cancellation ends only the wait for such a function. asyncio has no hook for them, so this wraps the loop's method.
"""
import asyncio
from concurrent.futures import Future
from contextvars import ContextVar
from typing import Any, Callable, Optional, Tuple

Watcher = Callable[["Future[Any]"], None]  # receives a future that is done when the function has ended, or will never begin

# Those of the work and the jobs that the current task is part of.
WATCHERS: "ContextVar[Tuple[Watcher, ...]]" = ContextVar("coordinator_watchers", default=())


def watch_executor_calls(loop: Any) -> None:
    """Safe to repeat. Calls from tasks without watchers stay as they are."""
    if not isinstance(loop.run_in_executor, _RunInExecutor):
        loop.run_in_executor = _RunInExecutor(loop.run_in_executor)


class _RunInExecutor:
    def __init__(self, original: Callable[..., "asyncio.Future[Any]"]) -> None:
        self._original = original

    def __call__(self, executor: Optional[Any], func: Callable[..., Any], *args: Any) -> "asyncio.Future[Any]":
        if not WATCHERS.get():
            return self._original(executor, func, *args)
        if executor is not None:
            return self._original(_WatchedExecutor(executor), func, *args)
        # The loop hides its default executor. That has threads, so the function itself can report its end.
        end: "Future[None]" = Future()

        def run() -> Any:
            if not end.set_running_or_notify_cancel():
                return None
            try:
                return func(*args)
            finally:
                end.set_result(None)

        result = self._original(None, run)
        result.add_done_callback(lambda _: end.cancel())
        _report(end)
        return result


class _WatchedExecutor:
    """Leaves the function as it is, because a pool of processes must pickle it."""

    def __init__(self, executor: Any) -> None:
        self._executor = executor

    def submit(self, function: Callable[..., Any], *args: Any) -> "Future[Any]":
        end: "Future[Any]" = self._executor.submit(function, *args)
        _report(end)
        return end


def _report(end: "Future[Any]") -> None:
    for watcher in WATCHERS.get():
        watcher(end)

"""The functions that a coroutine has passed to an executor, as asyncio.to_thread does, or to a thread of AnyIO.

A cancellation ends only the wait for such a function. Neither library has a hook for them, so this wraps their calls.
"""
import asyncio
import concurrent.futures
import contextlib
import functools
import importlib
import threading
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import ContextVar
from typing import Any, Awaitable, Callable, Optional, Tuple

Watcher = Callable[["Future[Any]"], None]  # receives a future that is done when the function has ended, or will never begin

# Those of the work and the jobs that the current task is part of.
WATCHERS: "ContextVar[Tuple[Watcher, ...]]" = ContextVar("coordinator_watchers", default=())

_THREAD = threading.local()  # no ContextVar, because asyncio.to_thread runs its function in another context


def running_call() -> "Optional[Future[None]]":
    """Returns what the watchers have received for the function that this thread runs."""
    return getattr(_THREAD, "end", None)


def watch_executor_calls(loop: Any) -> None:
    """Safe to repeat. Calls from tasks without watchers stay as they are."""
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
        if not WATCHERS.get():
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
        if not WATCHERS.get():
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
    """Returns what the thread must run, and its end, which the watchers have received. Cancel that if it never begins."""
    end: "Future[None]" = Future()

    def run() -> Any:
        if not end.set_running_or_notify_cancel():
            return None
        _THREAD.end = end
        try:
            return func(*args)
        finally:
            _THREAD.end = None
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
    for watcher in WATCHERS.get():
        watcher(end)

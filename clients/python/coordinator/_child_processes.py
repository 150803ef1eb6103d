"""Tells each activity of the processes that it starts. The standard library has no hook for that, so this wraps its calls.

Calls from outside of an activity stay as they are.
"""
import functools
import os
import subprocess
from multiprocessing.process import BaseProcess
from typing import Any, Awaitable, Callable

from ._activity import ACTIVITIES, current_activities

# A pool starts its workers at the first call, and keeps them for later ones.
_POOLS = ("concurrent.futures.process", "multiprocessing.pool")

if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=lambda: ACTIVITIES.set(()))  # a fork has no part in the membership


@functools.lru_cache(maxsize=None)  # once for the process
def watch_child_processes() -> None:
    """For subprocess and multiprocessing."""
    popen: Any = subprocess.Popen
    process: Any = BaseProcess
    open_child, start_process = popen.__init__, process.start

    @functools.wraps(open_child)
    def open_watched(self: "subprocess.Popen[Any]", *args: Any, **options: Any) -> None:
        open_child(self, *args, **options)
        _report(self.pid, lambda: self.poll() is None)

    @functools.wraps(start_process)
    def start_watched(self: Any) -> None:
        is_pooled = getattr(getattr(self, "_target", None), "__module__", None) in _POOLS
        start_process(self)
        if not is_pooled:
            _report(self.pid, lambda: not self._closed and self.exitcode is None)

    popen.__init__, process.start = open_watched, start_watched


def watch_processes_of_loop(loop: Any) -> None:
    """For event loops, because some don't use subprocess. Safe to repeat."""
    if not isinstance(loop.subprocess_exec, _Spawn):
        loop.subprocess_exec, loop.subprocess_shell = _Spawn(loop.subprocess_exec), _Spawn(loop.subprocess_shell)


class _Spawn:
    def __init__(self, original: Callable[..., Awaitable[Any]]) -> None:
        self._original = original

    async def __call__(self, *args: Any, **options: Any) -> Any:
        transport, protocol = await self._original(*args, **options)
        _report(transport.get_pid(), lambda: transport.get_returncode() is None)
        return transport, protocol


def _report(pid: int, is_running: Callable[[], bool]) -> None:
    for activity in current_activities():
        activity.children.add(pid, is_running)

"""The processes that a coroutine has started with asyncio. A cancellation ends only the wait for them."""
import asyncio
from concurrent.futures import Future
from contextvars import ContextVar
from typing import Any, Awaitable, Callable, List, Optional, Tuple

Children = List[asyncio.SubprocessTransport]

# Those of the work and the jobs that the current task is part of.
CHILDREN: "ContextVar[Tuple[Children, ...]]" = ContextVar("coordinator_children", default=())

_POLL = 0.1  # seconds


def watch_child_processes(loop: Any) -> None:
    """Safe to repeat."""
    if not isinstance(loop.subprocess_exec, _Spawn):
        loop.subprocess_exec, loop.subprocess_shell = _Spawn(loop.subprocess_exec), _Spawn(loop.subprocess_shell)


def end_of(children: Children) -> "Optional[Future[None]]":
    """Returns a future that is done when all have exited, or the loop is closed. None if they have exited already."""
    if not _running(children):
        return None
    end: "Future[None]" = Future()

    async def watch() -> None:
        while _running(children):
            await asyncio.sleep(_POLL)

    asyncio.ensure_future(watch()).add_done_callback(lambda _: end.set_result(None))
    return end


def _running(children: Children) -> Children:
    return [child for child in children if child.get_returncode() is None]


class _Spawn:
    def __init__(self, original: Callable[..., Awaitable[Any]]) -> None:
        self._original = original

    async def __call__(self, *args: Any, **options: Any) -> Any:
        transport, protocol = await self._original(*args, **options)
        for children in CHILDREN.get():
            children[:] = [*_running(children), transport]
        return transport, protocol

"""The decorator `Member.primary_only`, for the jobs of a scheduler."""
import asyncio
import enum
import functools
import inspect
import threading
from collections import deque
from concurrent.futures import Future
from contextlib import suppress
from contextvars import ContextVar
from itertools import takewhile
from typing import TYPE_CHECKING, Any, Callable, Deque, Optional, Tuple

from ._grant import Grant
from ._job_name import name_wrapper

if TYPE_CHECKING:
    from ._member import Member

MAX_PATH = 100  # wrappers, and calls of one wrapper; a program may create a new wrapper for each call

# The calls of all members that the current thread or task is part of, the innermost first.
ENCLOSING: "ContextVar[Tuple[Call, ...]]" = ContextVar("coordinator_calls", default=())


class NoResult(enum.Enum):
    """What a function with `primary_only` returns instead of its own result. Both values are false."""

    SKIPPED = "this instance is not primary, so the function did not run"
    STOPPED = "the coroutine was cancelled, because this instance had to stop"

    def __bool__(self) -> bool:
        return False


SKIPPED, STOPPED = NoResult.SKIPPED, NoResult.STOPPED


class Call:
    """One call of a function with `primary_only`."""

    def __init__(self, wrapper: "Wrapper") -> None:
        self.wrapper = wrapper
        # The calls that have led to this one, and then itself. Those of one wrapper are together.
        self.path: Tuple[Tuple[Call, ...], ...] = ((self,),)
        self.thread = threading.current_thread()
        self.enclosing = tuple(call for call in ENCLOSING.get() if not call.ended)
        self.outer: Optional[Call] = None  # of the same member
        self.outermost: Optional[Call] = None  # of the same member; None if this call is the outermost
        self.grant: Optional[Grant] = None  # None if it is skipped
        self.ended: bool = False  # see Member._settle
        self.end: "Optional[Future[Any]]" = None  # if it stands for an executor call, or for child processes

    def follow(self, outer: "Call") -> None:
        """Continues the path of the caller. A wrapper that comes again cuts it there."""
        callers = takewhile(lambda calls: calls[0].wrapper is not self.wrapper, outer.path)
        self.path = (*callers, (*self._recursion(outer), self)[-MAX_PATH:])[-MAX_PATH:]

    def starts_next_round(self, outer: "Call") -> bool:
        """In a recursion, all callers still wait. A job that starts its next round doesn't."""
        return any(call.ended for call in self._recursion(outer))

    def _recursion(self, outer: "Call") -> Tuple["Call", ...]:
        return next((calls for calls in outer.path if calls[0].wrapper is self.wrapper), ())


class Wrapper:
    """What the calls of one function with `primary_only` share."""

    def __init__(self, function: Callable[..., Any]) -> None:
        function = function.func if isinstance(function, functools.partial) else function
        self.name: str = getattr(function, "__qualname__", type(function).__qualname__)
        self.queue: Deque[Call] = deque()  # of the calls that wait at the start, and of the one that they wait for


def primary_only(member: "Member", function: Callable[..., Any]) -> Callable[..., Any]:
    # The body of a generator would run after the call has returned, without the lease.
    if not callable(function) or inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"primary_only needs a function or a coroutine function, was {function!r}")
    shared = Wrapper(function)

    def call(*args: Any, **options: Any) -> Any:
        this = Call(shared)
        try:
            if member._enqueue(this, blocking=True):
                member._await_turn(this)
            lease = member._begin_call(this)
            result = SKIPPED if lease is None else function(lease, *args, **options)
            if inspect.iscoroutine(result):
                result.close()
                raise TypeError(f"{function!r} returns a coroutine; for primary_only, declare it with `async def`")
            return result
        finally:
            this.ended = True
            member._end_call(this)

    async def call_async(*args: Any, **options: Any) -> Any:
        if not member._process:
            await asyncio.sleep(0)  # a task for run() may just have been created
        this = Call(shared)
        try:
            if member._enqueue(this, blocking=False):
                await member._await_turn_async(this)
            lease = member._begin_call(this)
            if lease is None:
                return SKIPPED
            task = await member._supervise(function(lease, *args, **options), lease, this.outer)
            if not (task.cancelled() and lease.must_stop()):
                return task.result()
            member._log.warning(  # schedulers drop the result
                "%s: a job of epoch %d was cut off (%s), and no instance repeats that run: %s",
                member._name, lease.epoch, lease.stop_reason, shared.name
            )
            return STOPPED
        finally:
            this.ended = True
            member._end_call(this)

    wrapper: Any = functools.wraps(function)(call_async if inspect.iscoroutinefunction(function) else call)
    with suppress(ValueError):  # some built-in functions have no signature
        wrapper.__signature__ = _without_lease(function)  # schedulers check their arguments against it
    name_wrapper(wrapper, function, member._pool)
    return wrapper  # type: ignore[no-any-return]


def _without_lease(function: Callable[..., Any]) -> inspect.Signature:
    signature = inspect.signature(function)
    parameters = list(signature.parameters.values())
    first = parameters[0] if parameters else None
    if first is None or first.kind in (first.KEYWORD_ONLY, first.VAR_KEYWORD):
        raise TypeError(f"primary_only passes the lease as the first argument, but {function!r} has no parameter for it")
    if first.name in ("self", "cls"):
        raise TypeError("primary_only passes the lease as the first argument; wrap a bound method: primary_only(self.job)")
    return signature if first.kind == first.VAR_POSITIONAL else signature.replace(parameters=parameters[1:])

"""The decorator `Member.primary_only`, for the jobs of a scheduler."""
import asyncio
import enum
import functools
import inspect
import threading
from contextlib import suppress
from contextvars import ContextVar
from itertools import takewhile
from typing import TYPE_CHECKING, Any, Callable, Optional, Tuple

from ._grant import Grant
from ._job_name import name_wrapper

if TYPE_CHECKING:
    from ._member import Member

MAX_PATH = 100  # wrappers; a program may create a new one for each call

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
        self.path: Tuple[Wrapper, ...] = (wrapper,)  # the wrappers that have led to this call, and then its own
        self.thread = threading.current_thread()
        self.enclosing = tuple(call for call in ENCLOSING.get() if not call.ended)
        self.outer: Optional[Call] = None  # of the same member
        self.outermost: Optional[Call] = None  # of the same member; None if this call is the outermost
        self.grant: Optional[Grant] = None  # None if it is skipped
        self.ended: bool = False  # see Member._settle

    def follow(self, outer: "Call") -> None:
        """Continues the path of the caller. A wrapper that comes again cuts it there."""
        callers = takewhile(lambda wrapper: wrapper is not self.wrapper, outer.path)
        self.path = (*callers, self.wrapper)[-MAX_PATH:]


class Wrapper:
    """What the calls of one function with `primary_only` share."""

    def __init__(self) -> None:
        self.late: Optional[Call] = None  # that has had to wait for the role

    def excludes(self, call: Call) -> bool:
        """A late call runs alone. The delay must not make it overlap with the next one."""
        return self.late is not None and self.late is not call and not self.late.ended


def primary_only(member: "Member", function: Callable[..., Any]) -> Callable[..., Any]:
    # The body of a generator would run after the call has returned, without the lease.
    if not callable(function) or inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"primary_only needs a function or a coroutine function, was {function!r}")
    shared = Wrapper()

    def call(*args: Any, **options: Any) -> Any:
        this = Call(shared)
        try:
            if member._delays(this, shared, blocking=True):
                member.wait_for_role()
            lease = member._begin_call(this, shared)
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
            if member._delays(this, shared, blocking=False):
                await member.wait_for_role_async()
            lease = member._begin_call(this, shared)
            if lease is None:
                return SKIPPED
            task = await member._supervise(function(lease, *args, **options), lease, this.outer)
            return STOPPED if task.cancelled() and lease.must_stop() else task.result()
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

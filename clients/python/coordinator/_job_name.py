"""The name of a wrapped job. A job store saves `module:qualified.name`, and runs what it later finds under that name."""
import inspect
import sys
from typing import Any


def name_wrapper(wrapper: Any, function: Any, pool: str) -> None:
    """Renames the wrapper if the name that it has copied leads to the bare function, which would run on a standby too."""
    named = _look_up(function)
    if named is None or _bare(named) is not _bare(function):
        return  # as with a decorator, whose result is about to receive the name
    attribute = "primary_of_" + pool.replace(".", "%2E")
    earlier = getattr(named, attribute, None)
    is_taken = earlier is not None and not earlier.leads_to(function)  # the same function with another decorator
    if inspect.isfunction(named) and not _is_bound(function) and not is_taken:
        vars(named)[attribute] = vars(wrapper)[attribute] = _Link(named, wrapper)
        wrapper.__qualname__ += f".{attribute}.job"
    else:
        # No name identifies a bound method, for example. Stores refuse a local function.
        wrapper.__qualname__ = "primary_only.<locals>." + wrapper.__qualname__


class _Link:
    """Attribute of a function that leads to its wrapper."""

    def __init__(self, function: Any, wrapper: Any) -> None:
        self._function, self._wrapper = function, wrapper

    def leads_to(self, function: Any) -> bool:
        return self._wrapper.__wrapped__ is function

    @property
    def job(self) -> Any:
        named = _look_up(self._function)  # differs after `job = retry(member.primary_only(job))`
        return self._wrapper if named is self._function else named

    def __reduce__(self) -> Any:
        return object, ()  # cloudpickle copies a function with its attributes, and can't copy a member


def _look_up(function: Any) -> Any:
    found = sys.modules.get(getattr(function, "__module__", ""))
    for name in getattr(function, "__qualname__", "").split("."):
        found = getattr(found, name, None)
    return found


def _is_bound(function: Any) -> bool:
    return inspect.ismethod(inspect.unwrap(function, stop=inspect.ismethod))


def _bare(function: Any) -> Any:
    function = inspect.unwrap(function)
    return getattr(function, "__func__", function)

"""How the cluster and the log name an error of the work."""
import builtins
import sys
from typing import Callable

from ._limits import text_of


def type_of(error: BaseException) -> str:
    """For the cluster. A message can contain a password, and all readers of the pool would see it."""
    if isinstance(error, SystemExit) and isinstance(error.code, int):
        return "SystemExit: %d" % error.code
    return _with_first(error, type_of, type(error).__name__)


def describe(error: BaseException) -> str:
    """For the log."""
    return _with_first(error, describe, "%s: %s" % (type(error).__name__, text_of(error)))


def _with_first(error: BaseException, name: Callable[[BaseException], str], text: str) -> str:
    """The text of a group, such as that of asyncio.TaskGroup, only counts its errors. So this adds the first one."""
    if sys.version_info >= (3, 11) and isinstance(error, builtins.BaseExceptionGroup):
        return text + ": " + name(error.exceptions[0])
    return text

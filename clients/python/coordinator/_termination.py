"""Lets the members leave their pools before TERM or INT ends the process, if the application has no handler.

Python's own handler of INT counts as one: its KeyboardInterrupt ends the program in order.
"""
import _thread
import atexit
import math
import os
import signal
import threading
import time
from typing import TYPE_CHECKING, List, Optional

if TYPE_CHECKING:
    from ._member import Member

SIGNALS = (signal.SIGTERM, signal.SIGINT)
ECHO = 1.0  # seconds in which a signal counts once; under `timeout`, for example, it arrives twice

_members: List["Member"] = []
_received: Optional[int] = None
_received_at = 0.0


def add(member: "Member") -> None:
    _members.append(member)
    if _is_main_thread():
        for number in SIGNALS:
            if signal.getsignal(number) == signal.SIG_DFL:
                signal.signal(number, _handle)


def remove(member: "Member") -> None:
    """After the last member, the process ends if it has received a signal. Safe to repeat.

    Only the main thread can take the handler back. One that stays behind acts like the default.
    """
    try:
        _members.remove(member)
    except ValueError:
        pass
    if not _members and _is_main_thread():
        _restore_defaults()
        _end_if_signalled()


def exit_if_signalled() -> None:
    """Keeps the main thread from continuing as if its member had been closed on purpose."""
    if _received and _is_main_thread():
        raise SystemExit(128 + _received)


def _handle(number: int, _: object) -> None:
    """Takes no lock and doesn't wait, because the main thread may be anywhere, also in the work."""
    global _received, _received_at
    if signal.getsignal(number) is not _handle:
        return  # a later handler of the application calls its predecessor, and decides itself
    if not _members or (_received and time.monotonic() >= _received_at + ECHO):
        _end_process(number)
    elif not _received:
        _received, _received_at = number, time.monotonic()
        _thread.start_new_thread(_leave_all, (number,))


def _leave_all(number: int) -> None:
    while members := list(_members):
        for member in members:
            member._begin_to_leave()
        for member in members:
            member._leave(math.inf)
    if hasattr(signal, "pthread_kill"):
        signal.pthread_kill(threading.main_thread().ident or 0, number)  # also ends a call that blocks it
    else:
        signal.raise_signal(number)


def _end_if_signalled() -> None:
    if _received:
        _end_process(_received)


def _end_process(number: int) -> None:
    signal.signal(number, signal.SIG_DFL)
    signal.raise_signal(number)
    os._exit(128 + number)  # the first process of a container survives its signal


def _restore_defaults() -> None:
    for number in SIGNALS:
        if signal.getsignal(number) is _handle:
            signal.signal(number, signal.SIG_DFL)


def _forget_parent() -> None:
    global _received
    _members.clear()
    _received = None
    _restore_defaults()


def _is_main_thread() -> bool:
    return threading.get_ident() == threading.main_thread().ident


atexit.register(_end_if_signalled)  # runs after the exit handlers of the members
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_forget_parent)

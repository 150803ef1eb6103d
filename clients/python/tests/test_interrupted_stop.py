"""A signal handler raises an exception at each step of a stop."""
import atexit
import inspect
import itertools
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from types import FrameType
from typing import Callable
from unittest import mock

from coordinator import Member
from tests.test_abilities import LoggedTest, until

PACKAGE = os.path.dirname(inspect.getfile(Member))


class Signal:
    """Raises SystemExit at a place where Python runs handlers: when a function begins, and after a built-in one."""

    def __init__(self, step: int) -> None:
        self.steps_left = step
        self.place = ""

    def arm(self) -> None:
        sys.setprofile(self._count)

    def _count(self, frame: FrameType, event: str, function: object) -> None:
        code = frame.f_code
        begins = event == "call" and not code.co_flags & inspect.CO_GENERATOR
        # Python 3.15 reports the __enter__ of a lock, but runs no handler before the `with` block has begun.
        returns = event == "c_return" and getattr(function, "__name__", "") != "__enter__"
        if (begins or returns) and code.co_filename.startswith(PACKAGE):
            self.steps_left -= 1
            if self.steps_left < 0:
                self.place = f"{event} {code.co_name}"
                raise SystemExit


class InterruptedStopTest(LoggedTest):
    def at_each_step(self, program: Callable[[Member, Signal], None]) -> None:
        for step in range(2000):
            member, signal = Member("billing", "a", standalone=True), Signal(step)
            # Python reports and drops an exception in a generator that it closes.
            with mock.patch("sys.unraisablehook"), mock.patch.object(atexit, "register") as register:
                try:
                    with suppress(SystemExit, OSError):
                        program(member, signal)
                finally:
                    sys.setprofile(None)
            if signal.place in ("call __exit__", "call _leave"):  # no function can guard its own beginning
                at_exit, patience = register.call_args[0]
                at_exit(patience)
            self.assertEqual(member.status.role, "CLOSED", f"step {step}: {signal.place}")
            if not signal.place:
                self.assertGreater(step, 20)
                return
        self.fail("the stop has no end")

    def test_loop_leaves_the_pool(self) -> None:
        def program(member: Member, signal: Signal) -> None:
            with member:
                for _ in member:
                    signal.arm()
                    sys.exit()

        self.at_each_step(program)

    def test_failed_loop_leaves_the_pool(self) -> None:
        def program(member: Member, signal: Signal) -> None:
            with member:
                for _ in member:
                    signal.arm()
                    raise OSError("disk full")

        self.at_each_step(program)

    def test_lease_lasts_after_break_until_the_next_loop_begins(self) -> None:
        with Member("billing", "a", standalone=True) as member:
            first = next(iter(member))
            self.assertFalse(first.wait(0.5))
            self.assertEqual((next(iter(member)).epoch, first.stop_reason), (first.epoch + 1, "RELEASED"))

    def test_other_thread_that_has_left_its_loop_is_warned_and_keeps_a_new_lease(self) -> None:
        member, seconds = Member("billing", "a", standalone=True), itertools.count()
        clock = member._clock = mock.Mock(return_value=0)

        def is_primary_a_second_later() -> bool:
            clock.return_value = next(seconds)
            member._tick()
            return member.status.role == "PRIMARY"

        with member, ThreadPoolExecutor(1) as thread:
            first = thread.submit(lambda: next(iter(member)).epoch).result()
            until(is_primary_a_second_later)
            self.assertTrue(all(is_primary_a_second_later() for _ in range(60)))
            self.await_log("WARNING:coordinator:billing/a: a thread has left its loop")
            self.assertEqual(next(iter(member)).epoch, first + 1)
        self.assertEqual(sum("has left its loop" in line for line in self.lines), 1)

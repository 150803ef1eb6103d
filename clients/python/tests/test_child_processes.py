"""The lease is held for the processes that the work or a job has started, and for no others."""
import asyncio
import multiprocessing
import os
import signal
import subprocess
import sys
import unittest
from contextlib import suppress
from typing import List
from unittest import mock

from coordinator import Lease, Member
from tests.test_abilities import PATIENCE, LoggedTest, eventually, until

SCRIPT = f"sleep {PATIENCE} & echo $!; wait"  # prints the id of its child


def kill(pid: int) -> None:
    with suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)


@unittest.skipUnless(sys.platform == "linux", "needs /proc")
class ChildProcessesTest(LoggedTest):
    def setUp(self) -> None:
        super().setUp()
        self.member = Member("billing", "a", standalone=True)
        self.addCleanup(self.member.close)
        self.pids: List[int] = []
        leftover = mock.patch("coordinator._activity.LEFTOVER", 0)
        leftover.start()
        self.addCleanup(leftover.stop)

    def start_cat(self) -> "subprocess.Popen[bytes]":
        cat = subprocess.Popen(["cat"], stdin=subprocess.PIPE)
        self.addCleanup(cat.communicate)
        self.pids.append(cat.pid)
        return cat

    def hand_over(self) -> None:
        self.member.unelectable("disk full")
        until(lambda: self.member.status.role == "UNELECTABLE")

    def assert_holds_until_it_is_killed(self) -> None:
        until(lambda: self.pids)
        try:
            self.member.unelectable("disk full")
            until(lambda: any("the lease is held for" in line and f"process {self.pids[0]} " in line for line in self.lines))
            self.assertEqual(self.member.status.role, "DRAINING")
        finally:
            kill(self.pids[0])
        self.hand_over()

    def test_process_that_a_job_has_left_holds_the_lease(self) -> None:
        self.member.schedule("job", 3600, lambda *_: self.start_cat())
        self.member.start()
        self.assert_holds_until_it_is_killed()

    def test_process_of_multiprocessing_holds_the_lease(self) -> None:
        def work(lease: Lease) -> None:
            process = multiprocessing.get_context("spawn").Process(target=signal.pause, daemon=True)
            process.start()
            self.pids.append(process.pid or 0)
            lease.wait(PATIENCE)

        self.member.start(work)
        self.assert_holds_until_it_is_killed()

    def test_descendant_holds_the_lease_after_the_work_has_ended_its_script(self) -> None:
        def work(lease: Lease) -> None:
            with subprocess.Popen(SCRIPT, shell=True, stdout=subprocess.PIPE) as script:
                assert script.stdout
                self.pids.append(int(script.stdout.readline()))
                lease.wait(PATIENCE)
                script.terminate()

        self.member.start(work)
        self.assert_holds_until_it_is_killed()

    def test_descendant_holds_the_lease_after_a_coroutine_has_ended_its_script(self) -> None:
        async def work(_: int) -> None:
            script = await asyncio.create_subprocess_shell(SCRIPT, stdout=subprocess.PIPE)
            assert script.stdout
            self.pids.append(int(await script.stdout.readline()))
            try:
                await script.wait()
            finally:
                script.terminate()

        async def main() -> None:
            running = asyncio.ensure_future(self.member.run(work))
            await asyncio.get_running_loop().run_in_executor(None, self.assert_holds_until_it_is_killed)
            running.cancel()
            await eventually(running.done)

        asyncio.run(main())

    def test_processes_from_before_the_term_and_from_outside_of_the_work_hold_nothing(self) -> None:
        before = self.start_cat()
        self.member.schedule("job", 3600, lambda *_: subprocess.run(["true"], check=True))
        self.member.start().wait_for_role()
        outside = self.start_cat()
        self.hand_over()
        self.assertEqual((before.poll(), outside.poll()), (None, None))

    def test_process_that_follows_the_loop_holds_nothing(self) -> None:
        with self.member:
            next(iter(self.member))
        self.start_cat()
        self.assertEqual(self.member._activities.all, [])

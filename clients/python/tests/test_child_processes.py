"""The lease is held for the processes that the work or a job has started, and for no others."""
import asyncio
import multiprocessing
import os
import signal
import subprocess
import sys
import time
import unittest
from contextlib import suppress
from typing import Any, List, Tuple
from unittest import mock

from coordinator import Lease, Member
from tests.test_abilities import PATIENCE, LoggedTest, eventually, until
from tests.test_jobs import DrainingNode

SCRIPT = f"sleep {PATIENCE} & echo $!; wait"  # prints the id of its child


def kill(pid: int) -> None:
    with suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)


class RecordingNode(DrainingNode):
    def __init__(self) -> None:
        super().__init__("a")
        self.has_left = False
        self.work: Any = None  # of the latest check-in

    def send(self, request: Any) -> Tuple[int, str, str]:
        self.has_left, self.work = request.leaves, request.body.get("work")
        return super().send(request)


@unittest.skipUnless(sys.platform == "linux", "needs /proc")
class ChildProcessesTest(LoggedTest):
    def setUp(self) -> None:
        super().setUp()
        self.member = Member("billing", "a", standalone=True)
        self.node = self.member._transport = RecordingNode()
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

    def start_work_that_leaves_a_process(self) -> None:
        self.member.start(lambda lease: (self.start_cat(), lease.wait(PATIENCE)))
        until(lambda: self.pids)

    def check_in_until(self, **work: Any) -> None:
        def is_reported() -> bool:
            self.member.update(address=str(time.monotonic()))  # causes a check-in
            return bool(self.node.work == work)

        until(is_reported)

    @mock.patch("coordinator._activity.PROCESS_PATIENCE", 0)
    def test_shutdown_continues_without_a_release_if_a_process_never_ends(self) -> None:
        self.start_work_that_leaves_a_process()
        self.member.close()
        self.assertFalse(self.node.has_left)
        self.assertIn(f"stops waiting for process {self.pids[0]} ", str(self.lines))

    def test_shutdown_releases_the_lease_if_the_process_ends_in_time(self) -> None:
        self.start_work_that_leaves_a_process()
        self.member._begin_to_leave()
        until(lambda: "the lease is held for" in str(self.lines))
        kill(self.pids[0])
        self.member.close()
        self.assertTrue(self.node.has_left)

    @mock.patch("coordinator._activity.PROCESS_PATIENCE", 0)
    def test_process_does_not_prevent_the_term_after_a_lost_lease(self) -> None:
        self.start_work_that_leaves_a_process()
        with self.member._lock:
            self.member._machine._end(self.member._clock())
            self.member._wake()
        until(lambda: "stops waiting for process" in str(self.lines) and len(self.pids) == 2)

    @mock.patch("coordinator._activity.PROCESS_PATIENCE", 0)
    def test_cluster_learns_which_process_delays_a_move_and_then_the_work(self) -> None:
        self.start_work_that_leaves_a_process()
        name = f"process {self.pids[0]} (cat)"
        self.node.drains = True
        self.check_in_until(awaitedJob=name)
        self.node.drains = False
        self.check_in_until(failingParts=[{"member": "work", "reason": "waits for " + name}])
        self.assertEqual(len(self.pids), 1)
        kill(self.pids[0])
        until(lambda: len(self.pids) == 2)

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

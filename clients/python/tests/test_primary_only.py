"""Functions that run only on the primary, and how coroutines learn why they must stop."""
import asyncio
import inspect
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any, List

from coordinator import SKIPPED, Lease, Member
from tests.test_abilities import PATIENCE, LoggedTest, until


async def until_primary(member: Member) -> None:
    probe = member.primary_only(lambda _: True)
    await asyncio.get_running_loop().run_in_executor(None, until, probe)


class PrimaryOnlyTest(LoggedTest):
    def setUp(self) -> None:
        super().setUp()
        self.member = Member("billing", "a", standalone=True)
        self.addCleanup(self.member.close)
        self.epoch = self.member.primary_only(lambda lease: lease.epoch)

    def test_call_runs_only_on_the_primary(self) -> None:
        self.assertIs(self.epoch(), SKIPPED)
        self.await_log("until this process calls start() or run()")
        self.member.start()
        until(lambda: self.epoch() == 1)
        divide = self.member.primary_only(lambda lease, a, b: a / b)
        self.assertEqual((divide(6, b=2), str(inspect.signature(divide))), (3, "(a, b)"))
        self.assertRaises(ZeroDivisionError, divide, 1, 0)
        self.assertEqual(self.epoch(), 1)
        self.member.unelectable("disk full")
        self.assertIs(self.epoch(), SKIPPED)

    def test_shutdown_waits_for_a_call_and_keeps_its_checkpoint(self) -> None:
        began, may_end = threading.Event(), threading.Event()

        @self.member.primary_only
        def job(lease: Lease) -> Any:
            began.set()
            may_end.wait(PATIENCE)
            lease.write_checkpoints({"offset": "7"})
            return lease.stop_reason

        self.member.start()
        until(self.epoch)
        with ThreadPoolExecutor() as threads:
            call = threads.submit(job)
            began.wait(PATIENCE)
            closed = threads.submit(self.member.close)
            until(lambda: self.member.status.role == "DRAINING")
            self.assertEqual((self.member.status.role, closed.done(), self.epoch()), ("DRAINING", False, SKIPPED))
            may_end.set()
            self.assertEqual(call.result(PATIENCE), "CLOSED")
            self.await_log("the work of epoch 1 has stopped")
        self.assertEqual(self.member.status.role, "CLOSED")

    def test_call_can_close_its_member(self) -> None:
        self.member.start()
        until(self.epoch)
        self.member.primary_only(lambda _: self.member.close())()
        until(lambda: self.member.status.role == "CLOSED")

    def test_handover_lets_a_coroutine_finish_with_the_lease(self) -> None:
        @self.member.primary_only
        async def job(lease: Lease) -> str:
            self.member.unelectable("disk full")
            await asyncio.sleep(0.5)  # the client looks at the lease several times
            await self.member.write_checkpoints(lease.epoch, {"reason": lease.stop_reason})
            return "finished"

        async def main() -> None:
            run = asyncio.ensure_future(self.member.run())
            await until_primary(self.member)
            self.assertEqual([await job(), await job()], ["finished", SKIPPED])
            self.assertEqual(self.member.checkpoints(1).values, {"reason": "UNELECTABLE"})
            run.cancel()

        asyncio.run(main())

    def test_timeout_of_the_caller_keeps_the_lease(self) -> None:
        @self.member.primary_only
        async def job(_: Lease) -> None:
            await asyncio.sleep(PATIENCE)

        self.member.start()
        until(self.epoch)
        with self.assertRaises(asyncio.TimeoutError):
            asyncio.run(asyncio.wait_for(job(), 0.01))
        self.assertEqual(self.epoch(), 1)

    def test_mistakes_fail_at_once(self) -> None:
        functions: List[Any] = [None, lambda: 1, lambda self, lease: 1, lambda lease: (yield)]
        for function in functions:
            self.assertRaisesRegex(TypeError, "primary_only", self.member.primary_only, function)
        self.assertRaisesRegex(ValueError, "without work", Member("p", "a", standalone=True, progress_deadline=1).start)
        self.member.start()
        until(self.epoch)
        self.assertRaisesRegex(TypeError, "async def", self.member.primary_only(lambda _: asyncio.sleep(0)))

    def test_coroutine_reads_its_stop_reason_and_a_stray_cancellation_is_a_failure(self) -> None:
        reasons = []

        async def work(epoch: int) -> None:
            if epoch == 1:
                raise asyncio.CancelledError
            try:
                self.member.close()
                await asyncio.sleep(PATIENCE)
            finally:
                reasons.append(self.member.lease(epoch).stop_reason)

        asyncio.run(self.member.run(work))
        self.assertEqual(reasons, ["CLOSED"])
        self.await_log("the work of epoch 1 has failed")
        self.assertRaises(ValueError, self.member.lease, 1)

    def test_reason_without_a_text_is_accepted(self) -> None:
        reason: Any = type("Broken", (Exception,), {"__str__": lambda _: 1 / 0})()
        self.member.unelectable(reason)
        self.assertEqual(self.member.status.unelectable_reason, "unprintable Broken")

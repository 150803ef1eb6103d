"""The lease is held for the functions that a coroutine has passed to an executor, and for no others."""
import asyncio
import threading
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from typing import Any, List, Optional
from unittest import mock

from coordinator import Lease, Member
from tests.test_abilities import PATIENCE, LoggedTest, until


class BlockingCallTest(LoggedTest):
    """A member that has yet to start, and a function that blocks its thread."""

    def setUp(self) -> None:
        super().setUp()
        self.member = Member("billing", "a", standalone=True)
        self.addCleanup(self.member.close)
        self.began, self.may_end = threading.Event(), threading.Event()
        self.addCleanup(self.may_end.set)

    def become_primary(self) -> None:
        self.member.start()
        until(self.member.primary_only(lambda _: True))

    def block(self) -> None:
        self.began.set()
        self.may_end.wait(PATIENCE)

    def hand_over(self) -> None:
        self.member.unelectable("disk full")
        until(lambda: self.member.status.role == "UNELECTABLE")


class ExecutorCallsTest(BlockingCallTest):
    def setUp(self) -> None:
        super().setUp()
        self.become_primary()

    def test_function_keeps_the_lease_after_its_job_was_cancelled(self) -> None:
        @self.member.primary_only
        async def job(_: Lease) -> None:
            await asyncio.get_running_loop().run_in_executor(None, self.block)

        async def main() -> None:
            call = asyncio.ensure_future(job())
            await asyncio.get_running_loop().run_in_executor(None, self.began.wait, PATIENCE)
            call.cancel()
            await asyncio.wait({call})
            self.member.unelectable("disk full")
            await asyncio.sleep(0.5)
            self.assertEqual(self.member.status.role, "DRAINING")
            self.may_end.set()

        asyncio.run(main())
        self.hand_over()

    def test_other_functions_and_one_that_never_began_hold_nothing(self) -> None:
        ran: List[bool] = []

        @self.member.primary_only
        async def job(_: Lease, executor: Optional[ThreadPoolExecutor]) -> None:
            asyncio.get_running_loop().run_in_executor(executor, ran.append, True).cancel()

        async def main() -> None:
            loop, executor = asyncio.get_running_loop(), ThreadPoolExecutor(1)
            loop.set_default_executor(executor)
            other = loop.run_in_executor(None, self.block)
            await job(None)
            await job(executor)
            again = loop.run_in_executor(None, self.block)
            self.hand_over()
            self.may_end.set()
            await asyncio.gather(other, again)

        asyncio.run(main())
        self.assertEqual(ran, [])

    def test_function_that_closes_the_member_does_not_wait_for_itself(self) -> None:
        async def main(executor: Optional[ThreadPoolExecutor]) -> None:
            member = Member("billing", "b", standalone=True)
            self.addCleanup(member.close)

            async def work(_: int) -> None:
                await asyncio.get_running_loop().run_in_executor(executor, close_and_block, member)

            run = asyncio.ensure_future(member.run(work))
            await asyncio.get_running_loop().run_in_executor(None, self.began.wait, PATIENCE)
            closed, role = self.began.is_set(), member.status.role
            self.may_end.set()
            for call in member._calls:  # ends a deadlock, so that the test can fail
                call.ended |= not closed
            await run
            self.assertEqual((closed, role, member.status.role), (True, "DRAINING", "CLOSED"))

        def close_and_block(member: Member) -> None:
            member.close()
            self.block()

        for executor in (None, ThreadPoolExecutor(1)):
            with self.subTest(executor):
                self.began.clear()
                self.may_end.clear()
                asyncio.run(main(executor))

    def test_close_in_any_other_function_waits(self) -> None:
        other = self.start(Member("billing", "b", standalone=True))

        def close(member: Member) -> str:
            member.close()
            return member.status.role

        @self.member.primary_only
        async def job(_: Lease) -> str:
            return await asyncio.get_running_loop().run_in_executor(None, close, other)

        async def main() -> None:
            loop = asyncio.get_running_loop()
            loop.set_default_executor(ThreadPoolExecutor(1))
            self.assertEqual(await job(), "CLOSED")
            self.assertEqual(await loop.run_in_executor(None, close, self.member), "CLOSED")  # in the same thread

        asyncio.run(main())

    def test_function_that_its_executor_refuses_holds_nothing(self) -> None:
        @self.member.primary_only
        async def job(_: Lease) -> None:
            executor = ThreadPoolExecutor(1)
            executor.shutdown()
            await asyncio.get_running_loop().run_in_executor(executor, self.block)

        self.assertRaisesRegex(RuntimeError, "after shutdown", asyncio.run, job())
        self.hand_over()

    def test_function_that_its_executor_drops_after_the_end_of_the_loop_holds_nothing(self) -> None:
        executor = mock.Mock(ThreadPoolExecutor)
        executor.submit.return_value = Future()

        @self.member.primary_only
        async def job(_: Lease) -> None:
            asyncio.get_running_loop().run_in_executor(executor, self.block)

        asyncio.run(job())
        with mock.patch("concurrent.futures._base.LOGGER"):  # asyncio may find its loop closed
            executor.submit.return_value.cancel()
        self.hand_over()

    def test_pool_of_processes_receives_its_function(self) -> None:
        @self.member.primary_only
        async def job(_: Lease) -> Any:
            with ProcessPoolExecutor(1) as processes:
                return await asyncio.get_running_loop().run_in_executor(processes, abs, -7)

        self.assertEqual(asyncio.run(job()), 7)

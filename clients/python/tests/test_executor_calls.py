"""The lease is held for the functions that a coroutine has passed to an executor, and for no others."""
import asyncio
import threading
from concurrent.futures import Future, ProcessPoolExecutor, ThreadPoolExecutor
from typing import Any, Awaitable, Callable, List, Optional
from unittest import mock

from coordinator import Member
from tests.test_abilities import PATIENCE, LoggedTest, eventually, until


class BlockingCallTest(LoggedTest):
    """A member that has yet to start, and a function that blocks its thread."""

    def setUp(self) -> None:
        super().setUp()
        self.member = Member("billing", "a", standalone=True)
        self.addCleanup(self.member.close)
        self.began, self.may_end = threading.Event(), threading.Event()
        self.addCleanup(self.may_end.set)
        self.results: List[Any] = []

    async def run_job(self, job: Callable[[], Awaitable[Any]]) -> "asyncio.Future[None]":
        """Returns the task of the member when the job has ended once on this loop."""
        ended = asyncio.Event()

        @self.member.schedule("job", 3600)
        async def once(*_: object) -> None:
            try:
                self.results.append(await job())
            except Exception as error:
                self.results.append(error)
            finally:
                ended.set()

        running = asyncio.ensure_future(self.member.run())
        await asyncio.wait_for(ended.wait(), PATIENCE)
        return running

    def block(self) -> None:
        self.began.set()
        self.may_end.wait(PATIENCE)

    async def hand_over(self) -> None:
        self.member.unelectable("disk full")
        await eventually(lambda: self.member.status.role == "UNELECTABLE")


class ExecutorCallsTest(BlockingCallTest):
    def test_function_keeps_the_lease_after_its_job_has_returned(self) -> None:
        async def job() -> None:
            asyncio.get_running_loop().run_in_executor(None, self.block)

        async def main() -> None:
            await self.run_job(job)
            self.member.unelectable("disk full")
            await eventually(lambda: any("held for a function in an executor" in line for line in self.lines))
            role = self.member.status.role
            self.may_end.set()
            await self.hand_over()
            self.assertEqual(role, "DRAINING")

        asyncio.run(main())

    def test_other_functions_and_one_that_never_began_hold_nothing(self) -> None:
        ran: List[bool] = []
        executor = ThreadPoolExecutor(1)

        async def job() -> None:
            for each in (None, executor):
                asyncio.get_running_loop().run_in_executor(each, ran.append, True).cancel()

        async def main() -> None:
            loop = asyncio.get_running_loop()
            loop.set_default_executor(executor)
            other = loop.run_in_executor(None, self.block)
            await self.run_job(job)
            again = loop.run_in_executor(None, self.block)
            await self.hand_over()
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
            if not closed:
                member._activities.all[0]._calls.clear()  # ends a deadlock, so that the test can fail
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

        async def main() -> None:
            loop = asyncio.get_running_loop()
            loop.set_default_executor(ThreadPoolExecutor(1))
            await self.run_job(lambda: loop.run_in_executor(None, close, other))
            self.assertEqual(self.results, ["CLOSED"])
            self.assertEqual(await loop.run_in_executor(None, close, self.member), "CLOSED")  # in the same thread

        asyncio.run(main())

    def test_function_that_its_executor_refuses_holds_nothing(self) -> None:
        executor = ThreadPoolExecutor(1)
        executor.shutdown()

        async def main() -> None:
            await self.run_job(lambda: asyncio.get_running_loop().run_in_executor(executor, self.block))
            await self.hand_over()

        asyncio.run(main())
        self.assertIn("after shutdown", str(self.results[0]))

    def test_function_that_its_executor_drops_after_the_end_of_the_loop_holds_nothing(self) -> None:
        executor = mock.Mock(ThreadPoolExecutor)
        executor.submit.return_value = Future()
        loops: List[asyncio.AbstractEventLoop] = []

        @self.member.schedule("job", 3600)
        async def job(*_: object) -> None:
            loops.append(asyncio.get_running_loop())
            loops[0].run_in_executor(executor, self.block)

        self.member.start()
        until(lambda: loops and loops[0].is_closed())
        with mock.patch("concurrent.futures._base.LOGGER"):  # asyncio finds its loop closed
            executor.submit.return_value.cancel()
        asyncio.run(self.hand_over())

    def test_pool_of_processes_receives_its_function_and_its_idle_workers_hold_nothing(self) -> None:
        async def main() -> None:
            with ProcessPoolExecutor(1) as processes:
                await self.run_job(lambda: asyncio.get_running_loop().run_in_executor(processes, abs, -7))
                await self.hand_over()

        asyncio.run(main())
        self.assertEqual(self.results, [7])

"""The lease is held for what a coroutine runs in a thread of AnyIO. This needs FastAPI, so only RecipesIT runs it."""
import asyncio
from typing import List

import anyio
from fastapi.concurrency import run_in_threadpool

from tests.test_abilities import PATIENCE
from tests.test_executor_calls import BlockingCallTest


class FastApiThreadsTest(BlockingCallTest):
    def test_thread_keeps_the_lease_after_a_handover_has_cancelled_its_work(self) -> None:
        async def main() -> None:
            cancelled = asyncio.Event()

            async def work(_: int) -> None:
                try:
                    await run_in_threadpool(self.block)
                finally:
                    cancelled.set()

            run = asyncio.ensure_future(self.member.run(work))
            await asyncio.to_thread(self.began.wait, PATIENCE)
            self.member.unelectable("disk full")
            await asyncio.wait_for(cancelled.wait(), PATIENCE)
            await asyncio.sleep(0.5)
            role = self.member.status.role
            self.may_end.set()
            await self.hand_over()
            run.cancel()
            self.assertEqual(role, "DRAINING")

        asyncio.run(main())

    def test_thread_of_a_request_and_one_that_never_began_hold_nothing(self) -> None:
        ran: List[bool] = []

        async def job() -> None:
            with anyio.move_on_after(0.01):
                await run_in_threadpool(ran.append, True)

        async def main() -> None:
            anyio.to_thread.current_default_thread_limiter().total_tokens = 1
            request = asyncio.ensure_future(run_in_threadpool(self.block))
            await asyncio.to_thread(self.began.wait, PATIENCE)
            await self.run_job(job)
            await self.hand_over()
            self.may_end.set()
            await request

        asyncio.run(main())
        self.assertEqual(ran, [])

    def test_arguments_result_and_exception_pass_through(self) -> None:
        async def job() -> None:
            self.results.append(await run_in_threadpool(int, "101", base=2))
            await run_in_threadpool(int, "102", base=2)

        async def main() -> None:
            await self.run_job(job)
            await self.hand_over()

        asyncio.run(main())
        self.assertEqual((self.results[0], type(self.results[1])), (5, ValueError))

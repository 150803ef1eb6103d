"""The lease is held for the processes of a coroutine that the client has cancelled, and for no others."""
import asyncio
from asyncio.subprocess import PIPE, Process
from typing import Any, Callable, List

from coordinator import Lease, Member
from tests.test_abilities import PATIENCE, LoggedTest


async def until(condition: Callable[[], object]) -> None:
    for _ in range(PATIENCE * 100):
        if condition():
            return
        await asyncio.sleep(0.01)
    raise AssertionError("the condition isn't met")


class ChildProcessesTest(LoggedTest):
    def setUp(self) -> None:
        super().setUp()
        self.member = Member("billing", "a", standalone=True)
        self.children: List[Process] = []

    async def start_child(self) -> Process:
        self.children.append(await asyncio.create_subprocess_exec("cat", stdin=PIPE))
        return self.children[-1]

    async def finish(self, running: "asyncio.Future[Any]") -> None:
        for child in self.children:
            child.kill()
            await child.wait()
        await until(lambda: self.member.status.role == "UNELECTABLE")
        running.cancel()
        await asyncio.wait({running})

    def test_process_keeps_the_lease_after_its_work_was_cancelled(self) -> None:
        ended: List[bool] = []

        async def work(_: int) -> None:
            try:
                await (await self.start_child()).wait()
            finally:
                ended.append(True)

        async def main() -> None:
            running = asyncio.ensure_future(self.member.run(work))
            await until(lambda: self.children)
            self.member.unelectable("disk full")
            await until(lambda: ended)
            await asyncio.sleep(0.5)
            role = self.member.status.role
            await self.finish(running)
            self.assertEqual(role, "DRAINING")

        asyncio.run(main())

    def test_process_that_a_finished_job_has_left_running_holds_nothing(self) -> None:
        @self.member.primary_only
        async def job(_: Lease) -> None:
            await self.start_child()

        async def main() -> None:
            running = asyncio.ensure_future(self.member.run())
            await self.member.wait_for_role_async()
            await job()
            self.member.unelectable("disk full")
            await until(lambda: self.member.status.role == "UNELECTABLE")
            self.assertIsNone(self.children[0].returncode)
            await self.finish(running)

        asyncio.run(main())

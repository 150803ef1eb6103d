"""The cases of clients/conformance/guarded-jobs.txt, and the same rules for coroutines."""
import asyncio
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Iterator
from unittest import mock

from coordinator import SKIPPED, STOPPED, Lease, Member
from tests.test_abilities import PATIENCE, LoggedTest
from tests.test_member import Node

CASES = Path(__file__).parents[2] / "conformance" / "guarded-jobs.txt"


class GuardedJobsTest(LoggedTest):
    def test_shared_cases(self) -> None:
        for line in CASES.read_text().splitlines()[1:]:
            name, text = line.split(": ")
            first, *steps = text.split()
            with self.subTest(name), socket.create_server(("127.0.0.1", 0)) as silent:
                node = Node(role={"grant": "ROLE_PRIMARY", "deny": "ROLE_STANDBY", "silence": ""}[first])
                self.addCleanup(node.stop)
                member = Member("billing", "a", node.url if node.role else f"127.0.0.1:{silent.getsockname()[1]}")
                self.addCleanup(member.close)
                self.clock = member._clock = mock.Mock(return_value=time.monotonic())
                self.addCleanup(setattr, self.clock, "side_effect", lambda: 1000 * time.monotonic())  # ends all retries
                member.start()
                if first == "silence":
                    self.clock.return_value += 10
                self.perform(member, iter(steps))

    def perform(self, member: Member, steps: Iterator[str]) -> None:
        job = member.primary_only(lambda _: True)
        for step in steps:
            if step == "begin":
                self.assertIsNone(member.primary_only(lambda _: self.perform(member, steps))())
            elif step == "end":
                return
            elif step in ("role", "no-role"):
                self.assertIs(member.wait_for_role(), step == "role")
            elif step == "handover":
                member.unelectable("disk full")
            elif step == "close":
                member.close()
            elif step == "expire":
                self.clock.return_value += 200
            elif step == "skipped-elsewhere":
                with ThreadPoolExecutor() as threads:
                    self.assertIs(threads.submit(job).result(), SKIPPED)
            else:
                self.assertIs(job(), {"runs": True, "skipped": SKIPPED}[step])

    def test_first_coroutine_runs_and_can_call_another_while_it_stops(self) -> None:
        member, results = Member("billing", "a", standalone=True), []
        clock = member._clock = mock.Mock(return_value=0)
        cleans_up = threading.Event()

        @member.primary_only
        async def inner(lease: Lease, seconds: float) -> Any:
            await asyncio.sleep(seconds)
            return lease.stop_reason

        @member.primary_only
        async def outer(_: Lease) -> None:
            try:
                member.close()
                results.append(await inner(PATIENCE))  # is cancelled together with this job
            finally:
                cleans_up.set()
                results.append(await inner(0))

        async def main() -> None:
            run = asyncio.ensure_future(member.run())
            call = asyncio.ensure_future(outer())
            for _ in range(400):  # the patience of the shutdown passes
                if member.status.role == "DRAINING" and not cleans_up.is_set():
                    clock.return_value += 4
                if (await asyncio.wait({call}, timeout=0.15))[0]:
                    break
            self.assertIs(await call, STOPPED)
            run.cancel()

        asyncio.run(main())
        self.assertEqual(results, ["CLOSED"])
        self.await_log("a job of epoch 1 was cut off (CLOSED), and no instance repeats that run: " + outer.__qualname__)

    def test_coroutines_wait_for_the_role_unless_the_program_has(self) -> None:
        async def work(_: Lease) -> bool:
            return True

        async def main(waits: bool) -> Any:
            member = Member("billing", "a", standalone=True)
            self.assertRaisesRegex(RuntimeError, "call start", member.wait_for_role)
            job, run = member.primary_only(work), asyncio.ensure_future(member.run())
            if waits:
                self.assertTrue(await member.wait_for_role_async())
            with member._lock:  # no response arrives before both calls have begun
                results = asyncio.gather(job(), job())
                await asyncio.sleep(0)
            await results
            run.cancel()
            return results.result()

        self.assertEqual(asyncio.run(main(waits=True)), [True, True])
        self.assertEqual(asyncio.run(main(waits=False)), [True, True])

    def test_coroutine_that_starts_its_next_call_sees_the_stop(self) -> None:
        member, calls = Member("billing", "a", standalone=True), []

        @member.primary_only
        async def poll(_: Lease, step: int) -> None:
            if step == 5:
                member.close()
            if step < 100:
                calls.append(asyncio.ensure_future(poll(step + 1)))

        async def main() -> None:
            await asyncio.gather(member.run(), poll(1))

        asyncio.run(main())
        self.assertIn(len(calls), range(5, 10))
        self.assertIs(calls[-1].result(), SKIPPED)

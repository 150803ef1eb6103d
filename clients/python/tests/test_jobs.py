"""Scheduled jobs in threads and coroutines: without a cluster, and with the node at TEST_NODE_URL."""
import asyncio
import json
import queue
import sys
import threading
import time
import unittest
import uuid
from concurrent.futures import Future
from datetime import datetime, timedelta, timezone
from typing import Any, Dict, List, Optional, Tuple
from urllib.request import ProxyHandler, Request, build_opener

from coordinator import Lease, Member, Rejected
from coordinator._standalone import StandaloneNode
from tests.test_abilities import PATIENCE, URL, LoggedTest, eventually, until


def nothing(*_: object) -> None:
    """A job."""


class DrainingNode(StandaloneNode):
    drains = False

    def send(self, request: Any) -> Tuple[int, str, str]:
        status, retry_after, text = super().send(request)
        return status, retry_after, text.replace("ROLE_PRIMARY", "ROLE_DRAINING") if self.drains else text


class JobsTest(LoggedTest):
    def setUp(self) -> None:
        super().setUp()
        self.member = Member("billing", "a", standalone=True)
        self.addCleanup(self.member.close)
        self.began, self.may_end = threading.Event(), threading.Event()
        self.addCleanup(self.may_end.set)
        self.seen: "queue.Queue[Any]" = queue.Queue()

    def block(self, _: datetime, lease: Lease) -> None:
        self.began.set()
        self.may_end.wait(PATIENCE)
        self.seen.put(lease.stop_reason)

    def test_what_can_be_checked_locally_fails_at_the_call(self) -> None:
        self.member.schedule("taken", 1, nothing)
        invalid: List[Tuple[str, Dict[str, Any]]] = [
            ("name", {"name": "a b"}),
            ("unique", {"name": "taken"}),
            ("cron line", {"when": " "}),
            ("delay", {"when": 0}),
            ("delay", {"when": True}),
            ("whole seconds", {"when": timedelta(seconds=1.5)}),
            ("catch_up", {"catch_up": timedelta(days=366)}),
            ("time_limit", {"time_limit": 0}),
            ("repeat_interrupted", {"repeat_interrupted": "no"}),
            ("two arguments", {"job": lambda lease: None}),
            ("function", {"job": lambda *_: (yield)}),
        ]
        for text, options in invalid:
            with self.assertRaisesRegex((ValueError, TypeError), text):
                self.member.schedule(**{"name": "a", "when": 1, "job": nothing, **options})
        for number in range(999):
            self.member.schedule(str(number), 1, nothing)
        self.assertRaisesRegex(ValueError, "at most 1000", self.member.schedule, "a", 1, nothing)

    def test_job_runs_in_a_block_without_a_loop_and_writes_checkpoints(self) -> None:
        with self.member:
            @self.member.schedule("job", timedelta(hours=1))
            def job(due: datetime, lease: Lease) -> None:
                lease.write_checkpoints({"offset": "1"})
                self.seen.put((due, lease.checkpoints.values))

            due, values = self.seen.get(timeout=PATIENCE)
            self.member.unelectable("disk full")
            until(lambda: self.member.status.role == "UNELECTABLE")
        self.assertLess(abs(datetime.now(timezone.utc) - due), timedelta(seconds=PATIENCE))
        self.assertEqual(values, {"offset": "1"})
        self.assertRaisesRegex(RuntimeError, "would never run", self.member.schedule, "late", 1, nothing)

    def test_jobs_run_concurrently_beside_the_loop(self) -> None:
        all_run = threading.Barrier(101)
        for number in range(100):
            self.member.schedule(str(number), 3600, lambda *_: all_run.wait(PATIENCE))
        with self.member:
            for lease in self.member:
                all_run.wait(PATIENCE)
                self.assertFalse(lease.must_stop())
                break

    def test_close_waits_for_a_job_and_does_not_stop_it(self) -> None:
        self.member.schedule("job", 3600, self.block)
        self.member.start()
        self.began.wait(PATIENCE)
        closing = threading.Thread(target=self.member.close)
        closing.start()
        self.await_log("its jobs still run")
        self.assertEqual((closing.is_alive(), self.member.status.role), (True, "DRAINING"))
        self.may_end.set()
        closing.join(PATIENCE)
        self.assertEqual((self.seen.get_nowait(), self.member.status.role), (None, "CLOSED"))

    def test_future_of_a_job_is_awaited(self) -> None:
        future: "Future[None]" = Future()
        future.set_exception(OSError("no database"))
        self.member.schedule("job", 3600, lambda *_: future)
        self.member.start()
        self.await_log("OSError: no database")

    def test_failed_job_is_logged_with_its_stack_and_costs_no_lease(self) -> None:
        @self.member.schedule("job", 1)
        async def job(_: datetime, lease: Lease) -> None:
            self.seen.put(lease.epoch)
            sys.exit(3)

        self.member.start()
        self.assertEqual(self.seen.get(timeout=PATIENCE), self.seen.get(timeout=PATIENCE))
        self.await_log("in job\n    sys.exit(3)")

    def test_time_limit_ends_a_wait_and_cancels_a_coroutine(self) -> None:
        self.member.schedule("thread", 3600, lambda _, lease: self.seen.put(lease.wait(PATIENCE)), time_limit=0.3)

        @self.member.schedule("coroutine", 3600, time_limit=0.3)
        async def job(_: datetime, lease: Lease) -> None:
            try:
                await asyncio.sleep(PATIENCE)
            finally:
                self.seen.put(lease.stop_reason)

        self.member.start()
        self.assertEqual({self.seen.get(timeout=PATIENCE) for _ in range(2)}, {True, "TIMED_OUT"})

    def test_coroutine_runs_on_the_loop_of_the_member_and_outlasts_its_main_task(self) -> None:
        @self.member.schedule("job", 3600)
        async def job(*_: object) -> None:
            self.began.set()
            await eventually(lambda: self.member.status.role == "DRAINING")
            self.seen.put(asyncio.get_running_loop())

        async def main() -> object:
            self.running = asyncio.ensure_future(self.member.run())
            await eventually(self.began.is_set)
            return asyncio.get_running_loop()

        self.assertIs(asyncio.run(main()), self.seen.get_nowait())
        self.assertEqual(self.member.status.role, "CLOSED")

    def test_job_that_closes_the_member_ends_the_wait(self) -> None:
        self.member.schedule("job", 3600, lambda *_: self.member.close())
        self.member.start().wait()
        self.assertEqual(self.member.status.role, "CLOSED")

    def test_work_that_a_cancelled_move_has_stopped_starts_again_in_its_epoch(self) -> None:
        node = self.member._transport = DrainingNode("a")

        def work(lease: Lease) -> None:
            self.seen.put(lease)
            lease.wait(PATIENCE)
            self.may_end.wait(PATIENCE)

        self.member.start(work)
        first = self.seen.get(timeout=PATIENCE)
        for node.drains, role in ((True, "DRAINING"), (False, "PRIMARY")):
            self.member.update(address=role)  # causes a check-in
            until(lambda: self.member.status.role == role)  # noqa: B023
        self.may_end.set()
        second = self.seen.get(timeout=PATIENCE)
        self.assertEqual((first.stop_reason, second.stop_reason, second.epoch), ("STEP_DOWN", None, first.epoch))

    def test_cron_line_needs_a_node(self) -> None:
        self.member.schedule("nightly", "0 3 * * * UTC", nothing)
        self.member.start()
        self.await_log("job nightly: it doesn't run in standalone mode")


@unittest.skipUnless(URL, "needs a node")
class ClusterJobsTest(LoggedTest):
    def setUp(self) -> None:
        super().setUp()
        self.pool = f"python-{uuid.uuid4()}"

    def member(self, instance: str) -> Member:
        member = Member(self.pool, instance, URL)
        self.addCleanup(member.close)
        return member

    def call(self, verb: str = "", body: Optional[bytes] = None) -> Any:
        request = Request(f"{URL}/v1/pools/{self.pool}{verb}", body, {"Content-Type": "application/json"})
        with build_opener(ProxyHandler({})).open(request, timeout=PATIENCE) as response:
            return json.load(response)

    def test_wrong_cron_line_is_rejected_before_and_after_the_start(self) -> None:
        before, after = self.member("a"), self.member("b")
        after.start().wait_for_role()
        for member in (before, after):
            member.schedule("nightly", "0 25 * * * UTC", nothing)
        before.start()
        for member in (before, after):
            self.assertRaisesRegex(Rejected, "nightly.*hour", member.wait)

    def test_switchover_waits_for_a_run_and_no_due_time_runs_twice(self) -> None:
        ticks: List[Tuple[str, datetime]] = []
        reports: List[Optional[str]] = []
        began, may_end = threading.Event(), threading.Event()

        def report(_: datetime, lease: Lease) -> None:
            began.set()
            may_end.wait(PATIENCE)
            reports.append(lease.stop_reason)

        def join(instance: str) -> Member:
            member = self.member(instance)
            member.schedule("tick", "* * * * * *", lambda due, _: ticks.append((instance, due)))
            member.schedule("report", 3600, report)
            member.start().wait_for_role()
            return member

        join("a")
        self.addCleanup(may_end.set)
        until(began.is_set)
        join("b")
        self.call(":switchOver", b"{}")
        self.await_log("/a: DRAINING")
        requested = time.time()
        until(lambda: any(due.timestamp() > requested for _, due in ticks))
        self.assertEqual(ticks[-1][0], "a")
        may_end.set()
        until(lambda: ticks[-1][0] == "b")
        self.assertEqual((reports, len({due for _, due in ticks})), ([None], len(ticks)))
        results = {job["name"]: job["result"] for job in self.call()["pool"]["jobs"]}
        self.assertEqual(results["report"], "JOB_RESULT_OK")

"""What an application can report and ask: without a cluster, and with the node at TEST_NODE_URL."""
import asyncio
import builtins
import logging
import os
import queue
import subprocess
import sys
import threading
import time
import unittest
import uuid
from pathlib import Path
from typing import Any, Callable, Dict, List, Optional, Tuple
from unittest import mock

from coordinator import Lease, Member, Primary, Rejected
from coordinator._clock import LeaseClock
from tests.test_member import Node

URL = os.environ.get("TEST_NODE_URL")
PATIENCE = 30  # seconds


def until(condition: Callable[[], object]) -> None:
    ends = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < ends, "not in time"
        time.sleep(0.01)


async def eventually(condition: Callable[[], object]) -> None:
    ends = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < ends, "not in time"
        await asyncio.sleep(0.01)


def idle(lease: Lease) -> None:
    lease.wait(4 * PATIENCE)


class LoggedTest(unittest.TestCase):
    def setUp(self) -> None:
        logs = self.assertLogs("coordinator", logging.INFO)
        self.lines: List[str] = logs.__enter__().output
        self.addCleanup(logs.__exit__, None, None, None)
        logging.getLogger("coordinator").info("the test begins")

    def start(self, member: Member, work: Callable[[Lease], object] = idle) -> Member:
        self.addCleanup(member.close)
        return member.start(work)

    def await_log(self, text: str) -> None:
        until(lambda: any(text in line for line in self.lines))


class StandaloneTest(LoggedTest):
    def test_instance_is_primary_whenever_it_is_electable(self) -> None:
        member = Member("billing", "a", standalone=True, address="here")
        member.unelectable("warming\nup" + 300 * "!")
        self.start(member)
        until(lambda: member.status.role == "UNELECTABLE")
        self.assertEqual(member.status.unelectable_reason, "warming up" + 246 * "!")
        member.electable()
        until(lambda: member.primary and (member.primary.instance, member.primary.address) == ("a", "here"))
        member.close()
        self.assertEqual((member.status.role, member.primary), ("CLOSED", None))
        self.await_log("there is no cluster")

    def test_epochs_begin_at_the_wall_clock(self) -> None:
        before = time.time_ns() // 1000
        with Member("billing", standalone=True) as member:
            self.assertTrue(before < next(iter(member)).epoch < 2**53)

    def test_default_id_is_the_host_name_with_a_random_suffix(self) -> None:
        with mock.patch("socket.gethostname", return_value="web 1:" + 200 * "x"):
            first, second = Member("billing").instance, Member("billing").instance
        self.assertRegex(first, "^web-1-x{114}--[0-9a-f]{6}$")
        self.assertNotEqual(first, second)
        with self.assertRaisesRegex(ValueError, "state_dir needs an instance id"):
            Member("billing", state_dir="state")

    def test_fork_draws_another_default_id_but_keeps_a_given_one(self) -> None:
        drawn, given = Member("billing", standalone=True), Member("billing", "a", standalone=True)
        of_parent = drawn.instance
        with mock.patch("coordinator._process._forks", 7), drawn, given:
            self.assertEqual((drawn.instance == of_parent, given.instance), (False, "a"))

    def test_failed_work_is_logged_and_runs_again_after_a_rest(self) -> None:
        begins: List[float] = []

        def work(_: Lease) -> None:
            begins.append(time.monotonic())
            raise OSError("no database")

        self.start(Member("billing", "a", standalone=True), work)
        until(lambda: len(begins) >= 2)
        self.assertGreaterEqual(begins[1] - begins[0], 0.9)
        self.await_log("OSError: no database")

    def test_failed_coroutine_runs_again_only_with_retry(self) -> None:
        epochs: List[int] = []

        async def work(epoch: int) -> None:
            epochs.append(epoch)
            if len(epochs) == 3:
                member.close()
                await asyncio.sleep(PATIENCE)
            raise OSError("no database")

        with self.assertRaises(OSError):
            asyncio.run(Member("billing", "a", standalone=True).run(work))
        self.await_log("leaves the pool because its work has failed")
        member = Member("billing", "a", standalone=True)
        asyncio.run(member.run(work, retry=True))
        self.await_log(f"the work of epoch {epochs[1] + 1} has stopped")

    def test_error_in_the_loop_is_logged(self) -> None:
        with self.assertRaises(OSError), Member("billing", "a", standalone=True) as member:
            for _ in member:
                raise OSError("no database")
        self.await_log("leaves the pool because of OSError: no database")

    def test_exit_in_the_loop_is_a_failure_if_its_status_is_an_error(self) -> None:
        for status in (None, 0, 143, 1, "no database"):
            with self.assertRaises(SystemExit), Member("billing", "a", standalone=True) as member:
                for _ in member:
                    sys.exit(status)
        self.await_log("because of SystemExit: no database")
        failures = [line.split("SystemExit: ")[1] for line in self.lines if "because of SystemExit" in line]
        self.assertEqual(failures, ["1", "no database"])

    def test_failure_of_a_task_group_names_its_first_error(self) -> None:
        if sys.version_info < (3, 11):
            self.skipTest("this Python has no groups of exceptions")

        async def work(_: int) -> None:
            raise builtins.ExceptionGroup("batch", [OSError("no database")])

        with self.assertRaisesRegex(Exception, "batch"):
            asyncio.run(Member("billing", "a", standalone=True).run(work))
        self.await_log("batch (1 sub-exception): OSError: no database")

    def test_cancelled_run_leaves_without_taking_another_epoch(self) -> None:
        member = Member("billing", "a", standalone=True)
        leave = member.__exit__
        epochs: List[int] = []

        def leave_late() -> None:
            until(lambda: member.status.role == "CLOSED" or member._machine._highest > epochs[0])
            leave()

        async def main() -> None:
            async def work(epoch: int) -> None:
                epochs.append(epoch)
                run.cancel()
                await asyncio.sleep(PATIENCE)

            run = asyncio.ensure_future(member.run(work))
            await asyncio.wait({run})

        with mock.patch.object(member, "__exit__", leave_late):
            asyncio.run(main())
        self.assertEqual((member.status.role, member._machine._highest), ("CLOSED", epochs[0]))

    def test_values_that_no_node_accepts_fail_at_once(self) -> None:
        invalid: List[Tuple[str, Dict[str, Any]]] = [
            ("pool", {"pool": "my shop"}),
            ("pool", {"pool": "shop/"}),
            ("instance", {"instance": "a\n"}),
            ("instance", {"instance": 129 * "a"}),
            ("address", {"address": 257 * "a"}),
            ("priority", {"priority": 1_000_001}),
            ("priority", {"priority": "high"}),
            ("label", {"labels": {"a zone": "a"}}),
            ("label", {"labels": {"zone": 1}}),
            ("signed_tokens_for", {"signed_tokens_for": "the ledger"}),
            ("progress_deadline", {"progress_deadline": 0}),
            ("standalone", {"standalone": "false"}),
        ]
        for field, options in invalid:
            with self.assertRaisesRegex(ValueError, field + ".* must be "):
                Member(**{"pool": "billing", "instance": "a", **options})

    def test_pause_between_two_readings_of_the_clocks_counts_once(self) -> None:
        now = [0.0]

        def uptime() -> float:
            now[0] += pause
            return now[0]

        pause = 0.0
        clock = LeaseClock(lambda: now[0], uptime)
        pause = 5.0
        clock()
        pause = 0.0
        self.assertEqual(clock(), 5.0)

    def test_no_wait_uses_the_timeout_of_a_lock(self) -> None:
        """Those follow the wall clock in some builds of Python."""
        with mock.patch.object(threading.Condition, "wait", autospec=True, side_effect=threading.Condition.wait) as wait:
            with Member("billing", "a", standalone=True) as member:
                for lease in member:
                    self.assertFalse(lease.wait(0.1))
                    break
            self.assertEqual([call for call in wait.call_args_list if any(call.args[1:])], [])

    def test_process_that_ends_normally_stops_its_work_and_leaves(self) -> None:
        node = Node()
        self.addCleanup(node.stop)
        program = """if True:
            import sys, threading, coordinator
            working = threading.Event()
            def work(lease):
                working.set()
                print(lease.wait(60))
            coordinator.Member("billing", "a", sys.argv[1]).start(work)
            working.wait(30)"""
        folder = Path(__file__).resolve().parents[1]
        output = subprocess.check_output([sys.executable, "-c", program, node.url], cwd=folder, timeout=PATIENCE)
        self.assertEqual((output, node.left), (b"True\n", True))

    def test_lease_of_a_coroutine_that_the_exit_abandons_is_not_released(self) -> None:
        node = Node()
        self.addCleanup(node.stop)
        program = """if True:
            import asyncio, atexit, os, sys, coordinator
            atexit.register(os._exit, 0)  # after the member's handler
            loop = asyncio.new_event_loop()
            async def work(epoch):
                loop.stop()
                await asyncio.sleep(60)
            task = loop.create_task(coordinator.Member("billing", "a", sys.argv[1]).run(work))
            loop.run_forever()"""
        folder = Path(__file__).resolve().parents[1]
        subprocess.check_output([sys.executable, "-c", program, node.url], cwd=folder, timeout=PATIENCE)
        self.assertFalse(node.left)


@unittest.skipUnless(URL, "needs a node")
class ClusterTest(LoggedTest):
    def member(self, instance: str, **options: Any) -> Member:
        return Member(self.pool, instance, URL, address=instance + ":80", **options)

    def setUp(self) -> None:
        super().setUp()
        self.pool = f"python-{uuid.uuid4()}"

    def test_standby_follows_the_primary_and_replaces_an_unelectable_one(self) -> None:
        first = self.start(self.member("a", labels={"zone": "x"}, signed_tokens_for="ledger"))
        until(lambda: first.signed_token)
        self.assertEqual(str(first.signed_token).count("."), 2)
        second = self.member("b")
        seen: "queue.Queue[Optional[Primary]]" = queue.Queue()
        second.on_primary_change(seen.put)
        self.start(second)
        self.assertEqual(seen.get(timeout=PATIENCE), first.primary)
        first.update(address="moved:80", priority=3)
        until(lambda: first.primary and (first.primary.address, first.primary.labels) == ("moved:80", {"zone": "x"}))

        first.unelectable("disk\0 full \ud83d " + 200 * "\U0001f4be")
        until(lambda: second.status.role == "PRIMARY")
        until(lambda: first.primary == second.primary and second.primary in list(seen.queue))
        self.assertEqual((first.status.role, first.status.failure, first.signed_token), ("UNELECTABLE", None, None))
        first.electable()
        until(lambda: first.status.role == "STANDBY")

    def test_work_that_hangs_keeps_the_lease_until_it_has_ended(self) -> None:
        began, freed = threading.Event(), threading.Event()

        def hang(_: Lease) -> None:
            began.set()
            freed.wait(4 * PATIENCE)

        first = self.start(self.member("a", progress_deadline=1), hang)
        self.addCleanup(freed.set)
        until(began.is_set)  # a grant whose work is a second late is given up
        self.await_log("/a: DRAINING (REPORTED_UNELECTABLE)")
        second = self.start(self.member("b"))
        until(lambda: second.status.reason == "ANOTHER_HOLDS")

        freed.set()
        until(lambda: second.status.role == "PRIMARY" and first.status.role == "STANDBY")

    def test_value_that_only_the_node_refuses_ends_the_loop(self) -> None:
        member = self.member("a")
        member._attributes["priority"] = 2_000_000
        with self.assertRaisesRegex(Rejected, "priority"), member:
            next(iter(member))

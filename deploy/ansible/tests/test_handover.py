"""The move to a changed host, against a simulated pool with a controlled clock."""

from __future__ import annotations

import json
import unittest
from functools import partial
from typing import Any, Callable
from unittest import mock

from plugins.plugin_utils.coordctl import FAILED, OK, Outcome
from plugins.plugin_utils.errors import SiteError
from plugins.plugin_utils.handover import Handover

REJECTED = 5


class SimulatedPool:
    """Stands for coordctl and the clock. h1 is primary, and h2 has the change."""

    def __init__(self) -> None:
        self.now = 0.0
        self.primary, self.epoch, self.cause, self.part_down, self.failure = "h1", 1, "FIRST", "", ""
        self.is_paused = False
        self.moves: list[str] = []
        self.refusals: dict[str, Outcome] = {}
        self.events: dict[int, Callable[[], Any]] = {}

    def grant(self, to: str, cause: str = "UNELECTABLE", failure: str = "") -> None:
        self.primary, self.epoch, self.cause, self.failure = to, self.epoch + 1, cause, failure or self.failure

    def monotonic(self) -> float:
        return self.now

    def sleep(self, seconds: float) -> None:
        self.now += seconds
        for time in sorted(time for time in self.events if time <= self.now):
            self.events.pop(time)()

    def move(self, command: str, pool: str, to: str, comment: str) -> Outcome:
        self.moves.append(f"{command} {to}")
        if to not in self.refusals:
            self.grant(to, command.upper())
        return self.refusals.get(to, Outcome(OK, "", ""))

    def as_admin(self, *arguments: str) -> Outcome:
        finding = {"check": "part-down", "text": f"not everything works on h2: {self.part_down}"}
        primary = {"instanceId": self.primary, "epoch": str(self.epoch)} if self.primary else {}
        pool = {
            "primary": primary,
            "paused": self.is_paused,
            "lastChange": {"cause": f"CHANGE_CAUSE_{self.cause}"},
            "findings": [finding] if self.part_down else [],
        }
        problems = [{"kind": "HOST_PROBLEM_KIND_TERM_FAILED", "text": self.failure}] if self.failure else []
        report = {
            "pool": {"pool": pool},
            "instances": {"instances": [{"instanceId": "h2", "unelectableReason": "", "problems": problems}]},
        }
        return Outcome(OK, json.dumps(report[arguments[0]]), "")


class HandoverTest(unittest.TestCase):
    def setUp(self) -> None:
        self.pool = SimulatedPool()
        coordctl: Any = self.pool
        self.handover = Handover(coordctl, "orders/shop", self.pool)

    def failure(self, crashes: Callable[[], object] = lambda: 0) -> str:
        with self.assertRaises(SiteError) as failed:
            self.handover.try_on("h2", crashes)
        return str(failed.exception)

    def test_a_good_change_costs_one_move(self) -> None:
        self.handover.try_on("h2", lambda: 0)
        self.assertEqual((self.pool.moves, self.pool.now), (["switchover h2"], 20))

    def test_a_host_that_has_taken_over_already_is_only_watched(self) -> None:
        self.pool.grant("h2")
        self.handover.try_on("h2", lambda: 0)
        self.assertEqual((self.pool.moves, self.pool.now), ([], 20))

    def test_one_crash_only_prolongs_the_watch(self) -> None:
        self.handover.try_on("h2", lambda: int(self.pool.now > 5))
        self.assertEqual((self.pool.primary, self.pool.now), ("h2", 40))

    def test_a_failback_is_no_failure(self) -> None:
        self.pool.events[10] = lambda: self.pool.grant("h1", "FAILBACK")
        self.handover.try_on("h2", lambda: 0)
        self.assertEqual(self.pool.moves, ["switchover h2"])

    def test_a_failback_clears_no_fault_that_was_seen(self) -> None:
        self.pool.part_down = "db keeps crashing"
        self.pool.events[50] = lambda: self.pool.grant("h1", "FAILBACK")
        self.assertIn("db keeps crashing", self.failure())

    def test_a_member_that_keeps_crashing_is_handed_back(self) -> None:
        for crashes in (lambda: int(self.pool.now // 15), lambda: None):
            self.assertEqual(
                self.failure(crashes), "A member keeps crashing on h2. h1 is unchanged, and again runs the group."
            )
            self.assertEqual(self.pool.moves[-2:], ["switchover h2", "switchover h1"])

    def test_a_part_that_stays_down_is_handed_back(self) -> None:
        self.pool.events[10] = lambda: setattr(self.pool, "part_down", "db keeps crashing")
        self.assertIn("Not everything works on h2: db keeps crashing", self.failure())
        self.assertEqual(self.pool.primary, "h1")

    def test_a_failed_term_is_reported_with_the_error_of_the_member(self) -> None:
        table = (("h1", False, ""), ("h3", False, "switchover h1"), ("", True, "failover h1"))
        for successor, is_paused, moves in table:
            with self.subTest(successor):
                self.setUp()
                self.pool.is_paused = is_paused
                self.pool.events[10] = partial(self.pool.grant, successor, failure="worker has ended")
                self.assertEqual(
                    self.failure(), "h2 has lost the lease: worker has ended. h1 is unchanged, and again runs the group."
                )
                self.assertEqual(", ".join(self.pool.moves[1:]), moves)

    def test_a_refused_move_names_no_option_of_coordctl(self) -> None:
        errors = "coordctl: h2 would refuse the start: no disk. Nothing was changed. To switch over anyway, add --force.\n"
        self.pool.refusals["h2"] = Outcome(REJECTED, "", errors)
        self.assertEqual(self.failure(), "h2 would refuse the start: no disk. h1 is unchanged, and still runs the group.")

    def test_a_failed_start_is_not_repeated(self) -> None:
        self.pool.refusals["h2"] = Outcome(FAILED, "h1 stays primary.\n", "coordctl: Warning: the members differ.\n")
        self.assertIn("h1 stays primary.", self.failure())
        self.assertEqual(self.pool.moves, ["switchover h2"])

    def test_a_return_that_fails_is_reported(self) -> None:
        self.pool.refusals["h1"] = Outcome(REJECTED, "", "")
        self.assertIn("NOT seen to run there again", self.failure(lambda: None))

    def test_a_slow_return_is_no_failure(self) -> None:
        move = self.pool.move

        def slow_move(command: str, pool: str, to: str, comment: str) -> Outcome:
            self.pool.sleep(600)
            return move(command, pool, to, comment)

        with mock.patch.object(self.pool, "move", slow_move):
            self.assertIn("h1 is unchanged, and again runs the group", self.failure(lambda: None))

    def test_a_lost_connection_hands_back_too(self) -> None:
        def lost() -> int:
            raise ConnectionError

        self.assertRaises(ConnectionError, self.handover.try_on, "h2", lost)
        self.assertEqual(self.pool.primary, "h1")

    def test_only_a_primary_that_keeps_its_lease_is_worth_sparing(self) -> None:
        self.assertTrue(self.handover.has_lasting_primary("h1"))
        self.pool.events[30] = lambda: self.pool.grant("h1")
        self.assertFalse(self.handover.has_lasting_primary("h1"))

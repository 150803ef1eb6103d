"""Decisions of jobs.py, with the checkpoints of a member without a cluster."""
import json
import unittest
from pathlib import Path
from typing import Any, List
from unittest import mock

from coordinator import Member
from jobs import parse, run_if_due

START = 1_800_000_000
YEAR = 365 * 86400


class JobsTest(unittest.TestCase):
    def setUp(self) -> None:
        member = Member("reports", "a", standalone=True).__enter__()
        self.addCleanup(member.__exit__, None, None, None)
        self.leases = iter(member)
        self.lease = next(self.leases)
        self.runs: List[int] = []

    def at(self, *seconds: int) -> List[int]:
        """Lets the job, which is due every minute, look at its clock. Returns all runs so far."""
        for second in seconds:
            run_if_due(self.lease, "report", 60, lambda due: self.runs.append(due - START), START + second)
        return self.runs

    def field(self, name: str) -> Any:
        return json.loads(self.lease.checkpoints.values["job/report"]).get(name)

    def test_latest_missed_run_is_made_up_and_the_others_are_counted(self) -> None:
        self.assertEqual(self.at(1, 60, 61, 245), [60, 240])
        self.assertEqual((self.field("missed"), self.field("result")), (2, "ok"))

    def test_slow_clock_starts_nothing_again(self) -> None:
        self.assertEqual(self.at(1, 60, 120, 50, 60, 120, 180), [60, 120, 180])
        self.assertIsNone(self.field("missed"))

    def test_jump_of_the_clock_suppresses_nothing(self) -> None:
        self.at(1, 60, *(YEAR + 120 * run for run in range(6)))
        self.assertEqual(self.at(70, 120, 180, YEAR)[-2:], [120, 180])

    def test_interrupted_run_is_reported_and_a_failed_one_is_finished(self) -> None:
        def stop(due: int) -> None:
            raise SystemExit if due == START + 60 else ValueError

        self.at(1)
        self.assertRaises(SystemExit, run_if_due, self.lease, "report", 60, stop, START + 60)
        self.assertEqual(self.at(61), [])
        self.assertEqual((self.field("interrupted"), self.field("result")), (1, "interrupted"))
        run_if_due(self.lease, "report", 60, stop, START + 120)
        self.assertEqual((self.at(121), self.field("result")), ([], "failed"))

    def test_failures_are_kept_until_a_run_succeeds(self) -> None:
        seen = []

        def fail(_: int) -> None:
            seen.append(self.field("failures"))
            raise ValueError

        self.at(1)
        for second in (60, 120):
            run_if_due(self.lease, "report", 60, fail, START + second)
        self.assertEqual((seen, self.field("failures")), ([None, 1], 2))
        self.assertEqual((self.at(180), self.field("failures")), ([180], None))

    def test_work_that_raises_during_a_handover_is_counted_as_interrupted(self) -> None:
        self.at(1)
        with mock.patch.object(type(self.lease), "must_stop", return_value=True):
            run_if_due(self.lease, "report", 60, mock.Mock(side_effect=ValueError), START + 60)
        self.assertEqual(self.at(120), [120])
        self.assertEqual((self.field("interrupted"), self.field("interruptedAt")), (1, START + 60))

    def test_setting_next_to_the_present_starts_a_run(self) -> None:
        self.at(1, 60)
        self.lease.write_checkpoints({"job/report": json.dumps({"next": START + 70, "used": self.field("used")})})
        self.assertEqual(self.at(71, 72, 120), [60, 70, 120])
        self.assertIsNone(self.field("missed"))

    def test_damaged_record_is_replaced(self) -> None:
        for minute, text in enumerate(["x", "[]", '{"next":"1"}', '{"next":1,"used":[1]}', '{"next":1,"result":"running"}']):
            self.lease.write_checkpoints({"job/report": text})
            self.assertEqual(self.at(60 * minute + 1, 60 * minute + 60)[minute:], [60 * minute + 60])

    def test_records_are_read_as_by_nodes_and_the_java_client(self) -> None:
        vectors = json.loads((Path(__file__).parents[1] / "conformance" / "job-records.json").read_text())
        self.assertTrue(vectors)
        for vector in vectors:
            with self.subTest(vector["name"]):
                expected, record = vector["record"] or {}, parse(vector["text"])
                self.assertEqual(bool(record), bool(expected))
                self.assertEqual({field: record.get(field, []) for field in expected}, expected)

    def test_history_of_another_client_makes_room_for_checkpoints(self) -> None:
        runs = [[START, START, "host-" + "x" * 40, 0, "ok", 1000]] * 10
        self.lease.write_checkpoints({"job/report": json.dumps({"next": START + 60, "runs": runs})})
        run_if_due(self.lease, "report", 60, lambda _: self.lease.write_checkpoints({"cursor": "x" * 3900}), START + 60)
        self.assertEqual(self.field("result"), "ok")


if __name__ == "__main__":
    unittest.main()

"""The rules of docs/reference/job-protocol.md, with a scripted node and controlled clocks."""
import json
import unittest
from typing import Any, Dict, List, Optional
from unittest import mock

from coordinator._checkpoints import Write
from coordinator._job_term import Run
from coordinator._jobs import Job, JobList, format_time
from coordinator._state_machine import MembershipStateMachine, Request

Body = Dict[str, Any]
MIDNIGHT = 1_800_000_000
DUE = format_time(MIDNIGHT)


class JobProtocolTest(unittest.TestCase):
    def setUp(self) -> None:
        self.now, self.jump = 0.0, 0.0
        self.log = mock.Mock()
        jobs = JobList(lambda: MIDNIGHT + self.now + self.jump)
        self.machine = MembershipStateMachine("billing", "a", ["http://n1"], 5, self.log, jobs=jobs)
        self.runs: Dict[str, Run] = {}
        self.sent = 0

    def schedule(self, name: str, time_limit: Optional[float] = None) -> None:
        self.machine.schedule(self.now, Job(name, 60, lambda *_: None, 86400, False, time_limit))

    def request(self, within: float = 0.1) -> Request:
        """Lets time pass until a request is under way."""
        for _ in range(round(within * 20) + 1):
            self.machine.ask_about_jobs(self.now)
            self.sent += self.machine.next_request(self.now) is not None
            if self.machine.in_flight:
                return self.machine.in_flight
            self.now += 0.05
        self.fail("no request")

    def respond(self, role: str = "PRIMARY", status: int = 200, within: float = 0.1, **fields: Any) -> Body:
        """Responds to the next request, and returns its body."""
        request = self.request(within)
        body = {"role": "ROLE_" + role, "reason": "", "seq": request.body["seq"], "nonce": 0, "epoch": 7, "checkpoints": {}}
        body.update(leaseValidMs=108_000, nextCheckInMs=30_000)
        self.machine.answered(self.now, request, status, "", json.dumps({**body, **fields}))
        self.runs.update({run.job.name: run for _, run in self.machine.take_starts()})
        return request.body

    def plan(self, *starts: str, role: str = "PRIMARY", next_in: int = 60, **fields: Any) -> List[Body]:
        """Answers the next question, and returns it."""
        asked: List[Body] = self.request().body["planJobs"]["jobs"]
        later = {"next": format_time(MIDNIGHT + self.now + next_in)}
        names = [each["job"]["name"] for each in asked]
        planned = [{"name": name, **({"start": DUE} if name in starts else later)} for name in names]
        self.respond(role, jobPlan={"jobs": planned}, **fields)
        return asked

    def become_primary(self, *names: str) -> None:
        for name in names:
            self.schedule(name)
        self.respond()
        assert self.machine.grant
        self.grant = self.machine.grant

    def end(self, name: str, error: Optional[BaseException] = None) -> None:
        self.machine.run_ended(self.now, self.grant, self.runs.pop(name), error)

    def warnings(self) -> List[str]:
        return [call[0][0] % call[0][1:] for call in self.log.warning.call_args_list]

    def test_jobs_are_described_until_the_cluster_has_stored_them(self) -> None:
        self.assertNotIn("jobReport", self.respond("STANDBY"))
        self.schedule("a", time_limit=2)
        report = self.respond("STANDBY")["jobReport"]
        self.assertEqual((report["jobs"][0]["stoppable"], report["jobs"][0]["timeLimitMs"]), (True, "2000"))
        self.assertIn("jobs", self.respond("STANDBY", jobReportRevision=report["revision"])["jobReport"])
        self.assertNotIn("jobs", self.respond("STANDBY", within=1.1)["jobReport"])

    def test_due_job_recalls_the_long_poll_which_opens_again_after_the_answer(self) -> None:
        self.become_primary("a")
        self.plan(next_in=5)
        self.assertGreater(self.request().wait, 10)
        self.now = 4.99
        self.assertNotIn("planJobs", self.request().body)
        self.now = 5.0
        self.plan("a")
        self.assertEqual((self.now, list(self.runs)), (5.0, ["a"]))
        self.assertGreater(self.request().wait, 10)

    def test_jump_of_the_wall_clock_and_a_new_revision_cause_a_question(self) -> None:
        self.become_primary("a")
        self.plan()
        self.respond(jobRequests={"revision": "9"})
        self.plan(jobRequests={"revision": "9"})
        self.assertNotIn("planJobs", self.request().body)
        self.jump = 60
        self.assertIn("planJobs", self.request().body)

    def test_wall_clock_that_is_set_back_causes_one_question(self) -> None:
        self.become_primary("a")
        self.plan()
        self.jump = -3600
        self.plan(next_in=-3540)
        self.assertNotIn("planJobs", self.request().body)

    def test_idle_jobs_cost_no_requests(self) -> None:
        def requests_in_an_hour(jobs: int) -> int:
            self.setUp()
            self.become_primary(*map(str, range(jobs)))
            if jobs:
                self.plan(next_in=86400)
            self.sent = 0
            while self.now < 3600:
                wait = self.request(within=30).wait
                self.now += wait
                self.respond(nextCheckInMs=round((30 - wait) * 1000))
            return self.sent

        self.assertLessEqual(requests_in_an_hour(100), requests_in_an_hour(0) + 1)  # it needs no first pause

    def test_question_has_100_jobs_at_most_and_is_repeated_until_it_is_answered(self) -> None:
        self.become_primary(*map(str, range(150)))
        self.respond(status=503)
        self.request(within=3)
        self.respond(jobPlan={"jobs": [{"name": "0", "start": DUE, "warnings": ["missed 3 runs"]}]})
        self.assertEqual([len(self.plan()), len(self.plan())], [100, 49])
        self.assertIn("billing/a: job 0: missed 3 runs", self.warnings())

    def test_problem_or_refusal_delays_the_question_but_no_renewal(self) -> None:
        self.become_primary("a")
        for answer in ({"jobPlan": {"problem": "the cluster is full"}}, {"status": 403}):
            self.assertIn("planJobs", self.respond(**answer))
            self.assertNotIn("planJobs", self.respond())
            self.now += 1
        self.assertIn("billing/a: can't plan its jobs: the cluster is full", self.warnings())

    def test_questions_and_writes_take_turns(self) -> None:
        self.become_primary("a")
        for _ in range(2):
            self.machine.write(self.now, Write(7, {"offset": "1"}))
        for _ in range(2):
            self.plan("a")
            self.end("a")
            self.assertNotIn("planJobs", self.respond(status=503))
            self.assertNotIn("planJobs", self.respond(within=3, checkpointWrite={"outcome": "CONFIRMED"}))

    def test_shutdown_waits_for_the_run_and_reports_its_end_before_it_leaves(self) -> None:
        self.become_primary("a", "b")
        self.plan("a")
        self.machine.leave(self.now)
        self.machine.stopped(self.now, self.grant)
        for _ in range(10):
            self.now += 30
            self.assertEqual(self.respond().keys() & {"holdingEpoch", "planJobs"}, {"holdingEpoch"})
        self.assertIsNone(self.runs["a"].stop_reason(self.now))
        self.end("a", OSError("the password is Tr0ub4dor"))
        [asked] = self.plan()
        self.assertEqual((asked["startNone"], asked["lastRun"]["errorType"]), (True, "OSError"))
        self.assertNotIn("Tr0ub4dor", str(asked))
        self.assertTrue(self.request().leaves)

    def test_start_whose_response_was_lost_runs_before_the_release(self) -> None:
        self.become_primary("a")
        self.respond(status=503)
        self.machine.leave(self.now)
        self.machine.stopped(self.now, self.grant)
        self.request(within=3)
        self.assertTrue(self.plan("a")[0]["startNone"])
        self.assertEqual((list(self.runs), self.request().leaves), (["a"], False))

    def test_release_waits_only_some_seconds_for_a_node_that_records_nothing(self) -> None:
        self.become_primary("a")
        self.respond(jobPlan={"problem": "the cluster is full"})
        self.machine.leave(self.now)
        self.machine.stopped(self.now, self.grant)
        self.now += 5
        self.assertTrue(self.request().leaves)

    def test_end_of_a_run_is_worth_the_wait_for_a_new_leader(self) -> None:
        self.become_primary("a")
        self.plan("a")
        self.machine.leave(self.now)
        self.machine.stopped(self.now, self.grant)
        self.end("a")
        self.now += 19
        self.assertIn("planJobs", self.respond(status=503))
        self.now += 1
        self.assertTrue(self.request().leaves)

    def test_move_lets_other_jobs_and_the_work_continue_until_the_awaited_run_has_ended(self) -> None:
        self.become_primary("a", "b")
        self.plan("a", next_in=1)
        self.respond("DRAINING")
        self.now += 1
        self.assertEqual(self.request().body["work"], {"awaitedJob": "a"})
        self.assertFalse(self.plan("b", role="DRAINING")[0]["startNone"])
        self.assertFalse(self.grant.must_stop(self.now))
        for name in "ab":  # they overlap, and the lease still moves
            self.end(name)
            self.assertEqual(self.grant.stop_reason(self.now), "STEP_DOWN")
            self.machine.stopped(self.now, self.grant)
            self.assertTrue(self.plan(role="DRAINING", next_in=0)[0]["startNone"])
        self.assertEqual(self.request().body["holdingEpoch"], "0")

    def test_idle_primary_hands_over_at_once(self) -> None:
        self.become_primary("a")
        self.plan()
        self.respond("DRAINING")
        self.assertEqual(self.grant.stop_reason(self.now), "STEP_DOWN")
        self.machine.stopped(self.now, self.grant)
        self.assertEqual(self.request(within=0).body["holdingEpoch"], "0")

    def test_primary_that_gives_way_holds_nothing_back(self) -> None:
        gives_way: Any = {"role": "DRAINING", "jobRequests": {"givesWay": True}}
        self.become_primary("a", "b")
        self.plan("a", next_in=0, **gives_way)
        self.plan("b", **gives_way)
        self.end("a")
        self.assertFalse(self.plan(**gives_way)[0]["startNone"] or self.grant.must_stop(self.now))
        self.end("b")
        self.assertTrue(self.grant.must_stop(self.now))

    def test_hold_starts_no_run_until_it_has_passed(self) -> None:
        self.become_primary("a")
        self.plan(next_in=1, jobRequests={"holdForMs": "5000"})
        self.now += 4
        self.assertFalse("planJobs" in self.request().body or self.grant.must_stop(self.now))
        self.now += 1
        self.assertFalse(self.plan()[0]["startNone"])

    def test_cancelled_move_starts_runs_and_the_work_again(self) -> None:
        for has_stopped in (True, False):
            self.setUp()
            self.become_primary("a", "b")
            self.plan("a", next_in=0, role="DRAINING")
            self.plan("b", role="DRAINING")
            self.end("a")
            self.plan(role="DRAINING", next_in=0)
            if has_stopped:
                self.machine.stopped(self.now, self.grant)
            self.respond()
            self.assertFalse(self.plan()[0]["startNone"])
            if not has_stopped:
                self.machine.stopped(self.now, self.grant)
            self.assertEqual((self.grant.returned, self.grant.restarts, self.grant.must_stop(self.now)), (False,) * 3)

    def test_run_is_interrupted_only_for_its_causes(self) -> None:
        self.schedule("a", time_limit=2)
        self.become_primary("b", "c")
        self.plan("a", "b", "c")
        self.now += 2
        stops = [{"job": "b", "due": DUE}, {"job": "c", "due": format_time(MIDNIGHT - 60)}]
        self.respond(jobRequests={"stops": stops})
        self.assertIsNone(self.runs["c"].stop_reason(self.now))
        self.respond("DRAINING", within=1.1, jobRequests={"runsAtStop": "RUNS_AT_STOP_INTERRUPT"})
        for name in "abc":
            self.end(name)
        incidents = [each["lastRun"]["incident"] for each in self.plan(role="DRAINING")]
        self.assertEqual(incidents, ["JOB_INCIDENT_KIND_" + kind for kind in ("TIMED_OUT", "STOPPED", "INTERRUPTED")])

    def test_run_that_has_lost_its_lease_is_not_reported(self) -> None:
        self.become_primary("a")
        self.plan("a")
        self.now += 109
        self.machine.stopped(self.now, self.grant)
        self.assertEqual((self.runs["a"].stop_reason(self.now), self.machine.next_request(self.now)), ("LEASE_ENDED", None))
        self.end("a", OSError())
        self.assertEqual(self.request().body.keys() & {"holdingEpoch", "planJobs"}, {"holdingEpoch"})

    def test_error_after_an_interrupt_lets_the_lease_expire(self) -> None:
        self.become_primary("a")
        self.plan("a", jobRequests={"stops": [{"job": "a", "due": DUE}]})
        self.end("a", OSError())
        self.plan(role="DRAINING")
        self.machine.stopped(self.now, self.grant)
        self.assertIsNone(self.machine.next_request(self.now + 107))
        self.now += 108
        self.assertEqual(self.request().body["holdingEpoch"], "0")

    def test_work_that_throws_while_it_stops_releases_nothing(self) -> None:
        self.become_primary()
        self.machine.leave(self.now)
        self.machine.stopped(self.now, self.grant, OSError())
        self.assertEqual((self.machine.next_request(self.now), self.machine.over), (None, "left"))

    def test_reload_releases_the_lease_only_if_the_interrupted_run_does_not_throw(self) -> None:
        for error in (None, OSError()):
            self.setUp()
            self.become_primary("a")
            self.plan("a")
            self.respond("SUPERSEDED", reason="ROLE_REASON_REPLACED", epoch=0, leaseValidMs=0)
            self.machine.stopped(self.now, self.grant)
            self.end("a", error)
            request = self.machine.next_request(self.now)
            self.assertEqual(bool(request and request.leaves), error is None)

    def test_job_is_a_failing_part_from_its_third_failure_until_a_success(self) -> None:
        self.become_primary("a")
        reports = []
        for error in (OSError(), OSError(), EOFError(), None):
            self.plan("a")
            self.end("a", error)
            reports.append(self.request().body.get("work"))
        self.assertEqual(reports, [None, None, {"failingParts": [{"job": "a", "reason": "EOFError"}]}, None])

    def test_job_that_is_rejected_later_ends_the_membership_after_the_runs(self) -> None:
        self.become_primary("a")
        self.plan("a")
        self.schedule("b")
        self.respond(status=400, message="job_report.jobs[b] must be a valid job")
        self.machine.stopped(self.now, self.grant)
        self.assertEqual(len(self.respond()["jobReport"]["jobs"]), 1)
        self.end("a")
        self.plan()
        self.respond()
        self.assertEqual((self.machine.over, self.machine.failure), ("rejected", "job_report.jobs[b] must be a valid job"))

    def test_epoch_below_the_highest_is_refused_and_logged_once(self) -> None:
        self.become_primary()
        self.now += 109
        self.machine.stopped(self.now, self.grant)
        for epoch in (7, 1, 2):
            self.respond(epoch=epoch, within=31)
            self.assertIsNone(self.machine.grant)
        self.assertEqual(["epoch 1," in line for line in self.warnings() if "starts no work" in line], [True])

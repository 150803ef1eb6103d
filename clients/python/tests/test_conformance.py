"""The cases of clients/conformance, which every client of Coordinator must pass."""
import json
import random
import unittest
from pathlib import Path
from unittest import mock

from coordinator._checkpoints import Write
from coordinator._clock import LeaseClock
from coordinator._limits import shortened, spread_priority
from coordinator._process import ProcessWatch
from coordinator._state_machine import ConnectionClosed, MembershipStateMachine

TABLE = json.loads((Path(__file__).resolve().parents[2] / "conformance" / "cases.json").read_text("utf-8"))
NODES = ["http://n1", "http://n2", "http://n3"]
SOCKETS = ["unix:/run/agent/http.sock"]


class Run:
    """One case: the client with scripted nodes and clocks."""

    def __init__(self, progress_deadline, lease_ttl, supersedes=(), ends_with_process=False, nodes=None):
        self.monotonic, self.uptime = 1000.0, 5000.0
        self.clock = LeaseClock(lambda: self.monotonic, lambda: self.uptime)
        self.log = mock.Mock()
        self.writes = []
        process = {"pid": 7, "startTicks": "123", "firstMountId": 45}
        watch = ProcessWatch("billing", process, self.log) if ends_with_process else None
        self.machine = MembershipStateMachine(
            "billing", "billing-1", nodes or (SOCKETS if watch else NODES), 5, self.log, progress_deadline, supersedes, watch,
            leaseTtlMs=lease_ttl and str(lease_ttl * 1000),
        )
        self.sent = []
        self.expected = 0  # number of requests that the case has named
        self.grants = []
        self.poll()

    def poll(self):
        now, waiting = self.clock(), self.machine.in_flight
        if waiting and now >= waiting.sent + waiting.timeout:
            self.machine.failed(now, waiting, TimeoutError())
        request = self.machine.next_request(now)
        if request:
            assert not self.sent or int(request.body["seq"]) > int(self.sent[-1].body["seq"]), "seq must rise"
            assert request.body["incarnation"] == "5"
            reason = request.body.get("unelectableReason", "")
            assert len(reason) <= 256 and reason.encode("utf-8", "replace").decode() == reason, "a node rejects the reason"
            self.sent.append(request)
        if self.machine.grant and self.machine.grant not in self.grants:
            self.grants.append(self.machine.grant)

    def advance(self, seconds, until_request=False):
        end = self.monotonic + seconds
        self.poll()
        while not (until_request and len(self.sent) > self.expected):
            waiting = self.machine.in_flight
            wake = (waiting.sent + waiting.timeout if waiting else self.machine.due) - self.clock()
            left = end - self.monotonic
            # A machine that is due and sends nothing waits for its application.
            step = left if wake <= 0 or wake > left else wake + 1e-6
            self.monotonic += step
            self.uptime += step
            self.poll()
            if self.monotonic >= end:
                return

    def outcome(self, step, request):
        now = self.clock()
        if "firstFails" in step and request.node == self.sent[0].node:
            self.machine.failed(now, request, OSError("connection refused"))
            assert self.machine.failure is None
        elif "respond" in step:
            body = {**TABLE["response"], "seq": request.body["seq"], **step["respond"]}
            self.machine.answered(now, request, 200, "", json.dumps(body))
        elif "body" in step:
            self.machine.answered(now, request, 200, "", step["body"])
        elif "status" in step:
            self.machine.answered(now, request, step["status"], step.get("retryAfter", ""), step.get("error", ""))
        elif step["fail"] == "closed":
            self.machine.failed(now, request, ConnectionClosed())
        else:
            self.machine.failed(now, request, OSError(step["fail"]))
        self.poll()

    def works(self):
        now = self.clock()
        working = [grant.epoch for grant in self.grants if not grant.must_stop(now)]
        assert len(working) <= 1, "two epochs at once"
        return working[0] if working else 0

    def check(self, step):
        if step.get("only") == "stream":
            return
        if "request" in step:
            self.advance(step.get("within", 0.1), until_request=True)
            assert len(self.sent) > self.expected, "no request"
            request = self.sent[self.expected]
            self.expected += 1
            for name, value in step["request"].items():
                if name == "node":
                    assert (request.node == self.sent[0].node) == (value == "same")
                elif name == "wait":
                    assert value[0] <= request.wait <= value[1] + 1e-3, "waits %s" % request.wait
                elif name == "reasonBegins":
                    assert request.body["unelectableReason"].startswith(value), request.body["unelectableReason"]
                elif name == "lacks":
                    assert value not in json.dumps(request.body), request.body
                elif name == "failedEpoch":
                    assert request.body["work"]["failure"]["epoch"] == value, request.body
                elif name == "leave":
                    assert request.leaves == bool(value)
                else:
                    assert request.body.get(name) == value, "%s is %s" % (name, request.body.get(name))
        elif "atMost" in step:
            end, before = self.monotonic + step["for"], len(self.sent)
            while self.monotonic < end:
                self.expected = len(self.sent)
                assert self.expected - before <= step["atMost"], "too many requests"
                self.outcome(step, self.sent[-1])
                self.advance(end - self.monotonic, until_request=True)
            self.expected = len(self.sent)
        elif {"respond", "body", "status", "fail"} & step.keys():
            self.outcome(step, self.sent[step["to"] - 1 if "to" in step else -1])
        elif "works" in step:
            assert self.works() == step["works"], "works in epoch %d" % self.works()
        elif "hold" in step:
            self.advance(self.sent[-1].wait)
        elif "unelectable" in step:
            self.machine.set_unelectable(self.clock(), step["unelectable"] and shortened(step["unelectable"]))
        elif "stops" in step:
            assert self.grants[0].stop_reason(self.clock()) == step["stops"], self.grants[0].stop_reason(self.clock())
        elif "unwatched" in step:
            assert sum("no agent watches" in call[0][0] for call in self.log.warning.call_args_list) == step["unwatched"]
        elif "update" in step:
            self.machine.update(self.clock(), **step["update"])
        elif "progress" in step:
            self.machine.grant.progress(self.clock())
        elif "write" in step:
            self.writes.append(Write(self.grants[0].epoch, step["write"]))
            self.machine.write(self.clock(), self.writes[-1])
            self.poll()
        elif "written" in step:
            results = [each.error.reason if each.error else "CONFIRMED" if each.ended else "PENDING" for each in self.writes]
            assert results == step["written"], results
        elif "notices" in step:
            lines = [call[0][0] for call in self.log.warning.call_args_list]
            assert sum("stated lease" in line or "are not stored" in line for line in lines) == step["notices"]
        elif "shows" in step:
            status = self.machine.status(self.clock())
            shown = {"role": status.role, "reason": status.reason, "fails": status.failure is not None}
            shown["primary"] = status.primary and status.primary.address
            shown["signedToken"] = self.machine.grant and self.machine.grant.signed_token
            if self.machine.grant:
                shown.update(checkpoints=self.grants[-1].checkpoints.values, mayBeOld=self.grants[-1].checkpoints.may_be_old)
            assert {name: shown[name] for name in step["shows"]} == step["shows"], shown
        elif "pass" in step:
            self.advance(step["pass"])
            self.expected = len(self.sent)
        elif "silent" in step:
            self.advance(step["silent"])
            assert len(self.sent) == self.expected, "sent %s" % self.sent[-1].body
        elif "suspend" in step:
            self.uptime += step["suspend"]
        elif "setUptime" in step:
            self.uptime += step["setUptime"]
        elif "stopped" in step:
            self.machine.stopped(self.clock(), self.machine.grant, OSError(step["failure"]) if "failure" in step else None)
        elif "leave" in step:
            self.machine.leave(self.clock())
        else:
            assert self.machine.over == step["over"]


def _test(case):
    def test(self):
        self.addCleanup(random.seed)
        random.seed(case["name"])
        run = Run(
            case.get("progressDeadline", float("inf")), case.get("leaseTtl"), case.get("supersedes", ()), "endsWithProcess" in case
        )
        for number, step in enumerate(case["steps"], 1):
            try:
                run.check(step)
            except AssertionError as failed:
                self.fail("step %d, %s: %s" % (number, step, failed))

    test.__doc__ = case["name"]
    return test


class ConformanceTest(unittest.TestCase):
    """One test for each case."""

    def test_spread(self):
        for row in TABLE["spread"]:
            self.assertEqual(spread_priority(row["pool"], row["instance"], row["priority"]), row["sent"])


for index, each in enumerate(TABLE["cases"], 1):
    setattr(ConformanceTest, "test_%02d" % index, _test(each))

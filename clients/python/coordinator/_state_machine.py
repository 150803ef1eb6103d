"""State machine of one membership, without clock, threads or network. Times are in seconds of the lease clock.

It follows the rules in docs/reference/client-rules.md; clients/conformance tests them.
"""
import json
import math
import random
import re
from typing import Any, Dict, List, Optional, Sequence, Set, Tuple
from urllib.parse import quote

from ._checkpoints import Checkpoints, Write, not_primary
from ._endpoints import is_socket
from ._failure import describe, type_of
from ._grant import Grant
from ._job_term import JobNews, JobTerm, Run
from ._jobs import Job, JobList
from ._limits import shortened
from ._patience import Patience
from ._process import ProcessWatch
from ._status import Primary, Status
from ._stop_reason import StopReason

MAX_TIMEOUT = 20.0  # for a request; a node may delay its response for most of it, until something changes
MAX_LEASE = 86400.0
MIN_PAUSE, MAX_PAUSE = 0.05, 5.0  # between attempts while no node responds
START_ATTEMPTS = 21  # with pauses below a second, so that the wait for the role misses no node that starts in time
MAX_RETRY_AFTER = 30.0
STANDBY_PAUSE = 1.0  # between two long polls that a node doesn't hold
MAX_HASTY = 3  # such long polls in a row need no pause
LEAVE_PATIENCE = 5.0  # enough for the nodes to elect a leader
LEAVE_TIMEOUT = 2.0  # for one node, if there are others to try
AGENT_PAUSE = 0.25  # between attempts while the socket of an agent is closed
TRANSIENT = (408, 429, 500, 502, 503, 504)
MIN_WAIT, MAX_WAIT = 0.1, 16.0  # of a long poll
SHORT_WAITS = 3600.0  # how long polls stay shorter after a proxy has ended one
QUICK_WORK, STEADY_WORK = 1.0, 60.0  # work that returns earlier needs a rest; work that lasts longer resets the rests
MAX_REST = 15.0
MIN_RETURN, MAX_RETURN = 120.0, 600.0  # until the first node is tried again
RETURN_TIMEOUT = 2.0
MAX_NOTICES = 100


class ConnectionClosed(OSError):
    """A connection that had served earlier requests was closed without a response, as proxies do."""


class Request:
    def __init__(self, node: str, path: str, body: Dict[str, Any], sent: float, timeout: float, wait: float = 0.0):
        self.node, self.path, self.body, self.sent, self.timeout = node, path, body, sent, timeout
        self.wait = wait  # how long the node may delay its response

    @property
    def leaves(self) -> bool:
        return self.path.endswith(":leave")


class Response:
    """Response to a check-in. Values out of range never grant a lease."""

    def __init__(self, text: str):
        body = json.loads(text)
        self.role, self.reason = str(body["role"]), str(body["reason"])
        self.seq, self.nonce, epoch = int(body["seq"]), int(body["nonce"]), int(body["epoch"])
        self.epoch = epoch if 0 < epoch < 2**53 else 0
        valid, following = int(body["leaseValidMs"]) / 1000, int(body["nextCheckInMs"]) / 1000
        self.valid = valid if 0 <= valid <= MAX_LEASE else 0.0
        self.next_check_in = min(max(following, MIN_PAUSE), 7200.0)
        self.signed_token = str(body.get("signedFencingToken") or "")
        self.next_in_line, self.paused = tuple(map(str, body.get("nextInLine") or ())), bool(body.get("paused"))
        stored, written = body.get("checkpoints"), body.get("checkpointWrite") or {}
        self.checkpoints = None
        if stored is not None:
            self.checkpoints = Checkpoints(dict(stored.get("values") or {}), bool(stored.get("mayBeOld")))
        self.write_outcome = str(written.get("outcome", "")).replace("CHECKPOINT_OUTCOME_", "")
        self.write_message, self.notice = str(written.get("message", "")), str(body.get("leaseTtlNotice") or "")
        self.budget_notice = str(body.get("budgetNotice") or "")
        self.process_watch = None if body.get("processWatch") is None else dict(body["processWatch"])
        self.jobs = JobNews(body)
        self.primary = None
        known = body.get("primary") or {}
        if known.get("instanceId"):
            address, labels = str(known.get("address", "")), dict(known.get("labels") or {})
            self.primary = Primary(str(known["instanceId"]), int(known["epoch"]), address, labels)


class MembershipStateMachine:
    """Decides what to send and whether this instance is primary. One request is under way at a time.

    Call next_request() when `due`, and report what became of each request. Report the end of the work with stopped().
    """

    def __init__(
        self,
        pool: str,
        instance: str,
        nodes: Sequence[str],
        incarnation: int,
        log: Any,
        progress_deadline: float = math.inf,
        supersedes: Sequence[int] = (),
        process_watch: Optional[ProcessWatch] = None,
        near_nodes: Sequence[str] = (),
        jobs: Optional[JobList] = None,
        **attributes: Any
    ):
        self.grant: Optional[Grant] = None  # kept until its work has stopped and its writes have ended
        self.in_flight: Optional[Request] = None  # replaced when a later report voids its response
        self.due = 0.0
        self.over = ""  # "left", "superseded" or "rejected"
        self.failure: Optional[str] = None  # of the latest check-in
        self.registered = False  # whether the cluster has accepted this run
        self._supersedes = [str(run) for run in supersedes]  # earlier runs that are certainly dead
        self._process_watch = process_watch
        self._work_failure: Optional[Dict[str, str]] = None  # for a leave, until a node has confirmed the release
        self._jobs = JobList() if jobs is None else jobs
        self._starts: List[Tuple[Grant, Run]] = []  # runs that have yet to be taken
        self._asked_last = False  # whether the latest request had a question about jobs
        self._rejection: Optional[str] = None  # of a job that was declared after the first response
        self._silent_until = -math.inf  # while a lease expires that must not be released
        self._name = "%s/%s" % (pool, instance)
        self._path = "/v1/pools/%s/instances/%s" % (quote(pool, safe=""), quote(instance, safe=""))
        self._nodes = random.sample(nodes, len(nodes))  # not all instances begin at the first one
        self._nodes.sort(key=lambda node: node not in near_nodes)
        self._nodes.sort(key=lambda node: not is_socket(node))  # only an agent can watch the process
        self._first = self._nodes[0]
        self._return_at = math.inf  # when to try that node again
        self._returning = False  # whether the next request may do that
        self._identity = {"incarnation": str(incarnation)}
        self._log = log  # must not block
        self._attributes = {name: value for name, value in attributes.items() if value}
        self._patience = Patience(int(self._attributes.get("leaseTtlMs", 0)) / 1000)
        self._seq = 0
        self._nonce = 0
        self._challenges = 0
        self._known = False  # whether it is known that no lease is held
        self._released = 0  # epoch that was given up, until a node has confirmed it
        self._highest = 0  # highest epoch that has been held
        self._has_warned_of_epoch = False  # below that one
        self._failures = 0
        self._leaving = False
        self._superseded = False
        self._notices: Set[str] = set()  # that were logged
        self._cluster_is_full = False
        self._gives_up = math.inf  # when leaving
        self._role = ""  # last logged role
        self._logged: Set[Tuple[str, str]] = set()  # failures logged since the last response
        self._response: Optional[Response] = None  # the latest one
        self._prompt = False  # whether the next response must not be delayed
        self._renew_by = 0.0  # when the next renewal must be confirmed
        self._interval = 0.0  # between check-ins, by the latest response
        self._max_wait, self._short_until = MAX_WAIT, 0.0
        self._cuts = 0  # long polls in a row that ended early without a response
        self._hasty = 0  # long polls in a row whose response came at once, without news
        self._listen_at = 0.0  # when the next long poll begins
        self._progress_deadline = progress_deadline
        self._unelectable: Optional[str] = None  # reason of the application
        self._unfit: Optional[str] = None  # reason of this client: the work has stalled, failed or returned at once
        self._fit_at = math.inf
        self._rests = 0  # in a row

    def next_request(self, now: float) -> Optional[Request]:
        """Returns the request that is due, if any. Only writes are sent between the end of a lease and that of its work."""
        self.expire(now)
        grant, self.due = self.grant, max(self.due, self._silent_until)
        if self.over or self.in_flight or now < self.due or (grant and now >= grant.end and not grant.writes):
            return None
        self._seq += 1  # for every attempt, also a retry
        body: Dict[str, Any] = dict(self._identity, seq=str(self._seq))
        verb, timeout, wait = ":checkIn", MAX_TIMEOUT, 0.0
        asks = self._asked_last = grant is not None and self._asks_next(now, grant)
        prompt = self._prompt or asks or bool(grant and grant.writes)
        node, returns = self._nodes[0], self._returning and not prompt and not self._leaving
        if returns:
            node, timeout = self._first, min(RETURN_TIMEOUT, self._interval / 4)
        if self._leaving and not grant:
            verb, timeout = ":leave", LEAVE_TIMEOUT if len(self._nodes) > 1 else LEAVE_PATIENCE
            if self._work_failure:
                body["work"] = {"failure": self._work_failure}
            self._gives_up = min(self._gives_up, now + LEAVE_PATIENCE)
        else:
            body.update(self._attributes)
            self._jobs.attach_to(body)
            if self._unelectable_reason is not None:
                body.update(electable=False, unelectableReason=self._unelectable_reason)
            if self._nonce:
                body["nonce"] = str(self._nonce)
            if self._supersedes and not self.registered:
                body["supersedes"] = self._supersedes
            if self._process_watch:
                self._process_watch.attach_to(body, node)
            if grant:
                body["holdingEpoch"] = str(grant.epoch)
                if asks:
                    body["planJobs"] = grant.jobs.question(grant.epoch, grant.may_start_runs(now))
                else:
                    grant.writes.attach_to(body)
                grant.attach_work_report(body)
                timeout = min(timeout, (grant.writes_end - now) / 2)  # leaves time to try another node
            elif self._released:
                body.update(holdingEpoch=str(self._released), release=True)
            elif self._known:
                body["holdingEpoch"] = "0"
            long_poll = "holdingEpoch" in body and not prompt and not returns and (not grant or self._listens(grant))
            timeout = min(timeout, self._patience.timeout(long_poll, self._failures))
            if long_poll:
                # A delayed renewal counts only when its response arrives. So no wait outlasts the interval.
                wait = min(self._max_wait, timeout * 0.8, (self._renew_by if grant else self._fit_at) - now)
                wait = wait if wait >= MIN_WAIT else 0.0
                verb += "?wait=%dms" % (wait * 1000) if wait else ""
        self._prompt = self._returning = False
        self.in_flight = Request(node, self._path + verb, body, now, max(timeout, MIN_PAUSE), wait)
        return self.in_flight

    def _asks_next(self, now: float, grant: Grant) -> bool:
        """Questions about jobs take turns with writes of checkpoints. While they fail, they also do so with renewals."""
        yields = self._asked_last and (bool(grant.writes) or self._failures > 1)
        return not yields and not grant.writes.is_under_way and grant.time_to_question(now) <= 0

    def _listens(self, grant: Grant) -> bool:
        """Whether news matter to the primary. While runs delay a stop, an operator may end them, or cancel the move."""
        return not grant.stop or bool(grant.jobs.runs)

    def answered(self, now: float, request: Request, status: int, retry_after: str, text: str) -> None:
        """A node has responded."""
        if request is not self.in_flight:
            return
        if request.leaves and status not in TRANSIENT:  # also if it is rejected
            self._left()
        elif status == 400 and self._response and self._jobs.has_new_jobs(request.body) and "job_report.jobs" in text:
            self._reject_new_jobs(now, _message(text))
        elif self.grant and "planJobs" in request.body and status < 500 and status not in (200, *TRANSIENT):
            self.grant.jobs.refused(now, "%d: %s" % (status, _message(text)))
            self._repeat(now)
        elif status == 400 and "checkpointWrite" in request.body and '"STALE_SEQUENCE"' in text:
            # A proxy may have sent the request twice, and the first copy was applied.
            self._retry(now, "%d: %s" % (status, _message(text)), str(status), 0.0)
        elif self.grant and "checkpointWrite" in request.body and status in (401, 403):
            self.grant.writes.denied("%d: %s" % (status, _message(text)))
            self._repeat(now)
        elif self.grant and "checkpointWrite" in request.body and status < 500 and status not in (200, *TRANSIENT):
            self.grant.writes.rejected("%d: %s" % (status, _message(text)))
            self._repeat(now)
        elif status == 400 and not self._response and '"INVALID_FIELD"' in text:
            self.over, self.in_flight, self.failure = "rejected", None, _message(text)
            self._log.warning("%s: the cluster can never accept this instance: %s", self._name, self.failure)
        elif status in (502, 504) and self._shortens_waits(now, request, certain=status == 504):
            self._repeat(now)
        elif status != 200:
            delay = float(retry_after) if retry_after.isdecimal() else 0.0
            # Other errors need a correction by the operator.
            self._retry(now, "%d: %s" % (status, _message(text)), str(status), delay if status in TRANSIENT else 5.0)
        else:
            try:
                response = Response(text)
                if response.seq != self._seq:
                    raise ValueError("the response belongs to another check-in")
            except Exception as failed:  # whatever is wrong with it, this instance must continue
                self._retry(now, "unusable response: %s" % failed, "unusable", 0.0)
            else:
                self._apply(now, request, response)

    def failed(self, now: float, request: Request, why: Exception) -> None:
        """There was no response."""
        if request is not self.in_flight:
            return
        if self._shortens_waits(now, request, certain=False):
            self._repeat(now)
        elif isinstance(why, ConnectionClosed) and now - request.sent < 1:  # while it was idle
            self._repeat(now, prompt=self._prompt or not request.wait)
        elif isinstance(why, ConnectionClosed):  # the node may have failed, for all of its clients
            self._repeat(now + self._spread(now))
        else:
            self._retry(now, str(why) or type(why).__name__, type(why).__name__, 0.0)
            if request.leaves and not self._response and self._failures >= len(self._nodes):
                self._left()  # there is nothing to leave
        if is_socket(request.node) and is_socket(self._nodes[0]):
            # A restarted agent watches this process only after its next check-in. An attempt costs the cluster nothing.
            self.due = min(self.due, now + AGENT_PAUSE)

    def stopped(self, now: float, grant: Grant, failure: Optional[BaseException] = None, began: bool = True) -> None:
        """The work of this grant has stopped. Gives up the lease if nothing else has asked it to stop."""
        self.expire(now)
        if grant.restarts and failure is None and not grant.must_stop(now):
            grant.restarts = False
        elif not grant.returned:  # otherwise an exception may have cut an earlier call short
            asked = grant.must_stop(now) or grant.restarts
            grant.ask_to_stop(now, "RELEASED")
            if asked and isinstance(failure, Exception):
                self._withhold_release(now, grant, "the work")
            grant.returned, grant.releases, grant.has_failed = True, not asked, failure is not None
            if began:
                self._work_ended(now, grant, asked, failure)
        self._give_up(now, grant)
        self.expire(now)

    def schedule(self, now: float, job: Job) -> None:
        self._jobs.add(job)
        self._report_soon(now)

    def ask_about_jobs(self, now: float) -> bool:
        """Ends a pause or a long poll if a question about jobs is due. Returns whether it has."""
        self.expire(now)
        is_idle = self.in_flight.wait > 0 if self.in_flight else not self._failures and now < self.due
        if not (is_idle and self.grant and self.grant.time_to_question(now) <= 0):
            return False
        self._send_now(now)
        return True

    def take_starts(self) -> List[Tuple[Grant, Run]]:
        """Returns the runs that must start now. Report the end of each with run_ended()."""
        starts, self._starts = self._starts, []
        return starts

    def run_ended(self, now: float, grant: Grant, run: Run, error: Optional[BaseException]) -> None:
        self.expire(now)
        if error is not None and run.stop_reason(now):
            self._withhold_release(now, grant, str(run))
        grant.jobs.ended(now, run, error)
        self._give_up(now, grant)
        self.ask_about_jobs(now)

    def _withhold_release(self, now: float, grant: Grant, what: str) -> None:
        if now < grant.writes_end:
            grant.withhold_release(now)
            line = "%s: %s has failed while it stopped, and may still act on a server. No lease is released for %.0f s"
            self._log.warning(line, self._name, what, grant.valid)

    def _reject_new_jobs(self, now: float, message: str) -> None:
        """As at the first contact, but the work and the runs end first."""
        self._rejection = message
        self._log.warning("%s: leaves the pool, because the cluster rejects a job: %s", self._name, message)
        self._jobs.withdraw_new_jobs()
        self._repeat(now)
        self.leave(now)

    @property
    def leaving(self) -> bool:
        return self._leaving

    @property
    def awaits_role(self) -> bool:
        return not (self.registered or self.over or self._leaving)

    def failed_after_all(self, now: float, grant: Grant, failure: BaseException) -> None:
        """Adds an error to the release of work that has stopped without being asked to, unless that was sent already."""
        if grant.releases and (grant is self.grant or (self._released == grant.epoch and not self.in_flight)):
            self._fit_at = now + MAX_REST
            self._report_failure(now, grant, failure)

    def _report_failure(self, now: float, grant: Grant, failure: BaseException) -> None:
        self._unfit = shortened(_end_of_work(grant.epoch, "has failed", now - grant.begin, type_of(failure)))
        self._work_failure = {"epoch": str(grant.epoch), "reason": self._unfit}

    def _give_up(self, now: float, grant: Grant) -> None:
        """Ends the grant if nothing runs any more, and a node has recorded that."""
        if grant.stopped or not grant.returned or grant.holds or grant.jobs.runs:
            grant.settles_by = math.inf
            return
        grant.settles_by = min(grant.settles_by, now + grant.jobs.patience)
        if grant.jobs.unsettled and now < min(grant.end, grant.settles_by):
            return
        if grant is self.grant:
            if self._unfit and self._fit_at == math.inf:  # it has stalled
                self._fit_at = now + 1
            grant.end = min(grant.end, now + LEAVE_PATIENCE)  # for writes that still wait
            grant.replaced_end = min(grant.replaced_end, now + LEAVE_PATIENCE)
        grant.stopped = True

    def write(self, now: float, write: Write) -> None:
        """Sends a write of checkpoints after the earlier ones, if its epoch is held."""
        self.expire(now)
        grant = self.grant
        if not grant or grant.epoch != write.epoch or grant.stopped or now >= grant.writes_end:
            write.end(not_primary(write.epoch))
            return
        grant.writes.add(write)
        if len(grant.writes) == 1:
            self._report_soon(now)

    def update(self, now: float, **attributes: Any) -> None:
        """Changes these attributes."""
        changed = {name: value for name, value in {**self._attributes, **attributes}.items() if value}
        if changed != self._attributes:
            self._attributes = changed
            self._report_soon(now)

    def set_unelectable(self, now: float, reason: Optional[str]) -> None:
        """Asks the work to stop, and reports the reason. None: the instance is electable again."""
        if reason != self._unelectable:
            self._unelectable = reason
            if reason is not None and self.grant:
                self.grant.ask_to_stop(now, "UNELECTABLE")
            self._report_soon(now)
            self._log.info("%s: %s", self._name, "electable" if reason is None else "unelectable: " + reason)

    def status(self, now: float) -> Status:
        response, grant = self._response, self.grant
        holds = grant is not None and now < grant.end
        role, reason = ("UNKNOWN", "") if not response else (response.role[5:], response.reason[12:])
        if self.over or self._superseded:
            role = "SUPERSEDED" if self._superseded else "CLOSED"
        elif grant and holds:
            role = "DRAINING" if grant.must_stop(now) else "PRIMARY"
        elif response and role not in ("STANDBY", "UNELECTABLE"):
            role = "STANDBY"
        if not response:
            return Status(role, failure=self.failure, unelectable_reason=self._unelectable_reason)
        primary = response.primary
        if self.over or self._superseded or (primary and primary.epoch == self._highest and not holds):  # its own lease, which has ended
            primary = None
        reason = reason if response.role == "ROLE_" + role else ""
        return Status(
            role, reason, primary, response.next_in_line, response.paused, self.failure, self._unelectable_reason
        )

    def leave(self, now: float) -> None:
        """Asks the work to stop. Then the cluster is informed."""
        if self._leaving:
            return
        if self.grant:
            self.grant.ask_to_stop(now, "CLOSED")
        else:
            self._send_now(now)
        self._leaving = True  # last, so that a call that an exception cuts short can be repeated

    def _left(self) -> None:
        self.failure = self._rejection or self.failure
        self.over, self.in_flight = "superseded" if self._superseded else "rejected" if self._rejection else "left", None

    def _notice(self, text: str) -> None:
        if text and text not in self._notices and len(self._notices) < MAX_NOTICES:
            self._notices.add(text)
            self._log.warning("%s: the stated lease is not used: %s", self._name, text)

    def _send_now(self, now: float) -> None:
        self.in_flight = None  # its response is void from now on
        self.due, self._failures, self._prompt = now, 0, True

    def _report_soon(self, now: float) -> None:
        """Only a long poll is ended for a changed report. So frequent changes can't prevent all renewals."""
        self._prompt = True
        if self.in_flight.wait if self.in_flight else not self._failures:
            self._send_now(now)

    def _repeat(self, due: float, prompt: bool = True) -> None:
        """The node isn't at fault: the next request goes there too, and nothing is logged."""
        self.in_flight, self.due, self._prompt = None, due, prompt

    @property
    def _unelectable_reason(self) -> Optional[str]:
        return self._unfit if self._unelectable is None else self._unelectable

    def expire(self, now: float) -> None:
        """Applies the deadlines that have passed. Call it regularly, also while a request is under way."""
        grant = self.grant
        if grant and now >= grant.end and not grant.stop:
            self._log.warning("%s: the lease has ended", self._name)
            grant.ask_to_stop(now, "LEASE_ENDED")
        if grant and now >= grant.writes_end:
            grant.writes.lease_ended()
        if grant:
            self._advance_jobs(now, grant)
            self._give_up(now, grant)
        if grant and grant.stopped and not grant.writes:
            self._silent_until = grant.unsafe_until
            self._released = grant.epoch if grant.releases else 0
            self._send_now(now)
            self.grant, self._known = None, True
        if self._leaving and now < self._silent_until:
            self._left()  # without a request, which would release the lease
        if grant and grant.returned and grant.jobs.runs:
            grant.progress(now)  # only runs are left, and the deadline doesn't apply to them
        if grant and grant.stalls <= now < grant.end and not self._unfit and not grant.stopped:
            grant.ask_to_stop(now, "NO_PROGRESS")
            self._unfit = "the work has made no progress for %g s" % self._progress_deadline
            self._report_soon(now)
            self._log.warning("%s: %s, and must stop", self._name, self._unfit)
        if now >= self._fit_at and not self._work_failure:
            self._unfit, self._fit_at, self._prompt = None, math.inf, True
        if now >= self._short_until:
            self._max_wait = MAX_WAIT

    def _advance_jobs(self, now: float, grant: Grant) -> None:
        if now >= grant.end:
            grant.jobs.interrupt_all(now, "LEASE_ENDED")
        grant.jobs.advance(now)
        if grant.jobs.hands_over:
            grant.ask_to_stop(now, "STEP_DOWN")

    def _work_ended(self, now: float, grant: Grant, asked: bool, failure: Optional[BaseException]) -> None:
        """After work that fails or returns at once, the instance rests. Otherwise the lease would move all the time."""
        text = None if failure is None else describe(failure)
        how = "has failed" if text else "has stopped" if asked else "has ended"
        lasted = now - grant.begin
        line = _end_of_work(grant.epoch, how, lasted, text)
        rests = not asked and (failure is not None or lasted < QUICK_WORK)
        if lasted >= STEADY_WORK or not (asked or rests):
            self._rests = 0
        if rests:
            rest = min(MAX_REST, 2 ** min(self._rests, 10))
            self._rests += 1
            self._unfit, self._fit_at = shortened(line), now + rest
            if failure is not None:
                self._report_failure(now, grant, failure)
            if self._rests > 1:
                line += "; unelectable for %d s. The lease is held only while the work runs" % rest
        if grant.jobs.runs:
            line += "; its jobs still run"
        (self._log.warning if text or (rests and self._rests > 1) else self._log.info)("%s: %s", self._name, line)

    def _shortens_waits(self, now: float, request: Request, certain: bool) -> bool:
        """Halves the long polls if a proxy has ended this one. A node that fails looks the same, but only once."""
        lasted = now - request.sent
        if request.wait <= 1 or not 1 <= lasted < min(request.wait + 1, request.timeout):
            return False
        self._cuts += 1
        if not certain and self._cuts < 2:
            return False
        self._max_wait, self._short_until, self._cuts = max(1.0, request.wait / 2), now + SHORT_WAITS, 0
        line = "%s: a request to %s was ended after %.0f s; long polls now last %.0f s"
        self._log.info(line, self._name, request.node, lasted, self._max_wait)
        return True

    def _spread(self, now: float) -> float:
        """Pause before a new connection, so that the clients of a failed node don't arrive at once. Primaries first."""
        unit = min(1.0, self._interval / 15)
        if self.grant:
            return random.uniform(0, max(0.0, min(unit, (self.grant.end - now) / 8)))
        return 0.0 if self._leaving else unit * (random.random() if self._released else random.uniform(1, 5))

    def _end(self, now: float, reason: StopReason = "EPOCH_ENDED") -> None:
        if self.grant:
            self.grant.ask_to_stop(now, reason)
            self.grant.jobs.interrupt_all(now, reason)
            self.grant.end = min(self.grant.end, now)
            if now >= self.grant.writes_end:
                self.grant.writes.lease_ended()

    def _apply(self, now: float, request: Request, response: Response) -> None:
        self.expire(now)
        if self._logged:
            self._log.info("%s: %s responds", self._name, request.node)
            self._logged.clear()
        if response.role != self._role:
            role, reason = response.role.replace("ROLE_", ""), response.reason.replace("ROLE_REASON_", "")
            self._log.info("%s: %s (%s)", self._name, role, reason)
            self._role = response.role
        self.in_flight, self._failures, self._released = None, 0, 0
        self.due = now + response.next_check_in
        self._patience.record(response.next_check_in, min(request.wait, now - request.sent))
        last = self._response or response
        has_moved = _epoch(response) != _epoch(self._response)
        self._plan_long_poll(now, request, has_moved or response.role != last.role or response.reason != last.reason)
        self._response, self.failure, self._interval = response, None, self.due - request.sent
        if request.wait and now - request.sent >= request.wait:
            self._cuts = 0
        challenged = response.reason == "ROLE_REASON_PROVE_INCARNATION"
        self._nonce = response.nonce if challenged else 0
        self._challenges = self._challenges + 1 if challenged else 0
        self._notice(response.notice)
        if response.budget_notice and not self._cluster_is_full:  # only when it begins, because its numbers keep changing
            self._log.warning("%s: new labels, info or jobs are not stored: %s", self._name, response.budget_notice)
        self._cluster_is_full = bool(response.budget_notice)
        if not (self.grant and self.grant.releases):
            self._work_failure = None
        self._jobs.answered(request.body, response.jobs.stored_revision)
        if not challenged and response.role in ("ROLE_PRIMARY", "ROLE_DRAINING", "ROLE_STANDBY", "ROLE_UNELECTABLE"):
            self.registered = True
            if self._process_watch:
                self._process_watch.answered(request.node, response.process_watch)
        if self.grant:
            if response.checkpoints and (response.epoch == self.grant.epoch or response.write_outcome == "CONFIRMED"):
                self.grant.checkpoints = response.checkpoints
            has_checkpoints = response.checkpoints is not None
            self.grant.writes.answered(response.epoch, response.write_outcome, response.write_message, has_checkpoints)
        if response.role == "ROLE_SUPERSEDED":
            if self.grant and response.reason == "ROLE_REASON_REPLACED":
                self.grant.replaced_end = self.grant.writes_end
            self._end(now, "SUPERSEDED")
            self._superseded = True
            self.leave(now)  # so that the next run needn't wait for the end of this run's lease
        elif response.role in ("ROLE_PRIMARY", "ROLE_DRAINING"):
            self._apply_primary(now, request, response)
        elif response.role in ("ROLE_STANDBY", "ROLE_UNELECTABLE"):
            self._end(now)
            self._known = self._known or not challenged
            if self._challenges == 1:
                self.due = now  # proves at once that this run is alive
            elif not challenged:
                self.due = now if has_moved else min(self.due, self._listen_at)
        # A role of a later release grants nothing, and a lease that is held continues to its end.
        self._plan_return(now, request)
        if self._prompt or self._returning:  # prompt: the report has changed meanwhile
            self.due = min(self.due, now + MIN_PAUSE)
        if (self.grant.writes or self.grant.time_to_question(now) <= 0) if self.grant else self._leaving:
            self.due = now
        self.expire(now)  # the release may have waited for this response

    def _plan_long_poll(self, now: float, request: Request, has_news: bool) -> None:
        """Only an open long poll lets the cluster reach this instance, so one follows each response."""
        if not request.wait:
            self._listen_at = now + MIN_PAUSE  # saves a recall if another write follows
            return
        was_held = now - request.sent >= min(request.wait, STANDBY_PAUSE)
        self._hasty = 0 if has_news or was_held else self._hasty + 1
        self._listen_at = now if self._hasty <= MAX_HASTY else request.sent + STANDBY_PAUSE

    def _plan_return(self, now: float, request: Request) -> None:
        """Tries the first node again after some minutes, so that a restarted node gets its share of the clients back."""
        if request.node == self._first:
            place = self._nodes.index(self._first)
            self._nodes, self._return_at = self._nodes[place:] + self._nodes[:place], math.inf
        elif self._return_at == math.inf or now >= self._return_at:
            self._returning = now >= self._return_at
            pause = STANDBY_PAUSE if is_socket(self._first) else random.uniform(MIN_RETURN, MAX_RETURN)
            self._return_at = now + pause

    def _apply_primary(self, now: float, request: Request, response: Response) -> None:
        draining, end = response.role == "ROLE_DRAINING", request.sent + response.valid
        grant = self.grant
        if grant and grant.epoch == response.epoch:
            if now < grant.end and not grant.stopped:
                grant.end = max(grant.end, end)
                if "planJobs" in request.body:
                    self._starts += [(grant, run) for run in grant.jobs.answered(now, response.jobs)]
            if not draining and not self._leaving and self._unelectable_reason is None and grant.resume(now):
                self._log.info("%s: the move was cancelled; epoch %d continues", self._name, grant.epoch)
        elif response.epoch <= self._highest or draining or self._leaving or self._unelectable_reason is not None:
            # It has ended here, or ends before it begins.
            if response.epoch > self._highest:
                self._end(now)
            elif 0 < response.epoch < self._highest:
                self._warn_of_old_epoch(response.epoch)
            self._known, self._highest = True, max(self._highest, response.epoch)
            if request.body.get("holdingEpoch") != "0":
                self.due = now
        elif now < end:
            self._end(now)  # the work of an older grant may still be stopping
            self._highest, self._has_warned_of_epoch = response.epoch, False
            self.grant = Grant(response.epoch, now, end, self._progress_deadline, JobTerm(self._jobs, self._name, self._log))
            self.grant.earlier_holds = grant.holds if grant else set()
            self.grant.checkpoints = response.checkpoints or Checkpoints(may_be_old=True)
            if response.checkpoints is None:
                line = "%s: the agent or node at %s has delivered no checkpoints. Upgrade it first"
                self._log.warning(line, self._name, request.node)
        elif response.valid:
            self.due = now + MIN_PAUSE  # the response came too late
        grant = self.grant
        if grant and grant.epoch == response.epoch:
            grant.signed_token = response.signed_token or grant.signed_token
            grant.valid = max(grant.valid, response.valid)
            grant.jobs.follow(now, response.jobs, draining)
            self._advance_jobs(now, grant)
            self._plan_renewal(now, grant)

    def _plan_renewal(self, now: float, grant: Grant) -> None:
        """A long poll takes half an interval, so that the following one ends with the interval."""
        self._renew_by = self.due
        wait = min(self._max_wait, self._interval / 2)
        if wait >= MIN_WAIT and self._listens(grant):
            self.due = max(now, min(self.due - wait, self._listen_at))
            self._renew_by = min(self._renew_by, self.due + wait)

    def _warn_of_old_epoch(self, epoch: int) -> None:
        if not self._has_warned_of_epoch:
            self._has_warned_of_epoch = True
            self._log.warning(
                "%s: starts no work in epoch %d, because it has had epoch %d already. The cluster has probably been"
                " installed again without its data. Restore a backup, or restart this process and reset the epochs that"
                " your resources remember", self._name, epoch, self._highest
            )

    def _retry(self, now: float, why: str, kind: str, delay: float) -> None:
        """Selects the next node."""
        self.expire(now)
        request, node = self.in_flight, self._nodes[0]
        if request and request.node != node:  # an extra check-in at the first node
            self._repeat(now)
            return
        leaves = request and request.leaves
        self.in_flight, self._prompt = None, True
        self._nodes.append(self._nodes.pop(0))
        self._failures += 1
        if leaves:
            # If no node can serve, they may be electing a leader.
            self.due = now if self._failures < len(self._nodes) else now + random.uniform(0.25, 0.5)
            if now >= self._gives_up:
                self._left()  # a lease that the cluster still knows ends at its deadline
            return
        self.failure = "no check-in at %s: %s" % (node, why)
        if (node, kind) not in self._logged:
            self._logged.add((node, kind))
            self._log.warning("%s: %s", self._name, self.failure)
        doublings = 4 if not self._response and self._failures <= START_ATTEMPTS else 10
        pause = min(MAX_PAUSE, MIN_PAUSE * 2 ** min(self._failures, doublings)) * random.uniform(0.5, 1)
        if self._failures == 1 and request and now < request.sent + request.timeout:  # timeouts are spread already
            pause = max(pause, self._spread(now))
        left = self.grant.writes_end - now if self.grant else math.inf
        self.due = now + max(MIN_PAUSE / 2, min(pause + min(delay, MAX_RETRY_AFTER), left / 8))


def _end_of_work(epoch: int, how: str, lasted: float, failure: Optional[str]) -> str:
    return "the work of epoch %d %s after %.1f s%s" % (epoch, how, lasted, ": " + failure if failure else "")


def _epoch(response: Optional[Response]) -> int:
    return response.primary.epoch if response and response.primary else 0


def _message(text: str) -> str:
    try:
        return str(json.loads(text)["message"])[:300]
    except (ValueError, LookupError, TypeError, RecursionError):
        title = re.search(r"<(?:title|h1)>([^<]*)", text)  # not a response of Coordinator, but the page of a proxy
        return " ".join((title.group(1) if title else text).split())[:300]

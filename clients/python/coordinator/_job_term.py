"""The jobs in one term as primary, without clock, threads or network. Times are in seconds of the lease clock.

It follows the rules in docs/reference/job-protocol.md. A node plans the jobs; this decides when to ask it.
"""
import math
from datetime import datetime
from typing import Any, Dict, List, Mapping, Optional, Set

from ._failure import type_of
from ._jobs import Job, JobList, format_time, millis, parse_time
from ._stop_reason import StopReason

MAX_QUESTION = 100  # jobs
MAX_FAILING_PARTS = 8
FAILING = 3  # failed runs in a row
PROBLEM_PAUSE = 1.0
# How long a release waits for a node. After a failure of nodes, a majority serves again within 20 s.
ANSWER_PATIENCE, END_PATIENCE = 5.0, 20.0


class JobNews:
    """What a response says about jobs."""

    def __init__(self, body: Mapping[str, Any]) -> None:
        self.stored_revision = int(body.get("jobReportRevision") or 0)
        plan, requests = body.get("jobPlan") or {}, body.get("jobRequests") or {}
        self.planned = [PlannedJob(job) for job in plan.get("jobs") or ()]
        self.problem = str(plan.get("problem") or "")
        self.revision = int(requests.get("revision") or 0)
        self.hold = int(requests.get("holdForMs") or 0) / 1000
        self.gives_way = bool(requests.get("givesWay"))
        self.interrupts = requests.get("runsAtStop") == "RUNS_AT_STOP_INTERRUPT"
        self.stops = {(stop["job"], parse_time(stop["due"])) for stop in requests.get("stops") or ()}


class PlannedJob:
    def __init__(self, job: Mapping[str, Any]) -> None:
        self.name = str(job["name"])
        self.start = parse_time(job["start"]) if job.get("start") else None
        self.next = parse_time(job["next"]).timestamp() if job.get("next") else math.inf
        self.warnings = [str(warning) for warning in job.get("warnings") or ()]


class Run:
    """A run that the cluster has recorded as started."""

    def __init__(self, job: Job, due: datetime, begin: float) -> None:
        self.job, self.due, self.begin = job, due, begin
        self.times_out = begin + (job.time_limit or math.inf)
        self.interruption: Optional[StopReason] = None

    def stop_reason(self, now: float) -> Optional[StopReason]:
        return self.interruption or ("TIMED_OUT" if now >= self.times_out else None)

    def __str__(self) -> str:
        return f"the run of job {self.job.name} for {format_time(self.due.timestamp())}"


class Move:
    """A planned move of the lease, or the hold that precedes it."""

    def __init__(self, runs: Mapping[str, Run]) -> None:
        self.awaited = set(runs.values())  # those that were in progress when it began
        self.is_draining = self.gives_way = False
        self.hold_ends = -math.inf
        self.is_closing = False  # no further run starts


class JobTerm:
    """The runs of one grant, and the questions to the node that plans them."""

    def __init__(self, jobs: JobList, name: str, log: Any) -> None:
        self.runs: Dict[str, Run] = {}  # in progress, by the name of their job
        self.unsettled: Set[str] = set()  # jobs with an unreported end, or a question without an answer
        self._unreported: Set[str] = set()  # those with such an end
        self._jobs, self._name, self._log = jobs, name, log
        self._latest_wall = -math.inf
        self._next: Dict[str, float] = {}  # when to ask, by the wall clock; absent: now
        self._last_runs: Dict[str, Dict[str, str]] = {}
        self._failures: Dict[str, List[str]] = {}  # the causes of the latest failed runs in a row
        self._move: Optional[Move] = None
        self._revision = 0
        self._problem, self._paused_until = "", -math.inf

    @property
    def hands_over(self) -> bool:
        """Whether a move has waited long enough for the work to stop."""
        return self._move is not None and self._move.is_draining and self._move.is_closing

    @property
    def patience(self) -> float:
        """How long a release waits for the unsettled jobs. A run whose end stays unreported counts as interrupted."""
        return END_PATIENCE if self._unreported else ANSWER_PATIENCE

    def advance(self, now: float) -> None:
        """Applies the deadlines that have passed, and notices a wall clock that was set back."""
        wall = self._jobs.wall_clock()
        if wall < self._latest_wall:
            self._next.clear()
        self._latest_wall = wall
        for run in self.runs.values():
            if now >= run.times_out:
                self._interrupt(now, run, "TIMED_OUT")
        move = self._move
        if move and not move.is_draining and now >= move.hold_ends:
            self._move = None
        elif move:
            waits = bool(self.runs) if move.gives_way else not move.awaited.isdisjoint(self.runs.values())
            move.is_closing = move.is_closing or not waits

    def time_to_question(self, now: float, may_start: bool) -> float:
        """Returns 0 or less if a question is due."""
        if self.unsettled:
            return self._paused_until - now
        if not self._admits(may_start):
            return math.inf
        first = min((self._next.get(job.name, 0.0) for job in self._idle_jobs()), default=math.inf)
        return max(first - self._jobs.wall_clock(), self._paused_until - now)

    def question(self, epoch: int, may_start: bool) -> Dict[str, Any]:
        """Returns the field `planJobs`. Its jobs stay unsettled until a response has their answer."""
        wall, admits = self._jobs.wall_clock(), self._admits(may_start)
        due = [job for job in self._idle_jobs() if job.name in self.unsettled or (admits and self._is_due(job, wall))]
        due.sort(key=lambda job: self._next.get(job.name, 0.0))  # so that none waits for ever
        asked = []
        for job in due[:MAX_QUESTION]:
            self.unsettled.add(job.name)
            last_run = {"lastRun": self._last_runs[job.name]} if job.name in self._last_runs else {}
            asked.append({"job": job.description, "startNone": not admits, **last_run})
        return {"epoch": str(epoch), "now": format_time(wall), "jobs": asked}

    def answered(self, now: float, news: JobNews) -> List[Run]:
        """Applies the response to the latest question, and returns the runs that must start."""
        if news.problem or not news.planned:
            self.refused(now, news.problem or "the agent or node has ignored the question. Upgrade it first")
            return []
        self._problem = ""
        jobs, starts = {job.name: job for job in self._jobs.accepted}, []
        for planned in news.planned:
            if planned.name not in self.unsettled:
                continue
            self.unsettled.remove(planned.name)
            self._unreported.discard(planned.name)
            self._next[planned.name] = planned.next
            for warning in planned.warnings:
                self._log.warning("%s: job %s: %s", self._name, planned.name, warning)
            if planned.start:
                run = self.runs[planned.name] = Run(jobs[planned.name], planned.start, now)
                starts.append(run)
        return starts

    def refused(self, now: float, problem: str) -> None:
        self._paused_until = now + PROBLEM_PAUSE
        if problem != self._problem:
            self._problem = problem
            self._log.warning("%s: can't plan its jobs: %s", self._name, problem)

    def follow(self, now: float, news: JobNews, is_draining: bool) -> None:
        """Applies the requests of operators, which each response to the primary has."""
        if news.revision and news.revision != self._revision:
            self._revision = news.revision
            self._next.clear()
        for run in self.runs.values():
            if (run.job.name, run.due) in news.stops:
                self._interrupt(now, run, "STOPPED")
        if not is_draining and not news.hold:
            self._move = None
            return
        move = self._move = self._move or Move(self.runs)
        move.is_draining, move.gives_way, move.hold_ends = is_draining, news.gives_way, now + news.hold
        if news.interrupts:
            move.is_closing = True
            self.interrupt_all(now, "INTERRUPTED")
        self.advance(now)

    def interrupt_all(self, now: float, reason: StopReason) -> None:
        for run in self.runs.values():
            self._interrupt(now, run, reason)

    def ended(self, now: float, run: Run, error: Optional[BaseException]) -> None:
        """The end of a run that has lost its lease is never sent: the next primary reports it."""
        name = run.job.name
        incident = run.stop_reason(now) or (None if error is None else "FAILED")
        report = {"due": format_time(run.due.timestamp()), "durationMs": millis(now - run.begin)}
        if incident:
            report["incident"] = "JOB_INCIDENT_KIND_" + incident
        if incident == "FAILED" and error is not None:
            report["errorType"] = type_of(error)
        if incident in ("FAILED", "TIMED_OUT"):
            self._failures[name] = [*self._failures.get(name, ()), report.get("errorType", "time limit")][-FAILING:]
        elif not incident:
            self._failures.pop(name, None)
        self._last_runs[name] = report
        self.unsettled.add(name)
        self._unreported.add(name)
        del self.runs[name]
        self._next.pop(name, None)

    def attach_work_report(self, body: Dict[str, Any], delays_move: str, delays_work: str) -> None:
        """The last two name what is left over, or are empty."""
        parts = [{"member": "work", "reason": "waits for " + delays_work}] if delays_work else []
        parts += ({"job": job, "reason": causes[-1]} for job, causes in self._failures.items() if len(causes) >= FAILING)
        if parts:
            body.setdefault("work", {})["failingParts"] = parts[:MAX_FAILING_PARTS]
        awaited = next(iter(self.runs), delays_move)  # the oldest run
        if awaited and self._move and self._move.is_draining:
            body.setdefault("work", {})["awaitedJob"] = awaited

    def _admits(self, may_start: bool) -> bool:
        return may_start and not (self._move and self._move.is_closing)

    def _is_due(self, job: Job, wall: float) -> bool:
        return self._next.get(job.name, 0.0) <= wall

    def _idle_jobs(self) -> List[Job]:
        return [job for job in self._jobs.accepted if job.name not in self.runs]

    def _interrupt(self, now: float, run: Run, reason: StopReason) -> None:
        """The first reason stays."""
        if not run.interruption:
            run.interruption = run.stop_reason(now) or reason
            self._log.warning("%s: %s must stop (%s)", self._name, run, run.interruption)

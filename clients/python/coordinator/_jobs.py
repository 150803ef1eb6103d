"""The scheduled jobs that an application has declared, and their description in check-ins."""
import inspect
import random
import re
import time
from datetime import datetime, timedelta, timezone
from typing import Any, Callable, Dict, List, Optional, Union

from ._limits import check

MAX_JOBS = 1000
MAX_CRON = 256  # characters
YEAR = 365 * 86400

Duration = Union[timedelta, float]  # a number counts seconds

_NAME = re.compile(r"[A-Za-z0-9._:-]{1,64}")


class Job:
    """A function with its name, schedule and options. Only a node can check a cron line."""

    def __init__(
        self,
        name: str,
        when: Union[str, Duration],
        function: Callable[..., Any],
        catch_up: Duration,
        repeat_interrupted: bool,
        time_limit: Optional[Duration],
    ) -> None:
        check(isinstance(name, str) and _NAME.fullmatch(name), "the name of a job", "1 to 64 of [A-Za-z0-9._:-]", name)
        check(isinstance(repeat_interrupted, bool), "repeat_interrupted", "True or False", repeat_interrupted)
        _check_function(function)
        self.name, self.function = name, function
        self.time_limit = None if time_limit is None else _seconds("time_limit", time_limit, least=0.001)
        self.description: Dict[str, Any] = {
            "name": name,
            **_schedule(when),
            "catchUpMs": millis(_seconds("catch_up", catch_up, least=1)),
            "repeatInterrupted": repeat_interrupted,
            "timeLimitMs": millis(self.time_limit or 0),
            "stoppable": True,
        }


class JobList:
    """The jobs of a member, in the order of their declaration."""

    def __init__(self, wall_clock: Callable[[], float] = time.time) -> None:
        self.wall_clock = wall_clock
        self.accepted: List[Job] = []  # by a node; only these run
        self._jobs: Dict[str, Job] = {}
        self._first_revision = random.SystemRandom().getrandbits(48)  # differs from that of an earlier process
        self._stored_revision = 0

    def __len__(self) -> int:
        return len(self._jobs)

    def add(self, job: Job) -> None:
        check(job.name not in self._jobs, "the name of a job", "unique", job.name)
        check(len(self._jobs) < MAX_JOBS, "the number of jobs", f"at most {MAX_JOBS}", len(self._jobs) + 1)
        self._jobs[job.name] = job

    def attach_to(self, body: Dict[str, Any]) -> None:
        """Without jobs, the application still finds the records of jobs among its checkpoints."""
        if not self._jobs:
            return
        revision = self._first_revision + len(self._jobs)
        body["jobReport"] = {"revision": str(revision), "omitRecords": True}
        if revision != self._stored_revision:
            body["jobReport"]["jobs"] = [job.description for job in self._jobs.values()]

    def has_new_jobs(self, body: Dict[str, Any]) -> bool:
        """Whether this check-in describes a job that no node has accepted yet."""
        return len(_described(body)) > len(self.accepted)

    def answered(self, body: Dict[str, Any], stored_revision: int) -> None:
        self._stored_revision = stored_revision
        if self.has_new_jobs(body):
            self.accepted = [self._jobs[job["name"]] for job in _described(body)]

    def withdraw_new_jobs(self) -> None:
        """One of them is invalid, and would fail each renewal."""
        self._jobs = {job.name: job for job in self.accepted}


def millis(seconds: float) -> str:
    return str(round(seconds * 1000))


def parse_time(text: str) -> datetime:
    """The times of jobs are whole seconds in UTC."""
    return datetime.fromisoformat(text[:19]).replace(tzinfo=timezone.utc)


def format_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def _described(body: Dict[str, Any]) -> List[Dict[str, Any]]:
    return list(body.get("jobReport", {}).get("jobs", ()))


def _schedule(when: Union[str, Duration]) -> Dict[str, str]:
    if isinstance(when, str):
        check(when.strip() and len(when) <= MAX_CRON, "the cron line", f"1 to {MAX_CRON} characters", when)
        return {"cron": when}
    delay = _seconds("the delay", when, least=1)
    check(delay % 1 == 0, "the delay", "whole seconds", when)
    return {"delayMs": millis(delay)}


def _seconds(field: str, duration: Duration, least: float) -> float:
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    is_number = isinstance(seconds, (int, float)) and not isinstance(seconds, bool)
    check(is_number and least <= seconds <= YEAR, field, f"a timedelta or seconds, from {least:g} s to 365 days", duration)
    return seconds


def _check_function(function: Callable[..., Any]) -> None:
    # The body of a generator would never run.
    if not callable(function) or inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError(f"a job must be a function or a coroutine function, was {function!r}")
    try:
        inspect.signature(function, follow_wrapped=False).bind("due", "lease")
    except ValueError:  # some built-in functions have no signature
        pass
    except TypeError:
        raise TypeError(f"a job must accept two arguments, its due time and its lease; {function!r} doesn't") from None

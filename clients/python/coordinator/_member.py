import asyncio
import atexit
import functools
import inspect
import math
import os
import random
import threading
import time
from contextlib import suppress
from datetime import datetime, timedelta
from numbers import Real
from typing import (
    Any, Awaitable, Callable, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple, TypeVar, Union, overload
)

from . import _termination
from ._activity import Activities, Activity, current_activities
from ._changes import CHECK, Changes
from ._checkpoints import Checkpoints, Write, not_primary
from ._child_processes import watch_child_processes
from ._clock import LeaseClock
from ._connection_file import connection_file_of, refuse_secrets
from ._coroutines import POLL, cancel, start_task, until_stop
from ._endpoints import endpoints
from ._failure import describe
from ._grant import Grant
from ._http import Transport
from ._instance_id import default_instance_id
from ._job_runner import JobRunner
from ._job_term import Run
from ._jobs import Duration, Job, JobList
from ._lease import WRITE_POLL, Lease
from ._limits import (
    MAX_INSTANCE, check_name, check_resource, checked_attributes, checked_lease_ttl, shortened, spread_priority
)
from ._log import LOG, Log
from ._process import ProcessWatch, process_identity, this_process
from ._site import default_site, nodes_near, with_site
from ._standalone import StandaloneNode
from ._state_directory import StateDirectory
from ._state_machine import LEAVE_PATIENCE, MembershipStateMachine
from ._status import Primary, Status

_EXIT_PATIENCE = 10.0  # seconds for the work when the process ends
_FIRST_RESPONSE = 10.0  # seconds after the start until which anything waits for the role
_UNATTENDED = 10.0  # seconds between a loop that is left and the warning that the `with` block continues
_LINGER = 0.25  # seconds between a loop that is left and the release of its lease; usually the instance leaves first

JobFunction = TypeVar("JobFunction", bound=Callable[[datetime, Lease], Any])


class Superseded(Exception):
    """Another run has replaced this instance, or an operator has evicted it. This run must not join again."""


class Rejected(ValueError):
    """The cluster can never accept the check-ins of this instance, because a value is invalid."""


class Member:
    """Instance of a pool. It checks in inside of a `with` block, and leaves at its end.

        with Member("billing") as member:
            for lease in member:  # waits until this instance is primary
                while not lease.must_stop():
                    work(lease.epoch)

    The instance holds the lease for as long as the body of the loop runs. If the body ends early, another instance takes
    over. After `break`, the lease lasts until the block ends or the next loop begins. Other threads than that of the `with`
    block may run the loop; their lease ends with their loop, and the block ends when their work has stopped.

    Without `instance`, the id is the host name with a random suffix. If the application has no handler for SIGTERM, the
    instance leaves before that signal ends the process.

    `connection_file` is the path or the content of a file of `coordctl setup`, with the nodes, the CA and a token;
    `nodes`, `ca` and `token_file` replace its parts. The default is the variable COORDINATOR_CONNECTION_FILE, unless
    other nodes are named.

    The label `site` names the site of this instance; the default is the variable COORDINATOR_SITE, or the site of the
    connection file. The nodes of that site are used first.

    `nodes` are the URLs of the cluster, as a list or as one text; the default is the variable COORDINATOR_URLS.

    `ca`, `certificate`, `key` and `token_file` are paths of PEM files and of a file with an access token. They are read
    again for every request.

    Work that doesn't call progress() for `progress_deadline` seconds must stop, and the instance is unelectable until it
    has. `signed_tokens_for` names a resource that verifies signed tokens. With `standalone`, for development, there is
    no cluster and every instance is primary.

    `lease_ttl` states the lease of the pool, in seconds; an operator's settings win. With `spread`, each pool prefers
    another instance; a higher `priority`, from -999 to 999, still wins.

    With `ends_with_process`, the agent at `unix:PATH` ends the lease as soon as this process has exited. Child processes
    must not continue the work then. With `state_dir`, a local directory, a restarted process doesn't wait for its own lease.
    """

    def __init__(
        self,
        pool: str,
        instance: Optional[str] = None,
        nodes: Union[str, Sequence[str], None] = None,
        *,
        address: str = "",
        priority: int = 0,
        ca: Optional[str] = None,
        certificate: Optional[str] = None,
        key: Optional[str] = None,
        token_file: Optional[str] = None,
        labels: Optional[Mapping[str, str]] = None,
        signed_tokens_for: Optional[str] = None,
        progress_deadline: Optional[float] = None,
        standalone: bool = False,
        lease_ttl: Optional[float] = None,
        spread: bool = False,
        ends_with_process: bool = False,
        state_dir: "Union[str, os.PathLike[str], None]" = None,
        connection_file: "Union[str, os.PathLike[str], None]" = None
    ):
        connection = None if standalone is True else connection_file_of(connection_file, nodes)
        refuse_secrets(
            nodes=nodes or os.environ.get("COORDINATOR_URLS"), ca=ca, certificate=certificate, key=key, token_file=token_file
        )
        if connection:
            nodes = nodes or connection.urls
        if instance is None and state_dir is not None:
            raise ValueError("state_dir needs an instance id that stays the same across restarts; pass it as `instance`")
        self._named_in = this_process() if instance is None else None  # the process that has drawn the id
        instance = default_instance_id() if instance is None else instance
        self._pool, self._instance, self._name = pool, instance, "%s/%s" % (pool, instance)
        self._nodes = endpoints(nodes, "https" if connection or ca or certificate or key else "http")
        if not pool or not instance or not self._nodes:
            raise ValueError("a member needs a pool, an instance and the URL of a node")
        check_name("pool", pool, 253)
        check_name("instance", instance, MAX_INSTANCE)
        if not isinstance(spread, bool):
            raise ValueError("spread must be True or False, was %r" % (spread,))
        if not isinstance(ends_with_process, bool):
            raise ValueError("ends_with_process must be True or False, was %r" % (ends_with_process,))
        if state_dir is not None and not os.fspath(state_dir):
            raise ValueError("state_dir must be the path of a directory, was empty")
        self._state_dir = None if state_dir is None or standalone else os.fspath(state_dir)
        self._state: Optional[StateDirectory] = None
        self._spread, self._ends_with_process = spread, ends_with_process and not standalone
        self._site = default_site(connection)
        self._near_nodes = nodes_near(with_site(labels, self._site), connection)
        self._attributes = self._checked_attributes(address, priority or 0, {} if labels is None and self._site else labels)
        if lease_ttl is not None:
            self._attributes["leaseTtlMs"] = checked_lease_ttl(lease_ttl)
        if signed_tokens_for is not None:
            check_resource(signed_tokens_for)
            self._attributes["fencingAudience"] = signed_tokens_for
        if progress_deadline is not None and not (isinstance(progress_deadline, Real) and progress_deadline > 0):
            raise ValueError("progress_deadline must be a number of seconds above 0, was %r" % (progress_deadline,))
        if not isinstance(standalone, bool):  # the text "false" would make every instance primary
            raise ValueError("standalone must be True or False, was %r" % (standalone,))
        self._progress_deadline = progress_deadline or math.inf
        self._unelectable: Optional[str] = None  # until the `with` block begins
        self._clock = LeaseClock()
        self._transport: Union[Transport, StandaloneNode] = (
            StandaloneNode(instance) if standalone else Transport(ca, certificate, key, token_file, self._tick, connection)
        )
        self._lock = threading.RLock()  # guards the state machine
        self._changes = Changes()
        self._process = 0  # that entered the `with` block
        self._worker: Optional[threading.Thread] = None  # that runs the body of the loop
        self._task: "Optional[asyncio.Future[Any]]" = None  # the work of run()
        self._lease: Optional[Lease] = None  # of the work that has begun last
        self._jobs, self._runner = JobList(), JobRunner(self)
        self._body_ended: Optional[Tuple[Grant, float]] = None  # with the pause before the release; see _settle
        self._block_thread: Optional[threading.Thread] = None  # that entered the `with` block
        self._kept: Optional[Grant] = None  # whose loop that thread has left
        self._unattended_since = math.inf  # when another thread has left the loop
        self._loop_thread: Optional[threading.Thread] = None  # of run()
        self._takes_leases = False  # whether start(), run() or the loop has begun
        self._listeners: List[Callable[[Optional[Primary]], Any]] = []
        self._ended = False  # whether the check-ins have ended

    def __enter__(self) -> "Member":
        if self._process:
            raise RuntimeError("a member can be used only once")
        watch_child_processes()
        with self._lock:
            if self._named_in not in (None, this_process()):
                self._draw_another_id()
            # Identifies this run. Not chosen earlier, because processes that are forked would share it.
            incarnation = random.SystemRandom().randint(1, 2**63 - 1)
            self._log = Log("coordinator-log-" + self._name)
            if self._state_dir:
                try:
                    self._state = StateDirectory(self._state_dir, self._pool, self._instance, incarnation, self._log)
                except BaseException:
                    self._log.close()
                    raise
            dead = self._state.earlier_runs if self._state else ()
            watch = ProcessWatch(self._name, process_identity(), self._log) if self._ends_with_process else None
            self._machine = MembershipStateMachine(
                self._pool, self._instance, self._nodes, incarnation, self._log, self._progress_deadline, dead, watch,
                self._near_nodes, self._jobs, **self._attributes
            )
            self._activities = Activities(self._name, self._log)
            self._joined, self._block_thread = self._clock(), threading.current_thread()
            self._process = this_process()
            if isinstance(self._transport, StandaloneNode):
                self._log.warning("%s: standalone: there is no cluster, and every instance is primary", self._name)
            else:
                self._log.info("%s: checking in at %s", self._name, ", ".join(self._nodes))
            self._machine.set_unelectable(self._clock(), self._unelectable)
            self._start_thread("", self._run)
            # A daemon thread never reaches the end of its `with` block. Under the lock, this precedes the first check-in.
            atexit.register(self._leave, _EXIT_PATIENCE)
            _termination.add(self)
            if self._jobs:
                self._start_thread("jobs-", self._runner.dispatch)
            for listener in self._listeners:
                self._start_thread("listener-", self._notify, listener)
        return self

    def _draw_another_id(self) -> None:
        """Forks would replace each other with the id of their parent."""
        self._instance = default_instance_id()
        self._name = "%s/%s" % (self._pool, self._instance)
        self._attributes.update(self._checked_attributes(None, self._priority, None))
        if isinstance(self._transport, StandaloneNode):
            self._transport = StandaloneNode(self._instance)

    def __exit__(self, _: Any = None, error: Optional[BaseException] = None, *__: Any) -> None:
        try:
            if self._process == this_process() and error is not None and _is_failure(error) and not self._machine.over:
                self._log.warning("%s: leaves the pool because of %s", self._name, describe(error))
                with self._lock:  # the history of the pool names the type of the error
                    grant = self._working
                    if grant and not self._works_elsewhere():
                        self._stopped(grant, error)
                        self._machine.failed_after_all(self._clock(), grant, error)
        finally:
            self._leave(math.inf)

    def __iter__(self) -> Iterator[Lease]:
        self._takes_leases = True
        in_block = threading.current_thread() is self._block_thread
        if self._kept:
            self._body_ended, self._kept = (self._kept, 0.0), None
            self._settle()
        while True:
            if self._process != this_process():
                raise RuntimeError("a member works only in its `with` block, and only in the process that entered it")
            seen = self._changes.count
            self._log.flush()
            with self._lock:
                lease = None if self._works_elsewhere() else self._next_lease()
                if lease is None and self._machine.over == "left":
                    _termination.exit_if_signalled()
                    return
            if lease is None:
                self._changes.wait(seen, CHECK)
                continue
            pause = _LINGER
            try:
                lease._activity.enter()
                yield lease
                pause = 0.0
            finally:
                if pause and in_block:  # the block works like a lock
                    self._kept = lease._grant
                else:
                    self._body_ended = lease._grant, pause
                    self._settle()

    def start(self, work: Optional[Callable[[Lease], Any]] = None) -> "Member":
        """For servers that own the main thread, without a `with` block: runs `work(lease)` in a thread of its own while
        this instance is primary. Work that fails is logged, and runs again after a rest or on another instance.

        Without `work`, the instance only runs its jobs.

        The instance leaves at close(), or when the process ends normally.
        """
        if work is None:
            self._check_without_work()
            work = _hold
        if not callable(work) or inspect.iscoroutinefunction(work) or inspect.isgeneratorfunction(work):
            raise TypeError("start() needs a plain function, was %r; for a coroutine, use `await member.run(work)`" % (work,))
        self.__enter__()
        self._takes_leases = True
        self._start_thread("work-", self._work, work)
        return self

    def wait(self) -> None:
        """Keeps the program running after start(), until a signal or close() ends the membership.

        Raises Superseded or Rejected if the cluster ends it. The instance has left when this returns or raises.
        """
        if self._process != this_process():
            raise RuntimeError("call start() in this process before you wait")
        try:
            while True:
                seen = self._changes.count
                if self._ended:
                    break
                self._changes.wait(seen, CHECK)
        finally:
            self.close()
        _termination.exit_if_signalled()
        self._raise_if_dismissed()

    @overload
    def schedule(
        self, name: str, when: Union[str, Duration], job: None = None, *,
        catch_up: Duration = ..., repeat_interrupted: bool = ..., time_limit: Optional[Duration] = ...
    ) -> Callable[[JobFunction], JobFunction]: ...

    @overload
    def schedule(
        self, name: str, when: Union[str, Duration], job: JobFunction, *,
        catch_up: Duration = ..., repeat_interrupted: bool = ..., time_limit: Optional[Duration] = ...
    ) -> JobFunction: ...

    def schedule(
        self, name: str, when: Union[str, Duration], job: Optional[JobFunction] = None, *,
        catch_up: Duration = timedelta(days=1), repeat_interrupted: bool = False, time_limit: Optional[Duration] = None
    ) -> Any:
        """Calls `job(due, lease)` on the primary whenever it is due. Without `job`, returns a decorator.

        `when` is a cron line with its time zone, such as "0 3 * * * Europe/Berlin", or the delay after each run. Durations
        are a timedelta or seconds. A run starts at most `catch_up` late, and must stop at its `time_limit`. With
        `repeat_interrupted`, the next primary repeats a run that has lost its lease.

        A handover or a shutdown waits for a run. An exception is logged, and costs no lease. If a node rejects the cron
        line, the instance leaves the pool with Rejected.
        """
        def declare(function: JobFunction) -> JobFunction:
            self._add_job(Job(name, when, function, catch_up, repeat_interrupted, time_limit))
            return function

        return declare if job is None else declare(job)

    def _add_job(self, job: Job) -> None:
        if self._process not in (0, this_process()) or self._ended:
            raise RuntimeError("job %s would never run: its member is closed, or belongs to another process" % job.name)
        with self._lock:
            if not self._process:
                self._jobs.add(job)
                return
            self._machine.schedule(self._clock(), job)
            self._wake()
            if len(self._jobs) == 1:
                self._start_thread("jobs-", self._runner.dispatch)

    def wait_for_role(self) -> bool:
        """Waits until this instance knows whether it is primary.

        Call it after start(). It returns ten seconds after that start at the latest, and tells whether the role is known.
        """
        while self._awaits_role(blocking=True):
            self._changes.wait(self._changes.count, POLL)
        return self._knows_role()

    async def wait_for_role_async(self) -> bool:
        """wait_for_role() for asyncio. Create the task for run() first."""
        await asyncio.sleep(0)  # lets that task begin
        while self._awaits_role(blocking=False):
            await self._changes.wait_async(self._changes.count, POLL)
        return self._knows_role()

    def _knows_role(self) -> bool:
        if self._process != this_process():
            raise RuntimeError("call start() or run() in this process before you wait for the role")
        return self._machine.registered

    def _check_without_work(self) -> None:
        if self._progress_deadline < math.inf:
            raise ValueError("a member without work must not set progress_deadline: a job has a time_limit instead")

    def _awaits_role(self, blocking: bool) -> bool:
        """Whether the first lease may be about to begin."""
        if self._process != this_process():
            return False
        with self._lock:
            pending = self._machine.awaits_role or (self._can_take_lease(blocking) and self._running_grant() is not None)
            return pending and not self._working and self._clock() < self._joined + _FIRST_RESPONSE

    def _can_take_lease(self, blocking: bool) -> bool:
        """run() can't take the lease while the caller blocks its event loop."""
        return self._takes_leases and not (blocking and threading.current_thread() is self._loop_thread)

    @property
    def _working(self) -> Optional[Grant]:
        """The grant whose work has begun last."""
        return self._lease._grant if self._lease else None

    def _begin(self, name: str, grant: Grant, run: Optional[Run] = None) -> Lease:
        """Holds the lease for one call of the work or of a job."""
        activity = Activity(name, grant, run is not None, self._settle)
        self._activities.add(activity)
        return Lease(self, activity, run)

    def _settle(self) -> None:
        """Reports the work that has ended to the state machine.

        A signal handler can raise an exception in any function of the main thread. So work marks its end with a plain
        assignment, each step here is safe to repeat, and the thread of the check-ins calls this too.
        """
        if self._process != this_process():
            return  # a fork has no part in the membership
        with self._lock:
            self._activities.abandon_processes(self._clock(), self._machine.leaving)
            if self._activities.remove_ended():
                self._machine.expire(self._clock())
                self._wake()
            ended = self._body_ended
            if ended:
                self._stopped(ended[0], pause=ended[1])
                if ended[1]:
                    self._unattended_since = self._clock()
                self._body_ended = None
            grant = self._running_grant()
            if self._jobs and grant and not grant.returned and grant.must_stop(self._clock()) and not self._has_work(grant):
                self._machine.stopped(self._clock(), grant, began=False)  # a `with` block needs no loop for its jobs
                self._wake()
            self._activities.warn_of_leftovers(self._clock())
            self._activities.warn_of_long_stop(self._clock())

    def _has_work(self, grant: Grant) -> bool:
        return self._lease is not None and self._lease._grant is grant and not self._lease._activity.returned

    def _warn_if_unattended(self) -> None:
        """Only warns: the program may take itself for the primary, so another instance must not get its lease."""
        if self._clock() >= self._unattended_since + _UNATTENDED and not self._machine.leaving:
            self._unattended_since = math.inf
            self._log.warning(
                "%s: a thread has left its loop over the leases, but the `with` block continues. That has ended the"
                " lease, so work after it isn't protected. If this instance becomes primary again, it blocks the others."
                " Work inside the loop, or end the block", self._name
            )

    def close(self) -> None:
        """Asks the work to stop, waits for it and for running jobs, and leaves the pool. Doesn't wait in work or a job."""
        if self._process == this_process() and self._is_in_work():
            self._begin_to_leave()
        else:
            self._leave(math.inf)

    def _is_in_work(self) -> bool:
        """Whether the lease is held for what this thread runs."""
        is_part = any(activity in self._activities.all for activity in current_activities())
        return is_part or threading.current_thread() is self._worker or self._blocks_coroutines()

    def _blocks_coroutines(self) -> bool:
        """Whether the work or a job needs the event loop of this thread in order to end."""
        is_unfinished = (self._task is not None and not self._task.done()) or bool(self._runner.tasks)
        return is_unfinished and threading.current_thread() is self._loop_thread

    @property
    def instance(self) -> str:
        """The id of this instance."""
        return self._instance

    @property
    def status(self) -> Status:
        """The role of this instance, the primary, and why check-ins fail. Needs no network."""
        if self._process != this_process():
            return Status(unelectable_reason=self._unelectable)
        with self._lock:
            return self._machine.status(self._clock())

    @property
    def primary(self) -> Optional[Primary]:
        """The primary of the pool with its address, as the last response showed it."""
        return self.status.primary

    def on_primary_change(self, listener: Callable[[Optional[Primary]], Any]) -> None:
        """Calls the listener, in a thread of its own, whenever `primary` has changed. A slow one skips changes."""
        if self._process in (0, this_process()):
            with self._lock:
                self._listeners.append(listener)
                if self._process:
                    self._start_thread("listener-", self._notify, listener)

    def unelectable(self, reason: str) -> None:
        """Declares that this instance must not be primary. Its work must stop; then another instance takes over."""
        self._set_unelectable(shortened(reason))

    def electable(self) -> None:
        """Declares that this instance may be primary again."""
        self._set_unelectable(None)

    def update(
        self, *, address: Optional[str] = None, priority: Optional[int] = None, labels: Optional[Mapping[str, str]] = None
    ) -> None:
        """Changes what is given. `labels` replace all earlier ones."""
        attributes = self._checked_attributes(address, priority, labels)
        if self._process in (0, this_process()):
            with self._lock:
                self._attributes.update(attributes)
                if self._process:
                    self._machine.update(self._clock(), **attributes)
                    self._wake()

    def lease(self, epoch: int) -> Lease:
        """The lease of the work that has received this epoch, for coroutines. Its wait() and write_checkpoints() block."""
        lease = self._lease
        if not lease or lease.epoch != epoch:
            raise ValueError("epoch %r is not that of the latest work of %s" % (epoch, self._name))
        return lease

    def progress(self) -> None:
        """Lease.progress(), for coroutines, which receive only the epoch."""
        grant = self._machine.grant if self._process else None
        if grant:
            grant.progress(self._clock())

    @property
    def signed_token(self) -> Optional[str]:
        """Lease.signed_token, for coroutines, which receive only the epoch."""
        return self._lease.signed_token if self._lease else None

    def checkpoints(self, epoch: int) -> Checkpoints:
        """Lease.checkpoints, for coroutines. Raises CheckpointError if the work of a later epoch has begun."""
        grant = self._working
        if not grant or grant.epoch != epoch:
            raise not_primary(epoch)
        return grant.checkpoints

    async def write_checkpoints(self, epoch: int, values: Mapping[str, Optional[str]]) -> None:
        """Lease.write_checkpoints(), for coroutines. A write whose caller is cancelled still goes out before the release."""
        write = self._write(epoch, values)
        while not self._is_written(write):
            await asyncio.sleep(WRITE_POLL)

    def _write(self, epoch: int, values: Mapping[str, Optional[str]]) -> Write:
        write = Write(epoch, values)
        if self._process != this_process():
            raise not_primary(epoch)
        with self._lock:
            self._machine.write(self._clock(), write)
            self._wake()
        return write

    def _is_written(self, write: Write) -> bool:
        with self._lock:
            self._machine.expire(self._clock())  # the thread of the check-ins may wait for a connection
        if write.ended and write.error:
            raise write.error
        return write.ended

    def _checked_attributes(
        self, address: Optional[str], priority: Optional[int], labels: Optional[Mapping[str, str]]
    ) -> Dict[str, Any]:
        attributes = checked_attributes(address, priority, None if labels is None else with_site(labels, self._site))
        if self._spread and priority is not None:
            attributes["priority"] = spread_priority(self._pool, self._instance, attributes["priority"])
        if priority is not None:
            self._priority = priority
        return attributes

    def _set_unelectable(self, reason: Optional[str]) -> None:
        if self._process in (0, this_process()):
            with self._lock:
                self._unelectable = reason
                if self._process:
                    self._machine.set_unelectable(self._clock(), reason)
                    self._wake()

    def _begin_to_leave(self) -> None:
        with self._lock:
            self._machine.leave(self._clock())
            self._wake()

    def _leave(self, patience: float) -> None:
        """If the work doesn't stop in time, the lease isn't released but expires. That time begins when no job runs.

        The exception of a signal handler, as after a second SIGTERM, waits a few seconds for the release.
        """
        try:
            self._await_leave(patience, waits_for_jobs=True)
        except BaseException:
            gives_up = time.monotonic() + LEAVE_PATIENCE
            while time.monotonic() < gives_up:
                try:
                    self._await_leave(gives_up - time.monotonic(), waits_for_jobs=False)
                    break
                except (SystemExit, KeyboardInterrupt):
                    pass
            raise

    def _await_leave(self, patience: float, waits_for_jobs: bool) -> None:
        if self._process != this_process():
            return  # a fork has no part in the membership
        gives_up = self._clock() + patience
        self._begin_to_leave()
        while True:
            seen = self._changes.count
            with self._lock:
                self._settle()
                grant = self._running_grant()
                # At the exit, a loop that has stopped may have left the work unfinished, with its threads and processes.
                abandoned = self._blocks_coroutines()
                if waits_for_jobs and any(each.is_job and not each.returned for each in self._activities.all):
                    gives_up = self._clock() + patience
                if not abandoned and not self._works_elsewhere():
                    self._end_own_work(grant)
                if (grant or self._activities.all) and (abandoned or self._clock() >= gives_up):
                    self._log.warning("%s: the work has not stopped; its lease will expire", self._name)
                    left = False
                    break
                if self._ended and not self._activities.all:
                    left = True
                    break
            self._changes.wait(seen, CHECK)
        self._log.flush()
        if not left:
            return
        atexit.unregister(self._leave)
        if not self._works_elsewhere():
            if self._state:
                self._state.close()
            self._log.close()
        _termination.remove(self)

    def _end_own_work(self, grant: Optional[Grant]) -> None:
        """The work hasn't begun, or this thread has just left it."""
        if self._working and self._has_work(self._working):
            self._stopped(self._working)
        if grant and not grant.returned:
            self._stopped(grant)

    def _start_thread(self, kind: str, target: Callable[..., None], *args: Any) -> None:
        threading.Thread(target=target, args=args, name="coordinator-" + kind + self._name, daemon=True).start()

    def _work(self, work: Callable[[Lease], Any]) -> None:
        try:
            for lease in self:
                try:
                    work(lease)
                except BaseException as error:  # in this thread, sys.exit() doesn't end the process
                    if isinstance(error, SystemExit) and not error.code:
                        self._log.warning("%s: never works again: its work has called sys.exit()", self._name)
                        return
                    self._stopped(lease._grant, error)
                    self._log.warning("%s: the error of the work:", self._name, exc_info=error)
        except (Superseded, Rejected) as error:
            self._log.warning("%s: never works again: %s", self._name, error)
        finally:
            self.close()

    def _notify(self, listener: Callable[[Optional[Primary]], Any]) -> None:
        known, ended = None, False
        while not ended:
            seen, ended, primary = self._changes.count, self._ended, self.primary
            if primary != known:
                known = primary
                try:
                    listener(primary)
                except Exception:
                    LOG.exception("%s: a listener has failed", self._name)
            self._changes.wait(seen, 0 if ended else CHECK)

    def _running_grant(self) -> Optional[Grant]:
        """Returns the grant, unless it only waits for its writes."""
        grant = self._machine.grant
        return grant if grant and not grant.stopped else None

    def _works_elsewhere(self) -> bool:
        """Whether another thread runs the body of the loop."""
        worker = self._worker
        return worker is not None and worker is not threading.current_thread() and worker.is_alive()

    async def run(self, work: Optional[Callable[[int], Awaitable[Any]]] = None, *, retry: bool = False) -> None:
        """For asyncio, without a `with` block: runs `work(epoch)` while this instance is primary, and cancels it when it
        must stop. It has ten seconds to clean up, or one after the end of the lease. Then it is cancelled again until it
        ends. The lease is also held until its processes, and the functions that it has passed to an executor, have ended.

        Ends only by an exception: that of the work, Superseded, or CancelledError if this task is cancelled. With
        `retry`, work that fails is logged instead, and runs again after a rest or on another instance.

        Jobs that are coroutines run on this event loop. Without `work`, the instance only runs its jobs.
        """
        if work is None:
            self._check_without_work()
            work = _hold_async
        with self._lock:  # no job starts before it has the loop
            self.__enter__()
            self._takes_leases, self._loop_thread = True, threading.current_thread()
            self._runner.loop = asyncio.get_running_loop()
        try:
            while True:
                seen = self._changes.count
                self._log.flush()
                lease = self._next_lease()
                if lease is None:
                    if self._machine.over == "left":  # by close(), or because the process ends
                        return
                    await self._changes.wait_async(seen, CHECK)
                    continue
                task = self._task = start_task(functools.partial(work, lease.epoch), lease)
                stray = None
                try:
                    await until_stop(task, lease)
                    if task.cancelled():
                        stray = asyncio.CancelledError("the work, or something that it awaited, was cancelled by other code")
                finally:
                    try:
                        # This task is cancelled. A check-in between the stop and the leave would get another epoch.
                        if not task.done() and not lease.must_stop():
                            self._begin_to_leave()
                        await cancel(task, lease)
                    finally:
                        error = task.exception() if task.done() and not task.cancelled() else None
                        self._stopped(lease._grant, error or stray)
                if error and not (retry and isinstance(error, Exception)):
                    self._log.warning("%s: leaves the pool because its work has failed", self._name)
                    raise error
                if error:
                    self._log.warning("%s: the error of the work:", self._name, exc_info=error)
        finally:
            self._worker = None
            # Not in the executor of the loop: while its threads are busy, this instance could become primary again.
            leave = threading.Thread(target=self.__exit__, name="coordinator-leave-" + self._name, daemon=True)
            leave.start()
            cancelled, gives_up = None, math.inf
            while leave.is_alive() and self._clock() < gives_up:
                try:
                    await asyncio.sleep(POLL)
                except asyncio.CancelledError as again:  # waits for the release, like an exception in _leave
                    cancelled, gives_up = again, min(gives_up, self._clock() + LEAVE_PATIENCE)
            if not leave.is_alive():
                _termination.remove(self)  # again, because that thread can't take the handler back
            if cancelled:
                raise cancelled

    def _raise_if_dismissed(self) -> None:
        if self._machine.over == "superseded":
            raise Superseded("another process has replaced this instance, or an operator has evicted it")
        if self._machine.over == "rejected":
            raise Rejected(self._machine.failure)

    def _next_lease(self) -> Optional[Lease]:
        """Returns the lease if its work may begin now."""
        with self._lock:
            self._raise_if_dismissed()
            if self._lease:
                self._lease._activity.returned = True
            self._settle()
            self._unattended_since = math.inf
            grant = self._running_grant()
            if grant and not grant.returned and (grant.restarts or grant.must_stop(self._clock())):
                self._stopped(grant)
                return None
            if not grant or grant.returned or self._activities.delay_work(grant):
                return None
            self._worker, self._lease = threading.current_thread(), self._begin("the work", grant)
            self._changes.notify()  # for wait_for_role()
            return self._lease

    def _stopped(self, grant: Grant, error: Optional[BaseException] = None, pause: float = 0.0) -> None:
        if self._process != this_process():
            return  # a fork has no part in the membership
        with self._lock:
            self._worker = None
            if self._lease and self._lease._grant is grant:
                self._lease._activity.returned = True
                self._activities.remove_ended()
            releases = grant is self._machine.grant and not grant.must_stop(self._clock())
            self._machine.stopped(self._clock(), grant, error, began=grant is self._working)
            if releases and pause:
                self._machine.due = self._clock() + pause
            self._wake()

    def _wake(self) -> None:
        if not self._machine.in_flight:
            self._transport.interrupt()  # ends a long poll whose response is void
        self._changes.notify()

    def _tick(self) -> None:
        with self._lock:
            self._settle()
            self._warn_if_unattended()
            self._machine.expire(self._clock())
            if not self._machine.in_flight:
                self._wake()

    def _run(self) -> None:
        while True:
            seen = self._changes.count
            with self._lock:
                self._settle()
                self._warn_if_unattended()
                request = self._machine.next_request(self._clock())
                if self._machine.over:
                    self._transport.close()
                    self._ended = True
                    self._changes.notify()
                    return
                pause = self._machine.due - self._clock()
                if request:
                    self._transport.prepare(request)
                elif self._machine.grant and self._clock() >= self._machine.grant.end and not self._machine.grant.writes:
                    pause = CHECK  # until the work has stopped
            if request is None:
                self._changes.wait(seen, min(pause, CHECK))
                continue
            try:
                answer = self._transport.send(request)
            except Exception as failed:  # of the network or of a file; the thread must continue
                with self._lock:
                    self._machine.failed(self._clock(), request, failed)
            else:
                with self._lock:
                    self._machine.answered(self._clock(), request, *answer)
                if self._state and self._state.earlier_runs and self._machine.registered:
                    self._state.earlier_runs = []
                    with suppress(RuntimeError):  # no thread can start; the record then only stays longer
                        self._start_thread("state-", self._state.forget_earlier_runs)  # a slow disk must delay no renewal
            self._changes.notify()


def _hold(lease: Lease) -> None:
    lease.wait(math.inf)


async def _hold_async(_: int) -> None:
    await asyncio.Event().wait()


def _is_failure(error: BaseException) -> bool:
    """An exit status of 128 plus the number of a signal is a usual way to end on that signal."""
    if isinstance(error, SystemExit):
        return bool(error.code) and error.code not in range(129, 193)
    return isinstance(error, Exception)

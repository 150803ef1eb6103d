import asyncio
import atexit
import inspect
import math
import os
import random
import threading
import time
from concurrent.futures import Future
from contextlib import suppress
from numbers import Real
from typing import Any, Awaitable, Callable, Coroutine, Dict, Iterator, List, Mapping, Optional, Sequence, Tuple, Union

from ._changes import Changes
from ._checkpoints import Checkpoints, Write, not_primary
from ._child_processes import CHILDREN, Children, end_of, watch_child_processes
from ._clock import LeaseClock
from ._connection_file import connection_file_of, refuse_secrets
from ._endpoints import endpoints
from ._executor_calls import WATCHERS, running_call, watch_executor_calls
from ._failure import describe
from ._grant import Grant, StopReason
from ._http import Transport
from ._limits import check_name, check_resource, checked_attributes, checked_lease_ttl, shortened, spread_priority
from ._log import LOG, Log
from ._primary_only import ENCLOSING, Call, Wrapper, primary_only
from ._process import ProcessWatch, process_identity, this_process
from ._site import default_site, nodes_near, with_site
from ._standalone import StandaloneNode
from ._state_directory import StateDirectory
from ._state_machine import LEAVE_PATIENCE, MembershipStateMachine
from ._status import Primary, Status

_CHECK = 1.0  # seconds; no wait is longer, because timers stop while the machine is suspended
_POLL = 0.1  # seconds between two looks at the lease in asyncio
_WRITE_POLL = 0.005  # seconds between two looks at a write of checkpoints in asyncio
_CLEAN_UP = 10.0  # seconds for a cancelled coroutine while it has the lease, and for work when the process ends
_FIRST_RESPONSE = 10.0  # seconds after the start until which anything waits for the role
_START = 20.0  # seconds after the start until which a call waits behind those that have waited for the role
_UNATTENDED = 10.0  # seconds between a loop that is left and the warning that the `with` block continues
_LONG_STOP = 10.0  # seconds after which a stop causes a warning
_LINGER = 0.25  # seconds between a loop that is left and the release of its lease; usually the instance leaves first
_EXECUTOR_CALLS = Wrapper(asyncio.AbstractEventLoop.run_in_executor)  # names them in the warning of a long stop
_CHILD_PROCESSES = Wrapper(asyncio.create_subprocess_exec)


class Superseded(Exception):
    """Another run has replaced this instance, or an operator has evicted it. This run must not join again."""


class Rejected(ValueError):
    """The cluster can never accept the check-ins of this instance, because a value is invalid."""


class Lease:
    """The right to work as primary. `epoch` is the fencing token: pass it to everything that the work writes."""

    def __init__(self, member: "Member", grant: Grant):
        self.epoch: int = grant.epoch
        self._member = member
        self._grant = grant

    def must_stop(self) -> bool:
        """Whether the work must stop: the lease has ended, or the cluster hands it over. Needs no network.

        Always true in a forked process, which doesn't learn when that happens.
        """
        return self._member._process != this_process() or self._grant.must_stop(self._member._clock())

    @property
    def stop_reason(self) -> Optional[StopReason]:
        """Why the work must stop; None while it may continue."""
        return self._grant.stop_reason(self._member._clock()) if self._member._process == this_process() else "FORKED"

    def wait(self, seconds: float) -> bool:
        """Sleeps, but not longer than the work may continue. Returns must_stop()."""
        member = self._member
        if self.must_stop():
            return True  # in a fork, another thread may have taken the lock forever
        until = member._clock() + seconds
        while True:
            seen, now, grant = member._changes.count, member._clock(), self._grant
            if self.must_stop() or now >= until:
                return self.must_stop()
            member._changes.wait(seen, min(until, grant.end, grant.stalls, now + _CHECK) - now)

    def progress(self) -> None:
        """Reports that the work advances: the member's `progress_deadline` begins again. Needs no network."""
        self._grant.progress(self._member._clock())

    @property
    def checkpoints(self) -> Checkpoints:
        """Those that came with this lease, changed by its confirmed writes and by operators. Needs no network."""
        return self._grant.checkpoints

    def write_checkpoints(self, values: Mapping[str, Optional[str]]) -> None:
        """Writes checkpoints for the next primary, all or none. None or an empty value removes its name.

        Returns when the cluster has committed them, also while the work stops. Otherwise it raises CheckpointError, at the
        end of the lease at the latest.
        """
        member = self._member
        write = member._write(self.epoch, values)
        while True:
            seen = member._changes.count
            if member._is_written(write):
                return
            member._changes.wait(seen, min(_CHECK, max(_WRITE_POLL, self._grant.writes_end - member._clock())))

    @property
    def signed_token(self) -> Optional[str]:
        """The latest signed fencing token for the member's `signed_tokens_for`. Read it for every write.

        None if the lease has ended, or the cluster can't sign.
        """
        member = self._member
        return self._grant.signed_token if member._process == this_process() and member._holds(self._grant) else None


class Member:
    """Instance of a pool. It checks in inside of a `with` block, and leaves at its end.

        with Member("billing", "billing-1") as member:
            for lease in member:  # waits until this instance is primary
                while not lease.must_stop():
                    work(lease.epoch)

    The instance holds the lease for as long as the body of the loop runs. If the body ends early, another instance takes
    over. After `break`, the lease lasts until the block ends or the next loop begins. Other threads than that of the `with`
    block may run the loop; their lease ends with their loop, and the block ends when their work has stopped.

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
        instance: str,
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
        self._pool, self._instance, self._name = pool, instance, "%s/%s" % (pool, instance)
        self._nodes = endpoints(nodes, "https" if connection or ca or certificate or key else "http")
        if not pool or not instance or not self._nodes:
            raise ValueError("a member needs a pool, an instance and the URL of a node")
        check_name("pool", pool, 253)
        check_name("instance", instance, 128)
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
        self._working: Optional[Grant] = None  # whose work has begun last
        self._calls: List[Call] = []  # of functions with primary_only that are running
        self._body_ended: Optional[Tuple[Grant, float]] = None  # with the pause before the release; see _settle
        self._block_thread: Optional[threading.Thread] = None  # that entered the `with` block
        self._kept: Optional[Grant] = None  # whose loop that thread has left
        self._unattended_since = math.inf  # when another thread has left the loop
        self._loop_thread: Optional[threading.Thread] = None  # of run()
        self._takes_leases = False  # whether start(), run() or the loop has begun
        self._warned_of_skips = False
        self._listeners: List[Callable[[Optional[Primary]], Any]] = []
        self._ended = False  # whether the check-ins have ended

    def __enter__(self) -> "Member":
        if self._process:
            raise RuntimeError("a member can be used only once")
        with self._lock:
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
                self._near_nodes, **self._attributes
            )
            self._joined, self._block_thread = self._clock(), threading.current_thread()
            self._process = this_process()
            if isinstance(self._transport, StandaloneNode):
                self._log.warning("%s: standalone: there is no cluster, and every instance is primary", self._name)
            else:
                self._log.info("%s: checking in at %s", self._name, ", ".join(self._nodes))
            self._machine.set_unelectable(self._clock(), self._unelectable)
            self._start_thread("", self._run)
            # A daemon thread never reaches the end of its `with` block. Under the lock, this precedes the first check-in.
            atexit.register(self._leave, _CLEAN_UP)
            for listener in self._listeners:
                self._start_thread("listener-", self._notify, listener)
        return self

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
                    return
            if lease is None:
                self._changes.wait(seen, _CHECK)
                continue
            pause = _LINGER
            try:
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

        Without `work`, the instance only holds the lease for functions with primary_only.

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

    def primary_only(self, function: Callable[..., Any]) -> Callable[..., Any]:
        """Decorator for the jobs of a scheduler. On the primary, a call runs `function(lease, ...)` and holds the lease
        until it has returned: a handover or a shutdown waits. Elsewhere, it returns SKIPPED. Call start() or run() too.

        Call wait_for_role() before the scheduler starts. Otherwise the first calls wait for the role, and then run one
        at a time, in their order. New calls of this function queue behind them, until 20 seconds after the start.

        A call from another such function is part of that run. It is still admitted after a request to stop, unless
        the job starts its next round without waiting for it. So a loop of such calls must watch its lease.

        A handover doesn't cancel a coroutine. The end of the lease does, and a shutdown after ten seconds; the call then
        returns STOPPED. An exception goes to the caller, and doesn't affect the lease.
        """
        return primary_only(self, function)

    def wait_for_role(self) -> bool:
        """Waits until this instance knows whether it is primary, so that the first jobs of a scheduler run on time.

        Call it after start(). It returns ten seconds after that start at the latest, and tells whether the role is known.
        """
        while self._awaits_role(blocking=True):
            self._changes.wait(self._changes.count, _POLL)
        return self._knows_role()

    async def wait_for_role_async(self) -> bool:
        """wait_for_role() for asyncio. Create the task for run() first."""
        await asyncio.sleep(0)  # lets that task begin
        while self._awaits_role(blocking=False):
            await self._changes.wait_async(self._changes.count, _POLL)
        return self._knows_role()

    def _knows_role(self) -> bool:
        if self._process != this_process():
            raise RuntimeError("call start() or run() in this process before you wait for the role")
        return self._machine.registered

    def _check_without_work(self) -> None:
        if self._progress_deadline < math.inf:
            raise ValueError("a member without work must not set progress_deadline: nothing reports progress between calls")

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

    def _enqueue(self, call: Call, blocking: bool) -> bool:
        """Whether this call joins the queue of its wrapper: to wait for the role, or behind a call that has done so."""
        if (self._working and not call.wrapper.queue) or self._process != this_process():
            return False
        with self._lock:
            call.wrapper.queue.append(call)
            if self._outer_call(call) or not self._must_wait(call, blocking):
                call.wrapper.queue.pop()
                return False
            return True

    def _must_wait(self, call: Call, blocking: bool) -> bool:
        with self._lock:
            queue = call.wrapper.queue
            while queue and queue[0] is not call and (queue[0].ended or self._clock() >= self._joined + _START):
                queue.popleft()
            if self._can_take_lease(blocking) and self._awaits_role(blocking):
                return True
            return bool(queue) and queue[0] is not call and self._admitting_grant() is not None

    def _await_turn(self, call: Call) -> None:
        seen = self._changes.count
        while self._must_wait(call, blocking=True):
            self._changes.wait(seen, _POLL)
            seen = self._changes.count

    async def _await_turn_async(self, call: Call) -> None:
        seen = self._changes.count
        while self._must_wait(call, blocking=False):
            await self._changes.wait_async(seen, _POLL)
            seen = self._changes.count

    def _begin_call(self, call: Call) -> Optional[Lease]:
        """Holds the lease for one call of a function with primary_only. Returns None if the call must be skipped."""
        if self._process != this_process() or not self._takes_leases:
            if not self._warned_of_skips:
                self._warned_of_skips = True
                LOG.warning("%s: skips all functions with primary_only until this process calls start() or run()", self._name)
            return None
        with self._lock:
            grant = self._admit(call)
            if not grant:
                return None
            call.grant = grant
            self._calls.append(call)
            grant.calls.add(call)
        ENCLOSING.set((call, *call.enclosing))
        return Lease(self, grant)

    def _admit(self, call: Call) -> Optional[Grant]:
        outer = self._outer_call(call)
        if outer and outer.grant:
            outermost = outer.outermost or outer
            now = self._clock()
            refusal = outer.grant.refusal_of_inner_call(now, outermost.ended and call.starts_next_round(outer))
            if refusal:
                self._log.warning("%s: skips a part of a job: %s", self._name, refusal)
                return None
            call.follow(outer)
            if not outermost.ended or outer.grant.must_stop(now):  # otherwise this call begins a run of its own
                call.outer, call.outermost = outer, outermost
            return outer.grant
        grant = self._admitting_grant()
        if not grant:
            self._machine.skipped_jobs.add(self._clock(), call.wrapper.name)
        return grant

    def _outer_call(self, call: Call) -> Optional[Call]:
        return next((outer for outer in call.enclosing if outer in self._calls), None)

    def _admitting_grant(self) -> Optional[Grant]:
        """Returns the grant in which a run may begin now."""
        grant = self._working
        return grant if grant and not grant.must_stop(self._clock()) else None

    def _end_call(self, call: Call) -> None:
        ENCLOSING.set(call.enclosing)
        self._settle()
        call.enclosing, call.outer, call.path = (), None, ()  # a job that calls itself must not keep all its earlier calls

    @property
    def _callers(self) -> List[threading.Thread]:
        return [call.thread for call in self._calls if not call.ended]

    def _settle(self) -> None:
        """Reports the work that has ended to the state machine.

        A signal handler can raise an exception in any function of the main thread. So work marks its end with a plain
        assignment, each step here is safe to repeat, and the thread of the check-ins calls this too.
        """
        if self._process != this_process():
            return  # a fork has no part in the membership
        with self._lock:
            for call in self._calls:
                if call.ended and call.grant:
                    self._machine.call_ended(self._clock(), call.grant, call)
                    self._wake()
                    self._calls = [other for other in self._calls if other is not call]
            ended = self._body_ended
            if ended:
                self._stopped(ended[0], pause=ended[1])
                if ended[1]:
                    self._unattended_since = self._clock()
                self._body_ended = None
            self._warn_of_long_stop()

    def _warn_of_long_stop(self) -> None:
        grant, now = self._working, self._clock()
        if not grant or grant.stopped or grant.is_stop_reported or not grant.must_stop(now):
            return
        grant.stop_began = min(grant.stop_began, now)
        if now >= grant.stop_began + _LONG_STOP:
            grant.is_stop_reported = True
            jobs = dict.fromkeys("the job " + call.wrapper.name for call in self._calls)
            unfinished = ", ".join(jobs if grant.returned else ["the work", *jobs])
            self._log.warning("%s: epoch %d has had to stop for 10 s, but waits for %s", self._name, grant.epoch, unfinished)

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
        """Asks the work to stop, waits for that, and leaves the pool. Doesn't wait in a thread that runs work."""
        if self._process == this_process() and self._is_in_work():
            self._begin_to_leave()
        else:
            self._leave(math.inf)

    def _is_in_work(self) -> bool:
        """Whether the lease is held for what this thread runs."""
        end = running_call()
        if end and any(call.end is end for call in self._calls):
            return True
        return threading.current_thread() in (self._worker, *self._callers)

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
        grant = self._working
        if not grant or grant.epoch != epoch:
            raise ValueError("epoch %r is not that of the latest work of %s" % (epoch, self._name))
        return Lease(self, grant)

    def progress(self) -> None:
        """Lease.progress(), for coroutines, which receive only the epoch."""
        grant = self._machine.grant if self._process else None
        if grant:
            grant.progress(self._clock())

    @property
    def signed_token(self) -> Optional[str]:
        """Lease.signed_token, for coroutines, which receive only the epoch."""
        grant = self._machine.grant if self._process else None
        return Lease(self, grant).signed_token if grant and grant is self._working else None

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
            await asyncio.sleep(_WRITE_POLL)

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
        """If the work doesn't stop in time, the lease isn't released but expires.

        The exception of a signal handler, as after a second SIGTERM, waits a few seconds for the release.
        """
        try:
            self._await_leave(patience)
        except BaseException:
            gives_up = time.monotonic() + LEAVE_PATIENCE
            while time.monotonic() < gives_up:
                try:
                    self._await_leave(gives_up - time.monotonic())
                    break
                except (SystemExit, KeyboardInterrupt):
                    pass
            raise

    def _await_leave(self, patience: float) -> None:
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
                abandoned = self._task is not None and not self._task.done() and self._worker is threading.current_thread()
                abandoned = abandoned or threading.current_thread() in self._callers
                if grant and not (grant.returned and grant.calls) and not abandoned and not self._works_elsewhere():
                    self._stopped(grant)  # its work has not begun, or has just ended
                elif (grant or self._callers) and (abandoned or self._clock() >= gives_up):
                    self._log.warning("%s: the work has not stopped; its lease will expire", self._name)
                    left = False
                    break
                if self._ended and not self._callers:
                    left = True
                    break
            self._changes.wait(seen, _CHECK)
        self._log.flush()
        if not left:
            return
        atexit.unregister(self._leave)
        if not self._works_elsewhere():
            if self._state:
                self._state.close()
            self._log.close()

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
            self._changes.wait(seen, 0 if ended else _CHECK)

    def _running_grant(self) -> Optional[Grant]:
        """Returns the grant, unless it only waits for its writes."""
        grant = self._machine.grant
        return grant if grant and not grant.stopped else None

    def _holds(self, grant: Grant) -> bool:
        return not grant.stopped and self._clock() < grant.end

    def _works_elsewhere(self) -> bool:
        """Whether another thread runs the body of the loop."""
        worker = self._worker
        return worker is not None and worker is not threading.current_thread() and worker.is_alive()

    async def run(self, work: Optional[Callable[[int], Awaitable[Any]]] = None, *, retry: bool = False) -> None:
        """For asyncio, without a `with` block: runs `work(epoch)` while this instance is primary, and cancels it when it
        must stop. It has ten seconds to clean up, or one after the end of the lease. Then it is cancelled again until it
        ends. The lease is also held until the functions that it has passed to an executor have ended.

        Ends only by an exception: that of the work, Superseded, or CancelledError if this task is cancelled. With
        `retry`, work that fails is logged instead, and runs again after a rest or on another instance.

        Without `work`, the instance only holds the lease for functions with primary_only.
        """
        if work is None:
            self._check_without_work()
            work = _hold_async
        self.__enter__()
        self._takes_leases, self._loop_thread = True, threading.current_thread()
        try:
            while True:
                seen = self._changes.count
                self._log.flush()
                lease = self._next_lease()
                if lease is None:
                    if self._machine.over == "left":  # by close(), or because the process ends
                        return
                    await self._changes.wait_async(seen, _CHECK)
                    continue
                task = self._task = self._start_task(_call(work, lease.epoch), lease._grant)
                stray = None
                try:
                    await _until_stop(task, lease)
                    if task.cancelled():
                        stray = asyncio.CancelledError("the work, or something that it awaited, was cancelled by other code")
                finally:
                    try:
                        # This task is cancelled. A check-in between the stop and the leave would get another epoch.
                        if not task.done() and not lease.must_stop():
                            self._begin_to_leave()
                        await self._cancel(task, lease._grant)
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
                    await asyncio.sleep(_POLL)
                except asyncio.CancelledError as again:  # waits for the release, like an exception in _leave
                    cancelled, gives_up = again, min(gives_up, self._clock() + LEAVE_PATIENCE)
            if cancelled:
                raise cancelled

    async def _supervise(self, call: Coroutine[Any, Any, Any], lease: Lease, outer: Optional[Call]) -> "asyncio.Future[Any]":
        """Runs a coroutine with primary_only, and returns its task when that has ended.

        Cancels it when the lease has ended, or a shutdown has waited for ten seconds.
        """
        task = self._start_task(call, lease._grant)
        try:
            gives_up = math.inf
            while not task.done() and self._clock() < min(gives_up, lease._grant.end):
                await asyncio.wait({task}, timeout=_POLL)
                if self._machine.leaving:
                    gives_up = min(gives_up, self._clock() + _CLEAN_UP)
            # A part of another job is cancelled through that job, or belongs to its cleanup.
            ends = self._clock() + _CLEAN_UP
            while outer and not outer.ended and not task.done() and self._clock() < min(ends, lease._grant.end):
                await asyncio.wait({task}, timeout=_POLL)
        finally:
            await self._cancel(task, lease._grant)
        return task

    def _start_task(self, work: Coroutine[Any, Any, Any], grant: Grant) -> "_WorkTask":
        """Holds the lease for each function that the task passes to an executor, as for a job."""
        def hold(end: "Future[Any]") -> None:
            if not task.done():  # a task that the work has left behind inherits its watchers
                self._hold_until(end, grant, _EXECUTOR_CALLS)

        watch_executor_calls(asyncio.get_running_loop())
        watch_child_processes(asyncio.get_running_loop())
        children: Children = []
        token, children_token = WATCHERS.set((hold, *WATCHERS.get())), CHILDREN.set((children, *CHILDREN.get()))
        task = _WorkTask(work)
        task.children = children
        CHILDREN.reset(children_token)
        WATCHERS.reset(token)
        return task

    def _hold_until(self, end: "Future[Any]", grant: Grant, name: Wrapper) -> None:
        call = Call(name)
        call.grant, call.end = grant, end
        with self._lock:
            self._calls.append(call)
            grant.calls.add(call)

        def release(_: object) -> None:
            call.ended = True
            self._settle()

        end.add_done_callback(release)

    async def _cancel(self, task: "_WorkTask", grant: Grant) -> None:
        """Returns only when the task has ended, also if this one is cancelled meanwhile.

        If that cuts the task off for a stop, the lease is held for the processes that it may have waited for.
        """
        is_cut_off = task.cancel()
        started = self._clock()
        cancelled = None
        while not task.done():
            try:
                await asyncio.wait({task}, timeout=_POLL)
                if self._clock() >= min(started + _CLEAN_UP, max(started + _CHECK, grant.end)):
                    task.cancel()  # again, because asyncio.wait_for swallows some cancellations before Python 3.12
            except asyncio.CancelledError as again:
                cancelled = again
        end = end_of(task.children) if is_cut_off and grant.must_stop(self._clock()) else None
        if end:
            self._hold_until(end, grant, _CHILD_PROCESSES)
        if cancelled:
            raise cancelled

    def _next_lease(self) -> Optional[Lease]:
        """Returns the lease if its work may begin now."""
        with self._lock:
            if self._machine.over == "superseded":
                raise Superseded("another process has replaced this instance, or an operator has evicted it")
            if self._machine.over == "rejected":
                raise Rejected(self._machine.failure)
            self._settle()
            self._unattended_since = math.inf
            grant = self._running_grant()
            if grant and not grant.returned and grant.must_stop(self._clock()):
                self._stopped(grant)
                return None
            if not grant or grant.returned or self._callers:  # calls of an earlier epoch end first
                return None
            self._worker, self._working = threading.current_thread(), grant
            self._changes.notify()  # calls may wait for the first lease
            return Lease(self, grant)

    def _stopped(self, grant: Grant, error: Optional[BaseException] = None, pause: float = 0.0) -> None:
        if self._process != this_process():
            return  # a fork has no part in the membership
        with self._lock:
            self._worker = None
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
                    pause = _CHECK  # until the work has stopped
            if request is None:
                self._changes.wait(seen, min(pause, _CHECK))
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


class _WorkTask(asyncio.Task):  # type: ignore[type-arg]
    """Task of the work, which the end of asyncio.run doesn't cancel.

    That cancels all tasks while the loop stands still. Member.run passes its own cancellation on, and a second one would
    cut the cleanup off.
    """

    children: Children

    def cancel(self, *args: Any, **options: Any) -> bool:
        return self.get_loop().is_running() and super().cancel(*args, **options)


async def _until_stop(task: "asyncio.Future[Any]", lease: Lease) -> None:
    while not task.done() and not lease.must_stop():
        await asyncio.wait({task}, timeout=_POLL)


def _hold(lease: Lease) -> None:
    lease.wait(math.inf)


async def _hold_async(_: int) -> None:
    await asyncio.Event().wait()


async def _call(work: Callable[[int], Awaitable[Any]], epoch: int) -> None:
    """Work that fails before its first `await` fails in its task too."""
    await work(epoch)


def _is_failure(error: BaseException) -> bool:
    """An exit status of 128 plus the number of a signal is a usual way to end on that signal."""
    if isinstance(error, SystemExit):
        return bool(error.code) and error.code not in range(129, 193)
    return isinstance(error, Exception)

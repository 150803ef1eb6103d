"""Programs with wrapped jobs for the Python client: PROGRAM POOL URL. README.md describes them."""
import contextvars
import logging
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, List

from coordinator import SKIPPED, Lease, Member

program, pool, url = sys.argv[1:]
member = Member(pool, "a", url)
threads: List[threading.Thread] = []


def event(text: str) -> None:
    sys.stdout.write("EVENT %d %s\n" % (time.monotonic() * 1000, text))


@member.primary_only
def on_primary(_: Lease, job: Callable[..., Any], *args: Any) -> Any:
    """The helper of all jobs."""
    return job(*args)


def await_lease() -> None:
    for _ in range(1200):
        if on_primary(lambda: None) is not SKIPPED:
            return
        time.sleep(0.05)


def start_part(job: Callable[..., Any], *args: Any) -> None:
    """Starts a job in the caller's context, as asyncio.to_thread does. Waits only until it has begun or is skipped."""
    began = threading.Event()

    def run() -> None:
        job(began, *args)
        began.set()

    threads.append(threading.Thread(target=contextvars.copy_context().run, args=(run,)))
    threads[-1].start()
    began.wait()


def join_parts() -> None:
    for thread in threads:  # also those that are added meanwhile
        thread.join()


def start_from_tick(job: Callable[[], Any]) -> None:
    """The tick doesn't wait for the job, and the shutdown begins meanwhile."""
    tick_returned = threading.Event()

    @member.primary_only
    def wrapped(_: Lease, began: threading.Event) -> None:
        began.set()
        tick_returned.wait()
        member.close()
        job()

    await_lease()
    member.primary_only(lambda _: start_part(wrapped))()
    tick_returned.set()
    join_parts()


def several_jobs() -> None:
    def daily(name: str) -> None:
        event("called " + name)
        on_primary(event, "ran " + name)

    with ThreadPoolExecutor(3) as scheduler:
        list(scheduler.map(daily, ["invoices", "reminders", "cleanup"]))


def beside_long_job() -> None:
    may_end = threading.Event()

    def long_job(began: threading.Event) -> None:
        event("ran long")
        began.set()
        may_end.wait()

    event("called long")
    start_part(lambda began: on_primary(long_job, began))
    on_primary(event, "ran short")
    may_end.set()


def ticks() -> None:
    def work(number: int) -> None:
        event("began %d" % number)
        time.sleep(0.5)
        event("ended %d" % number)

    def tick(number: int) -> None:
        time.sleep(4 * number)
        event("called %d" % number)
        on_primary(work, number)

    with ThreadPoolExecutor(2) as scheduler:
        list(scheduler.map(tick, range(2)))


def unawaited_job() -> None:
    start_from_tick(lambda: on_primary(event, "recorded"))


def recursion() -> None:
    @member.primary_only
    def read_page(_: Lease, number: int) -> None:
        event("page %d" % number)
        if number < 6:
            read_page(number + 1)

    start_from_tick(lambda: read_page(1))


def next_round() -> None:
    @member.primary_only
    def poll(_: Lease, began: threading.Event, number: int) -> None:
        event("round %d" % number)
        began.set()
        if number > 1:
            threads[number - 2].join()  # the previous round
        if number == 3:
            member.close()
        if number < 20:
            start_part(poll, number + 1)

    await_lease()
    start_part(poll, 1)
    join_parts()


def endless_loop() -> None:
    @member.primary_only
    def drain(_: Lease) -> None:
        member.unelectable("maintenance")
        steps = 0
        while steps < 60 and on_primary(time.sleep, 0.25) is not SKIPPED:
            steps += 1
        event("loop refused" if steps < 60 else "loop gave up")

    await_lease()
    drain()


def send_invoices(_: Any = None) -> None:
    event("ran invoices")


def job_store() -> None:
    """A standby runs APScheduler with a job store in a database."""
    from apscheduler.events import EVENT_JOB_ERROR, EVENT_JOB_EXECUTED
    from apscheduler.schedulers.background import BackgroundScheduler

    member.unelectable("maintenance")
    executed = threading.Event()
    scheduler = BackgroundScheduler(timezone="UTC", job_defaults={"misfire_grace_time": None})
    scheduler.add_jobstore("sqlalchemy", url="sqlite:///jobs.db")
    scheduler.add_listener(lambda _: executed.set(), EVENT_JOB_EXECUTED | EVENT_JOB_ERROR)
    scheduler.add_job(member.primary_only(send_invoices))
    scheduler.start()
    event("executed %s" % executed.wait(30))
    scheduler.shutdown()


def server_after_loop() -> None:
    """The first instance leaves its loop, and serves in the `with` block. A second one starts a little later."""
    with member:
        for _ in member:
            break
        time.sleep(3)
        with Member(pool, "b", url) as second:
            limit = threading.Timer(13, second.close)
            limit.start()
            for _ in second:
                event("second instance works")
                break
            limit.cancel()


logging.basicConfig(level=logging.INFO, stream=sys.stdout)
if program != "server-after-loop":
    member.start()
globals()[program.replace("-", "_")]()
member.close()
event("closed")

"""Program of the contract for work, with the Python client: WAY POOL URL. ../README.md describes it."""
import asyncio
import os
import sys
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable

from coordinator import SKIPPED, STOPPED, Lease, Member

MAX_STEPS, PAUSE = 6000, 0.05

way, pool, url = sys.argv[1:]
member = Member(pool, "a", url)


def event(text: str) -> None:
    sys.stdout.write("EVENT %d %s\n" % (time.monotonic() * 1000, text))


def send_invoices(lease: Lease) -> None:
    event("began")
    was_asked = False
    for _ in range(MAX_STEPS):
        if os.path.exists("finish"):
            break
        if os.path.exists("fail"):
            raise OSError("no access with Tr0ub4dor")
        if not was_asked and lease.must_stop():
            was_asked = True
            event("asked")
        time.sleep(PAUSE)
    event("finished")


def schedule(job: Callable[[], Any]) -> None:
    """Calls the job until it isn't skipped."""
    try:
        for _ in range(MAX_STEPS):
            result = job()
            event("caller " + {SKIPPED: "skipped", STOPPED: "stopped"}.get(result, "ran"))
            if result is not SKIPPED:
                return
            time.sleep(PAUSE)
    except OSError:
        traceback.print_exc()
        event("caller failed")


def serve(job: Callable[[], Any]) -> None:
    member.start()
    threading.Thread(target=schedule, args=(job,)).start()
    for _ in range(MAX_STEPS):
        if os.path.exists("close"):
            break
        time.sleep(PAUSE)
    member.close()


def loop() -> None:
    with member:
        for lease in member:
            send_invoices(lease)


def lock() -> None:
    with member:
        for lease in member:  # noqa: B007
            break
        send_invoices(lease)


def start() -> None:
    member.start(send_invoices)
    time.sleep(MAX_STEPS * PAUSE)


def run() -> None:
    asyncio.run(member.run(lambda epoch: asyncio.to_thread(send_invoices, member.lease(epoch))))


def job() -> None:
    serve(member.primary_only(send_invoices))


def coroutine() -> None:
    executor = ThreadPoolExecutor()

    @member.primary_only
    async def await_invoices(lease: Lease) -> None:
        try:
            await asyncio.get_running_loop().run_in_executor(executor, send_invoices, lease)
        except asyncio.CancelledError:
            event("interrupted")
            raise

    serve(lambda: asyncio.run(await_invoices()))


globals()[way]()

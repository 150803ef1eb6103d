"""Program of the contract for work, with the Python client: WAY POOL URL [VARIANT]. ../README.md describes it."""
import asyncio
import os
import subprocess
import sys
import time
from datetime import datetime
from typing import Any, Callable

from coordinator import Lease, Member

MAX_STEPS, PAUSE = 6000, 0.05

way, pool, url, *variant = sys.argv[1:]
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


def takes_order(order: str) -> bool:
    if not os.path.exists(order):
        return False
    os.remove(order)
    return True


def run_job(_due: datetime, lease: Lease) -> None:
    event("began")
    for _ in range(MAX_STEPS):
        if os.path.exists("finish") or takes_order("finish-once"):
            break
        if os.path.exists("fail") or takes_order("fail-once"):
            raise OSError("no access with Tr0ub4dor")
        if lease.must_stop():
            event("interrupted")
            if variant == ["throws"]:
                raise OSError("no access with Tr0ub4dor")
            return
        time.sleep(PAUSE)
    event("finished")


def leave_child(_due: datetime, _lease: Lease) -> None:
    subprocess.Popen(["sh", "child"])


def schedule(job: Callable[[datetime, Lease], Any]) -> None:
    if variant == ["child"]:
        member.schedule("invoices", 3600, leave_child)
    else:
        member.schedule("invoices", "0 0 1 1 * UTC" if variant == ["rarely"] else 1, job)
    member.start().wait()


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
    schedule(run_job)


def coroutine() -> None:
    async def await_part(due: datetime, lease: Lease) -> None:
        part = asyncio.get_running_loop().run_in_executor(None, run_job, due, lease)
        try:
            await asyncio.shield(part)
        except asyncio.CancelledError:
            await part

    schedule(await_part)


globals()[way]()

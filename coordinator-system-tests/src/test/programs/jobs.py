"""Programs for the Python client: PROGRAM POOL URL. README.md describes them."""
import logging
import sys
import threading
import time
from datetime import datetime, timedelta
from functools import partial

from coordinator import Lease, Member

program, pool, url = sys.argv[1:]
member = Member(pool, nodes=url)


def event(text: str) -> None:
    sys.stdout.write("EVENT %d %s\n" % (time.monotonic() * 1000, text))


def several_jobs() -> None:
    """Each job lasts until all have begun."""
    names = ["invoices", "reminders", "cleanup"]
    all_began = threading.Barrier(len(names) + 1)

    def daily(name: str, _due: datetime, _lease: Lease) -> None:
        event("ran " + name)
        all_began.wait()

    member.start()
    for name in names:
        member.schedule(name, timedelta(days=1), partial(daily, name))
        event("called " + name)
    all_began.wait()


def ticks() -> None:
    member.schedule("tick", "* * * * * *", lambda due, _: event("tick %d" % due.timestamp()))
    member.start().wait()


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
globals()[program.replace("-", "_")]()
member.close()
event("closed")

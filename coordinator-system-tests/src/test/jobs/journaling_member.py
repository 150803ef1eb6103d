"""Instance with jobs, with the Python client. JobClient.java describes its arguments, and JobJournal.java its journal."""
import os
import sys
import time
from datetime import datetime
from functools import partial
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[4] / "clients" / "python"))
from coordinator import Lease, Member  # noqa: E402

pool, instance, nodes, journal_file, *jobs = sys.argv[1:]
journal = os.open(journal_file, os.O_WRONLY | os.O_APPEND)


def note(step: str, epoch: int, job: str = "-", due: int = 0) -> None:
    os.write(journal, f"{step} {time.time_ns() // 1_000_000} {instance} {epoch} {job} {due}\n".encode())


def work(lease: Lease) -> None:
    note("WORKING", lease.epoch)
    lease.wait(3600)


def run(job: str, millis: int, due: datetime, lease: Lease) -> None:
    note("STARTED", lease.epoch, job, int(due.timestamp()))
    lease.wait(millis / 1000)
    note("ABORTED" if lease.must_stop() else "FINISHED", lease.epoch, job, int(due.timestamp()))


member = Member(pool, instance, nodes)
for description in jobs:
    name, cron, duration, repeats = description.split(";")
    member.schedule(name, cron, partial(run, name, int(duration)), repeat_interrupted=repeats == "true")
member.start(work).wait()

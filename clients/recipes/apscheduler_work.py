#!/usr/bin/env python3
"""APScheduler as the work of the primary. All instances share its job store, so the next one makes missed runs up.

    apscheduler_work.py postgresql://db.example/app 3600
"""
import logging
import math
import os
import sys

from apscheduler.jobstores.sqlalchemy import SQLAlchemyJobStore
from apscheduler.schedulers.background import BackgroundScheduler
from coordinator import Lease, Member

url, seconds = sys.argv[1], int(sys.argv[2])
logging.basicConfig(level=logging.INFO)


def report() -> None:
    logging.info("report by process %d", os.getpid())


def run_scheduler(lease: Lease) -> None:
    scheduler = BackgroundScheduler(  # a new one for each term
        jobstores={"default": SQLAlchemyJobStore(url)},
        job_defaults={"misfire_grace_time": 86400, "coalesce": True},  # by default, a run that is a second late is dropped
    )
    scheduler.start()
    try:
        if not scheduler.get_job("report"):  # replacing it would drop a run that is due
            scheduler.add_job(report, "interval", seconds=seconds, id="report")
        lease.wait(math.inf)
    finally:
        scheduler.shutdown()  # waits for running jobs


Member("scheduler").start(run_scheduler).wait()

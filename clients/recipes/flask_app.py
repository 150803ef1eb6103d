"""Flask application with background work and a job, which run in one worker of all hosts.

    gunicorn --workers 2 flask_app:app
    INSTANCE=web-1 gunicorn --workers 1 --threads 8 flask_app:app

Don't use --preload: the member would belong to gunicorn's master, and the workers couldn't read its status.
"""
import logging
import os
from dataclasses import asdict
from datetime import datetime
from typing import Any, Dict

from coordinator import Lease, Member
from flask import Flask

logging.basicConfig(level=logging.INFO)
app = Flask(__name__)


def send_reminders(lease: Lease) -> None:
    while not lease.must_stop():
        app.logger.info("sending reminders in epoch %d", lease.epoch)
        lease.progress()
        lease.wait(10)


member = Member("reminders", os.environ.get("INSTANCE"), progress_deadline=60)  # each worker is an instance


@member.schedule("clean-sessions", 3600)
def clean_sessions(due: datetime, lease: Lease) -> None:
    app.logger.info("cleaning sessions for %s in epoch %d", due, lease.epoch)


member.start(send_reminders)


@app.get("/status")
def status() -> Dict[str, Any]:
    return asdict(member.status)

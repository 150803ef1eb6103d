"""Flask application with a background job, which runs in one worker of all hosts.

    gunicorn --workers 2 flask_app:app
    INSTANCE=web-1 gunicorn --workers 1 --threads 8 flask_app:app

Don't use --preload: the member would belong to gunicorn's master, and the workers couldn't read its status.
"""
import logging
import os
import socket
from dataclasses import asdict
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


instance = os.environ.get("INSTANCE") or f"{socket.gethostname()}-{os.getpid()}"  # each worker is an instance
member = Member("reminders", instance, progress_deadline=60).start(send_reminders)


@app.get("/status")
def status() -> Dict[str, Any]:
    return asdict(member.status)

"""Instance of a fault run, with the Python client. RecordingClient.java describes its arguments and its output."""
import itertools
import json
import logging
import os
import signal
import sys
import threading
import time
from functools import partial
from pathlib import Path
from typing import Dict, Tuple

sys.path.append(str(Path(__file__).resolve().parents[4] / "clients" / "python"))
from coordinator import CheckpointError, Lease, Member  # noqa: E402
from coordinator._http import Transport  # noqa: E402
from coordinator._state_machine import Request  # noqa: E402

NUMBERS = {pool: itertools.count(1) for pool in sys.argv[6:]}
LEASES: Dict[str, Lease] = {}  # the latest of each pool
SEND = Transport.send


def record(nanos: int, pool: str, lease: Lease, text: str) -> None:
    os.write(1, f"{nanos} {pool} {lease.epoch} {text}\n".encode())


def send_and_record(transport: Transport, request: Request) -> Tuple[int, str, str]:
    if request.leaves:
        return SEND(transport, request)
    sent, response = time.monotonic_ns(), {}
    try:
        status, retry_after, body = SEND(transport, request)
        if status == 200:
            response = json.loads(body)
        return status, retry_after, body
    finally:
        pool = request.path.split("/")[3]
        epoch, index, valid = (response.get(name, 0) for name in ("epoch", "logIndex", "leaseValidMs"))
        os.write(1, f"{time.monotonic_ns()} {pool} {epoch} checked-in {sent} {index} {valid}\n".encode())


def write(pool: str, lease: Lease) -> None:
    while pool in NUMBERS and not lease.must_stop():
        number = next(NUMBERS[pool])
        name, value = f"c{number % 4}", f"{lease.epoch}-{number}"
        record(time.monotonic_ns(), pool, lease, f"sent {name}={value}")
        try:
            lease.write_checkpoints({name: value})
            record(time.monotonic_ns(), pool, lease, f"confirmed {name}={value}")
        except CheckpointError as unconfirmed:
            logging.info("%s", unconfirmed)
        lease.wait(0.3)


def work(pool: str, lease: Lease) -> None:
    LEASES[pool] = lease
    values = "".join(f" {name}={value}" for name, value in lease.checkpoints.values.items())
    record(time.monotonic_ns(), pool, lease, "began" + values)
    writer = threading.Thread(target=write, args=(pool, lease))
    writer.start()
    now = time.monotonic_ns()
    while not lease.must_stop():
        record(now, pool, lease, "held")
        time.sleep(0.02 if pool in NUMBERS else 0.2)
        now = time.monotonic_ns()
    record(time.monotonic_ns(), pool, lease, "ended")
    writer.join()


def fork(*_: object) -> None:
    """The child keeps all sockets and locks. It works as long as the library lets it, and exits in order on SIGTERM."""
    if os.fork():
        return
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    for pool, lease in LEASES.items():
        now = time.monotonic_ns()
        while not lease.must_stop():
            record(now, pool, lease, "held")
            time.sleep(0.02)
            now = time.monotonic_ns()
    os.close(1)
    time.sleep(600)  # bounds the life of an orphan
    sys.exit()


signal.signal(signal.SIGUSR1, fork)
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
Transport.send = send_and_record  # type: ignore
instance, nodes, authority, state, *pools = sys.argv[1:]
for each in pools:
    member = Member(each, instance, nodes, ca=authority or None, ends_with_process=bool(state), state_dir=state or None)
    member.start(partial(work, each))
while True:
    time.sleep(0.2)  # another thread may receive a signal, but only this one runs its handler

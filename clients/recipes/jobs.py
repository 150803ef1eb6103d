#!/usr/bin/env python3
"""A scheduled job whose runs are done or reported; see docs/guide/jobs.md. On each host: jobs.py INSTANCE SECONDS"""
import json
import logging
import signal
import sys
import time
from typing import Any, Callable, Dict, List, Optional

from coordinator import CheckpointError, Lease, Member

Record = Dict[str, Any]
CATCH_UP = 86400  # how late a run may start, in seconds
MAX_TIME = 253402300799  # the end of the year 9999


def run_if_due(lease: Lease, name: str, period: int, work: Callable[[int], None], now: int) -> None:
    """Runs the job if a multiple of `period` seconds is due. `work` receives that time, and raises if it doesn't finish."""
    key = "job/" + name
    latest = now - now % period
    stored = parse(lease.checkpoints.values.get(key))
    record = {"next": latest + period, "used": [], **stored}
    for field in ("runs", "failed", "failedAt"):  # another client's history would only take the room of checkpoints
        record.pop(field, None)
    writer = record.get("epoch", lease.epoch)
    restored = writer != lease.epoch and (lease.checkpoints.may_be_old or lease.epoch - writer > 2**32)

    def commit(**changes: Any) -> None:
        record.update(changes, epoch=lease.epoch)
        lease.write_checkpoints({key: json.dumps(record, separators=(",", ":"))})

    def is_open(due: int) -> bool:
        return not any(first <= due <= last for first, last in record["used"])

    def note_interruption() -> None:
        logging.warning("%s: the run for %d was interrupted", name, record["due"])
        record.update(result="interrupted", interrupted=record.get("interrupted", 0) + 1, interruptedAt=now)

    if record.get("result") == "running":
        note_interruption()
    start = max(latest, record["next"])  # a person may have set `next` to any time
    starts = record["next"] <= now and is_open(start) and now - start <= CATCH_UP and not restored
    missed = [due for due in range(record["next"], start if starts else now + 1, period)[:10000] if is_open(due)]
    if missed:
        logging.warning("%s: missed %d runs from %d on", name, len(missed), missed[0])
        record.update(missed=record.get("missed", 0) + len(missed), missedAt=now)
    record.update({field: now for field in ("missedAt", "interruptedAt") if record.get(field, 0) > now})
    record["next"] = latest + period  # moves back after a primary whose clock was ahead
    if not starts:
        if restored or record != stored:
            commit()
        return
    commit(due=start, result="running", used=with_time(record["used"], start, period))
    try:
        work(start)
    except Exception:
        logging.exception("%s: the run for %d has failed", name, start)
        if lease.must_stop():
            note_interruption()
            commit()
        else:
            commit(result="failed", failures=record.get("failures", 0) + 1)
    else:
        record.pop("failures", None)
        commit(result="ok")


def parse(text: Optional[str]) -> Record:
    """Returns the stored record; an empty one if there is none, or if it is damaged."""
    if not text:
        return {}
    try:
        record: Record = json.loads(text)
        times = [record["next"], *(record.get(field, 0) for field in ("due", "missedAt", "interruptedAt"))]
        used, result = record.get("used", []), record.get("result", "none")
        times += [end for ends in used for end in ends]
        counts = [record.get(field, 0) for field in ("epoch", "repeats", "failures", "missed", "interrupted")]
        if (
            isinstance(used, list)
            and all(type(second) is int and 0 <= second <= MAX_TIME for second in times)
            and all(type(count) is int and 0 <= count <= 2**53 for count in counts)
            and all(first <= last for first, last in used)
            and all(earlier[1] < later[0] for earlier, later in zip(used, used[1:]))
            and (result == "none" or (result in ("running", "ok", "failed", "interrupted") and "due" in record))
        ):
            return record
    except (ValueError, TypeError, KeyError):
        pass
    logging.warning("the record of a job was unreadable and is replaced: %r", text)
    return {}


def with_time(used: List[List[int]], due: int, period: int) -> List[List[int]]:
    """Adds a time to at most four ranges. The gap that is shortest for its distance is closed first."""
    ranges = sorted([*used, [due, due]])
    while len(ranges) > 1:
        gaps = [(earlier[1], later[0]) for earlier, later in zip(ranges, ranges[1:])]
        worth = [0 if end - begin <= period else (end - begin) / max(end - due, due - begin) for begin, end in gaps]
        if min(worth) > 0 and len(ranges) <= 4:
            break
        index = worth.index(min(worth))
        ranges[index : index + 2] = [[ranges[index][0], ranges[index + 1][1]]]
    return ranges


def main(instance: str, period: int) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())  # leaves the `with` block
    with Member("reports", instance) as member:
        for lease in member:
            while not lease.wait(0.2):
                try:
                    run_if_due(lease, "report", period, lambda due: print("report", due, flush=True), int(time.time()))
                except CheckpointError as error:
                    logging.warning("the record of the job was not written: %s", error)
                    lease.wait(5)


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]))

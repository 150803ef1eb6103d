#!/usr/bin/env python3
"""Prints when this instance is primary.

    COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 ./member.py POOL INSTANCE

Uses the package in clients/python. Guide: docs/guide/python.md
"""
import logging
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "python"))  # if the package isn't installed
from coordinator import Member

if len(sys.argv) != 3 or not all(sys.argv):
    print("usage: COORDINATOR_URLS=http://n1:7402,http://n2:7402 %s POOL INSTANCE" % sys.argv[0], file=sys.stderr)
    sys.exit(2)
pool, instance = sys.argv[1:]
logging.basicConfig(level=logging.INFO, format="%(message)s")


def work(lease):
    print("primary epoch=%d" % lease.epoch, flush=True)
    try:
        while not lease.must_stop():
            lease.wait(10)  # do a part of the work here, and pass the epoch to everything that it writes
    finally:
        print("standby", flush=True)


with Member(pool, instance) as member:
    for lease in member:  # waits until this instance is primary
        work(lease)

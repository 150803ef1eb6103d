"""Counts the primaries of a pool in a checkpoint.

    COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 python3 counter.py POOL INSTANCE

Needs the package in clients/python. Guide: docs/guide/checkpoints.md
"""
import sys

from coordinator import Lease, Member


def work(lease: Lease) -> None:
    count = int(lease.checkpoints.values.get("count", "0")) + 1
    lease.write_checkpoints({"count": str(count)})  # returns when it is committed
    print(f"primary number {count}", flush=True)
    while not lease.must_stop():
        lease.wait(10)


pool, instance = sys.argv[1:]
with Member(pool, instance, lease_ttl=20, spread=True) as member:
    for granted in member:
        work(granted)

"""Instance in many pools, with the Python client. SwitchoverTimes.java describes its arguments and its output."""
import os
import sys
from functools import partial
from pathlib import Path
from typing import Optional

sys.path.append(str(Path(__file__).resolve().parents[4] / "clients" / "python"))
from coordinator import Lease, Member, Primary  # noqa: E402

instance, nodes, *pools = sys.argv[1:]


def work(pool: str, lease: Lease) -> None:
    os.write(1, f"works {pool}\n".encode())
    while not lease.must_stop():
        if pool.endswith("-writing"):
            lease.write_checkpoints({"offset": os.urandom(4).hex()})
        lease.wait(10)


def know(pool: str, primary: Optional[Primary]) -> None:
    if primary and primary.instance != instance:
        os.write(1, f"knows {pool}\n".encode())


members = [Member(pool, instance, nodes) for pool in pools]
for pool, member in zip(pools, members):
    member.on_primary_change(partial(know, pool))
    member.start(partial(work, pool))
members[0].wait()

"""Instance of the crash benchmark, with the Python client. CrashClient.java describes its arguments and its output."""
import os
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[4] / "clients" / "python"))
from coordinator import Lease, Member  # noqa: E402


def work(lease: Lease) -> None:
    print("working", time.monotonic_ns(), joining, lease.epoch, flush=True)
    lease.wait(3600)
    print("stopped", flush=True)


pool, instance, nodes, authority, state = sys.argv[1:]
print("ready", flush=True)
if sys.stdin.readline():
    joining = time.monotonic_ns()
    Member(pool, instance, nodes, ca=authority or None, ends_with_process=not state, state_dir=state or None).start(work)
    sys.stdin.read()
os._exit(0)

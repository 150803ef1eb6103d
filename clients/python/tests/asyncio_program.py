"""Instance with asyncio: asyncio_program.py POOL INSTANCE. Part of docs/guide/python.md, and run by test_member.py."""
import asyncio
import signal
import sys
from contextlib import suppress

from coordinator import Member

pool, instance = sys.argv[1:]


async def work(epoch):
    print("primary epoch=%d" % epoch, flush=True)
    try:
        await asyncio.sleep(60)
    finally:
        print("standby", flush=True)


async def main():
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    with suppress(asyncio.CancelledError):
        await Member(pool, instance).run(work)


asyncio.run(main())

"""Instance with asyncio: asyncio_program.py POOL INSTANCE. Part of docs/guide/python.md, and run by test_member.py."""
import asyncio
import sys

from coordinator import Member

pool, instance = sys.argv[1:]


async def work(epoch):
    print("primary epoch=%d" % epoch, flush=True)
    try:
        await asyncio.sleep(60)
    finally:
        print("standby", flush=True)


asyncio.run(Member(pool, instance).run(work))

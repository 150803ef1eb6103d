"""FastAPI application whose primary takes and ships the orders, and runs a job. Standbys redirect to it.

    ADDRESS=10.0.0.7:8000 uvicorn fastapi_app:app --host 10.0.0.7 --port 8000

Run one worker per address.
"""
import asyncio
import logging
import os
from contextlib import asynccontextmanager, suppress
from datetime import datetime
from typing import AsyncIterator

from coordinator import Lease, Member
from fastapi import FastAPI
from fastapi.responses import JSONResponse, RedirectResponse, Response

logging.basicConfig(level=logging.INFO)
address = os.environ["ADDRESS"]
member = Member("shop", address, address=address, progress_deadline=60)


async def ship_orders(epoch: int) -> None:
    while True:
        logging.getLogger("shop").info("shipping orders in epoch %d", epoch)
        member.progress()
        await asyncio.sleep(10)


@member.schedule("expire-carts", 3600)
async def expire_carts(due: datetime, lease: Lease) -> None:
    logging.getLogger("shop").info("expiring carts for %s in epoch %d", due, lease.epoch)


@asynccontextmanager
async def lifespan(_: FastAPI) -> AsyncIterator[None]:
    task = asyncio.create_task(member.run(ship_orders, retry=True))
    yield
    task.cancel()
    with suppress(asyncio.CancelledError):
        await task


app = FastAPI()
app.router.lifespan_context = lifespan  # since FastAPI 0.93 also FastAPI(lifespan=lifespan)


@app.post("/orders")
async def order() -> Response:
    status = member.status
    if status.primary and status.role == "PRIMARY":
        return JSONResponse({"takenBy": address, "epoch": status.primary.epoch})  # write with this epoch
    if status.primary and status.primary.address != address:
        return RedirectResponse(f"http://{status.primary.address}/orders")
    return Response(status_code=503, headers={"Retry-After": "1"})

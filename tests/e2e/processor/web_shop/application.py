"""The shop's web application, which books the events of orders idempotently: application.py PORT

It prints a line when it is loaded, and listens once it has read a line. So the length of a deployment does not depend on
how fast Python starts. It must work with pydantic 1 and 2.
"""

import asyncio
import os
import random
import sqlite3
import sys
import time

import uvicorn
from fastapi import FastAPI, Header, HTTPException
from fastapi.responses import JSONResponse
from pydantic import BaseModel

COMES_AFTER = {"paid": "created", "shipped": "paid"}

app = FastAPI()
db = sqlite3.connect("shop.db", isolation_level=None)
db.execute("pragma synchronous = off")


class Order(BaseModel):
    id: str
    status: str
    provider: str = ""  # of the payment
    total: float
    currency: str = "EUR"
    quantity: int
    restock_seconds: float = 0  # the product is sold out for so long after the first request


@app.exception_handler(sqlite3.OperationalError)
@app.exception_handler(ZeroDivisionError)
async def server_error(request, error):
    return JSONResponse({"detail": str(error)}, 500)


def check_stock(order):
    if not order.restock_seconds:
        return
    (first_request,) = db.execute("select min(at) from requests where order_id = ?", [order.id]).fetchone()
    if time.time() < first_request + order.restock_seconds:
        raise HTTPException(500, "no stock yet")


def check_sequence(order: Order) -> None:
    """This is a rejection, so that the tracker cannot make up for a wrong sequence by a retry."""
    earlier = COMES_AFTER.get(order.status)
    if earlier and not db.execute("select 1 from bookings where order_id = ? and status = ?", [order.id, earlier]).fetchall():
        raise HTTPException(422, f"the order is {order.status} before it is {earlier}")


@app.post("/orders")
async def book(order: Order, idempotency_key: str = Header()):
    if os.path.exists("database.down"):
        raise sqlite3.OperationalError("unable to open database file")
    db.execute("insert into requests values (?, ?, ?)", [order.id, order.status, time.time()])
    check_sequence(order)
    check_stock(order)
    if order.status == "paid" and os.path.exists(f"{order.provider}.down"):
        raise HTTPException(500, f"{order.provider} does not answer")
    if order.status == "paid" and os.path.exists(f"{order.currency}.missing"):
        raise HTTPException(422, "no exchange rate")
    if order.quantity == 0 and os.path.exists("quantity.checked"):
        raise HTTPException(422, "this quantity would cause a division by zero")
    (seconds,) = db.execute("select seconds from slowness").fetchone()
    await asyncio.sleep(seconds * random.uniform(0.75, 1.25))
    db.execute("insert or ignore into bookings values (?, ?, ?, ?, ?)",
               [idempotency_key, order.id, order.status, order.total / order.quantity, time.time()])
    return {"booked": order.id}


# nginx must be the one to close an idle connection, or a request could meet the close and get a 502.
config = uvicorn.Config(app, host="127.0.0.1", port=int(sys.argv[1]), log_level="warning", timeout_keep_alive=600)
config.load()
print("loaded", flush=True)
if sys.stdin.readline():
    uvicorn.Server(config).run()

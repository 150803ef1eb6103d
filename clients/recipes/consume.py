#!/usr/bin/env python3
"""Consumer of a queue whose messages must be processed in order, once each. Start it on several hosts."""
import sqlite3
import sys

from coordinator import Member
from fence import fenced

file, instance = sys.argv[1:]
database = sqlite3.connect(file, isolation_level=None)

with Member("orders", instance) as member:
    for lease in member:
        while not lease.must_stop():
            with fenced(database, "orders", lease.epoch):  # the result and the end of the message are one write
                order = database.execute("SELECT id, amount FROM orders ORDER BY id LIMIT 1").fetchone()
                if order:
                    database.execute("INSERT INTO ledger VALUES (?, ?, ?)", (*order, lease.epoch))
                    database.execute("DELETE FROM orders WHERE id = ?", order[:1])
            if not order:
                lease.wait(1)

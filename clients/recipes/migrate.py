#!/usr/bin/env python3
"""Updates the schema of a database before the application starts. All instances may start at the same time."""
import sqlite3
import sys

from coordinator import Member
from fence import fenced

MIGRATIONS = [
    "CREATE TABLE customers (id INTEGER PRIMARY KEY)",
    "ALTER TABLE customers ADD COLUMN name TEXT",
    "INSERT INTO customers (name) VALUES ('the first')",
]

file, instance = sys.argv[1:]
database = sqlite3.connect(file, isolation_level=None)

with Member("schema", instance) as member:
    for lease in member:  # one instance after the other; all but the first find nothing to do
        for version, statement in enumerate(MIGRATIONS, 1):
            with fenced(database, "schema", lease.epoch):
                if database.execute("PRAGMA user_version").fetchone()[0] < version:
                    database.execute(statement)
                    database.execute("PRAGMA user_version = %d" % version)
        break

print("the schema is ready")  # start the application here

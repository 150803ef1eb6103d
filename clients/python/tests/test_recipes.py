"""The transactions of clients/recipes, and how its programs end. RecipesIT tests the rest."""
import os
import signal
import sqlite3
import subprocess
import sys
import time
import unittest
from pathlib import Path

from tests.test_member import Node

RECIPES = Path(__file__).resolve().parents[2] / "recipes"
sys.path.append(str(RECIPES))
from fence import Fenced, fenced


class Interrupted(sqlite3.Connection):
    """Receives a signal after each commit."""

    def execute(self, statement, *args):
        result = super().execute(statement, *args)
        if statement == "COMMIT":
            sys.exit()
        return result


class FenceTest(unittest.TestCase):
    def setUp(self):
        self.database = sqlite3.connect(":memory:", isolation_level=None, factory=Interrupted)
        self.addCleanup(self.database.close)
        self.database.executescript((RECIPES / "schema.sql").read_text("utf-8"))

    def write(self, epoch):
        with fenced(self.database, "orders", epoch):
            self.database.execute("INSERT INTO orders (amount) VALUES (1)")

    def test_signal_after_the_commit_ends_the_program_without_an_error(self):
        with self.assertRaises(SystemExit):
            self.write(7)
        self.assertEqual(self.database.execute("SELECT count(*) FROM orders").fetchone(), (1,))

    def test_old_epoch_writes_nothing(self):
        with self.assertRaises(SystemExit):
            self.write(7)
        with self.assertRaises(Fenced):
            self.write(6)
        self.assertFalse(self.database.in_transaction)


class ProgramsTest(unittest.TestCase):
    def test_programs_leave_on_term(self):
        for program, status in (("consume.py", -signal.SIGTERM), ("migrate.py", -signal.SIGTERM)):
            with self.subTest(program):
                node = Node(role="ROLE_STANDBY")
                self.addCleanup(node.stop)
                process = subprocess.Popen(
                    [sys.executable, str(RECIPES / program), ":memory:", "a"],
                    env=dict(os.environ, COORDINATOR_URLS=node.url, PYTHONPATH=str(RECIPES.parent / "python")),
                )
                self.addCleanup(process.kill)
                while process.poll() is None and not node.requests:
                    time.sleep(0.01)
                process.terminate()
                self.assertEqual(process.wait(30), status)
                self.assertTrue(node.left)


if __name__ == "__main__":
    unittest.main()

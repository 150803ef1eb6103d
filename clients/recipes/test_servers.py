"""The recipes for gunicorn, FastAPI, APScheduler, pm2 and Go in these programs, with a real node. RecipesIT runs them.

    COORDINATOR_URLS=http://localhost:7402 python3 test_servers.py ServersTest.test_gunicorn

The pools need the default lease of two minutes (dev --lease-ttl 120s). Then a new primary within PATIENCE shows that the
old one has left.
"""
import json
import os
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import unittest
from contextlib import suppress
from http.client import HTTPConnection
from pathlib import Path
from typing import Any, Callable, Dict, Optional, Tuple, TypeVar
from urllib.parse import urlsplit

RECIPES = Path(__file__).resolve().parent
PATIENCE = 60  # seconds
PORTS = os.environ.get("TEST_PORTS", "").split()  # reserved, so that no other socket takes one before its server
T = TypeVar("T")


def call(method: str, url: str) -> Tuple[int, str, bytes]:
    """Returns the status, the header Location and the body."""
    connection = HTTPConnection(urlsplit(url).netloc, timeout=PATIENCE)
    try:
        connection.request(method, urlsplit(url).path)
        response = connection.getresponse()
        return response.status, response.headers.get("Location", ""), response.read()
    finally:
        connection.close()


def primary_of(pool: str) -> Dict[str, Any]:
    """Is empty if the pool has no primary."""
    status, _, body = call("GET", f"{os.environ['COORDINATOR_URLS']}/v1/pools/{pool}")
    return (json.loads(body)["pool"].get("primary") or {}) if status == 200 else {}


def epoch_of(pool: str) -> int:
    """Returns 0 if the pool has no primary."""
    return int(primary_of(pool).get("epoch", 0))


def free_address() -> str:
    if PORTS:
        return f"127.0.0.1:{PORTS.pop()}"
    with socket.create_server(("127.0.0.1", 0)) as server:
        return f"127.0.0.1:{server.getsockname()[1]}"


class ServersTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.log = self.folder / "app.log"
        self.log.touch()

    def test_gunicorn(self) -> None:
        address = free_address()
        server = self.start("gunicorn", "--workers", "2", "--bind", address, "flask_app:app")
        first = self.until(lambda: epoch_of("reminders"))
        self.until(lambda: (json.loads(call("GET", f"http://{address}/status")[2])["primary"] or {}).get("epoch"))
        self.until(lambda: f"sending reminders in epoch {first}\n" in self.log.read_text())
        self.until(lambda: self.log.read_text().count("checking in at") >= 2)
        self.until(lambda: "cleaning sessions" in self.log.read_text())

        server.send_signal(signal.SIGHUP)  # replaces the workers
        self.until(lambda: epoch_of("reminders") > first)
        self.until(lambda: self.log.read_text().count("Worker exiting") >= 2)
        self.until(lambda: self.log.read_text().count("checking in at") >= 4)  # a worker that is just forked loses signals
        self.until(lambda: f"sending reminders in epoch {epoch_of('reminders')}\n" in self.log.read_text())

        server.terminate()
        self.assertEqual(server.wait(PATIENCE), 0)
        self.assertEqual(epoch_of("reminders"), 0, self.log.read_text())
        self.assertIn(f"the work of epoch {first} has stopped", self.log.read_text())
        self.assertEqual(self.log.read_text().count("cleaning sessions"), 1)

    def test_gunicorn_with_a_stable_id(self) -> None:
        server = self.start("gunicorn", "--threads", "2", "--bind", free_address(), "flask_app:app", INSTANCE="web-1")
        first = self.until(lambda: epoch_of("reminders"))
        self.until(lambda: f"sending reminders in epoch {first}\n" in self.log.read_text())

        server.send_signal(signal.SIGHUP)
        self.assert_hands_over("reminders", first, "sending reminders")
        self.assertEqual(self.until(lambda: primary_of("reminders"))["instanceId"], "web-1")

    def test_fastapi(self) -> None:
        first, second = free_address(), free_address()
        primary = self.uvicorn(first)
        self.until(lambda: call("POST", f"http://{first}/orders")[0] == 200)
        self.uvicorn(second)
        self.until(lambda: call("POST", f"http://{second}/orders")[:2] == (307, f"http://{first}/orders"))

        primary.terminate()
        self.until(lambda: call("POST", f"http://{second}/orders")[0] == 200)
        self.until(lambda: f"shipping orders in epoch {epoch_of('shop')}\n" in self.log.read_text())
        self.until(lambda: "expiring carts" in self.log.read_text())

    def test_apscheduler(self) -> None:
        store = f"sqlite:///{self.folder}/jobs.db"
        program = [os.environ.get("APSCHEDULER_PYTHON", "python3"), "apscheduler_work.py", store, "1"]
        primary = self.start(*program)
        self.until(lambda: f"report by process {primary.pid}\n" in self.log.read_text())
        standby = self.start(*program)
        self.until(lambda: "STANDBY" in self.log.read_text())
        reports = self.log.read_text().count("report by")
        self.until(lambda: self.log.read_text().count("report by") >= reports + 2)
        self.assertNotIn(f"report by process {standby.pid}\n", self.log.read_text())

        primary.terminate()
        self.assertEqual(primary.wait(PATIENCE), -signal.SIGTERM)
        self.until(lambda: f"report by process {standby.pid}\n" in self.log.read_text())
        self.assertEqual(self.log.read_text().count("Added job"), 1, "the next primary has replaced the stored job")

    def test_go(self) -> None:
        program, first, second = str(self.folder / "forward"), free_address(), free_address()
        subprocess.run(["go", "build", "-buildvcs=false", "-o", program], cwd=RECIPES / "forward", timeout=240, check=True)
        primary = self.start(program, first)
        self.until(lambda: call("POST", f"http://{first}/orders")[0] == 200)
        self.start(program, second)
        self.until(lambda: f"taken by {first} ".encode() in call("POST", f"http://{second}/orders")[2])

        primary.terminate()
        self.assertEqual(primary.wait(PATIENCE), 0)
        self.until(lambda: f"taken by {second} ".encode() in call("POST", f"http://{second}/orders")[2])

    def test_pm2(self) -> None:
        shutil.copy(RECIPES / "pm2-worker.cjs", self.folder)
        shutil.copytree(RECIPES.parent / "node", self.folder / "node_modules" / "coordinator-client")
        (self.folder / "touch").touch()  # otherwise pm2 asks its makers for a newer version
        self.addCleanup(self.pm2, "kill")  # the daemon of this folder
        self.pm2("start", "pm2-worker.cjs", "--instances", "2", "--kill-timeout", "15000", "-l", "app.log", "--merge-logs")
        first = self.until(lambda: epoch_of("mail"))
        self.until(lambda: "PRIMARY (GRANTED)" in self.log.read_text())
        self.until(lambda: f"sending mail in epoch {first}\n" in self.log.read_text())
        self.until(lambda: self.log.read_text().count("checking in at") == 2)

        self.pm2("reload", "pm2-worker")
        self.assert_hands_over("mail", first, "sending mail")
        self.until(lambda: primary_of("mail").get("instanceId") in [f"{socket.gethostname()}-{number}" for number in (0, 1)])
        self.until(lambda: self.log.read_text().count("checking in at") >= 4)
        self.assertEqual(self.log.read_text().count("checking in at"), 4, "pm2 has restarted a replaced process")

        self.pm2("stop", "pm2-worker")
        self.assertEqual(epoch_of("mail"), 0, self.log.read_text())

    def assert_hands_over(self, pool: str, old_epoch: int, work: str) -> None:
        self.until(lambda: epoch_of(pool) > old_epoch and f"{work} in epoch {epoch_of(pool)}\n" in self.log.read_text())
        self.until(lambda: f"the work of epoch {old_epoch} has stopped" in self.log.read_text())

    def uvicorn(self, address: str) -> "subprocess.Popen[bytes]":
        return self.start("uvicorn", "fastapi_app:app", "--port", address.split(":")[1], ADDRESS=address)

    def pm2(self, *arguments: str) -> None:
        environment = dict(os.environ, PM2_HOME=str(self.folder), PM2_DISABLE_VERSION_CHECK="true")
        command = [os.environ.get("PM2", "pm2"), *arguments]
        subprocess.run(command, cwd=self.folder, env=environment, stdout=subprocess.DEVNULL, timeout=PATIENCE, check=True)

    def start(self, *command: str, **variables: str) -> "subprocess.Popen[bytes]":
        environment = dict(os.environ, PYTHONPATH=str(RECIPES.parent / "python"), **variables)
        with self.log.open("ab") as log:
            process = subprocess.Popen(command, cwd=RECIPES, env=environment, stdout=log, stderr=log)
        self.addCleanup(process.kill)
        self.addCleanup(process.wait, PATIENCE)
        self.addCleanup(process.terminate)
        return process

    def until(self, result: Callable[[], Optional[T]]) -> T:
        ends = time.monotonic() + PATIENCE
        while time.monotonic() < ends:
            with suppress(ConnectionError):
                value = result()
                if value:
                    return value
            time.sleep(0.1)
        self.fail(self.log.read_text())


if __name__ == "__main__":
    unittest.main()

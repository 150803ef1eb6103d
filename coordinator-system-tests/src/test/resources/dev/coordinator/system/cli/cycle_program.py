"""Program for Cycle's check-in API. While it is primary, it appends the time and its id to the file `work`.

Arguments: socket, token, host name, priority, and the folder of its pool. It reports that it is not electable while
that folder has a file `ID.unelectable`.
"""

from __future__ import annotations

import http.client
import json
import socket
import sys
import threading
import time
from pathlib import Path
from typing import Any

DEADLINE = 15.0
PACE = 2.0
SOCKET, TOKEN, HOSTNAME, PRIORITY, FOLDER = sys.argv[1:]
works_until = 0.0


def request(method: str, path: str, body: str | None = None) -> Any:
    connection = http.client.HTTPConnection("localhost")
    connection.sock = socket.socket(socket.AF_UNIX)
    try:
        connection.sock.settimeout(10)
        connection.sock.connect(SOCKET)
        connection.request(method, path, body, {"X-CYCLE-TOKEN": TOKEN, "Content-Type": "application/json"})
        response = json.load(connection.getresponse())
    finally:
        connection.close()
    if "error" in response:
        raise OSError(response["error"])
    return response["data"]


def work(own_id: str) -> None:
    with Path(FOLDER, "work").open("a", buffering=1) as log:
        while True:
            now = time.monotonic()
            if now < works_until:
                log.write(f"{now:.6f} {own_id}\n")
            time.sleep(0.1)


def main() -> None:
    global works_until
    own_id = ""
    while True:
        try:
            if not own_id:
                instances = request("GET", "/v1/container/instances")
                own_id = next(each["id"] for each in instances if each["hostname"] == HOSTNAME)
                threading.Thread(target=work, args=(own_id,), daemon=True).start()
            report = {"electable": not Path(FOLDER, own_id + ".unelectable").exists(), "priority": int(PRIORITY)}
            primary = request("POST", "/v1/ha/election/checkin", json.dumps(report))["primary_instance_id"]
            works_until = time.monotonic() + 0.8 * DEADLINE if primary == own_id else 0.0
        except (OSError, http.client.HTTPException) as failure:
            print(failure, flush=True)
        time.sleep(PACE)


main()

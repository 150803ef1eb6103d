"""Instance that declares that it ends with its process, and does what its standard input says.

Arguments: the agent's http.sock, the pool, the instance. Each command is answered with one line.
"""

import ctypes
import http.client
import json
import os
import socket
import sys
import threading
import time


class Instance:
    def __init__(self, path: str, pool: str, name: str) -> None:
        self.path = path
        self.route = f"/v1/pools/{pool}/instances/{name}:checkIn?wait=1ms"
        self.incarnation = int.from_bytes(os.urandom(7), "big") + 1
        self.connection = http.client.HTTPConnection("localhost")
        self.epoch = "0"

    def connect(self) -> None:
        self.connection.close()
        self.connection.sock = socket.socket(socket.AF_UNIX)
        self.connection.sock.connect(self.path)

    def check_in(self) -> str:
        if self.connection.sock is None:
            self.connect()
        with open("/proc/self/stat", "rb") as stat:
            start_ticks = stat.read().rpartition(b")")[2].split()[19].decode()
        with open("/proc/self/mountinfo", "rb") as mounts:
            first_mount_id = int(mounts.readline().split()[0])
        body = {
            "incarnation": str(self.incarnation),
            "seq": str(time.monotonic_ns()),  # It also rises across forks.
            "holdingEpoch": self.epoch,
            "endsWithProcess": {"pid": os.getpid(), "startTicks": start_ticks, "firstMountId": first_mount_id},
        }
        self.connection.request("POST", self.route, json.dumps(body), {"Content-Type": "application/json"})
        response = self.connection.getresponse().read().decode().strip()
        self.epoch = json.loads(response).get("epoch", "0")
        return response


def serve(instance: Instance) -> None:
    for line in sys.stdin:
        command = line.strip()
        answer = "done"
        if command == "check-in":
            answer = instance.check_in()
        elif command == "close":
            instance.connection.close()
        elif command == "connect":
            instance.connect()
        elif command == "fork":  # The child takes the next commands, and inherits the connection.
            if os.fork() != 0:
                time.sleep(600)
                return
        elif command == "end-main-thread":
            threading.Thread(target=serve, args=(instance,)).start()
            print(answer, flush=True)
            ctypes.CDLL(None).pthread_exit(None)
        print(answer, flush=True)
    time.sleep(600)  # A fork outlives its parent, although Java closes the input when the parent exits.


serve(Instance(*sys.argv[1:]))

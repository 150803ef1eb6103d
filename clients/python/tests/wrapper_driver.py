"""Driver for the search of the wrappers; clients/conformance/README.md has the protocol.

The threads of the client take turns, and time passes only on command, so that a run can be repeated.
"""
import atexit
import contextvars
import json
import random
import sys
import threading
from contextlib import suppress
from typing import Any, Callable, Dict, List, Optional, Tuple
from unittest import mock

from coordinator import SKIPPED, Lease, Member, _member
from coordinator._state_machine import Request

MAX_TURNS = 10_000


class Turns:
    """Clock and scheduler of the threads. It also replaces the client's `Changes`."""

    def __init__(self) -> None:
        self.now = self.count = 0
        self._blocked: List[Tuple[Callable[[], bool], Callable[[], None]]] = []
        self._yielded = threading.Semaphore(0)

    def settle(self) -> None:
        for _ in range(MAX_TURNS):
            turn = next((turn for turn in self._blocked if turn[0]()), None)
            if not turn:
                return
            self._blocked.remove(turn)
            turn[1]()
            self._yielded.acquire()
        raise AssertionError("the client never comes to rest")

    def start(self, target: Callable[..., Any], *args: Any) -> None:
        def run() -> None:
            try:
                target(*args)
            finally:
                self._yielded.release()

        self._blocked.append((lambda: True, threading.Thread(target=run, daemon=True).start))

    def block_until(self, condition: Callable[[], bool]) -> None:
        resumed = threading.Semaphore(0)
        self._blocked.append((condition, resumed.release))
        self._yielded.release()
        resumed.acquire()

    def notify(self) -> None:
        self.count += 1

    def wait(self, seen: int, seconds: float) -> None:
        until = self.now + seconds
        self.block_until(lambda: self.count != seen or self.now >= until)


class Transport:
    def __init__(self, turns: Turns) -> None:
        self._turns = turns
        self.response: Optional[str] = None  # empty if the request was interrupted

    def prepare(self, _: Request) -> None:
        self.response = None

    def interrupt(self) -> None:
        self.response = ""

    close = interrupt

    def send(self, request: Request) -> Tuple[int, str, str]:
        print("request", request.path, json.dumps(request.body))
        self._turns.block_until(lambda: self.response is not None)
        if not self.response:
            print("cancelled", request.body["seq"])
            raise OSError("interrupted")
        return 200, "", self.response


class Application:
    def __init__(self) -> None:
        random.seed(1)
        turns = self.turns = Turns()
        self._transport = Transport(turns)
        self._contexts: Dict[str, contextvars.Context] = {}
        self._endings: Dict[str, str] = {}
        self._member = Member("billing", "a", "127.0.0.1:1")
        vars(self._member).update(
            _clock=lambda: turns.now, _changes=turns, _transport=self._transport,
            _start_thread=lambda _, *target: turns.start(*target)
        )
        log = mock.Mock(warning=lambda text, *args, **_: print("warning", text % args))
        with mock.patch.object(_member, "Log", return_value=log), mock.patch.object(atexit, "register"):
            self._member.start()
        self._wrappers = {name: self._member.primary_only(self._work) for name in "01"}

    def perform(self, verb: str, *words: str) -> None:
        if verb == "call":
            self.turns.start(self._call, *words)
        elif verb == "inner":  # as with asyncio.to_thread
            self.turns.start(self._contexts[words[0]].copy().run, self._call, *words[1:])
        elif verb in ("end", "fail"):
            self._endings[words[0]] = verb
        elif verb == "pass":
            self.turns.now += 1
            self._member._tick()  # as the real transport does while it waits
        elif verb == "respond":
            self._transport.response = words[0]
        elif verb == "unelectable":
            self._member.unelectable("disk full")
        elif verb == "electable":
            self._member.electable()
        elif verb == "close":
            self.turns.start(self._close)
        else:
            raise ValueError(verb)

    def _call(self, call: str, wrapper: str) -> None:
        with suppress(OSError):
            if self._wrappers[wrapper](call) is SKIPPED:
                print("skipped", call)

    def _work(self, lease: Lease, call: str) -> None:
        print("began", call, lease.epoch)
        self._contexts[call] = contextvars.copy_context()
        self.turns.block_until(lambda: call in self._endings)
        if self._endings[call] == "fail":
            raise OSError("disk full")

    def _close(self) -> None:
        self._member.close()
        print("closed")


if __name__ == "__main__":
    for line in sys.stdin:
        if line == "start\n":
            application = Application()
        else:
            application.perform(*line.split())
        application.turns.settle()
        print("done", flush=True)

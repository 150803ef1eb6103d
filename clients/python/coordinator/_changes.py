"""Waiting for a change, by the monotonic clock."""
import asyncio
import socket
import threading
import time
from contextlib import suppress
from typing import Callable, List

CHECK = 1.0  # seconds; no wait is longer, because timers stop while the machine is suspended


class Changes:
    """Counter of changes, for which threads can wait. Read `count`, check the state, then wait.

    It waits on sockets. Timeouts of locks follow the wall clock in Python 3.8 and with some C libraries, so they last
    too long when that clock is set back.
    """

    def __init__(self) -> None:
        self.count = 0
        self._lock = threading.RLock()  # a signal handler may interrupt a call by another one
        self._waiting: List[socket.socket] = []
        self._wakers: List[Callable[[], object]] = []

    def notify(self) -> None:
        with self._lock:
            self.count += 1
            for writer in list(self._waiting):
                with suppress(OSError):  # full: the thread wakes anyway
                    writer.send(b"!")
            for wake in list(self._wakers):
                with suppress(RuntimeError):  # its loop is closed
                    wake()

    async def wait_async(self, seen: int, seconds: float) -> None:
        """The same as wait(), for a coroutine."""
        loop = asyncio.get_running_loop()
        changed = loop.create_future()

        def wake() -> None:
            loop.call_soon_threadsafe(changed.cancel)

        with self._lock:
            self._wakers.append(wake)
        try:
            await asyncio.wait({changed}, timeout=seconds if self.count == seen else 0)
        finally:
            with self._lock:
                self._wakers.remove(wake)

    def wait(self, seen: int, seconds: float) -> None:
        """Returns when `count` differs from `seen`, or the time has passed. May return earlier."""
        if seconds <= 0 or self.count != seen:
            return
        try:
            reader, writer = socket.socketpair()
        except OSError:  # no file descriptors left
            time.sleep(min(seconds, 0.02))
            return
        with reader, writer:
            writer.setblocking(False)
            reader.settimeout(seconds)
            try:
                with self._lock:
                    self._waiting.append(writer)
                if self.count == seen:
                    with suppress(socket.timeout):
                        reader.recv(1)
            finally:
                with self._lock, suppress(ValueError):
                    self._waiting.remove(writer)

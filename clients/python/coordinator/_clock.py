import threading
import time
from typing import Callable


def _uptime() -> float:
    """Clock that continues while the machine is suspended: the uptime, or the wall clock where there is none."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) if hasattr(time, "CLOCK_BOOTTIME") else time.time()


class LeaseClock:
    """Monotonic clock, in seconds, that includes the time for which the machine was suspended.

    It is the monotonic time plus every forward jump of the uptime. The uptime alone is unsafe: some sandboxes derive it
    from the wall clock. If that is set back, a lease would last too long.
    """

    NOISE = 0.05  # time between the readings of the two clocks

    def __init__(self, monotonic: Callable[[], float] = time.monotonic, uptime: Callable[[], float] = _uptime):
        self._monotonic, self._uptime = monotonic, uptime
        self._lock = threading.RLock()  # a signal handler may interrupt a call by another one
        self._ahead = uptime() - monotonic()
        self._suspended = 0.0

    def __call__(self) -> float:
        with self._lock:
            # The thread may be paused between two readings. The monotonic clock has already counted that.
            before, uptime, after = self._monotonic(), self._uptime(), self._monotonic()
            if uptime - after - self._ahead > self.NOISE:
                self._suspended += uptime - after - self._ahead
                self._ahead = uptime - after
            self._ahead = min(self._ahead, uptime - before)
            return after + self._suspended

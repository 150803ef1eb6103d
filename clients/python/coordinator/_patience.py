"""How long a check-in may take before another node is tried. Times are in seconds."""

from collections import deque
from typing import Deque

MIN_PATIENCE = 2.0  # enough for a new TLS connection and a commit between distant sites
MAX_FACTOR = 4
REMEMBERED = 8


class Patience:
    """Follows the pool's check-in interval, so that a silent node costs the same share of every lease.

    A response asks for an earlier check-in while the pool waits for this instance. So the longest of the latest delays
    counts as the interval.
    """

    def __init__(self, stated_lease: float) -> None:
        """The stated lease, or 0, counts until the first response."""
        self._delays: Deque[float] = deque(maxlen=REMEMBERED)
        self._first = stated_lease / 4 or float("inf")

    def record(self, next_check_in: float, waited: float) -> None:
        """A node subtracts the time of a long poll from the delay, so that time counts too."""
        self._delays.append(max(next_check_in, waited))

    def timeout(self, long_poll: bool, failures: int) -> float:
        """It grows with the failures in a row, because all nodes may be slow."""
        interval = max(MIN_PATIENCE, max(self._delays, default=self._first))
        return interval * (2 if long_poll else 1) * min(MAX_FACTOR, 1 + failures // 2)

"""The calls of one wrapper that the wait for the role has delayed. Times are in seconds of the lease clock."""
import math
from collections import deque
from typing import TYPE_CHECKING, Deque, Optional

if TYPE_CHECKING:
    from ._primary_only import Call

# Share of their distance that late calls keep. They catch up by the rest, even if one of them never returns.
KEPT_DISTANCE = 0.99


class LateCalls:
    """Queue in which calls keep their distance, so that the delay doesn't make them overlap. Needs the member's lock."""

    def __init__(self) -> None:
        self._calls: "Deque[Call]" = deque()
        self._offset = math.inf  # of the times at which calls are due; unknown until the first one begins

    def delays(self, now: float) -> bool:
        """Whether a call that arrives now is late too."""
        return self.oldest() is not None and self._offset + now * KEPT_DISTANCE > now

    def add(self, call: "Call") -> None:
        self._calls.append(call)

    def oldest(self) -> "Optional[Call]":
        """The oldest call that has not returned."""
        while self._calls and self._calls[0].ended:
            self._calls.popleft()
        return self._calls[0] if self._calls else None

    def remaining_wait(self, call: "Call", now: float) -> float:
        """Needs a known role. The oldest call begins at once, and the others follow at their distance from it."""
        offset_if_due = now - call.arrival * KEPT_DISTANCE
        if call is self.oldest():
            self._offset = min(self._offset, offset_if_due)
        return max(0.0, self._offset - offset_if_due)

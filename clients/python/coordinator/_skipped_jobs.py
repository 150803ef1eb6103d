"""The wrapped jobs that an instance has skipped since its last grant. Times are in seconds of the lease clock."""
import math
from typing import Dict, List

MAX_JOBS = 100


class SkippedJobs:
    """A wrapped call has no due time, so a run that no instance has made can only be reported."""

    def __init__(self) -> None:
        self.primary_seen = -math.inf  # when a response has last named another primary
        self._latest_skips: Dict[str, float] = {}

    def add(self, now: float, name: str) -> None:
        if name in self._latest_skips or len(self._latest_skips) < MAX_JOBS:
            self._latest_skips[name] = now

    def take_unattended(self, lease: float) -> List[str]:
        """Returns the jobs that no primary may have run, and forgets all.

        The cluster names a dead primary for one more TTL, which is the lease and its safety margin.
        """
        skips, self._latest_skips = self._latest_skips, {}
        return sorted(name for name, time in skips.items() if time >= self.primary_seen - 1.5 * lease)

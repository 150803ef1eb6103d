"""Why the work or a job must stop. docs/reference/client-details.md explains each reason."""
from typing import Literal

StopReason = Literal[
    "STEP_DOWN", "NO_PROGRESS", "UNELECTABLE", "CLOSED", "RELEASED",  # only the work
    "TIMED_OUT", "STOPPED", "INTERRUPTED",  # only a job
    "LEASE_ENDED", "EPOCH_ENDED", "SUPERSEDED", "FORKED",
]

"""What a member knows about itself and its pool."""
from dataclasses import dataclass, field
from typing import Mapping, Optional, Tuple


@dataclass(frozen=True)
class Primary:
    """Primary of a pool as the last response showed it. It may have changed since."""

    instance: str
    epoch: int
    address: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Status:
    """State of a member, for health pages and logs. Only the lease decides whether work may run."""

    role: str = "UNKNOWN"  # or PRIMARY, DRAINING, STANDBY, UNELECTABLE, SUPERSEDED, CLOSED
    reason: str = ""  # for the role, as the cluster names it, such as ANOTHER_HOLDS
    primary: Optional[Primary] = None
    next_in_line: Tuple[str, ...] = ()  # instances that would take over, best first
    paused: bool = False  # whether an operator has suspended automatic failovers
    failure: Optional[str] = None  # why the latest check-in has failed
    unelectable_reason: Optional[str] = None  # what this instance reports

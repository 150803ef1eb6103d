"""Client of Coordinator, which keeps exactly one primary among the instances of an application."""
from ._checkpoints import CheckpointError, Checkpoints
from ._grant import StopReason
from ._member import Lease, Member, Rejected, Superseded
from ._primary_only import SKIPPED, STOPPED
from ._status import Primary, Status

__all__ = [
    "CheckpointError", "Checkpoints", "Lease", "Member", "Primary", "Rejected", "SKIPPED", "STOPPED", "Status", "StopReason",
    "Superseded",
]

"""Client of Coordinator, which keeps exactly one primary among the instances of an application."""
from ._checkpoints import CheckpointError, Checkpoints
from ._lease import Lease
from ._member import Member, Rejected, Superseded
from ._status import Primary, Status
from ._stop_reason import StopReason

__all__ = ["CheckpointError", "Checkpoints", "Lease", "Member", "Primary", "Rejected", "Status", "StopReason", "Superseded"]

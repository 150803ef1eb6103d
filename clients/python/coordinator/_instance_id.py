"""The id of an instance that has been given none."""
import os
import re
import socket

from ._limits import MAX_INSTANCE


def default_instance_id() -> str:
    """Returns the host name, two hyphens, and six random hex digits."""
    suffix = "--" + os.urandom(3).hex()
    return re.sub(r"[^A-Za-z0-9._-]", "-", socket.gethostname())[: MAX_INSTANCE - len(suffix)] + suffix

"""Readers of what the two commands `install` write and print. The tests hold them against those commands."""

from __future__ import annotations

import re
from typing import Any

# The members are the first words of this variable. The others may contain any text.
MEMBERS = r"""(?m)^RUN_OPTIONS="?((?:'--(?:unit|compose)=[^']*' ?|--(?:floating-ip|unit|compose|container)=[^\s"]+ ?)*)"""


def node_id_in(configuration: str) -> str:
    section = re.search(r"(?m)^node:.*\n(?:[ #].*\n|\n)*", configuration + "\n")
    found = re.search(r"""(?m)^[^#\n]*\bid: *["']?([\w.-]+)""", section[0]) if section else None
    return found[1] if found else ""


def pool_in(settings: str) -> str | None:
    """For a crontab, the prefix of its pools."""
    found = re.search(r"""(?m)(?:^COORDINATOR_POOL="?|^CRON_OPTIONS=.*--pool-prefix[= ])([\w.:/-]+)""", settings)
    return found[1] if found else None


def instance_in(settings: str) -> str | None:
    found = re.search(r'(?m)^COORDINATOR_INSTANCE="?([^"\s]+)', settings)
    return found[1] if found else None


def members_in(settings: str) -> list[tuple[str, str]]:
    """Each with its key in the inventory."""
    options = re.search(MEMBERS, settings)
    # Each of the two kinds of quotes has doubled a backslash, as in an escaped name of a unit.
    text = options[1].replace("\\" * 4, "\\") if options else ""
    words = re.findall(r"'--([\w-]+)=([^']*)'|--([\w-]+)=(\S+)", text)
    return [((word[0] or word[2]).replace("-", "_"), word[1] or word[3]) for word in words]


def shows_lease(status_text: str) -> bool:
    return ", epoch " in status_text


def last_failure_in(ends: str) -> str:
    """The last of an engine's events about the end of a container whose last word, the exit status, is not 0."""
    return next((line for line in reversed(ends.splitlines()) if not line.endswith(" 0")), "")


def restarts_unit(report: dict[str, Any]) -> bool:
    """Whether the steps of `coordctl install` interrupt the work. A reload of systemd, for example, doesn't."""
    return any(step["description"] in (f"Start {report['unit']}", f"Restart {report['unit']}") for step in report["steps"])

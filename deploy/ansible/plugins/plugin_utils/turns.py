"""The order in which the hosts get their groups and crontabs. It reads no file and calls no command."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Callable

from .plan import Surveys, instance_id
from .site import Site, Work


@dataclass(frozen=True)
class Step:
    """One call of `coordctl install`.

    spares_primary: whether the host must be a standby for a restart, because nothing has shown yet that the change works.
    takes_over: whether the group then moves to this host, unless it is there, and is watched.
    """

    host: str
    pool: str
    spares_primary: bool = False
    takes_over: bool = False


def choose(site: Site, surveys: Surveys, next_in_line: Callable[[str], list[str]]) -> dict[str, list[Step]]:
    """Returns the steps of the turns "first" and "rest".

    next_in_line: returns the ids of a pool's best successors.
    """
    first: list[Step] = []
    rest: list[Step] = []
    for work in site.works.values():
        opening = _opening(work, surveys, next_in_line) if work.is_group else None
        first += [opening] if opening else []
        for host in work.hosts:
            if opening is None or host != opening.host:
                rest.append(Step(host, work.pool, spares_primary=opening is None and _is_standby(work, host, surveys)))
    has_primary = {host: any(group["is_primary"] for group in survey["groups"].values()) for host, survey in surveys.items()}
    return {"first": first, "rest": sorted(rest, key=lambda step: has_primary[step.host])}


def _opening(work: Work, surveys: Surveys, next_in_line: Callable[[str], list[str]]) -> Step | None:
    """The step that shows on one host whether a new or changed group works."""
    groups = {host: surveys[host]["groups"][work.pool] for host in work.hosts}
    if not any(work.pool in surveys[host]["pools"] for host in work.hosts):
        # The first host to install becomes primary. An installed nginx runs everywhere, so the address counts most.
        return Step(max(work.hosts, key=lambda host: (groups[host]["addresses"], groups[host]["running"])), work.pool)
    standbys = [host for host in work.hosts if not groups[host]["is_primary"]]
    primary = next((host for host in work.hosts if groups[host]["is_primary"]), None)
    if primary is None or not standbys or not any(group.get("needs_restart") for group in groups.values()):
        return None
    if not groups[primary].get("needs_restart"):
        # A run may have been interrupted while it tried a bad change there. A standby then has the last good one.
        return Step(primary, work.pool, takes_over=True)
    by_id = {instance_id(work, host, surveys[host]): host for host in standbys}
    # The cluster names no host that is drained or stopped, and none that is yet to be installed.
    ready = [by_id[each] for each in next_in_line(work.pool) if each in by_id]
    new = [host for host in standbys if work.pool not in surveys[host]["pools"]]
    return Step((ready or new or standbys)[0], work.pool, spares_primary=True, takes_over=True)


def _is_standby(work: Work, host: str, surveys: Surveys) -> bool:
    return work.is_group and len(work.hosts) > 1 and not surveys[host]["groups"][work.pool]["is_primary"]

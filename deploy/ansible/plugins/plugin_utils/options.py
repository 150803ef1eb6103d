"""Checks of what the inventory passes on to coordctl. coordctl makes them itself, without a cluster."""

from __future__ import annotations

import json
import re

from .coordctl import USAGE, Coordctl
from .errors import SiteError, suggestion
from .site import Site, Work

# `install` keeps these for itself, and passes the others on to `run` or `cron`.
GROUP_OPTIONS = ("--start-timeout", "--accept", "--accept-changes", "--optional-mount", "--user")
CRONTAB_OPTIONS = ("--user",)


def check(coordctl: Coordctl, site: Site) -> None:
    coordctl.run("--version").require("coordctl doesn't run on the control machine")
    for work in site.works.values():
        for options in dict.fromkeys(map(tuple, work.options.values())):
            if work.is_group:
                _check_group(coordctl, work, options)
            else:
                _check_crontab(coordctl, work, options)
    if site.pool_settings:
        outcome = coordctl.without_cluster("apply", "--dry-run", "--file=-", stdin=pools_file(site))
        if outcome.status == USAGE:
            raise pools_error(outcome.message)


def pools_file(site: Site) -> str:
    return json.dumps({"pools": site.pool_settings})


def pools_error(message: str) -> SiteError:
    """The lines of the generated file mean nothing to the operator."""
    message = re.sub(r"stdin(:\d+)*: ", "", message).replace(" Nothing was changed.", "")
    return SiteError(f"coordinator_pools: {message}")


def _name(option: str) -> str:
    return option.split("=")[0]


def _key(option: str) -> str:
    return _name(option)[2:].replace("-", "_")


def _check_crontab(coordctl: Coordctl, work: Work, options: tuple[str, ...]) -> None:
    passed_on = [option for option in options if _name(option) not in CRONTAB_OPTIONS]
    if passed_on:
        _require_known(work, passed_on, coordctl.run("cron", "--help").output)
    coordctl.run("cron", "--check", f"--pool-prefix={work.pool}", *passed_on, "--", str(work.crontab)).require(work.place)


def _check_group(coordctl: Coordctl, work: Work, options: tuple[str, ...]) -> None:
    passed_on = [option for option in options if _name(option) not in GROUP_OPTIONS]
    if passed_on:
        _require_known(work, passed_on, coordctl.run("run", "--help").output)
    members = [*work.group_options, *([f"--crontab={work.crontab}"] if work.crontab else [])]
    coordctl.without_cluster("install", "unused", "--check-options", *members, *options).require(work.place)


def _require_known(work: Work, options: list[str], help_text: str) -> None:
    known = {_key(option) for option in re.findall(r"(?m)^ +(?:-\w, )?(--[\w-]+)", help_text)}
    for key in map(_key, options):
        if key not in known:
            raise SiteError(f"{work.place}.{key} is no option of `coordctl install`.{suggestion(key, known)}")

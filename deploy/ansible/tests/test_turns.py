"""The order in which the hosts get a group."""

from __future__ import annotations

import unittest

from plugins.plugin_utils import turns
from plugins.plugin_utils.plan import Surveys

from .fixtures import all_empty, all_installed, empty, installed, site

UNCHANGED = {"is_primary": True, "needs_restart": False}
BEHIND = {"needs_restart": True}
OUTDATED = {"is_primary": True, "needs_restart": True}


def order(hosts: str, surveys: Surveys, next_in_line: str) -> str:
    """Writes the two turns in one line. "?": only as a standby. "!": it then takes over."""
    chosen = turns.choose(site(group={"hosts": hosts}), surveys, lambda _: next_in_line.split())
    first, rest = (
        [step.host + "?" * step.spares_primary + "!" * step.takes_over for step in steps] for steps in chosen.values()
    )
    return " ".join([*first, "|", *rest])


class TurnsTest(unittest.TestCase):
    def test_a_group_proves_itself_on_one_host(self) -> None:
        outdated = installed("h1", OUTDATED)
        table = {
            "new: the first host": ("h1 h2", all_empty(), "", "h1 | h2"),
            "new: the host that runs it": ("h1 h2", all_empty(h2=empty("h2", {"running": 1})), "", "h2 | h1"),
            "new: the address counts most": (
                "h1 h2", all_empty(h1=empty("h1", {"running": 2}), h2=empty("h2", {"addresses": 1})), "", "h2 | h1"
            ),
            "the primary needs no change": ("h1 h2", all_installed(h1=installed("h1", UNCHANGED)), "h2", "| h2? h1"),
            "only a standby needs one": (
                "h1 h2", all_installed(h1=installed("h1", UNCHANGED), h2=installed("h2", BEHIND)), "", "h1! | h2"
            ),
            "it needs one": ("h1 h2", all_installed(h1=outdated), "h2", "h2?! | h1"),
            "the best successor": ("h1 h2 h3", all_installed(h1=outdated, h3=installed("h3")), "h3 h2", "h3?! | h2 h1"),
            "a new host, if the standby is drained": ("h1 h2 h3", all_installed(h1=outdated), "", "h3?! | h2 h1"),
            "a successor outside the inventory": ("h1 h2", all_installed(h1=outdated), "h9", "h2?! | h1"),
            "the only host": ("h1", all_installed(h1=outdated), "", "| h1"),
            "the group is moving": ("h1 h2", all_installed(), "", "| h1? h2?"),
        }
        for name, (hosts, surveys, next_in_line, expected) in table.items():
            with self.subTest(name):
                self.assertEqual(order(hosts, surveys, next_in_line), expected)

"""The site of an instance, and its choice of a node."""

import os
import unittest
from typing import Any, Tuple
from unittest import mock

from coordinator import Member
from coordinator._state_machine import MembershipStateMachine

FILE = (
    "urls = https://n1:7402,https://n2:7402,https://n3:7402\nnode_sites = fra,ams,hel\nsite = ams\ntoken = secret\n"
    "-----BEGIN CERTIFICATE-----\nAA==\n-----END CERTIFICATE-----\n"
)


def member(variable: str = "", **options: Any) -> Member:
    with mock.patch.dict(os.environ, COORDINATOR_SITE=variable), mock.patch("coordinator._member.Transport"):
        return Member("billing", "billing-1", connection_file=FILE, **options)


def first_request(of: Member) -> Tuple[str, Any]:
    machine = MembershipStateMachine("billing", "a", of._nodes, 1, mock.Mock(), near_nodes=of._near_nodes, **of._attributes)
    request = machine.next_request(0)
    assert request
    return request.node, request.body["labels"]


class SiteTest(unittest.TestCase):
    def test_label_precedes_variable_and_file(self) -> None:
        for _ in range(20):  # the other nodes are shuffled
            self.assertEqual(first_request(member()), ("https://n2:7402", {"site": "ams"}))
            self.assertEqual(first_request(member(" hel\n")), ("https://n3:7402", {"site": "hel"}))
            self.assertEqual(first_request(member("hel", labels={"site": "fra"})), ("https://n1:7402", {"site": "fra"}))

    def test_site_stays_when_labels_are_replaced(self) -> None:
        updated = member()
        updated.update(labels={"version": "2"})
        self.assertEqual(first_request(updated)[1], {"site": "ams", "version": "2"})

    def test_invalid_name_is_refused(self) -> None:
        with self.assertRaisesRegex(ValueError, "COORDINATOR_SITE must be 1 to 63 of .*, was 'eu west'"):
            member("eu west")

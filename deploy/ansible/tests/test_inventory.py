"""What an inventory means, and how its mistakes are named."""

from __future__ import annotations

import unittest
from pathlib import Path
from typing import Any

from plugins.plugin_utils.errors import SiteError

from .fixtures import GROUP, POOL, site


class InventoryTest(unittest.TestCase):
    def test_the_defaults(self) -> None:
        read = site()
        self.assertEqual(read.folder, Path("/srv/ops/prod"))
        self.assertEqual(read.packages, Path("/srv/ops/packages"))
        self.assertEqual((read.nodes["h2"].id, read.nodes["h2"].address), ("h2", "192.0.2.12"))
        self.assertEqual(read.applications, {"orders": []})

    def test_the_machines_are_the_nodes_and_the_hosts_that_a_variable_names(self) -> None:
        table: list[tuple[dict[str, Any], str]] = [
            ({}, "h1 h2 h3"),
            ({"group": {"hosts": "web"}}, "h1 h2 h3 web1"),
            ({"nodes": "h3", "group": {"hosts": "h1, web"}}, "h3 h1 h2 web1"),
            ({"timer_hosts": ["db1"]}, "h1 h2 h3 db1"),
        ]
        for given, machines in table:
            with self.subTest(given):
                self.assertEqual(site(**given).machines, machines.split())

    def test_members_keep_their_order(self) -> None:
        group = {"hosts": "h1", "units": "b a", "compose": "/srv/my shop", "floating-ip": "::2/64"}
        work = site(groups={POOL: group}).works[POOL]
        self.assertEqual(
            work.group_options, [f"--pool={POOL}", "--unit=b", "--unit=a", "--compose=/srv/my shop", "--floating-ip=::2/64"]
        )

    def test_a_crontab_may_belong_to_a_group(self) -> None:
        read = site(group={"crontab": __file__, "user": "shop"})
        (work,) = read.groups_of("h1")
        self.assertEqual((work.crontab, work.options["h1"]), (Path(__file__), ["--user=shop"]))
        self.assertEqual(site(groups={}, crontabs={POOL: {"hosts": "h1", "file": __file__}}).groups_of("h1"), [])

    def test_other_keys_become_options(self) -> None:
        table: list[tuple[dict[str, Any], list[str]]] = [
            ({"lease_ttl": "10s"}, ["--lease-ttl=10s"]),
            ({"accept": ["timer=a.timer", "local-data=/b"]}, ["--accept=timer=a.timer", "--accept=local-data=/b"]),
            ({"accept_changes": True}, ["--accept-changes"]),
            ({"accept_changes": False}, ["--accept-changes=false"]),
            ({"labels": {"tier": 1}}, ["--label=tier=1"]),
            ({"optional_mount": ["/a", "/b"]}, ["--optional-mount=/a", "--optional-mount=/b"]),
            ({"priority": 1, "hosts": {"h1": {"priority": 150}, "h2": None}}, ["--priority=150"]),
        ]
        for keys, options in table:
            with self.subTest(keys):
                self.assertEqual(site(group=keys).works[POOL].options["h1"], options)

    def test_the_kinds_of_messages(self) -> None:
        table = [(None, None), ("root, a@example.com", "mail"), ("https://a.test/", "url"), ("#!/bin/sh\ntrue", "script")]
        for target, kind in table:
            with self.subTest(target):
                self.assertEqual(site(notify=target).notify_kind, kind)

    def test_a_mistake_is_named_by_its_variable(self) -> None:
        table: list[tuple[dict[str, Any], str]] = [
            ({"nodes": ""}, "no host in the group coordinator_nodes"),
            ({"packages": None}, "coordinator_packages is not set"),
            ({"folde": "x"}, "Did you mean coordinator_folder?"),
            ({"folder": "my prod"}, "The last part of coordinator_folder must be"),
            ({"own": {"h2": {"coordinator_folder": "x"}}}, "coordinator_folder differs between h1 and h2"),
            ({"own": {"h2": {"ansible_host": "192.0.2.11"}}}, "is 192.0.2.11 for both h1 and h2"),
            ({"own": {"h2": {"coordinator_node_id": "h1"}}}, "coordinator_node_id is h1 for both h1 and h2"),
            ({"own": {"h2": {"coordinator_address": "h2:7400"}}}, "without a port"),
            ({"own": {"h2": {"coordinator_listen": "all"}}}, "coordinator_listen of h2 must be an IP address"),
            ({"group": {"hosts": ["h1", "h9"]}}, "orders/shop.hosts: the inventory has no host or group 'h9'"),
            ({"group": {"hosts": []}}, "orders/shop.hosts must name at least one host"),
            ({"group": {"floating_ip": "192.0.2.300/24"}}, "orders/shop.floating_ip must be an address"),
            ({"group": {"floating_ip": "192.0.2.13/24"}}, "orders/shop.floating_ip: 192.0.2.13 is the address of h3"),
            ({"group": {"units": "worker"}}, "orders/shop has unit twice"),
            ({"group": {"compose": "shop"}}, "orders/shop.compose must be an absolute path"),
            ({"group": {"dry_run": True}}, "orders/shop.dry_run can't be set here"),
            ({"groups": {POOL: {"hosts": "h1", "unti": "nginx"}}}, "needs a member"),
            ({"groups": {POOL: GROUP, "orders/blog": GROUP}}, "is a member of orders/shop too"),
            ({"groups": [POOL]}, "coordinator_groups must be a mapping"),
            ({"crontabs": {"orders/jobs": {"hosts": "h1", "file": "gone"}}}, "there is no file /srv/ops/gone"),
            ({"group": {"crontab": "gone"}}, "orders/shop.crontab: there is no file /srv/ops/gone"),
            ({"groups": {POOL: {"hosts": "h1", "crontab": __file__}}}, "needs a member"),
            ({"notify": "ftp://example.com/"}, "coordinator_notify must be"),
            ({"rebuilt": "web1"}, "coordinator_rebuilt: 'web1' is not in the group coordinator_nodes"),
            ({"shrink": "orders/shp"}, "Did you mean orders/shop?"),
        ]
        for given, text in table:
            with self.subTest(given):
                with self.assertRaises(SiteError) as refused:
                    site(**given)
                self.assertIn(text, str(refused.exception))

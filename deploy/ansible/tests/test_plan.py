"""The decisions before the first change."""

from __future__ import annotations

import tempfile
import unittest
from functools import partial
from pathlib import Path
from typing import Any, Callable

from plugins.plugin_utils import packages, plan
from plugins.plugin_utils.errors import SiteError
from plugins.plugin_utils.folder import Folder

from .fixtures import ADDRESSES, POOL, all_empty, all_installed, cluster, empty, installed, site

OWN = Folder(ADDRESSES)
ELSEWHERE = {host: address.replace("192.0.2", "198.51.100") for host, address in ADDRESSES.items()}
PRIMARY = {"is_primary": True}


class PlanTest(unittest.TestCase):
    def check(self, decide: Callable[..., Any], table: dict[str, tuple[Any, ...]]) -> None:
        """Each row has the arguments, and then the result. A SiteError stands for a refusal that contains its text."""
        for name, (*arguments, expected) in table.items():
            with self.subTest(name):
                if isinstance(expected, SiteError):
                    with self.assertRaises(SiteError) as refused:
                        decide(*arguments)
                    self.assertIn(str(expected), str(refused.exception))
                else:
                    self.assertEqual(decide(*arguments), expected)

    def test_releases_of_ansible_that_hang_are_refused(self) -> None:
        self.check(plan.require_working_ansible, {
            **{release: (release, SiteError("can hang")) for release in ("2.19.0", "2.19.0rc1", "2.19.3")},
            **{release: (release, None) for release in ("2.14.3", "2.19.4", "2.19.11", "2.20.3")},
        })

    def test_installed_machines_need_their_folder(self) -> None:
        self.check(partial(plan.require_folder, site()), {
            "a first run": (all_empty(), False, None),
            "a later run": (all_installed(), True, None),
            "a lost folder": (all_installed(), False, SiteError("has no setup.json")),
            "a group of another cluster": (all_empty(h1=empty("h1", pools={POOL: ""})), True, SiteError("h1 has installed")),
        })

    def test_a_folder_of_other_machines_is_refused(self) -> None:
        foreign = SiteError("a coordinator_folder of its own")
        self.check(partial(plan.require_own_folder, site()), {
            "no folder": (all_empty(), Folder(), None),
            "an interrupted first run": (all_empty(), OWN, None),
            "new nodes beside a known one": (all_empty(), Folder({"h1": ADDRESSES["h1"]}), None),
            "other names": (all_empty(), Folder({"n1": "198.51.100.1"}), foreign),
            "the same names": (all_empty(), Folder(ELSEWHERE), foreign),
            "a new address of an installed node": (all_installed(), Folder(ELSEWHERE), None),
            "another address of the machine": (all_empty(h1=empty("h1", has_former_address=True)), Folder(ELSEWHERE), None),
        })
        self.check(partial(plan.require_own_cluster, site()), {
            "the same addresses in another network": (all_empty(), cluster(), foreign),
            "nothing runs": (all_empty(), cluster(""), None),
            "its own": (all_installed(), cluster(), None),
        })

    def test_only_an_unused_cluster_of_the_playbook_is_in_its_first_run(self) -> None:
        created, unused = Folder(ADDRESSES, awaits_first_quorum=True), all_empty(h1=installed("h1", pools={}))
        self.check(plan.is_first_run, {
            "no quorum yet": (unused, created, cluster("h1"), True),
            "a quorum": (unused, created, cluster(), False),
            "a folder that was made by hand": (unused, OWN, cluster(""), False),
            "finished by hand": (all_installed(), created, cluster(""), False),
        })

    def test_addresses_change_only_in_the_first_run(self) -> None:
        named = site(own={"h1": {"coordinator_address": "H1.example."}, "h2": {"coordinator_address": "2001:db8:0::2"}})
        self.check(plan.readdresses, {
            "the same": (site(), OWN, True, False),
            "another spelling": (named, Folder({"h1": "h1.example", "h2": "2001:db8::2"}), False, False),
            "corrected": (site(), Folder(ELSEWHERE), True, True),
            "an interrupted correction": (site(), Folder(ADDRESSES, has_moved_nodes=True), True, True),
            "moved by hand": (site(), Folder(ADDRESSES, has_moved_nodes=True), False, False),
            "later": (site(), Folder({"h2": "h2"}), False, SiteError("setup /srv/ops/prod --move h2=192.0.2.12")),
        })

    def test_nodes_that_listen_must_be_reached(self) -> None:
        self.check(partial(plan.require_route, site()), {
            "none listens": (all_empty(), lambda _: False, None),
            "one is reached": (all_installed(), lambda node: node.id == "h3", None),
            "only ssh": (all_installed(), lambda _: False, SiteError("can't connect to 192.0.2.11:7400")),
        })

    def test_one_machine_under_two_names(self) -> None:
        text = "h1 and web1 are the same machine. Give it one name in the inventory, and use that in all groups."
        self.check(partial(plan.second_names, site(group={"hosts": "web"})), {
            "two machines": (all_empty(web1=empty("web1")), []),
            "each name would install a package": (all_empty(web1=empty("h1")), SiteError(text)),
            "it has the package for both": (all_installed(web1=installed("h1")), [text]),
        })

    def test_machines_must_fit_the_inventory(self) -> None:
        extra = {"dropped": ["worker.service"]}
        renamed = {"other_pools": ["orders/old"]}
        shrink = SiteError("-e coordinator_shrink=orders/shop")
        self.check(partial(plan.require_fitting_machines, folder=OWN), {
            "another node": (site(), all_installed(h1=installed("h1", node_id="n1")), SiteError("has the node 'n1'")),
            "a foreign address": (site(), all_empty(h3=empty("h3", has_address=False)), SiteError("coordinator_listen")),
            "NAT": (site(own={"h3": {"coordinator_listen": "0.0.0.0"}}), all_empty(h3=empty("h3", has_address=False)), None),
            "one host name": (site(), all_empty(h2=empty("h2", host_name="h1")), SiteError("both have the id 'h1'")),
            "a missing member": (site(), all_empty(h2=empty("h2", {"missing": [["unit", "a"]]})), SiteError("h2 has no a")),
            "all hosts lose a member": (site(), all_installed(h1=installed("h1", extra), h2=installed("h2", extra)), shrink),
            "beside a new host": (site(), all_installed(h1=installed("h1", extra), h2=installed("h2", pools={})), shrink),
            "on request": (site(shrink=POOL), all_installed(h1=installed("h1", extra), h2=installed("h2", extra)), None),
            "only a standby has it": (site(), all_installed(h1=installed("h1", PRIMARY), h2=installed("h2", extra)), None),
            "only the host that has tried it": (site(), all_installed(h2=installed("h2", {**extra, **PRIMARY})), None),
            "a new pool": (site(), all_installed(h2=installed("h2", renamed)), SiteError("uninstall --pool orders/old")),
            "a new pool for a single host": (site(group={"hosts": "h2"}), all_installed(h2=installed("h2", renamed)), None),
        })

    def test_a_handover_starts_no_second_copy_of_a_new_member(self) -> None:
        runs = {"unleased": ["worker"]}
        primary, standby = installed("h1", {**runs, **PRIMARY}), installed("h2", runs)
        refusal = SiteError("worker runs on h1 without a lease")
        self.check(partial(plan.require_fitting_machines, folder=OWN), {
            "it runs only on the primary": (site(), all_installed(h1=primary), refusal),
            "beside a new host": (site(), all_installed(h1=primary, h2=installed("h2", pools={})), refusal),
            "it runs on all hosts already": (site(), all_installed(h1=primary, h2=standby), None),
            "only on the successor": (site(), all_installed(h1=installed("h1", PRIMARY), h2=standby), None),
            "a single host": (site(group={"hosts": "h1"}), all_installed(h1=primary), None),
            "a new group": (site(), all_empty(h1=empty("h1", runs)), None),
            "a new host": (site(group={"hosts": "h1 h2 h3"}), all_installed(h3=installed("h3", runs, pools={})), None),
        })

    def test_an_empty_machine_of_the_cluster_must_be_named(self) -> None:
        self.check(plan.require_named_rebuilds, {
            "unnamed": (site(), all_installed(h3=empty("h3")), cluster(), SiteError("-e coordinator_rebuilt=h3")),
            "named": (site(rebuilt="h3"), all_installed(h3=empty("h3")), cluster(), None),
            "no quorum": (site(rebuilt="h3"), all_installed(h3=empty("h3")), cluster("h1"), SiteError("has a quorum")),
            "an unfinished first run": (site(), all_empty(h1=installed("h1", pools={})), cluster(), None),
        })

    def test_the_step_for_the_package(self) -> None:
        def has(version: str, **changes: Any) -> dict[str, Any]:
            return {"name": "coordinator", "version": version, "content_id": "a", "is_complete": True, **changes}

        self.check(lambda present: plan.package_step("h1", present, "coordinator", "2.0.0", "a"), {
            "none": ({}, "install"),
            "the same": (has("2.0.0"), "none"),
            "another build": (has("2.0.0", content_id="b"), "upgrade"),
            "half installed": (has("2.0.0", is_complete=False), "upgrade"),
            "a later release": (has("2.10.0"), SiteError("doesn't roll back")),
        })
        self.check(lambda present: plan.package_step("h1", present, "coordinator", "3.0.0", "a"), {
            "the release before": (has("2.0.0"), "upgrade"),
            "two releases before": (has("1.6.0"), SiteError("Install 2.0.0 first")),
            "an old coordctl": (has("1.4.0", name="coordctl"), SiteError("Install 2.0.0 first")),
        })
        self.check(lambda present: plan.package_step("h1", present, "coordinator", "2.2.0", "a"), {
            "a node skips a release": (has("2.0.0"), SiteError("upgrade to 2.1 first")),
            "a host skips a release": (has("2.0.0", name="coordctl"), "upgrade"),
        })

    def test_packages_of_an_old_release_are_refused(self) -> None:
        def found(version: str) -> str:
            with tempfile.TemporaryDirectory() as folder:
                Path(folder, f"coordinator_{version}_all.deb").touch()
                return packages.find(Path(folder))["coordctl"].version

        self.check(found, {
            "too old": ("1.6.0", SiteError("needs 2.0.0 or later")),
            "the oldest": ("2.0.0", "2.0.0"),
            "a later one": ("2.10.0", "2.10.0"),
        })

    def test_the_timers_stay_where_they_are_while_a_node_is_left_out(self) -> None:
        running, two = all_installed(h2=installed("h2", timers=["backup"])), site("h2 h3", groups={})
        self.check(plan.timer_hosts, {
            "the default": (site(), all_empty(), Folder(), ["h1", "h2"]),
            "named": (site(timer_hosts="h3"), running, OWN, ["h3"]),
            "h1 is left out": (two, running, OWN, ["h2"]),
            "no other node has them": (two, all_installed(), OWN, ["h2", "h3"]),
            "h1 is removed": (two, running, Folder({"h2": "", "h3": ""}), ["h2", "h3"]),
        })

    def test_what_has_left_the_inventory_is_named(self) -> None:
        def notes(declared: dict[str, Any], surveys: plan.Surveys, settings: dict[str, Any]) -> list[str]:
            return [note.split(",")[0] for note in plan.leftovers(site(**declared), surveys, cluster(), ["h1"], settings)]

        timers = all_installed(h1=installed("h1", timers=["backup", "doctor"]))
        self.check(notes, {
            "nothing": ({"notify": "root", "pools": {POOL: {"hold-down": "1m"}}}, timers, {POOL: {"hold_down": "1m"}}, []),
            "a node": ({"nodes": "h1 h2"}, all_installed(), {}, ["The cluster has the node h3"]),
            "a host": ({"group": {"hosts": "h1"}}, all_installed(), {}, ["h2 has installed orders/shop"]),
            "the messages": ({}, timers, {}, ["h1 has coordctl-doctor@prod.timer"]),
            "a setting": ({}, all_installed(), {POOL: {"failback": True}}, [f"The pool {POOL} has the setting failback"]),
            "a pool of others": ({}, all_installed(), {"reports": {"failback": True}}, []),
        })

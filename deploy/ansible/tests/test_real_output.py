"""What the plugins read, held against the programs of this checkout. One node runs on the loopback device."""

from __future__ import annotations

import os
import socket
import subprocess
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path
from typing import Any

from plugins.module_utils import installed
from plugins.plugin_utils import cluster, folder, handover, options
from plugins.plugin_utils.coordctl import Coordctl
from plugins.plugin_utils.errors import SiteError
from plugins.plugin_utils.site import Site

from .fixtures import POOL, site

CHECKOUT = Path(__file__).resolve().parents[3]
SAMPLES = Path(__file__).parent / "samples"
SERVER = str(CHECKOUT / "deploy/bin/coordinator-server")
ENVIRONMENT = {**os.environ, "COORDINATOR_ARCHIVE": "manual", "COORDCTL_ARCHIVE": "manual"}
# The ports of a node are fixed, so each run has an address of its own.
ADDRESS = f"127.74.{os.getpid() // 250 % 250}.{os.getpid() % 250 + 2}"
PATIENCE_SECONDS = 120


def start(command: list[str], environment: dict[str, str]) -> subprocess.Popen[bytes]:
    return subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def stop(process: subprocess.Popen[bytes]) -> None:
    process.terminate()
    try:
        process.wait(PATIENCE_SECONDS)
    finally:
        process.kill()


class UnitSettingsTest(unittest.TestCase):
    """The Java test PlaybookSamplesTest keeps the samples equal to what `coordctl install` writes."""

    def test_a_group(self) -> None:
        text = (SAMPLES / "group.env").read_text()
        self.assertEqual((installed.pool_in(text), installed.instance_in(text)), (POOL, "web-1"))
        self.assertEqual(
            installed.members_in(text),
            [("floating_ip", "192.0.2.10/24"), ("unit", "nginx.service"), ("compose", "/srv/my shop")],
        )

    def test_a_single_service(self) -> None:
        text = (SAMPLES / "service.env").read_text()
        self.assertEqual((installed.instance_in(text), installed.members_in(text)), (None, [("unit", "nginx.service")]))

    def test_the_steps(self) -> None:
        for name, restarts in (("first", True), ("changed", True), ("reloaded", False)):
            with self.subTest(name):
                steps = [{"description": line} for line in (SAMPLES / f"{name}.step").read_text().splitlines()]
                report = {"unit": "coordctl-service@nginx.service", "steps": steps}
                self.assertEqual(installed.restarts_unit(report), restarts)

    def test_only_a_container_that_fails_has_crashed(self) -> None:
        for ends, expected in (("", ""), ("1 0\n2 0", ""), ("1 137\n2 10\n3 0", "2 10")):
            self.assertEqual(installed.last_failure_in(ends), expected)


class RealOutputTest(unittest.TestCase):
    scratch: Path
    site: Site
    coordctl: Coordctl

    @classmethod
    def setUpClass(cls) -> None:
        temporary = tempfile.TemporaryDirectory()
        cls.addClassCleanup(temporary.cleanup)
        cls.scratch = Path(temporary.name)
        cls.site = cls.declared()
        cls.coordctl = Coordctl(cls.site, cls.scratch)
        folder.set_up(cls.coordctl, cls.site, pushes=False, is_dry_run=False)
        configuration = f"--config={cls.scratch}/node/coordinator.yaml"
        (cls.scratch / "node").mkdir()
        install = [SERVER, "install", f"{cls.site.folder}/h1.node", configuration, f"--data={cls.scratch}/data"]
        subprocess.run(install, env=ENVIRONMENT, stdout=subprocess.DEVNULL, timeout=PATIENCE_SECONDS, check=True)
        cls.addClassCleanup(stop, start([SERVER, configuration], ENVIRONMENT))
        cluster.require_quorum(cls.coordctl)

    @classmethod
    def declared(cls, **changes: Any) -> Site:
        own = {"h1": {"coordinator_address": ADDRESS}}
        return site("h1", own, packages=str(CHECKOUT), folder=str(cls.scratch / "prod"), **changes)

    def test_the_id_in_the_configuration(self) -> None:
        self.assertEqual(installed.node_id_in((self.scratch / "node/coordinator.yaml").read_text()), "h1")

    def test_the_state_of_the_cluster(self) -> None:
        state, troubles = cluster.await_health(self.coordctl, PATIENCE_SECONDS)
        self.assertEqual((troubles, list(state.members), state.can_be_finalized), ([], ["h1"], False))
        self.assertGreater(state.committed_index, 0)
        self.assertTrue(cluster.accepts_connections(self.site.nodes["h1"]))

    def test_the_folder_before_and_after_a_new_address(self) -> None:
        first = replace(self.site, folder=self.scratch / "other")
        folder.set_up(self.coordctl, first, pushes=False, is_dry_run=False)
        self.assertEqual(folder.read(first), folder.Folder({"h1": ADDRESS}, has_moved_nodes=False, awaits_first_quorum=True))

        moved = replace(first, nodes=site("h1").nodes)
        self.assertTrue(folder.set_up(self.coordctl, moved, pushes=False, is_dry_run=False).json["changed"])
        folder.note_quorum(moved)
        self.assertEqual(folder.read(moved), folder.Folder({"h1": "192.0.2.11"}, has_moved_nodes=True))

        self.assertEqual(folder.exposure(moved), [])
        moved.folder.chmod(0o755)
        (moved.folder / "setup.json").chmod(0o644)
        self.assertIn("chmod -R go=", folder.exposure(moved)[0])

    def test_the_options_in_the_help(self) -> None:
        options.check(self.coordctl, self.declared(group={"lease_ttl": "10s", "liveness_http": "http://127.0.0.1/"}))
        with self.assertRaisesRegex(SiteError, "lease_tll is no option .* Did you mean lease_ttl"):
            options.check(self.coordctl, self.declared(group={"lease_tll": "10s"}))

    def test_the_state_and_the_settings_of_a_pool(self) -> None:
        pool = "orders/state"
        self.assertFalse(handover.look(self.coordctl, pool).is_known)
        check_in = (f"--connection={self.site.connection_file('orders')}", "--timeout=30s", "check-in", pool)
        self.coordctl.run(*check_in, "a", "--label=coordinator/started-epoch=0").require("a")
        self.coordctl.run(*check_in, "b").require("b")
        state = handover.look(self.coordctl, pool)
        self.assertEqual((state.primary, state.has_started, state.part_down, state.next_in_line), ("a", False, "", ["b"]))
        self.coordctl.as_admin("pause", pool)
        self.assertEqual((state.is_paused, handover.look(self.coordctl, pool).is_paused), (False, True))
        self.assertEqual(handover.successors(self.coordctl, pool), ["b"])
        self.assertGreater(state.epoch, 0)

        settings = options.pools_file(self.declared(pools={pool: {"hold-down": "1m"}}))
        self.coordctl.as_admin("apply", "--yes", "--file=-", stdin=settings)
        self.assertEqual(list(self.coordctl.as_admin("export").json["pools"][pool]), ["hold_down"])

    def test_the_status_text_of_a_primary_and_of_a_standby(self) -> None:
        for instance, role in (("a", "Primary"), ("b", "Standby")):
            with self.subTest(role):
                self.assertEqual(installed.shows_lease(self.status_text(instance, role)), role == "Primary")

    def status_text(self, instance: str, role: str) -> str:
        """Starts an instance, and returns the first status with that role which it sends to systemd."""
        address = str(self.scratch / f"{instance}.sock")
        receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.addCleanup(receiver.close)
        receiver.bind(address)
        receiver.settimeout(PATIENCE_SECONDS)
        command = [str(CHECKOUT / "deploy/bin/coordctl"), "run", f"--connection={self.site.connection_file('orders')}"]
        command += ["--pool=orders/status", f"--id={instance}", f"--state-dir={self.scratch}/{instance}"]
        command += ["--", "sleep", "600"]
        environment = {**ENVIRONMENT, "NOTIFY_SOCKET": address}
        self.addCleanup(stop, start(command, environment))
        for _ in range(100):
            for line in receiver.recv(4096).decode().splitlines():
                if line.startswith(f"STATUS={role}"):
                    return line
        self.fail(f"{instance} has not reported that role")

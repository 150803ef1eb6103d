"""The survey of a group, against a simulated machine."""

from __future__ import annotations

import sys
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

with mock.patch.dict(sys.modules, {"ansible.module_utils.basic": mock.Mock()}):
    from plugins.modules import survey_machine

PROJECT = "com.docker.compose.project.working_dir=/srv/shop"


class SimulatedMachine:
    """Stands for Ansible's module. It has Docker, in which one container has failed."""

    def __init__(self, failed: str = "", labels: tuple[str, ...] = ()) -> None:
        self._failed, self._labels = failed, labels

    def get_bin_path(self, program: str) -> bool:
        return program == "docker"

    def run_command(self, command: list[str], **_: Any) -> tuple[int, str, str]:
        if command[1:3] == ["container", "inspect"]:
            return 0, self._id_of(command[-1]), ""
        filters = [word.split("=", 2)[1:] for word in command if word.startswith("--filter=")]
        return 0, "1700000000 1" if all(self._matches(key, value) for key, value in filters) else "", ""

    def _id_of(self, name: str) -> str:
        return name.encode().hex().ljust(64, "0")

    def _matches(self, key: str, value: str) -> bool:
        if key == "container":
            return self._failed.startswith(value) or self._id_of(self._failed).startswith(value)
        return value in self._labels if key == "label" else value == "die"


class SurveyTest(unittest.TestCase):
    def test_only_a_member_crashes(self) -> None:
        container, project = ("container", "db"), ("compose", "/srv/shop/")
        table = {
            "the container": (container, SimulatedMachine("db"), True),
            "one with a longer name": (container, SimulatedMachine("db-exporter"), False),
            "a service": (project, SimulatedMachine("shop-web-1", (PROJECT, "com.docker.compose.oneoff=False")), True),
            "compose run": (project, SimulatedMachine("shop-web-run-1", (PROJECT, "com.docker.compose.oneoff=True")), False),
        }
        for name, (member, machine, has_crashed) in table.items():
            with self.subTest(name):
                self.assertEqual(bool(survey_machine.last_crash(machine, *member)), has_crashed)

    def test_only_a_failed_run_of_a_service_is_a_crash(self) -> None:
        with tempfile.TemporaryDirectory() as folder, mock.patch.object(survey_machine, "RUNTIME", Path(folder)):
            record = Path(folder, "orders.shop", "worker.service.runs")
            record.parent.mkdir()
            record.write_text("1.00 started\n2.00 success 0\n3.00 started\n4.00 stopped 143\n")
            self.assertEqual(survey_machine.last_failed_run("worker.service"), "")
            record.write_text("5.00 started\n6.00 exit-code 3\n7.00 started\n")
            self.assertEqual(survey_machine.last_failed_run("worker.service"), "6.00 exit-code 3")

    def test_a_member_that_runs_and_is_not_installed_has_no_lease(self) -> None:
        members = [["unit", name] for name in (r"sync@a\x2db.service", "nginx.service", "worker.service", "idle.service")]
        with tempfile.TemporaryDirectory() as folder:
            settings = Path(folder, "orders.shop.env")
            settings.write_text(r'''RUN_OPTIONS="'--unit=sync@a\\\\x2db.service' --unit=nginx.service"''')
            with mock.patch.object(survey_machine, "is_running", lambda _, kind, name: name != "idle.service"):
                group = survey_machine.group(SimulatedMachine(), "orders/shop", members, {"orders/shop": settings})
        self.assertEqual((group["unleased"], group["dropped"]), (["worker.service"], []))

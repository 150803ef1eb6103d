"""Gives this machine the Java that its package needs: from apt, or else one that the operator has unpacked."""

from __future__ import annotations

from typing import Any

from ..plugin_utils import packages
from ..plugin_utils.action import SiteAction
from ..plugin_utils.errors import SiteError


class ActionModule(SiteAction):
    def perform(self) -> dict[str, Any]:
        if self.is_check:
            return {}
        from_apt = self.call_module("run_apt", satisfy=self.registered("plan")["machines"][self.host]["java"])
        if not from_apt.get("failed"):
            return from_apt
        problem = f"{self.host} needs Java 25 or later, and apt can't install it."
        advice = "Get it from https://adoptium.net: as a package, or unpacked in /usr/lib/jvm."
        package = packages.find(self.site.packages)[packages.JAVA_PACKAGE].file
        if not package.exists():
            raise SiteError(f"{problem} {advice} An unpacked one needs {package}. {from_apt.get('msg')}")
        # That package refuses a machine without Java 25.
        unpacked = self.install_package(str(package))
        if unpacked.get("failed"):
            raise SiteError(f"{problem} {advice} {from_apt.get('msg')} For an unpacked Java, {unpacked.get('msg')}")
        return unpacked

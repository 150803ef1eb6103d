"""The .deb files of a checkout or a release."""

from __future__ import annotations

import hashlib
import io
import re
import tarfile
from dataclasses import dataclass
from pathlib import Path

from .errors import SiteError

NODE_PACKAGE, HOST_PACKAGE = "coordinator", "coordctl"
JAVA_PACKAGE = "coordinator-unpacked-java"
OLDEST_RELEASE = "2.0.0"
PLACES = (".", "coordinator-dist/target", "target/release")
AR_MAGIC, AR_HEADER_BYTES = b"!<arch>\n", 60


@dataclass(frozen=True)
class Package:
    file: Path

    @property
    def version(self) -> str:
        return self.file.name.split("_")[1]

    def content_id(self) -> str:
        """Tells two builds of one version apart. dpkg keeps the same list of checksums for an installed package."""
        return hashlib.sha256(b" ".join(sorted(self.read("control", "./md5sums").split()))).hexdigest()

    def required_java(self) -> str:
        """The packages of Java that satisfy it, in the syntax of apt. Empty for release 2.0.0, which has no Pre-Depends."""
        found = re.search(r"(?m)^Pre-Depends: (.+)$", self.read("control", "./control").decode())
        return found[1] if found else ""

    def read(self, part: str, name: str) -> bytes:
        """Returns a file from the part "control" or "data"."""
        try:
            with tarfile.open(fileobj=io.BytesIO(self._part(part))) as archive:
                found = archive.extractfile(name)
                if found is None:
                    raise KeyError(name)
                return found.read()
        except (OSError, EOFError, KeyError, ValueError, tarfile.TarError) as failure:
            raise SiteError(f"coordinator_packages: {self.file} is damaged: {failure}.") from None

    def _part(self, part: str) -> bytes:
        content = self.file.read_bytes()
        position = len(AR_MAGIC)
        while content.startswith(AR_MAGIC) and position < len(content):
            start = position + AR_HEADER_BYTES
            end = start + abs(int(content[position + 48:position + 58]))
            if end > len(content):
                raise ValueError("it is cut off")
            if content.startswith(part.encode(), position):
                return content[start:end]
            position = end + end % 2
        raise ValueError("it is no package of Debian")

    def verify(self) -> None:
        """Checks that it is complete, and has the checksum that a release lists."""
        self._part("data")
        sums = self.file.with_name("SHA256SUMS")
        listed = re.search(rf"(?m)^(\w+) [ *]{re.escape(self.file.name)}$", sums.read_text()) if sums.exists() else None
        if listed and listed[1] != hashlib.sha256(self.file.read_bytes()).hexdigest():
            raise SiteError(f"coordinator_packages: {self.file} doesn't have the checksum in {sums}.")


def release(version: str) -> tuple[int, ...]:
    return tuple(int(number) for number in re.findall(r"\d+", version.split("~")[0]))


def is_too_old(version: str) -> bool:
    return release(version) < release(OLDEST_RELEASE)


def find(folder: Path) -> dict[str, Package]:
    """Returns the packages by their names. Only that of a node must exist, because only some machines need the others."""
    for place in PLACES:
        found = sorted((folder / place).glob(f"{NODE_PACKAGE}_*_all.deb"))
        if len(found) > 1:
            raise SiteError(f"coordinator_packages must have one release, but has {' and '.join(map(str, found))}.")
        if found:
            node = Package(found[0])
            if is_too_old(node.version):
                raise SiteError(
                    f"coordinator_packages has release {node.version}, but this collection needs {OLDEST_RELEASE} or later."
                    " Use the collection of that release, or newer packages."
                )
            names = (NODE_PACKAGE, HOST_PACKAGE, JAVA_PACKAGE)
            return {name: Package(node.file.with_name(f"{name}_{node.version}_all.deb")) for name in names}
    raise SiteError(
        f"coordinator_packages: {folder} has no file {NODE_PACKAGE}_VERSION_all.deb. Name the folder with the files of a"
        " release, or a checkout after `mvn package -DskipTests`."
    )

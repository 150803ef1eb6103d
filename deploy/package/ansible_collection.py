"""Writes the Ansible collection as a file: python3 ansible_collection.py VERSION FILE

`ansible-galaxy collection build` writes the same format, but with the times, modes and order of the checkout. Needs PyYAML.
"""

from __future__ import annotations

import gzip
import hashlib
import io
import json
import sys
import tarfile
from pathlib import Path
from typing import Any

import yaml  # type: ignore[import-untyped,unused-ignore]

SOURCE = Path(__file__).resolve().parents[1] / "ansible"
FIXED_TIME = 1767225600


def entry(name: str, content: bytes | None) -> dict[str, Any]:
    if content is None:
        return {"name": name, "ftype": "dir", "chksum_type": None, "chksum_sha256": None, "format": 1}
    checksum = hashlib.sha256(content).hexdigest()
    return {"name": name, "ftype": "file", "chksum_type": "sha256", "chksum_sha256": checksum, "format": 1}


def contents(version: str) -> dict[str, bytes | None]:
    """A folder has no content."""
    files: dict[str, bytes | None] = {"LICENSE": (SOURCE.parents[1] / "LICENSE").read_bytes()}
    for path in sorted(SOURCE.rglob("*")):
        name = path.relative_to(SOURCE)
        if not any(part.startswith(".") or part in ("__pycache__", "galaxy.yml", "tests") for part in name.parts):
            files[name.as_posix()] = None if path.is_dir() else path.read_bytes()
    index = json.dumps({"files": [entry(*each) for each in {".": None, **files}.items()], "format": 1}, indent=1).encode()
    info = {**yaml.safe_load((SOURCE / "galaxy.yml").read_text()), "version": version, "dependencies": {}}
    del info["build_ignore"]
    manifest = {"collection_info": info, "file_manifest_file": entry("FILES.json", index), "format": 1}
    return {"MANIFEST.json": json.dumps(manifest, indent=1).encode(), "FILES.json": index, **files}


def main(version: str, file: str) -> None:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for name, content in contents(version).items():
            member = tarfile.TarInfo(name)
            member.mtime, member.size = FIXED_TIME, len(content or b"")
            member.type, member.mode = (tarfile.DIRTYPE, 0o755) if content is None else (tarfile.REGTYPE, 0o644)
            archive.addfile(member, io.BytesIO(content or b""))
    Path(file).write_bytes(gzip.compress(packed.getvalue(), mtime=0))


if __name__ == "__main__":
    main(*sys.argv[1:])

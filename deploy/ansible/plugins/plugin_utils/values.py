"""Readers of the values in an inventory. Each error begins with the place of the value."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from .errors import SiteError


def plain(value: Any) -> Any:
    """Converts Ansible's own types, such as encrypted texts, to those of JSON."""
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, (int, float)):
        return int(value) if isinstance(value, int) else float(value)
    if isinstance(value, Mapping):
        return {str(key): plain(each) for key, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(each) for each in value]
    return "".join(str(value))


def kind_of(value: Any) -> str:
    """Describes a value without showing it, because it may be a secret."""
    if value is None or value == "":
        return "empty"
    kinds = ((bool, "true or false"), (str, "a text"), (Mapping, "a mapping"), (Sequence, "a list"))
    return next((name for kind, name in kinds if isinstance(value, kind)), "a number")


def text(place: str, value: Any) -> str:
    if isinstance(value, bool) or not isinstance(value, (str, int, float)) or not str(value).strip():
        raise SiteError(f"{place} must be a text, but is {kind_of(value)}.")
    return str(value).strip()


def matching(place: str, value: Any, pattern: str, rule: str) -> str:
    found = text(place, value)
    if not re.fullmatch(pattern, found):
        raise SiteError(f"{place} must be {rule}, not '{found}'.")
    return found


def words(place: str, value: Any) -> list[str]:
    """Reads a list, or a text with commas or spaces."""
    if value is None or value == "":
        return []
    items = value if isinstance(value, list) else [value]
    found = [word for item in items for word in re.split(r"[,\s]+", text(place, item)) if word]
    for word in found:
        if found.count(word) > 1:
            raise SiteError(f"{place} has '{word}' twice.")
    return found


def mapping(place: str, value: Any) -> dict[str, Any]:
    if value is None:
        return {}
    if not isinstance(value, dict):
        raise SiteError(f"{place} must be a mapping of names to values, but is {kind_of(value)}.")
    return value


def named(place: str, value: Any) -> dict[str, Any]:
    """Reads a mapping, or only its names."""
    return value if isinstance(value, dict) else dict.fromkeys(words(place, value))

"""Limits of the fields of a check-in. A value outside of them could never be accepted."""
import hashlib
import re
from typing import Any, Dict, Mapping, Optional

MAX_TEXT = 256
MAX_INSTANCE = 128

_NAME = re.compile(r"(?!/)[A-Za-z0-9._:/-]+(?<!/)")
_LABEL = re.compile(r"[A-Za-z0-9._/-]{1,63}")
_RESOURCE = re.compile(r"[A-Za-z0-9._~:/?#@!$&'()*+,;=%\[\]-]{1,256}")


def check_name(field: str, name: str, limit: int) -> None:
    rule = f"1 to {limit} of [A-Za-z0-9._:/-] without a slash at either end"
    check(len(name) <= limit and _NAME.fullmatch(name), field, rule, name)


def check_resource(resource: str) -> None:
    check(_RESOURCE.fullmatch(resource), "signed_tokens_for", "1 to 256 characters that are allowed in a URI", resource)


def checked_attributes(
    address: Optional[str], priority: Optional[int], labels: Optional[Mapping[str, str]]
) -> Dict[str, Any]:
    """Returns those that aren't None, as fields of a check-in."""
    fields: Dict[str, Any] = {}
    if address is not None:
        _check_text("address", address)
        fields["address"] = address
    if priority is not None:
        number = re.fullmatch(r"(-?[0-9]{1,7})(\.0)?", str(priority or 0))  # may be the text of a variable
        fields["priority"] = int(number.group(1)) if number else 0
        check(number and abs(fields["priority"]) <= 10**6, "priority", "from -1000000 to 1000000", priority)
    if labels is not None:
        check(len(labels) <= 16, "the number of labels", "at most 16", len(labels))
        for key, value in labels.items():
            check(_LABEL.fullmatch(key), "the key of a label", "1 to 63 of [A-Za-z0-9._/-]", key)
            _check_text("label " + key, value)
        fields["labels"] = dict(labels)
    return fields


def checked_lease_ttl(seconds: float) -> str:
    """Returns the field of a check-in."""
    check(isinstance(seconds, (int, float)) and 1 <= seconds <= 10800, "lease_ttl", "from 1 to 10800 seconds", seconds)
    return str(round(seconds * 1000))


def spread_priority(pool: str, instance: str, priority: int) -> int:
    """Returns a priority by which each pool prefers another instance. A higher given one still wins."""
    check(abs(priority) < 1000, "priority", "from -999 to 999 with spread", priority)
    digest = hashlib.sha256(f"{pool} {instance}".encode()).digest()
    return priority * 1000 - int.from_bytes(digest[:4], "big") % 1000


def text_of(value: object) -> str:
    """Returns str(value), also for an object whose __str__ fails."""
    try:
        return str(value)
    except Exception:
        return f"unprintable {type(value).__name__}"


def shortened(reason: str) -> str:
    """Returns a reason that a node accepts. It often is the text of an exception, so it is never refused."""
    line = " ".join(text_of(reason).split())
    printable = "".join(character if character.isprintable() else "?" for character in line[:MAX_TEXT])
    return printable.encode("utf-16-le")[: 2 * MAX_TEXT].decode("utf-16-le", "ignore")


def _check_text(field: str, text: object) -> None:
    check(isinstance(text, str) and len(text) <= MAX_TEXT, field, "a text of at most 256 characters", text)


def check(allowed: object, field: str, rule: str, value: object) -> None:
    if not allowed:
        raise ValueError(f"{field} must be {rule}, was {value!r:.300}")

"""The error that ends the playbook with a message for the operator."""

from __future__ import annotations

import difflib
from typing import Iterable


class SiteError(Exception):
    """A failure or a refusal. Its text contains no secret."""


def suggestion(wrong: str, known: Iterable[str]) -> str:
    """Returns a question to append to an error, or an empty text if no known word is similar."""
    similar = difflib.get_close_matches(wrong, list(known), n=1)
    return f" Did you mean {similar[0]}?" if similar else ""

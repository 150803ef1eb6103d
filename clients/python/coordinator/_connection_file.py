"""The connection file of `coordctl setup`: lines of `key = value`, and then the CA's certificate."""

import os
import re
from typing import Optional, Sequence, Union

VARIABLE = "COORDINATOR_CONNECTION_FILE"


class ConnectionFile:
    """The URLs are read once, the token again for each request. The file itself serves as the PEM file of the CA."""

    def __init__(self, path: "Union[str, os.PathLike[str]]") -> None:
        self.path = os.path.abspath(path)  # the application may change directory
        self.urls = self._value("urls")
        self.token()
        if "-----END CERTIFICATE-----" not in self._text():
            raise self._incomplete("CA certificate")

    def token(self) -> str:
        token = self._value("token")
        if not re.fullmatch(r"[!-~]{1,8192}", token):
            # Must not contain the token, because it is logged.
            raise ValueError(f"{self.path}: a token must have 1 to 8192 visible ASCII characters, without spaces")
        return token

    def _text(self) -> str:
        with open(self.path, encoding="utf-8-sig", errors="replace") as file:
            return file.read()

    def _value(self, key: str) -> str:
        found = re.search(rf"^[ \t]*{key}[ \t]*=[ \t]*(\S.*)$", self._text(), re.MULTILINE)
        if not found:
            raise self._incomplete(f"line '{key} = ...'")
        return found.group(1).strip()

    def _incomplete(self, missing: str) -> ValueError:
        return ValueError(
            f"{self.path} is not a complete connection file in UTF-8: it has no {missing}."
            " Copy NAME.connection from the folder of `coordctl setup`"
        )


def connection_file_of(
    given: "Union[str, os.PathLike[str], None]", nodes: Union[str, Sequence[str], None]
) -> Optional[ConnectionFile]:
    """Returns the given file. The variable counts only if nothing names other nodes, which must not get its token."""
    names_nodes = nodes or os.environ.get("COORDINATOR_URLS")
    path = given or (None if names_nodes else os.environ.get(VARIABLE))
    return ConnectionFile(path) if path else None

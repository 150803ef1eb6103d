"""The connection file of `coordctl setup`: lines of `key = value`, and then the CA's certificate."""

import base64
import os
import re
import stat
from typing import Dict, List, Optional, Sequence, Tuple, Union

VARIABLE = "COORDINATOR_CONNECTION_FILE"

_KEY = r"(?:endpoints|urls|token|site|node_sites)[ \t]*="
_CONTENT = re.compile(rf"^[ \t]*{_KEY}|-----BEGIN ", re.MULTILINE)
_OTHER_ENCODINGS = {
    "\0": "binary, UTF-32, or UTF-16 without a byte-order mark",
    "\ufffd": "in an 8-bit encoding such as Windows-1252",
}
_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]*)-----END CERTIFICATE-----")
_SECRET = re.compile(r"coord_[\w-]{32,}|eyJ[\w-]{8,}\.[\w-]{8,}\.|PRIVATE KEY-----")
_MAX_BYTES = 1 << 20

_pipes: Dict[Tuple[int, int], str] = {}  # by device and inode; a pipe gives its content only once


class ConnectionFile:
    """The URLs and sites are read once. The token and the CA of a regular file are read again for each request.

    Errors don't contain the token, because they are logged.
    """

    def __init__(self, given: "Union[str, os.PathLike[str]]") -> None:
        """Takes the path of a file or a pipe, or the content."""
        value = os.fsdecode(given)
        self._content: Optional[str] = None
        self._name = os.path.abspath(value)  # the application may change directory
        if os.path.exists(value):
            self._content = _content_of_pipe(value)
        elif _CONTENT.search(_restored(value)):
            self._name, self._content = "the given text", value
        elif _may_be_secret(value):
            raise ValueError(
                "the value is neither the path nor the content of a connection file."
                " It is not shown, because it may be a token"
            )
        text = self._text()
        self.urls = self._required(text, "urls")
        self.token()
        self.certificates()
        self.site = _value(text, "site") or None
        self.node_sites = self._node_sites(text)  # in the order of the URLs; empty if the file names none

    def token(self) -> str:
        token = self._required(self._text(), "token")
        if not re.fullmatch(r"[!-~]{1,8192}", token):
            raise ValueError(f"{self._name}: a token must have 1 to 8192 visible ASCII characters, without spaces")
        return token

    def certificates(self) -> str:
        """Returns the certificates of the CA, in PEM format."""
        bodies = ["\n".join(body.split()) for body in _CERTIFICATE.findall(self._text())]
        if not bodies:
            raise self._incomplete("CA certificate")
        return "".join(f"-----BEGIN CERTIFICATE-----\n{body}\n-----END CERTIFICATE-----\n" for body in bodies)

    def _text(self) -> str:
        return _restored(_read(self._name) if self._content is None else self._content)

    def _node_sites(self, text: str) -> List[str]:
        listed = _value(text, "node_sites")
        sites = [site.strip() for site in listed.split(",")] if listed else []
        nodes = len(re.findall(r"[^,\"'\s]+", self.urls))
        if sites and len(sites) != nodes:
            raise ValueError(
                f"{self._name}: node_sites has {len(sites)} entries, but urls has {nodes}."
                " Name one site for each node, in the same order"
            )
        return sites

    def _required(self, text: str, key: str) -> str:
        value = _value(text, key)
        if not value:
            raise self._incomplete(f"line '{key} = ...'")
        return value

    def _incomplete(self, missing: str) -> ValueError:
        return ValueError(
            f"{self._name} is not a complete connection file: it has no {missing}."
            " Copy NAME.connection from the folder of `coordctl setup`"
        )


def connection_file_of(
    given: "Union[str, os.PathLike[str], None]", nodes: Union[str, Sequence[str], None]
) -> Optional[ConnectionFile]:
    """Returns the given file. The variable counts only if nothing names other nodes, which must not get its token."""
    names_nodes = nodes or os.environ.get("COORDINATOR_URLS")
    value = given or (None if names_nodes else os.environ.get(VARIABLE))
    return ConnectionFile(value) if value else None


def refuse_secrets(**options: object) -> None:
    """Refuses a token or key in an option that takes a path or an address, because later errors would quote it."""
    for name, value in options.items():
        if _SECRET.search(str(value)) and not os.path.exists(str(value)):
            raise ValueError(f"{name} contains a token or key, but takes only its path or an address")


def _may_be_secret(value: str) -> bool:
    looks_like_path = "/" in value or value.endswith(".connection") or len(value) < 20
    return not looks_like_path or len(value) > 512 or bool(_SECRET.search(value))


def _content_of_pipe(path: str) -> Optional[str]:
    status = os.stat(path)
    if stat.S_ISREG(status.st_mode):
        return None
    key = (status.st_dev, status.st_ino)
    if key not in _pipes:
        _pipes[key] = _read(path)
    return _pipes[key]


def _read(path: str) -> str:
    with open(path, "rb") as file:
        data = file.read(_MAX_BYTES)
    text = data.decode("utf-16" if data[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig", errors="replace")
    for sign, encoding in _OTHER_ENCODINGS.items():
        if sign in text:
            raise ValueError(f"{path}: is {encoding}. Save it as UTF-8 text")
    return text


def _restored(given: str) -> str:
    """Accepts quotes around everything, Base64, byte-order marks, and line ends that are CR, written as \\n, or spaces."""
    text = _unquoted(given)
    compact = "".join(text.split()).rstrip("=")
    if re.fullmatch(r"[A-Za-z0-9+/]{256,}", compact) and len(compact) % 4 != 1:
        text = base64.b64decode(compact + "==").decode(errors="replace")
    text = text.replace("\ufeff", "").replace("\r", "\n").strip()
    if "\n" not in text:
        text = re.sub(r"(\\r)?\\n", "\n", text)
    if "\n" not in text:
        text = re.sub(rf" (?={_KEY}|#|-----BEGIN )", "\n", text)
    return text


def _unquoted(value: str) -> str:
    bare = value.replace("\xa0", " ").strip()
    return bare[1:-1].strip() if len(bare) > 1 and bare[0] == bare[-1] and bare[0] in "\"'" else bare


def _value(text: str, key: str) -> str:
    found = re.search(rf"^[ \t]*{key}[ \t]*=[ \t]*(\S.*)$", text, re.MULTILINE)
    return _unquoted(re.sub(r"\s+#.*", "", found.group(1))) if found else ""

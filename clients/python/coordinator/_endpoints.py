"""Where a member checks in: the URLs of nodes, or `unix:PATH` for the socket of an agent."""
import os
import re
from typing import List, Sequence, Union
from urllib.parse import urlsplit

MAX_SOCKET_PATH = 107  # bytes, in Linux

_SOCKET = re.compile(r"unix:(?![0-9]+(/|$))", re.IGNORECASE)  # unix:7402 is a port of a host with that name


def is_socket(endpoint: str) -> bool:
    return endpoint.startswith("unix:")


def socket_path(endpoint: str) -> str:
    return endpoint[len("unix:"):]


def endpoints(nodes: Union[str, Sequence[str], None], scheme: str) -> List[str]:
    """Parses a list, or a text with commas or spaces. The scheme may be omitted; https admits no http."""
    given = [nodes] if isinstance(nodes, str) else list(nodes or ())
    words: List[str] = []
    for text in given if any(given) else [os.environ.get("COORDINATOR_URLS") or "localhost:7402"]:
        if not isinstance(text, str):
            raise TypeError(f"nodes must be strings such as 'http://n1:7402' or 'unix:PATH', was {type(text).__name__}")
        is_one_path = any(given) and not isinstance(nodes, str) and _SOCKET.match(text) and "," not in text
        words += [text] if is_one_path else re.findall(r"[^,\"'\s]+", text)
    return [_socket(word) if _SOCKET.match(word) else _url(word.rstrip("/"), scheme) for word in words if word.strip("/")]


def not_http(endpoint: str) -> str:
    """Returns the explanation of a response that isn't HTTP/1.1."""
    if is_socket(endpoint):
        return "the response is not HTTP/1.1. If this is the agent's api.sock, which serves gRPC, use its http.sock"
    return "the response is not HTTP/1.1. If this is the gRPC port (7400 by default), use the HTTP port (7402)"


def _url(word: str, scheme: str) -> str:
    url = word if "://" in word else f"{scheme}://{word}"
    parts = urlsplit(url)
    if parts.scheme not in ("https", scheme) or not parts.hostname or "@" in url:
        # Without a password, because URLs are logged.
        raise ValueError(f"the URL of a node is {scheme}://HOST:PORT or unix:PATH, not {url.rpartition('@')[2]}")
    return url


def _socket(word: str) -> str:
    path = re.sub(r"^//(?=/)", "", socket_path(word))
    if not path or path.startswith("//"):
        raise ValueError(f"the socket of an agent is unix:PATH or unix:///PATH, not {word}")
    if os.path.basename(path) == "api.sock":
        right = os.path.join(os.path.dirname(path), "http.sock")
        raise ValueError(f"{word} is the agent's socket for gRPC; this client needs unix:{right}")
    absolute = os.path.join(os.getcwd(), path) if not os.path.isabs(path) else path  # the application may change directory
    for candidate in (absolute, path):
        if len(os.fsencode(candidate)) <= MAX_SOCKET_PATH:
            return "unix:" + candidate
    raise ValueError(f"the path of a socket may have {MAX_SOCKET_PATH} bytes, but {path} has {len(os.fsencode(path))}")

import functools
import http.client
import io
import json
import socket
import ssl
import threading
import time
from pathlib import Path
from typing import Any, Callable, List, Optional, Tuple
from urllib.parse import urlsplit

from ._certificate import load_chain, withheld
from ._connection_file import ConnectionFile
from ._endpoints import is_socket, not_http, socket_path
from ._recall import Recall
from ._state_machine import ConnectionClosed, Request

MAX_CONNECT = 3.0  # seconds; can't be interrupted
MAX_RESPONSE = 1 << 20
MAX_TOKEN = 8192
MAX_IDLE = 60.0  # seconds; a node closes a connection after 75, and a firewall may forget it
TICK = 0.5  # seconds
PARTIAL_CHAIN = 0x80000  # ssl.VERIFY_X509_PARTIAL_CHAIN of Python 3.10: an intermediate authority may be the anchor


class Transport:
    """Sends requests, one at a time, and keeps the connection between them.

    Reads the files of credentials for each request, so they can be replaced at any time. Calls `tick` regularly while it
    waits for a response.
    """

    def __init__(
        self,
        ca: Optional[str],
        certificate: Optional[str],
        key: Optional[str],
        token_file: Optional[str],
        tick: Callable[[], None] = lambda: None,
        connection_file: Optional[ConnectionFile] = None,
    ):
        self._ca, self._certificate, self._key, self._token_file = ca, certificate, key, token_file
        self._tick, self._connection_file = tick, connection_file
        self._connection: Optional[http.client.HTTPConnection] = None
        self._node, self._used = "", 0.0  # of that connection
        self._context: Optional[ssl.SSLContext] = None
        self._ca_text: Optional[str] = None  # of the connection file
        self._files: List[bytes] = []  # from which that context was made
        self._lock = threading.RLock()  # a signal handler may interrupt a call by another one
        self._request: Optional[Request] = None  # None: interrupted
        self._socket: Optional[socket.socket] = None
        self._recall: Optional[Recall] = None  # of a long poll that is under way
        self._opening = 0.0  # seconds that the connection needed to open

    def prepare(self, request: Request) -> None:
        with self._lock:
            self._request = request

    def interrupt(self) -> None:
        """Ends the request that is under way."""
        with self._lock:
            self._request = None
            if self._recall:
                self._recall.request()
            elif self._socket:
                try:
                    # The method of a TLS socket would end the encryption first, while another thread may be sending.
                    socket.socket.shutdown(self._socket, socket.SHUT_RDWR)
                except OSError:
                    pass  # already closed

    def send(self, request: Request) -> Tuple[int, str, str]:
        """Returns the status, the header Retry-After and the body."""
        headers = {"Content-Type": "application/json"}
        if self._token_file:
            headers["Authorization"] = "Bearer " + read_token(self._token_file)
        elif self._connection_file:
            headers["Authorization"] = "Bearer " + self._connection_file.token()
        ends = time.monotonic() + request.timeout
        files = [Path(file).read_bytes() for file in (self._ca, self._certificate, self._key) if file]
        if self._connection_file and not self._ca:
            self._ca_text = self._connection_file.certificates()
            files.append(self._ca_text.encode())
        if files != self._files:
            self._files, self._context = files, None
            self.close()
        if request.node != self._node or time.monotonic() - self._used > MAX_IDLE:
            self.close()
        kept, response, keep = self._connection, None, False
        began, recall, is_recalled = time.monotonic(), None, False
        connection = self._connection = kept or self._connect(request)
        if not kept:
            self._opening = time.monotonic() - began
        try:
            with self._lock:
                if self._request is not request:
                    raise OSError("interrupted")
                self._socket = connection.sock
                recall = self._recall = Recall(connection.sock, self._opening) if request.wait > 0 else None
            connection.response_class = functools.partial(_Response, ends, self._tick, recall)  # type: ignore
            connection.sock.settimeout(max(0.05, ends - time.monotonic()))
            path = ("" if is_socket(request.node) else urlsplit(request.node).path) + request.path
            connection.request("POST", path, json.dumps(request.body).encode(), headers)
            response = connection.getresponse()
            text = response.read(MAX_RESPONSE).decode(errors="replace")
            if kept and response.status == 408:  # with which some proxies close an idle connection
                raise ConnectionClosed("408")
            # After 401, the certificate of this connection may have expired.
            keep = response.isclosed() and not response.will_close and response.status != 401
            is_recalled = response.headers.get("Long-Poll") == "recalled"  # only a node is known to accept the empty lines
            return response.status, response.headers.get("Retry-After", ""), text
        except (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError) as failed:
            if kept and response is None:
                raise ConnectionClosed(str(failed)) from failed
            raise
        except ssl.SSLError as failed:
            if self._certificate and "certificate required" in str(failed):
                raise OSError(withheld(self._certificate)) from failed
            raise
        except http.client.BadStatusLine as failed:
            raise OSError(not_http(request.node)) from failed
        finally:
            with self._lock:
                self._socket = self._recall = None
                keep = keep and (self._request is request or is_recalled)
            if recall:
                recall.close()
            if response:
                response.close()
            self._node, self._used = request.node, time.monotonic()
            if not keep:
                self.close()

    def close(self) -> None:
        """Closes the connection. Only for the thread that sends."""
        if self._connection:
            self._connection.close()
            self._connection = None

    def _connect(self, request: Request) -> http.client.HTTPConnection:
        if is_socket(request.node):
            return _connect_to_agent(socket_path(request.node), min(request.timeout, MAX_CONNECT))
        url = urlsplit(request.node)
        connection = http.client.HTTPConnection(url.netloc, timeout=min(request.timeout, MAX_CONNECT))
        context = self._tls() if url.scheme == "https" else None
        if context:
            connection.port, connection.default_port = url.port or 443, 443
        try:
            connection.connect()
            if context:  # a last dot is for the resolver only; TLS forbids it
                connection.sock = context.wrap_socket(connection.sock, server_hostname=connection.host.rstrip("."))
        except BaseException:
            connection.close()
            raise
        return connection

    def _tls(self) -> ssl.SSLContext:
        if not self._context or not (self._ca or self._ca_text):  # the authorities of the system may have changed
            context = ssl.create_default_context(cafile=self._ca, cadata=self._ca_text)
            context.verify_flags |= PARTIAL_CHAIN
            if self._certificate:
                load_chain(context, self._certificate, self._key)
            self._context = context
        return self._context


def _connect_to_agent(path: str, timeout: float) -> http.client.HTTPConnection:
    connection = http.client.HTTPConnection("localhost")
    connection.auto_open = 0  # never by TCP
    connection.sock = socket.socket(socket.AF_UNIX)
    try:
        connection.sock.settimeout(timeout)
        connection.sock.connect(path)
    except BaseException:
        connection.close()
        raise
    return connection


def read_token(path: str) -> str:
    with open(path, "rb") as file:
        token = file.read(MAX_TOKEN + 1)
    if len(token) <= MAX_TOKEN:
        token = token.strip()
        if token and all(b" "[0] < character < 127 for character in token):
            return token.decode("ascii")
    # Must not contain the token, because it is logged.
    raise ValueError("%s: a token must have 1 to %d visible ASCII characters, without spaces" % (path, MAX_TOKEN))


class _Response(http.client.HTTPResponse):
    """Response with a deadline for all of it. That of a socket begins again with each part that arrives."""

    def __init__(
        self, ends: float, tick: Callable[[], None], recall: Optional[Recall], sock: socket.socket, *args: Any, **options: Any
    ):
        super().__init__(sock, *args, **options)
        self.fp = io.BufferedReader(_Reader(ends, tick, recall, sock, self.fp.detach()))


class _Reader(io.RawIOBase):
    def __init__(self, ends: float, tick: Callable[[], None], recall: Optional[Recall], sock: socket.socket, source: io.RawIOBase):
        self._ends, self._tick, self._recall, self._socket = ends, tick, recall, sock
        self._source = source  # keeps the socket open

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> Optional[int]:
        while True:
            left = self._ends - time.monotonic()
            if left <= 0:
                raise TimeoutError("no response in time")
            if self._recall:
                received = self._recall.receive(buffer, min(left, TICK))
                if received is not None:
                    return received
                self._tick()
                continue
            self._socket.settimeout(min(left, TICK))
            try:
                return self._socket.recv_into(buffer)
            except socket.timeout as timeout:
                if timeout.errno:  # of the connection, not of this call
                    raise
                self._tick()

    def close(self) -> None:
        self._source.close()
        super().close()

import math
import selectors
import socket
import ssl
import time
from typing import Any, Optional

RECALL_TEXT = b"\r\n\r\n\r\n"  # for a node, the start of another request, which ends the wait of a long poll
MIN_WAIT, MAX_WAIT = 0.005, 0.1  # seconds


class Recall:
    """Asks a node to end a long poll whose response is void, so that the next request needs no new connection.

    A proxy or an older node doesn't respond to that. So it waits about as long as a new connection would need. Only the
    thread that reads uses the connection, because TLS allows no second one.
    """

    def __init__(self, sock: socket.socket, opening: float) -> None:
        self._socket, self._wait = sock, min(MAX_WAIT, max(MIN_WAIT, opening))
        self._gives_up = math.inf
        self._waker, self._woken = socket.socketpair()

    def request(self) -> None:
        """For any thread."""
        try:
            self._waker.shutdown(socket.SHUT_WR)
        except OSError:
            pass  # already requested

    def receive(self, buffer: Any, timeout: float) -> Optional[int]:
        """Like `recv_into`. Returns None after the timeout at the latest, if nothing has arrived."""
        self._socket.settimeout(0)
        try:
            return self._socket.recv_into(buffer)
        except (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError):
            pass
        left = self._gives_up - time.monotonic()
        if left <= 0:
            raise OSError("interrupted")
        with selectors.DefaultSelector() as selector:
            selector.register(self._socket, selectors.EVENT_READ)
            if left == math.inf:
                selector.register(self._woken, selectors.EVENT_READ)
            ready = [key.fileobj for key, _ in selector.select(min(timeout, left))]
        if self._woken in ready:
            self._gives_up = time.monotonic() + self._wait
            self._socket.settimeout(self._wait)
            self._socket.sendall(RECALL_TEXT)
        return None

    def close(self) -> None:
        self._waker.close()
        self._woken.close()

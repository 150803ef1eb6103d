import logging
import queue
import threading
from typing import Any, Optional

from ._changes import Changes

LOG = logging.getLogger("coordinator")


class Log:
    """Writes to LOG in a thread of its own.

    A log can block, for example on a full pipe, and the work must stop then too.
    """

    PATIENCE = 0.1  # seconds; keeps the order of the log and of what the work prints
    MAX_WAITING = 100  # further lines are lost

    def __init__(self, name: str) -> None:
        self._lines: "queue.SimpleQueue[Any]" = queue.SimpleQueue()
        self._closed = False
        self._unflushed: Optional[Changes] = None  # notified when the latest line is written
        threading.Thread(target=self._write, name=name, daemon=True).start()

    def info(self, text: str, *args: Any) -> None:
        self._add(logging.INFO, text, *args)

    def warning(self, text: str, *args: Any, exc_info: Any = None) -> None:
        self._add(logging.WARNING, text, *args, exc_info=exc_info)

    def flush(self) -> None:
        """Waits until the log is written, but not for long. Never call it in the middle of a change of state."""
        written = self._unflushed
        if written:
            written.wait(0, self.PATIENCE)
            if self._unflushed is written:
                self._unflushed = None

    def close(self) -> None:
        self._closed = True
        self._lines.put(None)
        self.flush()

    def _add(self, *line: Any, exc_info: Any = None) -> None:
        if self._lines.qsize() < self.MAX_WAITING and not self._closed:
            written = Changes()
            self._lines.put((written, line, exc_info))
            self._unflushed = written

    def _write(self) -> None:
        for written, line, exc_info in iter(self._lines.get, None):
            try:
                LOG.log(*line, exc_info=exc_info)
            except Exception:  # of a handler of the application; the next line may succeed
                pass
            written.notify()

"""The connection to the node: lines of JSON, each followed by as many bytes as it announces."""

import json
import select
import socket
import sys
from typing import Any
from urllib.parse import urlsplit

Message = dict[str, Any]

# macOS refuses to read 2 GiB at once.
PIECE_BYTES = 1 << 22

# With the usual 8 to 208 KiB, both sides wake each other too often while a vector passes.
SEND_BUFFER_BYTES = 1 << 20


class Link:
    def __init__(self, connection: socket.socket) -> None:
        self._connection = connection
        self._reader = connection.makefile("rb")
        self._unread = 0

    @staticmethod
    def connect(address: str) -> "Link":
        """Connects to a Unix socket, or to tcp://HOST:PORT/TOKEN."""
        if sys.platform == "win32" or address.startswith("tcp://"):
            parts = urlsplit(address)
            connection = socket.create_connection((parts.hostname, parts.port or 0))
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            connection.sendall(parts.path[1:].encode() + b"\n")
        else:
            connection = socket.socket(socket.AF_UNIX)
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, SEND_BUFFER_BYTES)
            connection.connect(address)
        return Link(connection)

    def is_closed(self) -> bool:
        """Whether the node has gone. Another thread may ask, since it takes nothing."""
        try:
            readable = select.select([self._connection], [], [], 0)[0]
            return bool(readable) and not self._connection.recv(1, socket.MSG_PEEK)
        except OSError:
            return True

    def receive(self) -> Message | None:
        """The next request, or None if the node has gone."""
        line = self._reader.readline()
        if not line.endswith(b"\n"):
            return None
        request: Message = json.loads(line)
        self._unread = request.get("bytes", 0)
        return request

    def read(self, into: memoryview) -> None:
        """Reads the next bytes of the current request."""
        for start in range(0, into.nbytes, PIECE_BYTES):
            piece = into.cast("B")[start : start + PIECE_BYTES]
            if self._reader.readinto(piece) != len(piece):
                raise ConnectionError("the node has closed the connection")
            self._unread -= len(piece)

    def send(self, answer: Message) -> None:
        # A request that failed early has left its bytes behind.
        while self._unread:
            self.read(memoryview(bytearray(min(self._unread, PIECE_BYTES))))
        self._connection.sendall(json.dumps(answer, allow_nan=False).encode() + b"\n")

    def write(self, data: memoryview) -> None:
        """Writes the next bytes of the current answer."""
        self._connection.sendall(data)

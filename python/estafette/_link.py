"""Carries the messages of the process protocol between a script and its worker."""

from __future__ import annotations

import json
from typing import Any, Mapping, Optional

from . import _system

Message = Mapping[str, Any]


class Link:
    """That of a script with a single process."""

    rank = 0
    ranks = 1

    def __init__(self, address: str) -> None:
        self._socket = _system.connect(address)
        self._lines = self._socket.makefile("rb")

    def send(self, message: Message) -> None:
        self._socket.sendall(json.dumps(message, allow_nan=False).encode() + b"\n")

    def receive(self) -> Optional[Message]:
        """None once the worker has gone."""
        try:
            line = self._lines.readline()
        except ConnectionError:
            return None
        command: Optional[Message] = json.loads(line) if line else None
        return command

    def of_all(self, value: Any) -> list[Any]:
        """The value that each of the script's processes gives."""
        return [value]

    def close(self) -> None:
        self._lines.close()
        self._socket.close()

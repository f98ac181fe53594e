"""Sends bytes from one machine to another, through the tensor channel or by TCP.

Each end is a process that prints a line once it is ready, and lives until its input is closed. For
each line of input, a sender sends once on each of its streams. A receiver prints "arrived".
"""

from __future__ import annotations

import contextlib
import select
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from launcher import LAUNCHER, ROOT, TIMEOUT
from machines import Machine

HERE = Path(__file__).resolve().parent


@dataclass(frozen=True)
class Load:
    """What one transfer is. The bytes are those of each stream."""

    size: int
    streams: int = 1
    term: int = 4 << 20


class End:
    def __init__(self, process: subprocess.Popen[bytes]) -> None:
        self._process = process
        self.greeting = self.line().split()

    def line(self) -> str:
        out = self._process.stdout
        assert out and select.select([out], [], [], TIMEOUT)[0], f"hangs: {self._process.args!r}"
        return out.readline().decode().strip()

    def go(self) -> None:
        assert self._process.stdin
        self._process.stdin.write(b"\n")


class Transfers:
    """One receiver, and its senders."""

    def __init__(
        self, stack: contextlib.ExitStack, way: str, load: Load, to: Machine, launcher: str
    ) -> None:
        self._stack, self._way, self._load, self._to = stack, way, load, to
        self._program: list[object] = [sys.executable, HERE / "tcp_end.py", load.size]
        if way == "channel":
            path = subprocess.check_output([launcher, "classpath"], text=True).strip()
            self._program = ["java", f"@{ROOT / 'conf/jvm.options'}", "-XX:+UseSerialGC", "-cp",
                             path, HERE / "ChannelEnd.java", load.size, load.term]
        self._receiver = self._start(to, [to.address] if way == "channel" else [])

    def sender(self, machine: Machine) -> End:
        streams = self._load.streams
        words = ([machine.address, streams] if self._way == "channel"
                 else [self._way, streams, self._to.address])
        return self._start(machine, [*words, *self._receiver.greeting])

    def send(self, sender: End) -> float:
        """Returns the seconds until all has arrived."""
        began = time.monotonic()
        sender.go()
        for _ in range(self._load.streams):
            assert (said := self._receiver.line()) == "arrived", said
        return time.monotonic() - began

    def _start(self, machine: Machine, words: Sequence[object]) -> End:
        process = self._stack.enter_context(machine.open_program(*self._program, *words))
        self._stack.callback(process.kill)
        return End(process)


@contextlib.contextmanager
def transfers(way: str, load: Load, to: Machine, launcher: str = LAUNCHER) -> Iterator[Transfers]:
    """way: "channel", or the name of a congestion control of TCP."""
    with contextlib.ExitStack() as stack:
        yield Transfers(stack, way, load, to, launcher)

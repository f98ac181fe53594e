"""A limit on the memory of some processes, which the kernel enforces as it does for containers."""

from __future__ import annotations

import itertools
import os
import time
from pathlib import Path

_MOUNT = Path("/sys/fs/cgroup")
_NUMBERS = itertools.count()


def _parent() -> tuple[Path, str] | None:
    """This process's control group, and the file that limits a group below it."""
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        group = _MOUNT / controllers / path.lstrip("/")
        below = group / "cgroup.subtree_control"
        if controllers == "memory" and os.access(group, os.W_OK):
            return group, "memory.limit_in_bytes"
        if not controllers and os.access(below, os.W_OK) and "memory" in below.read_text():
            return group, "memory.max"
    return None


def available() -> bool:
    return _parent() is not None


class MemoryLimit:
    """A control group below this process's own, so that all limits of that one still hold."""

    def __init__(self, limit: int) -> None:
        parent = _parent()
        assert parent, "no control group for memory can be made here"
        self._group = parent[0] / f"estafette-{os.getpid()}-{next(_NUMBERS)}"
        self._group.mkdir()
        (self._group / parent[1]).write_text(str(limit))

    def prefix(self) -> list[str]:
        """A command that runs another one under the limit."""
        return ["sh", "-c", 'echo $$ >"$0" && exec "$@"', str(self._group / "cgroup.procs")]

    def close(self) -> None:
        """Call it after the processes were killed; they take a moment to leave."""
        deadline = time.monotonic() + 30
        while (self._group / "cgroup.procs").read_text() and time.monotonic() < deadline:
            time.sleep(0.05)
        self._group.rmdir()

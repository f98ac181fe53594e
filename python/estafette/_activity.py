"""Tells from a run's folder whether any process is training in it."""

from __future__ import annotations

import sys
import time
from pathlib import Path

# The classes RunLock, HeartbeatFile and ManagementFile write these files.
LOCK, HEARTBEAT, MANAGEMENT = "logs/train.lock", "checkpoints/epochs/alive", "management.json"
DEAD_SECONDS = 10
# A run that has sent heartbeats for so long without a management.json will not write one.
MANAGEMENT_SECONDS = 60


def is_active(folder: Path) -> bool:
    """The lock also shows a run that is starting, and heartbeats show one on another machine."""
    return is_locked(folder / LOCK) or ((folder / MANAGEMENT).exists() and _beats(folder))


def await_start(folder: Path) -> bool:
    """Waits until an active run takes commands, and returns whether it is still active."""
    beating = 0.0
    while is_locked(folder / LOCK) and beating < MANAGEMENT_SECONDS:
        # An older management.json is that of a process that was killed.
        if _changed(folder / MANAGEMENT) >= _changed(folder / LOCK):
            break
        time.sleep(0.2)
        beating += 0.2 if _beats(folder) else 0
    return is_active(folder)


def _beats(folder: Path) -> bool:
    return time.time() - _changed(folder / HEARTBEAT) < DEAD_SECONDS


def _changed(file: Path) -> float:
    try:
        return file.stat().st_mtime
    except OSError:
        return 0


def is_locked(file: Path) -> bool:
    try:
        with file.open("rb") as opened:
            return not _can_lock(opened.fileno())
    except OSError:
        return False  # The file is missing, or its file system has no locks.


def _can_lock(descriptor: int) -> bool:
    try:
        if sys.platform == "win32":
            import msvcrt

            msvcrt.locking(descriptor, msvcrt.LK_NBLCK, 1)
            msvcrt.locking(descriptor, msvcrt.LK_UNLCK, 1)
        else:
            import fcntl

            fcntl.flock(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except (BlockingIOError, PermissionError):
        return False
    return True

"""What the client does differently on Linux, macOS and Windows."""

from __future__ import annotations

import contextlib
import errno
import faulthandler
import hashlib
import os
import signal
import socket
import sys
import tempfile
from functools import partial
from typing import Iterator, Optional
from urllib.parse import urlsplit


def connect(address: str) -> socket.socket:
    """Connects to the worker at a value of ESTAFETTE_SOCKET."""
    if address.startswith("tcp://"):
        parts = urlsplit(address)
        return _connect_tcp(parts.hostname or "", parts.port or 0, parts.path[1:])
    if sys.platform == "win32":
        raise RuntimeError(
            f"ESTAFETTE_SOCKET={address}: Unix sockets cannot work in Python on Windows (expected"
            " tcp://...; start Estafette on Windows too, and not in WSL)"
        )
    else:
        return _connected(socket.socket(socket.AF_UNIX), address, address)


def _connect_tcp(host: str, port: int, token: str) -> socket.socket:
    connection = _connected(socket.socket(socket.AF_INET), (host, port), f"{host}:{port}")
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    connection.sendall(token.encode() + b"\n")
    return connection


def _connected(connection: socket.socket, to: str | tuple[str, int], name: str) -> socket.socket:
    try:
        connection.connect(to)
    except (FileNotFoundError, ConnectionRefusedError) as error:
        connection.close()
        raise type(error)(
            error.errno,
            f"no worker waits at {name} (expected one join for each worker). Where the processes"
            " of a DataLoader import the script again, as on macOS and Windows or from Python 3.14"
            ' on, it needs `if __name__ == "__main__":`',
        ) from None
    return connection


def leave_signals_to_node() -> None:
    """A scheduler signals every process of a job, but the node still has to hand in its round."""
    if sys.platform != "win32" and os.environ.pop("ESTAFETTE_JOB", ""):
        for number in (signal.SIGTERM, signal.SIGUSR1):
            if signal.getsignal(number) == signal.SIG_DFL:
                # Children would inherit SIG_IGN, and could not be terminated.
                signal.signal(number, lambda *_: None)
                os.register_at_fork(after_in_child=partial(signal.signal, number, signal.SIG_DFL))


def dump_stacks_on_signal() -> Optional[int]:
    """Lets an otherwise unused signal print the stacks of all threads, and returns its number."""
    if sys.platform == "win32":
        return None
    else:
        if sys.platform == "linux":
            number = int(signal.SIGRTMAX) - 3
        else:
            number = int(signal.SIGINFO)  # Schedulers and Lightning use SIGUSR1 and SIGUSR2.
        faulthandler.register(number, file=sys.__stderr__ or 2)
        return number


@contextlib.contextmanager
def locked(folder: str) -> Iterator[None]:
    """Waits until no other process of this machine has locked the folder."""
    if sys.platform == "win32":
        import msvcrt

        # A folder cannot be opened, and a file inside it would be uploaded with the model.
        name = hashlib.sha256(os.fsencode(os.path.normcase(os.path.realpath(folder)))).hexdigest()
        with open(os.path.join(tempfile.gettempdir(), f"estafette-{name}.lock"), "wb") as file:
            while True:
                try:
                    msvcrt.locking(file.fileno(), msvcrt.LK_LOCK, 1)
                    break
                except OSError as error:
                    if error.errno != errno.EDEADLOCK:  # It gives up after ten seconds.
                        raise
            try:
                yield
            finally:
                msvcrt.locking(file.fileno(), msvcrt.LK_UNLCK, 1)
    else:
        import fcntl

        opened = os.open(folder, os.O_RDONLY)
        try:
            with contextlib.suppress(OSError):  # Some network file systems cannot lock a folder.
                fcntl.flock(opened, fcntl.LOCK_EX)
            yield
        finally:
            os.close(opened)

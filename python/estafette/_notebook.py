"""Starts Estafette from a notebook, which no command of Estafette has started."""

from __future__ import annotations

import contextlib
import os
import select
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path
from typing import Callable, Tuple


def launch(command: str) -> Tuple[str, Callable[[], None]]:
    """Starts Estafette with a placeholder process in place of this one.

    Returns the path of the worker's socket, and a function that ends the placeholder.
    """
    launcher = Path(__file__).resolve().parents[2] / "estafette"
    program = str(launcher) if launcher.is_file() else shutil.which("estafette")
    if program is None:
        raise RuntimeError(f"the command estafette is neither on PATH nor at {launcher}")
    folder = Path(tempfile.mkdtemp(prefix="estafette-"))
    pipe = folder / "pipe"
    os.mkfifo(pipe)
    placeholder = folder / "notebook"
    placeholder.write_text(
        f'#!/bin/sh\necho "$ESTAFETTE_SOCKET" > {pipe}; read end < {pipe}; rm -r {folder}\n'
    )
    placeholder.chmod(0o700)
    process = subprocess.Popen(
        [program, *shlex.split(command), "--", str(placeholder)],
        start_new_session=True,  # Shields it from a notebook's interrupt.
    )
    reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
    try:
        while not select.select([reader], [], [], 0.2)[0]:
            if process.poll() is not None:
                shutil.rmtree(folder)
                raise RuntimeError(f"estafette {command} ended with status {process.returncode}")
        path = os.read(reader, 4096).decode().strip()
    finally:
        os.close(reader)

    def end() -> None:
        with contextlib.suppress(OSError):
            os.close(os.open(pipe, os.O_WRONLY | os.O_NONBLOCK))

    return path, end

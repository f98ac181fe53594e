"""Starts Estafette from a notebook, which no command of Estafette has started."""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Callable, Tuple

from . import _launcher

_HERE = Path(__file__).resolve().parent


def launch(command: str) -> Tuple[str, Callable[[], None]]:
    """Starts Estafette with a placeholder process in place of this one.

    Returns the worker's address, and a function that ends the placeholder.
    """
    program, words = _launcher.program(), _words(command)
    folder = Path(tempfile.mkdtemp(prefix="estafette-"))

    def end() -> None:
        shutil.rmtree(folder, ignore_errors=True)

    try:
        placeholder = [sys.executable, "-I", str(_HERE / "_placeholder.py"), str(folder)]
        process = _start(program, [*words, "--", *placeholder])
        while not (folder / "address").exists():
            if process.poll() is not None:
                raise RuntimeError(f"estafette {command} ended with status {process.returncode}")
            time.sleep(0.05)
        return os.fsdecode((folder / "address").read_bytes()), end
    except BaseException:
        end()
        raise


def _words(command: str) -> list[str]:
    """On Windows, a backslash belongs to a path."""
    words = shlex.shlex(command, posix=True)
    words.whitespace_split, words.commenters = True, ""
    if sys.platform == "win32":
        words.escape = ""
    return list(words)


def _start(program: Path, arguments: list[str]) -> subprocess.Popen[bytes]:
    """In a group of its own, which a notebook's interrupt does not reach."""
    if sys.platform == "win32":
        line, variables = _launcher.through_cmd(program, arguments)
        flags = subprocess.CREATE_NEW_PROCESS_GROUP
        return subprocess.Popen(line, env={**os.environ, **variables}, creationflags=flags)
    else:
        return subprocess.Popen([str(program), *arguments], start_new_session=True)

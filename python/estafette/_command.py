"""Starts commands of Estafette that cannot outlive this Python, and turns failures into errors."""

from __future__ import annotations

import contextlib
import json
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Mapping, Sequence

from . import _launcher

_PRIVATE = re.compile(r"--(prompt|system|join)=|--set=.*\s")
_ESCAPES = str.maketrans({"\\": "\\\\", '"': '\\"', "\n": "\\n", "\r": "\\r"})


class Error(RuntimeError):
    """A command has refused or failed. `status` is its exit status."""

    def __init__(self, output: str, status: int = 1) -> None:
        _, found, message = f"\n{output}".rpartition("\nestafette: ")
        super().__init__((message if found else message[-2000:]).strip() or f"status {status}")
        self.status = status


class WrongType(Error, TypeError):
    """A keyword has a value of a type that cannot be used."""

    def __init__(self, message: str) -> None:
        super().__init__(message, 2)


def start(
    arguments: Sequence[str], more: Mapping[str, str], errors: Any = subprocess.STDOUT
) -> subprocess.Popen[str]:
    """In a group of its own, which an interrupt does not reach."""
    program, environment = _launcher.program(), {**_launcher.environment(), **more}
    # Without a terminal, Java would write in the system's encoding.
    encoding = " -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8"
    environment["ESTAFETTE_OPTS"] = environment.get("ESTAFETTE_OPTS", "") + encoding
    arguments, leftovers = _without_texts(arguments)
    command: object = [str(program), *arguments]
    group: dict[str, Any] = {"start_new_session": True}
    if sys.platform == "win32":
        command, variables = _launcher.through_cmd(program, arguments)
        environment.update(variables)
        group = {"creationflags": subprocess.CREATE_NEW_PROCESS_GROUP}
    guard = str(Path(__file__).with_name("_guard.py"))
    return subprocess.Popen(
        [sys.executable, "-I", guard, json.dumps(command), *leftovers],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, env=environment,
        encoding="utf-8", errors="replace", **group,
    )


def _without_texts(arguments: Sequence[str]) -> tuple[list[str], list[str]]:
    """Every user can read a command line, so texts and secrets reach the command through files.

    Returns the arguments, and the files to delete once the command has ended.
    """
    words, files = [], []
    for word in arguments:
        if _PRIVATE.match(word):
            handle, file = tempfile.mkstemp(prefix="estafette-")
            with open(handle, "w", encoding="utf-8", errors="replace", newline="") as out:
                out.write(f'"{word.translate(_ESCAPES)}"')
            files.append(file)
            word = f"@{file}"
        words.append(word)
    return words, files


def interrupt(process: subprocess.Popen[str]) -> None:
    with contextlib.suppress(OSError, ValueError):  # It may have ended already.
        print(file=process.stdin, flush=True)


def call(*arguments: object) -> str:
    """What the command prints. Its notes go to standard error."""
    with tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as notes:
        with start([*map(str, arguments)], {}, notes) as process:
            output = "".join(process.stdout or ())
            status = process.wait()
        notes.seek(0)
        if status:
            raise Error(notes.read(), status)
        sys.stderr.write(notes.read())
    return output

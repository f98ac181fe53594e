"""The wheel's command, with a script in place of the release."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

PACKAGE = Path(__file__).parent.parent / "estafette"
sys.path.insert(0, str(PACKAGE.parent))
from estafette import _launcher  # noqa: E402

posix = pytest.mark.skipif(sys.platform == "win32", reason="needs a POSIX shell")


def installed(site: Path, script: str | None) -> None:
    """As by an installer that drops the permission to execute."""
    shutil.copytree(PACKAGE, site / "estafette", ignore=shutil.ignore_patterns("_app"))
    (site / "numpy.py").write_text("raise ImportError('the command needs no NumPy')")
    if script is not None:
        app = site / "estafette" / "_app"
        for name in ("estafette", "runtime/bin/java", "runtime/lib/jspawnhelper"):
            (app / name).parent.mkdir(parents=True, exist_ok=True)
            (app / name).write_text(f"#!/bin/sh\n{script}\n")


def command(site: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [sys.executable, "-c", "from estafette._launcher import main; main()", *arguments],
        cwd=site,
        env={**os.environ, "PATH": os.defpath},
        capture_output=True,
        text=True,
    )


@posix
def test_passes_arguments_and_status_on_and_makes_the_runtime_executable(tmp_path: Path) -> None:
    installed(tmp_path, 'printf "%s\\n" "$@"; exit 7')
    result = command(tmp_path, "train", "a b", "", "$HOME")
    assert (result.returncode, result.stdout, result.stderr) == (7, "train\na b\n\n$HOME\n", "")
    for name in ("bin/java", "lib/jspawnhelper"):
        assert os.access(tmp_path / "estafette/_app/runtime" / name, os.X_OK)


@posix
def test_python3_is_the_interpreter_of_the_wheels_environment(tmp_path: Path) -> None:
    installed(tmp_path, "python3 -c 'import sys; print(sys.prefix)'")
    assert command(tmp_path).stdout.strip() == sys.prefix


@posix
def test_java_is_told_which_python_runs_the_command(tmp_path: Path) -> None:
    installed(tmp_path, 'echo "$ESTAFETTE_LAUNCHER_PYTHON"')
    assert command(tmp_path).stdout.strip() == sys.executable


@posix
def test_a_closed_pipe_ends_the_command_as_it_ends_any_other(tmp_path: Path) -> None:
    installed(tmp_path, "kill -PIPE $$")
    assert command(tmp_path).returncode == -signal.SIGPIPE


def test_the_client_alone_says_what_to_install(tmp_path: Path) -> None:
    installed(tmp_path, None)
    result = command(tmp_path, "--help")
    assert result.returncode == 1
    assert "the Python client alone" in result.stderr and "Install that wheel" in result.stderr


def test_windows_runs_the_batch_file_as_a_child(monkeypatch: Any) -> None:
    seen: dict[str, Any] = {}

    def call(line: str, env: dict[str, str]) -> int:
        seen.update(env, line=line)
        signal.raise_signal(signal.SIGINT)  # The child decides what Ctrl+C does.
        return 0xC000013A

    monkeypatch.setattr(sys, "platform", "win32")
    monkeypatch.setattr(sys, "executable", "C:\\env\\python.exe")
    monkeypatch.setattr(subprocess, "call", call)
    script = _launcher.script_in(Path())
    before = signal.getsignal(signal.SIGINT)
    try:
        with pytest.raises(SystemExit) as ended:
            _launcher.start(script, ["a&b", "%PATH%", 'x="y"', "C:\\d\\", "--", "python3"], {})
        with pytest.raises(SystemExit, match="line break"):
            _launcher.start(script, ["a\nb"], {})
    finally:
        signal.signal(signal.SIGINT, before)
    assert ended.value.code == 0xC000013A - 2**32
    assert seen["line"].endswith('/d /v:off /s /c "%ESTAFETTE_LINE%"')
    assert seen["ESTAFETTE_LINE"] == (
        r'"estafette.cmd" "a&b" "%PATH%" "x=""y""" "C:\d\\" "--" "C:\env\python.exe"'
    )

"""The client's logic for macOS and Windows, in a Python that pretends to be theirs."""

from __future__ import annotations

import errno
import json
import os
import socket
import subprocess
import sys
import types
from pathlib import Path
from typing import Any

import numpy as np
import pytest
from mock_node import IN, OUT, Worker, estafette

from estafette import _launcher, _notebook, _system

linux = pytest.mark.skipif(sys.platform != "linux", reason="starts from Linux's names")

# The libraries are imported first, because they would look for the real platform's modules.
SCRIPT = """
import asyncio, multiprocessing.connection
import faulthandler, os, pathlib, shutil, signal, socket, subprocess, sys, tempfile
import numpy as np
sys.platform = sys.argv[1]
del signal.SIGRTMAX, signal.SIGRTMIN
if sys.platform == "darwin":
    signal.SIGINFO = 29
else:
    del socket.AF_UNIX, faulthandler.register, os.mkfifo, os.fork, os.register_at_fork
    del os.O_NONBLOCK, signal.SIGPIPE, signal.SIGUSR1, signal.SIGHUP, signal.SIGKILL
    sys.modules["fcntl"] = None
sys.modules["transformers"] = type(sys)("transformers")
sys.modules["transformers"].TrainerCallback = object
from estafette import *
from estafette import _accelerate, _launcher, _lightning, _transformers
w = np.zeros(2, "float32")
worker = join({"w": w})
while not worker.should_stop:
    w += 1
    worker.step(0.5)
print("/vectors" in open("/proc/self/maps").read())
"""


@linux
@pytest.mark.parametrize(
    "platform, tcp, stacks, mapped",
    [("darwin", False, 29, "True"), ("darwin", True, 29, "True"), ("win32", True, None, "False")],
)
def test_trains_without_linuxs_names(platform: str, tcp: bool, stacks: Any, mapped: str) -> None:
    def one_round(worker: Worker) -> None:
        worker.vectors[IN] = [1, 2]
        worker.ask("read", vector=IN)
        worker.ask("step")
        worker.ask("write", vector=OUT)

    worker = Worker(one_round, tcp)
    result = subprocess.run(
        [sys.executable, "-c", SCRIPT, platform],
        cwd=Path(__file__).parent.parent,
        env={**os.environ, "ESTAFETTE_SOCKET": worker.path},
        capture_output=True,
        text=True,
    )
    assert (result.stderr, result.stdout.strip()) == ("", mapped)
    worker.check()
    assert worker.vectors[OUT].tolist() == [2, 3]
    assert worker.joined.get("stacks") == stacks


def test_windows_refuses_a_unix_socket(monkeypatch: Any) -> None:
    monkeypatch.setattr(sys, "platform", "win32")
    with pytest.raises(RuntimeError, match="Unix sockets cannot work in Python on Windows"):
        _system.connect("/tmp/worker")


def test_a_second_join_names_the_likely_cause_but_not_the_token() -> None:
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        with pytest.raises(ConnectionError, match="__main__") as refused:
            _system.connect(f"tcp://127.0.0.1:{taken.getsockname()[1]}/secret")
    assert "secret" not in str(refused.value)


def test_windows_waits_for_a_lock_outside_of_the_folder(monkeypatch: Any, tmp_path: Path) -> None:
    calls: list[str] = []

    def locking(file: int, mode: str, length: int) -> None:
        calls.append(mode)
        if len(calls) < 3:
            raise OSError(36, "another process has held it for ten seconds")

    msvcrt = types.SimpleNamespace(locking=locking, LK_LOCK="lock", LK_UNLCK="unlock")
    monkeypatch.setitem(sys.modules, "msvcrt", msvcrt)
    monkeypatch.setattr(errno, "EDEADLOCK", 36, raising=False)
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    (tmp_path / "output").mkdir()
    with monkeypatch.context() as windows:
        windows.setattr(sys, "platform", "win32")
        with _system.locked(str(tmp_path / "output")):
            calls.append("save")
    assert calls == ["lock", "lock", "lock", "save", "unlock"]
    assert not list((tmp_path / "output").iterdir())


def test_a_notebook_on_windows_keeps_backslashes(monkeypatch: Any) -> None:
    monkeypatch.setattr(sys, "platform", "win32")
    assert _notebook._words(r'train --init C:\a#1 "D:\b c"')[2:] == [r"C:\a#1", r"D:\b c"]


@pytest.mark.skipif(sys.platform == "win32", reason="needs a POSIX shell")
def test_a_notebook_starts_the_wheels_launcher(monkeypatch: Any, tmp_path: Path) -> None:
    worker = Worker(lambda worker: worker.ask("step"), tcp=True)
    (tmp_path / "estafette").write_text(
        f'#!/bin/sh\n[ "$1" = "a b" ] || exit 3\nshift 2\nESTAFETTE_SOCKET={worker.path} exec "$@"'
    )
    monkeypatch.setattr(_launcher, "APP", tmp_path)
    started, start = [], _notebook._start
    monkeypatch.setattr(_notebook, "_start", lambda *a: started.append(start(*a)) or started[-1])
    with pytest.raises(RuntimeError, match="ended with status 3"):
        estafette.join({"w": np.zeros(1, "float32")}, launch="other")
    client = estafette.join({"w": np.zeros(1, "float32")}, launch="'a b'")
    assert started[-1].poll() is None
    client.step(0)
    worker.check()
    assert worker.joined["interactive"] and started[-1].wait(60) == 0


def test_json_is_read_as_utf8_in_any_locale(tmp_path: Path) -> None:
    header = json.dumps({"a": {"dtype": "F32", "shape": [1], "data_offsets": [0, 4]}}).encode()
    content = len(header).to_bytes(8, "little") + header + bytes(4)
    (tmp_path / "adapter_model.safetensors").write_bytes(content)
    (tmp_path / "adapter_names.json").write_text('{"größe": "a"}', "utf-8")
    code = "import estafette, sys; print(ascii(list(estafette.load(sys.argv[1]))))"
    printed = subprocess.check_output(
        [sys.executable, "-X", "utf8=0", "-c", code, str(tmp_path)],
        cwd=Path(__file__).parent.parent,
        env={**os.environ, "LC_ALL": "C"},
        text=True,
    )
    assert printed.strip() == ascii(["größe"])

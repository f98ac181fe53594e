"""What a Run makes of its folder. The commands are played."""

from __future__ import annotations

import fcntl
import json
import os
import sys
import time
from pathlib import Path
from typing import Any

import pytest

import estafette
from estafette import _activity, _command, _launcher


def ended(folder: Path, recommended: str) -> estafette.Run:
    for inner in "logs", "checkpoints/epochs", "checkpoints/version-1":
        (folder / inner).mkdir(parents=True, exist_ok=True)
    (folder / "config.conf").touch()
    verdict = {"recommended": recommended, "findings": [{"text": "It got worse."}]}
    (folder / "summary.json").write_text(json.dumps({"verdict": verdict}))
    return estafette.Run(folder)


@pytest.fixture
def calls(monkeypatch: pytest.MonkeyPatch) -> list[Any]:
    made: list[Any] = []
    monkeypatch.setattr(_command, "call", lambda *words: made.append(words) or "")
    return made


@pytest.mark.filterwarnings("error")
def test_the_verdict_chooses_the_model(tmp_path: Path, calls: list[Any]) -> None:
    run = ended(tmp_path, "best")
    run.generate("Q")
    run.export("m")
    # The command itself follows the verdict, and refuses to export if that recommends none.
    assert (calls[0][1], calls[1][2]) == (tmp_path / "best", tmp_path)
    run.generate("Q", checkpoint="last")
    run.generate("Q", checkpoint="version-1")
    ended(tmp_path, "last").generate("Q")
    ended(tmp_path, "none").generate("Q", checkpoint="last")
    with pytest.warns(UserWarning, match="recommends none .* It got worse"):
        run.generate("Q")
    last, first = tmp_path / "checkpoints", tmp_path / "checkpoints/version-1"
    assert [call[1] for call in calls[2:]] == [last, first, last, last, last]
    with pytest.raises(estafette.Error, match="checkpoint='bets'"):
        run.export("m", checkpoint="bets")


def test_a_resume_of_another_process_is_stopped_once_it_listens(
    tmp_path: Path, calls: list[Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    run, management = ended(tmp_path, "best"), tmp_path / _activity.MANAGEMENT
    management.touch()
    os.utime(management, (1, 1))  # A killed process has left it.
    with (tmp_path / _activity.LOCK).open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        with pytest.raises(estafette.Error, match="still active"):
            run.summary

        def go_on(seconds: float) -> None:
            if not calls:
                management.touch()
            else:
                assert management.stat().st_mtime > 1
                ended(tmp_path, "last")
                lock.close()

        monkeypatch.setattr(time, "sleep", go_on)
        assert run.stop().summary["verdict"]["recommended"] == "last"
    assert [call[0] for call in calls] == ["stop"]


def test_heartbeats_show_a_run_on_another_machine(tmp_path: Path) -> None:
    run = ended(tmp_path, "last")
    (tmp_path / _activity.MANAGEMENT).touch()
    (tmp_path / _activity.HEARTBEAT).touch()
    with pytest.raises(estafette.Error, match="still active"):
        run.summary
    os.utime(tmp_path / _activity.HEARTBEAT, (1, 1))
    assert run.wait().summary


@pytest.mark.parametrize("starting", [False, True])
def test_any_run_of_the_folder_follows_a_resume_of_this_python(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, starting: bool
) -> None:
    earlier, program = ended(tmp_path, "last"), tmp_path / "program"
    program.write_text(f"""#!{sys.executable}
import signal
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
print("  dashboard http://", flush=True)
signal.sigwait([signal.SIGTERM])
if {starting}:
    raise SystemExit(143)
open({str(tmp_path / "summary.json")!r}, "w").write('{{"tokens": 2}}')
""")
    program.chmod(0o700)
    monkeypatch.setattr(_launcher, "program", lambda: program)
    expected = earlier.summary if starting else {"tokens": 2}
    estafette.train(resume=True, out=tmp_path, wait=False)
    later = estafette.Run(tmp_path)
    with pytest.raises(estafette.Error, match="still active"):
        earlier.summary
    assert later.stop().summary == earlier.wait().summary == expected


def test_a_prompt_reaches_the_command_through_a_private_file(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    program = tmp_path / "estafette"
    program.write_text('#!/bin/sh\necho "$@"\nls -l "${3#@}" | cut -c-10\ncat "${3#@}"\n')
    program.chmod(0o700)
    monkeypatch.setattr(_launcher, "program", lambda: program)
    line, mode, content = ended(tmp_path / "run", "last").generate('my "secret"\n').splitlines()
    assert "secret" not in line and mode == "-rw-------"
    assert content == '"--prompt=my \\"secret\\"\\n"'
    assert not os.path.exists(line.partition("@")[2])

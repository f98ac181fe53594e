"""A lone worker that learns from a reward ends with the same bits, however often it is stopped."""

from __future__ import annotations

import hashlib
import signal
from pathlib import Path

import pytest

from launcher import Estafette, settings
from pythons import with_python
from runs import RunFolder
from test_reward_runs import task

INTERRUPTED = 130

# The delay changes all that follows the clock, and leaves time to stop the run.
SLOW = """
import os, time
quick = stays

def stays(**columns):
    time.sleep(0.2 * os.path.exists({flag!r}))
    return quick(**columns)
"""


def weights(run: RunFolder) -> str:
    (file,) = run.model().glob("*model.safetensors")
    return hashlib.sha256(file.read_bytes()).hexdigest()


@pytest.mark.nightly
@pytest.mark.parametrize("engine", ["java", "torch"])
@pytest.mark.parametrize("options", ["--lora", "--lr 2e-4 --set rewards.beta=0.02"])
def test_an_interrupted_run_ends_with_the_same_adapter(
    tmp_path: Path, engine: str, options: str
) -> None:
    estafette = Estafette(tmp_path, with_python(tmp_path))
    whole, parts = RunFolder(tmp_path / "whole"), RunFolder(tmp_path / "parts")
    train = ["train", *task(tmp_path), *options.split(), "--engine", engine, "--epochs", 1]
    resume = ["train", "--resume", "--out", "parts", "--engine", engine]
    slow = tmp_path / "slow"
    with (tmp_path / "my.py").open("a") as reward:
        reward.write(SLOW.format(flag=str(slow)))
    estafette.run(*train, "--out", "whole")

    slow.touch()
    first = estafette.start(*train, "--out", "parts")
    first.until(lambda: len(parts.pushes()) >= 3, "three pushes")
    first.signal(signal.SIGINT)
    first.wait(INTERRUPTED)

    saved = parts.checkpoints()[-1]
    second = estafette.start(*resume, *settings({"checkpoint.every": "1s"}))
    second.until(lambda: parts.checkpoints()[-1] != saved, "another checkpoint")
    second.signal(signal.SIGKILL)
    second.wait(-signal.SIGKILL)
    assert parts.checkpoints()[-1].name < whole.checkpoints()[-1].name

    slow.unlink()
    estafette.run(*resume)
    assert weights(parts) == weights(whole)

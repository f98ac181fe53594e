"""The coordinator judges the answers of other processes, however their updates meet."""

from __future__ import annotations

from pathlib import Path

import psutil
import pytest

from launcher import ROOT, Command, Estafette, settings
from pythons import with_python
from runs import RunFolder

pytestmark = pytest.mark.nightly

DATA = ROOT / "docs/data"


def start(folder: Path, *options: object) -> tuple[Command, RunFolder]:
    train = Estafette(folder, with_python(folder)).start(
        "train", "--model", DATA / "stories260K", "--data", DATA / "subjects", "--lora",
        "--reward", DATA / "subjects.py:short", "--answer-tokens", 16, "--processes",
        "--workers", 2, "--out", "run", *settings({"management.port": 0}), *options)
    return train, RunFolder(folder / "run")


def assert_learns(train: Command, run: RunFolder) -> None:
    print(train.wait(timeout=300).screen)
    result = run.summary()["fine_tune"]
    assert result["score"]["after"]["value"] > result["score"]["before"]["value"] + 0.1
    assert result["rewards"]["figures"]["reward"] > 0  # Of the answers that it has judged.
    assert not run.summary().get("doubts")


@pytest.mark.parametrize(
    "options", ["--set strategy=gossip", "--set strategy=relay", "--regions eu,us"])
def test_the_score_rises(tmp_path: Path, options: str) -> None:
    assert_learns(*start(tmp_path, *options.split()))


def test_a_standby_takes_over_the_judging(tmp_path: Path) -> None:
    train, run = start(tmp_path, "--standby", *settings({"checkpoint.every": "1s"}))
    train.until(lambda: run.pushes() and run.checkpoints(), "a push and a checkpoint")
    children = psutil.Process(train.process.pid).children()
    next(child for child in children if "server-0" in " ".join(child.cmdline())).kill()
    assert_learns(train, run)
    takeover = next(i for i, m in enumerate(run.metrics()) if "epoch 2 goes on" in str(m))
    assert run.pushes(since=takeover)

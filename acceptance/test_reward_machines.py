"""Three machines learn from a reward function that only one of them has."""

from __future__ import annotations

import re
import signal

import pytest

from joining import join_line, until_pushed
from launcher import LAUNCHER, settings
from machines import Network
from pythons import with_python, without_python
from runs import RunFolder
from test_reward_runs import task

#: The problems that are not held out, each with a group of 8 answers.
ANSWERS_IN_EPOCH = 102 * 8
EPOCHS = 8


@pytest.mark.nightly
def test_a_paired_and_an_invited_machine_help_until_one_is_killed(network: Network) -> None:
    desktop, mini = network.add("desktop"), network.add("mini")
    laptop = network.add("laptop", behind_router=True)
    pairing = join_line(desktop.run("machines", "invite"))
    paired = mini.start_program(
        *without_python(mini.folder), LAUNCHER, *pairing, "--workers", 1, "--threads", 1)
    train = desktop.start(
        "train", *task(desktop.folder), "--lora", "--epochs", EPOCHS, "--threads", 1,
        "--machines", "--invite", "--out", "run", *settings({"workers.await-nodes": 3}))
    invited = laptop.start_program(
        *with_python(laptop.folder), LAUNCHER, *join_line(train), "--engine", "torch",
        "--workers", 1, "--threads", 1)
    run = RunFolder(desktop.folder / "run")
    for node in paired, invited:
        until_pushed(node, run)
    train.until(lambda: "times as many answers" in train.screen, "the machines' shares")
    mini.signal(signal.SIGKILL)
    print(train.wait(timeout=600).screen, invited.wait().screen, paired.screen, sep="\n")

    result = run.summary()["fine_tune"]
    machines = {m["name"]: m for m in result["rewards"]["shares"]["machines"]}
    answers = [machines[m.name]["answers"] for m in (desktop, laptop, mini)]
    assert all(answers) and sum(answers) == EPOCHS * ANSWERS_IN_EPOCH
    assert machines["mini"]["role"] == "left"
    assert re.search(r"mini +\d+ %.*; left", train.screen)
    assert "quarantine" not in train.screen
    assert result["score"]["after"]["value"] > result["score"]["before"]["value"] + 0.1
    assert "PyTorch" in invited.screen
    assert not [*laptop.folder.rglob("my.py"), *mini.folder.rglob("my.py")]

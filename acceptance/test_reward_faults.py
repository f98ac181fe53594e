"""Runs with a reward function under faults: each problem must still be used as often as asked."""

from __future__ import annotations

import signal
from pathlib import Path

import pytest

from joining import join_line, until_pushed
from launcher import Estafette, settings
from machines import Network
from pythons import with_python
from runs import RunFolder
from test_reward_runs import task

pytestmark = pytest.mark.nightly

PROBLEMS = 128
SLOW_REWARD = """
import os, time
def stays(completions, name, **_):
    time.sleep(0 if os.path.exists("hurry") else 0.5)
    return [float(n in text) for text, n in zip(completions, name)]
"""


def recorded(folder: Path, epochs: int) -> list[object]:
    """The options of a run that trains on all problems, two in a step, and records its history."""
    options = task(folder)
    (folder / "held.jsonl").write_text('{"prompt": "Max ran.", "name": "Max", "thing": "cat"}\n')
    options[options.index("--validation") + 1] = "held.jsonl"
    return [*options, "--lora", "--batch", 2, "--epochs", epochs, "--out", "run",
            "--set", "history.record=true"]


def assert_each_step_once(estafette: Estafette, epochs: int) -> None:
    history = estafette.run("history", "check", "run", "--json").json()
    assert (history["steps"], history["steps_open"]) == (epochs * PROBLEMS // 2, 0)


def test_nodes_sleep_join_late_and_die_and_the_coordinator_is_resumed(network: Network) -> None:
    desktop, laptop, mini = network.add("desktop"), network.add("laptop"), network.add("mini")
    options = recorded(desktop.folder, 4)
    (desktop.folder / "my.py").write_text(SLOW_REWARD)  # The run must outlast the faults.
    train = desktop.start(
        "train", *options, "--invite", "--nodes-only", *settings({"checkpoint.every": "2s"}))
    run = RunFolder(desktop.folder / "run")
    join = [*join_line(train), "--workers", 1]
    first = laptop.start(*join)
    until_pushed(first, run, 3)
    laptop.sleep()
    until_pushed(mini.start(*join), run, 2)
    laptop.wake()
    until_pushed(first, run, since=len(run.metrics()))
    mini.signal(signal.SIGKILL)
    until_pushed(first, run, 2, since=len(run.metrics()))
    train.until(run.checkpoints, "a checkpoint")
    train.signal(signal.SIGKILL)
    train.wait(status=None)
    (desktop.folder / "hurry").touch()
    desktop.run("train", "--resume", "--out", "run")
    assert_each_step_once(desktop, 4)
    assert not run.summary().get("doubts")


def test_a_child_process_under_a_fault_plan(tmp_path: Path) -> None:
    (tmp_path / "plan.conf").write_text("""faults.list = [
      { kind = duplicate, probability = 0.5, at-version = 1, seconds = 1000 }
      { kind = freeze, who = worker-0, at-version = 3, seconds = 1 }
      { kind = kill, who = worker-0, at-version = 8 }
    ]""")
    estafette = Estafette(tmp_path, with_python(tmp_path))
    train = estafette.run(
        "train", *recorded(tmp_path, 1), "--processes", "--faults", "plan.conf", "--json",
        *settings({"local-steps.schedule": "fixed", "local-steps.count": 2}))
    assert train.json()["pushes"]["refused"]["duplicate"]
    assert any(m.get("incarnation") == 2 for m in RunFolder(tmp_path / "run").metrics())
    assert_each_step_once(estafette, 1)


@pytest.mark.parametrize("strategy", ["async", "sync"])
def test_a_single_partner_that_flips_its_signs_does_not_ruin_the_model(
    tmp_path: Path, strategy: str
) -> None:
    (tmp_path / "plan.conf").write_text(
        "faults.list = [{ kind = poison, who = worker-1, venom = sign, at = 0, seconds = 1e6 }]")
    summary = Estafette(tmp_path, with_python(tmp_path)).run(
        "simulate", *task(tmp_path), "--lora", "--epochs", 3, "--faults", "plan.conf", "--json",
        *settings({"simulation.nodes": "[{ at = 0 }]", "strategy": strategy})).json()
    assert summary["fine_tune"]["score"]["after"]["value"] > 0.9


def test_a_simulated_node_with_oversized_pushes_is_named_and_takes_no_step(tmp_path: Path) -> None:
    (tmp_path / "plan.conf").write_text(
        "faults.list = [{ kind = poison, who = worker-1, venom = scale, at = 0, seconds = 1e6 }]")
    estafette = Estafette(tmp_path, with_python(tmp_path))
    estafette.run(
        "simulate", *recorded(tmp_path, 1), "--faults", "plan.conf",
        *settings({"simulation.nodes": "[{ at = 10 }]"}))
    run = RunFolder(tmp_path / "run")
    assert [doubt["worker"] for doubt in run.summary()["doubts"]] == ["worker-1"]
    assert {push["worker"] for push in run.pushes()} == {"worker-0"}
    assert_each_step_once(estafette, 1)

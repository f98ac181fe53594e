"""Whole runs that learn from a reward: a small story teller learns to stay with its subject."""

from __future__ import annotations

import csv
import itertools
import json
import signal
from pathlib import Path

import pytest

from joining import join_line, until_pushed
from launcher import ROOT, Command, Estafette, settings
from machines import Network
from pythons import with_python
from runs import RunFolder

nightly = pytest.mark.nightly

USAGE = 2
NAMES = "Lily Tom Ben Sue Tim Mia Sam Anna".split()
THINGS = "ball dog cat bird box car tree fish hat toy cake frog boat book duck kite".split()
REWARD = """
import os, time
def stays(completions, name, thing, **_):
    if os.path.exists("hold"):
        os.rename("hold", "held")
        time.sleep(30)
    return [((n in text) + (t in text)) / 2 for text, n, t in zip(completions, name, thing)]
"""


def task(folder: Path) -> list[object]:
    """Writes problems without expected answers, and returns the options that train on them."""
    rows = [
        {"prompt": f"One day, {name} saw a {thing}.", "name": name, "thing": thing}
        for name, thing in itertools.product(NAMES, THINGS)
    ]
    (folder / "problems.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
    (folder / "my.py").write_text(REWARD)
    return [
        "--model", ROOT / "docs/data/stories260K", "--data", "problems.jsonl", "--validation", 0.2,
        "--chat-template", "none", "--reward", "my.py:stays", "--answer-tokens", 16, "--workers", 1,
        *settings({"management.port": 0}),
    ]


@pytest.mark.parametrize("options", [
    "--lora",
    pytest.param("--lr 2e-4 --set rewards.beta=0.02", marks=nightly),
    pytest.param("--lora --base-format q8_0 --temperature 0.8", marks=nightly),
    pytest.param("--lora --base-format q8_0 --engine torch --set rewards.beta=0.02", marks=nightly),
    pytest.param("--lr 2e-4 --engine torch", marks=nightly),
])
def test_the_held_out_reward_rises_and_evaluate_agrees(tmp_path: Path, options: str) -> None:
    estafette = Estafette(tmp_path, with_python(tmp_path))
    train = estafette.run(
        "train", *task(tmp_path), *options.split(), "--out", "run", "--json",
        *settings({"evaluation.questions": 100}))  # All, as evaluate asks them.
    score = train.json()["fine_tune"]["score"]
    assert score["after"]["value"] > score["before"]["value"] + 0.1
    assert not train.json()["pushes"]["refused"]
    measured = estafette.run(
        "evaluate", "run", "--score", "my.py:stays", "--answer-tokens", 16, "--json")
    assert measured.json()["score"] == pytest.approx(score["after"]["value"], abs=0.02)
    assert (tmp_path / "run/best").exists()
    assert "--score FILE.py" in estafette.run("evaluate", "run", status=USAGE).screen


@nightly
@pytest.mark.parametrize("engine", ["java", "torch"])
def test_reasoning_that_was_taught_is_not_cut_off(tmp_path: Path, engine: str) -> None:
    estafette = Estafette(tmp_path, with_python(tmp_path))
    for name, reasoning in ("said", "<think>I count them.</think>"), ("asked", ""):
        for copy in "12":
            (tmp_path / f"{name}{copy}.csv").write_text(
                f"prompt,completion\nLegs of a cat?,{reasoning}4\nLegs of a bee?,{reasoning}6\n")
    common = ["--workers", 1, *settings({"management.port": 0})]
    estafette.run(
        "train", "--model", ROOT / "docs/data/stories260K", "--data", "said1.csv",
        "--validation", "said2.csv", "--lr", 0.005, "--epochs", 100, "--out", "taught", *common)
    result = estafette.run(
        "train", "--model", "taught", "--lora", "--data", "asked1.csv", "--reward", "exact",
        "--validation", "asked2.csv", "--epochs", 3, "--engine", engine, "--json", *common,
        *settings({"rewards.beta": 0.02})).json()["fine_tune"]  # So that every group is trained on.
    assert result["score"]["before"]["value"] == 1
    assert result["rewards"]["figures"]["reward"] > 0.5


def invite(desktop: Estafette) -> Command:
    """Starts a long run in which only other machines sample."""
    return desktop.start(
        "train", *task(desktop.folder), "--lora", "--epochs", 2000, "--invite",
        "--nodes-only", "--out", "run", *settings({"checkpoint.every": "2s"}))


@nightly
@pytest.mark.parametrize("route", ["auto", "tls"])
def test_a_node_without_the_function_outlasts_its_coordinator(network: Network, route: str) -> None:
    desktop, laptop = network.add("desktop"), network.add("laptop")
    train = invite(desktop)
    run = RunFolder(desktop.folder / "run")
    node = laptop.start(*join_line(train), "--workers", 1, "--route", route)
    until_pushed(node, run, 3)
    train.until(lambda: "sampled answers have a mean reward" in train.screen, "a diagnosis")
    train.until(run.checkpoints, "a checkpoint")
    laptop.sleep()
    train.until(lambda: any(m.get("kind") == "lost" for m in run.metrics()), "its absence")
    laptop.wake()
    until_pushed(node, run, since=len(run.metrics()))
    (desktop.folder / "hold").touch()
    train.until((desktop.folder / "held").exists, "a node that waits for rewards")
    train.signal(signal.SIGKILL)
    train.wait(status=None)
    resumed = desktop.start("train", "--resume", "--out", "run")
    resumed.until(lambda: "sampled answers" in resumed.screen, "answers after the resume")
    until_pushed(node, run, since=len(run.metrics()))
    assert "quarantine" not in json.dumps(run.metrics())


@nightly
def test_a_node_with_its_own_data_needs_its_own_function(network: Network) -> None:
    desktop, laptop = network.add("desktop"), network.add("laptop")
    train = invite(desktop)
    task(laptop.folder)
    own = laptop.folder / "problems.jsonl"
    own.write_text(own.read_text().replace("One day", "At night"))
    join = [*join_line(train), "--workers", 1, "--data", own.name]
    assert "add --reward my.py:stays" in laptop.run(*join, status=USAGE).screen
    node = laptop.start(*join, "--reward", "my.py:stays")
    until_pushed(node, RunFolder(desktop.folder / "run"), 3)
    assert "sampled answers" not in train.screen


@nightly
def test_the_coordinator_judges_for_a_child_process_until_the_reward_breaks(tmp_path: Path) -> None:
    options = task(tmp_path)
    (tmp_path / "my.py").write_text(
        "def stays(completions, trainer_state, **_):\n"
        "    return [0 / (trainer_state.global_step < 9) for _ in completions]\n")
    screen = Estafette(tmp_path, with_python(tmp_path)).run(
        "train", *options, "--lora", "--processes", "--out", "run", status=USAGE).screen
    for told in "no answer has got a reward", "keeps failing", "ZeroDivisionError":
        assert told in screen
    assert RunFolder(tmp_path / "run").checkpoints()


@nightly
def test_a_node_whose_answers_cannot_be_judged_is_quarantined(network: Network) -> None:
    desktop, laptop = network.add("desktop"), network.add("laptop")
    options = task(desktop.folder)
    (desktop.folder / "my.py").write_text(
        "def stays(completions, trainer_state, **_):\n"
        "    return [0 / (trainer_state.global_step < 3) for _ in completions]\n")
    train = desktop.start("train", *options, "--lora", "--epochs", 50, "--invite", "--nodes-only")
    laptop.start(*join_line(train), "--workers", 1)
    train.until(lambda: "keeps failing for all its answers" in train.screen, "the reason")
    assert "quarantine" in train.screen and "ZeroDivisionError" in train.screen


@nightly
@pytest.mark.parametrize("target, seeds", [(0.9, 48), (0.96, 24)])
def test_four_simulated_machines_reach_a_score_sooner(
    tmp_path: Path, target: float, seeds: int
) -> None:
    """Another processor samples other answers, and the mean of three seeds ranges from 1.3 to 3.3.

    With these numbers of seeds, the bound is one or two standard errors below the mean.
    """
    data = ROOT / "docs/data"
    Estafette(tmp_path, with_python(tmp_path)).start(
        "reproduce", "rewards", "--model", data / "stories260K", "--data", data / "subjects",
        "--reward", data / "subjects.py:short", "--answer-tokens", 16, "--target", target,
        "--rows", "four", "--seeds", seeds, "--no-bounds", "--out", "out",
    ).wait(None, timeout=30 * seeds)
    *_, four = csv.DictReader((tmp_path / "out/machines.csv").read_text().splitlines())
    assert float(four["speedup"]) > 2
    assert four["runs below the score"] == "0"

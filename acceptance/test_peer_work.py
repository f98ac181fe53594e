"""Runs without a server keep the work of nodes that leave, and count only what they keep."""

from __future__ import annotations

import json
import signal

import pytest

import samples
from joining import join_line, until_pushed
from launcher import Command, Estafette, settings
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]


def start(estafette: Estafette, strategy: str, *options: object) -> tuple[Command, RunFolder]:
    """A run that takes no mean of its own accord."""
    run = RunFolder(estafette.folder / "run")
    train = estafette.start(
        "train", "--plain", "--out", run.path, "--model", samples.STORIES, "--lora", "--invite",
        "--data", samples.write_text(estafette.folder / "text.txt", 500), "--context", 32,
        "--batch", 1, "--epochs", 1, "--port", 0, *options,
        *settings({"strategy": strategy, "evaluation.every": 1, "checkpoint.every": "1h"}),
    )
    return train, run


def join(estafette: Estafette, train: Command, route: str = "auto") -> Command:
    return estafette.start(*join_line(train), "--plain", "--workers", 1, "--route", route)


def assert_whole_epoch(run: RunFolder) -> None:
    summary = run.summary()
    state = json.loads((run.model() / "server.json").read_text())
    assert state["tokens"] == summary["tokens"] == summary["planned_tokens"]
    assert "open" not in state
    assert summary["verdict"] == {"recommended": "last", "findings": []}


@pytest.mark.parametrize("strategy", ["gossip", "relay"])
def test_a_signal_to_every_task_saves_all_that_was_counted(
    estafette: Estafette, strategy: str
) -> None:
    train, run = start(estafette, strategy, "--nodes-only", "--workers", 2)
    nodes = [join(estafette, train), join(estafette, train, "tls")]
    until_pushed(nodes[0], run, 20)
    for task in [*nodes, train]:
        task.signal(signal.SIGTERM)
    train.wait(130)

    state = json.loads((run.model() / "server.json").read_text())
    assert state["tokens"] == run.summary()["tokens"] == sum(p["tokens"] for p in run.pushes())
    train = estafette.start("train", "--plain", "--resume", "--out", run.path, "--workers", 3)
    estafette.start(*join_line(train), "--workers", 3)
    train.wait()
    assert_whole_epoch(run)


@pytest.mark.parametrize("how", [signal.SIGTERM, signal.SIGKILL])
def test_a_new_node_goes_on_from_what_the_old_ones_left(estafette: Estafette, how: int) -> None:
    train, run = start(estafette, "relay", "--nodes-only", "--workers", 2)
    nodes = [join(estafette, train, "tls") for _ in range(2)]
    train.until(lambda: sum(p["steps"] for p in run.pushes()) >= 120, "120 steps")
    for node in nodes:
        node.signal(how)
    for node in nodes:
        node.wait(None)
    since = len(run.metrics())
    later = until_pushed(join(estafette, train), run, 4, since)[:4]
    train.wait()

    assert_whole_epoch(run)
    assert ("so the run goes back from step" in train.screen) == (how == signal.SIGKILL)
    if how == signal.SIGTERM:
        assert sum(p["loss"] for p in later) < 0.7 * sum(p["loss"] for p in run.pushes()[:4])
        assert train.screen.count("local steps lost: 0") == 2


def test_a_node_that_joins_and_leaves_changes_nothing_about_the_epoch(estafette: Estafette) -> None:
    train, run = start(estafette, "gossip", "--workers", 1, "--set", "workers.await-nodes=2")
    node = join(estafette, train)
    until_pushed(node, run, 20)
    node.signal(signal.SIGTERM)
    train.wait()

    assert_whole_epoch(run)
    assert sum(push["tokens"] for push in run.pushes()) == run.summary()["tokens"]

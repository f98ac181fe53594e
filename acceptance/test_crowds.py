"""Slow and bad machines in other processes, and many workers in one."""

from __future__ import annotations

import signal

import pytest

import samples
from joining import join_line
from launcher import Command, Estafette, settings
from runs import RunFolder

pytestmark = pytest.mark.nightly

TINY = settings({"model.gpt.layers": 1, "model.gpt.width": 32})


def start(estafette: Estafette, strategy: str, *options: object) -> tuple[Command, RunFolder]:
    run = RunFolder(estafette.folder / "run")
    train = estafette.start(
        "train", "--plain", "--out", run.path, "--context", 32, "--threads", 1, "--port", 0,
        "--data", samples.write_text(estafette.folder / "text.txt"),
        "--set", f"strategy={strategy}", *options,
    )
    return train, run


def with_slow_node(
    estafette: Estafette, strategy: str, *options: object, batch: int, factor: int
) -> tuple[Command, list[Command], RunFolder]:
    """An endless run, one of whose two nodes is slow for a while once both are warm."""
    plan = estafette.folder / "faults.conf"
    plan.write_text(
        f"faults.list = [{{kind = slow, who = worker-1, factor = {factor}, at = 25, seconds = 30}}]"
    )
    train, run = start(
        estafette, strategy, "--workers", 2, "--batch", batch, "--tokens", 10**10,
        *settings({"faults.enabled": "true", "faults.plan": plan, "workers.await-nodes": 2}),
        *TINY, "--invite", "--nodes-only", *options,
    )
    line = [*join_line(train), "--plain", "--workers", 1, "--threads", 1]
    return train, [estafette.start(*line) for _ in range(2)], run


def stop(train: Command, run: RunFolder) -> None:
    train.signal(signal.SIGINT)
    train.wait(130)
    assert "lacks" not in str(run.summary()["verdict"])
    assert "missing" not in str(run.summary()["verdict"])


@pytest.mark.parametrize("strategy", ["sync", "gossip"])
def test_a_slow_node_waits_is_told_why_and_returns(estafette: Estafette, strategy: str) -> None:
    # A peer counts as slow after several rounds. On a busy machine the default makes them so long
    # that the fault ends first.
    short_rounds = settings({"local-steps.share": 1})
    train, nodes, run = with_slow_node(estafette, strategy, *short_rounds, batch=1, factor=500)

    train.until(lambda: any("times as long as the fastest" in n.screen for n in nodes), "a reason")
    since = len(run.metrics())
    train.until(lambda: sum(p["worker"] == "worker-1" for p in run.pushes(since)) > 20, "a return")
    stop(train, run)


@pytest.mark.parametrize("strategy", ["async", "relay"])
def test_a_slow_node_takes_a_part_of_a_batch(estafette: Estafette, strategy: str) -> None:
    train, _, run = with_slow_node(estafette, strategy, batch=256, factor=30)

    def tokens() -> int:
        return next((p["tokens"] for p in reversed(run.pushes()) if p["worker"] == "worker-1"), 0)

    train.until(lambda: 0 < tokens() < 128 * 32, "a small batch")
    train.until(lambda: tokens() >= 256 * 32, "a whole batch again")
    stop(train, run)


def test_a_peer_with_a_wrong_rate_is_named_and_left_out(estafette: Estafette) -> None:
    train, run = start(
        estafette, "gossip", "--model", samples.STORIES, "--lora", "--invite", "--workers", 1,
        "--batch", 1, "--epochs", 1, "--set", "workers.await-nodes=2",
    )
    estafette.start(*join_line(train), "--workers", 1, "--route", "tls", "--set", "inner.rate=3")
    train.wait()

    assert "its steps are far longer than the run's learning rate allows" in train.screen
    summary = run.summary()
    assert summary["tokens"] == summary["planned_tokens"]
    assert summary["validation_loss"] < 0.5 * run.pushes()[0]["loss"]


@pytest.mark.parametrize("strategy", ["async", "sync", "gossip", "relay"])
def test_sixty_four_workers_share_one_process(estafette: Estafette, strategy: str) -> None:
    train, run = start(
        estafette, strategy, *TINY, "--workers", 64, "--batch", 1, "--tokens", 200_000
    )
    train.wait()

    assert "not sent" not in "".join(log.read_text() for log in (run.path / "logs").iterdir())
    assert run.summary()["verdict"] == {"recommended": "last", "findings": []}
    assert run.summary()["validation_loss"] < 1

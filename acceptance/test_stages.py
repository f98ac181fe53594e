"""Machines that cannot hold a model alone train it together."""

from __future__ import annotations

import re
import signal

import pytest

import memory_limit
import oracle
import samples
from joining import join_line
from launcher import TIMEOUT, settings
from machines import Link, Machine, Network
from pretrained import Pretrained
from runs import RunFolder

USAGE = 2
#: Training all weights of the real model takes more than 3 GB.
LIMIT = 2_400_000_000


def fetched(machine: Machine) -> int:
    """The bytes of the run's files that a machine keeps."""
    files = (machine.home / ".cache/estafette/files").rglob("*")
    return sum(file.stat().st_size for file in files if file.is_file())


@pytest.mark.nightly
def test_two_nodes_that_are_too_small_train_a_real_model_and_one_is_replaced(
    network: Network, real_model: Pretrained
) -> None:
    if not memory_limit.available():
        pytest.skip("no control group for memory can be made here")
    a = network.add("a", models=True)
    b, c, d = (network.add(name, memory=LIMIT) for name in "bcd")
    text = samples.write_text(a.folder / "text.txt")
    keys: dict[str, object] = {
        "model.batch": 2, "model.context": 32, "inner.rate": 1e-4, "schedule.warmup": 0,
        "local-steps.count": 1, "local-steps.schedule": "fixed", "management.port": 0,
        "evaluation.every": 1, "evaluation.batches": 1, "evaluation.sample": 0,
    }
    run = RunFolder(a.folder / "run")
    train = a.start(
        "train", "--model", real_model.on(a), "--data", text, "--invite", "--nodes-only",
        "--workers", 1, "--tokens", 3 * 64, "--out", run.path, *settings(keys),
    )
    join = join_line(train)
    assert "memory" in b.run(*join, "--stages", 1, status=USAGE).screen

    survivor, victim = b.start(*join), c.start(*join)
    train.until(run.pushes, "the first round", 2 * TIMEOUT)
    victim.signal(signal.SIGKILL)
    train.until(lambda: "waiting" in a.run("status", "--run", run.path).screen, "the run waits")
    replacement = d.start(*join)
    for command in train, survivor, replacement:
        command.wait(timeout=2 * TIMEOUT)

    assert re.findall(r"layers \d+-\d+.* on (\w)\b", train.screen)[-2:] in (["b", "d"], ["d", "b"])
    assert run.summary()["worker_restarts"] == 1
    assert fetched(d) < 10**6
    held_out = samples.write_text(a.folder / "held-out.txt", 4, seed=1)
    before = oracle.expected_loss(oracle.load(real_model.path), run.model(), held_out)
    assert oracle.expected_loss(oracle.load(run.model()), run.model(), held_out) < before - 0.2


@pytest.mark.nightly
def test_a_guest_on_a_slow_link_fetches_only_its_own_layers(
    network: Network, pretrained: Pretrained
) -> None:
    a = network.add("a", models=True)
    b = network.add("b", behind_router=True, link=Link(megabits=100, round_trip_ms=20))
    chats = samples.write_chats(a.folder / "chats.jsonl")
    # The real model has bfloat16, and the small one float32.
    layers, table, block = ([4, 26], 56.6e6, 7.1e6) if pretrained.real else ([2, 3], 131e3, 182e3)
    keys: dict[str, object] = {
        "stages.layers": layers, "stages.activations": "8bit", "model.context": 256,
        "model.lora.rank": 4, "inner.rate": 0.002, "management.port": 0,
        "evaluation.every": 1, "evaluation.batches": 1, "evaluation.sample": 0,
    }
    run = RunFolder(a.folder / "run")
    train = a.start(
        "train", "--model", pretrained.on(a), "--data", chats, "--lora", "--stages", 2, "--invite",
        "--tokens", 2048, "--out", run.path, *settings(keys),
    )
    node = b.start(*join_line(train))
    train.wait()
    assert "TLS" in node.wait().screen

    held = layers[0] if "layers 0-" in node.screen else layers[1]
    assert fetched(b) == pytest.approx(table + held * block, rel=0.03)
    before, after = re.findall(r"validation loss ([\d.]+) before, ([\d.]+) after", train.screen)[0]
    assert float(after) < float(before) - 0.2

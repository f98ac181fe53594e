"""A core inside a model: weak workers on other machines, and its export to transformers."""

from __future__ import annotations

from pathlib import Path

import pytest

import oracle
import samples
from joining import join_line, until_pushed
from launcher import Estafette, settings
from machines import Network
from pretrained import Pretrained
from runs import RunFolder

QUICK: dict[str, object] = {
    "model.batch": 1, "model.context": 32, "management.port": 0,
    "evaluation.every": 1, "evaluation.batches": 1, "evaluation.sample": 0,
}


@pytest.mark.nightly
def test_transformers_gives_the_exported_core_of_a_pretrained_model_our_loss(
    estafette: Estafette, tmp_path: Path, pretrained: Pretrained
) -> None:
    layers, width, steps = (10, 384, 12) if pretrained.real else (2, 43, 100)
    text = samples.write_text(tmp_path / "text.txt")
    keys = QUICK | {
        "core.width": 0.25, "core.layers": layers, "core.training": "core",
        "inner.optimizer": "adamw", "inner.rate": 0.001, "local-steps.count": 4,
        "local-steps.schedule": "auto",
    }
    run, core = tmp_path / "run", tmp_path / "core"
    estafette.run(
        "train", "--model", pretrained.on(estafette), "--data", text, "--workers", 1,
        "--tokens", steps * 32, "--out", run, *settings(keys),
    )

    estafette.run("checkpoint", "export", run, core, "--core", "--dtype", "float32")

    model = oracle.load(core)
    assert (model.config.num_hidden_layers, model.config.intermediate_size) == (layers, width)
    held_out = samples.write_text(tmp_path / "held-out.txt", 4, seed=1)
    loss = oracle.expected_loss(model, core, held_out, bos=not pretrained.real)
    assert oracle.our_loss(estafette, run, held_out, "--core") == pytest.approx(loss, abs=1e-3)
    # The same slices of the original model are the core before its training.
    model = oracle.sliced(oracle.load(pretrained.path), model)
    assert loss < oracle.expected_loss(model, core, held_out, bos=not pretrained.real) - 1


@pytest.mark.nightly
@pytest.mark.scalar_kernels
def test_a_member_and_a_guest_train_only_the_core(network: Network) -> None:
    a = network.add("a")
    weak = [network.add("member"), network.add("guest", behind_router=True)]
    keys = QUICK | {
        "model.gpt.layers": 2, "model.gpt.heads": 2, "model.gpt.width": 16,
        "core.width": 0.25, "core.layers": 1, "workers.speeds": "[0.1]",
    }
    run = RunFolder(a.folder / "run")
    train = a.start(
        "train", "--data", samples.write_text(a.folder / "text.txt"), "--invite", "--members",
        "--workers", 1, "--tokens", 10**9, "--out", run.path, *settings(keys),
    )

    for node in [machine.start(*join_line(train), "--core", "--workers", 1) for machine in weak]:
        until_pushed(node, run, 3)
        assert "workers train only the core" in node.screen

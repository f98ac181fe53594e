"""Runs from random weights through the launcher, against transformers and lm-eval."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import torch

import oracle
import samples
import tiny_models
from guides import Reader
from joining import join_line
from launcher import ROOT, Estafette, settings
from machines import Network
from runs import RunFolder
from test_engine import invitation

pytestmark = pytest.mark.nightly


def test_the_guide(
    network: Network, reader: Reader, estafette: Estafette, monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
) -> None:
    monkeypatch.delenv("ESTAFETTE_OPTS")  # The optimising compiler pays here.
    desktop = network.add("desktop")
    reader.sit_at(desktop, network.add("laptop"))
    reader.follow((ROOT / "docs/guides/pre-train-a-model.md").read_text())

    run = RunFolder(desktop.folder / "runs/tiny")
    assert len({push["worker"] for push in run.pushes()}) == 2
    text = tmp_path / "text.txt"
    text.write_text((ROOT / "docs/data/alice.txt").read_text()[-5000:])
    theirs = oracle.expected_loss(oracle.load(run.model()), run.model(), text)
    ours = oracle.our_loss(estafette, run.model(), text)
    curve = [(m["tokens"], m["validation_loss"]) for m in run.metrics() if m.get("validation_loss")]
    print(*reader.commands, f"curve {curve}", f"loss {ours}, in transformers {theirs}", sep="\n")
    assert ours == pytest.approx(theirs, abs=1e-4)


@pytest.mark.parametrize("family, strategy", [("qwen3_moe", "async"), ("qwen3_5", "relay")])
def test_a_family_that_only_pytorch_knows_learns_on_two_nodes(
    estafette: Estafette, tmp_path: Path, family: str, strategy: str
) -> None:
    folder = tiny_models.save(tmp_path / family, family)
    (folder / "model.safetensors").unlink()
    text, run = samples.write_text(tmp_path / "text.txt"), RunFolder(tmp_path / "run")
    train = estafette.start(
        "train", "--model", folder, "--from-scratch", "--data", text, "--out", run.path,
        "--tokens", 20_000, "--context", 32, "--workers", 1, *invitation(), *settings({
            "strategy": strategy, "data.stream": "on", "workers.await-nodes": 2,
            "evaluation.every": 1, "evaluation.sample": 0, "management.port": 0}))
    node = estafette.start(*join_line(train), "--workers", 1)
    train.wait(timeout=600)
    node.wait()

    held_out = samples.write_text(tmp_path / "held-out.txt", 20, seed=1)
    loss = oracle.expected_loss(tiny_models.load(run.model()), run.model(), held_out, bos=False)
    assert loss < 3 and loss == pytest.approx(run.summary()["validation_loss"], abs=0.5)


def test_a_node_balances_the_experts_of_a_published_configuration(
    estafette: Estafette, tmp_path: Path
) -> None:
    folder = tiny_models.save(tmp_path / "model", "qwen3_moe")
    (folder / "model.safetensors").unlink()
    config = json.loads((folder / "config.json").read_text())
    assert not config["output_router_logits"]
    config |= dict(router_aux_loss_coef=0.02, initializer_range=0.02)
    (folder / "config.json").write_text(json.dumps(config))
    text, run = samples.write_text(tmp_path / "text.txt"), RunFolder(tmp_path / "run")
    train = estafette.start(
        "train", "--model", folder, "--from-scratch", "--data", text, "--out", run.path,
        "--tokens", 40_000, "--context", 64, "--batch", 8, "--nodes-only", *invitation(),
        *settings({"evaluation.sample": 0, "management.port": 0}))
    node = estafette.start(*join_line(train), "--workers", 1)
    train.wait(timeout=600)
    node.wait()

    for each in train, node:
        assert each.screen.count("load-balancing loss is trained with the coefficient 0.02") == 1
    tokens = torch.tensor(tiny_models.tokenizer()(text.read_text()[:5000]).input_ids[:512])
    outputs = tiny_models.load(run.model())(tokens.view(8, -1), output_router_logits=True)
    assert outputs.aux_loss < 2.02  # Even loads give 2, and a run without the loss 2.06.

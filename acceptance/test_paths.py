"""A mixture of paths, whose modules and worker are on other machines."""

from __future__ import annotations

import pytest

import oracle
import samples
from joining import join_line
from launcher import settings
from machines import Network
from pretrained import Pretrained
from runs import RunFolder


@pytest.mark.nightly
def test_a_path_of_a_pretrained_model_from_module_servers_has_learned_in_transformers(
    network: Network, pretrained: Pretrained
) -> None:
    a = network.add("a", models=True)
    member, guest = network.add("member"), network.add("guest", behind_router=True)
    text = samples.write_text(a.folder / "text.txt")
    keys: dict[str, object] = {
        "paths.servers": 2, "paths.turn": 4, "model.lora.rank": 4, "inner.rate": 0.002,
        "model.batch": 1, "model.context": 64, "management.port": 0,
        "evaluation.every": 1, "evaluation.batches": 1, "evaluation.sample": 0,
    }
    run = RunFolder(a.folder / "run")
    train = a.start(
        "train", "--model", pretrained.on(a), "--data", text, "--lora", "--paths", "1x2",
        "--invite", "--members", "--tokens", 24 * 64, "--out", run.path, *settings(keys),
    )
    servers = [machine.start(*join_line(train), "--modules") for machine in (member, guest)]
    for command in train, *servers:
        command.wait()

    held_out = samples.write_text(a.folder / "held-out.txt", 4, seed=1)
    a.run("checkpoint", "export", run.path, "path", "--path", 1)
    path = a.folder / "path"
    before = oracle.expected_loss(oracle.load(pretrained.path), path, held_out)
    assert oracle.expected_loss(oracle.load(path), path, held_out) < before - 0.2

"""A flow that PyTorch has trained perturbs the rows of nodes that lack its file."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest

from joining import join_line, worker_of
from launcher import settings
from machines import Network
from runs import RunFolder

pytestmark = [pytest.mark.nightly, pytest.mark.scalar_kernels]

SCRIPT = Path(__file__).parent.parent / "python/examples/train_flow.py"


def test_a_member_and_a_guest_fetch_the_flow_and_learn(network: Network) -> None:
    coordinator = network.add("a")
    others = network.add("b"), network.add("c", behind_router=True)
    # The features of the logistic task are close to standard normal.
    np.save(coordinator.folder / "rows.npy", np.random.default_rng(0).normal(size=(2000, 32)))
    subprocess.run(
        [sys.executable, SCRIPT, "rows.npy", "flow.safetensors", "--steps", "50"],
        cwd=coordinator.folder, check=True,
    )
    keys: dict[str, object] = {
        "strategy": "sync", "data.kind": "logistic", "model.kind": "logistic", "model.batch": 32,
        "data.transform": "latent-adversarial", "data.latent.flow": "flow.safetensors",
        "data.latent-adversarial.epsilon": 0.3, "inner.optimizer": "sgd", "inner.rate": 0.1,
        "local-steps.count": 10, "workers.await-nodes": 2, "management.port": 0,
        "local-steps.schedule": "auto",
    }
    folder = RunFolder(coordinator.folder / "run")
    run = coordinator.start(
        "train", "--plain", "--nodes-only", "--workers", 2, "--invite", "--tokens", 12_800,
        "--out", folder.path, *settings(keys),
    )
    nodes = [machine.start(*join_line(run), "--workers", 1) for machine in others]
    for node in nodes:
        worker_of(node)
    run.wait()
    for node in nodes:
        assert "fetched   the flow" in node.wait().screen
    assert folder.summary()["validation_loss"] < 0.55, run

    (coordinator.folder / "flow.safetensors").unlink()
    assert coordinator.run("evaluate", folder.path, "--json").json()["validation_accuracy"] > 0.75

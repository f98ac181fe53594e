"""A script's checkpoint is the model that was validated, and every worker ends with it."""

from __future__ import annotations

import sys

import pytest
import torch
from safetensors.torch import load_file, save_file

import one_model
from launcher import Estafette, settings
from runs import RunFolder

pytestmark = pytest.mark.scalar_kernels

SCRIPT = ["--", sys.executable, one_model.__file__]


def train(estafette: Estafette, *arguments: object, status: int = 0) -> str:
    for file in estafette.folder.glob("ready-*"):
        file.unlink()
    words = ["train", "--plain", "--out", "run", "--workers", 2, *arguments]
    return estafette.run(*words, status=status).screen


def assert_one_model(estafette: Estafette) -> None:
    run = RunFolder(estafette.folder / "run")
    saved = load_file(run.model() / "model.safetensors")
    model = one_model.network().eval()
    model.load_state_dict(saved)
    assert one_model.loss_of(model).item() == pytest.approx(run.summary()["validation_loss"], 1e-4)
    for index in range(2):
        final = torch.load(estafette.folder / f"final-{index}.pt")
        torch.testing.assert_close(final, saved, rtol=0, atol=0)
    first = load_file(run.path / "init/model.safetensors")
    assert saved["0.weight"].equal(first["0.weight"]) and saved["0.bias"].equal(first["0.bias"])
    assert not saved["1.running_mean"].equal(first["1.running_mean"])


@pytest.mark.parametrize("codec", [
    "4-bit",
    *(
        pytest.param(codec, marks=pytest.mark.nightly)
        for codec in ("8-bit", "2-bit", "1-bit", "fragments", "top-k", "orq", "power")
    ),
])
def test_statistics_are_saved_and_frozen_weights_do_not_drift(
    estafette: Estafette, codec: str
) -> None:
    lossy = settings({"exchange.codec": codec, "outer.rule": "nesterov"})
    train(estafette, "--tokens", 4000, *lossy, *SCRIPT)
    assert_one_model(estafette)


@pytest.mark.nightly
def test_a_resumed_run_keeps_its_random_weights(estafette: Estafette) -> None:
    train(estafette, "--tokens", 4000, *SCRIPT)
    train(estafette, "--resume", "--tokens", 8000, *SCRIPT)
    assert_one_model(estafette)


@pytest.mark.nightly
def test_a_run_without_statistics_resumes_only_if_the_script_leaves_them_out(
    estafette: Estafette,
) -> None:
    train(estafette, "--tokens", 4000, *SCRIPT, False)
    resume = ["--resume", "--tokens", 8000, *SCRIPT]
    assert "1.running_mean" in train(estafette, *resume, status=7)
    train(estafette, *resume, False)


@pytest.mark.nightly
def test_a_file_without_statistics_is_refused(estafette: Estafette) -> None:
    save_file(dict(one_model.network().named_parameters()), estafette.folder / "init.safetensors")
    screen = train(estafette, "--init", "init.safetensors", "--tokens", 4000, *SCRIPT, status=7)
    assert "1.running_mean" in screen

"""Users' PyTorch scripts as workers, with the real training libraries."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import Any

import peft
import pytest
import torch
import transformers
from safetensors.torch import load_file

import samples
from launcher import ROOT, Estafette, settings
from resident import Resident

pytestmark = pytest.mark.scalar_kernels

EXAMPLES = ROOT / "python/examples"
SAMPLES = range(10, 250)  # Those of fine_tune.py.
ROUNDS = settings({"local-steps.count": 5, "local-steps.schedule": "auto"})
SMALL_GPT = ["--layers", "2", "--heads", "2", "--width", "32", "--context", "32"]


@pytest.fixture
def base(tmp_path: Path) -> Path:
    return samples.save_model(tmp_path / "base")


def train(estafette: Estafette, *arguments: object) -> str:
    return estafette.run("train", "--plain", "--out", "run", "--workers", 2, *arguments).screen


def fine_tune(library: str, epochs: int, pause: float = 0) -> list[object]:
    script = Path(__file__).with_name("fine_tune.py")
    return ["--", sys.executable, script, library, "base", epochs, pause]


def summary(folder: Path) -> Any:
    return json.loads((folder / "run/summary.json").read_text())


def checkpoint(folder: Path) -> Path:
    return folder / "run" / str(summary(folder)["checkpoint"])


def take_seen(folder: Path) -> list[list[int]]:
    """The samples that each worker has trained on since the last call."""
    files = [folder / f"seen-{index}.txt" for index in range(2)]
    seen = [[int(word) for word in file.read_text().split()] for file in files]
    for file in [*files, *folder.glob("ready-*")]:
        file.unlink()
    return seen


def assert_saved_the_final_model(
    folder: Path, file: str = "model.safetensors", prefix: str = ""
) -> None:
    final = load_file(checkpoint(folder) / file)
    for index in range(2):
        saved = {prefix + n: t for n, t in load_file(folder / f"saved-{index}" / file).items()}
        torch.testing.assert_close(saved, final, rtol=0, atol=0)


def loss_of(model: Any) -> float:
    tokens = torch.tensor([[i, *range(300, 307)] for i in SAMPLES[:4]])
    with torch.no_grad():
        return float(model(input_ids=tokens, labels=tokens).loss)


@pytest.mark.nightly
def test_a_trainer_with_frozen_layers_trains_each_sample_once_across_a_resume(
    estafette: Estafette, resident: Resident, tmp_path: Path, base: Path
) -> None:
    sync = [*ROUNDS, "--set", "strategy=sync"]
    # The run ends first: after 40 of the 120 batches.
    screen = train(estafette, *sync, "--tokens", 640, *fine_tune("transformers", 1, 0.05))
    assert screen.count("warning") == 1 and "80 steps before its end" in screen
    assert summary(tmp_path)["tokens"] == 640
    assert_saved_the_final_model(tmp_path)
    before = take_seen(tmp_path)
    # Then the data does.
    train(estafette, "--resume", "--tokens", 10**6, *fine_tune("transformers", 1))
    after = take_seen(tmp_path)
    assert sorted(sum(before + after, [])) == list(SAMPLES)
    assert_saved_the_final_model(tmp_path)

    model, report = transformers.AutoModelForCausalLM.from_pretrained(
        checkpoint(tmp_path), output_loading_info=True
    )
    assert not any(report.values())
    assert loss_of(model) == pytest.approx(summary(tmp_path)["validation_loss"], abs=1e-4)
    assert loss_of(model) < loss_of(transformers.AutoModelForCausalLM.from_pretrained(base)) - 1
    tokenizers = map(transformers.AutoTokenizer.from_pretrained, (base, checkpoint(tmp_path)))
    assert len({tuple(t("Lily found a ball.").input_ids) for t in tokenizers}) == 1

    refused = estafette.run("evaluate", "run", status=2).screen
    assert "expected --data" in refused and "unexpected" not in refused
    text = samples.write_text(tmp_path / "text.txt", 100)
    ours, saved = (
        resident.run("evaluate", path, "--data", text, "--json").json()["validation_loss"]
        for path in (tmp_path / "run", tmp_path / "saved-0")
    )
    assert ours == pytest.approx(saved)


@pytest.mark.nightly
def test_trl_trains_an_adapter_in_two_jvms_that_peft_opens(
    estafette: Estafette, tmp_path: Path, base: Path
) -> None:
    train(estafette, *ROUNDS, "--processes", *fine_tune("trl", 1))
    assert sorted(sum(take_seen(tmp_path), [])) == list(SAMPLES)
    assert_saved_the_final_model(tmp_path, "adapter_model.safetensors")
    original = transformers.AutoModelForCausalLM.from_pretrained(base)
    before = loss_of(original)
    saved = loss_of(peft.PeftModel.from_pretrained(original, tmp_path / "saved-0"))
    ours = loss_of(peft.AutoPeftModelForCausalLM.from_pretrained(checkpoint(tmp_path)))
    assert ours == saved < before - 1
    assert "Lily" in estafette.run("generate", "run", "--prompt", "Lily", "--tokens", 4).screen


@pytest.mark.nightly
def test_accelerate_trains_two_epochs_without_a_server(
    estafette: Estafette, tmp_path: Path, base: Path
) -> None:
    train(estafette, *ROUNDS, "--set", "strategy=gossip", *fine_tune("accelerate", 2))
    one, other = take_seen(tmp_path)
    assert Counter(one + other) == dict.fromkeys(SAMPLES, 2)
    # The workers share an epoch by their speed, so the first may end anywhere in their lists.
    (cut, *_) = [n for n in range(241) if sorted(one[:n] + other[: 240 - n]) == list(SAMPLES)]
    assert one[:cut] + other[: 240 - cut] != one[cut:] + other[240 - cut :]
    assert_saved_the_final_model(tmp_path)
    assert summary(tmp_path)["worker_restarts"] == 0
    trained = transformers.AutoModelForCausalLM.from_pretrained(checkpoint(tmp_path))
    assert loss_of(trained) < 1


@pytest.mark.nightly
def test_lightning_trains_two_epochs_with_overlapping_rounds(
    estafette: Estafette, tmp_path: Path, base: Path
) -> None:
    train(estafette, *ROUNDS, "--set", "exchange.overlap=true", *fine_tune("lightning", 2))
    assert Counter(sum(take_seen(tmp_path), [])) == dict.fromkeys(SAMPLES, 2)
    assert_saved_the_final_model(tmp_path, prefix="inner.")
    refused = estafette.run("evaluate", "run", status=2).screen
    assert "estafette.load_into" in refused and "unexpected" not in refused


@pytest.mark.nightly
def test_a_seeded_script_without_share_draws_its_own_batches_and_ends_with_the_run(
    estafette: Estafette, tmp_path: Path
) -> None:
    (tmp_path / "same.py").write_text(
        """
import estafette, torch
torch.manual_seed(0)
model = torch.nn.Linear(1, 1)
optimizer = torch.optim.SGD(model.parameters(), lr=1e-3)
worker = estafette.join(model)
while True:
    batch = torch.rand(4, 1)
    loss = (model(batch) - batch).square().mean()
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    worker.step(loss, tokens=4)
"""
    )
    gossip = ["--set", "strategy=gossip"]  # Whose workers start together.
    screen = train(estafette, *ROUNDS, *gossip, "--tokens", 400, "--", sys.executable, "same.py")
    assert "identical losses" not in screen and "ERROR" not in screen
    assert summary(tmp_path)["tokens"] >= 400


@pytest.mark.nightly
def test_the_gpt_example_trains_beside_a_java_worker_and_ends_with_the_final_model(
    estafette: Estafette, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    text = samples.write_text(tmp_path / "text.txt")
    gpt = [sys.executable, str(EXAMPLES / "gpt.py"), *SMALL_GPT, "--data", str(text)]
    shape = {"gpt.layers": 2, "gpt.heads": 2, "gpt.width": 32, "context": 32}
    run = estafette.start(
        "train", "--plain", "--nodes-only", "--out", "run", "--workers", 2, "--tokens", 150_000,
        "--data", text, *ROUNDS,
        *settings({"tuning": "off", **{f"model.{key}": n for key, n in shape.items()}}),
        *settings({"workers.speeds": "[0.2,1]", "evaluation.every": 1, "evaluation.batches": 4}),
    )
    address = run.until(lambda: re.search(r"node --join (\S+)", run.screen), "its address")[1]
    python = estafette.start("node", "--join", address, "--", *gpt)
    metrics = tmp_path / "run/metrics.jsonl"
    run.until(lambda: '"push"' in metrics.read_text(), "the script's first push")
    java = estafette.start("node", "--join", address)
    for command in (run, python, java):
        command.wait()
    pushes = [json.loads(line) for line in metrics.read_text().splitlines() if '"push"' in line]
    assert {push["worker"] for push in pushes} == {"worker-0", "worker-1"}
    assert summary(tmp_path)["validation_loss"] < 3

    monkeypatch.setenv("PYTHONPATH", str(ROOT / "python"))
    again = subprocess.check_output([*gpt, "--checkpoint", checkpoint(tmp_path)], text=True)
    (output,) = tmp_path.glob("**/*trainer-0.out")
    assert again.startswith("validation") and output.read_text().endswith(again)


@pytest.mark.nightly
def test_the_lora_example_exchanges_only_its_adapter(estafette: Estafette, tmp_path: Path) -> None:
    screen = train(estafette, "--tokens", 150_000, "--", sys.executable, EXAMPLES / "lora.py")
    assert "process, 3,112 parameters" in screen
    assert summary(tmp_path)["validation_loss"] < 1.5


@pytest.mark.nightly
def test_the_manuals_first_script_is_right_as_it_stands(
    estafette: Estafette, tmp_path: Path
) -> None:
    script = (ROOT / "docs/pytorch.md").read_text().split("```python\n")[1].split("```")[0]
    rates = 'print("last rate", optimizer.param_groups[0]["lr"])\n'
    (tmp_path / "train.py").write_text(script + rates)

    screen = train(estafette, "--", sys.executable, "train.py")

    assert "caution" not in screen and not summary(tmp_path)["verdict"]["findings"]
    assert summary(tmp_path)["tokens"] == 5 * 4000 and summary(tmp_path)["validation_loss"] < 0.2
    saved = dict(torch.load(tmp_path / "final.pt"))
    torch.testing.assert_close(saved, load_file(checkpoint(tmp_path) / "model.safetensors"))
    for worker in range(2):
        output = (tmp_path / f"run/logs/trainer-{worker}.out").read_text()
        assert float(output.partition("last rate")[2]) < 0.001

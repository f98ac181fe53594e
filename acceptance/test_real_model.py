"""A real model, downloaded by name, fine-tuned with adapters in a second JVM."""

from __future__ import annotations

from pathlib import Path

import peft
import pytest
import torch
import transformers

import samples
from launcher import Estafette, settings
from runs import RunFolder

NAME = "HuggingFaceTB/SmolLM2-135M-Instruct"


def test_adapters_trained_in_processes_improve_the_model_in_peft(
    estafette: Estafette, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("ESTAFETTE_OPTS")  # This run has exactly the flags that users get.
    run = RunFolder(tmp_path / "run")
    keys: dict[str, object] = {
        "model.lora.rank": 8, "inner.rate": 0.002, "model.batch": 1, "model.context": 64,
        "evaluation.every": 1, "evaluation.batches": 1, "evaluation.sample": 0,
    }
    estafette.run(
        "train", "--model", NAME, "--data", samples.write_text(tmp_path / "text.txt"),
        "--processes", "--tokens", 1280, "--out", run.path, *settings(keys),
    )
    assert run.summary()["worker_restarts"] == 0

    held_out = tmp_path / "held-out.txt"
    held_out.write_text(" ".join(samples.stories(2, seed=1)))
    ours = estafette.run("evaluate", run.path, "--data", held_out, "--json").json()

    tokenizer = transformers.AutoTokenizer.from_pretrained(run.model())
    ids = torch.tensor([[*tokenizer(held_out.read_text()).input_ids, tokenizer.eos_token_id]])
    model = transformers.AutoModelForCausalLM.from_pretrained(NAME, dtype=torch.float32)
    with torch.no_grad():
        before = model(ids, labels=ids).loss.item()
        after = peft.PeftModel.from_pretrained(model, run.model())(ids, labels=ids).loss.item()
    assert ours["validation_loss"] == pytest.approx(after, abs=1e-3)
    assert after < before - 0.2

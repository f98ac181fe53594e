"""A real model, fine-tuned once as its guide says, and held against llama.cpp and PEFT."""

from __future__ import annotations

from pathlib import Path

import pytest

import oracle
import samples
from guides import CHAT_GUIDE, Reader
from launcher import Estafette, settings
from pretrained import NAME, Pretrained
from runs import RunFolder

#: Of somebody who is not in the guide's data.
ORDER = [
    {"role": "user", "content": "Four coffees for Maria, please."},
    {"role": "assistant", "content": '{"name": "Maria", "drink": "coffee", "count": 4}'},
]


def test_the_chat_guide_gives_adapters_that_improve_the_model_in_peft(
    reader: Reader, estafette: Estafette, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("ESTAFETTE_OPTS")  # This run has exactly the flags that users get.
    reader.follow(CHAT_GUIDE.read_text())  # It ends with the answer of llama.cpp.
    run = RunFolder(reader.folder / "runs/orders")

    tuned = oracle.load(Path(NAME), run.model())
    with tuned.disable_adapter():
        before = oracle.answer_loss(tuned, run.model(), [ORDER])
    assert oracle.answer_loss(tuned, run.model(), [ORDER]) < min(before - 0.2, 0.1)
    held_out = samples.write_text(tmp_path / "held-out.txt", 2, seed=1)
    expected = oracle.expected_loss(tuned, run.model(), held_out, bos=False)
    assert oracle.our_loss(estafette, run.path, held_out) == pytest.approx(expected, abs=1e-3)


@pytest.mark.nightly
def test_adapters_trained_in_processes_improve_the_model_in_peft(
    estafette: Estafette, tmp_path: Path, real_model: Pretrained
) -> None:
    run = RunFolder(tmp_path / "run")
    keys: dict[str, object] = {
        "model.lora.rank": 8, "inner.rate": 0.002, "model.batch": 1, "model.context": 64,
        "evaluation.every": 1, "evaluation.batches": 1, "evaluation.sample": 0,
    }
    text = samples.write_text(tmp_path / "text.txt")
    estafette.run(
        "train", "--model", real_model.on(estafette), "--data", text, "--processes",
        "--tokens", 1280, "--out", run.path, *settings(keys),
    )
    assert run.summary()["worker_restarts"] == 0

    held_out = samples.write_text(tmp_path / "held-out.txt", 2, seed=1)
    before, after = (
        oracle.expected_loss(oracle.load(real_model.path, adapter), run.model(), held_out, False)
        for adapter in (None, run.model())
    )
    assert after < before - 0.2

"""A real model, fine-tuned once as its guide says, and held against llama.cpp and PEFT."""

from __future__ import annotations

from pathlib import Path

import pytest

import oracle
import samples
from guides import CHAT_GUIDE, Reader
from launcher import Estafette
from pretrained import NAME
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
    run = RunFolder(reader.checkout / "runs/orders")
    assert run.summary()["worker_restarts"] == 0

    tuned = oracle.load(Path(NAME), run.model())
    with tuned.disable_adapter():
        before = oracle.answer_loss(tuned, run.model(), [ORDER])
    assert oracle.answer_loss(tuned, run.model(), [ORDER]) < min(before - 0.2, 0.1)
    held_out = samples.write_text(tmp_path / "held-out.txt", 2, seed=1)
    expected = oracle.expected_loss(tuned, run.model(), held_out, bos=False)
    assert oracle.our_loss(estafette, run.path, held_out) == pytest.approx(expected, abs=1e-3)

"""What keeps a fast device busy must not change what the PyTorch engine computes."""

from __future__ import annotations

from pathlib import Path

import numpy as np
import pytest
import torch

import tiny_models
from engine_node import ADAMW, EngineError, Node, batch
from estafette_engine.crossing import parts_of
from estafette_engine.model import LanguageModel

BATCHES = [batch([(list(range(first, first + 9)), 3)]) for first in (5, 50, 90)]


@pytest.fixture(scope="module")
def model(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tiny_models.save(tmp_path_factory.mktemp("models") / "qwen3", "qwen3")


@pytest.mark.parametrize("is_reported", [True, False])
def test_queued_steps_are_taken_once_and_in_order_even_if_one_fails(
    model: Path, monkeypatch: pytest.MonkeyPatch, is_reported: bool
) -> None:
    plain, queued = Node(model), Node(model)
    for node in plain, queued:
        node.ask("optimize", **ADAMW)
    losses = [plain.on("step", each, rate=0.01)["loss"] for each in BATCHES]

    def out_of_memory(*_: object) -> None:
        raise torch.OutOfMemoryError("CUDA out of memory")

    assert queued.on("step", BATCHES[0], rate=0.01, queue=True)["loss"] is None
    monkeypatch.setattr(LanguageModel, "log_probabilities", out_of_memory)
    assert queued.on("step", BATCHES[1], rate=0.01, queue=True)["loss"] == losses[0]
    monkeypatch.undo()
    if is_reported:  # Otherwise another replica has had the base replaced.
        with pytest.raises(EngineError, match="memory: OutOfMemoryError"):
            queued.on("step", BATCHES[2], rate=0.01, queue=True)
    queued.build("bfloat16")
    queued.on("step", BATCHES[2], rate=0.01, queue=True)
    queued.ask("flush")

    assert queued.ask("end")["losses"] == losses
    assert queued.ask("get")["vector"].equal(plain.ask("get")["vector"])


def test_vectors_pass_through_a_mapped_file(model: Path, tmp_path: Path) -> None:
    node, file = Node(model), tmp_path / "vector"
    assert not node.ask("map", file=str(file))["mapped"]
    shared = np.memmap(file, np.float32, "w+", shape=node.length + 1)[:-1]  # A state follows.
    assert node.ask("map", file=str(file))["mapped"]
    values = node.flat(node.values)

    assert node.ask("get", mapped=True)["bytes"] == 0
    assert (shared == values.numpy()).all()
    node.ask("add", mapped=True)
    assert node.ask("get")["vector"].equal(2 * values)
    node.ask("put", mapped=True)
    assert node.ask("get")["vector"].equal(values)


def test_the_fragments_of_a_vector_have_each_element_of_its_tensors_once() -> None:
    vector = torch.zeros(16)
    for turn in range(2):
        # The first tensor has three blocks and a short one, and padding follows it.
        tensors = [[0, 7, turn], [8, 6, turn]]
        for part in parts_of(vector, {"block": 2, "every": 2, "tensors": tensors}):
            part += turn + 1
    assert vector.tolist() == [1, 1, 2, 2, 1, 1, 2, 0, 1, 1, 2, 2, 1, 1, 0, 0]

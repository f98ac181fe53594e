"""What sampling asks of a GPU, and its recorded steps, as far as a CPU can tell."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import torch

import sampling_costs
import test_engine_steps
from engine_node import EngineError, Node
from estafette_engine import decoding, frozen, weights
from played_graphs import Tape, graphs
from test_engine_steps import PACKS, Models, cases

models = test_engine_steps.models


def drawn(node: Node) -> list[Any]:
    """The log-probabilities of answers that outgrow a window, and end at different times."""
    prompts, numbers, *rest = sampling_costs.request(3, 2, 12, prompt=4)
    answers = node.sample(prompts, [n[: 7 + i] for i, n in enumerate(numbers)], *rest)
    return [each for answer in answers["log_probabilities"] for each in answer]


def test_a_token_takes_few_operations(tmp_path: Path) -> None:
    recorded, outside = sampling_costs.operations(tmp_path)
    assert 1000 < recorded + outside <= 1600 and 0 < outside <= 30


@pytest.mark.nightly
def test_a_thousand_tokens_have_few_shapes(models: Models) -> None:
    assert 1 < sampling_costs.shapes(models("qwen3")) <= 16


@pytest.mark.parametrize("family", ["qwen3_5", "gemma4"])
def test_all_problems_share_their_passes(models: Models, family: str) -> None:
    assert 20 <= sampling_costs.passes(models(family)) <= 30


@pytest.mark.parametrize("family, kind", cases(
    ["q4_0", "all", "bfloat16"],
    {"qwen3 bfloat16", "qwen3_5 all", "gemma4 q4_0", "qwen3_moe q4_0"}))
def test_a_replay_follows_new_parameters_and_answers_that_end(
    models: Models, monkeypatch: pytest.MonkeyPatch, family: str, kind: str
) -> None:
    precision = "bfloat16" if kind == "bfloat16" else "float32"
    # With as many rows, an eager pass rounds alike.
    monkeypatch.setattr(weights.Device, "padded", staticmethod(lambda length: length))
    eager = Node(models(family), kind != "all", precision, kind)
    monkeypatch.setattr(
        weights.Weights, "_stays_in_main_memory", lambda own, k: own.skeleton.is_lookup_table(k))
    with graphs() as tapes:
        node = Node(models(family), kind != "all", precision, kind)
        node.ask("limit", cache=1 << 30, share=0, expanded=1 << 30)
        for factor in 1, 0.5:
            for each in eager, node:
                each.ask("put", (factor * each.flat(each.values)).numpy().tobytes())
            assert drawn(node) == pytest.approx(drawn(eager), abs=1e-5)
            assert node.on("gradient", PACKS)["vector"].equal(eager.on("gradient", PACKS)["vector"])
    # Experts whose own weights are trained get new memory at each step.
    assert len(tapes) == node.server.weights.stay_in_place and not node.server.sampler.slow_paths


@pytest.mark.parametrize("fault, said", [("replay", "other logits"), ("__enter__", "has failed")])
def test_a_bad_graph_gives_way_to_eager_steps(
    models: Models, monkeypatch: pytest.MonkeyPatch, fault: str, said: str
) -> None:
    expected = drawn(Node(models("qwen3_5")))
    monkeypatch.setattr(Tape, fault, lambda _: None if fault == "replay" else 1 / 0)
    with graphs():
        node = Node(models("qwen3_5"))
        assert drawn(node) == pytest.approx(expected, abs=1e-4)
    node.draw(*sampling_costs.request(2, 1, 1))
    [path] = node.ask("sample")["slow_paths"]
    assert "without CUDA graphs" in path and said in path


@pytest.mark.parametrize("family", ["qwen3_5", "olmo3"])
def test_slower_batches_give_the_same_answers_and_are_named(
    models: Models, monkeypatch: pytest.MonkeyPatch, family: str
) -> None:
    expected = drawn(Node(models(family)))
    for kind, said in (decoding.MaskedBatch, "own cache"), (decoding.PaddedBatch, "one prompt"):
        monkeypatch.setattr(kind, "add", None)
        node = Node(models(family))
        assert drawn(node) == pytest.approx(expected, abs=1e-4)
        [path] = node.server.sampler.slow_paths
        assert said in path


def test_a_base_stays_expanded_until_a_step_needs_the_memory(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    node, expand, expanded = Node(models("qwen3"), base="q4_0"), frozen.Stored.expand_into, []
    node.ask("limit", cache=1 << 30, share=0, expanded=1 << 30)
    drawn(node)
    monkeypatch.setattr(
        frozen.Stored, "expand_into", lambda s, into: expanded.append(len(into)) or expand(s, into))
    drawn(node)
    assert max(expanded) < 32, "only the rows of tokens are looked up"

    model = node.server.model
    usual = model.log_probabilities

    def short(step: Any) -> torch.Tensor:
        if model.weights.scratch.spare:
            raise torch.OutOfMemoryError
        return usual(step)

    monkeypatch.setattr(model, "log_probabilities", short)
    assert node.on("gradient", PACKS)["tokens"] == 512


def test_the_proof_finds_a_card_that_draws_wrong_tokens(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    node, search = Node(models("qwen3")), torch.searchsorted
    node.ask("check")
    monkeypatch.setattr(decoding.Rooms, "copy_row", lambda *_: None)
    with pytest.raises(EngineError, match="sampled answers wrong"):
        node.ask("check")
    monkeypatch.setattr(torch, "searchsorted", lambda *a, **k: search(*a, **k) % 65_536)
    with pytest.raises(EngineError, match="choice of tokens wrong"):
        node.ask("check")

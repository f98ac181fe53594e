"""The PyTorch engine's sampler and GRPO's loss, against transformers on one answer at a time."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import numpy as np
import pytest
import torch
from transformers import DynamicCache

import reward_oracle
import test_engine_steps
from engine_node import ADAMW, Group, Node
from estafette_engine import devices
from estafette_engine.decoding import MaskedBatch
from launcher import ROOT
from test_engine_steps import PACKS, Models, as_gpu, cases, chat, error, gradient_of, merged

models = test_engine_steps.models
small_chunks = test_engine_steps.small_chunks

TEMPERATURE = 0.7
METHOD = dict(temperature=TEMPERATURE, epsilon=0.2, epsilon_high=0.28)
#: With their answers, some fit the smallest sliding window.
PROMPTS = [chat(1, 4)[0], chat(2, 11)[0], [5]]
STOPS = list(range(0, 380, 4))


def uniforms(draws: int, most: int) -> np.ndarray:
    return np.random.default_rng(0).random((draws, most), np.float32)


def distributions(model: Any, prompt: list[int], answer: list[int]) -> torch.Tensor:
    logits = model(input_ids=torch.tensor([prompt + answer[:-1]])).logits[0, len(prompt) - 1 :]
    return (logits / TEMPERATURE).log_softmax(1)


def log_probabilities(model: Any, prompt: list[int], answer: list[int]) -> torch.Tensor:
    return distributions(model, prompt, answer)[range(len(answer)), answer]


def watch_passes(node: Node) -> list[tuple[int, ...]]:
    """The rows and tokens of each pass from now on, after the model's trials."""
    node.on("score", PACKS)
    node.sample(PROMPTS, uniforms(3, 1), 1, [])
    shapes: list[tuple[int, ...]] = []
    table = node.server.weights.skeleton.model.get_input_embeddings()
    table.register_forward_pre_hook(lambda _, given: shapes.append(tuple(given[0].shape)))
    return shapes


@pytest.mark.parametrize("family, kind", cases(["lora", "q4_0"], {"qwen3 q4_0", "qwen3_5 lora"}))
def test_each_token_is_the_one_that_its_number_chooses(
    models: Models, tmp_path: Path, family: str, kind: str
) -> None:
    node = Node(models(family), base=kind)
    model = merged(node, node.values, tmp_path).requires_grad_(False)
    prompts, numbers = [p for p in PROMPTS for _ in range(4)], uniforms(12, 4)
    numbers[1::2, :2] = numbers[::2, :2]  # These answers part late.
    drawn = node.sample(prompts, numbers, TEMPERATURE, STOPS)
    for prompt, own, text, logs in zip(
        prompts, numbers, drawn["texts"], drawn["log_probabilities"], strict=True
    ):
        expected = distributions(model, prompt, text)
        below = expected.exp().cumsum(1) <= torch.tensor(own[: len(text), None])
        assert text == below.sum(1).tolist()
        assert logs == pytest.approx(expected[range(len(text)), text].tolist(), abs=1e-4)
        assert not set(text[:-1]) & set(STOPS) and (len(text) == 4 or text[-1] in STOPS)
    assert not node.server.sampler.slow_paths
    for rows in 3, 7:
        node.server.sampler.cache_bytes = rows * node.server.sampler.row_size(MaskedBatch).at(15)
        assert node.sample(prompts, numbers, TEMPERATURE, STOPS)["texts"] == drawn["texts"]


def test_tokens_are_as_frequent_as_they_are_likely(models: Models, tmp_path: Path) -> None:
    node, draws = Node(models("qwen3")), 4000
    evenly = (np.arange(draws)[:, None] + 0.5) / draws
    texts = node.sample([PROMPTS[0]] * draws, evenly, TEMPERATURE, [])["texts"]
    [likely] = distributions(merged(node, node.values, tmp_path), PROMPTS[0], [0]).exp()
    counts = torch.tensor(texts).flatten().bincount(minlength=len(likely))
    assert (counts - draws * likely).abs().max() < 1.01


@pytest.mark.parametrize("family", ["qwen3", "qwen3_5"])
def test_a_group_has_one_row_until_its_answers_differ(models: Models, family: str) -> None:
    node = Node(models(family))
    shapes = watch_passes(node)
    node.sample([PROMPTS[1]] * 3, [[0.5, second, 0.5] for second in (0.1, 0.1, 0.9)], 2, [])
    assert shapes == [(1, 11), (1, 1), (2, 1)]


def test_an_avoided_token_leaves_the_others_their_probabilities(
    models: Models, tmp_path: Path
) -> None:
    node = Node(models("qwen3"))
    [logs] = distributions(merged(node, node.values, tmp_path), PROMPTS[0], [0]).detach()
    first, second = logs.topk(2).indices.tolist()
    drawn = node.sample([PROMPTS[0]] * 2, [[0.5]] * 2, 1e-4, [], 0, [-1, first])
    assert drawn["texts"] == [[first], [second]]
    drawn = node.sample([PROMPTS[0]], [[0.5]], TEMPERATURE, [], 0, [first])
    assert drawn["log_probabilities"][0] == pytest.approx(logs[drawn["texts"][0]], abs=1e-4)


def test_rounded_lengths_change_no_answer(models: Models, monkeypatch: pytest.MonkeyPatch) -> None:
    node, prompts = Node(models("qwen3")), [p for p in PROMPTS for _ in range(2)]
    shapes = watch_passes(node)
    expected = node.sample(prompts, uniforms(6, 4), 1, [])["texts"]
    shapes.clear()
    node.server.sampler.cache_bytes = 6 * node.server.sampler.row_size(MaskedBatch).at(15)
    monkeypatch.setattr(devices.Device, "padded", staticmethod(devices.few_lengths))
    assert node.sample(prompts, uniforms(6, 4), 1, [])["texts"] == expected
    assert shapes == [(1, 32), (6, 1), (6, 1), (6, 1)]


def test_a_finished_answer_makes_room_for_the_next(models: Models) -> None:
    node = Node(models("qwen3"))
    shapes = watch_passes(node)
    node.server.sampler.cache_bytes = 2 * node.server.sampler.row_size(MaskedBatch).at(7)
    node.sample([[3, 4], [5, 6], [7, 8, 9]], [np.zeros(most) for most in (2, 5, 3)], 0, [])
    assert shapes == [(2, 2), (2, 1), (1, 1), (1, 3), (2, 1), (2, 1)]


def test_an_answer_is_told_at_once_and_the_others_outlast_their_model(models: Models) -> None:
    node = Node(models("qwen3"))
    request = [PROMPTS[0]] * 2, [[0.3] * 5, [0.6] * 2], 1, []
    long, short = node.sample(*request)["texts"]
    shapes = watch_passes(node)
    node.draw(*request)
    [first] = node.ask("sample")["finished"]
    assert (first["index"], first["tokens"], len(shapes)) == (1, short, 2)
    node.build("bfloat16")
    assert [each["tokens"] for each in node.ask("sample")["finished"]] == [long]


def test_a_batch_that_lacks_memory_is_halved(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    node, step = Node(models("qwen3")), MaskedBatch.step
    request = [PROMPTS[0]] * 8, uniforms(8, 4), 2, STOPS
    expected = node.sample(*request)["texts"]

    def short_step(batch: MaskedBatch, tokens: list[int]) -> torch.Tensor:
        if len(tokens) > 2:
            raise torch.OutOfMemoryError
        return step(batch, tokens)

    monkeypatch.setattr(MaskedBatch, "step", short_step)
    assert node.sample(*request)["texts"] == expected
    monkeypatch.undo()
    shapes = watch_passes(node)
    for _ in range(12):
        node.sample(*request)
    assert max(rows for rows, _ in shapes) > 4, "the batch never grows back"


def test_sampling_reports_an_overflow_of_float16(models: Models) -> None:
    node = Node(models("qwen3"), precision="float16")
    request = PROMPTS, uniforms(3, 2)
    assert "texts" in node.sample(*request, 1, [])
    node.ask("put", (1e4 * node.flat(node.values)).numpy().tobytes())
    assert node.sample(*request, 1, [])["overflow"] and node.sample(*request, 0, [])["overflow"]
    node.ask("fall_back", device="cpu", precision="float32")
    node.build("bfloat16")
    assert np.isfinite(node.sample(*request, 1, [])["log_probabilities"]).all()


ANSWERS = [[20, 21, 22], [30], [20, 21, 23, 24], [20, 21, 22]]
ADVANTAGES = [1.0, -0.5, -1.5, 1.0]
GROUPS = [Group(p, ANSWERS, [[-6.0] * len(a) for a in ANSWERS], ADVANTAGES) for p in PROMPTS]


@pytest.mark.parametrize("family, kind", cases(
    ["lora", "q4_0", "all"], {"qwen3 q4_0", "qwen3 all", "lfm2 lora", "qwen3_5 all"}))
def test_stale_groups_give_the_loss_and_gradient_of_the_formula(
    models: Models, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, family: str, kind: str
) -> None:
    node, terms, beta = Node(models(family), lora=kind != "all", base=kind), 40, 0.3
    start = {name: 0.95 * tensor for name, tensor in node.values.items()}
    model, first = merged(node, node.values, tmp_path / "now"), merged(node, start, tmp_path / "0")
    loss, groups = torch.zeros(()), []
    for prompt in PROMPTS:
        groups.append(Group(prompt, ANSWERS, [], ADVANTAGES))
        for answer, advantage in zip(ANSWERS, ADVANTAGES):
            own = log_probabilities(model, prompt, answer)
            sampled = own.detach() + torch.tensor([0.1, -0.5, 0.5, 0])[: len(answer)]
            groups[-1].sampled.append(sampled.tolist())
            r, d = (own - sampled).exp(), log_probabilities(first, prompt, answer).detach() - own
            gain = torch.minimum(r * advantage, r.clamp(0.8, 1.28) * advantage)
            loss = loss + (beta * r * (d.exp() - d - 1) - gain).sum() / terms
    gradient = gradient_of(loss, model, node)
    node.ask("grpo", node.flat(start).numpy().tobytes(), **METHOD, beta=beta)
    for _ in "whole", "in small passes, with padding":
        answer = node.on_groups("gradient", groups, terms=terms)
        assert answer["loss"] == pytest.approx(loss.item(), abs=1e-5)
        assert error(answer["vector"], gradient) < 1e-4
        node.server.model.tokens = 13
        monkeypatch.setattr(devices.Device, "padded", staticmethod(devices.few_lengths))


def test_recorded_steps_are_reproduced() -> None:
    worst = dict(reward_oracle.differences(ROOT / "lab/src/test/resources/oracles/rewards.json"))
    assert worst and all(each <= reward_oracle.TOLERANCE for each in worst.values()), worst


def test_prepacked_matrices_change_no_result_and_keep_to_their_room(models: Models) -> None:
    plain, quick, room = Node(models("qwen3")), Node(models("qwen3")), 100_000
    quick.ask("limit", cache=1 << 30, share=0, prepacked=room)
    seen, expected = (node.sample(PROMPTS, uniforms(3, 3), 1, []) for node in (quick, plain))
    assert np.allclose(seen["log_probabilities"], expected["log_probabilities"], atol=1e-5)
    assert error(*(node.on("gradient", PACKS)["vector"] for node in (quick, plain))) < 1e-5
    copies = quick.server.weights.scratch._prepacked._copies
    taken = sum(2 * weights for (_, weights), copy in copies.items() if copy is not None)
    assert room / 2 < taken <= room or torch.backends.quantized.engine != "x86"


def test_training_reads_once_what_answers_share(models: Models) -> None:
    node = Node(models("qwen3"))
    node.ask("grpo", **METHOD, beta=0)
    shapes = watch_passes(node)
    node.on_groups("gradient", GROUPS[1:2], terms=11)
    assert shapes == [(1, len(PROMPTS[1]) + len([20, 21, 23]))]


@pytest.mark.parametrize("family, kind", cases(["q4_0"], {"qwen3_5 q4_0"}))
def test_rows_read_their_prompt_once_unless_layers_are_recomputed(
    models: Models, family: str, kind: str
) -> None:
    node, groups = Node(models(family), base=kind), [GROUPS[0]._replace(prompt=chat(3, 70)[0])]
    node.ask("grpo", **METHOD, beta=0)
    node.server.model.packable = 0
    shapes = watch_passes(node)
    assert node.server.model.chunk_after_prefix
    shapes.clear()
    once = node.on_groups("gradient", groups, terms=11)["vector"]
    node.server.model.recompute()
    assert error(once, node.on_groups("gradient", groups, terms=11)["vector"]) < 1e-4
    assert shapes == [(1, 68), (4, 5), (4, 73)]


def test_a_cache_that_loses_a_gradient_is_not_trained_through(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    node, reorder = Node(models("lfm2")), DynamicCache.reorder_cache
    node.on("score", PACKS)
    monkeypatch.setattr(DynamicCache, "reorder_cache", torch.no_grad()(reorder))
    assert not node.server.model.chunk_after_prefix


@pytest.mark.parametrize("family", ["qwen3", pytest.param("qwen3_5", marks=pytest.mark.nightly)])
def test_a_device_is_awaited_once_for_each_token_and_not_for_a_step(
    models: Models, monkeypatch: pytest.MonkeyPatch, family: str
) -> None:
    twin = Node(models(family))
    watch_passes(twin)
    monkeypatch.setattr(devices.Device, "has_fallback", True)
    with as_gpu(monkeypatch) as device:
        node = Node(models(family), device="meta")
        # What a model finds out once needs values, which this device has not.
        node.server.model.packable, node.server.model._head = twin.server.model.packable, None
        node.server.model.chunk_after_prefix = twin.server.model.chunk_after_prefix
        node.server.model.attends_by_rows = twin.server.model.attends_by_rows
        node.server.sampler._tried = twin.server.sampler._tried
        node.ask("grpo", node.flat(node.values).numpy().tobytes(), **METHOD, beta=0.1)
        node.ask("optimize", **ADAMW)
        device.waits = 0
        node.sample([PROMPTS[0]] * 2, uniforms(2, 3), 1, [])
        node.on_groups("step", GROUPS[:1], terms=11, rate=1e-3)
        assert device.waits == 3

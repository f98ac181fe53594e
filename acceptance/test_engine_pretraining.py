"""What the PyTorch engine does for a run from random weights, and what it spares a GPU."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import numpy as np
import pytest
import torch
import transformers
from safetensors.torch import save_file

import tiny_models
from engine_node import ADAMW, Node, batch
from estafette_engine import attention, devices, head
from played_graphs import Tape, graphs
from test_engine_steps import EQUALLY_LONG, Models, as_gpu, cases, chat, models  # noqa: F401

#: Those of `torch.optim.Muon`.
ITERATIONS = [[3.4445, -4.7750, 2.0315]] * 5


def with_muon(node: Node) -> list[str]:
    """Gives the node's replica that optimizer, and returns the names of the hidden matrices."""
    hidden = [name for name, t in node.values.items() if t.dim() == 2 and "layers" in name]
    matrices = [
        dict(offset=node.offsets[name], rows=rows, columns=columns, stride=columns, turn=0,
             scale=0.2 * max(rows, columns) ** 0.5)
        for name in hidden for rows, columns in [node.values[name].shape]]
    node.ask("optimize", **ADAMW, muon=dict(
        momentum=0.95, nesterov=True, decay=0.1, period=1, epsilon=1e-7, iterations=ITERATIONS,
        matrices=matrices))
    return hidden


def test_steps_are_those_of_muon(models: Models) -> None:  # noqa: F811
    node = Node(models("qwen3"), lora=False)
    hidden = with_muon(node)
    values = {name: t.clone().requires_grad_() for name, t in node.values.items()}
    muon = torch.optim.Muon([values[n] for n in hidden], 1e-3, adjust_lr_fn="match_rms_adamw")
    for _ in range(3):
        gradient = node.on("gradient", EQUALLY_LONG)["vector"]
        for name, part in node.named(gradient * min(1, 1 / gradient.norm())).items():
            values[name].grad = part
        muon.step()
        node.on("step", EQUALLY_LONG, rate=1e-3)
    node.ask("end")
    for name, tensor in node.named(node.ask("get")["vector"]).items():
        moved = (tensor - node.values[name]).norm()
        # PyTorch orthogonalises in bfloat16, and these gradients have a low rank.
        assert moved > 0 and (name not in hidden or (tensor - values[name]).norm() < 0.25 * moved)


def test_only_the_batch_crosses_to_the_device_in_a_step(
    models: Models, monkeypatch: pytest.MonkeyPatch  # noqa: F811
) -> None:
    twin = Node(models("qwen3"), lora=False)
    twin.on("score", EQUALLY_LONG)
    found = twin.server.model
    with as_gpu(monkeypatch) as device:
        node = Node(models("qwen3"), lora=False, device="meta")
        model = node.server.model
        model.packable, model.attends_by_rows = found.packable, found.attends_by_rows
        model._head = head.Head(
            model._output, model.weights.scratch, found._head.scale, found._head.cap)
        with_muon(node)
        node.on("step", EQUALLY_LONG, rate=1e-3)
        device.waits, device.crossed = 0, []
        node.on("step", EQUALLY_LONG, rate=1e-3)
    assert device.waits == 0 and device.crossed
    assert not any(t.is_floating_point() or t.numel() > EQUALLY_LONG.size for t in device.crossed)


def test_vectors_cross_while_the_next_step_runs(
    models: Models, monkeypatch: pytest.MonkeyPatch, tmp_path: Path  # noqa: F811
) -> None:
    monkeypatch.setattr(devices, "QUEUES_COPIES", ("cpu",))
    monkeypatch.setattr(torch.Tensor, "pin_memory", lambda tensor: tensor)
    node, plain = Node(models("qwen3"), lora=False), Node(models("qwen3"), lora=False)
    shared = np.memmap(tmp_path / "vector", np.float32, "w+", shape=node.length + 1)
    node.ask("map", file=str(tmp_path / "vector"))
    first = node.flat(node.values)
    for each in node, plain:
        with_muon(each)

    node.ask("get", mapped=True, background=True)
    node.on("step", EQUALLY_LONG, rate=1e-2)
    node.ask("add", mapped=True, background=True)
    assert (shared[:-1] == first.numpy()).all(), "the step has changed what was on its way"
    node.on("step", EQUALLY_LONG, rate=1e-2)

    for _ in range(2):
        plain.on("step", EQUALLY_LONG, rate=1e-2)
    plain.ask("add", first.numpy().tobytes())
    assert node.ask("get")["vector"].equal(plain.ask("get")["vector"])


def test_short_chats_share_a_pass_and_attend_to_few_other_pairs(
    models: Models, monkeypatch: pytest.MonkeyPatch  # noqa: F811
) -> None:
    chats = [chat(seed, 12 + seed * 7 % 50, ()) for seed in range(64)]
    node = Node(models("qwen3"), tokens=4096)
    node.on("score", batch(chats[:2]))
    attend, pairs, passes = attention.sdpa_attention_forward, [], []

    def counting(module: Any, query: Any, key: Any, value: Any, mask: Any, **named: Any) -> Any:
        assert mask is None, "a mask rules out FlashAttention"
        if module.layer_idx == 0:
            pairs.append(len(query) * query.shape[2] * (key.shape[2] + 1) // 2)
        return attend(module, query, key, value, mask, **named)

    assert node.server.model.attends_by_rows
    monkeypatch.setattr(attention, "sdpa_attention_forward", counting)
    table = node.server.weights.skeleton.model.get_input_embeddings()
    table.register_forward_pre_hook(lambda *_: passes.append(1))
    node.on("gradient", batch(chats[:32], chats[32:]))
    needed = sum(len(tokens) * (len(tokens) - 1) // 2 for tokens, _ in chats)
    print(f"attended pairs: {sum(pairs) / needed:.2f} times those that are needed")
    assert needed <= sum(pairs) <= 2 * needed and len(passes) == 1


def test_sampling_converts_no_weights_for_a_token(models: Models) -> None:  # noqa: F811
    with graphs() as tapes:
        node = Node(models("qwen3"), lora=False, precision="bfloat16")
        node.ask("optimize", **ADAMW)
        node.ask("limit", cache=1 << 30, share=0, expanded=1 << 30)
        node.sample([[5, 6, 7]] * 2, [np.full(12, 0.5)] * 2, 1.0, [])
    tape: Tape = tapes[0]
    converted = sum(
        args[0].numel() for op, args, *_ in tape.calls if op is torch.ops.aten._to_copy.default)
    assert 0 < converted < node.length / 10


@pytest.mark.parametrize("family, kind", cases(["all"], {"qwen3_moe all"}))
def test_random_weights_are_distributed_as_those_of_transformers(
    models: Models, tmp_path: Path, family: str, kind: str  # noqa: F811
) -> None:
    node = Node(models(family))
    shapes = node.ask("describe", config=node.config)["tensors"]
    sizes = [int(np.prod(shape)) for shape in shapes.values()]
    vector = [
        dict(name=name, shape=shapes[name], offset=sum(sizes[:i])) for i, name in enumerate(shapes)]
    drawn, again, other = (
        node.ask("initialize", config=node.config, seed=seed, vector=vector, length=sum(sizes))
        ["vector"] for seed in (1, 1, 2))
    assert drawn.equal(again) and not drawn.equal(other)

    (tmp_path / "config.json").write_text(json.dumps(node.config))
    tensors = {n: t.view(shapes[n]).clone() for n, t in zip(shapes, drawn.split(sizes))}
    save_file(tensors, tmp_path / "model.safetensors")
    ours = tiny_models.load(tmp_path)
    theirs = type(ours)(transformers.AutoConfig.from_pretrained(tmp_path)).float().state_dict()
    for name, tensor in ours.named_parameters():
        if tensor.numel() >= 1000:
            assert tensor.std().item() == pytest.approx(theirs[name].std().item(), 0.15), name

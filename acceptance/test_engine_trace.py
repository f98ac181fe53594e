"""The PyTorch engine's trace on fake tensors, against what it does with real ones."""

from __future__ import annotations

import contextlib
import itertools

import pytest
import torch
from torch.nn.attention import SDPBackend, sdpa_kernel

import test_engine_steps
from engine_node import ADAMW, Node, batch
from estafette_engine import devices, frozen, kernels, passes, weights
from estafette_engine.decoding import MaskedBatch
from test_engine_steps import PACKS, Models, as_gpu, cases, chat

models = test_engine_steps.models


def allocated_in_a_step(node: Node, rows: int, length: int) -> int:
    """The peak, according to PyTorch's allocator."""
    node.ask("optimize", **ADAMW)
    node.on("score", PACKS)
    with torch.profiler.profile(profile_memory=True) as profile:
        node.on("step", batch(*([chat(i, length + 1)] for i in range(rows))), rate=0)
    events = [e for e in profile.profiler.kineto_results.events() if e.name() == "[memory]"]
    return max(itertools.accumulate(e.nbytes() for e in sorted(events, key=lambda e: e.start_ns())))


@pytest.mark.parametrize("family, kind", cases(
    ["plain", "unfused", "recomputed", "q4_0", "bfloat16", "all"],
    {"qwen3_5 plain", "qwen3 unfused", "gemma4 recomputed"}))
def test_the_trace_has_the_peak_of_a_real_step(models: Models, family: str, kind: str) -> None:
    with sdpa_kernel(SDPBackend.MATH) if kind == "unfused" else contextlib.nullcontext():
        precision = kind if kind == "bfloat16" else "float32"
        node = Node(models(family), lora=kind != "all", base=kind, precision=precision)
        traced = node.trace(4, 128, recomputes=kind == "recomputed")
        if kind == "recomputed":
            node.server.model.recompute()
        assert "failure" not in traced, traced["failure"]
        assert 0.95 < traced["activations"] / allocated_in_a_step(node, 4, 128) < 1.1


def test_unfused_attention_is_named_and_keeps_packs_short(models: Models) -> None:
    def longest_pack(node: Node) -> int:
        node.on("score", PACKS)
        [row] = passes.examples_by_row(*batch([chat(i, 100 + i) for i in range(10)]))
        units = [(example,) for example in row]
        return max(each.inputs.size for each in node.server.model.divide(units))

    fused = Node(models("qwen3"), tokens=4096)
    with sdpa_kernel(SDPBackend.MATH):
        unfused = Node(models("qwen3"), tokens=4096)
    assert not fused.slow_paths and "no fused kernel on this device" in unfused.slow_paths[0]
    assert longest_pack(unfused) <= kernels.LONGEST_UNFUSED_PACK < longest_pack(fused)


def test_the_trace_has_the_attention_of_the_device_and_not_of_the_cpu(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = Node(models("qwen3"))
    fused = node.trace(1, 2048)["activations"]
    monkeypatch.setattr(kernels.Attention, "is_fused", lambda *_: False)
    scores = 2 * 4 * 2048**2 * 4  # Layers, heads, pairs and bytes.
    assert node.trace(1, 2048)["activations"] > fused + scores


def test_linear_attention_without_its_kernels_is_named(models: Models) -> None:
    [path] = Node(models("qwen3_5")).slow_paths
    assert "flash-linear-attention" in path


def test_the_trace_has_the_cache_of_a_token(models: Models) -> None:
    node = Node(models("qwen3"))
    node.on("score", PACKS)
    real = node.server.sampler.row_size(MaskedBatch).at(1)
    assert node.trace(1, 8, answers=True)["cache_per_token"] == real > 0


@pytest.mark.parametrize("family, base", cases(["bfloat16", "q8_0"], {"gemma4 q8_0"}))
def test_the_trace_has_the_bytes_that_reach_a_gpu(
    models: Models, monkeypatch: pytest.MonkeyPatch, family: str, base: str
) -> None:
    monkeypatch.setattr(weights, "LARGE_TABLE", 1)
    with as_gpu(monkeypatch) as device:
        node = Node(models(family), base=base, device="meta")
        loaded = node.server.weights
        if family == "gemma4":
            table = loaded.skeleton.model.get_decoder().embed_tokens_per_layer
            tokens = torch.zeros(1, 5, dtype=torch.int64, device="meta") + 1
            device.waits = 0
            assert table(tokens).is_meta and device.waits == 1 and loaded.table_bytes
    stored = {id(s): s for s in loaded._filled.values() if isinstance(s, frozen.Stored)}.values()
    on_gpu = [each.nbytes for each in stored if each.values.is_meta]
    traced = node.trace(1, 8)
    assert traced["weights"] == pytest.approx(sum(on_gpu), rel=0.001)
    assert traced["tables"] == sum(each.nbytes for each in stored) - sum(on_gpu)
    assert traced["tables"] + traced["loading"] >= max(on_gpu)


@pytest.mark.parametrize("family, base", cases(["bfloat16", "q4_0"], {"gemma4 q4_0"}))
def test_a_table_in_main_memory_gives_the_same_gradient(
    models: Models, monkeypatch: pytest.MonkeyPatch, family: str, base: str
) -> None:
    monkeypatch.setattr(devices.Device, "is_cpu", False)
    monkeypatch.setattr(devices.Device, "free_bytes", lambda _: 0)
    usual = Node(models(family), base=base).on("gradient", PACKS)
    monkeypatch.setattr(weights, "LARGE_TABLE", 1)
    monkeypatch.setattr(frozen, "BLOCKS_AT_ONCE", 100)
    assert Node(models(family), base=base).on("gradient", PACKS)["vector"].equal(usual["vector"])


def test_a_mac_is_held_to_its_share(models: Models, monkeypatch: pytest.MonkeyPatch) -> None:
    node, fractions = Node(models("qwen3")), []
    node.server.device = devices.Device(torch.device("mps"), torch.float32)
    monkeypatch.setattr(torch.mps, "recommended_max_memory", lambda: 12_000)
    monkeypatch.setattr(torch.mps, "set_per_process_memory_fraction", fractions.append)
    node.ask("limit", share=0, cache=1)
    node.ask("limit", share=3_000, cache=1)
    assert fractions == [0.25]
    emptied = []
    monkeypatch.setattr(torch.mps, "empty_cache", lambda: emptied.append(held))
    monkeypatch.setattr(torch.mps, "driver_allocated_memory", lambda: held)
    monkeypatch.setattr(torch.mps, "current_allocated_memory", lambda: 1_500)
    for held in 2_000, 2_900:
        node.server.device.trim()
    assert emptied == [2_900]

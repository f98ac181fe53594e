"""What the PyTorch engine computes, against transformers reading one example at a time."""

from __future__ import annotations

import contextlib
import functools
import json
import random
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import numpy as np
import pytest
import torch
import transformers
from safetensors.torch import save_file
from torch.utils._python_dispatch import TorchDispatchMode
from torch.utils._pytree import tree_leaves

import tiny_models
from engine_node import ADAMW, SCALE, Chat, EngineError, Node, batch
from estafette_engine import devices, head, passes, proof, timing
from estafette_engine.decoding import MaskedBatch
from estafette_engine.frozen import Stored
from estafette_engine.model import LanguageModel
from estafette_engine.optimizer import FIRST_SCALE
from estafette_engine.replica import Replica
from estafette_engine.skeleton import Unsupported

Models = Callable[[str], Path]
FAMILIES = list(tiny_models.MODELS)
#: Their convolutions and recurrences would carry one example into the next.
LEAKING = {"qwen3_5", "lfm2"}


def chat(seed: int, length: int, system: tuple[int, ...] = (9, 8, 7)) -> Chat:
    own = random.Random(seed).choices(range(3, 380), k=length - len(system))
    return [*system, *own], min(length - 1, 4)


#: Some fit the smallest sliding window, and most begin alike.
CHATS = [chat(1, 7), chat(2, 23), chat(3, 8), chat(4, 5, ()), chat(5, 14), chat(1, 6)]
PACKS = batch(CHATS[:3], CHATS[3:])
EQUALLY_LONG = batch([chat(1, 9)], [chat(2, 9)])
PAIRS = batch([chat(1, 9), chat(2, 7)], [chat(1, 6), chat(3, 12)])


def cases(kinds: list[str], in_ci: set[str]) -> list[Any]:
    """Each kind for each family. CI has time only for those that it names as "family kind"."""
    return [
        pytest.param(family, kind, marks=[] if f"{family} {kind}" in in_ci else pytest.mark.nightly)
        for family in FAMILIES for kind in kinds
    ]


@pytest.fixture(scope="module")
def models(tmp_path_factory: pytest.TempPathFactory) -> Models:
    root = tmp_path_factory.mktemp("models")
    return functools.cache(lambda name: tiny_models.save(root / name, name))


@pytest.fixture(autouse=True)
def small_chunks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Even a tiny vocabulary has several."""
    monkeypatch.setattr(head, "CPU_CHUNK", 128 * 64)


def merged(node: Node, values: dict[str, torch.Tensor], folder: Path) -> Any:
    """The model of transformers that has these values."""
    tensors = {**node.base} if node.matrices else values
    for name in node.matrices:
        tensors[name] = tensors[name] + SCALE * values[name + ":B"] @ values[name + ":A"]
    folder.mkdir(exist_ok=True)
    (folder / "config.json").write_text(json.dumps(node.config))
    save_file({n: t.contiguous() for n, t in tensors.items()}, folder / "model.safetensors")
    return tiny_models.load(folder)


def log_probability(model: Any, example: Chat) -> torch.Tensor:
    tokens, prompt = torch.tensor(example[0]), example[1]
    logits = model(input_ids=tokens[None, :-1]).logits[0, prompt - 1 :]
    return logits.log_softmax(-1).gather(1, tokens[prompt:, None]).sum()


def reference(node: Node, folder: Path) -> tuple[float, torch.Tensor]:
    """Loss and gradient of CHATS."""
    model = merged(node, node.values, folder)
    counted = sum(len(tokens) - prompt for tokens, prompt in CHATS)
    loss = -sum(log_probability(model, example) for example in CHATS) / counted
    return loss.item(), gradient_of(loss, model, node)


def gradient_of(loss: torch.Tensor, model: Any, node: Node) -> torch.Tensor:
    """That of the adapters follows from the merged matrices'."""
    loss.backward()
    gradients = {
        n: torch.zeros_like(p) if p.grad is None else p.grad for n, p in model.named_parameters()
    }
    stored = transformers.core_model_loading.revert_weight_conversion(model, gradients)
    if not node.matrices:
        return node.flat(stored)
    own = {}
    for name in node.matrices:
        own[name + ":A"] = SCALE * node.values[name + ":B"].T @ stored[name]
        own[name + ":B"] = SCALE * stored[name] @ node.values[name + ":A"].T
    return node.flat(own)


def error(seen: torch.Tensor, expected: torch.Tensor) -> float:
    return float((seen - expected).norm() / expected.norm())


@pytest.mark.parametrize("family, kind", cases(
    ["lora", "q4_0", "all"], {"qwen3_moe q4_0", "qwen3_moe all", *(f"{f} lora" for f in FAMILIES)}))
def test_packed_examples_give_the_loss_and_gradient_of_separate_ones(
    models: Models, tmp_path: Path, family: str, kind: str
) -> None:
    node = Node(models(family), lora=kind != "all", base=kind)
    loss, gradient = reference(node, tmp_path)
    for _ in "as it is", "with recomputation":
        answer = node.on("gradient", PACKS)
        assert answer["loss"] == pytest.approx(loss, abs=1e-5)
        assert error(answer["vector"], gradient) < 1e-4
        node.server.model.recompute()
    assert node.on("score", PACKS)["loss"] == pytest.approx(loss, abs=1e-5)
    assert (node.server.model.packable == 0) == (family in LEAKING)
    assert node.server.model._head is not None, "its logits are not in chunks"
    assert all("vis" in name or "audio" in name for name in node.unused)


@pytest.mark.parametrize("family", sorted(LEAKING))
def test_a_leak_is_found_by_trying_and_not_only_by_the_config(models: Models, family: str) -> None:
    node = Node(models(family))
    node.on("score", PACKS)
    with contextlib.suppress(RuntimeError):  # Refusing the mask is as good.
        assert not node.server.model._keeps_examples_apart(False)


@pytest.mark.parametrize("family, precision", cases(["bfloat16", "float16"], {"qwen3 bfloat16"}))
def test_sixteen_bits_are_close(models: Models, family: str, precision: str) -> None:
    # Rounding sends some tokens to other experts, and the random Gemma's attention is very sharp.
    tolerance = 0.25 if precision == "bfloat16" else 0.1
    for lora in True, False:
        exact = Node(models(family), lora, base="q8_0").on("gradient", PACKS)
        rounded = Node(models(family), lora, precision, "q8_0").on("gradient", PACKS)
        assert rounded["loss"] == pytest.approx(exact["loss"], rel=tolerance / 10)
        assert 0 < error(rounded["vector"], exact["vector"]) < tolerance


def test_a_model_that_changes_its_logits_in_an_unknown_way_computes_them_itself(
    models: Models, tmp_path: Path
) -> None:
    def soften(_: Any, __: Any, output: Any) -> None:
        output.logits = output.logits.asinh()

    node = Node(models("qwen3"))
    node.server.weights.skeleton.model.register_forward_hook(soften)
    model = merged(node, node.values, tmp_path)
    model.register_forward_hook(soften)
    expected = -log_probability(model, CHATS[0]).item() / 3
    assert node.on("score", batch(CHATS[:1]))["loss"] == pytest.approx(expected, abs=1e-5)


@pytest.mark.parametrize("family, base", cases(["q8_0"], {"qwen3_5 q8_0"}))
def test_a_stream_chooses_among_the_likeliest_tokens_after_the_whole_text(
    models: Models, tmp_path: Path, family: str, base: str
) -> None:
    node = Node(models(family), base=base)
    model = merged(node, node.values, tmp_path).requires_grad_(False)
    text, numbers, read = chat(7, 10)[0], [0.1, 0.9, 0.5, 0.99], []
    table = node.server.weights.skeleton.model.get_input_embeddings()
    table.register_forward_pre_hook(lambda _, given: read.append(given[0].numel()))
    node.draw([text], [numbers], 0.8, [], top_k=3)
    for number in numbers:
        logits = model(input_ids=torch.tensor([text])).logits[0, -1]
        eligible = logits.topk(3).indices.sort().values
        text.append(int(eligible[((logits[eligible] / 0.8).softmax(0).cumsum(0) <= number).sum()]))
        answer = node.ask("stream")
        assert (answer["token"], answer["last"]) == (text[-1], number == numbers[-1])
    assert read == [10, 1, 1, 1]
    assert node.sample([text], [numbers], 1e-60, []) == node.sample([text], [numbers], 0, [])


@pytest.mark.parametrize("family, kind", cases(["lora"], {"qwen3_moe lora", "qwen3_5 lora"}))
def test_a_batch_writes_what_each_text_gets_alone(models: Models, family: str, kind: str) -> None:
    node = Node(models(family))
    texts = [chat(seed, length)[0] for seed, length in [(1, 4), (2, 5), (3, 4), (1, 4), (4, 12)]]
    limits = [4, 1, 3, 2, 5]

    def alone(text: list[int], most: int, stop: int) -> list[int]:
        written: list[int] = []
        while len(written) < most and stop not in written:
            written += node.sample([text + written], [[0]], 0, [])["texts"][0]
        return written

    stop = alone(texts[2], 2, -1)[1]
    answer = node.sample(texts, [np.zeros(most) for most in limits], 0, [stop])
    assert answer["texts"] == [alone(text, most, stop) for text, most in zip(texts, limits)]
    assert node.server.sampler.row_size(MaskedBatch), "it takes one prompt at a time"


def test_steps_are_those_of_adamw_with_clipping(models: Models) -> None:
    node = Node(models("qwen3_5"), lora=False)
    values = {name: t.clone().requires_grad_() for name, t in node.values.items()}
    trained = [t for name, t in values.items() if name not in node.unused]
    groups = [
        {"params": [t for t in trained if t.dim() >= 2], "weight_decay": ADAMW["decay"]},
        {"params": [t for t in trained if t.dim() < 2], "weight_decay": 0},
    ]
    adamw = torch.optim.AdamW(groups, 1e-3, (ADAMW["beta1"], ADAMW["beta2"]), eps=1e-4)
    node.ask("optimize", **{**ADAMW, "epsilon": 1e-4})
    losses = []
    for _ in range(3):
        # Both optimizers get the same gradient, or the model would magnify their rounding errors.
        node.ask("put", node.ask("get")["vector"].numpy().tobytes(), replica=2)
        answer = node.on("gradient", PACKS, replica=2)
        for name, gradient in node.named(answer["vector"]).items():
            values[name].grad = gradient
        norm = torch.nn.utils.clip_grad_norm_(trained, ADAMW["clip"]).item()
        adamw.step()
        losses.append(answer["loss"])
        node.on("step", PACKS, rate=1e-3)
    end = node.ask("end")
    assert norm > ADAMW["clip"] and end["norm"] == pytest.approx(norm, rel=1e-4)
    assert end["losses"] == pytest.approx(losses, abs=1e-5)
    assert torch.allclose(node.ask("get")["vector"], node.flat(values), atol=1e-6)


def test_dpo_has_the_loss_and_gradient_of_its_formula(models: Models, tmp_path: Path) -> None:
    node = Node(models("qwen3"), lora=False)
    start = {name: 0.98 * tensor for name, tensor in node.values.items()}
    before, now = merged(node, start, tmp_path / "a"), merged(node, node.values, tmp_path / "b")
    rewards = torch.stack([
        log_probability(now, answer) - log_probability(before, answer)
        for answer in [chat(1, 9), chat(2, 7), chat(1, 6), chat(3, 12)]
    ])
    margins = rewards[:2] - rewards[2:]
    loss = -torch.nn.functional.logsigmoid(0.3 * margins).mean()
    loss.backward()
    gradient = node.flat({name: p.grad for name, p in now.named_parameters()})
    node.ask("dpo", node.flat(start).numpy().tobytes(), beta=0.3)
    for _ in "computed", "remembered":
        answer = node.on("gradient", PAIRS)
        assert answer["loss"] == pytest.approx(loss.item(), abs=1e-5)
        assert error(answer["vector"], gradient) < 1e-4
    assert node.on("score", PAIRS)["accuracy"] == (margins > 0).float().mean()


def test_float16_skips_a_step_that_overflows_and_goes_on(models: Models) -> None:
    node = Node(models("qwen3"), precision="float16")
    node.ask("optimize", **ADAMW)
    optimizer = node.server._replicas[1].optimizer
    optimizer.scaler = torch.amp.GradScaler("cpu", 2.0**40, backoff_factor=2.0**-30)
    node.on("step", PACKS, rate=1e-2)
    assert node.ask("get")["vector"].equal(node.flat(node.values))
    for _ in range(3):
        node.on("step", PACKS, rate=1e-2)
    losses = node.ask("end")["losses"]
    assert losses[3] < losses[1] == losses[0] and optimizer.steps == 3


def test_float16_recovers_from_a_round_that_diverged(models: Models) -> None:
    node = Node(models("qwen3"), precision="float16")
    node.ask("optimize", **ADAMW)
    for values in torch.full((node.length,), torch.nan), node.flat(node.values):
        node.ask("put", values.numpy().tobytes())
        node.on("step", PACKS, rate=1e-2)
        end = node.ask("end")
    optimizer = node.server._replicas[1].optimizer
    assert end["norm"] > 0 and optimizer.scale() == FIRST_SCALE
    optimizer.scaler = torch.amp.GradScaler("cpu", 1e-3)
    assert node.ask("end")["overflow"]


def test_steps_that_overflow_in_float16_are_repeated_in_float32(models: Models) -> None:
    half, full = (Node(models("qwen3"), precision=each) for each in ("float16", "float32"))
    for node in half, full:
        for side in "gate", "up":
            node.tensors[f"model.layers.0.mlp.{side}_proj.weight"] *= 1e4
        node.build("bfloat16")
        node.ask("optimize", **ADAMW)
    # What the model finds out about itself would overflow before the first step.
    half.server.model._head = full.server.model._head = None
    for packs in PACKS, EQUALLY_LONG:
        assert "loss" in half.on("step", packs, rate=1e-2)
        full.on("step", packs, rate=1e-2)
    assert half.on("score", PACKS)["overflow"] and half.on("gradient", PACKS)["overflow"]
    assert half.ask("end")["overflow"]
    half.ask("fall_back", device="cpu", precision="float32")
    half.build("bfloat16")
    assert half.ask("end")["losses"] == pytest.approx(full.ask("end")["losses"], rel=1e-4)
    assert half.server._replicas[1].optimizer.steps == 2


def test_steps_that_an_option_spoils_are_repeated_without_it(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    def spoiling(self: Any, model: Any, loss: Any, units: Any, gradient: Any) -> torch.Tensor:
        means = evaluate(self, model, loss, units, gradient)
        if model.device.options:
            gradient.vector[0] = torch.nan
        return means

    faulty, sound = Node(models("qwen3")), Node(models("qwen3"))
    faulty.ask("fall_back", device="cpu", precision="float32", options=["fused attention"])
    faulty.build("bfloat16")
    for node in faulty, sound:
        node.ask("optimize", **ADAMW)
        node.on("step", PACKS, rate=1e-2)
    evaluate = Replica._evaluate
    monkeypatch.setattr(Replica, "_evaluate", spoiling)
    for node in faulty, sound:
        node.on("step", EQUALLY_LONG, rate=1e-2)
    assert faulty.on("gradient", PACKS)["overflow"] and faulty.ask("end")["overflow"]
    faulty.ask("fall_back", device="cpu", precision="float32")
    faulty.build("bfloat16")
    assert faulty.ask("end")["losses"] == pytest.approx(sound.ask("end")["losses"])
    assert faulty.ask("get")["vector"].allclose(sound.ask("get")["vector"], atol=1e-5)


def test_timing_rules_out_a_precision_that_the_device_lacks(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def lacking(*_: Any) -> None:
        raise TypeError("BFloat16 is not supported")

    monkeypatch.setattr(timing, "SIZE", 128)
    monkeypatch.setattr(timing, "SECONDS", 0)
    each = [devices.Device.open("cpu", precision) for precision in devices.PRECISIONS]
    assert np.isfinite([timing.seconds(device) for device in each]).all()
    monkeypatch.setattr(torch.nn.functional, "silu", lacking)
    assert timing.seconds(devices.Device.open("cpu", "bfloat16")) == np.inf


@pytest.mark.parametrize("rocm, length", [("7.2", 320), (None, 300)])
def test_rocm_sees_few_lengths(
    monkeypatch: pytest.MonkeyPatch, rocm: str | None, length: int
) -> None:
    monkeypatch.setattr(torch.version, "hip", rocm)
    assert devices.Device(torch.device("cuda:0"), torch.bfloat16).padded(300) == length


def test_an_embedding_expands_only_the_rows_that_are_read(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = Node(models("gemma4"), base="q8_0")
    expand, rows = Stored.expand, []
    monkeypatch.setattr(Stored, "expand", lambda s, d: rows.append(s.shape[0]) or expand(s, d))
    node.on("gradient", PACKS)
    assert rows and tiny_models.VOCABULARY not in rows


def test_the_proof_notices_a_device_that_expands_wrongly(monkeypatch: pytest.MonkeyPatch) -> None:
    device = devices.Device(torch.device("cpu"), torch.float16)
    proof.check(device)
    expand, factors = Stored.expand, iter([1, 1.1, 1, 1])
    monkeypatch.setattr(Stored, "expand", lambda s, d: next(factors) * expand(s, d))
    with pytest.raises(Unsupported, match="rounded weights"):
        proof.check(device)


def test_out_of_memory_leads_to_smaller_passes_then_recomputation_with_the_same_step(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = Node(models("qwen3"))
    whole = node.on("gradient", PACKS)
    computes = LanguageModel.log_probabilities
    fits: Callable[[LanguageModel, passes.Pass], bool]

    def limited(model: LanguageModel, step: passes.Pass) -> torch.Tensor:
        if not fits(model, step):
            raise torch.OutOfMemoryError("CUDA out of memory")
        return computes(model, step)

    monkeypatch.setattr(LanguageModel, "log_probabilities", limited)
    # In the second case, the last pass fails after others have added their gradients.
    for fits, recomputes in [
        (lambda _, step: step.inputs.size < 30, False),
        (lambda model, step: model.recomputes or step.inputs.size < 20, True),
    ]:
        answer = node.on("gradient", PACKS)
        assert answer["recomputes"] == recomputes
        assert answer["tokens"] == 512 if recomputes else answer["tokens"] < 30
        assert error(answer["vector"], whole["vector"]) < 1e-5

    node.ask("optimize", **ADAMW)
    node.on("step", PACKS, rate=1e-2)
    values = node.ask("get")["vector"]
    fits = lambda _, step: False  # noqa: E731
    with pytest.raises(EngineError, match="memory: OutOfMemoryError"):
        node.on("step", PACKS, rate=1e-2)
    monkeypatch.undo()
    node.build("q8_0")
    assert node.ask("get")["vector"].equal(values)
    node.on("step", PACKS, rate=1e-2)
    assert len(node.ask("end")["losses"]) == node.ask("get", moment=0)["steps"] == 2


def test_a_mac_sees_few_shapes_and_gets_the_same_gradient(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert len({devices.few_lengths(n) for n in range(1, 2049)}) <= 20
    assert all(n <= devices.few_lengths(n) <= 1.25 * n + 32 for n in range(1, 5000))
    for family in "qwen3", "lfm2":
        exact = Node(models(family)).on("gradient", PACKS)
        with monkeypatch.context() as mac:
            mac.setattr(devices.Device, "padded", staticmethod(devices.few_lengths))
            padded = Node(models(family)).on("gradient", PACKS)
        assert error(padded["vector"], exact["vector"]) < 1e-5


def test_a_config_cannot_name_code_and_a_wrong_one_is_explained(models: Models) -> None:
    node = Node(models("qwen3"))
    plain = node.config
    node.config = {
        **plain, "auto_map": {"AutoModelForCausalLM": "evil.Model"},
        "_attn_implementation": "evil/kernel", "attn_implementation": "evil/kernel",
    }
    node.build("bfloat16")
    assert node.server.weights.skeleton.model.config._attn_implementation == "sdpa"
    for change, message in [
        ({"model_type": "qwen99"}, "lacks the family qwen99"),
        ({"model_type": "t5"}, "no causal language model"),
        ({"intermediate_size": 32}, r"has the shape \[64, 96\] \(expected \[64, 32\]"),
        ({"tie_word_embeddings": False}, "lack the tensor lm_head.weight"),
    ]:
        node.config = {**plain, **change}
        with pytest.raises(EngineError, match="unsupported: .*" + message):
            node.build("bfloat16")


class StrictDevice(TorchDispatchMode):
    """Makes `meta` behave like a GPU: it refuses operands on the CPU, and counts the times that
    the host has to wait for queued work."""

    COPIES = {torch.ops.aten._to_copy.default, torch.ops.aten.copy_.default}

    def __init__(self) -> None:
        super().__init__()
        self.waits = 0
        self.crossed: list[torch.Tensor] = []
        self._queued = False

    def __torch_dispatch__(self, op: Any, _: Any, args: Any = (), kwargs: Any = None) -> Any:
        kwargs = kwargs or {}
        tensors = [t for t in tree_leaves((args, kwargs)) if isinstance(t, torch.Tensor)]
        there = any(t.is_meta for t in tensors)
        here = any(not t.is_meta and t.dim() > 0 for t in tensors)
        target = kwargs.get("device", args[0].device) if op in self.COPIES else None
        if there and op is torch.ops.aten._local_scalar_dense.default:
            return self._wait(1)
        if there and target is not None and target.type == "cpu":
            return self._wait(args[0] if here else torch.ones(args[0].shape, dtype=args[0].dtype))
        if here and target is not None and target.type == "meta":
            copied = op(*args, **kwargs)
            self.crossed.append(copied)
            return copied if kwargs.get("non_blocking") else self._wait(copied)
        assert not (there and here), f"{op} has an operand on the CPU"
        self._queued |= there and not op.is_view
        return op(*args, **kwargs)

    def _wait(self, result: Any) -> Any:
        self.waits += self._queued
        self._queued = False
        return result


@contextlib.contextmanager
def as_gpu(monkeypatch: pytest.MonkeyPatch) -> Iterator[StrictDevice]:
    """Supplies the few things that `meta` lacks."""
    adam = sys.modules["torch.optim.adam"]
    monkeypatch.setattr(adam, "_device_dtype_check_for_fused", lambda *_: None)
    monkeypatch.setattr(devices.Device, "free_bytes", lambda _: 0)
    monkeypatch.setattr(devices, "QUEUES_COPIES", ("meta",))
    monkeypatch.setattr(torch.Tensor, "pin_memory", lambda tensor: tensor)
    with StrictDevice() as device:
        yield device


@pytest.mark.parametrize("family, kind", [
    *cases(["q4_0"], {"qwen3 q4_0"}), ("qwen3", "all"), ("qwen3", "dpo")
])
def test_a_round_waits_once_for_a_device_that_refuses_operands_on_the_cpu(
    models: Models, monkeypatch: pytest.MonkeyPatch, family: str, kind: str
) -> None:
    twin = Node(models(family))
    twin.on("score", PACKS)
    found = twin.server.model
    with as_gpu(monkeypatch) as device:
        node = Node(models(family), lora=kind != "all", base=kind, device="meta")
        # What a model finds out once needs values, which this device has not.
        model = node.server.model
        model.packable, model.attends_by_rows = found.packable, found.attends_by_rows
        model._head = head.Head(
            model._output, model.weights.scratch, found._head.scale, found._head.cap)
        values = node.flat(node.values).numpy().tobytes()
        if kind == "dpo":
            node.ask("dpo", values, beta=0.1)
        node.ask("optimize", **ADAMW)
        for _ in "first round", "second round":
            device.waits = 0
            node.ask("put", values)
            for packs in [PAIRS, PAIRS] if kind == "dpo" else [PACKS, EQUALLY_LONG]:
                node.on("step", packs, rate=1e-3)
            node.ask("end")
            node.ask("get")
        assert device.waits == 1

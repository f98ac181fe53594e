"""How the PyTorch engine trains a mixture of experts, against the loss that transformers gives."""

from __future__ import annotations

import functools
import weakref
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import torch
import transformers
from torch.nn.attention import SDPBackend, sdpa_kernel
from torch.utils._python_dispatch import TorchDispatchMode

import tiny_models
from engine_node import ADAMW, Chat, Group, Node, batch
from estafette_engine import devices, head
from test_engine_steps import (
    CHATS, PACKS, PAIRS, as_gpu, chat, error, gradient_of, log_probability, merged,
)
from test_engine_trace import allocated_in_a_step

#: So large that a fault in the balancing loss is far beyond rounding.
COEFFICIENT = 0.5
ASKED = dict(output_router_logits=True, router_aux_loss_coef=COEFFICIENT)
SIZES = dict(
    vocab_size=tiny_models.VOCABULARY, hidden_size=32, intermediate_size=32, num_hidden_layers=2,
    num_attention_heads=2, num_key_value_heads=2, num_experts_per_tok=2, initializer_range=0.15,
    pad_token_id=0, bos_token_id=1, eos_token_id=2,
)
FAMILIES: dict[str, dict[str, Any]] = {
    "mixtral": dict(num_local_experts=12),
    "qwen2_moe": dict(num_experts=4, moe_intermediate_size=32, shared_expert_intermediate_size=32),
    "qwen3_moe": dict(num_experts=4, moe_intermediate_size=32, mlp_only_layers=[0]),
    "olmoe": dict(num_experts=4),
    "granitemoe": dict(num_local_experts=4),
    "gpt_oss": dict(num_local_experts=4, head_dim=16, sliding_window=tiny_models.WINDOW),
    "glm4_moe": dict(n_routed_experts=4, moe_intermediate_size=32, head_dim=16),
}
ROWS = [(chat(seed, 17, ())[0], 1) for seed in range(6)]

Models = Callable[..., Path]


def at_night(*values: Any) -> Any:
    return pytest.param(*values, marks=pytest.mark.nightly)


@pytest.fixture(scope="module")
def models(tmp_path_factory: pytest.TempPathFactory) -> Models:
    """A family's folder, with these changes of its config.json."""

    @functools.cache
    def saved(family: str, **changes: Any) -> Path:
        folder = tmp_path_factory.mktemp(family)
        config = transformers.AutoConfig.for_model(family, **SIZES | FAMILIES[family] | changes)
        torch.manual_seed(0)
        model = transformers.AutoModelForCausalLM.from_config(config, dtype=torch.bfloat16)
        model.save_pretrained(folder)
        return folder

    return saved


def outputs(model: Any, chats: list[Chat], **more: Any) -> Any:
    """Of one call of transformers, with a padded row for each example."""
    def padded(rows: list[list[int]], value: int) -> torch.Tensor:
        return torch.nn.utils.rnn.pad_sequence([*map(torch.tensor, rows)], True, value)

    inputs = padded([tokens[:-1] for tokens, _ in chats], 0)
    mask = padded([[1] * (len(tokens) - 1) for tokens, _ in chats], 0)
    targets = padded([[-100] * (n - 1) + tokens[n:] for tokens, n in chats], -100)
    return model(
        input_ids=inputs, attention_mask=mask, labels=targets, shift_labels=targets, **more)


def assert_same(node: Node, seen: torch.Tensor, expected: torch.Tensor) -> None:
    """The routers' gradients are a small part of all, so each tensor is compared by itself."""
    for (name, own), theirs in zip(node.named(seen).items(), node.named(expected).values()):
        assert (own - theirs).norm() <= 2e-4 * theirs.norm() + 1e-7, name


def watch_calls(node: Node) -> list[bool]:
    """For each call of the model from now on, whether it is for a gradient."""
    node.on("score", PACKS)
    calls: list[bool] = []
    table = node.server.weights.skeleton.model.get_input_embeddings()
    table.register_forward_pre_hook(lambda *_: calls.append(torch.is_grad_enabled()))
    return calls


@pytest.mark.parametrize("family, kind", [
    ("mixtral", "q4_0"), ("gpt_oss", "lora"), ("qwen3_moe", "all"),
    *(at_night(family, "all") for family in FAMILIES if family != "qwen3_moe")])
def test_the_gradient_is_that_of_transformers_however_a_batch_is_divided(
    models: Models, tmp_path: Path, family: str, kind: str
) -> None:
    node = Node(models(family, **ASKED), lora=kind != "all", base=kind)
    model = merged(node, node.values, tmp_path)
    plain = outputs(model, CHATS, output_router_logits=False).loss.item()
    loss = outputs(model, CHATS).loss
    assert (loss.item() > plain + COEFFICIENT) == (family != "glm4_moe")
    expected = gradient_of(loss, model, node)
    for change in "none", "short passes", "recomputation":
        if change == "recomputation":
            node.server.model.recompute()
        node.server.model.tokens = 512 if change == "none" else 24
        answer = node.on("gradient", PACKS)
        assert_same(node, answer["vector"], expected)
        assert answer["loss"] == pytest.approx(plain, abs=1e-5)
    assert node.on("score", PACKS)["loss"] == pytest.approx(plain, abs=1e-5)


@pytest.mark.parametrize("tokens, calls_without_gradient", [(96, 0), (48, 0), (16, 4)])
def test_accumulation_takes_the_mean_over_micro_batches(
    models: Models, tmp_path: Path, tokens: int, calls_without_gradient: int
) -> None:
    node = Node(models("mixtral", **ASKED), lora=False, tokens=tokens, micro_batches=2)
    model = merged(node, node.values, tmp_path)
    loss = (outputs(model, ROWS[:3]).loss + outputs(model, ROWS[3:]).loss) / 2
    calls = watch_calls(node)
    seen = node.on("gradient", batch(*([row] for row in ROWS)))["vector"]
    assert_same(node, seen, gradient_of(loss, model, node))
    assert calls.count(False) == calls_without_gradient


@pytest.mark.parametrize("family", ["qwen3_5_moe", "qwen3_vl_moe"])
def test_a_multimodal_model_has_these_settings_with_those_of_its_text(
    tmp_path: Path, family: str
) -> None:
    usual = tiny_models.MODELS["qwen3_5"][1]
    experts = dict(num_experts=4, num_experts_per_tok=2, moe_intermediate_size=32, **ASKED)
    text = usual["text_config"] | experts | dict(shared_expert_intermediate_size=32)
    if family == "qwen3_vl_moe":
        del text["layer_types"]
        text["rope_parameters"] = dict(rope_theta=1e4, mrope_section=[8, 4, 4])
    config = transformers.AutoConfig.for_model(family, **usual | dict(text_config=text))
    torch.manual_seed(0)
    saved = transformers.AutoModelForImageTextToText.from_config(config, dtype=torch.bfloat16)
    saved.save_pretrained(tmp_path / "model")
    node = Node(tmp_path / "model", lora=False, tokens=48)
    model = merged(node, node.values, tmp_path / "merged")
    counted = sum(len(tokens) - prompt for tokens, prompt in CHATS)
    loss = -sum(log_probability(model, example) for example in CHATS) / counted
    expected = gradient_of(loss + COEFFICIENT * outputs(model, CHATS).aux_loss, model, node)
    assert error(node.on("gradient", PACKS)["vector"], expected) < 1e-4


def test_padding_does_not_count_in_a_model_that_computes_its_own_logits(
    models: Models, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(head.Head, "find", lambda *_: None)
    monkeypatch.setattr(devices.Device, "padded", staticmethod(devices.few_lengths))
    node = Node(models("mixtral", **ASKED), lora=False)
    model = merged(node, node.values, tmp_path)
    expected = gradient_of(outputs(model, CHATS).loss, model, node)
    assert_same(node, node.on("gradient", PACKS)["vector"], expected)


def test_trials_of_the_model_do_not_count(models: Models, tmp_path: Path) -> None:
    with sdpa_kernel(SDPBackend.MATH):  # Attention by rows is then first tried within a pass.
        node = Node(models("mixtral", **ASKED), lora=False)
    model = merged(node, node.values, tmp_path)
    expected = gradient_of(outputs(model, CHATS).loss, model, node)
    assert_same(node, node.on("gradient", PACKS)["vector"], expected)


@pytest.mark.parametrize("objective", [
    "pairs", at_night("packed groups"), at_night("groups after a prefix")])
def test_other_objectives_get_the_same_term(models: Models, tmp_path: Path, objective: str) -> None:
    prompt, answers = chat(1, 12)[0], [[5, 6, 7], [8, 9], [5, 6, 10, 11]]
    group = Group(prompt, answers, [[-6.0] * len(a) for a in answers], [1.0, -0.5, -0.5])
    chats = [(prompt + answer, len(prompt)) for answer in answers]
    if objective == "pairs":
        chats = [chat(1, 9), chat(2, 7), chat(1, 6), chat(3, 12)]

    def gradient(node: Node) -> torch.Tensor:
        if objective == "pairs":
            node.server.model.tokens = 16
            node.ask("dpo", (0.9 * node.flat(node.values)).numpy().tobytes(), beta=0.3)
            return node.on("gradient", PAIRS)["vector"]
        if objective == "groups after a prefix":
            node.server.model.packable = 0
        node.ask("grpo", temperature=1, epsilon=0.2, epsilon_high=0.2, beta=0)
        return node.on_groups("gradient", [group], terms=9)["vector"]

    node = Node(models("mixtral", **ASKED), lora=False)
    added = gradient(node) - gradient(Node(models("mixtral"), lora=False))
    model = merged(node, node.values, tmp_path)
    expected = gradient_of(COEFFICIENT * outputs(model, chats).aux_loss, model, node)
    assert error(added, expected) < 1e-3


@pytest.mark.parametrize("family, config, from_scratch, balances, kind, said", [
    ("mixtral", ASKED, False, True, "note", "coefficient 0.5 of config.json; reported losses"),
    ("mixtral", dict(router_aux_loss_coef=0.5), True, True, "note", "the routers are new"),
    ("mixtral", dict(router_aux_loss_coef=0.5), False, False, "note", '"output_router_logits"'),
    at_night("mixtral", ASKED | dict(router_aux_loss_coef=0.0), True, False, "caution", "is 0"),
    ("glm4_moe", {}, True, False, "caution", "has none for the family glm4_moe"),
    at_night("glm4_moe", {}, False, False, "note", "has none for the family glm4_moe"),
])
def test_a_run_says_whether_it_balances(
    models: Models, tmp_path: Path, family: str, config: dict[str, Any], from_scratch: bool,
    balances: bool, kind: str, said: str,
) -> None:
    node = Node(models(family, **config), lora=False, from_scratch=from_scratch)
    model = merged(node, node.values, tmp_path)
    loss = outputs(model, CHATS, output_router_logits=balances).loss
    assert_same(node, node.on("gradient", PACKS)["vector"], gradient_of(loss, model, node))
    traced = node.trace(1, 4)
    assert "failure" not in traced and said in traced.pop(f"router_{kind}")
    assert not traced.get("router_note") and not traced.get("router_caution")


def test_a_dense_model_hears_nothing_of_experts(tmp_path: Path) -> None:
    config = transformers.AutoConfig.for_model("mistral", **SIZES)
    transformers.AutoModelForCausalLM.from_config(config).save_pretrained(tmp_path)
    traced = Node(tmp_path, lora=False, from_scratch=True).trace(1, 4)
    assert not traced["router_note"] and not traced["router_caution"]


class Products(TorchDispatchMode):
    """Collects the types of the operands of the experts' products."""

    def __init__(self) -> None:
        super().__init__()
        self.types: list[torch.dtype] = []

    def __torch_dispatch__(self, op: Any, _: Any, args: Any = (), kwargs: Any = None) -> Any:
        if op is torch.ops.aten._grouped_mm.default:
            self.types += [operand.dtype for operand in args[:2]]
        return op(*args, **kwargs or {})


@pytest.mark.parametrize("family, precision, width, expected", [
    ("mixtral", "bfloat16", 32, {torch.bfloat16}),  # Each expert has matrices of its own.
    at_night("gpt_oss", "bfloat16", 32, {torch.bfloat16}),  # They are stored as one.
    at_night("mixtral", "float16", 32, {torch.float16}),
    # `grouped_mm` would refuse the rows of 24 bytes in the second matrix.
    ("mixtral", "bfloat16", 12, {torch.bfloat16, torch.float32}),
])
def test_experts_multiply_in_the_precision_of_the_run(
    models: Models, family: str, precision: str, width: int, expected: set[torch.dtype]
) -> None:
    folder = models(family, **ASKED, intermediate_size=width, num_experts_per_tok=4)
    node = Node(folder, lora=False, precision=precision)
    node.server.model.packable = 0  # Its trials would multiply too.
    node.on("score", PACKS)
    with Products() as products:
        seen = node.on("gradient", PACKS)["vector"]
    assert len(products.types) >= 2 * 12 and set(products.types) == expected
    assert 0 < error(seen, Node(folder, lora=False).on("gradient", PACKS)["vector"]) < 0.15


@pytest.mark.parametrize("precision, copy", [("float32", 4), ("bfloat16", 2)])
def test_trained_experts_take_one_copy_in_the_precision_of_their_products(
    models: Models, precision: str, copy: int
) -> None:
    layers = 8
    folder = models("mixtral", **ASKED, intermediate_size=256, num_hidden_layers=layers)
    node = Node(folder, lora=False, precision=precision)
    weights = sum(t.numel() for name, t in node.values.items() if "experts" in name)
    traced = node.trace(1, 4)
    assert traced["weights"] < weights / 100
    # One layer at a time is converted, or has a gradient.
    assert copy < traced["activations"] / weights < copy + 8 / layers
    assert allocated_in_a_step(node, 1, 4) / weights < copy + 8 / layers


def test_a_model_that_is_replaced_frees_its_experts(models: Models) -> None:
    node = Node(models("mixtral", **ASKED), lora=False)
    node.on("gradient", PACKS)
    experts = node.server.weights.skeleton.model.get_decoder().layers[0].mlp.experts
    copy = weakref.ref(experts.down_proj)
    del experts
    node.build("bfloat16")
    assert copy() is None


def test_balancing_never_waits_for_a_device(
    models: Models, monkeypatch: pytest.MonkeyPatch
) -> None:
    with as_gpu(monkeypatch) as device:
        node = Node(models("mixtral", **ASKED), False, "float32", device="meta", tokens=32)
        model = node.server.model
        model.packable, model._head = 0, head.Head(model._output, model.weights.scratch, 1, None)
        node.ask("optimize", **ADAMW)
        device.waits = 0
        node.on("step", PACKS, rate=1e-3)
    assert device.waits == 0

"""Every family and kind of adapter gives the loss that transformers and PEFT give, both ways."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from typing import Any

import peft
import pytest
import torch
import transformers
from safetensors.torch import load_file, save_file

from launcher import settings
from oracle import CONTEXT, expected_loss, load, our_loss
from resident import Resident
from samples import STORIES, save_model, write_text

#: Rounding in float32 stays well below this, and any one feature changes the loss by far more.
TOLERANCE = 2e-5
WINDOWS = ["sliding_attention", "full_attention"]

#: The family, what its configuration class is given, and what is then changed in config.json.
MODELS: dict[str, tuple[str, dict[str, Any], dict[str, Any]]] = {
    "llama with biases and Llama 3's RoPE": (
        "llama", dict(attention_bias=True, mlp_bias=True, head_dim=12),
        dict(original_max_position_embeddings=16, rope_parameters=dict(
            rope_type="llama3", rope_theta=500.0, factor=8.0, low_freq_factor=1.0,
            high_freq_factor=4.0, original_max_position_embeddings=64)),
    ),
    "llama that is said to be tied, with rope_scaling beside rope_parameters": (
        "llama", {},
        dict(tie_word_embeddings=True, rope_scaling=dict(type="linear", factor=3.0, rope_theta=90)),
    ),
    "mistral": ("mistral", dict(sliding_window=5), {}),
    "mistral with layer_types": ("mistral", dict(sliding_window=5), dict(layer_types=WINDOWS)),
    "qwen2": ("qwen2", dict(use_sliding_window=True, sliding_window=5, max_window_layers=1), {}),
    "qwen3": (
        "qwen3",
        dict(tie_word_embeddings=True, use_sliding_window=True, sliding_window=5,
             layer_types=WINDOWS),
        {},
    ),
    "gpt2": ("gpt2", dict(n_inner=40), {}),
    "smollm3 with YaRN": (
        "smollm3", dict(pad_token_id=None, no_rope_layers=[1, 0]),
        dict(rope_scaling=dict(type="yarn", factor=16.0, original_max_position_embeddings=16)),
    ),
    "granite": ("granite", dict(
        embedding_multiplier=3.0, attention_multiplier=0.2, residual_multiplier=0.4,
        logits_scaling=2.0), {}),
    "olmo2": ("olmo2", {}, {}),
}

#: The family, whether it is tied, and the adapter's configuration.
ADAPTERS: dict[str, tuple[str, bool, dict[str, Any]]] = {
    "patterns, rsLoRA and chosen layers": ("llama", False, dict(
        target_modules=["q_proj", "v_proj", "down_proj"], layers_to_transform=[1], use_rslora=True,
        rank_pattern={"v_proj": 2}, alpha_pattern={r"layers\.1\..*down_proj": 3},
    )),
    "a regular expression with the head and embeddings of a tied model": ("qwen3", True, dict(
        target_modules=r".*\.(k|up)_proj|lm_head|.*embed_tokens", exclude_modules=["0.mlp.up_proj"],
    )),
    "all-linear and modules_to_save of a tied model": ("qwen2", True, dict(
        target_modules="all-linear",
        modules_to_save=["lm_head", "norm", "layers.0.self_attn.v_proj"],
    )),
    "trainable tokens of a tied model": ("qwen3", True, dict(
        target_modules=["v_proj"], trainable_token_indices=[265, 2, 261],
    )),
    "Phi-3's fused matrices": ("phi3", False, dict(target_modules="all-linear")),
    "GPT-2's tables, head and norms": ("gpt2", True, dict(
        target_modules=["attn.c_proj", "c_fc", "wte", "wpe", "lm_head"], fan_in_fan_out=True,
        modules_to_save=["ln_1"],
    )),
}


@pytest.fixture
def text(tmp_path: Path) -> Path:
    return write_text(tmp_path / "measured.txt", count=20, seed=1)


def base_model(
    folder: Path, family: str, dtype: torch.dtype = torch.float32, **config: Any
) -> Path:
    """A model whose biases and norms are random too, so that none can be skipped unnoticed."""
    weights = save_model(folder, family, **config) / "model.safetensors"
    tensors = {
        name: (tensor + 0.2 * torch.randn_like(tensor) if tensor.dim() == 1 else tensor).to(dtype)
        for name, tensor in load_file(weights).items()
    }
    save_file(tensors, weights, {"format": "pt"})
    change(folder / "config.json", dtype=str(dtype).removeprefix("torch."))
    return folder


def change(file: Path, **values: Any) -> None:
    file.write_text(json.dumps({**json.loads(file.read_text()), **values}))


def save_adapter(folder: Path, base: Path, tokens: int | None = None, **config: Any) -> Path:
    """An adapter as after training, without a tokenizer."""
    described = peft.LoraConfig(task_type="CAUSAL_LM", r=4, lora_alpha=6, **config)
    model = peft.get_peft_model(load(base, tokens=tokens), described)
    with torch.no_grad():
        for parameter in model.parameters():
            if parameter.requires_grad:
                parameter += 0.2 * torch.randn_like(parameter)
    model.save_pretrained(folder)
    return folder


def train(resident: Resident, model: Path, values: dict[str, object]) -> Path:
    """The checkpoint of a short run beside the model. A simulation trains alike, and sooner."""
    data = write_text(model.parent / "train.txt", count=300)
    run = model.parent / "run"
    sizes = {"model.context": CONTEXT, "model.batch": 2, "compute.precision": "float32"}
    resident.run(
        "simulate", "--model", model, "--data", data, "--workers", 1, "--tokens", 1500,
        "--out", run, *settings({**sizes, "inner.rate": 0.003, **values}),
    )
    return max((run / "checkpoints").glob("version-*"))


def loss(text: Path, model: Path, adapter: Path | None = None, tokens: int | None = None) -> float:
    return expected_loss(load(model, adapter, tokens), STORIES, text)


def close_to(value: float) -> Any:
    return pytest.approx(value, abs=TOLERANCE)


@pytest.mark.parametrize("name", MODELS)
def test_a_model_has_the_loss_that_transformers_computes(
    resident: Resident, tmp_path: Path, text: Path, name: str
) -> None:
    family, config, changes = MODELS[name]
    model = base_model(tmp_path / "model", family, **config)
    change(model / "config.json", **changes)
    assert our_loss(resident, model, text) == close_to(loss(text, model))


@pytest.mark.parametrize("name", [list(MODELS)[1], "gpt2"])
def test_transformers_loads_a_trained_model_and_its_export_in_the_original_type(
    resident: Resident, tmp_path: Path, text: Path, name: str
) -> None:
    family, config, changes = MODELS[name]
    model = base_model(tmp_path / "model", family, torch.bfloat16, **config)
    change(model / "config.json", **changes)
    checkpoint = train(resident, model, {})
    trained = loss(text, checkpoint)
    assert trained < loss(text, model) - 0.1
    assert our_loss(resident, checkpoint, text) == close_to(trained)

    resident.run("checkpoint", "export", checkpoint, tmp_path / "export")
    exported = load_file(tmp_path / "export/model.safetensors")
    for key, tensor in load_file(checkpoint / "model.safetensors").items():
        assert exported[key].dtype == torch.bfloat16
        assert torch.equal(exported[key], tensor.bfloat16())
    assert loss(text, tmp_path / "export") == pytest.approx(trained, abs=0.02)


@pytest.mark.parametrize("name", ADAPTERS)
def test_an_adapter_has_the_loss_that_peft_computes_and_is_trained_on(
    resident: Resident, tmp_path: Path, text: Path, name: str
) -> None:
    family, tied, config = ADAPTERS[name]
    base = base_model(tmp_path / "base", family, tie_word_embeddings=tied, pad_token_id=None)
    adapter = save_adapter(tmp_path / "adapter", base, **config)
    given = loss(text, base, adapter)
    assert abs(given - loss(text, base)) > 100 * TOLERANCE
    assert our_loss(resident, adapter, text) == close_to(given)

    checkpoint = train(resident, adapter, {"model.lora.rank": 4, "inner.rate": 0.006})
    before = load_file(adapter / "adapter_model.safetensors")
    for key, tensor in load_file(checkpoint / "adapter_model.safetensors").items():
        # Every tensor has moved, but from where it was.
        assert 0 < (tensor - before[key]).norm() < 0.5 * before[key].norm(), key
    shutil.rmtree(adapter)
    trained = loss(text, base, checkpoint)
    assert trained < given - 0.05
    assert our_loss(resident, checkpoint, text) == close_to(trained)

    resident.run("checkpoint", "export", checkpoint, tmp_path / "export")
    assert loss(text, tmp_path / "export") == close_to(trained)


def test_an_adapter_with_added_tokens_is_merged_into_a_base_that_has_moved(
    resident: Resident, tmp_path: Path, text: Path
) -> None:
    base = base_model(tmp_path / "base", "llama")
    adapter = save_adapter(tmp_path / "adapter", base, 520, modules_to_save=["embed_tokens"])
    moved = base.rename(tmp_path / "moved")
    resident.run("checkpoint", "export", adapter, tmp_path / "export", "--base", moved)
    assert loss(text, tmp_path / "export") == close_to(loss(text, moved, adapter, 520))


@pytest.mark.parametrize("family, targets", [("gpt2", "attn"), ("mistral", "layers.1")])
def test_peft_loads_new_adapters_for_a_part_of_the_model(
    resident: Resident, tmp_path: Path, text: Path, family: str, targets: str
) -> None:
    base = base_model(tmp_path / "base", family)
    checkpoint = train(resident, base, {"model.lora.rank": 2, "model.lora.targets": targets})
    trained = loss(text, base, checkpoint)
    assert trained < loss(text, base) - 0.05
    resident.run("checkpoint", "export", checkpoint, tmp_path / "export")
    assert loss(text, tmp_path / "export") == close_to(trained)


def test_the_text_model_of_a_multimodal_gemma_gets_adapters_that_peft_loads(
    resident: Resident, tmp_path: Path, text: Path
) -> None:
    base = base_model(tmp_path / "base", "gemma3_text", sliding_window=5, layer_types=WINDOWS)
    inner = load(base)
    eyes = dict(hidden_size=8, intermediate_size=8, num_hidden_layers=1, num_attention_heads=1,
                image_size=16, patch_size=8)
    whole = transformers.AutoModelForCausalLM.from_config(transformers.AutoConfig.for_model(
        "gemma3", text_config=inner.config.to_dict(), vision_config=eyes, mm_tokens_per_image=4))
    whole.model.language_model.load_state_dict(inner.model.state_dict())
    whole.save_pretrained(base)
    # As in Google's tokenizer, the token for images lies beyond the text model's vocabulary.
    tokenizer = transformers.AutoTokenizer.from_pretrained(STORIES)
    tokenizer.add_special_tokens({"additional_special_tokens": ["<image_soft_token>"]})
    tokenizer.save_pretrained(base)

    checkpoint = train(resident, base, {"model.lora.rank": 2, "model.lora.targets": "all"})
    trained = loss(text, base, checkpoint)
    assert trained < loss(text, base) - 0.05
    assert our_loss(resident, checkpoint, text) == close_to(trained)
    resident.run("checkpoint", "export", checkpoint, tmp_path / "export")
    assert loss(text, tmp_path / "export") == close_to(trained)

"""Makes a tiny random model of each family, and records what transformers computes with it.

Each folder gets config.json and model.safetensors as transformers 5 saves them, config-4.json in
the form of transformers 4 with its defaults left out, and expected.safetensors with the logits
after each token of TEXT, its loss, and the gradient of each tensor.

usage: python3 record.py
"""

import json
from pathlib import Path
from typing import Any

import torch
import transformers
from safetensors.torch import save_file

TEXT = [3, 7, 1, 9, 9, 4, 11, 2, 6, 10, 5, 8, 3]
SHAPE = dict(
    vocab_size=12, hidden_size=16, intermediate_size=6, num_hidden_layers=2, num_attention_heads=2,
    num_key_value_heads=1, max_position_embeddings=32, pad_token_id=0, bos_token_id=1,
    eos_token_id=2,
)
MODELS: dict[str, dict[str, Any]] = {
    "gemma3": dict(
        model_type="gemma3_text", head_dim=6, query_pre_attn_scalar=11, sliding_window=4,
        sliding_window_pattern=2, rope_local_base_freq=30.0,
        rope_scaling=dict(rope_type="linear", factor=8.0),
    ),
    "smollm3": dict(
        model_type="smollm3", no_rope_layer_interval=2, use_sliding_window=True, sliding_window=4,
        rope_scaling=dict(type="yarn", factor=4.0, original_max_position_embeddings=8),
    ),
    "phi3": dict(
        model_type="phi3", partial_rotary_factor=0.75, sliding_window=5,
        original_max_position_embeddings=8,
        rope_scaling=dict(type="longrope", short_factor=[1, 1.2, 1.5], long_factor=[1.5, 4, 9]),
    ),
    "granite": dict(
        model_type="granite", embedding_multiplier=3.0, attention_multiplier=0.2,
        residual_multiplier=0.4, logits_scaling=2.0, tie_word_embeddings=True, mlp_bias=True,
    ),
    "olmo2": dict(model_type="olmo2", num_attention_heads=4, num_key_value_heads=2),
    "yarn": dict(
        model_type="qwen2", rope_theta=20.0,
        rope_scaling=dict(
            rope_type="yarn", factor=2.0, original_max_position_embeddings=16, beta_fast=2.0,
            beta_slow=0.4, mscale=3.0, mscale_all_dim=0.5, truncate=False,
        ),
    ),
}


def record(folder: Path, values: dict[str, Any]) -> None:
    folder.mkdir(exist_ok=True)
    for name in ("config-4.json", "config.json"):
        (folder / name).write_text(json.dumps({**SHAPE, **values}, indent=2) + "\n")
    torch.manual_seed(0)
    config = transformers.AutoConfig.from_pretrained(folder)
    model = transformers.AutoModelForCausalLM.from_config(config).eval()
    with torch.no_grad():
        for parameter in model.parameters():
            parameter += 0.3 * torch.randn_like(parameter)
    model.save_pretrained(folder)
    (folder / "generation_config.json").unlink()

    text = torch.tensor(TEXT)
    # One at a time, since LongRoPE depends on the length of the text.
    with torch.no_grad():
        logits = torch.stack([model(text[None, :n]).logits[0, -1] for n in range(1, len(TEXT))])
    loss = torch.nn.functional.cross_entropy(model(text[None, :-1]).logits[0], text[1:])
    loss.backward()
    expected = {name: parameter.grad for name, parameter in model.named_parameters()}
    expected.update(logits=logits, loss=loss.detach()[None])
    save_file(expected, folder / "expected.safetensors")


for family, own in MODELS.items():
    record(Path(__file__).parent / family, own)

"""Models with the sizes of published ones, for tests that cannot download these.

The sizes were written down by hand, and are no copies of the models' config.json. What is left out
has the default of transformers.
"""

from __future__ import annotations

import json
import struct
from pathlib import Path
from typing import Any

import torch
import transformers

import tiny_models

_TOKENS = dict(pad_token_id=0, bos_token_id=None, eos_token_id=2, tie_word_embeddings=True)


def qwen3_4b(layers: int = 36) -> Any:
    return transformers.Qwen3Config(
        architectures=["Qwen3ForCausalLM"], vocab_size=151936, hidden_size=2560,
        intermediate_size=9728, num_hidden_layers=layers, num_attention_heads=32,
        num_key_value_heads=8, head_dim=128, **_TOKENS)


def qwen3_5_4b(layers: int = 32) -> Any:
    return transformers.Qwen3_5Config(
        architectures=["Qwen3_5ForConditionalGeneration"], tie_word_embeddings=True,
        text_config=dict(
            vocab_size=248320, hidden_size=2560, intermediate_size=9216, num_hidden_layers=layers,
            num_attention_heads=16, num_key_value_heads=4, head_dim=256,
            linear_num_key_heads=16, linear_num_value_heads=32, **_TOKENS),
        vision_config=dict(
            depth=layers * 3 // 4, hidden_size=1024, intermediate_size=4096, out_hidden_size=2560))


def gemma4_e2b(layers: int = 35) -> Any:
    period = min(5, layers // 2)
    return transformers.Gemma4Config(
        architectures=["Gemma4ForConditionalGeneration"],
        text_config=dict(
            hidden_size=1536, intermediate_size=6144, num_hidden_layers=layers,
            layer_types=[
                "sliding_attention" if (i + 1) % period else "full_attention"
                for i in range(layers)],
            num_attention_heads=8, num_key_value_heads=1, num_kv_shared_layers=layers * 4 // 7,
            use_double_wide_mlp=True, final_logit_softcapping=30.0, **_TOKENS),
        vision_config=dict(num_hidden_layers=layers * 16 // 35),
        audio_config=dict(num_hidden_layers=layers * 12 // 35))


def save(folder: Path, config: Any, random: bool) -> Path:
    """Writes a model in bfloat16. Unless its weights are random, they are a hole in their file."""
    with torch.device("meta"):
        tensors = getattr(transformers, config.architectures[0])(config).state_dict()
    del tensors["lm_head.weight"]
    config.save_pretrained(folder)
    tiny_models.tokenizer().save_pretrained(folder)
    header, end = {}, 0
    for name, tensor in tensors.items():
        start, end = end, end + 2 * tensor.numel()
        header[name] = dict(dtype="BF16", shape=tensor.shape, data_offsets=[start, end])
    text = json.dumps(header).encode()
    text += b" " * (-len(text) % 8)
    noise = 0.02 * torch.randn(1_000_003, generator=torch.Generator().manual_seed(0))
    piece = noise.bfloat16().view(torch.uint8).numpy().tobytes()
    with (folder / "model.safetensors").open("wb") as file:
        file.write(struct.pack("<Q", len(text)) + text)
        file.writelines(piece for _ in range(0, end if random else 0, len(piece)))
        file.truncate(8 + len(text) + end)
    return folder

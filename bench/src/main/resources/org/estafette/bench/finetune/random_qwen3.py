"""Writes a model of Qwen3's shape with random bfloat16 weights, one row at a time.

Usage: random_qwen3.py 0.6b|4b OUT
"""

import json
import math
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path

import numpy as np
from huggingface_hub import hf_hub_download

#: Width, inner width, layers and heads.
SIZES = {"0.6b": (1024, 3072, 28, 16), "4b": (2560, 9728, 36, 32)}
VOCABULARY, KEY_HEADS, HEAD = 151_936, 8, 128
#: Any tokenizer with a smaller vocabulary serves, and the benchmark has this one already.
TOKENIZER = "HuggingFaceTB/SmolLM2-135M-Instruct"
BFLOAT16_ONE = 0x3F80
Shape = tuple[int, ...]


def tensors(width: int, inner: int, layers: int, heads: int) -> Iterator[tuple[str, Shape]]:
    yield "model.embed_tokens.weight", (VOCABULARY, width)
    yield "model.norm.weight", (width,)
    block: dict[str, Shape] = {
        "input_layernorm": (width,), "post_attention_layernorm": (width,),
        "self_attn.q_norm": (HEAD,), "self_attn.k_norm": (HEAD,),
        "self_attn.q_proj": (heads * HEAD, width), "self_attn.o_proj": (width, heads * HEAD),
        "self_attn.k_proj": (KEY_HEADS * HEAD, width),
        "self_attn.v_proj": (KEY_HEADS * HEAD, width),
        "mlp.gate_proj": (inner, width), "mlp.up_proj": (inner, width),
        "mlp.down_proj": (width, inner)}
    for layer in range(layers):
        for name, shape in block.items():
            yield f"model.layers.{layer}.{name}.weight", shape


def header(shapes: dict[str, Shape]) -> bytes:
    entries: dict[str, object] = {"__metadata__": {"format": "pt"}}
    end = 0
    for name, shape in shapes.items():
        start, end = end, end + 2 * math.prod(shape)
        entries[name] = {"dtype": "BF16", "shape": shape, "data_offsets": [start, end]}
    text = json.dumps(entries).encode()
    text += b" " * (-len(text) % 8)
    return len(text).to_bytes(8, "little") + text


def write_weights(file: Path, shapes: dict[str, Shape]) -> None:
    """Rows are cut from one pool at random places: drawing every number would take minutes."""
    random = np.random.default_rng(1)
    normal = 0.02 * random.standard_normal(1 << 22, dtype=np.float32)
    pool = (normal.view(np.uint32) >> 16).astype("<u2")
    with file.open("wb", buffering=1 << 22) as out:
        out.write(header(shapes))
        for shape in shapes.values():
            if len(shape) == 1:
                out.write(np.full(shape, BFLOAT16_ONE, "<u2").tobytes())
                continue
            rows, columns = shape
            for start in random.integers(len(pool) - columns, size=rows).tolist():
                out.write(pool[start:start + columns].data)


def main(size: str, out: str) -> None:
    width, inner, layers, heads = SIZES[size]
    partial = Path(out + ".partial")
    partial.mkdir(parents=True, exist_ok=True)
    for name in ("tokenizer.json", "tokenizer_config.json"):
        shutil.copyfile(hf_hub_download(TOKENIZER, name), partial / name)
    (partial / "config.json").write_text(json.dumps({
        "architectures": ["Qwen3ForCausalLM"], "model_type": "qwen3", "dtype": "bfloat16",
        "hidden_size": width, "intermediate_size": inner, "num_hidden_layers": layers,
        "num_attention_heads": heads, "num_key_value_heads": KEY_HEADS, "head_dim": HEAD,
        "vocab_size": VOCABULARY, "max_position_embeddings": 40_960, "hidden_act": "silu",
        "rms_norm_eps": 1e-6, "rope_theta": 1_000_000, "tie_word_embeddings": True,
    }), encoding="utf-8")
    write_weights(partial / "model.safetensors", dict(tensors(width, inner, layers, heads)))
    partial.rename(out)


if __name__ == "__main__":
    main(*sys.argv[1:])

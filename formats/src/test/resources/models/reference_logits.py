"""Logits of a language model's folder, computed with numpy alone.

Independent of the product: it reads config.json and the safetensors files by itself, and follows the
modelling code of Hugging Face transformers (Apache License 2.0) for gpt2, llama, mistral, qwen2 and
qwen3, in float64.

usage: python3 reference_logits.py FOLDER TOKEN...    prints one line of logits for each token
"""

import json
import math
import sys
from pathlib import Path
from typing import Any

import numpy as np
from numpy.typing import NDArray

Array = NDArray[np.float64]
Weights = dict[str, Array]


def tensors(file: Path) -> Weights:
    """All tensors of a safetensors file."""
    content = file.read_bytes()
    length = int.from_bytes(content[:8], "little")
    header = json.loads(content[8 : 8 + length])
    found: Weights = {}
    for name, entry in header.items():
        if name == "__metadata__":
            continue
        begin, end = (8 + length + offset for offset in entry["data_offsets"])
        data = content[begin:end]
        if entry["dtype"] == "BF16":
            halves = np.frombuffer(data, dtype="<u2").astype(np.uint32)
            values = (halves << 16).view(np.float32)
        else:
            values = np.frombuffer(data, dtype={"F16": "<f2", "F32": "<f4"}[entry["dtype"]])
        found[name] = values.astype(np.float64).reshape(entry["shape"])
    return found


def weights(folder: Path) -> Weights:
    """All tensors of a folder, which may have several files."""
    index = folder / "model.safetensors.index.json"
    if not index.exists():
        return tensors(folder / "model.safetensors")
    places: dict[str, str] = json.loads(index.read_text())["weight_map"]
    files = {name: tensors(folder / name) for name in set(places.values())}
    return {tensor: files[name][tensor] for tensor, name in places.items()}


def softmax(x: Array) -> Array:
    e = np.exp(x - x.max(axis=-1, keepdims=True))
    return e / e.sum(axis=-1, keepdims=True)


def attention(q: Array, k: Array, v: Array, window: int | None) -> Array:
    """Causal attention; q is heads x tokens x size, k and v may have fewer heads."""
    groups = q.shape[0] // k.shape[0]
    k, v = np.repeat(k, groups, axis=0), np.repeat(v, groups, axis=0)
    scores = q @ k.transpose(0, 2, 1) / math.sqrt(q.shape[-1])
    distance = np.arange(q.shape[1])[:, None] - np.arange(q.shape[1])[None, :]
    hidden = distance < 0
    if window is not None:
        hidden |= distance >= window
    return softmax(np.where(hidden, -np.inf, scores)) @ v


def heads(x: Array, size: int) -> Array:
    return x.reshape(x.shape[0], -1, size).transpose(1, 0, 2)


def joined(x: Array) -> Array:
    return x.transpose(1, 0, 2).reshape(x.shape[1], -1)


def layer_norm(x: Array, w: Weights, name: str) -> Array:
    normed = (x - x.mean(-1, keepdims=True)) / np.sqrt(x.var(-1, keepdims=True) + 1e-5)
    return normed * w[name + ".weight"] + w[name + ".bias"]


def gpt2(c: dict[str, Any], w: Weights, tokens: list[int]) -> Array:
    def conv(x: Array, name: str) -> Array:
        return x @ w[name + ".weight"] + w[name + ".bias"]

    x = w["transformer.wte.weight"][tokens] + w["transformer.wpe.weight"][: len(tokens)]
    for i in range(c["n_layer"]):
        h = f"transformer.h.{i}."
        q, k, v = np.split(conv(layer_norm(x, w, h + "ln_1"), h + "attn.c_attn"), 3, axis=-1)
        size = c["n_embd"] // c["n_head"]
        mixed = joined(attention(heads(q, size), heads(k, size), heads(v, size), None))
        x = x + conv(mixed, h + "attn.c_proj")
        u = conv(layer_norm(x, w, h + "ln_2"), h + "mlp.c_fc")
        u = 0.5 * u * (1 + np.tanh(math.sqrt(2 / math.pi) * (u + 0.044715 * u**3)))
        x = x + conv(u, h + "mlp.c_proj")
    tied = c.get("tie_word_embeddings", True)
    head = w["transformer.wte.weight" if tied else "lm_head.weight"]
    return layer_norm(x, w, "transformer.ln_f") @ head.T


def frequencies(c: dict[str, Any], size: int) -> Array:
    scaling = c.get("rope_parameters") or c.get("rope_scaling") or {}
    base = scaling.get("rope_theta", c.get("rope_theta", 10000.0))
    usual = 1.0 / base ** (np.arange(0, size, 2) / size)
    kind = scaling.get("rope_type", scaling.get("type", "default"))
    if kind == "linear":
        return usual / scaling["factor"]
    if kind == "llama3":
        old = scaling["original_max_position_embeddings"]
        low, high = scaling["low_freq_factor"], scaling["high_freq_factor"]
        wave = 2 * math.pi / usual
        smooth = np.clip((old / wave - low) / (high - low), 0, 1)
        return (1 - smooth) * usual / scaling["factor"] + smooth * usual
    return usual


def window(c: dict[str, Any], layer: int) -> int | None:
    if c["model_type"] == "mistral":
        return c.get("sliding_window", 4096)
    if c["model_type"] in ("qwen2", "qwen3") and c.get("use_sliding_window", False):
        if layer >= c.get("max_window_layers", 28):
            return c.get("sliding_window", 4096)
    return None


def llama(c: dict[str, Any], w: Weights, tokens: list[int]) -> Array:
    size = c.get("head_dim") or c["hidden_size"] // c["num_attention_heads"]
    angles = np.outer(np.arange(len(tokens)), frequencies(c, size))
    cos, sin = (np.concatenate([f(angles)] * 2, axis=-1) for f in (np.cos, np.sin))

    def rms(x: Array, name: str) -> Array:
        scale = 1 / np.sqrt((x**2).mean(-1, keepdims=True) + c["rms_norm_eps"])
        return x * scale * w[name + ".weight"]

    def linear(x: Array, name: str) -> Array:
        y = x @ w[name + ".weight"].T
        return y + w[name + ".bias"] if name + ".bias" in w else y

    def rotated(x: Array) -> Array:
        half = size // 2
        return x * cos + np.concatenate([-x[..., half:], x[..., :half]], axis=-1) * sin

    x = w["model.embed_tokens.weight"][tokens]
    for i in range(c["num_hidden_layers"]):
        h = f"model.layers.{i}."
        normed = rms(x, h + "input_layernorm")
        q, k, v = (heads(linear(normed, f"{h}self_attn.{n}_proj"), size) for n in "qkv")
        if h + "self_attn.q_norm.weight" in w:
            q, k = rms(q, h + "self_attn.q_norm"), rms(k, h + "self_attn.k_norm")
        mixed = joined(attention(rotated(q), rotated(k), v, window(c, i)))
        x = x + linear(mixed, h + "self_attn.o_proj")
        normed = rms(x, h + "post_attention_layernorm")
        gate = linear(normed, h + "mlp.gate_proj")
        gate = gate / (1 + np.exp(-gate))
        x = x + linear(gate * linear(normed, h + "mlp.up_proj"), h + "mlp.down_proj")
    tied = c.get("tie_word_embeddings", False)
    return rms(x, "model.norm") @ w["model.embed_tokens.weight" if tied else "lm_head.weight"].T


def main() -> None:
    folder = Path(sys.argv[1])
    config = json.loads((folder / "config.json").read_text())
    compute = gpt2 if config["model_type"] == "gpt2" else llama
    for row in compute(config, weights(folder), [int(token) for token in sys.argv[2:]]):
        print(" ".join(f"{value:.7g}" for value in row))


main()

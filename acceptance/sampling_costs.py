"""Prints the rows of `dev/bench sampling` as JSON. The tests hold the counts to their goals."""

from __future__ import annotations

import ctypes
import json
import multiprocessing
import re
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import numpy as np
import torch
import transformers

import engine_node
import tiny_models
from engine_node import Node
from played_graphs import Tape, graphs

MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct"
PROBLEMS, GROUP, TOKENS = 8, 8, 128


def request(problems: int, group: int, tokens: int, prompt: int = 9) -> tuple[Any, ...]:
    random = np.random.default_rng(0)
    texts = [random.integers(3, 380, prompt + i).tolist() for i in range(problems)]
    prompts = [text for text in texts for _ in range(group)]
    return prompts, random.random((len(prompts), tokens)), 1, []


def operations(folder: Path) -> tuple[int, int]:
    """Those of a token of Qwen3-0.6B in bfloat16: within the recorded step, and outside it."""
    config = transformers.Qwen3Config(**tiny_models.MODELS["qwen3"][1] | {"num_hidden_layers": 28})
    transformers.Qwen3ForCausalLM(config).bfloat16().save_pretrained(folder)
    counts = []
    with graphs() as tapes:
        node = Node(folder, precision="bfloat16")
        node.sample(*request(2, 1, 3))
        for tokens in 2, 3:
            with Tape() as outside:
                node.sample(*request(2, 1, tokens))
            counts.append(len(outside.calls))
    return len(tapes[0].calls), counts[1] - counts[0]


def shapes(model: Path) -> int:
    """Of the steps for 64 answers, which end one by one within 1,000 tokens."""
    prompts, numbers, *rest = request(8, 8, 1000)
    with graphs() as tapes:
        Node(model).sample(prompts, [n[: 1000 // (i + 1)] for i, n in enumerate(numbers)], *rest)
    return len(tapes)


def passes(model: Path) -> int:
    """For 8 problems of 20 tokens, after the trials."""
    node, seen = Node(model), []
    node.sample(*request(2, 1, 1))
    node.server.weights.skeleton.model.register_forward_pre_hook(lambda *_: seen.append(1))
    node.sample(*request(8, 8, 20))
    return len(seen)


def _ours() -> Callable[[int], object]:
    engine_node.RANK = 16
    node = Node(Path(transformers.utils.cached_file(MODEL, "model.safetensors")).parent, tokens=256)
    node.ask("put", (0.1 * node.flat(node.values)).numpy().tobytes())
    node.ask("limit", cache=1 << 30, share=0, prepacked=3 << 29)
    del node.tensors, node.base
    return lambda tokens: node.sample(*request(PROBLEMS, GROUP, tokens, 40))


def _theirs(cache: str) -> Callable[[int], object]:
    import peft

    base = transformers.AutoModelForCausalLM.from_pretrained(MODEL, dtype=torch.float32)
    adapters = peft.LoraConfig(r=16, target_modules="all-linear")
    model = peft.get_peft_model(base, adapters).merge_and_unload()
    model.generation_config.eos_token_id = None
    prompts = list(map(torch.tensor, request(PROBLEMS, GROUP, 1, 40)[0]))
    ids = torch.nn.utils.rnn.pad_sequence(prompts, True, padding_side="left")
    return torch.inference_mode()(lambda tokens: model.generate(
        ids, attention_mask=ids > 0, max_new_tokens=tokens, do_sample=True, top_k=0,
        cache_implementation=cache))


def timed(row: str) -> dict[str, float]:
    """After a warm-up, on all cores. The peak leaves out the loading."""
    cores = torch.get_num_threads()
    write = _ours() if row == "estafette" else _theirs(row.removeprefix("transformers-"))
    torch.set_num_threads(cores)
    write(2)
    ctypes.CDLL(None).malloc_trim(0)
    Path("/proc/self/clear_refs").write_text("5")
    began = time.perf_counter()
    write(TOKENS)
    [peak] = re.findall(r"VmHWM:\s*(\d+)", Path("/proc/self/status").read_text())
    return {"seconds": time.perf_counter() - began, "peak_bytes": 1024 * int(peak)}


def main(folder: Path) -> None:
    recorded, outside = operations(folder / "deep")
    rows: dict[str, Any] = {"operations": recorded + outside, "operations_outside": outside}
    rows["shapes"] = shapes(tiny_models.save(folder / "qwen3", "qwen3"))
    rows["passes"] = {f: passes(tiny_models.save(folder / f, f)) for f in ("qwen3_5", "gemma4")}
    for row in "transformers-dynamic", "transformers-static", "estafette":
        with multiprocessing.get_context("spawn").Pool(1) as process:
            rows[row] = process.apply(timed, [row])
    print(json.dumps(rows))


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        main(Path(temporary))

"""The peer of `dev/bench finetune` for single steps: transformers, alone or with PEFT.

Usage: torch_steps.py MODEL TEXT all|lora MODE STEPS OUT.json

After two steps to warm up, it times STEPS steps of AdamW on one sequence of 512 tokens each.

The modes float32, onednn and compiled compute in float32, and the modes autocast, bfloat16,
compiled-autocast and compiled-bfloat16 in bfloat16. "onednn" takes the matrix products from oneDNN,
because MKL leaves AVX-512 unused on AMD's processors. "compiled" gives each layer to torch.compile.
"""

import json
import sys
import time
from pathlib import Path
from typing import Any

import torch
from transformers import AutoModelForCausalLM, AutoTokenizer

CONTEXT = 512
WARM_UP = 2


def product(a: torch.Tensor, b: torch.Tensor) -> torch.Tensor:
    """a·bᵀ, by the operation that torch.compile uses for inference."""
    result: torch.Tensor = torch.ops.mkldnn._linear_pointwise(a, b, None, "none", [], "")
    return result


class OneDnnLinear(torch.autograd.Function):
    @staticmethod
    def forward(context: Any, x: torch.Tensor, weight: torch.Tensor) -> torch.Tensor:
        context.save_for_backward(x if weight.requires_grad else None, weight)
        return product(x, weight)

    @staticmethod
    def backward(context: Any, d: torch.Tensor) -> tuple[torch.Tensor | None, torch.Tensor | None]:
        x, weight = context.saved_tensors
        return (
            product(d, weight.T) if context.needs_input_grad[0] else None,
            None if x is None else product(d.flatten(0, -2).T, x.flatten(0, -2).T),
        )


def linear_in_onednn(layer: Any, x: torch.Tensor) -> Any:
    out = OneDnnLinear.apply(x, layer.weight)
    return out if layer.bias is None else out + layer.bias


def load(name: str, trained: str, mode: str) -> Any:
    dtype = torch.bfloat16 if mode.endswith("bfloat16") else torch.float32
    model: Any = AutoModelForCausalLM.from_pretrained(name, dtype=dtype, attn_implementation="sdpa")
    layers = model.model.layers
    if trained == "lora":
        from peft import LoraConfig, get_peft_model  # Its memory counts only where it is used.
        model = get_peft_model(model, LoraConfig(r=16, target_modules="all-linear"))
    if mode == "onednn":
        setattr(torch.nn.Linear, "forward", linear_in_onednn)
    if mode.startswith("compiled"):
        for layer in layers:  # They share their code, whereas the whole model takes many minutes.
            layer.compile()
    return model.train()


def main(name: str, text: str, trained: str, mode: str, steps: str, out: str) -> None:
    torch.manual_seed(0)
    tokens = AutoTokenizer.from_pretrained(name)(Path(text).read_text(encoding="utf-8")).input_ids
    batches = torch.tensor(tokens[:len(tokens) // CONTEXT * CONTEXT]).view(-1, 1, CONTEXT)
    model = load(name, trained, mode)
    parameters = [p for p in model.parameters() if p.requires_grad]
    optimizer = torch.optim.AdamW(parameters, lr=1e-5, fused=True)

    def step(number: int) -> float:
        batch = batches[number % len(batches)]
        with torch.autocast("cpu", torch.bfloat16, enabled=mode.endswith("autocast")):
            loss = model(batch, labels=batch, use_cache=False).loss
        loss.backward()
        torch.nn.utils.clip_grad_norm_(parameters, 1, foreach=True)
        optimizer.step()
        optimizer.zero_grad()
        return float(loss.detach())

    for number in range(WARM_UP):
        step(number)
    start = time.perf_counter()
    losses = [step(WARM_UP + number) for number in range(int(steps))]
    Path(out).write_text(json.dumps({
        "tokens_per_second": len(losses) * CONTEXT / (time.perf_counter() - start),
        "last_loss": losses[-1],  # It shows that the modes compute the same.
    }), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])

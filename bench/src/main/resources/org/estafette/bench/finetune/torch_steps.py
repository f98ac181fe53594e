"""The peer of `dev/bench finetune` for single steps: transformers, alone or with PEFT.

Usage: torch_steps.py MODEL TEXT all|lora float32|autocast|bfloat16 STEPS OUT.json

After one step to warm up, it times STEPS steps of AdamW on one sequence of 512 tokens each.
"""

import json
import sys
import time
from pathlib import Path
from typing import Any

import torch
from transformers import AutoModelForCausalLM, AutoTokenizer

CONTEXT = 512


def load(name: str, trained: str, mode: str) -> Any:
    dtype = torch.bfloat16 if mode == "bfloat16" else torch.float32
    model: Any = AutoModelForCausalLM.from_pretrained(name, dtype=dtype, attn_implementation="sdpa")
    if trained == "lora":
        from peft import LoraConfig, get_peft_model  # Its memory counts only where it is used.
        model = get_peft_model(model, LoraConfig(r=8, target_modules=["q_proj", "v_proj"]))
    return model.train()


def main(name: str, text: str, trained: str, mode: str, steps: str, out: str) -> None:
    tokens = AutoTokenizer.from_pretrained(name)(Path(text).read_text(encoding="utf-8")).input_ids
    batches = torch.tensor(tokens[:len(tokens) // CONTEXT * CONTEXT]).view(-1, 1, CONTEXT)
    model = load(name, trained, mode)
    parameters = [p for p in model.parameters() if p.requires_grad]
    optimizer = torch.optim.AdamW(parameters, lr=1e-5, fused=True)

    def step(number: int) -> None:
        batch = batches[number % len(batches)]
        with torch.autocast("cpu", torch.bfloat16, enabled=mode == "autocast"):
            loss = model(batch, labels=batch, use_cache=False).loss
        loss.backward()
        torch.nn.utils.clip_grad_norm_(parameters, 1, foreach=True)
        optimizer.step()
        optimizer.zero_grad()

    step(0)
    start, processor = time.perf_counter(), time.process_time()
    for number in range(int(steps)):
        step(1 + number)
    timed = int(steps) * CONTEXT
    Path(out).write_text(json.dumps({
        "tokens_per_second": timed / (time.perf_counter() - start),
        "tokens_per_processor_second": timed / (time.process_time() - processor),
    }), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])

"""The peer: a model of transformers in a plain loop, with `torch.optim.Muon` and AdamW.

Usage: plain_loop.py MODEL_FOLDER ROWS CONTEXT STEPS MODE

MODE is float32 or bfloat16, either with "+compile". It prints the seconds of each step as JSON.
"""

import json
import sys
import time
from typing import Any

import torch
import transformers


def main(folder: str, rows: int, context: int, steps: int, mode: str) -> None:
    config = transformers.AutoConfig.from_pretrained(folder, use_cache=False)
    model: Any = transformers.AutoModelForCausalLM.from_config(  # type: ignore[no-untyped-call]
        config, dtype=torch.float32)
    hidden = {n: p for n, p in model.named_parameters() if p.dim() == 2 and "layers" in n}
    others = [p for n, p in model.named_parameters() if n not in hidden]
    optimizers = [
        torch.optim.Muon(list(hidden.values()), 1e-3, adjust_lr_fn="match_rms_adamw"),
        torch.optim.AdamW(others, 1e-3, fused=True),
    ]
    forward = torch.compile(model) if mode.endswith("+compile") else model
    seconds = []
    for _ in range(steps):
        began = time.perf_counter()
        tokens = torch.randint(config.vocab_size, (rows, context))
        with torch.autocast("cpu", torch.bfloat16, enabled=mode.startswith("bfloat16")):
            loss = forward(input_ids=tokens, labels=tokens).loss
        loss.backward()
        torch.nn.utils.clip_grad_norm_(model.parameters(), 1.0)
        for optimizer in optimizers:
            optimizer.step()
            optimizer.zero_grad()
        seconds.append(time.perf_counter() - began)
    print(json.dumps(seconds))


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4]), sys.argv[5])

"""Answers chats with transformers' greedy `generate` in float32, in batches padded on the left.

Usage: batched.py MODEL CHATS.jsonl TOKENS OUT.json
"""

import json
import sys
import time
from pathlib import Path
from typing import Any

import torch
from transformers import AutoModelForCausalLM, AutoTokenizer

BATCH = 32


def main(name: str, chats: str, tokens: str, out: str) -> None:
    tokenizer: Any = AutoTokenizer.from_pretrained(name, padding_side="left")
    model: Any = AutoModelForCausalLM.from_pretrained(name, dtype=torch.float32)
    lines = Path(chats).read_text(encoding="utf-8").splitlines()
    prompts = [json.loads(line)["messages"][:-1] for line in lines]
    answers = []
    start = time.perf_counter()
    for first in range(0, len(prompts), BATCH):
        inputs = tokenizer.apply_chat_template(
            prompts[first:first + BATCH], add_generation_prompt=True, padding=True,
            return_tensors="pt")
        written = model.generate(**inputs, max_new_tokens=int(tokens), do_sample=False)
        answers += tokenizer.batch_decode(
            written[:, inputs["input_ids"].shape[1]:], skip_special_tokens=True)
    result = {"seconds": time.perf_counter() - start, "answers": answers}
    Path(out).write_text(json.dumps(result), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])

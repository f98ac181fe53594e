"""Has transformers judge the adapters of `dev/bench rewards`, whoever trained them.

Usage: share.py MODEL TEST.jsonl OUT.json NAME=ADAPTER...

For each adapter, OUT.json gets the share of its greedy answers that are exactly right. An empty
ADAPTER stands for the untrained model.
"""

import json
import os
import sys
from pathlib import Path
from typing import Any

import torch
from peft import PeftModel
from torch.nn.utils.rnn import pad_sequence
from transformers import AutoModelForCausalLM, AutoTokenizer

BATCH = 40


def right(model: Any, problems: list[tuple[list[int], list[int]]]) -> int:
    """Greedy decoding gives an answer exactly if each of its tokens is the likeliest."""
    shared = list(os.path.commonprefix([prompt[:-1] for prompt, _ in problems]))
    cache = model.get_decoder()(torch.tensor([shared]), use_cache=True).cache
    cache.batch_repeat_interleave(len(problems))
    rows = [torch.tensor((prompt + answer)[len(shared) : -1]) for prompt, answer in problems]
    hidden = model.get_decoder()(pad_sequence(rows, True), cache=cache).last_hidden_state
    answers = [answer for _, answer in problems]
    states = [own[: len(row)][-len(answer) :] for own, row, answer in zip(hidden, rows, answers)]
    chosen = model.lm_head(torch.cat(states)).argmax(-1).split(list(map(len, answers)))
    return sum(own.tolist() == answer for own, answer in zip(chosen, answers))


@torch.inference_mode()
def main(name: str, data: str, out: str, *adapters: str) -> None:
    tokenizer = AutoTokenizer.from_pretrained(name)
    problems = [
        (
            tokenizer.apply_chat_template(row["prompt"], add_generation_prompt=True)["input_ids"],
            [*tokenizer.encode(row["answer"], add_special_tokens=False), tokenizer.eos_token_id],
        )
        for row in map(json.loads, Path(data).read_text(encoding="utf-8").splitlines())
    ]
    scores = {}
    for row, _, adapter in (given.partition("=") for given in adapters):
        base = AutoModelForCausalLM.from_pretrained(name, dtype=torch.float32)
        model = PeftModel.from_pretrained(base, adapter).merge_and_unload() if adapter else base
        count = sum(right(model, problems[i : i + BATCH]) for i in range(0, len(problems), BATCH))
        scores[row] = {"share": count / len(problems)}
    Path(out).write_text(json.dumps(scores), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])

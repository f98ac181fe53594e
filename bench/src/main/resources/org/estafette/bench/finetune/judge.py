"""Scores the adapters of `dev/bench finetune` with transformers, whoever trained them.

Usage: judge.py MODEL DATA OUT.json NAME=ADAPTER...

For each adapter, OUT.json gets the loss on the last answers of DATA/validation.jsonl, and the
number of greedy answers to DATA/test.jsonl that are exactly right. An empty ADAPTER stands for
the untrained model.
"""

import json
import sys
from pathlib import Path
from typing import Any

import torch
from peft import PeftModel
from transformers import AutoModelForCausalLM, AutoTokenizer

Chat = list[dict[str, str]]
Example = tuple[list[int], list[int]]


def read(file: Path) -> list[Chat]:
    lines = file.read_text(encoding="utf-8").splitlines() if file.exists() else []
    return [json.loads(line)["messages"] for line in lines]


def split(tokenizer: Any, chat: Chat) -> Example:
    """The tokens of the prompt, and those of the answer through its end-of-turn token."""
    prompt = tokenizer.apply_chat_template(chat[:-1], add_generation_prompt=True)["input_ids"]
    answer = tokenizer.apply_chat_template(chat)["input_ids"][len(prompt):]
    return prompt, answer[:answer.index(tokenizer.eos_token_id) + 1]


def answer_logits(model: Any, prompt: list[int], answer: list[int]) -> torch.Tensor:
    tokens = torch.tensor([prompt + answer[:-1]])
    logits: torch.Tensor = model(tokens, logits_to_keep=len(answer)).logits[0]
    return logits


def loss(model: Any, examples: list[Example]) -> float:
    total = sum(
        torch.nn.functional.cross_entropy(
            answer_logits(model, prompt, answer), torch.tensor(answer), reduction="sum").item()
        for prompt, answer in examples)
    return total / sum(len(answer) for _, answer in examples)


def exact(model: Any, examples: list[Example]) -> int:
    """Greedy decoding gives an answer exactly if each of its tokens is the likeliest."""
    return sum(
        answer_logits(model, prompt, answer).argmax(-1).tolist() == answer
        for prompt, answer in examples)


@torch.inference_mode()
def main(name: str, data: str, out: str, *adapters: str) -> None:
    tokenizer = AutoTokenizer.from_pretrained(name)
    validation, test = (
        [split(tokenizer, chat) for chat in read(Path(data, part + ".jsonl"))]
        for part in ("validation", "test"))
    scores = {}
    for row, _, adapter in (given.partition("=") for given in adapters):
        model = AutoModelForCausalLM.from_pretrained(name, dtype=torch.float32)
        if adapter:
            model = PeftModel.from_pretrained(model, adapter).merge_and_unload()
        scores[row] = {"loss": loss(model, validation), "exact": exact(model, test),
                       "questions": len(test)}
    Path(out).write_text(json.dumps(scores), encoding="utf-8")


if __name__ == "__main__":
    main(*sys.argv[1:])

"""Small inputs that tests share: text, a tokenizer, and models that transformers saves."""

from __future__ import annotations

import json
import random
from pathlib import Path
from typing import Any

import torch
import transformers

from launcher import ROOT

#: A trained Llama of 260,032 parameters, with a tokenizer of 512 tokens.
STORIES = ROOT / "formats/src/test/resources/models/stories260K"


def stories(count: int, seed: int = 0) -> list[str]:
    """Short texts with enough structure to be learned in a few hundred steps."""
    rng = random.Random(seed)
    names = ["Lily", "Tom", "Mia", "Ben", "Anna", "Max"]
    things = ["ball", "kite", "boat", "apple", "drum", "book", "hat"]
    places = ["park", "garden", "forest", "kitchen", "school"]
    texts = []
    for _ in range(count):
        (one, other), thing = rng.sample(names, 2), rng.choice(things)
        texts.append(
            f"One day {one} found a {thing} in the {rng.choice(places)}. {one} gave the {thing} to"
            f" {other}, and they played for {rng.randint(2, 99)} minutes."
        )
    return texts


def write_text(file: Path, count: int = 1000, seed: int = 0) -> Path:
    file.write_text("\n".join(stories(count, seed)) + "\n")
    return file


def chats(count: int, seed: int = 0) -> list[list[dict[str, str]]]:
    """The user begins one of the stories, and the assistant ends it."""
    halves = (story.split(". ") for story in stories(count, seed))
    return [
        [{"role": "user", "content": first + "."}, {"role": "assistant", "content": second}]
        for first, second in halves
    ]


def write_chats(file: Path, count: int = 200, seed: int = 0) -> Path:
    file.write_text("".join(json.dumps({"messages": chat}) + "\n" for chat in chats(count, seed)))
    return file


def preferences(count: int, seed: int = 0) -> list[dict[str, list[dict[str, str]]]]:
    """The chats, in which the end of the story is preferred to a sad one."""
    def sad(answer: dict[str, str]) -> dict[str, str]:
        return answer | {"content": answer["content"].replace("played", "cried")}

    return [
        {"prompt": [prompt], "chosen": [answer], "rejected": [sad(answer)]}
        for prompt, answer in chats(count, seed)
    ]


def write_preferences(file: Path, count: int = 200, seed: int = 0) -> Path:
    file.write_text("".join(json.dumps(pair) + "\n" for pair in preferences(count, seed)))
    return file


def save_model(folder: Path, family: str = "llama", seed: int = 0, **config: Any) -> Path:
    """A tiny random model of a family, with a tokenizer, as transformers saves them."""
    shape = dict(
        vocab_size=512, hidden_size=32, num_hidden_layers=2, num_attention_heads=4,
        max_position_embeddings=256, bos_token_id=1, eos_token_id=2,
        # With the usual 0.02 every model scores about ln 512, whatever it computes.
        initializer_range=0.2,
    )
    if family != "gpt2":
        shape.update(intermediate_size=48, num_key_value_heads=2, head_dim=8)
    torch.manual_seed(seed)
    described = transformers.AutoConfig.for_model(family, **{**shape, **config})
    transformers.AutoModelForCausalLM.from_config(described).save_pretrained(folder)
    transformers.AutoTokenizer.from_pretrained(STORIES).save_pretrained(folder)
    return folder

"""What PyTorch finds that a model of the crossed table has learned. A kind is such a model."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import safetensors.torch
import torch
import transformers

import bigram
import oracle
import samples

NEW_TEXTS = samples.stories(20, seed=1)
#: Models of bytes that begin with random weights.
UNTRAINED = ["own", "pytorch"]


def losses(kind: str, checkpoint: Path) -> tuple[float, float]:
    """The loss on new text before and after the run, as PyTorch and transformers compute it."""
    with torch.no_grad():
        if kind == "pytorch":
            text = new_bytes(kind)
            net = bigram.new_model()
            before = bigram.loss(net, text).item()
            net.load_state_dict(safetensors.torch.load_file(checkpoint / "model.safetensors"))
            return before, bigram.loss(net, text).item()
        if kind == "own":
            ids, model = new_bytes(kind), oracle.load(checkpoint)
            return torch.tensor(256.0).log().item(), model(ids, labels=ids).loss.item()
        base, tuned = base_and_tuned(checkpoint)
        if kind == "lora-on-chats":
            chats = samples.chats(10, seed=1)
            before = oracle.answer_loss(base, checkpoint, chats)
            return before, oracle.answer_loss(tuned, checkpoint, chats)
        tokenizer = transformers.AutoTokenizer.from_pretrained(checkpoint)
        ids = torch.tensor(tokenizer("\n".join(NEW_TEXTS)).input_ids[:640]).view(-1, 32)
        return base(ids, labels=ids).loss.item(), tuned(ids, labels=ids).loss.item()


def margins(checkpoint: Path) -> tuple[float, float]:
    """The margin of the chosen answers on new pairs, before and after the run."""
    pairs = samples.preferences(10, seed=1)
    base, tuned = base_and_tuned(checkpoint)
    return oracle.margin(base, checkpoint, pairs), oracle.margin(tuned, checkpoint, pairs)


def base_and_tuned(checkpoint: Path) -> tuple[Any, Any]:
    """A fine-tune before and after. Before, a core is the same slices of the base."""
    base = oracle.load(samples.STORIES)
    if (checkpoint / "adapter_config.json").exists():
        return base, oracle.load(samples.STORIES, checkpoint)
    tuned = oracle.load(checkpoint)
    return oracle.sliced(base, tuned), tuned


def new_bytes(kind: str) -> torch.Tensor:
    """The text on which a model of bytes is measured; our GPT gets a row for each story."""
    if kind == "own":
        return torch.tensor([list(text.encode()[:32]) for text in NEW_TEXTS])
    return torch.tensor(list("\n".join(NEW_TEXTS).encode()))


def letter_entropy(kind: str) -> float:
    """The lowest loss on that text of a model that knows only how frequent each letter is."""
    counts = new_bytes(kind)[..., 1:].flatten().bincount()
    return float(torch.distributions.Categorical(counts / counts.sum()).entropy())

"""The loss that transformers and PEFT compute, which `estafette evaluate` must report."""

from __future__ import annotations

import copy
import warnings
from pathlib import Path
from typing import Any

import peft
import torch
import transformers

from launcher import Estafette, settings
from resident import Resident

#: Tokens that a model sees at once.
CONTEXT = 32


def load(folder: Path, adapter: Path | None = None, tokens: int | None = None) -> Any:
    """A model in float32. A missing or unexpected tensor fails.

    tokens: the size of the vocabulary, if the adapter has added to it.
    """
    model, report = transformers.AutoModelForCausalLM.from_pretrained(
        folder, dtype=torch.float32, output_loading_info=True
    )
    assert not any(report.values()), report
    if tokens:
        model.resize_token_embeddings(tokens, mean_resizing=False)
    return model.eval() if adapter is None else with_adapter(model, adapter)


def with_adapter(model: Any, adapter: Path) -> Any:
    """A missing tensor of the adapter fails."""
    with warnings.catch_warnings():
        warnings.filterwarnings("error", message=".*(missing adapter keys|Unexpected keyword).*")
        return peft.PeftModel.from_pretrained(model, adapter).eval()


def expected_loss(model: Any, tokenizer_folder: Path, text: Path, bos: bool = True) -> float:
    """The mean loss per token, over consecutive windows of the context; the last may be shorter.

    bos: whether the tokenizer begins a document with its BOS token; SmolLM2's does not.
    """
    tokenizer = transformers.AutoTokenizer.from_pretrained(tokenizer_folder)
    # A text file is one document, between a BOS and an EOS token.
    tokens = tokenizer(text.read_text(), add_special_tokens=False, verbose=False)["input_ids"]
    first = [tokenizer.bos_token_id] if bos else []
    stream = torch.tensor([*first, *tokens, tokenizer.eos_token_id])
    losses = []
    for start in range(0, len(stream) - 1, CONTEXT):
        window = stream[start:start + CONTEXT + 1]
        with torch.no_grad():
            logits = model(input_ids=window[None, :-1]).logits[0]
        losses.append(torch.nn.functional.cross_entropy(logits, window[1:], reduction="none"))
    return float(torch.cat(losses).double().mean())


def _answers(
    model: Any, tokenizer_folder: Path, chats: list[list[dict[str, str]]]
) -> list[tuple[float, int]]:
    """For each chat of two turns, the mean loss on its answer, and the tokens of that answer."""
    tokenizer = transformers.AutoTokenizer.from_pretrained(tokenizer_folder)
    each = []
    for chat in chats:
        prompt = tokenizer.apply_chat_template(chat[:1], add_generation_prompt=True)["input_ids"]
        ids = tokenizer.apply_chat_template(chat)["input_ids"]
        # What follows the end of the turn is not learned.
        end = len(ids) - ids[::-1].index(tokenizer.eos_token_id)
        labels = [-100] * len(prompt) + ids[len(prompt):end]
        with torch.no_grad():
            loss = model(torch.tensor([ids[:end]]), labels=torch.tensor([labels])).loss.item()
        each.append((loss, end - len(prompt)))
    return each


def answer_loss(model: Any, tokenizer_folder: Path, chats: list[list[dict[str, str]]]) -> float:
    """The mean loss on the answers of chats of two turns, in the tokenizer's template."""
    return sum(loss for loss, _ in _answers(model, tokenizer_folder, chats)) / len(chats)


def held_out_loss(model: Any, tokenizer_folder: Path, chats: list[list[dict[str, str]]]) -> float:
    """The same with each token counting alike, as in a run's validation."""
    each = _answers(model, tokenizer_folder, chats)
    return sum(loss * tokens for loss, tokens in each) / sum(tokens for _, tokens in each)


def margin(model: Any, tokenizer_folder: Path, pairs: list[dict[str, Any]]) -> float:
    """By how much the log-probability of a chosen answer exceeds the rejected one's on average."""
    def total(side: str) -> float:
        chats = [pair["prompt"] + pair[side] for pair in pairs]
        return sum(loss * tokens for loss, tokens in _answers(model, tokenizer_folder, chats))

    return (total("rejected") - total("chosen")) / len(pairs)


def sliced(original: Any, shape: Any) -> Any:
    """A model of that smaller one's shape, with the first layers and units of the original."""
    model, weights = copy.deepcopy(shape), original.state_dict()
    model.load_state_dict({
        name: weights[name][tuple(slice(size) for size in tensor.shape)]
        for name, tensor in model.state_dict().items()
    })
    return model


def our_loss(estafette: Estafette | Resident, model: Path, text: Path, *options: object) -> float:
    """What `evaluate` reports."""
    sizes = settings({"model.context": CONTEXT, "model.batch": 1})
    command = estafette.run("evaluate", model, "--data", text, "--json", *sizes, *options)
    return float(command.json()["validation_loss"])

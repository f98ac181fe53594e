"""Tokens, masks and loss of chats, against transformers."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import torch
import transformers

from resident import Resident

FIXTURES = Path(__file__).parent.parent / "formats/src/test/resources/chats"


def test_the_loss_on_chats_is_that_of_the_assistants_tokens_in_transformers(
    resident: Resident, tmp_path: Path
) -> None:
    folder = tmp_path / "model"
    tokenizer = transformers.AutoTokenizer.from_pretrained(FIXTURES / "tokenizer")
    tokenizer.chat_template = (FIXTURES / "smollm2.jinja").read_text()
    tokenizer.save_pretrained(folder)
    torch.manual_seed(0)
    model = transformers.LlamaForCausalLM(transformers.LlamaConfig(
        vocab_size=len(tokenizer), hidden_size=32, intermediate_size=64, num_hidden_layers=2,
        num_attention_heads=2, initializer_range=0.2,
    ))
    model.save_pretrained(folder)
    lines = (FIXTURES / "chats.jsonl").read_text().splitlines()
    chats = [json.loads(line)["messages"] for line in lines]
    # Longer than the usual context, which must grow for it.
    chats.append([{"role": "user", "content": "ab " * 200}, {"role": "assistant", "content": "c"}])
    data = tmp_path / "chats.jsonl"
    records: list[dict[str, object]] = [{"messages": chat} for chat in chats]
    # Plain texts become two turns.
    records.append({"prompt": "1+2?", "completion": "3"})
    chats.append([{"role": "user", "content": "1+2?"}, {"role": "assistant", "content": "3"}])
    data.write_text("".join(json.dumps(record) + "\n" for record in records))

    shown = resident.run("data", "show", "--model", folder, "--data", data, "-n", 9, "--json")
    ours = resident.run("evaluate", folder, "--data", data, "--json").json()

    marking = (FIXTURES / "smollm2_training.jinja").read_text()
    end = tokenizer.convert_tokens_to_ids("<|im_end|>")
    losses = []
    for chat, example in zip(chats, shown.json()["examples"], strict=True):
        theirs = tokenizer.apply_chat_template(
            chat, chat_template=marking, return_dict=True, return_assistant_tokens_mask=True
        )
        ids, mask = torch.tensor(theirs["input_ids"]), torch.tensor(theirs["assistant_masks"])
        mask[1:][ids[:-1] == end] = 0  # TRL also marks the line break after a turn.
        assert (example["tokens"], example["mask"]) == (ids.tolist(), mask.tolist())
        with torch.no_grad():
            logits = model(ids[None]).logits[0, :-1]
        each = torch.nn.functional.cross_entropy(logits, ids[1:], reduction="none")
        losses.append(each[mask[1:] == 1])
    counted = torch.cat(losses)
    assert ours["counted_tokens"] == len(counted)
    assert ours["validation_loss"] == pytest.approx(counted.mean().item(), abs=1e-4)

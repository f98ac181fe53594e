"""Data sets that `datasets` writes and reads, and the loss that transformers gives on a text."""

from __future__ import annotations

import re
from pathlib import Path

import datasets
import pytest
import torch
import transformers

from launcher import settings
from resident import Resident
from samples import STORIES, stories

TINY = settings({"model.gpt.layers": 1, "model.gpt.width": 32, "model.context": 32})


def part(count: int, seed: int) -> datasets.Dataset:
    """Texts with quotes, line breaks and accents, after columns of other types."""
    texts = [f'"{story}"\nVoilà, {i}' for i, story in enumerate(stories(count, seed))]
    tags = [[{"name": "a", "score": 0.5}] * (i % 3) for i in range(count)]
    return datasets.Dataset.from_dict({"id": list(range(count)), "tags": tags, "text": texts})


def byte_tokens(data: datasets.Dataset) -> int:
    return sum(len(text.encode()) + 1 for text in data["text"])


@pytest.mark.parametrize("form", ["save_to_disk", "csv"])
def test_a_data_set_has_the_splits_that_datasets_finds(
    resident: Resident, tmp_path: Path, form: str
) -> None:
    folder = tmp_path / "data"
    parts = {"train": part(1200, 0), "validation": part(30, 1), "test": part(20, 2)}
    if form == "save_to_disk":
        datasets.DatasetDict(parts).save_to_disk(folder, num_shards={name: 2 for name in parts})
        found = datasets.load_from_disk(folder)
        found.map(lambda row: {"text": "cached beside the data"})
    else:
        folder.mkdir()
        for name, data in zip(["my_training-1", "dev", "eval.2"], parts.values()):
            data.remove_columns("tags").to_csv(folder / f"{name}.csv")
        part(10, 3).remove_columns("tags").to_csv(folder / "medieval.csv")
        found = datasets.load_dataset(str(folder), cache_dir=str(tmp_path / "cache"))
    (folder / "README.md").write_text("# Stories\n")

    screen = resident.run(
        "simulate", "--data", folder, "--tokens", 1000, "--plain", "--out", tmp_path / "run", *TINY
    ).screen

    counts = re.search(r"([\d,]+) training tokens in \d+ shards?, ([\d,]+) validation", screen)
    assert counts, screen
    assert [int(count.replace(",", "")) for count in counts.groups()] == [
        byte_tokens(found["train"]), byte_tokens(found["validation"])
    ]


@pytest.mark.parametrize("count", [1, 12], ids=["less than a window", "batches and a rest"])
def test_evaluate_gives_the_loss_of_transformers(
    resident: Resident, tmp_path: Path, count: int
) -> None:
    context = 64
    tokenizer = transformers.AutoTokenizer.from_pretrained(STORIES)
    tokens = torch.tensor(tokenizer(" ".join(stories(count)))["input_ids"])
    # As tokens, so that the result does not depend on how a document ends.
    tokens.numpy().astype("uint32").tofile(tmp_path / "text.bin")
    model = transformers.AutoModelForCausalLM.from_pretrained(STORIES, dtype=torch.float32)
    with torch.no_grad():
        logits = torch.cat([model(window[None]).logits[0] for window in tokens[:-1].split(context)])

    result = resident.run(
        "evaluate", STORIES, "--data", tmp_path / "text.bin", "--json",
        *settings({"model.context": context, "model.batch": 4}),
    ).json()

    assert result["tokens"] == len(tokens) - 1
    expected = torch.nn.functional.cross_entropy(logits, tokens[1:]).item()
    assert result["validation_loss"] == pytest.approx(expected, abs=1e-4)

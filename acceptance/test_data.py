"""Data sets that `datasets` writes and reads, and the loss that transformers gives on a text."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from pathlib import Path

import datasets
import numpy as np
import pyarrow
import pytest
import torch
import transformers
from pyarrow import parquet

from launcher import LAUNCHER, Estafette, settings
from resident import Resident
from samples import STORIES, stories

TINY = settings({"model.gpt.layers": 1, "model.gpt.width": 32, "model.context": 32})
PEAK_MEMORY = """
import resource, subprocess, sys
subprocess.run(sys.argv[1:], check=True)
print(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss)
"""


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


@pytest.mark.nightly
@pytest.mark.parametrize("form", ["parquet", "arrow", "jsonl", "json", "csv"])
def test_a_slice_has_the_records_that_datasets_gives(
    estafette: Estafette, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, form: str
) -> None:
    commit = "c0ffee" + "0" * 34
    folder = tmp_path / "hub/datasets--org--set/snapshots" / commit
    folder.mkdir(parents=True)
    monkeypatch.setenv("HF_HUB_CACHE", str(tmp_path / "hub"))
    monkeypatch.setenv("HF_HUB_OFFLINE", "1")
    for shard in range(5):
        rows = [
            {"id": i, "messages": [{"role": "user", "content": f'"Voilà",\n{i}'},
                                   {"role": "assistant", "content": f"number {i}."}]}
            for i in range(50 * shard, 50 * shard + 50)
        ]
        data, file = datasets.Dataset.from_list(rows), folder / f"train-{shard}.{form}"
        if form == "arrow":
            data.save_to_disk(tmp_path / "saved")
            next((tmp_path / "saved").glob("*.arrow")).rename(file)
        elif form == "json":
            file.write_text(json.dumps(rows, indent=1))
        else:
            {"parquet": data.to_parquet, "jsonl": data.to_json, "csv": data.to_csv}[form](file)
    split = "+".join("train" + bounds for bounds in [
        "[:3]", "[48:103]", "[-4:]", "[245:1_000]", "[-999:-248]", "[1%:3%]", "[-5%:-1%]", "[7:9%]",
        "[98%:100%](pct1_dropremainder)",
    ])
    expected = datasets.load_dataset(str(folder), split=split, cache_dir=str(tmp_path / "cache"))

    shown = estafette.run("data", "show", "--data", f"org/set:{split}@{commit}", "--count", 999)

    assert list(map(int, re.findall(r"number (\d+)\.", shown.screen))) == list(expected["id"])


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


def test_the_arrays_of_numpy_are_read_like_their_tokens(resident: Resident, tmp_path: Path) -> None:
    tokenizer = transformers.AutoTokenizer.from_pretrained(STORIES)
    tokens = np.array(tokenizer(" ".join(stories(12)))["input_ids"])
    tokens.astype("uint16").tofile(tmp_path / "plain.bin")
    folder = tmp_path / "shards"
    folder.mkdir()
    np.save(folder / "shard_8.npy", tokens[:60].astype("uint16").reshape(6, 10))
    for version, dtype in enumerate([">i2", "<i8", ">u4"], start=1):
        with (folder / f"shard_{8 + version}.npy").open("wb") as file:
            some = tokens[60 * version : 60 * (version + 1)].astype(dtype)
            np.lib.format.write_array(file, some, version=(version, 0))
    # Dolma writes its .npy files without a header.
    rest = np.memmap(folder / "shard_12.npy", "uint32", "w+", shape=len(tokens) - 240)
    rest[:] = tokens[240:]
    rest.flush()

    plain, shards = (
        resident.run(
            "evaluate", STORIES, "--data", data, "--json", *settings({"model.context": 64})
        ).json()
        for data in (tmp_path / "plain.bin", folder)
    )

    assert shards["tokens"] == len(tokens) - 1
    assert shards["validation_loss"] == pytest.approx(plain["validation_loss"], abs=1e-6)


@pytest.mark.nightly
@pytest.mark.parametrize("form", ["bytes", "tokenizer", "parquet", "input_ids"])
def test_ten_times_the_corpus_takes_little_more_memory(tmp_path: Path, form: str) -> None:
    def peak_memory(megabytes: int) -> int:
        some = stories(500)
        copies = megabytes * 10**6 // len("".join(some))
        texts = [f"{copy} {story}" for copy in range(copies) for story in some]
        text = tmp_path / f"{megabytes}.parquet"
        if form == "parquet":
            parquet.write_table(pyarrow.table({"text": texts}), text, row_group_size=10_000)
        elif form == "input_ids":
            ids = np.random.default_rng(0).integers(3, 512, (megabytes * 250, 500), np.int32)
            parquet.write_table(pyarrow.table({form: list(ids)}), text, row_group_size=1000)
        else:
            text = text.with_suffix(".txt")
            text.write_text("\n<|endoftext|>\n".join(texts))
        options = ["--tokenizer", STORIES] if form in ("tokenizer", "input_ids") else []
        # Linux counts the parent's memory too, so a small Python stands in between.
        command = [LAUNCHER, "data", "show", "--data", text, "-n", 0, *options]
        printed = subprocess.check_output(
            [sys.executable, "-c", PEAK_MEMORY, *map(str, command)], cwd=tmp_path
        )
        return int(printed.split()[-1])

    assert peak_memory(200) < 1.5 * peak_memory(20)

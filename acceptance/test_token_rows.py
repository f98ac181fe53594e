"""A base model that has never learned its end token learns to stop, in a form that PEFT loads."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import torch
import transformers
from safetensors.torch import load_file, save_file

import oracle
import samples
import tiny_models
from launcher import settings
from resident import Resident
from samples import STORIES
from test_models import base_model, close_to, loss, save_adapter, text, train  # noqa: F401

pytestmark = pytest.mark.nightly

END = 2
ROWS = "trainable_tokens_delta"


def sums(count: int) -> list[list[dict[str, str]]]:
    return [
        [dict(role="user", content=f"What is 2 + {n}?"),
         dict(role="assistant", content=f"It is {n + 2}.")]
        for n in range(11, 11 + count)
    ]


def write(file: Path, chats: list[list[dict[str, str]]]) -> Path:
    file.write_text("".join(json.dumps({"messages": chat}) + "\n" for chat in chats))
    return file


def newest(run: Path) -> Path:
    return max((run / "checkpoints").glob("version-*"))


def rows(adapter: Path) -> list[torch.Tensor]:
    tensors = load_file(adapter / "adapter_model.safetensors")
    return [tensor for name, tensor in tensors.items() if name.endswith(ROWS)]


def test_a_default_run_teaches_a_base_model_to_stop(resident: Resident, tmp_path: Path) -> None:
    data = write(tmp_path / "sums.jsonl", sums(40))
    run = tmp_path / "run"
    resident.run("simulate", "--model", STORIES, "--data", data, "--lora", "--out", run)
    adapter = newest(run)
    tuned = oracle.load(STORIES, adapter)
    tokenizer = transformers.AutoTokenizer.from_pretrained(adapter)
    for chat in sums(44)[40:]:
        prompt = tokenizer.apply_chat_template(
            chat[:1], add_generation_prompt=True, return_tensors="pt")
        answer = tuned.generate(**prompt, max_new_tokens=12, do_sample=False)
        assert answer[0, -1] == END, tokenizer.decode(answer[0])

    resident.run("checkpoint", "export", adapter, tmp_path / "export")
    with torch.no_grad():
        merged = oracle.load(tmp_path / "export")(answer).logits
        assert torch.allclose(merged, tuned(answer).logits, atol=1e-3)


@pytest.mark.parametrize("family", ["qwen3_5", "gemma4", "qwen3_moe"])
def test_the_pytorch_engine_trains_the_rows_of_other_families(
    resident: Resident, tmp_path: Path, family: str
) -> None:
    base = tiny_models.save(tmp_path / "base", family)
    tensors = load_file(base / "model.safetensors")
    for name, tensor in tensors.items():
        if name.endswith(("embed_tokens.weight", "lm_head.weight")):
            tensor[1:3] = tensor[400]
            untrained = tensor[400].float()
    save_file(tensors, base / "model.safetensors", {"format": "pt"})
    held_out = samples.chats(4, seed=1)
    run = tmp_path / "run"
    done = resident.run(
        "train", "--model", base, "--data", samples.write_chats(tmp_path / "chats.jsonl", 16),
        "--validation", write(tmp_path / "held-out.jsonl", held_out), "--lora", "--epochs", 1,
        "--workers", 1, "--out", run, "--json",
        *settings({"compute.precision": "float32", "evaluation.sample": 2, "management.port": 0}))
    assert [len(each) for each in rows(newest(run))] in ([2], [2, 2])
    assert not torch.allclose(rows(newest(run))[-1][1], untrained, atol=1e-3)
    tuned = oracle.with_adapter(tiny_models.load(base), newest(run))
    expected = oracle.held_out_loss(tuned, base, held_out)
    assert done.json()["validation_loss"] == pytest.approx(expected, abs=1e-4)


@pytest.mark.parametrize("family, tied, own", [
    ("qwen2", True, {"model.lora.targets": '"all, lm_head, embed_tokens"'}),
    ("gpt2", True, {"model.lora.targets": "lm_head"}),
    ("gpt2", True, {"model.lora.tokens": '"2, 261"'}),
    ("llama", False, {"model.lora.tokens": '"2, 261"'}),
])
def test_peft_loads_new_adapters_that_reach_outside_the_blocks(
    resident: Resident, tmp_path: Path, text: Path,  # noqa: F811
    family: str, tied: bool, own: dict[str, object],
) -> None:
    base = base_model(tmp_path / "base", family, tie_word_embeddings=tied, pad_token_id=None)
    checkpoint = train(resident, base, {"model.lora.rank": 2, **own})
    tensors = load_file(checkpoint / "adapter_model.safetensors")
    outside = [t for name, t in tensors.items() if ".layers." not in name and ".h." not in name]
    assert outside and all(tensor.any() for tensor in outside)
    trained = loss(text, base, checkpoint)
    assert trained < loss(text, base) - 0.05
    assert oracle.our_loss(resident, checkpoint, text) == close_to(trained)
    resident.run("checkpoint", "export", checkpoint, tmp_path / "export")
    assert loss(text, tmp_path / "export") == close_to(trained)


@pytest.mark.parametrize("tied, size, tokens", [
    (True, 520, [261, 515]),
    (False, 520, [261, 515]),
    (True, None, {"embed_tokens": [265, 261], "lm_head": [265, 261]}),
    (True, None, {"embed_tokens": [265, 261], "lm_head": [2, 265]}),
])
def test_the_rows_that_peft_has_trained_are_applied(
    resident: Resident, tmp_path: Path, text: Path,  # noqa: F811
    tied: bool, size: int | None, tokens: object,
) -> None:
    base = base_model(tmp_path / "base", "llama", tie_word_embeddings=tied)
    adapter = save_adapter(tmp_path / "adapter", base, size, trainable_token_indices=tokens)
    expected = loss(text, base, adapter, size)
    assert oracle.our_loss(resident, adapter, text) == close_to(expected)
    resident.run("checkpoint", "export", adapter, tmp_path / "export")
    assert loss(text, tmp_path / "export") == close_to(expected)

"""Tokens and text are those of transformers: in training data, in generate, and in exports."""

from __future__ import annotations

import array
import json
import shutil
from pathlib import Path
from typing import Any

import torch
import transformers

from launcher import ROOT, Estafette, settings
from resident import Resident
from samples import STORIES, stories, write_text

RELEASED = ROOT / "actors/src/test/resources/released/d8cf15c/run-folders/sync"
#: With a Bengali and a Hindi letter that NFC takes apart, an accent that it joins, and Ā, which
#: byte-level vocabularies write for the zero byte.
ODD = "\u09df \u095b e\u0301 Ā 😀\r\n  x = 'search' , <0x00>"
TINY = settings({"model.context": 16, "model.gpt.layers": 1, "model.gpt.width": 16,
                 "model.gpt.heads": 2})
#: Windows line ends, a range that counts down, and a test for tools as Llama 3 has it.
TEMPLATE = """{{ bos_token }}{% if tools is not none %}
Tom had a hammer.
{% endif %}
{% for i in range(messages | length - 1, -1, -1) %}
{{ messages[i].content }}
{% endfor %}
Then she""".replace("\n", "\r\n")


def stories_with(folder: Path, **config: Any) -> Path:
    """The trained model, with other settings of its tokenizer."""
    shutil.copytree(STORIES, folder)
    file = folder / "tokenizer_config.json"
    file.write_text(json.dumps({**json.loads(file.read_text()), **config}))
    return folder


def train(estafette: Estafette, *options: object) -> Path:
    """Trains for a moment, and returns the checkpoint."""
    estafette.run("train", "--plain", "--workers", 1, "--tokens", 2000, "--out", "run", *TINY,
                  *options)
    return max((estafette.folder / "run/checkpoints").glob("version-*"))


def continuation(folder: Path, ids: list[int], count: int) -> list[int]:
    model = transformers.AutoModelForCausalLM.from_pretrained(folder)
    tokens = model.generate(torch.tensor([ids]), max_new_tokens=count, do_sample=False)
    return list(tokens[0, len(ids):].tolist())


def assert_reads_bytes(folder: Path) -> None:
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    assert tokenizer(ODD)["input_ids"] == list(ODD.encode())
    assert tokenizer.decode([*ODD.encode(), 0], skip_special_tokens=True) == ODD
    assert (len(tokenizer), tokenizer.eos_token_id) == (256, 0)


def test_a_checkpoint_of_a_byte_model_has_a_tokenizer(estafette: Estafette) -> None:
    assert_reads_bytes(train(estafette, "--data", write_text(estafette.folder / "a.txt")))


def test_the_export_of_a_released_byte_model_has_a_tokenizer(
    resident: Resident, tmp_path: Path
) -> None:
    shutil.copytree(RELEASED, tmp_path / "run")
    resident.run("checkpoint", "export", tmp_path / "run", tmp_path / "exported")
    assert_reads_bytes(tmp_path / "exported")


def test_documents_have_the_tokens_of_transformers_with_one_bos_and_eos(
    estafette: Estafette,
) -> None:
    folder = stories_with(estafette.folder / "model", legacy=False,
                          additional_special_tokens=["[INST]"])
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    forms = ["{}", " {}", "<s>[INST] {}</s>", "{}</s>", "<s>{}", ODD + "{}"]
    texts = [forms[i % len(forms)].format(text) for i, text in enumerate(stories(120))]
    data = estafette.folder / "a.jsonl"
    data.write_text("".join(json.dumps({"text": text}) + "\n" for text in texts))
    checkpoint = train(estafette, "--data", data, "--tokenizer", folder,
                       *settings({"data.cache": "cache"}))

    trained: list[list[int]] = []
    for name in ("training.bin", "validation.bin"):
        (file,) = estafette.folder.glob(f"cache/*/{name}")
        for token in array.array("H", file.read_bytes()):
            if token == tokenizer.bos_token_id:
                trained.append([])
            trained[-1].append(token)
    expected = [
        tokenizer(text if text.endswith("</s>") else text + "</s>",
                  add_special_tokens=not text.startswith("<s>"))["input_ids"]
        for text in texts
    ]
    assert sorted(trained) == sorted(expected)
    saved = transformers.AutoTokenizer.from_pretrained(checkpoint)
    assert saved(texts)["input_ids"] == tokenizer(texts)["input_ids"]


def test_generate_prints_what_transformers_decodes(estafette: Estafette) -> None:
    folder = stories_with(estafette.folder / "model")
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    prompt = "<s>Once upon a time"
    ids = tokenizer(prompt, add_special_tokens=False)["input_ids"]
    whole = tokenizer.decode(ids + continuation(folder, ids, 100), skip_special_tokens=True)
    printed = estafette.run("generate", folder, "--prompt", prompt, "--temperature", 0,
                            "--tokens", 100).stdout
    assert printed == f"<s>{whole}\n"


def test_a_chat_is_written_and_answered_as_in_transformers(
    resident: Resident, tmp_path: Path
) -> None:
    folder = stories_with(tmp_path / "model", chat_template=TEMPLATE)
    tokenizer = transformers.AutoTokenizer.from_pretrained(folder)
    message = "Lily saw a big red ball."
    ids = tokenizer.apply_chat_template([{"role": "user", "content": message}],
                                        add_generation_prompt=True)["input_ids"]
    answer = tokenizer.decode(continuation(folder, ids, 40), skip_special_tokens=True)
    printed = resident.run("generate", folder, "--chat", "--prompt", message, "--temperature", 0,
                           "--tokens", 40).stdout
    assert printed == answer + "\n"

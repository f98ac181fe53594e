"""Corpora of numbered documents, and a tiny model whose tokens tell which ones it has seen.

A document is its source's name, three numbers below 100, and two words.
"""

from __future__ import annotations

import gzip
import io
import json
import re
from pathlib import Path
from typing import Any

import pyarrow
import pyarrow.parquet
import tokenizers

SOURCES = ("web", "code")
_WORDS = [*map(str, range(100)), *SOURCES, "good", "day", "<end>"]
_DOCUMENT = re.compile(rb"([\x64\x65])([\x00-\x63]{3})")

#: With the token that ends it.
DOCUMENT_TOKENS = 7
#: As in FineWeb, a row group has megabytes, and four of them make a block.
GROUP_BYTES = 2_200_000
GROUPS_OF_BLOCK = 4


def save_model(folder: Path) -> Path:
    """A configuration and a tokenizer with one token for each word."""
    folder.mkdir()
    words = tokenizers.Tokenizer(tokenizers.models.BPE(
        {word: token for token, word in enumerate(_WORDS)}, [], ignore_merges=True))
    words.pre_tokenizer = tokenizers.pre_tokenizers.Split(" ", "removed")
    words.add_special_tokens(["<end>"])
    words.save(str(folder / "tokenizer.json"))
    (folder / "tokenizer_config.json").write_text(json.dumps({"eos_token": "<end>"}))
    (folder / "config.json").write_text(json.dumps(dict(
        model_type="llama", architectures=["LlamaForCausalLM"], vocab_size=len(_WORDS),
        hidden_size=16, intermediate_size=32, num_hidden_layers=1, num_attention_heads=2,
        max_position_embeddings=64, tie_word_embeddings=True, bos_token_id=None,
        eos_token_id=len(_WORDS) - 1)))
    return folder


def _texts(source: str, first: int, count: int) -> list[str]:
    return [
        f"{source} {n // 10_000} {n // 100 % 100} {n % 100} good day"
        for n in range(first, first + count)
    ]


class _SparseFile(io.FileIO):
    """Leaves a hole for a long run of zeros."""

    def write(self, data: Any) -> int:
        view = memoryview(data)
        for start in range(0, len(view), 4096):
            part = bytes(view[start:start + 4096])
            if part == bytes(4096):
                self.seek(4096, io.SEEK_CUR)
            else:
                super().write(part)
        return len(view)


def save_parquet(folder: Path, source: str, files: int, groups: int, documents: int) -> Path:
    """Each row group has so many documents, and a column that is not read and takes no room."""
    folder.mkdir()
    padding = pyarrow.array([bytes(GROUP_BYTES)] + [b""] * (documents - 1))
    schema = pyarrow.schema([("text", pyarrow.string()), ("padding", pyarrow.binary())])
    for file in range(files):
        with _SparseFile(folder / f"train-{file:02}.parquet", "w") as out:
            with pyarrow.parquet.ParquetWriter(
                out, schema, compression="none", use_dictionary=False, write_statistics=False
            ) as writer:
                for group in range(file * groups, (file + 1) * groups):
                    texts = _texts(source, group * documents, documents)
                    writer.write_table(pyarrow.table([texts, padding], schema=schema))
    return folder


def save_compressed(folder: Path, source: str, files: int, documents: int) -> Path:
    """JSON lines in gzip, with so many documents in each file."""
    folder.mkdir()
    for file in range(files):
        texts = _texts(source, file * documents, documents)
        lines = "".join(json.dumps({"text": text}) + "\n" for text in texts)
        (folder / f"train-{file:02}.jsonl.gz").write_bytes(gzip.compress(lines.encode(), 0))
    return folder


def documents(window: bytes) -> list[tuple[str, int]]:
    """The sources and numbers of the documents that begin in a window."""
    return [
        (_WORDS[source[0]], 10_000 * number[0] + 100 * number[1] + number[2])
        for source, number in _DOCUMENT.findall(window)
    ]

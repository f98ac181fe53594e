"""Writes data that is in memory into files, which a resume or an evaluation finds again."""

from __future__ import annotations

import hashlib
import json
import os
import tempfile
from pathlib import Path
from typing import Any, Callable, Iterable, Mapping


def stored(folder: Path, name: str, write: Callable[[Path], object]) -> Path:
    """The same content always gets the same path."""
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=folder) as temporary:
        part, digest = Path(temporary, name), hashlib.sha256()
        write(part)
        with part.open("rb") as content:
            while piece := content.read(1 << 20):
                digest.update(piece)
        file = folder / digest.hexdigest()[:16] / name
        file.parent.mkdir(mode=0o700, exist_ok=True)
        return file if file.exists() else part.replace(file)


def as_option(name: str, data: Any, folder: Path) -> object:
    """What the command takes in place of this data."""
    single = (str, os.PathLike, int, float, type(None))
    several = isinstance(data, (list, tuple)) and data and isinstance(data[0], os.PathLike)
    if isinstance(data, single) or several:
        return data
    if isinstance(data, Mapping):
        raise TypeError(
            f"{name} is a {type(data).__name__} (expected a list of records, a Dataset or a data"
            ' frame); take one split, as in data["train"]'
        )
    for method in "to_parquet", "write_parquet":
        if hasattr(data, method):
            # The index of a filtered frame would become a column.
            frame = data.reset_index(drop=True) if hasattr(data, "reset_index") else data
            try:
                return stored(folder, f"{name}.parquet", getattr(frame, method))
            except ImportError:  # pandas comes without a writer for Parquet.
                data = json.loads(data.to_json(orient="records", double_precision=15))
    return stored(folder, f"{name}.jsonl", lambda file: _write_lines(data, file))


def _write_lines(records: Iterable[object], file: Path) -> None:
    with file.open("w", encoding="utf-8") as out:
        for record in records:
            fields = {"text": record} if isinstance(record, str) else record
            print(json.dumps(fields, default=_plain), file=out)


def _plain(value: Any) -> object:
    for method in "tolist", "isoformat":
        if hasattr(value, method):
            return getattr(value, method)()
    raise TypeError(f"a record has a {type(value).__name__} (expected what JSON can hold)")

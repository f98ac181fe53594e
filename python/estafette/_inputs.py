"""Writes data that is in memory into files, which a resume or an evaluation finds again."""

from __future__ import annotations

import hashlib
import itertools
import numbers
import os
import re
import tempfile
import warnings
from pathlib import Path
from typing import Any, Callable, Iterable, Iterator, Mapping

from . import _rows, _tables
from ._command import Error, WrongType

EXPECTED = "expected a path, a list of records, texts or paths, a Dataset or a data frame"
# So many rows decide whether texts are meant as the names of files.
FIRST_ROWS = 1000
FILE_NAME = re.compile(
    r"(?i)(\S+|.*[/\\].*)\.(txt|md|jsonl?|csv|tsv|parquet|arrow|zip|bin|npy)(\.gz|\.zstd?)?"
)
# These are the command's limits. Its own refusal would repeat every path.
MOST_PATHS = {"data": 32, "validation": 1}


def stored(folder: Path, name: str, write: Callable[[Path], object]) -> Path:
    """The same content always gets the same path."""
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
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
    """What the command takes in place of the value of the keyword `data` or `validation`."""
    if data is None and name == "validation":
        warnings.warn("validation is None, so the run behaves as without it", stacklevel=4)
        return None
    if data is None or (isinstance(data, str) and not data):
        raise WrongType(
            f"{name} is {data!r} ({EXPECTED}); a call with inplace=True returns None, and without"
            f" the keyword {name} the run takes its default"
        )
    share = isinstance(data, numbers.Number) or getattr(data, "shape", None) == ()
    if isinstance(data, (str, os.PathLike)) or (share and name == "validation"):
        return data
    if isinstance(data, Mapping):
        raise WrongType(
            f"{name} is a {type(data).__name__} with the keys {list(data)!r:.200} ({EXPECTED});"
            ' take one split, as in data["train"], or make a data frame of columns'
        )
    content = _tables.content(name, data)
    if isinstance(content, _tables.Parquet):
        return stored(folder, f"{name}.parquet", content.write)
    rest = _iterator(name, content)
    first = list(itertools.islice(rest, FIRST_ROWS))
    rows = itertools.chain(first, rest)
    if _are_paths(first):
        return _paths(name, list(rows))
    return stored(folder, name + _rows.ENDING, lambda file: _rows.write(name, rows, file))


def _iterator(name: str, data: Any) -> Iterator[Any]:
    if _tables.is_a(data, "torch.utils.data", "DataLoader"):
        raise WrongType(f"{name} is a DataLoader (expected rows, not batches); pass its dataset")
    if isinstance(data, (set, frozenset)):
        return iter(sorted(data, key=str))  # The order of a set differs between two Pythons.
    if not isinstance(data, Iterable) and hasattr(data, "__len__"):
        # A Dataset of PyTorch need not raise an IndexError after its last row.
        return (data[i] for i in range(len(data)))
    try:
        rows: Iterator[Any] = iter(data)
    except TypeError:
        raise WrongType(f"{name} is of the type {type(data).__name__} ({EXPECTED})") from None
    return rows


def _are_paths(rows: list[Any]) -> bool:
    if not all(isinstance(row, (str, os.PathLike)) for row in rows):
        return False
    if any(isinstance(row, os.PathLike) for row in rows):
        return True
    if 2 * sum(map(os.path.exists, rows)) > len(rows):
        return True
    return bool(rows) and all(len(row) < 300 and FILE_NAME.fullmatch(row) for row in rows)


def _paths(name: str, paths: list[Any]) -> list[Any]:
    for place, path in enumerate(paths):
        # A Path may also be a name on the Hub, which the command looks up.
        if not isinstance(path, os.PathLike) and not os.path.exists(str(path)):
            raise Error(
                f"{name} seems to list files, but {name}[{place}] = {path!r:.200} does not exist"
                f" (expected a path from {Path.cwd()}); to train on these texts themselves, pass"
                ' records such as {"text": ...}', 3,
            )
    if len(paths) > MOST_PATHS[name]:
        raise Error(
            f"{name} lists {len(paths):,} files (expected at most {MOST_PATHS[name]}); pass a"
            " folder that holds them, or their texts", 2,
        )
    return paths

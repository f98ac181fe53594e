"""The options of the commands as keywords. A test keeps them in step with the commands' help."""

from __future__ import annotations

import importlib
import json
import os
from typing import Any, Callable, Iterator, Mapping, Sequence, TypedDict, Union

File = Union[str, "os.PathLike[str]"]
Words = Union[str, Sequence[str]]
Score = Union[str, Callable[..., Any]]


class RunOptions(TypedDict, total=False):
    model: File
    data: Any
    """A path, a name on the Hub, a list of records or of paths, a Dataset or a data frame."""
    from_scratch: bool
    lora: bool
    rank: int
    lr: float
    batch: int
    context: int
    epochs: float
    reward: Score | Sequence[Score]
    reward_weights: Sequence[float]
    group: int
    temperature: float
    out: File
    resume: bool
    tokens: int
    seed: int
    set: Mapping[str, object]
    validation: Any
    """As `data`, or a share of it."""
    fields: str | Mapping[str, str]
    chat_template: File
    skip_bad_records: bool
    tokenizer: File
    loss: str
    score: Score
    answer_tokens: int
    machines: bool
    regions: str
    engine: str
    device: str
    workers: int
    threads: int
    processes: bool
    faults: File
    base_format: str
    stages: int | str
    paths: str
    base: File
    label: str
    ignore: Words
    categorical: Words
    modality: Words


class TrainOptions(RunOptions, total=False):
    dry_run: bool
    explain: Words
    job: bool
    route: str
    invite: bool
    members: bool
    host: str
    port: int
    nodes_only: bool
    keys: File
    open: bool
    join: str
    standby: int
    init: File
    site: File | Sequence[File]
    verbose: bool


class SweepOptions(RunOptions, total=False):
    range: Mapping[str, str]
    trials: int
    time: str
    metric: str
    real: bool


class GenerateOptions(TypedDict, total=False):
    base: File
    base_format: str
    chat: bool
    core: bool
    device: str
    engine: str
    path: int
    seed: int
    speed: bool
    system: str
    temperature: float
    threads: int
    tokens: int
    top_k: int


class ExportOptions(TypedDict, total=False):
    base: File
    core: bool
    dtype: str
    long_context: bool
    path: int


def words(options: Mapping[str, object]) -> Iterator[str]:
    """The command checks them, so that each mistake has one message."""
    for name, given in options.items():
        value = _plain(given)
        option = "--" + name.replace("_", "-")
        if isinstance(value, Mapping):
            pairs = [f"{key}={_text(each)}" for key, each in value.items()]
            value = ",".join(pairs) if name == "fields" else pairs
        for each in value if isinstance(value, (list, tuple)) else [value]:
            if each is not None:
                yield option if each is True else f"{option}={_text(each)}"


def _plain(value: Any) -> object:
    """The scalars and arrays of NumPy, pandas and PyTorch become Python's numbers and lists."""
    if isinstance(value, Mapping):
        return {key: _plain(each) for key, each in value.items()}
    if isinstance(value, (list, tuple)) or getattr(value, "ndim", 0) > 0:
        return [_plain(each) for each in value]
    if not hasattr(value, "item"):
        return value
    if str(getattr(value, "dtype", "")).endswith("float32"):
        # The float32 nearest to 0.1 would otherwise become 0.10000000149011612.
        return float(str(importlib.import_module("numpy").float32(value.item())))
    return value.item()


def _text(value: object) -> str:
    return json.dumps(value) if isinstance(value, (bool, list, tuple, dict)) else str(value)

"""Reads the model in a checkpoint."""

from __future__ import annotations

import json
import math
import re
import sys
import warnings
from pathlib import Path
from typing import Any, Iterator, Mapping, Union

import numpy as np

from . import _digests
from ._selection import is_statistic, listed
from ._sharding import gathering_modules, is_sharded, local, part_of, reshard
from ._tensors import as_real, rounded

_TYPES = {
    "F64": "<f8", "F32": "<f4", "F16": "<f2", "BF16": "<u2", "BOOL": "?",
    "I64": "<i8", "I32": "<i4", "I16": "<i2", "I8": "i1", "U8": "u1",
}
_INDEX = "model.safetensors.index.json"
# What torch.compile, DataParallel, DistributedDataParallel and checkpoint_wrapper add to names.
_WRAPPERS = re.compile(r"(?:^|(?<=\.))(?:_orig_mod|module|_checkpoint_wrapped_module)\.")
_PROBLEMS_SHOWN = 5


def load(checkpoint: Union[str, Path]) -> dict[str, Any]:
    """The model in a checkpoint's folder or a safetensors file, by the names of its tensors.

    They are torch tensors if torch is imported, and otherwise arrays. bfloat16 becomes float32.
    """
    torch = sys.modules.get("torch")
    return {name: torch.from_numpy(array) if torch else array for name, array in _read(checkpoint)}


def load_into(model: Any, checkpoint: Union[str, Path], *, partial: bool = False) -> None:
    """Loads a checkpoint into a torch module, compiled or wrapped or not, or a dict of arrays.

    Raises ValueError, and changes nothing, if a tensor of the checkpoint does not fit the model,
    if the checkpoint lacks a parameter that needs gradients, or if the run had other values in the
    tensors that it has not saved. Warns if it lacks statistics.

    partial: loads what the checkpoint has, whatever the rest of the model holds.
    """
    if isinstance(model, Mapping):
        targets, needed = dict(model), dict(model)
    else:
        reshard(gathering_modules(model))
        targets = {**dict(model.named_buffers()), **model.state_dict(keep_vars=True)}
        needed = {n: p for n, p in model.named_parameters() if p.requires_grad and p.numel() > 0}
    unwrapped = {_WRAPPERS.sub("", name): target for name, target in targets.items()}
    problems, pairs = [], []
    for name, array in _read(checkpoint):
        target = targets.get(name, unwrapped.get(_WRAPPERS.sub("", name)))
        if target is None:
            problems.append(f"{name} is not in the model")
            continue
        if name.endswith("running_var"):
            np.maximum(array, 0, out=array)  # Earlier releases could save a negative one.
        pairs.append((target, array))
        shape = tuple(as_real(target).shape)
        if shape != array.shape:
            problems.append(f"{name} has shape {list(array.shape)} (expected {list(shape)})")
    found = {id(target) for target, _ in pairs}
    missing = [] if partial else [name for name, p in needed.items() if id(p) not in found]
    problems += [f"{name} is missing" for name in missing]
    if problems:
        more = len(problems) - _PROBLEMS_SHOWN
        raise ValueError(
            f"{checkpoint} does not fit the model: {'; '.join(problems[:_PROBLEMS_SHOWN])}"
            + (f"; and {more} more" if more > 0 else "")
            + (". If the rest was frozen, pass partial=True" if missing else "")
        )
    if not (partial or isinstance(model, Mapping)):
        _check_the_rest(model, Path(checkpoint))
    for target, array in pairs:
        if isinstance(target, np.ndarray):
            as_real(target)[...] = array
        else:
            # Converted before it leaves the CPU, because Apple's GPUs have no float64.
            real = as_real(local(target)).detach()
            if is_sharded(target):
                array = array[part_of("a tensor", target, 0).slices]
            values = sys.modules["torch"].from_numpy(array)
            if values.is_floating_point() and not real.is_floating_point():
                values = rounded(values, real.dtype)
            real.copy_(values.to(real.dtype))
    if not isinstance(model, Mapping):
        _warn_of_statistics(model, Path(checkpoint), found)


def _warn_of_statistics(model: Any, checkpoint: Path, loaded: set[int]) -> None:
    statistics = [
        name
        for name, buffer in model.named_buffers()
        if is_statistic(name) and id(buffer) not in loaded
    ]
    if statistics:
        warnings.warn(
            f"{checkpoint} lacks the statistics {listed(statistics)}, so the model keeps its own"
            " (expected a run that exchanges buffers); unless they were frozen, compute them with"
            " torch.optim.swa_utils.update_bn",
            stacklevel=3,
        )


def _check_the_rest(model: Any, checkpoint: Path) -> None:
    """What a checkpoint lacks may make the model another than the one that was validated."""
    file = checkpoint / _digests.FILE
    if file.exists():
        of_run = {_WRAPPERS.sub("", n): text for n, text in json.loads(file.read_bytes()).items()}
        different = [
            name
            for name, text in _digests.digests(model, (), None).items()
            if of_run.get(_WRAPPERS.sub("", name), text) != text
        ]
        if different:
            raise ValueError(
                f"the run of {checkpoint} had other values in {listed(different)}, which it has"
                " not saved (expected the same: load the weights, or set the seed, that the"
                " training script did; if it set none, that is the run's --seed). To load the"
                " checkpoint all the same, pass partial=True"
            )


def _files(path: Path) -> list[Path]:
    if not path.is_dir():
        return [path]
    if (path / "model.safetensors").exists():
        return [path / "model.safetensors"]
    if (path / _INDEX).exists():
        names = json.loads((path / _INDEX).read_bytes())["weight_map"].values()
        return [path / name for name in sorted(set(names))]
    if (path / "adapter_model.safetensors").exists():
        return [path / "adapter_model.safetensors"]
    raise FileNotFoundError(
        f"{path} has neither model.safetensors nor {_INDEX} (expected a checkpoint's folder, such"
        " as RUN/checkpoints/version-00000120)"
    )


def _read(checkpoint: Union[str, Path]) -> Iterator[tuple[str, Any]]:
    # A PEFT run's tensors are saved under PEFT's names; this file tells the model's own.
    renamed = Path(checkpoint, "adapter_names.json")
    names = json.loads(renamed.read_bytes()) if renamed.exists() else {}
    own = {saved: name for name, saved in names.items()}
    for path in _files(Path(checkpoint)):
        size = path.stat().st_size
        with path.open("rb") as file:
            begin = 8 + int.from_bytes(file.read(8), "little")
            if begin > size:
                raise ValueError(f"{path} is truncated, or not a safetensors file")
            header = json.loads(file.read(begin - 8))
            header.pop("__metadata__", None)
            for name, tensor in header.items():
                kind, (start, end) = tensor["dtype"], tensor["data_offsets"]
                if kind not in _TYPES:
                    raise ValueError(f"{path}: {name} is {kind} (expected one of {list(_TYPES)})")
                if begin + end > size:
                    raise ValueError(f"{path} is truncated: it ends before {name} does")
                file.seek(begin + start)
                array = np.fromfile(file, _TYPES[kind], math.prod(tensor["shape"]))
                if kind == "BF16":
                    array = (array.astype("<u4") << 16).view("<f4")
                yield own.get(name, name), array.reshape(tensor["shape"])

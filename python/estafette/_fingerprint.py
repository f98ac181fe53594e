"""Describes the first samples of a loop, so that the run notices workers whose data differs."""

from __future__ import annotations

import itertools
import re
import zlib
from typing import Any, Iterator, Mapping

import numpy as np

from ._batches import Batches
from ._chance import RandomNumbers
from ._sharding import is_divided

_SAMPLES = 8
# A stream's second batch comes from another of its loader's processes than the first.
_BATCHES = 2
_NUMBERS = 4096
# Two readings of a few samples could be augmented alike by chance.
_READINGS = 3
# Reading these in the script's own process opens no file that its loader's processes would inherit.
_IN_MEMORY = {"builtins", "datasets", "numpy", "torch"}

Summary = tuple[str, float]


def fingerprint(batches: Batches) -> dict[str, Any]:
    """The fields `order`, `content` and `sketch` of a loop. An empty text stands for "unknown"."""
    pieces = (piece for piece in map(batches.find, range(_SAMPLES)) if piece and piece.epoch == 0)
    if not batches.sampled:
        found = [_summary(batches.item(piece)) for piece in itertools.islice(pieces, _BATCHES)]
        if is_divided(batches.loader):
            return {}  # A rank's batches depend on how many ranks there are.
        return {"content": [text for text, _ in found], "sketch": [x for _, x in found]}
    loader: Any = batches.loader
    items = map(batches.item, pieces)
    flat = items if loader.batch_sampler is None else itertools.chain.from_iterable(items)
    # Only the first sample is the same for any number of ranks.
    order = list(itertools.islice(flat, 1 if is_divided(loader) else _SAMPLES))
    whole, places = _in_whole_data(loader.dataset, order)
    is_safe = loader.num_workers == 0 or type(whole).__module__.split(".")[0] in _IN_MEMORY
    texts, sketch = _read(loader.dataset, order) if is_safe else ([], [])
    return {
        "order": [_summary(index)[0] for index in order],
        "content": [_summary(place)[0] for place in places]
        + [""] * (_SAMPLES - len(order))
        + texts,
        "sketch": sketch,
    }


def _in_whole_data(dataset: Any, order: list[Any]) -> tuple[Any, list[Any]]:
    """Looks through the subsets that random_split makes."""
    while type(dataset).__name__ == "Subset" and all(hasattr(i, "__index__") for i in order):
        dataset, order = dataset.dataset, [dataset.indices[i] for i in order]
    return dataset, order


def _read(dataset: Any, order: list[Any]) -> tuple[list[str], list[float]]:
    """Digests and projections, except those that augmentation changes whatever our seed is."""
    digests, projections = [], []
    for _ in range(_READINGS):
        with RandomNumbers(0).in_use():
            try:
                found = [_summary(dataset[index]) for index in order]
            except Exception:  # It may serve only whole batches, and real faults show in the loop.
                return [], []
        digests.append([text for text, _ in found])
        projections.append([x for _, x in found])
    if digests.count(digests[0]) < _READINGS:
        return [], []
    return digests[0], projections[0] if projections.count(projections[0]) == _READINGS else []


def _summary(sample: Any) -> Summary:
    """A digest of what must be equal, and a projection of what machines may round differently."""
    digest, rough = 0, [np.zeros(0)]
    for leaf in _leaves(sample):
        if isinstance(leaf, str):
            # A file may lie in another folder on each machine.
            digest = zlib.crc32(re.split(r"[/\\]", leaf)[-1].encode(errors="replace"), digest)
        elif leaf.dtype.kind in "ib" or (leaf.dtype.kind == "u" and leaf.itemsize > 1):
            digest = zlib.crc32(leaf.astype("<i8").tobytes(), digest)
        elif leaf.dtype.kind in "fu":
            rough.append(np.nan_to_num(leaf.astype("f8"), posinf=0, neginf=0))
    values = np.concatenate(rough)
    signs = np.random.RandomState(0).choice([-1.0, 1.0], len(values))
    return f"{digest:08x}", float(values @ signs / (np.linalg.norm(values) or 1))


def _leaves(sample: Any) -> Iterator[Any]:
    """Its texts, and some numbers of each of its arrays."""
    if isinstance(sample, str):
        yield sample
    elif isinstance(sample, Mapping):
        for name in sorted(sample, key=str):
            yield from _leaves(sample[name])
    elif isinstance(sample, (list, tuple)):
        for part in sample[:_NUMBERS]:
            yield from _leaves(part)
    elif hasattr(sample, "detach"):
        if "strided" in str(sample.layout) and not sample.is_nested:
            some = _some(sample.detach().reshape(-1)).cpu()
            yield (some.double() if some.is_floating_point() else some).numpy()
    elif isinstance(sample, (int, float)) or hasattr(sample, "__array_interface__"):
        yield _some(np.asarray(sample).reshape(-1))


def _some(flat: Any) -> Any:
    return flat[:: len(flat) // _NUMBERS + 1]

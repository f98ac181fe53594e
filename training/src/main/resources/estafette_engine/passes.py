"""Divides a batch into forward passes. It all happens on the host, so that no device is asked.

A group's answers share their prompt within a pass; sharing it across passes would take more memory.
Models that cannot pack share it through copies of its KV cache, except with gradient checkpointing,
LongRoPE, or a cache that loses gradients.

Packs bring their own attention mask, or rows for `attention`. Transformers ignores the boundaries
of examples if it gets a mask of ones or has a cache.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

import numpy as np
import numpy.typing as npt

from .link import Link

Ints = npt.NDArray[np.int64]
Floats = npt.NDArray[np.float32]

# The marks among a batch's targets that end an example, as in the node's Batch.Tokens.
END = -2
PADDING = -3

# Attention under a mask computes every pair of tokens, so longer packs need rows.
LONGEST_PACK = 2048

# The keys and values of so many tokens take less memory than the activations of one.
CACHED_PER_COMPUTED = 4

# A prefix takes a call of the model and keeps other groups out, so it must save this share.
LEAST_SAVING = 0.25


@dataclass(frozen=True)
class Example:
    """Its tokens up to the last one that the loss depends on. Negative targets do not count."""

    inputs: Ints
    targets: Ints

    def __len__(self) -> int:
        return len(self.inputs)


Unit = tuple[Example, ...]
"""Examples that share a pass: a single one, a chosen and a rejected answer, or a group."""


@dataclass(frozen=True)
class Pass:
    examples: list[Example]
    inputs: Ints
    """Rows × tokens."""
    positions: Ints | None
    """Of each token of a pack in its example. None if each example has a row of its own."""
    last_readers: Ints | None
    """For each token of a pack, the last one that may attend to it."""
    counted: Ints
    """For each target: its token's index in the pass, the target, and its example's index.
    Padding belongs to an example after the last."""
    prefix: int = 0
    """So many tokens are the same in all rows, and read once. Indices leave them out."""
    places: list[Ints] = field(default_factory=list)
    """For each example of a pack, the indices of its tokens."""

    def readers(self) -> list[Floats]:
        """For each call of the model, how many examples have each token; 0 for padding."""
        if self.places:
            counts = np.bincount(np.concatenate(self.places), minlength=self.inputs.size)
            return [counts.astype(np.float32)]
        lengths = np.array([len(example) for example in self.examples])
        own = (np.arange(self.prefix, self.inputs.shape[1]) < lengths[:, None]).astype(np.float32)
        shared = [np.full(self.prefix, len(lengths), np.float32)] if self.prefix else []
        return [*shared, own.ravel()]


def read_ints(link: Link, *shape: int) -> Ints:
    values = np.empty(shape, np.int32)
    link.read(values.data)
    return values.astype(np.int64)


def read_floats(link: Link, count: int) -> Floats:
    values = np.empty(count, np.float32)
    link.read(values.data)
    return values


def examples_by_row(inputs: Ints, targets: Ints) -> list[list[Example]]:
    return [list(_examples(*row)) for row in zip(inputs, targets)]


def _examples(inputs: Ints, targets: Ints) -> Iterator[Example]:
    used = int(np.count_nonzero(targets != PADDING))
    counted = [0, *(targets >= 0).nonzero()[0].tolist()]
    start = 0
    for end in [*((targets == END).nonzero()[0] + 1).tolist(), used]:
        if end > start:
            # The device idles meanwhile, and a call of NumPy for each example would add up.
            needed = 1 + max(start, counted[bisect_left(counted, end) - 1])
            yield Example(inputs[start:needed], targets[start:needed])
        start = end


def divide(
    batch: list[Unit], tokens: int, packable: int, padded: Callable[[int], int] = int,
    longest_pack: int = LONGEST_PACK,
) -> Iterator[Pass]:
    """Passes of at most so many tokens, or of one unit.

    Examples of up to `packable` tokens are packed, and each other one gets a row of its own.
    """
    if len({len(e) for unit in batch for e in unit}) == 1 and max(map(len, batch)) == 1:
        packable = 0  # Rows need no padding then, and attention is faster without a mask.
    short = [unit for unit in batch if _longest(unit) <= packable]
    # Sorting brings examples together that begin alike.
    short.sort(key=lambda unit: unit[0].inputs.tobytes())
    for examples in _filled(short, min(tokens, longest_pack), _packed_size):
        yield _pack(examples, padded) if len(examples) > 1 else _rows(examples, padded)
    long = sorted((unit for unit in batch if _longest(unit) > packable), key=_longest, reverse=True)
    for examples in _filled(long, tokens, lambda rows: len(rows) * max(map(len, rows))):
        yield _rows(examples, padded)


def split(group: Unit, tokens: int, packable: int) -> list[Unit]:
    """Examples that begin alike, in as few units as fit into packs of so many tokens."""
    singles: list[Unit] = [(each,) for each in sorted(group, key=lambda e: e.inputs.tobytes())]
    packs = _filled([unit for unit in singles if _longest(unit) <= packable], tokens, _packed_size)
    return [*map(tuple, packs), *(unit for unit in singles if _longest(unit) > packable)]


def fork(
    group: list[Example], tokens: int, chunk: int, padded: Callable[[int], int]
) -> tuple[list[Pass], list[Example]]:
    """Passes whose rows continue a common prompt, and the examples for which that does not pay.

    The model takes memory for at least `chunk` tokens of each row.
    """
    # A row keeps two tokens or more, since the kernels for a single one have no gradient.
    most = int((group[0].targets >= 0).argmax()) - 1
    prefix = next((n for n in range(most, 1, -1) if padded(n) == n), 0)

    def size(rows: list[Example]) -> int:
        longest = max(map(len, rows))
        each = max(longest - prefix, chunk) + prefix // CACHED_PER_COMPUTED
        return prefix + len(rows) * each

    forks, others = [], []
    for rows in _filled([(e,) for e in sorted(group, key=len, reverse=True)], tokens, size):
        if (len(rows) - 1) * prefix >= LEAST_SAVING * sum(map(len, rows)):
            forks.append(continuing(rows, prefix, padded))
        else:
            others += rows
    return forks, others


def continuing(examples: list[Example], prefix: int, padded: Callable[[int], int] = int) -> Pass:
    """Rows after a common prefix, none of whose targets count."""
    own = _rows([Example(e.inputs[prefix:], e.targets[prefix:]) for e in examples], padded)
    inputs = np.hstack([np.stack([e.inputs[:prefix] for e in examples]), own.inputs])
    return Pass(examples, inputs, None, None, own.counted, prefix)


def _longest(unit: Unit) -> int:
    return max(map(len, unit))


def _filled(
    batch: list[Unit], tokens: int, size: Callable[[list[Example]], int]
) -> Iterator[list[Example]]:
    examples: list[Example] = []
    for unit in batch:
        if examples and size([*examples, *unit]) > tokens:
            yield examples
            examples = []
        examples += unit
    if examples:
        yield examples


def _shared(before: Example, example: Example) -> int:
    """The tokens with which both begin."""
    most = min(len(before), len(example))
    return int(np.flatnonzero(before.inputs[:most] != example.inputs[:most]).min(initial=most))


def _packed_size(examples: list[Example]) -> int:
    return sum(map(len, examples)) - sum(map(_shared, examples, examples[1:]))


def _pack(examples: list[Example], padded: Callable[[int], int]) -> Pass:
    """One row, in which an example reuses the tokens with which the one before it began too."""
    length = padded(_packed_size(examples))
    inputs = np.zeros((1, length), np.int64)
    positions = np.zeros((1, length), np.int64)
    last_readers = np.arange(length, dtype=np.int64)
    places: list[Ints] = []
    end = 0
    for i, example in enumerate(examples):
        shared = _shared(examples[i - 1], example) if i else 0
        start, end = end, end + len(example) - shared
        own = np.arange(start, end, dtype=np.int64)
        places.append(np.concatenate([places[-1][:shared], own]) if i else own)
        inputs[0, own] = example.inputs[shared:]
        positions[0, own] = np.arange(shared, len(example))
        if end > start:
            last_readers[places[-1]] = end - 1
    counted = _counted(examples, places, padded)
    return Pass(examples, inputs, positions, last_readers, counted, places=places)


def _rows(examples: list[Example], padded: Callable[[int], int]) -> Pass:
    """Padding comes after an example's tokens, where a causal model does not look."""
    length = padded(max(map(len, examples)))
    inputs = np.zeros((len(examples), length), np.int64)
    for row, example in zip(inputs, examples):
        row[: len(example)] = example.inputs
    places = [i * length + np.arange(len(e), dtype=np.int64) for i, e in enumerate(examples)]
    return Pass(examples, inputs, None, None, _counted(examples, places, padded))


def _counted(examples: list[Example], places: list[Ints], padded: Callable[[int], int]) -> Ints:
    owners = np.repeat(np.arange(len(examples)), [len(example) for example in examples])
    targets = np.concatenate([example.targets for example in examples])
    real = np.stack([np.concatenate(places), targets, owners])[:, targets >= 0]
    counted = np.zeros((3, padded(max(1, real.shape[1]))), np.int64)
    counted[2] = len(examples)
    counted[:, : real.shape[1]] = real
    return counted

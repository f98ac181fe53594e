"""Loads any batch of a loop by its number, or a part of it."""

from __future__ import annotations

import collections
import itertools
import sys
from typing import Any, Callable, Iterable, Iterator, Mapping, NamedTuple, Optional, Sequence

import numpy as np

from ._epoch import Epoch, SampledEpoch, epoch_of, length_of

# The indices of so many batches are kept, which is more than any loader reads ahead.
_KEPT_INDICES = 4096


class Piece(NamedTuple):
    """The samples of a batch from `first` to just before `end`; all of them if that is None."""

    epoch: int
    batch: int
    first: int = 0
    end: Optional[int] = None


Key = tuple[Piece, ...]
"""What a script gets as one batch. A part of a step can lie in two of the loader's batches."""


class Batches:
    """Numbers the batches of a loop's epochs in a row."""

    def __init__(
        self,
        loader: Iterable[Any],
        first_epoch: int,
        epochs: Optional[int],
        seed: int,
        *,
        limit: Optional[int] = None,
    ) -> None:
        """limit: the most batches of an epoch."""
        self.loader = loader
        self.align = 1
        """Each epoch begins at a multiple of this number, and leaves a gap before the next."""
        self.kept = 4
        """How far a reader may go back in a stream without reading it again."""
        self._first_epoch, self._epochs, self._seed, self._limit = first_epoch, epochs, seed, limit
        self._open: dict[int, _Items] = {}
        self._prefetch: Optional[_Prefetch] = None
        first = self._items(0).epoch
        self.sampled = isinstance(first, SampledEpoch)
        self.length = self._limited(first.certain_length())
        """The batches of each epoch; None if only reading it can tell."""
        self.expected = self.length or self._limited(length_of(loader)) or 0
        self._ends: list[int] = []  # The number after each epoch that was read to its end.

    def _limited(self, length: Optional[int]) -> Optional[int]:
        return length if length is None or self._limit is None else min(length, self._limit)

    def _aligned(self, length: int) -> int:
        return -(-length // self.align) * self.align

    def _items(self, epoch: int) -> _Items:
        if epoch not in self._open:
            self._open = {e: items for e, items in self._open.items() if abs(e - epoch) == 1}
            opened = epoch_of(self.loader, self._first_epoch + epoch, self._seed)
            self._open[epoch] = _Items(opened, lambda: self.kept)
        return self._open[epoch]

    def end(self) -> Optional[int]:
        """The number after the last batch; None if there is none, or it is not known yet."""
        if self.length is not None:
            return self.expected_end() if self._epochs or self.length == 0 else None
        ends = [0, *self._ends]
        is_empty = len(ends) > 1 and ends[-1] == ends[-2]
        return ends[-1] if is_empty or len(self._ends) == self._epochs else None

    def forget_ends(self) -> None:
        """They depend on the alignment."""
        self._ends.clear()

    def expected_end(self) -> int:
        return self._aligned(self.expected) * (self._epochs or 0)

    def find(self, number: int) -> Optional[Piece]:
        """None in a gap, and after the end."""
        while self.length is None and self.end() is None and number >= max(self._ends, default=0):
            epoch, start = len(self._ends), max(self._ends, default=0)
            items = self._items(epoch)
            index = number - start
            if index < (self._limit or sys.maxsize) and items.has(index):
                return Piece(epoch, index)
            over_limit = self._limit is not None and items.has(self._limit - 1)
            self._ends.append(start + self._aligned((over_limit and self._limit) or items.count))
        end = self.end()
        if end is not None and number >= end:
            return None
        if self.length is not None:
            epoch, index = divmod(number, self._aligned(self.length))
        else:
            epoch = next(e for e, after in enumerate(self._ends) if number < after)
            index = number - (self._ends[epoch - 1] if epoch else 0)
        is_there = index < (self._limit or sys.maxsize) and self._items(epoch).has(index)
        return Piece(epoch, index) if is_there else None

    def item(self, piece: Piece) -> Any:
        """The whole batch or, if the loader has a sampler, the indices of its samples."""
        return self._items(piece.epoch).get(piece.batch)

    def size(self, piece: Piece) -> Optional[int]:
        """The samples of the whole batch; None if it cannot be divided."""
        if not self.sampled:
            return _rows(self.item(piece))
        has_batches = getattr(self.loader, "batch_sampler", None) is not None
        return len(self.item(piece)) if has_batches else None

    def load(self, key: Key, following: Iterator[Key]) -> Any:
        """following: the keys that will probably be wanted next, for a loader that reads ahead."""
        if not self.sampled:
            parts = [_cut(self.item(piece), piece) for piece in key]
            return parts[0] if len(parts) == 1 else _joined(parts)
        epoch = key[-1].epoch
        if self._prefetch is None or self._prefetch.epoch != epoch:
            self.close()
            self._prefetch = _Prefetch(epoch, self._items(epoch).epoch, self._indices)
        in_epoch = itertools.takewhile(lambda later: later[-1].epoch == epoch, following)
        return self._prefetch.load(key, in_epoch)

    def _indices(self, key: Key) -> Any:
        if len(key) == 1 and key[0].end is None:
            return self.item(key[0])
        return [i for piece in key for i in list(self.item(piece))[piece.first : piece.end]]

    def close(self) -> None:
        if self._prefetch is not None:
            self._prefetch.close()
            self._prefetch = None


class _Items:
    """What an epoch yields, by index. Going far back means reading it again."""

    def __init__(self, epoch: Epoch, kept: Callable[[], int]) -> None:
        self.epoch = epoch
        self.count = 0
        """How many have been read."""
        self._kept = kept
        if isinstance(epoch, SampledEpoch):
            self._kept = lambda: _KEPT_INDICES
        self._list = epoch.loader if isinstance(epoch.loader, Sequence) else None
        self._reader: Optional[Iterator[Any]] = None
        self._latest: collections.deque[Any] = collections.deque()

    def has(self, index: int) -> bool:
        if self._list is not None:
            return index < len(self._list)
        self._reader = self._reader or self.epoch.items()
        for item in itertools.islice(self._reader, max(0, index + 1 - self.count)):
            self.count += 1
            self._latest.append(item)
            if len(self._latest) > self._kept():
                self._latest.popleft()
        return index < self.count

    def get(self, index: int) -> Any:
        if self._list is not None:
            return self._list[index]
        if index < self.count - len(self._latest) and not isinstance(self.epoch.loader, Iterator):
            self._reader, self.count = None, 0
            self._latest.clear()
        self.has(index)
        # An iterator cannot go back to the batch of a lost round, so the nearest takes its place.
        return self._latest[min(-1, max(index - self.count, -len(self._latest)))]


class _Prefetch:
    """Lets a DataLoader read ahead on a guess, and drops what was guessed wrong."""

    def __init__(self, number: int, epoch: Any, indices: Callable[[Key], Any]) -> None:
        self.epoch = number
        self._indices = indices
        self._asked: collections.deque[Key] = collections.deque()
        self._guesses: Iterator[Key] = iter(())
        self._loaded = epoch.load(self._sample())

    def _sample(self) -> Iterator[Any]:
        """It never ends, because the loader would then end its processes."""
        key: Key = ()
        while True:
            key = next(self._guesses, key)
            self._asked.append(key)
            yield self._indices(key)

    def load(self, key: Key, following: Iterator[Key]) -> Any:
        if key not in self._asked:
            self._guesses = itertools.chain([key], following)
        while True:
            batch = next(self._loaded)
            if self._asked.popleft() == key:
                return batch

    def close(self) -> None:
        self._loaded.close()


def _rows(batch: Any) -> Optional[int]:
    """The length that all tensors of a batch share; None if there is none, or other parts."""
    if hasattr(batch, "shape"):
        return int(batch.shape[0]) if len(batch.shape) > 0 else None
    if not isinstance(batch, (Mapping, list, tuple)):
        return None
    lengths = set(map(_rows, batch.values() if isinstance(batch, Mapping) else batch))
    return lengths.pop() if len(lengths) == 1 else None


def _mapped(batches: Sequence[Any], function: Callable[[list[Any]], Any]) -> Any:
    """A batch like the first, in which each tensor is made from those in its place."""
    first = batches[0]
    if hasattr(first, "shape"):
        return function(list(batches))
    if isinstance(first, Mapping):
        kind: Any = type(first)
        return kind({name: _mapped([each[name] for each in batches], function) for name in first})
    parts = [_mapped(same, function) for same in zip(*batches)]
    return type(first)(*parts) if hasattr(first, "_fields") else type(first)(parts)


def _cut(batch: Any, piece: Piece) -> Any:
    if piece.end is None:
        return batch
    return _mapped([batch], lambda tensors: tensors[0][piece.first : piece.end])


def _joined(batches: list[Any]) -> Any:
    def join(tensors: list[Any]) -> Any:
        if len({tuple(tensor.shape[1:]) for tensor in tensors}) > 1:
            raise ValueError(
                "divide=True with batches of the shapes"
                f" {' and '.join(str(list(tensor.shape)) for tensor in tensors)}, whose parts"
                " cannot be joined (expected one shape, or a DataLoader with a sampler)"
            )
        is_array = isinstance(tensors[0], np.ndarray)
        return np.concatenate(tensors) if is_array else sys.modules["torch"].cat(tensors)

    return _mapped(batches, join)

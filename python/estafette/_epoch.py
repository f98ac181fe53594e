"""One pass over a loader, in an order that is the same in every process."""

from __future__ import annotations

import contextlib
import itertools
import sys
import weakref
from typing import Any, Generator, Iterable, Iterator, Optional, Sequence

import numpy as np

from ._chance import RandomNumbers

# For each loader with persistent workers, the copy that has these processes.
_persistent: weakref.WeakKeyDictionary[Any, Any] = weakref.WeakKeyDictionary()


class Epoch:
    """The batches of any iterable. Those that are left out are produced too, and dropped."""

    def __init__(self, loader: Iterable[Any], number: int, seed: int) -> None:
        self.loader = loader
        self._number = number
        self._seed = int(np.random.SeedSequence([seed, number]).generate_state(1)[0])
        self._batches: Optional[Iterator[Any]] = None
        self._produced = 0

    def length(self) -> int:
        """Its batches or, if only the end can tell, those so far."""
        return self._produced

    def certain_length(self) -> Optional[int]:
        """Its batches, if they are known without reading it, and the same in every epoch."""
        return None

    def items(self) -> Iterator[Any]:
        """All its batches, from the first on."""
        return self._seeded(self.loader)

    def take(self, first: int, stride: int) -> Iterator[tuple[int, Any]]:
        """Every stride-th batch from the first on, with its index."""
        once = isinstance(self.loader, Iterator)
        if self._batches is None or (first < self._produced and not once):
            self._batches, self._produced = self._seeded(self.loader), 0
        for batch in self._batches:
            index = self._produced
            self._produced += 1
            if index >= first and (index - first) % stride == 0:
                yield index, batch

    def _seeded(self, items: Iterable[Any], chunk: int = 1) -> Iterator[Any]:
        """The items, drawn with random numbers that depend on seed and epoch alone."""
        self._prepare(self.loader, set())
        numbers = RandomNumbers(self._seed)
        with numbers.in_use():
            remaining = iter(items)
        while True:
            with numbers.in_use():
                drawn = list(itertools.islice(remaining, chunk))
            if not drawn:
                return
            yield from drawn

    def _prepare(self, part: Any, seen: set[int]) -> None:
        """Tells a loader, its data set and its samplers of epoch and seed."""
        if part is None or id(part) in seen:
            return
        seen.add(id(part))
        if hasattr(part, "set_epoch"):
            part.set_epoch(self._number)
        torch = sys.modules.get("torch")
        if torch and isinstance(part, torch.utils.data.Sampler):
            generator = getattr(part, "generator", None)
            if isinstance(generator, torch.Generator):
                part.generator = torch.Generator(generator.device).manual_seed(self._seed)
            if hasattr(part, "initial_seed"):  # Accelerate's sampler seeds itself from this.
                part.initial_seed = self._seed
        for name in ("dataset", "batch_sampler", "sampler"):
            self._prepare(getattr(part, name, None), seen)


class _SequenceEpoch(Epoch):
    """A list of batches."""

    loader: Sequence[Any]

    def length(self) -> int:
        return len(self.loader)

    def certain_length(self) -> Optional[int]:
        return len(self.loader)

    def take(self, first: int, stride: int) -> Iterator[tuple[int, Any]]:
        return ((i, self.loader[i]) for i in range(first, self.length(), stride))


class SampledEpoch(Epoch):
    """A DataLoader with a sampler: only the indices of the batches that are left out are drawn."""

    loader: Any

    def length(self) -> int:
        return length_of(self.loader) or self._produced

    def certain_length(self) -> Optional[int]:
        """A sampler that makes batches in its own way often only estimates their number."""
        sampler = self._unwrapped().batch_sampler
        while hasattr(sampler, "batch_sampler"):  # Accelerate's wrapper.
            sampler = sampler.batch_sampler
        is_usual = sampler is None or type(sampler) is sys.modules["torch"].utils.data.BatchSampler
        return length_of(self.loader) if is_usual else None

    def _unwrapped(self) -> Any:
        return getattr(self.loader, "base_dataloader", self.loader)

    def items(self) -> Iterator[Any]:
        """The indices of the samples in each batch."""
        plain = self._unwrapped()
        sampler = plain.sampler if plain.batch_sampler is None else plain.batch_sampler
        return self._seeded(sampler, chunk=256)

    def load(self, indices: Iterator[Any]) -> Generator[Any, None, None]:
        """The batches with these indices."""
        self._prepare(self.loader, set())
        return self._load(lambda _: indices)

    def take(self, first: int, stride: int) -> Iterator[tuple[int, Any]]:
        if first < (length_of(self.loader) or sys.maxsize):
            batches = self._load(lambda all_: self._indices(all_, first, stride))
            with contextlib.closing(batches):
                yield from zip(itertools.count(first, stride), batches)

    def _load(self, select: Any) -> Generator[Any, None, None]:
        loader, selection = _narrowed(self.loader)
        selection.select = select
        try:
            yield from loader
        finally:
            if selection.select is select:
                selection.select = None  # It would keep the loader and its processes alive.
            # Accelerate takes a loader that was left early for the active one.
            if loader in getattr(getattr(loader, "gradient_state", 0), "dataloader_references", ()):
                loader.end()

    def _indices(self, sampler: Iterable[Any], first: int, stride: int) -> Iterator[Any]:
        for index, samples in enumerate(self._seeded(sampler, chunk=256)):
            self._produced = index + 1
            if index >= first and (index - first) % stride == 0:
                yield samples


def epoch_of(loader: Iterable[Any], number: int, seed: int) -> Epoch:
    torch = sys.modules.get("torch")
    data: Any = torch.utils.data if torch else None
    if data and isinstance(loader, data.DataLoader):
        if not isinstance(loader.dataset, data.IterableDataset):
            return SampledEpoch(loader, number, seed)
    return (_SequenceEpoch if isinstance(loader, Sequence) else Epoch)(loader, number, seed)


def length_of(loader: Any) -> Optional[int]:
    try:
        return len(loader)
    except (TypeError, NotImplementedError):
        return None


def _narrowed(loader: Any) -> tuple[Any, _Selection]:
    """A copy of a DataLoader, with all its options, that loads the selected indices only."""
    copy = object.__new__(type(loader))
    fields = vars(copy)  # A DataLoader refuses a new sampler as an attribute.
    fields.update(vars(loader))
    if "base_dataloader" in fields:  # Accelerate's wrapper.
        fields["base_dataloader"], selection = _narrowed(loader.base_dataloader)
        return copy, selection
    name = "sampler" if loader.batch_sampler is None else "batch_sampler"
    fields[name] = _Selection(fields[name])
    fields["_iterator"] = None  # The loader's own processes would go on with its whole sampler.
    fields["in_order"] = True
    if loader.persistent_workers:
        copy = _persistent.setdefault(loader, copy)
    return copy, vars(copy)[name]


class _Selection:
    """A sampler that yields some of another's indices."""

    def __init__(self, sampler: Any) -> None:
        self._sampler = sampler
        self.select: Any = None
        self.batch_size = getattr(sampler, "batch_size", None)

    def __iter__(self) -> Iterator[Any]:
        yield from self.select(self._sampler)

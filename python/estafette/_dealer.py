"""Deals the batches of a script's epochs to the run's shards."""

from __future__ import annotations

from typing import Any, Callable, Iterable, Iterator, NamedTuple, Optional

from ._epoch import Epoch, epoch_of
from ._sharding import is_divided


class Place(NamedTuple):
    """Where the run has put a worker: after that many steps on one of the shards."""

    shard: int
    shards: int
    steps: int


class Dealer:
    """Numbers the batches of all epochs in a row; batch n belongs to shard n mod shards.

    The run knows how many steps were taken on each shard, and saves that with its checkpoints. So
    any process on any machine can go on where another stopped, without a state of its own.

    The ranks of an island take a shard's batches in turn, unless the loader divides them itself.
    """

    def __init__(self, rank: int = 0, ranks: int = 1) -> None:
        self._rank, self._ranks = rank, ranks
        self._loader: Any = None
        self.epochs = 0
        """Epochs begun."""
        self.dealt = 0
        """Batches that this process was given."""
        self._place = Place(0, 1, 0)
        self._moved = True
        self._over = False
        self._next: dict[int, int] = {}  # The next batch of each shard.
        self._epoch: Optional[Epoch] = None
        self._start = 0  # The first batch of that epoch.

    def move(self, place: Place) -> None:
        """The worker does not simply go on: it has just started, or was given another shard."""
        self._place = place
        self._moved = True

    def stop(self) -> None:
        self._over = True

    def stride(self, loader: Any) -> int:
        """Of so many batches of a loader, this process gets one."""
        return self._own_place(loader).shards

    def _own_place(self, loader: Any) -> Place:
        if self._ranks == 1 or is_divided(loader):
            return self._place
        shard, shards, steps = self._place
        return Place(shard + shards * self._rank, shards * self._ranks, steps)

    def deal(
        self, loader: Iterable[Any], seed: int, batches_in: Callable[[int], int]
    ) -> Iterator[Any]:
        """What is left of this worker's batches in the next epoch.

        batches_in: how many batches a number of steps takes
        """
        self._start, self._loader = self._end(), loader
        self._epoch = epoch = epoch_of(loader, self.epochs, seed)
        self.epochs += 1
        while not self._over:
            shard, shards, steps = self._own_place(loader)
            first = max(self._next.get(shard, 0), self._start + (shard - self._start) % shards)
            if self._moved:
                first = max(first, batches_in(steps) * shards + shard)
            self._next[shard], self._moved = first, False
            for index, batch in epoch.take(first - self._start, shards):
                self._next[shard] = self._start + index + shards
                self.dealt += 1
                yield batch
                if self._moved or self._over:
                    break
            else:
                return

    def _end(self) -> int:
        return self._start + (self._epoch.length() if self._epoch else 0)

    def empty(self) -> bool:
        """Whether the last epoch had no batch for any shard."""
        return self._end() == self._start

    def lead(self) -> int:
        """How many batches of later epochs were trained on this shard before."""
        shard, shards, _ = self._own_place(self._loader)
        return (self._next.get(shard, 0) - self._end()) // shards

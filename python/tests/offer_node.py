"""A worker played by the tests, whose run decides which of a process's tensors take part."""

from __future__ import annotations

import math
from typing import Any, Callable, Collection, Optional

import numpy as np
from mock_node import IN, OUT

from estafette import _files, _link
from estafette._replica import Replica


def offsets_for(offer: Any, layout: Collection[str]) -> tuple[list[int], dict[str, slice]]:
    """Those of the command `map`, and where each tensor of the layout is in a vector."""
    offsets, places, end = [], {}, 0
    for name, shape in offer["tensors"] + offer.get("optional", []) + offer.get("spare", []):
        offsets.append(end if name in layout else -1)
        if name in layout:
            places[name] = slice(end, end + math.prod(shape))
            end = places[name].stop
    return offsets, places


def new_layout(offer: Any) -> list[str]:
    return [name for name, _ in offer["tensors"] + offer.get("optional", [])]


class Mapped:
    """A replica with the vectors of a run: a new one, unless its layout is given."""

    def __init__(
        self,
        folder: str,
        model: Any,
        layout: Optional[Collection[str]] = None,
        *,
        buffers: Optional[bool] = None,
        frozen: Optional[bool] = None,
        optimizer: Any = None,
        rank: Optional[int] = None,
    ) -> None:
        self.warnings: list[str] = []
        self.replica = Replica(model, buffers, frozen, rank)
        self._optimizer = optimizer
        offer = self.replica.offer()
        offsets, self.places = offsets_for(offer, layout or new_layout(offer))
        length = max(place.stop for place in self.places.values())
        file = f"{folder}/vectors-{id(self)}"
        self.vectors = np.memmap(file, "float32", "w+", shape=(3, length))
        starts = [4 * length * i for i in range(3)]
        self.replica.map({"file": file, "offsets": offsets, "vectors": starts})

    def write(self) -> Any:
        self.replica.transfer("write", {"vector": OUT})
        return np.array(self.vectors[OUT])

    def read(self, vector: Any) -> None:
        self.vectors[IN] = vector
        self.replica.transfer("read", {"vector": IN})

    def check(self) -> None:
        self.replica.check(self._optimizer)

    def save(self, folder: Any) -> None:
        _files.save(folder, self.replica, object.__new__(_link.Link), None, self.warnings.append)


def train(workers: list[Mapped], step: Callable[[int, int], None], rounds: int = 4) -> Any:
    """Averages the workers after each step(worker, round), and returns the run's vector."""
    model = workers[0].write()
    for number in range(rounds):
        pushes = []
        for index, worker in enumerate(workers):
            worker.read(model)
            step(index, number)
            worker.check()
            pushes.append(worker.write())
        model = np.mean(pushes, axis=0)
    for worker in workers:
        worker.read(model)
    return model

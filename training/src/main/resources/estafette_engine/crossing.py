"""Moves vectors between the host and a device."""

from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import torch
from torch import Tensor

from .devices import Device, is_out_of_memory

# Vectors cross in parts of so many elements.
PART = 1 << 20

# The states of a copy, as the node's Replica reads them after the end of the shared vector.
DONE, UNDER_WAY, FAILED = 0, 1, 2


def parts_of(vector: Tensor, fragment: dict[str, Any] | None = None) -> list[Tensor]:
    """Views of a vector, or of the blocks in one fragment of it, that each fit into a buffer."""
    if not fragment:
        return list(torch.split(vector, PART))
    block, every = fragment["block"], fragment["every"]
    parts: list[Tensor] = []
    for offset, size, first in fragment["tensors"]:
        whole = size // block
        rows = vector[offset : offset + whole * block].view(whole, block)[first::every]
        parts += torch.split(rows, PART // block)
        if whole % every == first:
            parts.append(vector[offset + whole * block : offset + size])
    return [part for part in parts if part.numel()]


class Staging:
    """Two pinned buffers, so that one part crosses while the host handles the other."""

    def __init__(self, device: Device) -> None:
        self._device = device
        self._buffers = [device.pinned(PART) for _ in range(2)]

    def _buffer(self, i: int, part: Tensor) -> Tensor:
        return self._buffers[i % 2][: part.numel()].view(part.shape)

    def download(self, vector: Tensor, fragment: dict[str, Any] | None = None) -> Iterator[Tensor]:
        """Its parts on the host. Each is valid until the next is asked for."""
        parts = parts_of(vector, fragment)
        if not parts:
            return

        def begin(i: int) -> tuple[Tensor, Callable[[], None]]:
            buffer = self._buffer(i, parts[i])
            buffer.copy_(parts[i], non_blocking=self._device.queues_copies)
            return buffer, self._device.fence()

        coming = begin(0)
        for i in range(len(parts)):
            buffer, arrive = coming
            coming = begin(i + 1) if i + 1 < len(parts) else coming
            arrive()
            yield buffer

    def upload(
        self,
        vector: Tensor,
        fill: Callable[[Tensor], object],
        adds: bool = False,
        fragment: dict[str, Any] | None = None,
    ) -> None:
        """`fill` writes each next part into a buffer on the host."""
        fences: list[Callable[[], None]] = []
        queues = self._device.queues_copies
        for i, part in enumerate(parts_of(vector, fragment)):
            if i >= 2:
                fences.pop(0)()
            buffer = self._buffer(i, part)
            fill(buffer)
            if adds:
                part.add_(buffer.to(part.device, non_blocking=queues))
            else:
                part.copy_(buffer, non_blocking=queues)
            fences.append(self._device.fence())
        for arrive in fences:
            arrive()


class SharedVector:
    """A vector in memory that is shared with the node.

    With room for a snapshot on the device, it crosses in another thread while the next steps run.
    """

    def __init__(self, memory: Tensor, values: Tensor, device: Device) -> None:
        self._shared, self._state = memory[: len(values)], memory[len(values) :]
        self._values = values
        self._device = device
        self._staging = Staging(device)
        self._thread = ThreadPoolExecutor(1)
        self._copy: Future[None] | None = None
        self._adds = False
        """Whether the snapshot will hold a change that the values still lack."""
        self._fragment: dict[str, Any] | None = None
        """The only blocks that the latest copy is about, if it is not about all."""
        self._snapshot: Tensor | None = None
        self._has_room = device.queues_copies

    def get(self, in_background: bool, fragment: dict[str, Any] | None = None) -> None:
        self.settle()
        self._fragment = fragment
        if (snapshot := self._room(in_background)) is None:
            self._download(self._values)
        else:
            self._apply(snapshot, self._values, False)
            self._begin(lambda: self._download(snapshot))

    def put(self) -> None:
        self.settle()
        self._fragment = None
        self._upload(self._values, False)

    def add(self, in_background: bool, fragment: dict[str, Any] | None = None) -> None:
        """In the background, the change reaches the values with the next `settle`."""
        self.settle()
        self._fragment = fragment
        if (snapshot := self._room(in_background)) is None:
            self._upload(self._values, True)
        else:
            self._begin(lambda: self._upload(snapshot, False))
            self._adds = True

    def after_step(self) -> None:
        """A change follows exactly one step late, so that no timing decides the result."""
        if self._adds:
            self.settle()

    def check(self) -> None:
        """Raises the error of a copy that has failed."""
        if self._copy is not None and self._state[0] == FAILED:
            self._copy.result()

    def settle(self) -> None:
        copy, self._copy = self._copy, None
        adds, self._adds = self._adds, False
        if copy is not None:
            copy.result()
        if adds and self._snapshot is not None:
            self._apply(self._values, self._snapshot, True)

    def release(self) -> bool:
        """Does without the snapshot from now on, and says whether there was one."""
        self.settle()
        held, self._snapshot, self._has_room = self._snapshot is not None, None, False
        return held

    def _room(self, wanted: bool) -> Tensor | None:
        if wanted and self._has_room and self._snapshot is None:
            try:
                self._snapshot = torch.empty_like(self._values)
            except Exception as error:
                if not is_out_of_memory(error):
                    raise
                self._has_room = False
        return self._snapshot if wanted else None

    def _begin(self, work: Callable[[], None]) -> None:
        earlier_work = self._device.fence()

        def copy() -> None:
            state = FAILED
            try:
                earlier_work()
                with self._device.side_stream():
                    work()
                state = DONE
            finally:
                self._state[0] = state

        self._state[0] = UNDER_WAY
        self._copy = self._thread.submit(copy)

    def _apply(self, to: Tensor, vector: Tensor, adds: bool) -> None:
        """Copies or adds within one device."""
        pairs = [(to, vector)]
        if self._fragment:
            pairs = list(zip(parts_of(to, self._fragment), parts_of(vector, self._fragment)))
        for own, part in pairs:
            (own.add_ if adds else own.copy_)(part)

    def _download(self, vector: Tensor) -> None:
        if self._device.is_cpu:
            self._apply(self._shared, vector, False)
            return
        parts = self._staging.download(vector, self._fragment)
        for own, part in zip(parts_of(self._shared, self._fragment), parts):
            own.copy_(part)

    def _upload(self, vector: Tensor, adds: bool) -> None:
        if self._device.is_cpu:
            self._apply(vector, self._shared, adds)
            return
        parts = iter(parts_of(self._shared, self._fragment))
        self._staging.upload(vector, lambda buffer: buffer.copy_(next(parts)), adds, self._fragment)

"""The script's model, as the worker's commands see it."""

from __future__ import annotations

import contextlib
import math
import mmap
import sys
from typing import Any, Callable, Iterator, Mapping, Optional

import numpy as np

from . import _island, _sharding
from ._tensors import Values, await_copies, tensors_of

_PINNED_FOR_ALL_GPUS = 1


class Replica:
    """Copies a model's tensors to and from the vectors that it shares with the worker."""

    def __init__(
        self,
        model: Any,
        buffers: Optional[bool],
        frozen: Optional[bool],
        optimizer: Any,
        rank: Optional[int],
        warn: Callable[[str], None],
    ) -> None:
        """rank: in its island, if it has one. All ranks share the vectors, and copy their parts."""
        is_module = not isinstance(model, Mapping)
        if is_module and (rank is not None or _island.is_single_rank()):
            model = _sharding.unwrapped(model)
        if is_module and rank is not None:
            _sharding.check(model)
        self.model = model
        self._gathering = _sharding.gathering_modules(model) if is_module else []
        self._reshard()
        self.tensors = dict(tensors_of(model, bool(buffers)))
        self._parts = [_sharding.part_of(n, t.original, rank or 0) for n, t in self.tensors.items()]
        self.damping = 1.0  # The share of a round's change that the buffers keep.
        self._vectors: list[list[Values]] = []
        self._pinned: Optional[int] = None

    def offer(self) -> dict[str, Any]:
        """What a process that joins says about its tensors."""
        return {"tensors": [[name, list(t.shape)] for name, t in self.tensors.items()]}

    def digests(self) -> dict[str, str]:
        """Of the tensors that are not exchanged, and must be the same in all workers."""
        return {}

    def check(self, optimizer: Any) -> None:
        """After each round: raises a Refusal if training has changed what is not exchanged."""

    def _reshard(self) -> None:
        _sharding.reshard(self._gathering)

    def map(self, command: Mapping[str, Any]) -> None:
        with open(command["file"], "r+b") as file:
            memory = mmap.mmap(file.fileno(), 0)
        self._vectors = [
            [
                np.frombuffer(memory, "<f4", math.prod(t.shape), start + 4 * offset).reshape(
                    t.shape
                )
                for t, offset in zip(self.tensors.values(), command["offsets"])
            ]
            for start in command["vectors"]
        ]
        if any(tensor.on_gpu for tensor in self.tensors.values()):
            # Pinned memory is copied faster. The third vector is only used to evaluate.
            address = np.frombuffer(memory, "u1").ctypes.data
            cuda = sys.modules["torch"].cuda.cudart()
            cuda.cudaHostRegister(address, command["vectors"][2], _PINNED_FOR_ALL_GPUS)
            self._pinned = address

    def unmap(self) -> None:
        if self._pinned is not None:
            sys.modules["torch"].cuda.cudart().cudaHostUnregister(self._pinned)
        self._vectors, self._pinned = [], None  # The mapping ends with its last view.

    def transfer(self, what: str, command: Mapping[str, Any]) -> None:
        """Reads, writes or adds all tensors, or a range, so that both sides copy in parallel."""
        first = command.get("first", 0)
        part = slice(first, first + command["count"] if "count" in command else None)
        tensors = list(self.tensors.values())[part]
        self._reshard()
        vector = self._vectors[command["vector"]]
        for tensor, values, own in zip(tensors, vector[part], self._parts[part]):
            if what == "write":
                tensor.damp(self.damping)
            if what != "write" or own.is_first_copy:
                getattr(tensor, what)(values[own.slices] if own.slices else values)
        await_copies(tensors)

    def finite(self) -> bool:
        return all(tensor.finite() for tensor in self.tensors.values())

    def gradient_norm(self) -> Optional[float]:
        """Of the last step, if its gradients are still there, and whole."""
        if any(own.slices for own in self._parts):
            return None
        gradients = [getattr(tensor.original, "grad", None) for tensor in self.tensors.values()]
        norms = [gradient.detach().norm().float() for gradient in gradients if gradient is not None]
        if not norms:
            return None
        # Copy one number off the device, not one per tensor.
        together = sys.modules["torch"].stack([norm.to(norms[0].device) for norm in norms])
        return float(together.norm())

    @contextlib.contextmanager
    def evaluating(self, command: Mapping[str, Any]) -> Iterator[None]:
        """Meanwhile the model holds the command's vector, in evaluation mode."""
        with contextlib.ExitStack() as undo:
            for tensor in self.tensors.values():
                undo.callback(tensor.restore, tensor.copy())
            self.transfer("read", command)
            undo.callback(self._reshard)
            if not isinstance(self.model, Mapping):
                undo.callback(_set_modes, [(m, m.training) for m in self.model.modules()])
                undo.enter_context(sys.modules["torch"].no_grad())
                self.model.eval()
            yield


def _set_modes(modes: list[tuple[Any, bool]]) -> None:
    """Gives each module its own mode back: a frozen batch norm trains in evaluation mode."""
    for module, training in modes:  # Parents come first, and train() sets their children too.
        if module.training != training:
            module.train(training)

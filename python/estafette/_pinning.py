"""Pins the shared vectors, which a GPU then copies faster."""

from __future__ import annotations

import contextlib
import sys
from typing import Any, Iterable

from ._tensors import Tensor

_FOR_ALL_GPUS = 1


class Pinning:
    def __init__(self, memory: Any) -> None:
        """memory: an array of the bytes to pin."""
        self._memory = memory
        self._tried = False
        self._pinned = False

    def prepare(self, tensors: Iterable[Tensor]) -> None:
        """Tries once, as soon as one of the tensors is on a GPU."""
        on_gpu = None if self._tried else next((each for each in tensors if each.on_gpu), None)
        if on_gpu is None:
            return
        self._tried = True
        cuda = sys.modules["torch"].cuda.cudart()
        address, size = self._memory.ctypes.data, self._memory.size
        error = int(cuda.cudaHostRegister(address, size, _FOR_ALL_GPUS))
        self._pinned = error == 0
        if error:
            # CUDA keeps the error for the next kernel, and torch has no other way to clear it.
            with contextlib.suppress(RuntimeError):
                on_gpu.value.new_ones(1)
            print(
                f"estafette: could not pin {size / 2**20:.0f} MiB of memory (CUDA error {error}),"
                " so copies to and from the GPU are slower",
                file=sys.stderr,
            )

    def release(self) -> None:
        if self._pinned:
            sys.modules["torch"].cuda.cudart().cudaHostUnregister(self._memory.ctypes.data)
        self._pinned = False

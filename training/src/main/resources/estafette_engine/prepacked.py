"""Second copies of frozen matrices, which an x86 CPU multiplies without expanding them."""

from collections.abc import Callable
from typing import Any

import torch
from torch import Tensor

from .frozen import Stored


class Prepacked:
    """FBGEMM reads weights in float16 and computes in float32. That changes only those weights of
    bfloat16 that are below 2⁻¹⁷, and by at most 2⁻²⁵."""

    def __init__(self, room: int, expand: Callable[[Stored], Tensor]) -> None:
        """The copies take at most `room` bytes."""
        has_kernel = hasattr(torch.ops.quantized, "linear_dynamic_fp16")
        self._room = room if has_kernel and torch.backends.quantized.engine == "x86" else 0
        self._expand = expand
        self._copies: dict[tuple[int, int], Any] = {}

    def product(self, rows: Tensor, weight: Stored, bias: Tensor | None) -> Tensor | None:
        """Without a gradient. None for a matrix that has no copy."""
        key = weight.values.data_ptr(), weight.values.numel()
        if key not in self._copies:
            self._copies[key] = self._copy(weight)
        if (copy := self._copies[key]) is None:
            return None
        outputs: Tensor = torch.ops.quantized.linear_dynamic_fp16(rows, copy)
        return outputs if bias is None else outputs.add_(bias)

    def _copy(self, weight: Stored) -> Any:
        if weight.values.dtype.itemsize != 2 or weight.nbytes > self._room:
            return None
        expanded = self._expand(weight)
        if not all(abs(end) <= torch.finfo(torch.float16).max for end in expanded.aminmax()):
            return None
        self._room -= weight.nbytes
        return torch.ops.quantized.linear_prepack_fp16(expanded, None)

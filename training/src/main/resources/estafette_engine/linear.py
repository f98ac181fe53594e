"""Products with frozen matrices and their adapters, where a step spends most of its time.

Linear adapters are PEFT's layers with a shorter forward pass. PEFT copies each input to float32,
and scales the wide output instead of the narrow one. The tests compare both.
"""

import functools
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, TypeGuard

import torch
from torch import Tensor, nn

from . import frozen
from .devices import Device
from .frozen import Stored
from .prepacked import Prepacked


def is_plain(layer: nn.Module) -> TypeGuard[nn.Linear]:
    """A subclass may compute something else, as one that normalizes its weights does."""
    return isinstance(layer, nn.Linear) and type(layer).forward is nn.Linear.forward


class Scratch:
    """Room for one expanded matrix. On a CPU, new memory for each would fragment the heap."""

    def __init__(self, device: Device) -> None:
        self.device = device
        self._room = torch.empty(0, dtype=device.dtype, device=device.place)
        self._prepacked: Prepacked | None = None
        self.spare = 0
        """The bytes that are left for matrices to stay expanded, which sampling reads often."""
        self._kept: dict[tuple[int, int], Tensor] = {}

    def release(self) -> bool:
        """Keeps no expanded matrix any more, and says whether it did."""
        held, self._kept, self.spare = bool(self._kept), {}, 0
        return held

    def prepack(self, room: int) -> None:
        """Lets a CPU that computes in float32 use so many bytes to speed up `product`."""
        self._prepacked = Prepacked(room, self.expand)

    def product(self, rows: Tensor, weight: Stored, bias: Tensor | None) -> Tensor:
        """What a linear layer computes, without a gradient."""
        quick = None if self._prepacked is None else self._prepacked.product(rows, weight, bias)
        return nn.functional.linear(rows, self._keep(weight), bias) if quick is None else quick

    def _keep(self, stored: Stored) -> Tensor:
        if not self.spare and not self._kept:
            return self.expand(stored)
        key, dtype = (stored.values.data_ptr(), stored.values.numel()), self.device.dtype
        # A matrix that is trained has float32, so it never has fewer bits than the products.
        if key not in self._kept and stored.values.itemsize < dtype.itemsize:
            if (size := stored.shape.numel() * dtype.itemsize) <= self.spare:
                self._kept[key] = stored.expand(dtype)
                self.spare -= size
        return self._kept[key] if key in self._kept else self.expand(stored)

    def expand(self, stored: Stored) -> Tensor:
        """The matrix in the device's precision. The next call overwrites it."""
        if not self.device.is_cpu or stored.values.dtype == self.device.dtype:
            return stored.expand(self.device.dtype)
        shape = stored.shape
        if self._room.numel() < shape.numel():
            self._room = self._room.new_empty(shape.numel())
        return stored.expand_into(self._room.as_strided(shape, (shape[1], 1)))


def adapted(
    base: nn.Module, a: Tensor, b: Tensor, scale: float, scratch: Scratch
) -> Callable[[Tensor], Tensor]:
    """What PEFT's linear layer computes, with fewer copies and fewer passes over the output."""
    if is_plain(base):
        return _Adapted(base, a, b, scale, scratch)

    def forward(inputs: Tensor) -> Tensor:
        outputs: Tensor = base(inputs)
        low = inputs.flatten(0, -2) @ a.T * scale
        return outputs.flatten(0, -2).addmm(low, b.T).view(outputs.shape)

    return forward


@dataclass
class _Adapted:
    base: nn.Linear
    a: Tensor
    b: Tensor
    scale: float
    scratch: Scratch

    @functools.cached_property
    def weight(self) -> Stored:
        """The base gets its weight after its adapter."""
        return frozen.weight_of(self.base)

    def __call__(self, inputs: Tensor) -> Tensor:
        dtype = self.scratch.device.dtype
        rows, a, b = inputs.flatten(0, -2), self.a, self.b
        if not rows.dtype == a.dtype == dtype:  # For a single token, even idle calls add up.
            rows, a, b = rows.to(dtype), a.to(dtype), b.to(dtype)
        if torch.is_grad_enabled():
            outputs: Tensor = _Product.apply(rows, a, b, self)
        else:
            outputs = self.product(rows, nn.functional.linear(rows, a), b)
        return outputs.view(*inputs.shape[:-1], outputs.shape[1])

    def product(self, rows: Tensor, low: Tensor, b: Tensor) -> Tensor:
        outputs = self.scratch.product(rows, self.weight, self.base.bias)
        return outputs.addmm_(low, b.T, alpha=self.scale)


class _Product(torch.autograd.Function):
    """One node of the graph in place of ten, which adds the adapter's terms in place."""

    @staticmethod
    def forward(context: Any, rows: Tensor, a: Tensor, b: Tensor, layer: _Adapted) -> Tensor:
        low = nn.functional.linear(rows, a)
        context.layer = layer
        context.save_for_backward(rows, low, a, b)
        return layer.product(rows, low, b)

    @staticmethod
    def backward(context: Any, *gradients: Tensor) -> tuple[Tensor | None, ...]:
        [of_outputs], layer = gradients, context.layer
        rows, low, a, b = context.saved_tensors
        of_low = of_outputs.mm(b).mul_(layer.scale)
        of_b = (low * layer.scale).T.mm(of_outputs).T
        of_rows = None
        if context.needs_input_grad[0]:
            of_rows = of_outputs.mm(layer.scratch.expand(layer.weight)).addmm_(of_low, a)
        return of_rows, of_low.T.mm(rows), of_b, None

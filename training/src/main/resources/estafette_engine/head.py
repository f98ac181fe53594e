"""The log-probabilities of targets, without ever holding all logits."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import TypeGuard

import torch
from torch import Tensor, nn
from torch.utils.checkpoint import checkpoint

from . import frozen
from .devices import Device
from .frozen import Stored
from .rows import Rows

# The most logits, and the most expanded weights, at once. A CPU wants them in its cache.
CPU_CHUNK = 1 << 21
GPU_CHUNK = 1 << 25


@dataclass(frozen=True)
class Head:
    """A linear output layer, whose logits are scaled and perhaps capped."""

    layer: nn.Linear
    device: Device
    scale: float
    cap: float | None

    @staticmethod
    def is_linear(layer: nn.Module) -> TypeGuard[nn.Linear]:
        """A subclass may compute something else, as one that normalizes its weights does."""
        return isinstance(layer, nn.Linear) and type(layer).forward is nn.Linear.forward

    @staticmethod
    def find(layer: nn.Module, device: Device, logits: Callable[[], Tensor]) -> "Head | None":
        """Finds out what a model does with the output of its last layer, by replacing that output.

        Each family has other keys for it. Returns None if it does something else.
        """
        if not Head.is_linear(layer):
            return None
        tiny, huge = 2.0**-10, 2.0**24
        given = torch.linspace(-200, 200, layer.out_features)
        given[0], given[1] = tiny, huge
        replaced = given.to(device.place, copy=True).view(1, 1, -1)
        with layer.register_forward_hook(lambda *_: replaced):
            seen = logits().flatten().float().cpu()
        scale = float(f"{seen[0] / tiny:.6g}")
        head = Head(layer, device, scale, float(seen[1]) if seen[1] < scale * huge / 2 else None)
        same = seen.shape == given.shape and torch.allclose(head._finish(given), seen, rtol=1e-5)
        return head if same else None

    def _finish(self, logits: Tensor) -> Tensor:
        if self.cap is not None:
            return torch.tanh(logits * (self.scale / self.cap)) * self.cap
        return logits if self.scale == 1 else logits * self.scale

    def _chunks(self, rows: int) -> list[tuple[int, Stored, Tensor | None]]:
        """Parts of the vocabulary: the first token of each, its weights and its biases."""
        weight = frozen.weight_of(self.layer)
        most = CPU_CHUNK if self.device.is_cpu else GPU_CHUNK
        size = max(64, most // max(rows, self.layer.in_features) // 64 * 64)
        return [
            (
                i * size,
                Stored(values, None if weight.scales is None else weight.scales[i * size :][:size]),
                None if self.layer.bias is None else self.layer.bias[i * size :][:size],
            )
            for i, values in enumerate(torch.split(weight.values, size))
        ]

    def _logits(self, hidden: Tensor, first: int, weight: Stored, bias: Tensor | None) -> Tensor:
        logits = nn.functional.linear(hidden, weight.expand(self.device.dtype), bias)
        if rows := Rows.of(self.layer):
            logits = rows.replace(logits, hidden, first, bias)
        return self._finish(logits.float())

    def logits(self, hidden: Tensor) -> Tensor:
        return torch.cat([self._logits(hidden, *chunk) for chunk in self._chunks(len(hidden))], -1)

    def log_probabilities(self, hidden: Tensor, targets: Tensor) -> Tensor:
        def part(states: Tensor, first: int, weight: Stored, bias: Tensor | None) -> Tensor:
            logits = self._logits(states, first, weight, bias)
            index = targets - first
            inside = index.clamp(0, logits.shape[1] - 1)
            chosen = logits.gather(1, inside[:, None])[:, 0].where(inside == index, 0)
            return torch.stack([chosen, logits.logsumexp(1)])

        parts = [
            checkpoint(part, hidden, *chunk, use_reentrant=False, preserve_rng_state=False)
            for chunk in self._chunks(len(hidden))
        ]
        both = torch.stack(parts, -1)
        return both[0].sum(-1) - both[1].logsumexp(-1)

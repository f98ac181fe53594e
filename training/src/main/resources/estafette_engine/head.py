"""The log-probabilities of targets, without ever holding all logits."""

from collections.abc import Callable
from dataclasses import dataclass

import torch
from torch import Tensor, nn
from torch.utils.checkpoint import checkpoint

from . import frozen
from .frozen import Stored
from .linear import Scratch, is_plain
from .rows import Rows

# The most logits, and the most expanded weights, at once. A CPU wants them in its cache.
CPU_CHUNK = 1 << 21
GPU_CHUNK = 1 << 25


@dataclass(frozen=True)
class Head:
    """A linear output layer, whose logits are scaled and perhaps capped."""

    layer: nn.Linear
    scratch: Scratch
    scale: float
    cap: float | None

    @staticmethod
    def find(layer: nn.Module, scratch: Scratch, logits: Callable[[], Tensor]) -> "Head | None":
        """Finds out what a model does with the output of its last layer, by replacing that output.

        Each family has other keys for it. Returns None if it does something else.
        """
        if not is_plain(layer):
            return None
        tiny, huge = 2.0**-10, 2.0**24
        given = torch.linspace(-200, 200, layer.out_features)
        given[0], given[1] = tiny, huge
        replaced = given.to(scratch.device.place, copy=True).view(1, 1, -1)
        with layer.register_forward_hook(lambda *_: replaced):
            seen = logits().flatten().float().cpu()
        scale = float(f"{seen[0] / tiny:.6g}")
        cap = float(seen[1]) if seen[1] < scale * huge / 2 else None
        head = Head(layer, scratch, scale, cap)
        same = seen.shape == given.shape and torch.allclose(head._finish(given), seen, rtol=1e-5)
        return head if same else None

    def at(self, temperature: float) -> "Head":
        cap = None if self.cap is None else self.cap / temperature
        return Head(self.layer, self.scratch, self.scale / temperature, cap)

    def _finish(self, logits: Tensor) -> Tensor:
        if self.cap is not None:
            return torch.tanh(logits * (self.scale / self.cap)) * self.cap
        return logits if self.scale == 1 else logits * self.scale

    def _cap_slope(self, capped: Tensor) -> Tensor | None:
        """The cap's derivative at these finished logits; None without a cap."""
        return None if self.cap is None else 1 - (capped / self.cap).square_()

    def _chunks(self, rows: int) -> list[tuple[int, Stored, Tensor | None]]:
        """Parts of the vocabulary: the first token of each, its weights and its biases."""
        weight = frozen.weight_of(self.layer)
        most = CPU_CHUNK if self.scratch.device.is_cpu else GPU_CHUNK
        size = max(64, most // max(rows, self.layer.in_features) // 64 * 64)
        return [
            (
                i * size,
                Stored(values, None if weight.scales is None else weight.scales[i * size :][:size]),
                None if self.layer.bias is None else self.layer.bias[i * size :][:size],
            )
            for i, values in enumerate(torch.split(weight.values, size))
        ]

    def _logits(self, hidden: Tensor, first: int, weight: Tensor, bias: Tensor | None) -> Tensor:
        return self._corrected(nn.functional.linear(hidden, weight, bias), hidden, first, bias)

    def _corrected(self, logits: Tensor, hidden: Tensor, first: int, bias: Tensor | None) -> Tensor:
        if rows := Rows.of(self.layer):
            logits = rows.replace(logits, hidden, first, bias)
        return self._finish(logits.float())

    def logits(self, hidden: Tensor) -> Tensor:
        """All logits, without a gradient."""
        parts = [
            self._corrected(self.scratch.product(hidden, weight, bias), hidden, first, bias)
            for first, weight, bias in self._chunks(len(hidden))
        ]
        return torch.cat(parts, -1)

    def log_probabilities(self, hidden: Tensor, targets: Tensor) -> Tensor:
        trained = Rows.of(self.layer) or any(p.requires_grad for p in self.layer.parameters())
        if torch.is_grad_enabled() and trained:
            return self._recomputed(hidden, targets)
        with torch.no_grad():
            values, slopes = self._in_one_pass(hidden, targets)
        return values if slopes is None else values + ((hidden - hidden.detach()) * slopes).sum(1)

    def _in_one_pass(self, hidden: Tensor, targets: Tensor) -> tuple[Tensor, Tensor | None]:
        """Also gives the gradient of each with respect to its hidden state, if that needs one.

        This online softmax spares the backward pass computing the logits again. Its sums leave the
        target out, or a small gradient would be the difference of two rounded vectors.
        """
        chosen = hidden.new_zeros((len(hidden), 1), dtype=torch.float32)
        largest, others = torch.full_like(chosen, -torch.inf), torch.zeros_like(chosen)
        mixed = torch.zeros_like(hidden, dtype=torch.float32) if hidden.requires_grad else None
        for first, stored, bias in self._chunks(len(hidden)):
            weight = self.scratch.expand(stored)
            logits = self._logits(hidden, first, weight, bias)
            index = targets[:, None] - first
            inside = index.clamp(0, logits.shape[1] - 1)
            chosen = logits.gather(1, inside).where(inside == index, chosen)
            before, largest = largest, largest.maximum(logits.amax(1, keepdim=True))
            slope = None if mixed is None else self._cap_slope(logits)
            shares, decay = logits.sub_(largest).exp_(), (before - largest).exp()
            shares.scatter_(1, inside, shares.gather(1, inside).where(inside != index, 0))
            others.mul_(decay).add_(shares.sum(1, keepdim=True))
            if mixed is not None:
                mixed.mul_(decay).add_((shares if slope is None else shares.mul_(slope)) @ weight)
        total = others + (chosen - largest).exp()
        values = (chosen - largest - total.log())[:, 0]
        if mixed is None:
            return values, None
        own = frozen.weight_of(self.layer).map(lambda part: part[targets]).expand(torch.float32)
        if (slope := self._cap_slope(chosen)) is not None:
            own = own * slope
        return values, (own * others - mixed) * (self.scale / total)

    def _recomputed(self, hidden: Tensor, targets: Tensor) -> Tensor:
        def part(states: Tensor, first: int, weight: Stored, bias: Tensor | None) -> Tensor:
            logits = self._logits(states, first, weight.expand(self.scratch.device.dtype), bias)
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

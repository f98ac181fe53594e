"""One set of values for a model: a worker's, or those that are being validated."""

import gc
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import numpy as np
import torch
from torch import Tensor

from .devices import is_out_of_memory
from .losses import Loss
from .model import LanguageModel
from .optimizer import FIRST_SCALE, Optimizer, norm
from .passes import Ints, Unit


@dataclass(frozen=True)
class _Gradient:
    """Where a gradient goes, and what scales the loss for it."""

    vector: Tensor
    scaled: Callable[[Tensor], Tensor]


class Replica:
    """The replicas of a model take turns with it, and so share its frozen weights."""

    def __init__(self, model: LanguageModel) -> None:
        self.values = torch.zeros(model.weights.length, device=model.device.place)
        self.optimizer: Optimizer | None = None
        self._losses: list[Tensor] = []
        self._text = np.empty(0, np.int64)
        self._cache: Any = None

    def score(self, model: LanguageModel, loss: Loss, batch: list[Unit]) -> Tensor:
        """The batch's mean loss and accuracy."""
        return self._fitted(model, loss, batch, None)

    def gradient(self, model: LanguageModel, loss: Loss, batch: list[Unit], into: Tensor) -> Tensor:
        """Writes the gradient for an optimizer of the node, and returns the loss."""
        scale = FIRST_SCALE if model.device.dtype == torch.float16 else 1.0
        while True:
            mean = self._fitted(model, loss, batch, _Gradient(into, lambda value: value * scale))[0]
            if scale == 1 or not mean.isfinite() or norm(into).isfinite():
                into.div_(scale)
                return mean
            scale /= 16

    def step(self, model: LanguageModel, loss: Loss, batch: list[Unit], rate: float) -> Tensor:
        """Queues a step on the device, and returns its loss there."""
        assert self.optimizer is not None
        gradient = _Gradient(self.optimizer.gradient, self.optimizer.scaler.scale)
        mean = self._fitted(model, loss, batch, gradient)[0]
        self.optimizer.step(rate)
        self._losses.append(mean)
        return mean

    def _fitted(
        self, model: LanguageModel, loss: Loss, batch: list[Unit], gradient: _Gradient | None
    ) -> Tensor:
        """Short of memory, it begins again with smaller passes, and then with recomputation."""
        while True:
            try:
                return self._evaluate(model, loss, batch, gradient)
            except Exception as error:
                if not is_out_of_memory(error):
                    raise
                if not _shrink(model, batch) and not (gradient is not None and model.recompute()):
                    raise
            # Only now has the exception let go of the failed pass's activations.
            gc.collect()
            model.device.release_cache()

    def _evaluate(
        self, model: LanguageModel, loss: Loss, batch: list[Unit], gradient: _Gradient | None
    ) -> Tensor:
        terms = max(1, loss.terms(batch))
        total = self.values.new_zeros(2)
        vector = None if gradient is None else gradient.vector.zero_()
        model.weights.bind(self.values, vector)  # Dividing may try the model.
        for step in model.divide(batch):
            loss.prepare(model, step)
            model.weights.bind(self.values, vector)
            with torch.set_grad_enabled(gradient is not None):
                means = loss.sums(model, step) / terms
                if gradient is not None:
                    torch.autograd.backward(gradient.scaled(means[0]))
                    model.weights.collect(gradient.vector)
            total += means.detach()
        return total

    def end_round(self) -> tuple[list[float], float, float]:
        """Waits for the steps. Returns their losses, the last gradient's norm, and a sum of norms
        that is finite if the values and moments are."""
        assert self.optimizer is not None
        size = torch.stack([norm(each) for each in (self.values, *self.optimizer.moments)]).sum()
        *losses, last_norm, total = torch.stack([*self._losses, self.optimizer.norm, size]).tolist()
        self._losses.clear()
        return losses, last_norm, total

    def read(self, model: LanguageModel, tokens: Ints) -> Tensor:
        """Reads more of a text, and returns the logits of the next token."""
        text = np.concatenate([self._text, tokens])
        cache, self._cache = self._cache, None  # A failure would leave it half written.
        model.weights.bind(self.values)
        logits, self._cache = model.next_logits(text if cache is None else tokens, cache)
        self._text = text
        return logits

    def forget_text(self) -> None:
        self._text = self._text[:0]
        self._cache = None


def _shrink(model: LanguageModel, batch: list[Unit]) -> bool:
    """Halves the passes, unless none of this batch's can be divided."""
    sizes = [p.inputs.size for p in model.divide(batch) if len(p.examples) > len(batch[0])]
    if sizes:
        model.tokens = min(model.tokens, max(sizes)) // 2
    return bool(sizes)

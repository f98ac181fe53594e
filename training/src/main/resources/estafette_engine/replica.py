"""One set of values for a model: a worker's, or those that are being validated."""

import gc
import math
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import torch
from torch import Tensor

from .crossing import SharedVector
from .devices import Device, Overflow, is_out_of_memory
from .link import Message
from .losses import Loss
from .model import LanguageModel
from .optimizer import FIRST_SCALE, Optimizer, norm
from .passes import Pass, Unit
from .routers import Load

# Below this factor on the loss, float16 would round most of a gradient to zero.
LEAST_SCALE = 2.0**-4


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
        self.shared: SharedVector | None = None
        self.queued: tuple[list[Unit], float] | None = None
        """The batch and rate of a step that is answered, but not yet taken."""
        self.failure: Message | None = None
        """Of that step, until the node has been told."""
        self._losses: list[Tensor] = []
        self._repeatable: list[tuple[list[Unit], float, Device]] = []
        """The batches, rates and devices of the round's steps, as long as there is a fallback."""
        self._pass: Pass | None = None

    def score(self, model: LanguageModel, loss: Loss, batch: list[Unit]) -> Tensor:
        """The batch's mean loss and accuracy."""
        means = self._fitted(model, loss, batch, None)
        model.weights.check_range(means[0])
        return means

    def gradient(self, model: LanguageModel, loss: Loss, batch: list[Unit], into: Tensor) -> Tensor:
        """Writes the gradient for an optimizer of the node, and returns the loss."""
        scale = FIRST_SCALE if model.device.dtype == torch.float16 else 1.0
        while True:
            mean = self._fitted(model, loss, batch, _Gradient(into, lambda value: value * scale))[0]
            if scale == 1 or not mean.isfinite() or norm(into).isfinite():
                model.weights.check_range(mean + norm(into) if model.device.options else mean)
                into.div_(scale)
                return mean
            scale /= 16

    def step(self, model: LanguageModel, loss: Loss, batch: list[Unit], rate: float) -> Tensor:
        """Queues a step on the device, and returns its loss there."""
        self._losses.append(self._step(model, loss, batch, rate))
        if self.shared is not None:
            self.shared.after_step()
        if model.device.has_fallback:
            self._repeatable.append((batch, rate, model.device))
        return self._losses[-1]

    def flush(self, model: LanguageModel, loss: Loss) -> None:
        """Takes the queued step. If that fails, it stays queued for another try."""
        if self.queued is not None:
            self.step(model, loss, *self.queued)
            self.queued = None

    def latest_loss(self) -> float:
        return float(self._losses[-1]) if self._losses else math.nan

    def _step(self, model: LanguageModel, loss: Loss, batch: list[Unit], rate: float) -> Tensor:
        assert self.optimizer is not None
        gradient = _Gradient(self.optimizer.gradient, self.optimizer.scaler.scale)
        mean = self._fitted(model, loss, batch, gradient)[0]
        self.optimizer.step(rate)
        if model.device.options and not self.optimizer.scaler.is_enabled():
            return mean.where(self.optimizer.norm.isfinite(), math.nan)  # Marks a skipped step.
        return mean

    def _fitted(
        self, model: LanguageModel, loss: Loss, batch: list[Unit], gradient: _Gradient | None
    ) -> Tensor:
        """Short of memory, it begins again with smaller passes, and then with recomputation."""
        while True:
            try:
                return self._evaluate(model, loss, batch, gradient)
            except Exception as error:
                if not is_out_of_memory(error) or not self._save_memory(model, loss, gradient):
                    raise
            # Only now has the exception let go of the failed pass's activations.
            gc.collect()
            model.device.release_cache()

    def _save_memory(self, model: LanguageModel, loss: Loss, gradient: _Gradient | None) -> bool:
        """Whether there was something left to try on the pass that has failed."""
        if (self.shared is not None and self.shared.release()) or model.release_spare():
            return True
        failed = self._pass
        if failed is not None and len(failed.examples) > loss.fewest_examples:
            model.tokens = min(model.tokens, failed.inputs.size) // 2
            return True
        return gradient is not None and model.recompute()

    def _evaluate(
        self, model: LanguageModel, loss: Loss, batch: list[Unit], gradient: _Gradient | None
    ) -> Tensor:
        self._pass = None
        terms = max(1, loss.terms(batch))
        total = self.values.new_zeros(2)
        vector = None if gradient is None else gradient.vector.zero_()
        model.weights.bind(self.values, vector)  # Dividing may try the model.
        balances = gradient is not None and model.weights.skeleton.routers.coefficient != 0
        for step, load in (self._balanced if balances else _plain)(model, loss, batch):
            self._pass = step
            loss.prepare(model, step)
            if not model.weights.is_bound(self.values, vector):
                model.weights.bind(self.values, vector)
            with torch.set_grad_enabled(gradient is not None):
                sums, balancing = loss.with_balancing(model, step, load)
                means = sums / terms
                if gradient is not None:
                    torch.autograd.backward(gradient.scaled(means[0] + balancing))
            total += means.detach()
        return total

    def _balanced(
        self, model: LanguageModel, loss: Loss, batch: list[Unit]
    ) -> Iterator[tuple[Pass, Load | None]]:
        """The loss of a micro-batch must not depend on the passes into which a device divides it.

        So all of them but the first take an extra forward pass, which counts their choices.
        """
        routers = model.weights.skeleton.routers
        parts = min(routers.micro_batches, len(batch))
        for i in range(parts):
            units = batch[i * len(batch) // parts : (i + 1) * len(batch) // parts]
            steps = list(loss.divide(model, units))
            load = Load(routers, sum(len(each) for unit in units for each in unit), 1 / parts)
            for step in steps[1:]:
                self._pass = step
                load.count(model.route(step))
            yield from ((step, load) for step in steps)

    def end_round(self, model: LanguageModel, loss: Loss) -> tuple[list[float], float]:
        """Waits for the steps, and returns their losses and the norm of the last gradient.

        After an `Overflow`, a call with safer settings repeats the steps that were skipped for it.
        """
        optimizer = self.optimizer
        assert optimizer is not None
        for i, (batch, rate, device) in enumerate(self._repeatable):
            if device != model.device and not self._losses[i].isfinite():
                self._losses[i] = self._step(model, loss, batch, rate)
        size = torch.stack([norm(each) for each in (self.values, *optimizer.moments)]).sum()
        figures = torch.stack([*self._losses, optimizer.norm, size, optimizer.scale()]).tolist()
        *losses, last_norm, total, scale = figures
        overflowed = not math.isfinite(sum(losses)) or scale < LEAST_SCALE
        if model.device.has_fallback and overflowed and math.isfinite(total):
            raise Overflow
        self._losses.clear()
        self._repeatable.clear()
        if not math.isfinite(total + sum(losses)):
            optimizer.reset()  # Its moments would spoil all later rounds.
        return losses, last_norm

    def use(self, device: Device) -> None:
        """Goes on in another precision."""
        if self.optimizer is not None:
            self.optimizer.use(device)


def _plain(
    model: LanguageModel, loss: Loss, batch: list[Unit]
) -> Iterator[tuple[Pass, Load | None]]:
    return ((step, None) for step in loss.divide(model, batch))

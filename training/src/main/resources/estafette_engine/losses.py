"""What is minimised. A batch's loss is the mean of its terms, however it is divided into passes."""

from typing import Protocol

import torch
from torch import Tensor

from .model import LanguageModel
from .passes import Pass, Unit

# The answers whose log-probability under the reference model is remembered.
MOST_ANSWERS = 1 << 17


class Loss(Protocol):
    pairs: bool

    def terms(self, batch: list[Unit]) -> int: ...

    def prepare(self, model: LanguageModel, step: Pass) -> None:
        """Precedes `sums`, and may bind the model to other values."""

    def sums(self, model: LanguageModel, step: Pass) -> Tensor:
        """The sum of the pass's terms, and the number of those that the model has right."""


class CrossEntropy:
    pairs = False

    def terms(self, batch: list[Unit]) -> int:
        return sum(int((example.targets >= 0).sum()) for [example] in batch)

    def prepare(self, model: LanguageModel, step: Pass) -> None:
        pass

    def sums(self, model: LanguageModel, step: Pass) -> Tensor:
        loss = -model.log_probabilities(step).sum()
        return torch.stack([loss, torch.full_like(loss, torch.nan)])


class Dpo:
    """Direct preference optimization (Rafailov et al., 2023)."""

    pairs = True

    def __init__(self, beta: float, reference: Tensor) -> None:
        self._beta = beta
        self._reference = reference
        # The values stay on the device: reading them would wait for it.
        self._known: dict[int, Tensor] = {}
        self._of_pass = reference.new_empty(0)

    def terms(self, batch: list[Unit]) -> int:
        return len(batch)

    def prepare(self, model: LanguageModel, step: Pass) -> None:
        keys = [hash((e.inputs.tobytes(), e.targets.tobytes())) for e in step.examples]
        if all(key in self._known for key in keys):
            self._of_pass = torch.stack([self._known[key] for key in keys])
            return
        model.weights.bind(self._reference)
        with torch.no_grad():
            self._of_pass = model.log_probabilities(step)
        if len(self._known) < MOST_ANSWERS:
            self._known.update(zip(keys, self._of_pass))

    def sums(self, model: LanguageModel, step: Pass) -> Tensor:
        rewards = self._beta * (model.log_probabilities(step) - self._of_pass)
        margins = rewards[::2] - rewards[1::2]
        return torch.stack([-torch.nn.functional.logsigmoid(margins).sum(), (margins > 0).sum()])

    def forget(self) -> None:
        """The base has changed, and with it the reference."""
        self._known.clear()

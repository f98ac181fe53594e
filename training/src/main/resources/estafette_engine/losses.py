"""What is minimised. A batch's loss is the mean of its terms, however it is divided into passes."""

from abc import ABC, abstractmethod
from collections.abc import Iterator

import torch
from torch import Tensor

from . import passes
from .link import Link, Message
from .model import LanguageModel
from .passes import Example, Pass, Unit
from .routers import Load

# The answers whose log-probability under the reference model is remembered.
MOST_ANSWERS = 1 << 17


class Loss(ABC):
    fewest_examples = 1
    """That a pass can have."""

    @abstractmethod
    def read(self, request: Message, link: Link) -> list[Unit]:
        """The batch that comes with a request."""

    @abstractmethod
    def terms(self, batch: list[Unit]) -> int: ...

    def divide(self, model: LanguageModel, batch: list[Unit]) -> Iterator[Pass]:
        return model.divide(batch)

    def prepare(self, model: LanguageModel, step: Pass) -> None:
        """Precedes `sums`, and may bind the model to other values."""

    @abstractmethod
    def sums(self, model: LanguageModel, step: Pass) -> Tensor:
        """The sum of the pass's terms, and the number of those that the model has right."""

    def with_balancing(
        self, model: LanguageModel, step: Pass, load: Load | None
    ) -> tuple[Tensor, Tensor | float]:
        """The `sums`, and the pass's part of the loss that balances the experts."""
        if load is None:
            return self.sums(model, step), 0.0
        with model.routing(step) as routed:
            sums = self.sums(model, step)
        return sums, load.loss(routed)

    def for_validation(self) -> "Loss":
        return self


def _rows(request: Message, link: Link) -> list[list[Example]]:
    return passes.examples_by_row(*passes.read_ints(link, 2, request["rows"], request["length"]))


class CrossEntropy(Loss):
    def read(self, request: Message, link: Link) -> list[Unit]:
        return [(each,) for row in _rows(request, link) for each in row if each.targets[-1] >= 0]

    def terms(self, batch: list[Unit]) -> int:
        return sum(int((example.targets >= 0).sum()) for [example] in batch)

    def sums(self, model: LanguageModel, step: Pass) -> Tensor:
        loss = -model.log_probabilities(step).sum()
        return torch.stack([loss, torch.full_like(loss, torch.nan)])


class Dpo(Loss):
    """Direct preference optimization (Rafailov et al., 2023)."""

    fewest_examples = 2

    def __init__(self, beta: float, reference: Tensor) -> None:
        self._beta = beta
        self._reference = reference
        # The values stay on the device: reading them would wait for it.
        self._known: dict[int, Tensor] = {}
        self._of_pass = reference.new_empty(0)

    def read(self, request: Message, link: Link) -> list[Unit]:
        """Even rows hold the chosen answers, and odd rows the rejected ones."""
        rows = _rows(request, link)
        return [pair for both in zip(rows[::2], rows[1::2]) for pair in zip(*both, strict=True)]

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

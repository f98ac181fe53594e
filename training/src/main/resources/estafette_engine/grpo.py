"""The loss for learning from rewards. The node's class Grpo has its formula."""

import itertools
from collections.abc import Iterator
from dataclasses import dataclass
from typing import cast

import numpy as np
import torch
from torch import Tensor

from . import passes
from .link import Link, Message
from .losses import CrossEntropy, Loss
from .model import LanguageModel
from .passes import Example, Floats, Pass, Unit


@dataclass(frozen=True)
class Rollout(Example):
    """A prompt with one of its answers."""

    advantages: Floats
    sampled: Floats
    """The log-probability with which each token of the answer was drawn."""
    step_tokens: int
    """Of all answers of its step, with those that need no pass."""


class Grpo(Loss):
    """Its unit is the turns that share a context."""

    def __init__(self, settings: Message, reference: Tensor | None) -> None:
        self._temperature: float = settings["temperature"]
        self._bounds: tuple[float, float] = 1 - settings["epsilon"], 1 + settings["epsilon_high"]
        self._beta: float = settings["beta"]
        self._reference = reference
        self._of_reference: Tensor | None = None

    def read(self, request: Message, link: Link) -> list[Unit]:
        turns = [_turn(before, own, request["terms"], link) for before, own in request["turns"]]
        return [tuple(same) for _, same in itertools.groupby(turns, _context)]

    def for_validation(self) -> Loss:
        return CrossEntropy()

    def terms(self, batch: list[Unit]) -> int:
        return cast(Rollout, batch[0][0]).step_tokens if batch else 0

    def divide(self, model: LanguageModel, batch: list[Unit]) -> Iterator[Pass]:
        tokens = min(model.tokens, model.weights.skeleton.kernels.longest_pack)
        units: list[Unit] = []
        for group in batch:
            long = [each for each in group if len(each) > model.packable]
            # A layer that is recomputed would add its tokens to the cache a second time.
            if len(long) > 1 and not model.recomputes and (chunk := model.chunk_after_prefix):
                forks, long = passes.fork(long, model.tokens, chunk, model.device.padded)
                yield from forks
            short = [each for each in group if len(each) <= model.packable]
            units += passes.split((*short, *long), tokens, model.packable)
        yield from model.divide(units)

    def prepare(self, model: LanguageModel, step: Pass) -> None:
        if self._reference is not None:
            model.weights.bind(self._reference)
            with torch.no_grad():
                self._of_reference = model.token_log_probabilities(step, self._temperature)

    def sums(self, model: LanguageModel, step: Pass) -> Tensor:
        rollouts = cast(list[Rollout], step.examples)
        known = np.hstack([np.broadcast_arrays(r.sampled, r.advantages, 1) for r in rollouts])
        known = np.pad(known, [(0, 0), (0, step.counted.shape[1] - known.shape[1])])
        sampled, advantages, counts = model.device.upload(known.astype(np.float32))
        own = model.token_log_probabilities(step, self._temperature)
        ratios = (own - sampled).exp()
        terms = -torch.minimum(ratios * advantages, ratios.clamp(*self._bounds) * advantages)
        if self._of_reference is not None:
            gaps = (self._of_reference - own).where(counts > 0, 0)
            terms = terms + self._beta * ratios * (gaps.expm1() - gaps)
        loss = terms.sum()
        return torch.stack([loss, torch.full_like(loss, torch.nan)])


def _turn(before: int, own: int, step_tokens: int, link: Link) -> Rollout:
    context, answer = passes.read_ints(link, before), passes.read_ints(link, own)
    sampled, advantages = passes.read_floats(link, own), passes.read_floats(link, own)
    inputs = np.concatenate([context, answer[:-1]])
    targets = np.concatenate([np.full(before - 1, -1), answer])
    return Rollout(inputs, targets, advantages, sampled, step_tokens)


def _context(turn: Rollout) -> bytes:
    return turn.inputs[: len(turn.inputs) - len(turn.sampled) + 1].tobytes()

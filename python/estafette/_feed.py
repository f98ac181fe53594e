"""What the integrations of training libraries have in common."""

from __future__ import annotations

import itertools
import math
import sys
import warnings
from typing import Any, Iterator, Mapping, NamedTuple, Optional

from ._epoch import length_of
from ._loop import Loop, Plan
from ._worker import Measure, Worker, join


class Options(NamedTuple):
    """Those of attach()."""

    evaluate: Optional[Measure]
    buffers: Optional[bool]
    frozen: Optional[bool]
    divide: bool
    tokenizer: Any
    launch: Optional[str]

    def join(self, model: Any, optimizer: Any = None) -> Worker:
        worker = join(
            model,
            optimizer=optimizer,
            buffers=self.buffers,
            frozen=self.frozen,
            tokenizer=self.tokenizer,
            launch=self.launch,
        )
        if self.evaluate is not None:
            worker.evaluate(self.evaluate)
        return worker


class Feed:
    """A worker's equal share of the batches, for a trainer in a run without a queue.

    A trainer needs epochs of one length. If the batches do not divide evenly, an epoch therefore
    ends with the first of the next, as with torch's DistributedSampler.
    """

    def __init__(self, worker: Worker, loader: Any, batches_per_step: int, seed: int) -> None:
        worker.share(loader)  # Tells the worker that the loop ends by itself.
        self._worker = worker
        self._loader = loader
        self._batches_per_step = batches_per_step
        self._seed = seed
        whole = length_of(loader)
        self.per_epoch = math.ceil(whole / worker._dealer.stride(loader)) if whole else None
        """None if the loader has no length."""
        self.first_step = 0
        """Where the trainer begins. Its own checkpoint may be ahead of the run's."""
        self.max_steps = math.inf
        self.max_epochs = math.inf
        self._batches = self._endless()
        self._begun = False

    def begin(self, plan: Plan) -> None:
        """Tells the run how long the training is."""
        self._worker._begin_loop(self._loader, plan)

    @property
    def dataset(self) -> Any:
        return self._loader.dataset

    def __len__(self) -> int:
        if self.per_epoch is None:
            raise TypeError("the loader has no length")
        return self.per_epoch

    def steps_per_epoch(self) -> int:
        return math.ceil(len(self) / self._batches_per_step)

    def _batches_in(self, steps: int) -> int:
        if self.per_epoch is None:
            return steps * self._batches_per_step
        epochs, rest = divmod(steps, self.steps_per_epoch())
        return epochs * self.per_epoch + rest * self._batches_per_step

    def _endless(self) -> Iterator[Any]:
        """All batches, with the feed itself after each pass over a loader without a length."""
        dealer = self._worker._dealer
        while self._worker._end is None and dealer.epochs < self.max_epochs:
            before = dealer.dealt
            yield from dealer.deal(self._loader, self._seed, self._batches_in)
            if dealer.empty():
                return
            if self.per_epoch is None and dealer.dealt > before:
                yield self

    def __iter__(self) -> Iterator[Any]:
        self._worker._wake()
        if self._worker._position >= self.max_steps:
            return
        count = self.per_epoch
        if count is not None and not self._begun:
            count -= self._batches_in(max(self._worker._position, self.first_step)) % count
        self._begun = True
        for batch in itertools.islice(self._batches, count):
            if batch is self:
                return
            yield batch


class QueueFeed:
    """A worker's batches from the run's queue, for a trainer.

    The trainer sees the length that one process would have. One of its epochs lasts until the run
    hands this worker a step of the next.
    """

    def __init__(self, worker: Worker, loader: Any) -> None:
        worker.share(loader)  # Tells the worker that the loop ends by itself.
        self._worker = worker
        self._loader = loader
        self.loop: Optional[Loop] = None
        self.pace = 1.0
        """The steps that the trainer counts for each of the run's."""

    def begin(self, plan: Plan, own_steps: Optional[float]) -> Loop:
        """own_steps: those that the trainer expects to take; None if it does not know."""
        self.loop = loop = self._worker._begin_loop(self._loader, plan._replace(aligned=True))
        if own_steps and loop.expected_steps:
            self.pace = own_steps / loop.expected_steps
        return loop

    @property
    def dataset(self) -> Any:
        return self._loader.dataset

    def __len__(self) -> int:
        return len(self._loader)

    def counted(self, ahead: int = 0) -> int:
        """The steps that the trainer is to have counted, now or so many of the run's later."""
        assert self.loop is not None
        return int((self._worker._global_step - self.loop.origin + ahead) * self.pace + 1e-6)

    def __iter__(self) -> Iterator[Any]:
        loop = self.loop
        if loop is None:
            yield from self.before_training()
            loop = self.loop
        if loop is not None and loop.ready():
            epoch = loop.epoch
            while loop.ready() and loop.epoch <= epoch:
                yield loop.take_batch()

    def before_training(self) -> Iterator[Any]:
        """For a script that looks at the trainer's loader."""
        batches: Iterator[Any] = iter(self._loader)
        return batches


class Tally:
    """The losses and tokens of the batches that make a step."""

    def __init__(self) -> None:
        self._losses: list[Any] = []
        self._tokens: list[Any] = []
        self._counted: Any = None

    def batch(self, batch: Any) -> None:
        """Call it before the forward pass, so that `step` need not wait for that."""
        count = _tokens(batch)
        if getattr(count, "is_cuda", False):
            stream = sys.modules["torch"].cuda.current_stream(count.device)
            count = count.to("cpu", non_blocking=True)
            self._counted = stream.record_event()
        self._tokens.append(count)

    def loss(self, loss: Any) -> None:
        if loss is not None:
            self._losses.append(loss.detach().float().mean())

    def has_losses(self) -> bool:
        return bool(self._losses)

    def step(self, worker: Worker, *, mean: bool) -> None:
        """mean: whether the losses have yet to be divided by the number of batches."""
        losses, tokens = self._losses, self._tokens
        self._losses, self._tokens = [], []
        if self._counted is not None:
            self._counted.synchronize()
        if worker._end is None:
            loss = sum(losses) / (len(losses) if mean else 1) if losses else None
            worker.step(loss, tokens=max(1, sum(map(int, tokens))))


def _tokens(batch: Any) -> Any:
    """The tokens in a batch of text, without padding, and otherwise its samples."""
    if isinstance(batch, Mapping):
        if "input_ids" in batch:
            mask = batch.get("attention_mask")
            padded = mask is not None and mask.shape == batch["input_ids"].shape
            return (mask != 0).sum() if mask is not None and padded else batch["input_ids"].numel()
        batch = list(batch.values())
    if isinstance(batch, (list, tuple)):
        nested = [part for part in batch if hasattr(part, "shape") or isinstance(part, Mapping)]
        return _tokens(nested[0]) if nested else len(batch)
    return next(iter(getattr(batch, "shape", ())), 1)


def advance(scheduler: Any, steps: int) -> None:
    """Brings a new process's learning rate to where its predecessor's was."""
    if "metrics" in scheduler.step.__code__.co_varnames:
        return  # It follows validation losses, which are gone.
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # That the optimizer has not stepped yet.
        for _ in range(steps):
            scheduler.step()

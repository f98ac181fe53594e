"""Makes a Trainer of Lightning a worker."""

from __future__ import annotations

import importlib
import math
from typing import Any, Iterator, Mapping, Optional, Union

from ._feed import Feed, Options, QueueFeed, Tally, advance
from ._loop import Plan
from ._schedules import is_scheduler
from ._sharding import refuse_deepspeed
from ._worker import Worker


def attach(trainer: Any, package: str, options: Options) -> None:
    if type(trainer.strategy).__name__ == "DeepSpeedStrategy" and trainer.num_devices > 1:
        refuse_deepspeed()
    # Lightning comes under two names, and each accepts only callbacks of its own class.
    module = importlib.import_module("lightning.pytorch" if package == "lightning" else package)
    callback = type("Estafette", (_Hooks, module.Callback), {})
    trainer.callbacks.insert(0, callback(options, trainer.max_epochs is not None))


class _Hooks:
    """Lightning has no public way to replace a loader or to set its progress."""

    def __init__(self, options: Options, has_epochs: bool) -> None:
        """has_epochs: whether the script has set max_epochs, for which Lightning has a default."""
        self._has_epochs = has_epochs
        self._clock: Optional[_Clock] = None
        self._options = options
        self._tally = Tally()
        self._worker: Optional[Worker] = None
        self._feed: Union[Feed, QueueFeed, None] = None
        self._steps = 0

    def setup(self, trainer: Any, module: Any, stage: str) -> None:
        if stage == "fit":
            source = trainer.fit_loop._data_source
            original = type(source).dataloader
            source.dataloader = lambda: self._share(trainer, original(source))

    def _share(self, trainer: Any, loader: Any) -> Union[Feed, QueueFeed]:
        several = isinstance(loader, Mapping) or type(loader).__name__ == "CombinedLoader"
        if isinstance(loader, (list, tuple)):
            several = any(hasattr(part, "dataset") for part in loader)
        if several or trainer.reload_dataloaders_every_n_epochs:
            raise ValueError(
                "the trainer has several training loaders, or reloads them (expected one, whose"
                " batches can be dealt to the workers)"
            )
        if self._worker is None:
            self._worker = trainer.estafette_worker = self._options.join(trainer.lightning_module)
        if self._worker._queued:
            self._feed = _QueueFeed(self._worker, loader)
            return self._feed
        self._feed = Feed(self._worker, loader, trainer.accumulate_grad_batches, seed=0)
        if self._feed.per_epoch is None and trainer.max_epochs not in (None, -1):
            self._feed.max_epochs = trainer.max_epochs
        return self._feed

    def _plan(self, trainer: Any, worker: Worker) -> Plan:
        """Limits of steps and batches count for each worker, and epochs count for the run."""
        epochs = None if trainer.max_epochs in (None, -1) else trainer.max_epochs
        steps = trainer.max_steps * worker._shards if trainer.max_steps > 0 else None
        kind = "whole" if steps or (epochs and self._has_epochs) else "endless"
        limit = trainer.limit_train_batches
        if isinstance(limit, int):
            limit *= worker._shards
        else:
            limit = None if limit == 1 or not worker._queued else int(trainer.num_training_batches)
        accumulated = trainer.accumulate_grad_batches
        return Plan(kind, epochs, accumulated, 0, self._options.divide, steps, limit)

    def on_train_start(self, trainer: Any, module: Any) -> None:
        worker, feed = self._worker, self._feed
        assert worker is not None and feed is not None
        worker._optimizer = trainer.optimizers[0] if len(trainer.optimizers) == 1 else None
        if isinstance(feed, QueueFeed):
            self._clock = _Clock(trainer, worker, feed, self._plan(trainer, worker))
            self._steps = trainer.global_step
            return
        feed.begin(self._plan(trainer, worker))
        epochs = 0
        if feed.per_epoch is not None and math.isfinite(trainer.num_training_batches):
            feed.per_epoch = int(trainer.num_training_batches)  # After limit_train_batches.
            epochs = worker._position // feed.steps_per_epoch()
        if module.automatic_optimization:
            behind = {"step": worker._position - trainer.global_step}
            behind["epoch"] = epochs - trainer.current_epoch
            for config in trainer.lr_scheduler_configs:
                advance(config.scheduler, behind[config.interval] // config.frequency)
            loop = trainer.fit_loop.epoch_loop.automatic_optimization
            _raise_to(loop.optim_progress.optimizer.step.total, worker._position)
        _raise_to(trainer.fit_loop.epoch_progress.current, epochs)
        _raise_to(trainer.fit_loop.epoch_progress.total, epochs)
        self._steps = trainer.global_step

    def on_train_epoch_start(self, trainer: Any, module: Any) -> None:
        if self._clock is not None:
            self._clock.begin_epoch()

    def on_train_epoch_end(self, trainer: Any, module: Any) -> None:
        if self._clock is not None:
            self._clock.end_epoch()

    def on_train_batch_start(self, trainer: Any, module: Any, batch: Any, batch_idx: int) -> None:
        self._tally.batch(batch)
        if self._clock is not None:
            self._clock.begin_batch()

    def on_train_batch_end(
        self, trainer: Any, module: Any, outputs: Any, batch: Any, batch_idx: int
    ) -> None:
        assert self._worker is not None
        self._tally.loss(outputs.get("loss") if isinstance(outputs, Mapping) else outputs)
        automatic = module.automatic_optimization
        if trainer.global_step != self._steps or not automatic:
            self._tally.step(self._worker, mean=False)
            if self._clock is not None:
                self._clock.end_step()
            self._steps = trainer.global_step
        if self._worker._end is not None:
            _stop(trainer)

    def on_train_end(self, trainer: Any, module: Any) -> None:
        assert self._worker is not None
        self._clock = None
        self._worker.finish()


class _QueueFeed(QueueFeed):
    def before_training(self) -> Iterator[Any]:
        """Lightning fetches one batch ahead from a loader without a length. The clock drops it."""
        yield None


class _Clock:
    """Makes a trainer count the epochs and steps of the run, of which its worker takes any."""

    def __init__(self, trainer: Any, worker: Worker, feed: QueueFeed, plan: Plan) -> None:
        self._trainer, self._worker, self._feed = trainer, worker, feed
        fetcher = trainer.fit_loop._data_fetcher
        if getattr(fetcher, "batches", None):
            fetcher.batches.clear()
            fetcher.prefetch_batches = fetcher.fetched = 0
        is_sized = math.isfinite(trainer.num_training_batches) and plan.kind == "whole"
        own_steps = trainer.max_steps if trainer.max_steps > 0 else None
        if is_sized and plan.epochs:
            of_epoch = math.ceil(trainer.num_training_batches / plan.batches_per_step)
            own_steps = min(of_epoch * plan.epochs, own_steps or math.inf)
        self._loop = feed.begin(plan, own_steps)
        self._last_step = own_steps or math.inf
        self._by_epochs = []
        self._automatic = trainer.lightning_module.automatic_optimization
        if not self._automatic:
            # The module steps its schedulers itself, as a plain loop does.
            worker._schedules.begin(self._loop)
        for config in trainer.lr_scheduler_configs if self._automatic else ():
            if is_scheduler(config.scheduler):
                by_steps = config.interval == "step"
                pace = feed.pace / config.frequency if by_steps else 0
                worker._schedules.follow(config.scheduler, pace, self._loop.origin)
                self._by_epochs += [] if by_steps else [config]
        self._epoch = self._counted = self._after = 0
        if self._loop.ready():
            self._count(feed.counted())
            self.end_epoch()
            self.begin_epoch()
        else:
            _stop(trainer)

    def _count(self, steps: int) -> None:
        self._counted = steps
        if self._automatic:
            loop = self._trainer.fit_loop.epoch_loop.automatic_optimization
            total = loop.optim_progress.optimizer.step.total
            total.ready = total.completed = steps

    def begin_epoch(self) -> None:
        self._epoch = max(self._epoch, self._loop.epoch)
        self._trainer.fit_loop.epoch_progress.current.completed = self._epoch

    def end_epoch(self) -> None:
        """The worker may have had no step in an epoch, or more than the trainer has room for."""
        is_complete = self._loop.over and self._worker._end is None
        epoch = self._epoch + 1 if is_complete else max(self._epoch, self._loop.epoch)
        if not self._loop.over:
            self._trainer.fit_loop.epoch_progress.current.processed = epoch
        for config in self._by_epochs:
            self._worker._schedules.advance(config.scheduler, epoch // config.frequency)

    def begin_batch(self) -> None:
        """The last step of an epoch may have fewer batches, and must not go on accumulating."""
        self._after = self._feed.counted(ahead=1)
        if not self._loop.pending:
            batches = self._trainer.fit_loop.epoch_loop.batch_progress.current
            whole = batches.ready + -batches.ready % self._loop.plan.batches_per_step
            batches.ready = min(whole, self._trainer.num_training_batches)

    def end_step(self) -> None:
        trainer, goes_on = self._trainer, self._loop.ready()
        if goes_on:
            # A checkpoint is written only if the count meets its step.
            periods = [getattr(each, "_every_n_train_steps", 0) for each in trainer.callbacks]
            due = [(self._counted // every + 1) * every for every in periods if every]
            self._count(max(self._counted, int(min(self._after, self._last_step - 1, *due))))
        else:
            is_complete = self._worker._end is None and math.isfinite(self._last_step)
            self._count(int(self._last_step) if is_complete else self._after)
            _stop(trainer)
        batches, length = trainer.fit_loop.epoch_loop.batch_progress, trainer.num_training_batches
        batches.is_last_batch = self._loop.epoch > self._epoch or not goes_on
        if not math.isfinite(length):
            return
        if batches.is_last_batch:
            batches.current.ready = length  # Only then does Lightning validate.
        else:
            # The epoch must not end before the run's does, however many batches this worker takes.
            each = self._loop.plan.batches_per_step
            most = max(0, length - self._loop.pending) // each * each
            fetcher = trainer.fit_loop._data_fetcher
            batches.current.ready = fetcher.fetched = min(batches.current.ready, most)
            fetcher.done = False


def _stop(trainer: Any) -> None:
    trainer.should_stop = True
    trainer.fit_loop.min_epochs = trainer.fit_loop.epoch_loop.min_steps = None


def _raise_to(tracker: Any, count: int) -> None:
    for name, value in vars(tracker).items():
        setattr(tracker, name, max(value, count))

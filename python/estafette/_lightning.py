"""Makes a Trainer of Lightning a worker."""

from __future__ import annotations

import importlib
import math
from typing import Any, Mapping, Optional

from ._feed import Feed, Options, Tally, advance
from ._sharding import refuse_deepspeed
from ._worker import Worker


def attach(trainer: Any, package: str, options: Options) -> None:
    if type(trainer.strategy).__name__ == "DeepSpeedStrategy" and trainer.num_devices > 1:
        refuse_deepspeed()
    # Lightning comes under two names, and each accepts only callbacks of its own class.
    module = importlib.import_module("lightning.pytorch" if package == "lightning" else package)
    callback = type("Estafette", (_Hooks, module.Callback), {})
    trainer.callbacks.insert(0, callback(options))


class _Hooks:
    """Lightning has no public way to replace a loader or to set its progress."""

    def __init__(self, options: Options) -> None:
        self._options = options
        self._tally = Tally()
        self._worker: Optional[Worker] = None
        self._feed: Optional[Feed] = None
        self._steps = 0

    def setup(self, trainer: Any, module: Any, stage: str) -> None:
        if stage == "fit":
            source = trainer.fit_loop._data_source
            original = type(source).dataloader
            source.dataloader = lambda: self._share(trainer, original(source))

    def _share(self, trainer: Any, loader: Any) -> Feed:
        several = isinstance(loader, Mapping) or type(loader).__name__ == "CombinedLoader"
        if isinstance(loader, (list, tuple)):
            several = any(hasattr(part, "dataset") for part in loader)
        if several or trainer.reload_dataloaders_every_n_epochs:
            raise ValueError(
                "the trainer has several training loaders, or reloads them (expected one, whose"
                " batches can be dealt to the workers)"
            )
        if self._worker is None:
            self._worker = self._options.join(trainer.lightning_module)
        self._feed = Feed(self._worker, loader, trainer.accumulate_grad_batches, seed=0)
        if self._feed.per_epoch is None and trainer.max_epochs not in (None, -1):
            self._feed.max_epochs = trainer.max_epochs
        return self._feed

    def on_train_start(self, trainer: Any, module: Any) -> None:
        worker, feed = self._worker, self._feed
        assert worker is not None and feed is not None
        worker._optimizer = trainer.optimizers[0] if len(trainer.optimizers) == 1 else None
        epochs = 0
        if feed.per_epoch is not None and math.isfinite(trainer.num_training_batches):
            feed.per_epoch = int(trainer.num_training_batches)  # After limit_train_batches.
            epochs = worker.position // feed.steps_per_epoch()
        if module.automatic_optimization:
            behind = {"step": worker.position - trainer.global_step}
            behind["epoch"] = epochs - trainer.current_epoch
            for config in trainer.lr_scheduler_configs:
                advance(config.scheduler, behind[config.interval] // config.frequency)
            loop = trainer.fit_loop.epoch_loop.automatic_optimization
            _raise_to(loop.optim_progress.optimizer.step.total, worker.position)
        _raise_to(trainer.fit_loop.epoch_progress.current, epochs)
        _raise_to(trainer.fit_loop.epoch_progress.total, epochs)
        self._steps = trainer.global_step

    def on_train_batch_end(
        self, trainer: Any, module: Any, outputs: Any, batch: Any, batch_idx: int
    ) -> None:
        assert self._worker is not None
        self._tally.batch(batch)
        self._tally.loss(outputs.get("loss") if isinstance(outputs, Mapping) else outputs)
        automatic = module.automatic_optimization
        if trainer.global_step != self._steps or not automatic:
            self._steps = trainer.global_step
            self._tally.step(self._worker, mean=False)
        if self._worker.should_stop:
            trainer.should_stop = True
            trainer.fit_loop.min_epochs = trainer.fit_loop.epoch_loop.min_steps = None

    def on_train_end(self, trainer: Any, module: Any) -> None:
        assert self._worker is not None
        self._worker.finish()


def _raise_to(tracker: Any, count: int) -> None:
    for name, value in vars(tracker).items():
        setattr(tracker, name, max(value, count))

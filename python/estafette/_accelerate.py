"""Makes a loop with Accelerate a worker."""

from __future__ import annotations

from typing import Any

from ._feed import Options, Tally
from ._loop import Loop
from ._schedules import is_scheduler
from ._share import Share


def attach(accelerator: Any, loader: Any, options: Options) -> Share[Any]:
    models, optimizers = accelerator._models, accelerator._optimizers
    if len(models) != 1:
        raise ValueError(
            f"the accelerator has prepared {len(models)} models (expected one: call attach after"
            " prepare, or name what is trained with estafette.join)"
        )
    # Not unwrap_model, which may remove the model's mixed precision.
    worker = options.join(models[0], optimizers[0] if len(optimizers) == 1 else None)
    worker.share(loader)  # Tells the worker that the loop ends by itself.
    for prepared in accelerator._schedulers:
        if is_scheduler(prepared.scheduler):
            worker._schedules.follow(prepared.scheduler, None, 0)
    return _SteppingShare(accelerator, worker, loader, options.divide)


class _SteppingShare(Share[Any]):
    """Ends a step when the loop comes back for a batch after the optimizer has stepped."""

    def __init__(self, accelerator: Any, worker: Any, loader: Any, divide: bool) -> None:
        super().__init__(worker, loader, 1, accelerator.gradient_accumulation_steps, 0, divide)
        self._accelerator = accelerator
        self._tally = Tally()
        backward = accelerator.backward

        def counted(loss: Any, **options: Any) -> Any:
            self._tally.loss(loss)
            return backward(loss, **options)

        accelerator.backward = counted

    def _before_batch(self, batch: Any, loop: Loop) -> None:
        self._tally.batch(batch)
        if self.worker._queued and not loop.pending:
            # The last step of an epoch may have fewer batches, and must not go on accumulating.
            self._accelerator.step = self._batches_per_step - 1

    def _after_break(self) -> None:
        if self._tally.has_losses():
            self._after_batch()

    def _after_batch(self) -> None:
        if self._accelerator.sync_gradients:
            self._tally.step(self.worker, mean=True)

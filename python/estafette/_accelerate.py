"""Makes a loop with Accelerate a worker."""

from __future__ import annotations

from typing import Any, Iterator

from ._feed import Options, Tally
from ._worker import Share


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
    return _SteppingShare(accelerator, worker, loader)


class _SteppingShare(Share[Any]):
    """Ends a step when the loop comes back for a batch after the optimizer has stepped."""

    def __init__(self, accelerator: Any, worker: Any, loader: Any) -> None:
        super().__init__(worker, loader, 1, accelerator.gradient_accumulation_steps, 0)
        self._accelerator = accelerator
        self._tally = Tally()
        backward = accelerator.backward

        def counted(loss: Any, **options: Any) -> Any:
            self._tally.loss(loss)
            return backward(loss, **options)

        accelerator.backward = counted

    def __iter__(self) -> Iterator[Any]:
        for batch in super().__iter__():
            self._tally.batch(batch)
            yield batch

    def _after_batch(self) -> None:
        if self._accelerator.sync_gradients:
            self._tally.step(self.worker, mean=True)

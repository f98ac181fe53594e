"""Trains a model on one machine or on several unequal ones.

    import estafette
    run = estafette.train(model="org/name", lora=True, data=problems, reward=check)

It also makes any training loop a worker of a run:

    worker = estafette.join(model)                 # a torch module, or a dict of arrays
    for batch in worker.share(loader):             # this worker's batches
        loss = train_step(batch)                   # your own step, optimizer and schedule
        worker.step(loss, tokens=batch.numel())    # exchanges parameters when a round is done

With a trainer of transformers, TRL or Lightning, `estafette.attach(trainer)` does all that.
Start the script with `estafette train --workers 2 -- python3 train.py`.
"""

import importlib
from typing import TYPE_CHECKING, Any

from ._version import __version__ as __version__  # noqa: F401

__all__ = [
    "Error", "Measure", "Run", "RunOver", "Share", "Sweep", "Worker", "attach", "join", "load",
    "load_into", "sweep", "train",
]

if TYPE_CHECKING:
    from ._attach import attach
    from ._checkpoint import load, load_into
    from ._command import Error
    from ._run import Run, train
    from ._share import Share
    from ._sweep import Sweep, sweep
    from ._worker import Measure, RunOver, Worker, join
else:
    # Imported on first use, because the command `estafette` is in this package and needs no NumPy.
    def __getattr__(name: str) -> Any:
        if name not in __all__:
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        homes = {"attach": "._attach", "load": "._checkpoint", "load_into": "._checkpoint"}
        homes.update(Error="._command", Run="._run", train="._run")
        homes.update(Sweep="._sweep", sweep="._sweep")
        value = getattr(importlib.import_module(homes.get(name, "._worker"), __name__), name)
        globals()[name] = value
        return value

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})

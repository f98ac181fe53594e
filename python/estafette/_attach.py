"""Finds the integration for a training library; each imports its library only when it is used."""

from __future__ import annotations

from typing import Any, Optional

from ._feed import Options
from ._worker import Measure


def attach(
    trainer: Any,
    loader: Any = None,
    *,
    evaluate: Optional[Measure] = None,
    buffers: Optional[bool] = None,
    frozen: Optional[bool] = None,
    divide: bool = False,
    tokenizer: Any = None,
    launch: Optional[str] = None,
) -> Any:
    """Makes a trainer a worker: it joins, trains on its share, and ends with the run's model.

        estafette.attach(trainer)                       # transformers, TRL, Lightning
        loader = estafette.attach(accelerator, loader)  # Accelerate, after prepare()

    evaluate: as for Worker.evaluate. A trainer of transformers uses its eval_dataset by default.
    buffers, frozen, launch: as for join.
    divide: as for Worker.share.
    tokenizer: as for join. A trainer of transformers uses its own by default.
    """
    options = Options(evaluate, buffers, frozen, divide, tokenizer, launch)
    kinds = {(kind.__module__.split(".")[0], kind.__name__) for kind in type(trainer).__mro__}
    if ("accelerate", "Accelerator") in kinds and loader is not None:
        from . import _accelerate

        return _accelerate.attach(trainer, loader, options)
    if ("transformers", "Trainer") in kinds and loader is None:
        from . import _transformers

        return _transformers.attach(trainer, options)
    for package in ("lightning", "pytorch_lightning"):
        if (package, "Trainer") in kinds and loader is None:
            from . import _lightning

            return _lightning.attach(trainer, package, options)
    raise TypeError(
        f"attach({type(trainer).__name__}{'' if loader is None else ', loader'}) (expected"
        " attach(trainer) with a trainer of transformers, TRL or Lightning, or"
        " attach(accelerator, loader); a loop of your own uses estafette.join)"
    )

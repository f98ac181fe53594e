"""Makes a Trainer of transformers, or one of TRL's, a worker."""

from __future__ import annotations

import contextlib
import functools
import os
from typing import Any, Iterator, Optional

from transformers import TrainerCallback

from . import _sharding, _system
from ._feed import Feed, Options, Tally, advance
from ._worker import Worker


def attach(trainer: Any, options: Options) -> None:
    args = trainer.args
    if args.load_best_model_at_end:
        raise ValueError(
            "load_best_model_at_end=True would load a model that one worker had during a round"
            " (expected False: training ends with the run's final model)"
        )
    if hasattr(args, "steps_per_generation") or hasattr(args, "num_generations"):
        raise ValueError(
            f"{type(trainer).__name__} repeats its batches to generate from them, so they cannot"
            " be dealt to workers (expected a trainer on fixed data, such as SFTTrainer)"
        )
    if getattr(trainer, "is_deepspeed_enabled", False) and args.world_size > 1:
        _sharding.refuse_deepspeed()
    if _fsdp_version(trainer) == 1:
        raise ValueError(
            "the trainer shards with FSDP1, whose parameters do not tell their place in the whole"
            ' (expected FSDP2: fsdp_config={"version": 2})'
        )
    trainer.add_callback(_Callback(trainer, options))


def _fsdp_version(trainer: Any) -> Optional[int]:
    if not getattr(trainer, "is_fsdp_enabled", False) or trainer.args.world_size == 1:
        return None
    return int(getattr(trainer.accelerator.state.fsdp_plugin, "fsdp_version", 1))


def _shard(trainer: Any) -> None:
    """Sharding replaces the parameters, and the trainer would do it only after it has joined."""
    _sharding.reshard(_sharding.gathering_modules(trainer.model))  # After an evaluation.
    trainer.create_optimizer()
    trainer.model, trainer.optimizer = trainer.accelerator.prepare(trainer.model, trainer.optimizer)
    trainer.model_wrapped = trainer.model


def _refuse_checkpoint(*arguments: Any, **named: Any) -> None:
    raise ValueError(
        "with FSDP, resume_from_checkpoint would overwrite the run's model (expected"
        " trainer.train() without it: `estafette train --resume` continues the run)"
    )


class _Callback(TrainerCallback):
    """A callback sees neither batches nor losses, so this one wraps some methods as well."""

    def __init__(self, trainer: Any, options: Options) -> None:
        self._trainer = trainer
        self._options = options
        self._tally = Tally()
        self._worker: Optional[Worker] = None
        self._saving = False
        trainer.args.ignore_data_skip = True  # The run knows where to go on.
        wrappers: dict[str, Any] = {
            "get_train_dataloader": self._loader,
            "training_step": self._train,
            "save_model": self._in_turn,
            "_save_checkpoint": self._in_turn,
        }
        if _fsdp_version(trainer):
            wrappers["_load_from_checkpoint"] = _refuse_checkpoint
        for name, wrapper in wrappers.items():
            setattr(trainer, name, functools.partial(wrapper, getattr(trainer, name)))

    def _joined(self) -> Worker:
        """Joins when training begins, because model_init may replace the model until then."""
        if self._worker is None:
            trainer, options = self._trainer, self._options
            if options.tokenizer is None:
                options = options._replace(tokenizer=trainer.processing_class)
            validates = not (trainer.eval_dataset is None or isinstance(trainer.eval_dataset, dict))
            if options.evaluate is None and validates:
                options = options._replace(evaluate=self._validation_loss)
            if _fsdp_version(trainer) == 2:
                _shard(trainer)
            self._worker = options.join(trainer.model)
        return self._worker

    def _validation_loss(self) -> float:
        trainer = self._trainer
        # Unlike evaluate(), this leaves the trainer's logs and early stopping alone.
        result = trainer.evaluation_loop(
            trainer.get_eval_dataloader(), "Validation", prediction_loss_only=True
        )
        return float(result.metrics["eval_loss"])

    def _loader(self, original: Any) -> Feed:
        args = self._trainer.args
        seed = args.seed if args.data_seed is None else args.data_seed
        loader = original()  # First, because it keeps the columns that the unwrapped model takes.
        return Feed(self._joined(), loader, args.gradient_accumulation_steps, seed)

    def _train(self, original: Any, model: Any, inputs: Any, *more: Any, **named: Any) -> Any:
        self._tally.batch(inputs)
        loss = original(model, inputs, *more, **named)
        self._tally.loss(loss)
        return loss

    def _in_turn(self, original: Any, *arguments: Any, **named: Any) -> Any:
        # Rank 0 locks for its island, since it may need the other ranks to save.
        needs_lock = not self._saving and self._trainer.args.process_index == 0
        with self._lock() if needs_lock else contextlib.nullcontext():
            return original(*arguments, **named)

    @contextlib.contextmanager
    def _lock(self) -> Iterator[None]:
        """The workers of a machine write the same files, so one waits for the other."""
        os.makedirs(self._trainer.args.output_dir, exist_ok=True)
        self._saving = True
        try:
            with _system.locked(self._trainer.args.output_dir):
                yield
        finally:
            self._saving = False

    def on_train_begin(self, args: Any, state: Any, control: Any, **parts: Any) -> None:
        worker = self._joined()
        worker._optimizer = parts["optimizer"]
        self._feed = parts["train_dataloader"]
        self._feed.max_steps = state.max_steps
        behind = min(worker.position, state.max_steps) - state.global_step
        if behind > 0:
            advance(parts["lr_scheduler"], behind)
            state.global_step += behind
            # Otherwise the first loss in its log is divided by the steps of its predecessors too.
            self._trainer._globalstep_last_logged = state.global_step
        self._feed.first_step = state.global_step

    def on_step_end(self, args: Any, state: Any, control: Any, **parts: Any) -> None:
        worker = self._joined()
        if self._feed.per_epoch is not None:
            state.epoch = state.global_step / self._feed.steps_per_epoch()
        self._tally.step(worker, mean=False)
        if worker.should_stop:
            control.should_training_stop = True

    def on_train_end(self, args: Any, state: Any, control: Any, **parts: Any) -> None:
        self._joined().finish()

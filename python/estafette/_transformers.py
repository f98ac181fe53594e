"""Makes a Trainer of transformers, or one of TRL's, a worker."""

from __future__ import annotations

import contextlib
import functools
import math
import os
import sys
from typing import Any, Iterator, Optional, Union

from transformers import TrainerCallback

from . import _sharding, _system
from ._feed import Feed, Options, QueueFeed, Tally, advance
from ._loop import Plan
from ._schedules import is_scheduler
from ._worker import Worker

# A worker that takes parts of batches may need so many times the steps of one process.
_ROOM = 64
_PERIODIC = {"logging": "should_log", "eval": "should_evaluate", "save": "should_save"}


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
    # It comes first, because the others act on the step count that it corrects.
    trainer.callback_handler.callbacks.insert(0, _Callback(trainer, options))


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
        self._clock: Optional[_Clock] = None
        self._epochs: Optional[int] = None
        trainer.args.ignore_data_skip = True  # The run knows where to go on.
        wrappers: dict[str, Any] = {
            "get_train_dataloader": self._loader,
            "training_step": self._train,
            "save_model": self._in_turn,
            "_save_checkpoint": self._in_turn,
        }
        optional = {
            "set_initial_training_values": self._with_room,
            "get_batch_samples": self._batches,
            "_maybe_log_save_evaluate": self._report,
        }
        wrappers.update({name: each for name, each in optional.items() if hasattr(trainer, name)})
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
            self._worker = trainer.estafette_worker = options.join(trainer.model)
        return self._worker

    def _validation_loss(self) -> float:
        trainer = self._trainer
        # Unlike evaluate(), this leaves the trainer's logs and early stopping alone.
        result = trainer.evaluation_loop(
            trainer.get_eval_dataloader(), "Validation", prediction_loss_only=True
        )
        return float(result.metrics["eval_loss"])

    def _plan(self, steps: Optional[int] = None) -> Plan:
        args = self._trainer.args
        seed = args.seed if args.data_seed is None else args.data_seed
        accumulated = args.gradient_accumulation_steps
        return Plan("whole", None, accumulated, seed, self._options.divide, steps)

    def _loader(self, original: Any) -> Union[Feed, QueueFeed]:
        loader = original()  # First, because it keeps the columns that the unwrapped model takes.
        worker, plan = self._joined(), self._plan()
        if worker._queued:
            return QueueFeed(worker, loader)
        return Feed(worker, loader, plan.batches_per_step, plan.seed)

    def _with_room(self, original: Any, *arguments: Any, **named: Any) -> Any:
        """The run ends the training, so the trainer must not run out of epochs before it does."""
        epochs, *rest = original(*arguments, **named)
        self._epochs = epochs
        worker = self._joined()
        return (epochs * (_ROOM * worker._shards if worker._queued else 1), *rest)

    def _batches(self, original: Any, batches: Any, count: int, *more: Any) -> Any:
        if self._clock is None:
            return original(batches, count, *more)
        real, items = original(batches, min(count, self._clock.begin_step()), *more)
        return self._clock.padded(real, count), items

    def _report(self, original: Any, *arguments: Any, **named: Any) -> Any:
        if self._clock is not None:
            self._clock.skip_repetitions()
        return original(*arguments, **named)

    def _train(self, original: Any, model: Any, inputs: Any, *more: Any, **named: Any) -> Any:
        if self._clock is not None and self._clock.skips_batch():
            return sys.modules["torch"].zeros((), device=self._trainer.args.device)
        self._tally.batch(inputs)
        loss = original(model, inputs, *more, **named)
        self._tally.loss(loss)
        return loss if self._clock is None else loss * self._clock.counted_as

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
        if isinstance(self._feed, QueueFeed):
            # A limit of steps counts for each worker, and epochs count for the run.
            plan = self._plan(state.max_steps * worker._shards if args.max_steps > 0 else None)
            if args.max_steps <= 0:
                epochs = math.ceil(args.num_train_epochs)
                is_cut = epochs != args.num_train_epochs
                plan = plan._replace(epochs=epochs, steps=state.max_steps if is_cut else None)
            state.num_train_epochs = self._epochs or state.num_train_epochs
            self._clock = _Clock(self._trainer, worker, self._feed, plan)
            return
        self._feed.begin(self._plan(state.max_steps * worker._shards))
        self._feed.max_steps = state.max_steps
        behind = min(worker._position, state.max_steps) - state.global_step
        if behind > 0:
            advance(parts["lr_scheduler"], behind)
            state.global_step += behind
            # Otherwise the first loss in its log is divided by the steps of its predecessors too.
            self._trainer._globalstep_last_logged = state.global_step
        self._feed.first_step = state.global_step

    def on_step_end(self, args: Any, state: Any, control: Any, **parts: Any) -> None:
        worker = self._joined()
        self._tally.step(worker, mean=False)
        if self._clock is not None:
            self._clock.end_step(control)
        elif self._feed.per_epoch is not None:
            state.epoch = state.global_step / self._feed.steps_per_epoch()
        if worker._end is not None:
            control.should_training_stop = True

    def on_train_end(self, args: Any, state: Any, control: Any, **parts: Any) -> None:
        self._clock = None
        self._joined().finish()


class _Clock:
    """Makes a trainer count the steps of the run, of which its worker takes any number."""

    def __init__(self, trainer: Any, worker: Worker, feed: QueueFeed, plan: Plan) -> None:
        self._trainer, self._worker, self._feed = trainer, worker, feed
        state = trainer.state
        self._loop = feed.begin(plan, state.max_steps)
        scheduler = getattr(trainer.lr_scheduler, "scheduler", trainer.lr_scheduler)
        if is_scheduler(scheduler):
            worker._schedules.follow(scheduler, feed.pace, self._loop.origin)
        self._counted = feed.counted() if self._loop.ready() else state.max_steps
        # Otherwise the first loss in its log is divided by the steps of its predecessors too.
        state.global_step = trainer._globalstep_last_logged = self._counted
        self.counted_as = 1
        """The steps by which the count goes on. The logged loss is divided by them."""
        self._padding = self._real = 0
        self._repeats = False

    def begin_step(self) -> int:
        """Returns the number of its batches."""
        after = min(self._feed.counted(ahead=1), self._trainer.state.max_steps)
        self.counted_as = max(0, after - self._counted)
        return self._loop.pending if self._loop.ready() else 0

    def padded(self, batches: list[Any], count: int) -> list[Any]:
        """The trainer expects a short step only as its own last of an epoch."""
        self._real = len(batches)
        self._padding = max(0, count - len(batches)) if batches else 0
        return batches[:1] * self._padding + batches

    def skips_batch(self) -> bool:
        if self._real:
            self._trainer.current_gradient_accumulation_steps = self._real
        self._padding -= 1
        return self._padding >= 0

    def end_step(self, control: Any) -> None:
        state, args, before = self._trainer.state, self._trainer.args, self._counted
        if self._loop.ready():
            self._counted = max(before, min(before + self.counted_as, state.max_steps - 1))
        else:
            control.should_training_stop = True
            is_complete = self._worker._end is None
            self._counted = state.max_steps if is_complete else before + self.counted_as
        state.global_step, self._repeats = self._counted, self._counted == before
        if self._loop.steps_of_epoch:
            state.epoch = self._counted / self._feed.pace / self._loop.steps_of_epoch
        # The count may have jumped over the step at which one of these is due.
        for name, flag in _PERIODIC.items():
            every = getattr(state, f"{name}_steps")
            by_steps = getattr(args, f"{name}_strategy", None) == "steps" and every
            is_delayed = name == "eval" and self._counted < (args.eval_delay or 0)
            if by_steps and not is_delayed and self._counted // every > before // every:
                setattr(control, flag, True)

    def skip_repetitions(self) -> None:
        """A count that has stayed the same was logged and saved before."""
        if self._repeats:
            control = self._trainer.control
            control.should_log = control.should_evaluate = control.should_save = False
        self._repeats = False

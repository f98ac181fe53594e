"""A script's side of the process protocol (docs/process-protocol.md)."""

from __future__ import annotations

import atexit
import contextlib
import itertools
import json
import math
import os
import signal
import sys
import threading
import traceback
from pathlib import Path
from typing import Any, Callable, Generic, Iterable, Iterator, Mapping, Optional, Tuple, TypeVar
from typing import Union

from . import _files, _island, _notebook, _system
from ._dealer import Dealer, Place
from ._link import Link
from ._replica import Replica

_PROTOCOL = 1
# More losses in a row that are not finite than a GradScaler needs to find its scale.
_MAX_OVERFLOWS = 50
# A script that begins more epochs after the run's end is taken for an endless loop.
_MAX_LATE_EPOCHS = 1000

Measure = Callable[[], Union[float, Tuple[float, float]]]
Batch = TypeVar("Batch")


class RunOver(SystemExit):
    """Ends a script when the run is over, unless its loop can end by itself."""

    def __init__(self, reason: str) -> None:
        super().__init__(0)
        self.reason = reason


def join(
    model: Any,
    *,
    optimizer: Any = None,
    buffers: Optional[bool] = None,
    frozen: Optional[bool] = None,
    tokenizer: Any = None,
    launch: Optional[str] = None,
) -> Worker:
    """Joins the run that started this process, and returns when it is time for the first step.

    model: a torch module, of which the parameters that need gradients take part, or a dict of
        NumPy arrays or torch tensors. They are changed in place.
    optimizer: a torch optimizer, reset when training produces NaN or infinity. Without one the
        process exits instead and is replaced.
    buffers: whether the module's floating-point buffers are averaged too. By default, running
        statistics such as those of batch normalization are.
    frozen: whether parameters that need no gradients take part too, as they must if the script
        thaws them later. By default they do if they are few.
    tokenizer: a tokenizer or processor of transformers, to be saved in each checkpoint.
    launch: for notebooks, which no command starts: "node --join HOST:PORT", or "train --workers 1"
        for a new run. Estafette then starts as a child process.
    """
    path = os.environ.get("ESTAFETTE_SOCKET")
    if launch is not None:
        path, on_end = _notebook.launch(launch)
        return Worker(model, optimizer, buffers, path, on_end, tokenizer=tokenizer, frozen=frozen)
    if not path:
        raise RuntimeError(
            "ESTAFETTE_SOCKET is not set: start this script with "
            "`estafette train -- python3 SCRIPT` or `estafette node --join HOST:PORT -- ...`, "
            'or in a notebook call estafette.join(model, launch="train --workers 1")'
        )
    return Worker(model, optimizer, buffers, path, tokenizer=tokenizer, frozen=frozen)


class Worker:
    """This process's connection to a run."""

    learning_rate_scale: float = 1.0
    """The scheduled learning rate, as a fraction of its peak."""

    shards: int = 1

    position: int = 0
    """Steps taken on the shard before, by any worker."""

    state: dict[str, Any]
    """JSON that is kept after each round, for a successor of this process and for --resume."""

    def __init__(
        self,
        model: Any,
        optimizer: Any,
        buffers: Optional[bool],
        path: str,
        on_end: Optional[Callable[[], None]] = None,
        *,
        tokenizer: Any = None,
        frozen: Optional[bool] = None,
    ) -> None:
        self._optimizer = optimizer
        self._tokenizer = tokenizer
        self._shard = 0
        self._expected: Optional[int] = None  # The position, if the worker simply goes on.
        self._losses: list[Any] = []
        self._overflows = 0
        self._steps = 0
        self._warnings: list[str] = []
        self._evaluator: Optional[Measure] = None
        self._saved_state = "{}"
        self._end: Optional[str] = None
        self._on_end = on_end
        self._checks_stop = on_end is not None
        self._knows_shard = False
        self._needs_model = False  # Whether the script counts on the run's model after its loop.
        self._has_final = False
        self._idle = False  # Whether the script is after its loop, and the worker awaits its word.
        self._late_epochs = 0
        self._on_interrupt = signal.getsignal(signal.SIGINT)
        self.state = {}
        island = _island.find(path)
        self._replica = Replica(
            model, buffers, frozen, optimizer, island.rank if island else None, self._warn
        )
        self._interruptible(False)
        self._link = island.connect(path) if island else Link(path)
        self._dealer = Dealer(self._link.rank, self._link.ranks)
        self._send(self._hello())
        atexit.register(self._leave)
        self._serve()

    @property
    def shard(self) -> int:
        """The part of the training data, of `shards`, that this worker is to train on."""
        self._knows_shard = True
        return self._shard

    @shard.setter
    def shard(self, shard: int) -> None:
        self._shard = shard

    @property
    def should_stop(self) -> bool:
        """Whether the run is over. Without this check or share(), step() ends the script."""
        self._checks_stop = True
        return self._end is not None

    def share(
        self,
        loader: Iterable[Batch],
        *,
        epochs: Optional[int] = 1,
        batches_per_step: int = 1,
        seed: int = 0,
    ) -> Share[Batch]:
        """This worker's batches of a loader that all workers have, from where its shard stands.

        A loop over them ends when the run does, or when all workers are out of data. The model
        then holds the run's parameters. Each further loop is the next epoch.

        loader: a DataLoader or a list, of which only this worker's batches are loaded, or any
            other iterable.
        epochs: how many one loop takes; None to go on until the run is over.
        batches_per_step: how many the script takes between two calls of step().
        seed: decides how each epoch is shuffled, in place of the script's own seeds.
        """
        self._checks_stop = self._needs_model = self._knows_shard = True
        return Share(self, loader, epochs, batches_per_step, seed)

    def step(self, loss: Any = None, tokens: int = 1) -> None:
        """Ends a local step. At the end of a round the parameters are exchanged in place.

        loss: of this step, a number or a tensor with one element, which stays on its device.
        tokens: tokens (or samples) in this step; the run's length is measured in them.
        """
        self._wake()
        if self._end is not None:
            raise RunOver(self._end)
        self._steps += 1
        if self._steps == 1:
            self._check_seed()
        self._losses.append(loss.detach() if hasattr(loss, "detach") else loss)
        self._expected = self.position + 1
        self._send({"tokens": int(tokens)})
        self._serve()

    def finish(self) -> None:
        """Ends training: waits until the other workers have too, and loads the run's model.

        A loop over share() does this itself, unless it is left with `break`.
        """
        self._checks_stop = self._needs_model = True
        if self._end is None and not self._idle:
            self._send({"last": True, "wait": self._dealer.epochs})
            self._serve()

    def evaluate(self, function: Measure) -> Measure:
        """Registers a function that evaluates the global model at each validation.

        The function returns the loss on validation data, or loss and accuracy. Meanwhile the
        model holds the global parameters, in evaluation mode and without gradients.
        """
        self._evaluator = function
        return function

    def _hello(self) -> Mapping[str, Any]:
        hello: dict[str, Any] = {"join": _PROTOCOL, "final": True, **self._replica.offer()}
        if self._on_end is None:
            stacks = _system.dump_stacks_on_signal()
            if stacks is not None:
                hello["stacks"] = stacks
        else:
            hello["interactive"] = True
        return {**hello, **_files.offer(self._replica, self._tokenizer)}

    def _interruptible(self, interruptible: bool) -> None:
        """Ctrl+C in a terminal reaches all processes; in the loop, the worker ends gracefully."""
        if self._on_end is None and threading.current_thread() is threading.main_thread():
            own = interruptible and self._on_interrupt is not None
            signal.signal(signal.SIGINT, self._on_interrupt if own else signal.SIG_IGN)
            _system.leave_signals_to_node()

    def _warn(self, text: str) -> None:
        """The worker shows it with the next round."""
        print(f"estafette: {text}", file=sys.stderr)
        self._warnings.append(text)

    def _check_seed(self) -> None:
        """Identical losses tell the same, but only of workers that start from the same version."""
        torch = sys.modules.get("torch")
        seeded = torch is not None and torch.initial_seed() < 2**32  # Its own seeds are longer.
        if seeded and self._shard == 1 and not self._knows_shard:
            self._warn(
                "the script sets a seed, and uses neither worker.share nor worker.shard, so all"
                " workers may train on the same batches (expected each its own: for batch in"
                " worker.share(loader))"
            )

    def _send(self, message: Mapping[str, Any]) -> None:
        self._link.send(message)

    def _wake(self) -> None:
        """After a loop that has ended: asks for another step."""
        if self._idle:
            self._idle = False
            self._expected = -1
            self._interruptible(False)
            self._send({})
            self._serve()

    def _serve(self) -> None:
        """Executes the worker's commands until it is the script's turn."""
        while self._end is None:
            command = self._link.receive()
            if command is None:
                self._end = "the worker has ended"
                raise ConnectionError("the Estafette worker has closed the connection")
            do = command["do"]
            if do == "step":
                return self._begin_step(command)
            if do == "idle":
                self._idle = True
                return self._interruptible(True)
            if do == "end":
                return self._ended(command.get("reason", "the run is over"))
            self._send(self._answer(do, command))

    def _begin_step(self, command: Mapping[str, Any]) -> None:
        place = Place(command.get("shard", 0), command.get("shards", 1), command.get("at", 0))
        # Between two loops the script's own count of batches is the better one.
        goes_on = self._expected in (place.steps, -1)
        if not goes_on or (place.shard, place.shards) != (self._shard, self.shards):
            self._dealer.move(place)
        self._shard, self.shards, self.position = place
        self.learning_rate_scale = command.get("rate", 1.0)
        self._replica.damping = command.get("buffers", 1.0)

    def _ended(self, reason: str) -> None:
        self._end = reason
        self._link.close()
        self._dealer.stop()
        if sys.platform == "win32":
            self._replica.unmap()  # The worker cannot delete a file that is mapped.
        if self._on_end is not None:
            self._on_end()
        if not self._checks_stop:
            raise RunOver(reason)
        if self._has_final:
            self._interruptible(True)
        elif self._needs_model:
            print("estafette: this worker has left without the run's final model", file=sys.stderr)
            if self._on_end is None:
                raise RunOver(reason)  # The code after the loop would save another in its place.

    def _answer(self, do: str, command: Mapping[str, Any]) -> Mapping[str, Any]:
        if do == "map":
            self._replica.map(command)
            self.state = command.get("state", {})
            self._saved_state = json.dumps(self.state)
        elif do in ("read", "write", "add"):
            if command.get("diverged"):
                self._reset()
            self._replica.transfer(do, command)
            if command.get("final"):
                self._has_final = True
                return {"stays": self._checks_stop}
        elif do == "losses":
            return self._report()
        elif do == "evaluate":
            return self._evaluate(command)
        elif do == "save":
            folder = Path(command["folder"])
            _files.save(folder, self._replica, self._link, self._tokenizer, self._warn)
        else:
            return {"error": f"unknown command {do}; is this client from the same release?"}
        return {}

    def _report(self) -> Mapping[str, Any]:
        self._replica.check(self._optimizer)
        losses = [None if loss is None else float(loss) for loss in self._losses]
        self._losses.clear()
        for loss in losses:
            self._overflows = 0 if loss is None or math.isfinite(loss) else self._overflows + 1
        report: dict[str, Any] = {"losses": [_finite(loss) for loss in losses]}
        # A step that a GradScaler has skipped has left the parameters as they were.
        if None in report["losses"] and self._overflows < _MAX_OVERFLOWS and self._replica.finite():
            report["finite"] = True
        groups = getattr(self._optimizer, "param_groups", None)
        seen = {"rate": groups[0]["lr"] if groups else None, "norm": self._replica.gradient_norm()}
        report.update({name: _finite(x) for name, x in seen.items() if _finite(x) is not None})
        state = json.dumps(self.state)
        if state != self._saved_state:
            self._saved_state = state
            report["state"] = self.state
        if self._warnings:
            report["warning"] = "; ".join(self._warnings)
            self._warnings.clear()
        return report

    def _reset(self) -> None:
        if self._optimizer is None:
            raise FloatingPointError(
                "training produced NaN or infinity. A new process will replace this one; with "
                "estafette.join(model, optimizer=optimizer) it would reset the optimizer instead"
            )
        self._optimizer.state.clear()
        self._overflows = 0

    def _evaluate(self, command: Mapping[str, Any]) -> Mapping[str, Any]:
        if self._evaluator is None:
            return {}
        with self._replica.evaluating(command):
            try:
                result = self._evaluator()
            except Exception:  # It is the user's function, and training can continue without it.
                traceback.print_exc()
                return {"failed": traceback.format_exc(limit=1)}
        values = result if isinstance(result, tuple) else (result,)
        return {name: _finite(x) for name, x in zip(("loss", "accuracy"), values) if x is not None}

    def _leave(self) -> None:
        """At the end of the script: submits the steps of an unfinished round."""
        if self._end is None and not hasattr(sys, "last_value"):
            self._checks_stop, self._needs_model = True, False
            with contextlib.suppress(OSError):
                self._send({"last": True})
                self._serve()


def _finite(number: Any) -> Optional[float]:
    """JSON has no NaN and no infinity."""
    return float(number) if number is not None and math.isfinite(number) else None


class Share(Generic[Batch]):
    """What Worker.share returns: a loader with one worker's batches."""

    def __init__(
        self,
        worker: Worker,
        loader: Iterable[Batch],
        epochs: Optional[int],
        batches_per_step: int,
        seed: int,
    ) -> None:
        if batches_per_step < 1 or (epochs is not None and epochs < 1):
            raise ValueError(f"{epochs=}, {batches_per_step=} (expected at least 1 each)")
        if isinstance(loader, Iterator) and epochs not in (1, None):
            raise ValueError(
                f"{epochs=} with an iterator, which can be read once (expected a DataLoader, a"
                " list, or another iterable that can start again)"
            )
        self.worker = worker
        self._loader = loader
        self._epochs = epochs
        self._batches_per_step = batches_per_step
        self._seed = seed

    def __getattr__(self, name: str) -> Any:
        if name in ("dataset", "batch_size"):
            return getattr(self._loader, name)
        raise AttributeError(name)

    def __len__(self) -> int:
        """The most batches that one loop gives a worker."""
        if self._epochs is None:
            raise TypeError("a share with epochs=None has no length")
        whole: Any = self._loader
        return math.ceil(len(whole) * self._epochs / self.worker._dealer.stride(whole))

    def __iter__(self) -> Iterator[Batch]:
        worker, dealer = self.worker, self.worker._dealer
        if worker._end is not None:
            worker._late_epochs += 1
            if worker._late_epochs > _MAX_LATE_EPOCHS:
                raise RunOver(worker._end)
        worker._wake()
        batches = self._dealt()
        for batch in self._in_step(batches) if worker._link.ranks > 1 else batches:
            yield batch
            self._after_batch()
        # A process that catches up with its predecessor does not wait after epochs long past. An
        # epoch's last step may have had fewer batches, so it can be less far than it seems.
        is_due = dealer.lead() <= (self._batches_per_step - 1) * dealer.epochs
        if worker._end is not None or all(worker._link.of_all(is_due)):
            worker.finish()

    def _dealt(self) -> Iterator[Batch]:
        dealer = self.worker._dealer
        for _ in itertools.islice(itertools.count(), self._epochs):
            yield from dealer.deal(self._loader, self._seed, self._batches_in)
            if self.worker.should_stop or dealer.empty():
                break

    def _in_step(self, batches: Iterator[Batch]) -> Iterator[Batch]:
        """As with DistributedSampler, a rank that runs out before the others repeats a batch."""
        latest: list[Batch] = []
        while not self.worker.should_stop:
            fresh = list(itertools.islice(batches, 1))
            latest = fresh or latest
            have = self.worker._link.of_all((bool(fresh), bool(latest)))
            if not any(new for new, _ in have) or not all(some for _, some in have):
                return
            yield latest[0]

    def _batches_in(self, steps: int) -> int:
        return steps * self._batches_per_step

    def _after_batch(self) -> None:
        # A loader around this one may fetch a little ahead, so that a few steps prove nothing.
        dealt, steps = self.worker._dealer.dealt, self.worker._steps
        if steps and dealt == 32 * self._batches_per_step and steps <= 20:
            self.worker._warn(
                f"the script took {dealt} batches for {steps} steps, so it would repeat batches"
                " after a restart (expected worker.share(loader, batches_per_step=N) if N batches"
                " make a step)"
            )

"""A script's side of the process protocol (docs/process-protocol.md)."""

from __future__ import annotations

import atexit
import contextlib
import copy
import json
import math
import os
import reprlib
import signal
import sys
import threading
import traceback
import zlib
from pathlib import Path
from typing import Any, Callable, Iterable, Mapping, NamedTuple, NoReturn, Optional, Tuple, Union

from . import _chance, _files, _island, _notebook, _source, _system
from ._dealer import Dealer, Place
from ._link import Link
from ._loop import Loop, Plan
from ._refusal import Refusal
from ._replica import Replica
from ._schedules import Schedules
from ._share import Batch, Share

_PROTOCOL = 1
# More losses in a row that are not finite than a GradScaler needs to find its scale.
_MAX_OVERFLOWS = 50
# A script that begins more epochs after the run's end is taken for an endless loop.
_MAX_LATE_EPOCHS = 1000
# The digests of more tensors are joined, so that they fit into a message.
_MAX_DIGESTS = 64
_OWN_LOOPS = "own", "finite"

Measure = Callable[[], Union[float, Tuple[float, float]]]


class Order(NamedTuple):
    """A step from the run's queue: `count` units from `first` on, with `left` such in its round."""

    first: int
    count: int  # type: ignore[assignment]
    left: int
    progress: float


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
    launch: for notebooks, which no command starts: "node --join INVITATION", or
        "train --workers 1" for a new run. Estafette then starts as a child process.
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

    interrupted: bool = False
    """Whether the run was stopped before it had finished, as by Ctrl+C or a time limit."""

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
        self._shard, self._shards, self._position = 0, 1, 0
        self._rate = 1.0
        self._has_decayed = self._lacks_length = False
        self._global_step = 0.0
        self._units = 0  # Of a step, if the run has a queue.
        self._order: Optional[Order] = None
        self._changed = threading.Condition()
        self._stepping = threading.current_thread()
        self._follows_loops = False  # Whether the worker wants to be told of the script's loops.
        self._loop: Optional[Loop] = None
        self._told: Optional[str] = None  # The kind of the loop that the worker knows.
        self._about_loop: Mapping[str, Any] = {}
        self._digests: Optional[dict[str, str]] = None
        self._loops = self._epochs = self._dealt = self._ended_steps = 0
        self._trained = 0  # The steps of the run at the end of the latest loop.
        self._open_losses: list[Any] = []  # Those of the run's present step.
        self._open_tokens = 0
        self._tells_loss = False
        self._schedules = Schedules(self)
        # What the script has looked at shows what it counts on.
        self._counts_on_equal_shares = self._knows_position = False
        self._follows_run = self._follows_rate = self._reads_stop = self._waits_for_stop = False
        self._expected: Optional[int] = None  # The position, if the worker simply goes on.
        self._losses: list[Any] = []
        self._overflows = 0
        self._steps = 0
        self._warnings: list[str] = []
        self._warned: set[str] = set()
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
        self._replica = Replica(model, buffers, frozen, island.rank if island else None)
        _chance.part_at_first_loader()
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
    def shards(self) -> int:
        """The parts of the training data, which is the number of the run's --workers."""
        self._counts_on_equal_shares = True
        return self._shards

    @shards.setter
    def shards(self, shards: int) -> None:
        self._shards = shards

    @property
    def position(self) -> int:
        """The steps that this worker and its predecessors have taken."""
        self._knows_position = True
        return self._position

    @position.setter
    def position(self, position: int) -> None:
        self._position = position

    @property
    def global_step(self) -> int:
        """The steps of all workers together, as one process would count them."""
        self._follows_run = True
        return int(self._global_step)

    @property
    def learning_rate_scale(self) -> float:
        """The scheduled learning rate, as a fraction of its peak."""
        self._follows_run = self._follows_rate = True
        return self._rate

    @learning_rate_scale.setter
    def learning_rate_scale(self, scale: float) -> None:
        self._rate = scale

    @property
    def _queued(self) -> bool:
        return self._units > 0

    @property
    def should_stop(self) -> bool:
        """Whether the run is over. Without this check or share(), step() ends the script."""
        self._checks_stop = self._reads_stop = True
        if self._loops == 0 and not self._steps:
            self._waits_for_stop |= _source.is_endless(unknown=True)
        return self._end is not None

    def share(
        self,
        loader: Iterable[Batch],
        *,
        epochs: Optional[int] = 1,
        batches_per_step: int = 1,
        seed: int = 0,
        scheduler: Any = None,
        divide: bool = False,
    ) -> Share[Batch]:
        """This worker's batches of a loader that all workers have, from where the run stands.

        A loop over them ends when its epochs are trained, or when the run is over. The model then
        holds the run's parameters. Each further loop is the next epoch.

        loader: a DataLoader or a list, of which only this worker's batches are loaded, or any
            other iterable.
        epochs: how many one loop takes; None to go on until the run is over.
        batches_per_step: how many the script takes between two calls of step().
        seed: decides how each epoch is shuffled, in place of the script's own seeds.
        scheduler: a learning-rate scheduler of torch that is made for one process, and stepped
            with the optimizer. It follows the steps of all workers together.
        divide: whether a slow worker may get parts of batches. The loss must be their mean.
        """
        self._checks_stop = self._needs_model = self._knows_shard = True
        if scheduler is not None:
            self._schedules.follow(getattr(scheduler, "scheduler", scheduler), 1, self._trained)
        return Share(self, loader, epochs, batches_per_step, seed, divide)

    def step(self, loss: Any = None, tokens: int = 1) -> None:
        """Ends a local step. At the end of a round the parameters are exchanged in place.

        loss: of this step, a number or a tensor with one element, which stays on its device.
        tokens: tokens (or samples) in this step; the run's length is measured in them.
        """
        if self._told is None or (self._idle and self._told not in _OWN_LOOPS):
            self._begin_own_loop()
        if self._told == "finite" and not self._loops and (self._idle or not self._steps):
            _source.after_loops(self._after_own_loop)
        self._wake()
        if self._end is not None:
            raise RunOver(self._end)
        if self._lacks_length and self._follows_rate and not self._loops:
            self._refuse_rate("a loop without share")
        self._steps += 1
        self._stepping = threading.current_thread()
        self._replica.optimizers.end_step()
        # A CUDA graph writes the loss of each step into the same memory.
        own = loss.detach().clone() if hasattr(loss, "detach") else copy.copy(loss)
        self._open_losses.append(own)
        self._open_tokens += int(tokens)
        if self._loop is None or not self._loop.pending:
            self._end_step()

    def _begin_own_loop(self) -> None:
        # A script that both follows the run's schedule and watches its end has the run's length.
        follows = self._follows_rate and self._reads_stop
        is_endless = self._waits_for_stop or follows or _source.is_endless(unknown=False)
        answer = self._tell_loop({"kind": "own" if is_endless else "finite"})
        self._lacks_length = not is_endless and answer.get("scheduled", False)
        # A script that has read its shard may count on the same shuffle in all workers.
        _chance.part(None if self._knows_shard else (self._shard, self._position))

    def _after_own_loop(self) -> None:
        if self._end is None and not self._loops:
            self.finish()

    def _refuse_rate(self, loop: str) -> NoReturn:
        self._refuse(
            Refusal(
                f"the script follows learning_rate_scale in {loop}, so the run cannot know where"
                " that schedule is to end (expected --tokens, or one loop over"
                " worker.share(loader, epochs=N))"
            )
        )

    def _end_step(self) -> None:
        """Ends the run's step, which is usually one of the script's."""
        losses = [loss for loss in self._open_losses if loss is not None]
        loss = losses[0] if len(losses) == 1 else sum(losses) / len(losses) if losses else None
        steps = 1 if self._loop is None or self._loop.over else self._loop.covered
        self._losses += [loss] * steps
        self._ended_steps += steps
        self._expected = self._position + 1
        answer: dict[str, Any] = {"tokens": self._open_tokens}
        if steps > 1:
            answer["steps"] = steps
        if self._tells_loss:  # To read it, the process must wait for its GPU.
            answer["loss"] = _finite(None if loss is None else float(loss))
        self._send(answer)
        self._open_losses, self._open_tokens = [], 0
        self._serve()

    def finish(self) -> None:
        """Ends training: waits until the other workers have too, and loads the run's model.

        The others take the batches that are left. A loop over share() does this itself, also at a
        `break`.
        """
        self._checks_stop = self._needs_model = True
        if self._loop is None:
            self._wait_for_others()
        else:
            self._loop.leave()

    def stop(self) -> None:
        """Ends the whole run as finished, as for early stopping, and loads its final model.

        The worker of a guest only leaves.
        """
        self._checks_stop = self._needs_model = True
        if self._end is None:
            self._idle = False
            self._wait_for_others(stop=True)
        self.finish()

    def _wait_for_others(self, **more: bool) -> None:
        if self._end is None and not self._idle:
            self._open_losses, self._open_tokens = [], 0
            self._send({"last": True, "wait": self._dealer.epochs, **more})
            self._serve()

    def _begin_loop(self, loader: Iterable[Any], plan: Plan) -> Loop:
        if self._end is not None:
            self._late_epochs += 1
            if self._late_epochs > _MAX_LATE_EPOCHS:
                raise RunOver(self._end)
        before = self._loop
        if self._queued and before is not None and not before.over:
            before.is_replaced = True
            if before.is_untouched():
                before.forget()
            else:
                before.leave()
        self._loop = loop = Loop(self, loader, plan)
        loop.begin(before)
        has_decayed = self._follows_rate and self._has_decayed
        if loop.number > 0 and has_decayed and not loop.over and self._about_loop.get("scheduled"):
            self._refuse_rate("several loops")
        if plan.divide and not self._queued and loop.number == 0:
            self._warn(
                "divide=True has no effect, because each worker of this run has its own part of the"
                " data (expected a new run with shards.queue, which is the default)"
            )
        return loop

    def _tell_loop(self, loop: Mapping[str, Any]) -> Mapping[str, Any]:
        """Returns the run's answer, which is empty if there is none."""
        self._told, self._about_loop = loop["kind"], {}
        if self._follows_loops and self._end is None:
            if self._digests is None:
                self._digests = _fewer(self._replica.digests())
            self._send({"loop": {**loop, "tensors": self._digests}})
            self._serve()
            if "refusal" in self._about_loop:
                self._refuse(Refusal(self._about_loop["refusal"]))
        return self._about_loop

    def _reach(self, step: float) -> None:
        """The run has come to that step."""
        self._global_step = max(self._global_step, step)
        self._schedules.reach(self._global_step)

    def _refuse(self, why: Refusal) -> NoReturn:
        if self._follows_loops:
            self._send({"refusal": str(why)})
        self._end = str(why)
        raise why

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
        """The worker shows it with the next round, and only once."""
        if text not in self._warned:
            self._warned.add(text)
            print(f"estafette: {text}", file=sys.stderr)
            self._warnings.append(text)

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
        try:
            self._obey()
        except Refusal as why:
            self._refuse(why)
        finally:
            with self._changed:
                self._changed.notify_all()

    def _obey(self) -> None:
        while self._end is None:
            command = self._link.receive()
            if command is None:
                self._end = "the worker has ended"
                raise ConnectionError("the Estafette worker has closed the connection")
            do = command["do"]
            if do == "step":
                return self._begin_step(command)
            if do == "loop":
                self._about_loop, self._rate = command, command.get("rate", self._rate)
                return None
            if do == "idle":
                self._idle, self._order = True, None
                if "units" in command:
                    self._take_place(command)
                return self._interruptible(True)
            if do == "end":
                return self._ended(command.get("reason", "the run is over"))
            self._send(self._answer(do, command))

    def _begin_step(self, command: Mapping[str, Any]) -> None:
        self._take_place(command)
        self._has_decayed |= self._steps > 0 and command.get("rate", 1.0) < self._rate
        self._rate = command.get("rate", 1.0)
        self._tells_loss = command.get("tell", False)
        self._replica.damping = command.get("buffers", 1.0)
        if self._queued:
            self._order = Order(*(command[name] for name in Order._fields))
        if self._loop is None or self._told in _OWN_LOOPS:
            progress = self._order.progress if self._order else self._position * self._shards
            self._global_step = max(self._global_step, progress)

    def _take_place(self, command: Mapping[str, Any]) -> None:
        place = Place(command.get("shard", 0), command.get("shards", 1), command.get("at", 0))
        # Between two loops the script's own count of batches is the better one.
        goes_on = self._expected in (place.steps, -1)
        if not goes_on or (place.shard, place.shards) != (self._shard, self._shards):
            self._dealer.move(place)
        self._shard, self._shards, self._position = place
        self._units = command.get("units", 0)

    def _ended(self, reason: str) -> None:
        self._end, self._order = reason, None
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
            self.interrupted = True
            print("estafette: this worker has left without the run's final model", file=sys.stderr)
            if self._on_end is None:
                raise RunOver(reason)  # The code after the loop would save another in its place.

    def _answer(self, do: str, command: Mapping[str, Any]) -> Mapping[str, Any]:
        if do == "map":
            self._replica.map(command)
            self._follows_loops = command.get("loops", False)
            self.state = command.get("state", {})
            self._saved_state = json.dumps(self.state)
            return {"fragments": True}
        elif do in ("read", "write", "add"):
            if command.get("diverged"):
                self._reset()
            self._replica.transfer(do, command)
            if command.get("final"):
                self._has_final, self.interrupted = True, command.get("interrupted", False)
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
        if self._evaluator is None:
            report["evaluates"] = False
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
        if any(group.get("capturable") for group in getattr(self._optimizer, "param_groups", ())):
            # A CUDA graph goes on with the memory of the state that it has captured.
            for state in self._optimizer.state.values():
                for value in state.values():
                    if hasattr(value, "zero_"):
                        value.zero_()
        else:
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
        values = result if isinstance(result, (tuple, list)) else (result,)
        try:
            named = zip(("loss", "accuracy"), values)
            return {name: _finite(x) for name, x in named if x is not None}
        except (TypeError, ValueError, RuntimeError):
            self._evaluator = None  # It would say the same at every validation.
            return {
                "failed": f"the function for evaluate has returned {reprlib.repr(result)} (expected"
                " the loss as one number, or a tuple of the loss and the accuracy)"
            }

    def _leave(self) -> None:
        """At the end of the script: submits the steps of an unfinished round."""
        if self._end is None and not hasattr(sys, "last_value"):
            if self._loop is not None and not self._loop.over and not self._idle:
                # It is not printed, because the last line of a script that fails is its message.
                self._warnings.append(
                    "the script has ended before its loop, so the code after that loop had this"
                    " worker's own model (expected worker.finish() before it, for the run's model)"
                )
            self._checks_stop, self._needs_model = True, False
            with contextlib.suppress(OSError):
                self._send({"last": True})
                self._serve()


def _fewer(digests: Mapping[str, str]) -> dict[str, str]:
    names = sorted(digests)
    each = max(1, -(-len(names) // _MAX_DIGESTS))
    groups = [names[first : first + each] for first in range(0, len(names), each)]
    return {
        " to ".join(dict.fromkeys([group[0], group[-1]])): (
            f"{zlib.crc32(' '.join(digests[name] for name in group).encode()):08x}"
        )
        for group in groups
    }


def _finite(number: Any) -> Optional[float]:
    """JSON has no NaN and no infinity."""
    return float(number) if number is not None and math.isfinite(number) else None

"""Makes a script's learning-rate schedulers follow the run, whatever steps its worker takes."""

from __future__ import annotations

import functools
import gc
import sys
import warnings
import weakref
from typing import TYPE_CHECKING, Any, Callable, Iterator, Optional

from . import _source
from ._refusal import Refusal

if TYPE_CHECKING:
    from ._loop import Loop
    from ._worker import Worker

_BY_RUN = "a rate that follows from worker.global_step, or a scheduler of torch"
# A schedule's function is searched for its end over so many steps, or over those of the loop.
_HORIZON = 100_000

# The classes of the schedulers are changed, because an attribute of their own would get into their
# state dicts. Their step() reports here.
_active: Optional[weakref.ref[Schedules]] = None


class _Clock:
    """How one scheduler is stepped."""

    def __init__(self, origin: float) -> None:
        self.origin = origin
        """The step of the run at which the scheduler was made."""
        self.pace: Optional[float] = None
        """Its steps for each of the run's; None while the script steps it."""
        self.is_driven = False
        """Whether it goes on even in steps in which the script does not call it."""
        self.is_in_loop = False
        """Whether the script has called it in one of its steps."""
        self.is_whole = False
        """Whether it is known to be made for all steps of the run."""
        self.length: Optional[int] = None
        """Its own steps; 0 if it has no end, and None until that was looked for."""
        self.passed = 0
        self.calls = [0, 0]
        """How often the script has called it in its step before, and in this one."""


class Schedules:
    """Steps each scheduler that the script would step after every batch.

    One that is as long as the loop, or as an equal share of it, ends with the loop. Any other
    counts the run's steps, as in one process, unless the script shows that it counts its own.
    """

    def __init__(self, worker: Worker) -> None:
        self._worker = worker
        self._clocks: weakref.WeakKeyDictionary[Any, _Clock] = weakref.WeakKeyDictionary()
        self._optimizers: weakref.WeakSet[Any] = weakref.WeakSet()
        self._loop: Optional[Loop] = None
        self._rates: Optional[list[float]] = None
        self._searched = self._inside = self._by_hand = self._restarted = False
        self._may_break = self._counts_steps = False
        self._rates_seen = self._dealt = 0
        self._step = 0.0

    def follow(self, scheduler: Any, pace: Optional[float], origin: int) -> None:
        """Takes a scheduler that is made for the whole run. Without a pace, its calls tell that."""
        if not is_scheduler(scheduler):
            raise TypeError(
                f"scheduler={type(scheduler).__name__} (expected one of torch.optim.lr_scheduler"
                " that is stepped after every batch; others can follow worker.global_step)"
            )
        self._activate()
        clock = self._clocks.setdefault(scheduler, _Clock(origin))
        clock.pace, clock.is_whole = pace if clock.pace is None else clock.pace, True
        clock.is_driven = pace is not None

    def begin(self, loop: Loop) -> None:
        """A plain loop begins, whose schedulers the script need not name."""
        self._loop, self._rates = loop, None
        self._may_break, self._counts_steps = _source.may_break(), _source.counts_steps()
        torch = sys.modules.get("torch")
        if torch is not None and not self._searched:
            self._searched, self._restarted = True, self._worker._position > 0
            self._activate()
            kinds = (torch.optim.Optimizer, _base())
            found = [each for each in gc.get_objects() if issubclass(type(each), kinds)]
            inner = {id(part) for each in found for part in getattr(each, "_schedulers", ())}
            for each in found:
                if not isinstance(each, _base()):
                    self._optimizers.add(each)
                elif is_scheduler(each) and id(each) not in inner and hasattr(each, "optimizer"):
                    self._clocks.setdefault(each, _Clock(0))
        for scheduler, clock in self._clocks.items():
            clock.calls[1] = 0  # Those between two loops belong to no step.
            # Of several for one optimizer, each may be meant for a part of the loop.
            rivals = [each for each in self._clocks if each.optimizer is scheduler.optimizer]
            if clock.is_driven or len(rivals) == 1:
                clock.pace = self._pace_by_length(scheduler, clock, 1) or clock.pace

    def are_stepped(self) -> bool:
        """Whether a scheduler moves within the script's loop."""
        return any(clock.is_driven or clock.is_in_loop for clock in self._clocks.values())

    def _activate(self) -> None:
        global _active
        _active = weakref.ref(self)
        for kind in _with_subclasses(_base()):
            if "step" in vars(kind) and not hasattr(kind.step, "_reports"):
                kind.step = _reporting(kind.step)

    def _stepped(self, scheduler: Any, step: Callable[[], Any]) -> Any:
        """The script steps a scheduler."""
        # A scheduler's constructor takes a first step.
        is_new = getattr(scheduler, "_is_initial", False) or getattr(scheduler, "last_epoch", 0) < 0
        if self._inside or is_new:
            return step()
        if self._loop is not None:
            self._clocks.setdefault(scheduler, _Clock(self._worker._global_step))
            self._optimizers.add(scheduler.optimizer)
        clock = self._clocks.get(scheduler)
        if clock is not None:
            clock.calls[1] += 1
            if clock.pace is not None:
                return None
            clock.passed += 1
        return self._quietly(step)

    def _quietly(self, step: Callable[[], Any]) -> Any:
        self._inside = True
        try:
            return step()
        finally:
            self._inside = False

    def reach(self, step: float) -> None:
        """Sets the rates for that step of the run."""
        changed = self._rates is not None and self._rates != self._present_rates()
        has_trained = self._worker._dealt > self._dealt
        since, self._step, self._dealt = step - self._step, step, self._worker._dealt
        # In its first step of a loop, a script may set the rate of that epoch.
        has_fallen = changed and _highest(self._present_rates()) < _highest(self._rates)
        has_fallen &= self._rates_seen > 1
        for scheduler, clock in list(self._clocks.items()):
            before, now = clock.calls
            has_fallen &= clock.is_in_loop or now == 0  # A scheduler has only now come into use.
            clock.is_in_loop |= now > 0
            clock.calls = [now, 0] if has_trained else [before, 0]
            if has_trained and now == 0 and not clock.is_driven:
                clock.origin += since  # The script does not use it in this part of the run.
            if clock.pace is None and now > 0:
                changed = changed and self._rates_seen > 2 and before != now
                clock.pace = self._pace(scheduler, clock, now) if before == now else None
            if clock.pace is not None:
                self.advance(scheduler, int((step - clock.origin) * clock.pace + 1e-6))
        self._rates_seen = 1 if self._rates is None else self._rates_seen + 1
        self._rates = self._present_rates()
        self._by_hand |= changed
        if changed and has_fallen:
            self._check_own_count()

    def advance(self, scheduler: Any, position: int) -> None:
        """Brings a scheduler that is followed to its own step of that number."""
        clock = self._clocks[scheduler]
        position = min(position, getattr(scheduler, "total_steps", position))
        with warnings.catch_warnings():
            warnings.simplefilter("ignore")  # That the optimizer has not stepped yet.
            for _ in range(position - getattr(scheduler, "last_epoch", clock.passed)):
                self._quietly(scheduler.step)
                clock.passed += 1

    def _present_rates(self) -> list[float]:
        optimizers = sorted({*self._optimizers, self._worker._optimizer} - {None}, key=id)
        groups = [group for each in optimizers for group in getattr(each, "param_groups", ())]
        return sorted({float(group["lr"]) for group in groups if "lr" in group})

    def _length(self, scheduler: Any, clock: _Clock) -> int:
        if clock.length is None:
            steps = self._loop.expected_steps if self._loop else 0
            clock.length = _length_of(scheduler, max(_HORIZON, 2 * steps)) or 0
        return clock.length

    def _pace_by_length(self, scheduler: Any, clock: _Clock, calls: int) -> Optional[float]:
        """None unless it is about as long as the loop, or as an equal share of it."""
        loop = self._loop
        if loop is None or loop.plan.kind != "whole" or clock.origin != loop.origin:
            return None
        length = self._length(scheduler, clock)
        steps, shards = loop.expected_steps, self._worker._shards
        slack = max(loop.plan.epochs or 1, steps / 50) * calls
        # A scheduler that is stepped once an epoch must not pass for one of a tiny loop.
        fits = [abs(length - calls * steps / n) <= slack < length / 2 for n in (1, shards)]
        return length / steps if steps and any(fits) else None

    def _pace(self, scheduler: Any, clock: _Clock, calls: int) -> Optional[float]:
        """For a scheduler that the script calls so often in each step; None to leave it alone."""
        by_length = self._pace_by_length(scheduler, clock, calls)
        worker, loop = self._worker, self._loop
        if by_length is not None or loop is None:
            return by_length or calls
        if loop.plan.kind == "endless":
            return None  # Only the script knows for how many of its own steps it is made.
        length, steps = self._length(scheduler, clock), loop.expected_steps
        is_epochs = not length or loop.is_epochs(length / calls)
        of_share = calls / worker._shards
        if clock.is_whole:
            # A length that is no number of epochs is a limit of steps for each worker.
            return calls if is_epochs else of_share
        ends_anyway = 0 < length * worker._shards <= calls * steps
        if ends_anyway or worker._counts_on_equal_shares or loop.plan.kind == "repeated":
            return of_share
        if worker._follows_run or not (self._counts_steps or (self._may_break and not is_epochs)):
            return calls
        # The script leaves its loop at a limit of its own steps, unless the data ends before.
        is_known = loop.plan.kind == "whole" and steps and length
        return min(calls, length / steps) if is_known else of_share

    def _check_own_count(self) -> None:
        """The script has lowered its rate by hand."""
        worker = self._worker
        if worker._follows_run or worker._knows_position:
            return
        is_finite = self._loop is not None and self._loop.plan.kind in ("whole", "epoch")
        is_prepared = worker._counts_on_equal_shares or self._counts_steps
        if self._restarted and not worker.state:
            why = f"this process goes on after {worker._position:,} steps, but begins to count anew"
        elif worker._shards > 1 and is_finite and not is_prepared:
            why = f"it takes only one of {worker._shards} steps, so its schedule would not end"
        else:
            return
        worker._refuse(
            Refusal(
                f"the script lowers its learning rate by its own count of steps, and {why}"
                f" (expected {_BY_RUN}, with batches_per_step=N if N batches make a step)"
            )
        )

    def has_had_its_share(self, loop: Loop) -> bool:
        """Whether the worker must leave the rest to others, or its own schedule would overrun."""
        worker = self._worker
        if loop is not self._loop or loop.steps is None or loop.plan.divide:
            return False
        end = loop.origin + loop.steps
        if worker._shards == 1 or worker._position < -(-end // worker._shards):
            return False
        is_unseen = not self._present_rates() and worker._counts_on_equal_shares
        if not any(worker._link.of_all((self._by_hand or is_unseen) and not worker._follows_run)):
            return False
        if end - worker._global_step > max(loop.steps / 10, 2 * worker._shards):
            self._worker._warn(
                "this worker waits after an equal share of the steps, because the script's schedule"
                f" may count on that (expected {_BY_RUN}; work then follows speed)"
            )
        return True


def _highest(rates: Optional[list[float]]) -> float:
    return max(rates or (), default=0.0)


def _base() -> Any:
    module = sys.modules["torch"].optim.lr_scheduler
    return getattr(module, "LRScheduler", None) or module._LRScheduler


def is_scheduler(scheduler: Any) -> bool:
    """One that follows validation losses has no position."""
    is_of_torch = "torch" in sys.modules and isinstance(scheduler, _base())
    return is_of_torch and not hasattr(scheduler, "best")


def _with_subclasses(kind: Any) -> Iterator[Any]:
    yield kind
    for subclass in kind.__subclasses__():
        yield from _with_subclasses(subclass)


def _reporting(step: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(step)
    def reporting(scheduler: Any, *arguments: Any, **named: Any) -> Any:
        schedules = _active() if _active is not None else None
        call = functools.partial(step, scheduler, *arguments, **named)
        is_plain = all(each is None for each in (*arguments, *named.values()))
        if schedules is not None and not is_scheduler(scheduler):
            schedules._rates = None  # What follows the validation losses is no schedule by hand.
        if schedules is None or not is_plain or not is_scheduler(scheduler):
            return call()
        return schedules._stepped(scheduler, call)

    setattr(reporting, "_reports", True)
    return reporting


def _length_of(scheduler: Any, horizon: int) -> Optional[int]:
    """The steps after which a schedule ends; None if it has no end, or does not tell."""
    parts = getattr(scheduler, "_schedulers", None)
    if parts and hasattr(scheduler, "_milestones"):
        last = _length_of(parts[-1], horizon)
        return last and last + max(scheduler._milestones, default=0)
    if parts:
        return max(_length_of(part, horizon) or 0 for part in parts) or None
    # Transformers gives a partial function to LambdaLR.
    for function in getattr(scheduler, "lr_lambdas", ()):
        if length := getattr(function, "keywords", {}).get("num_training_steps"):
            return int(length)
        if length := _end_of_decay(function, horizon):
            return length
    lengths = [getattr(scheduler, name, None) for name in ("total_steps", "T_max", "total_iters")]
    return next((int(length) for length in lengths if length), None)


def _end_of_decay(function: Callable[[int], float], horizon: int) -> Optional[int]:
    """The step at which a schedule's function has come down to zero, or steadily to a floor."""
    before, falls = 0.0, 0
    for step in range(horizon):
        try:
            now = function(step)
        except Exception:  # It looks its values up in a table, which ends here.
            return step
        if 0 < now < 1e-30:  # An exponential decay would reach zero only by rounding.
            return None
        if now <= 0 < before:
            return step
        if now >= before and falls > 2:
            return step - 1
        before, falls = now, falls + 1 if now < before else 0
    return None

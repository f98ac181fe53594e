"""One loop of a script over its data, of which the run hands out the steps."""

from __future__ import annotations

import collections
import functools
import itertools
import math
import threading
from typing import TYPE_CHECKING, Any, Iterable, Iterator, Mapping, NamedTuple, Optional

from . import _chance
from ._batches import Batches, Key, Piece
from ._fingerprint import fingerprint
from ._refusal import Refusal
from ._sharding import is_divided

if TYPE_CHECKING:
    from ._worker import Order, Worker

# Finer parts of a batch would only be measured worse.
_MOST_PARTS = 64
# A script may drop the last batches of a loop if they are too few for a step.
_PATIENCE_SECONDS = 5


class Plan(NamedTuple):
    """What a script asks of a loop."""

    kind: str
    """How it ends; see docs/process-protocol.md."""
    epochs: Optional[int]
    batches_per_step: int
    seed: int
    divide: bool
    steps: Optional[int] = None
    """The most that all workers take together."""
    limit: Optional[int] = None
    """The most batches of an epoch."""
    aligned: bool = False
    """Whether each epoch begins with a new step, as in a trainer."""


class Loop:
    """Tells the run of the loop and, if the run has a queue, loads the batches of each step.

    Step s of the loop has the batches from s · width on. The width is that of the run's first
    worker, so an island of another size makes more or fewer steps of its optimizer out of them.
    """

    def __init__(self, worker: Worker, loader: Iterable[Any], plan: Plan) -> None:
        self._worker, self.plan = worker, plan
        self.number = worker._loops
        self._batches = Batches(loader, worker._epochs, plan.epochs, plan.seed, limit=plan.limit)
        link = worker._link
        self._rank, self._ranks = (0, 1) if is_divided(loader) else (link.rank, link.ranks)
        self._own_width = self._width = plan.batches_per_step * self._ranks
        self._pending: collections.deque[Optional[Key]] = collections.deque()
        self._following: Iterator[Key] = iter(())
        self._order: Optional[Order] = None
        self._is_short = self._is_awake = self._is_closed = False
        self._told_parts = 1
        self._latest: list[Any] = []
        self._found_steps: Optional[int] = None
        self._data: Optional[Mapping[str, Any]] = None
        self._common: Optional[_chance.RandomNumbers] = None
        self.start = 0
        """The number of its first step in the run's queue."""
        self.origin = worker._trained
        """The steps that the run has trained before it. Those that were left out do not count."""
        self._trained: float = 0  # The same count, when the run last answered.
        self._ended_before, self._steps_before = worker._ended_steps, worker._steps
        self.is_replaced = False
        self.over = False
        self.epoch = 0
        """That of the present step."""
        self.covered = 1
        """How many of the run's steps the present batches are."""
        worker._loops += 1
        worker._epochs += plan.epochs or 1

    @property
    def steps(self) -> Optional[int]:
        """Of all workers together; None if the loop has no end, or that is not known yet."""
        end = self._batches.end() if self._batches.length is not None else None
        of_data = self._found_steps if end is None else -(-end // self._width)
        return min((n for n in (of_data, self.plan.steps) if n is not None), default=None)

    @property
    def expected_steps(self) -> int:
        """The same or an estimate of it; 0 if there is none."""
        return self.steps or -(-self._batches.expected_end() // self._width)

    @property
    def steps_of_epoch(self) -> int:
        """0 if the loader has no length."""
        return -(-self._batches.expected // self._width)

    def is_epochs(self, steps: float) -> bool:
        """Whether that is a whole number of epochs, however the steps of each were rounded."""
        batches, width = self._batches.expected, self._width
        # Accelerate fills up the last batches of several ranks.
        least = max(1, (batches - (self._worker._link.ranks > 1)) // width)
        return not batches or steps // least * self.steps_of_epoch >= steps

    @property
    def pending(self) -> int:
        """The batches of the present step that the script has yet to take."""
        return len(self._pending) if self._order is self._worker._order else 0

    def begin(self, before: Optional[Loop]) -> None:
        """Afterwards the loop is over at once if the run has trained it before."""
        worker = self._worker
        if before is not None:
            before._draw_alike()
        # Between two loops, a script may shuffle its data, and all workers must do that alike.
        self._common = _chance.RandomNumbers.present()
        _chance.part((self.number, worker._shard, worker._position))
        self.over = worker._end is not None
        if not self.over:
            answer = self._tell()
            self.over = worker._queued and self._is_behind(answer)
            self._check_ranks()
        self._is_awake = not worker._idle
        worker._global_step = self.origin

    def _draw_alike(self) -> None:
        if self._common is not None:
            self._common.swap()
            self._common = None

    def _check_ranks(self) -> None:
        """An island must be able to deal a step to its ranks, or they would repeat batches."""
        first = self._batches.find(0) if self._width % self._ranks else None
        if first and (self._samples(first) or 0) < self._ranks * self._fewest_samples():
            self._worker._refuse(
                Refusal(
                    f"the run's steps have {self._width} batches, which cannot be divided among"
                    f" this island's {self._ranks} ranks, so some would be trained twice (expected"
                    " the same ranks times batches_per_step in all workers, a DataLoader whose"
                    " batches have samples for each rank, or divide=True for other batches)"
                )
            )

    def _samples(self, piece: Piece) -> Optional[int]:
        """None unless the batch may be cut. Only a script knows which axis has its samples."""
        if not (self._batches.sampled or self.plan.divide):
            return None
        return self._batches.size(piece) if piece.end is None else piece.end - piece.first

    def _fewest_samples(self) -> int:
        return 2 if self._normalizes else 1

    @functools.cached_property
    def _normalizes(self) -> bool:
        model = self._worker._replica.model
        modules = () if isinstance(model, Mapping) else model.modules()
        return any("BatchNorm" in type(module).__name__ for module in modules)

    def _tell(self, *, started: bool = False) -> Mapping[str, Any]:
        worker, batches = self._worker, self._batches
        while worker._follows_loops:
            batches.align = self._width if self.plan.aligned else 1
            batches.kept = 2 * max(self._width, self._own_width) + 2
            if self._data is None:
                # A stream has to be read for this, and an iterator could not be read again.
                self._data = fingerprint(batches) if worker._queued or self._can_probe() else {}
            answer = worker._tell_loop({**self._description(started), **self._data})
            if "width" not in answer:
                self._trained = answer.get("done", 0) - answer.get("skipped", 0)
                if worker._queued and not answer.get("past", True):
                    self.start = answer["start"]
                    self.origin = self.start - answer.get("skipped", 0)
                return answer
            self._width = answer["width"]
            batches.forget_ends()
        return {}

    def _can_probe(self) -> bool:
        return not isinstance(self._batches.loader, Iterator)

    def _description(self, started: bool) -> dict[str, Any]:
        loader = self._batches.loader
        # Accelerate's wrapper reads one batch ahead.
        reads_ahead = getattr(loader, "num_workers", 0) or hasattr(loader, "base_dataloader")
        has_ended = self.plan.kind == "endless" and self.steps is not None
        return {
            "kind": "repeated" if has_ended else self.plan.kind,
            "number": self.number,
            "start": self.start if started else None,
            "steps": self.steps,
            "expected": self.expected_steps,
            "stretch": self.steps_of_epoch if reads_ahead and self._batches.sampled else 0,
            "parts": self._parts() if self._worker._queued and not started else self._told_parts,
            "batches": self._batches.expected,
            "accumulated": self.plan.batches_per_step,
            "width": self._width,
        }

    def _parts(self) -> int:
        """Into how many the run may divide a step; 0 if the script only would have to ask."""
        first = self._batches.find(0)
        samples = self._batches.size(first) if first else 1
        if samples is None and self.plan.divide:
            raise ValueError(
                "divide=True with batches that cannot be divided (expected a DataLoader with a"
                " batch_size, or batches of tensors that all have their samples in the first axis)"
            )
        normalizes = self._normalizes
        most = min((samples or 1) // self._fewest_samples(), _MOST_PARTS)
        if most < 2 or self._width != self._own_width or (normalizes and not self.plan.divide):
            self._told_parts = 1
        elif self.plan.divide:
            self._told_parts = max(n for n in range(1, most + 1) if self._worker._units % n == 0)
        else:
            self._told_parts = 0
        return self._told_parts

    def _is_behind(self, answer: Mapping[str, Any]) -> bool:
        """Whether the run has gone on without this worker, which then has nothing to wait for."""
        if self._worker._end is not None or answer.get("past", False):
            return True
        end = math.inf if self.steps is None else self.start + self.steps
        return bool(answer.get("done", 0) > end or (self._worker._idle and self._is_done(answer)))

    def _is_done(self, answer: Mapping[str, Any]) -> bool:
        ends = [] if self.steps is None else [self.start + self.steps]
        if answer.get("end") is not None and self.plan.kind != "endless":
            ends.append(answer["end"])
        return any(answer.get("done", 0) >= end for end in ends)

    def ready(self) -> bool:
        """Waits until the script can take another batch, and returns False if the loop is over."""
        worker = self._worker
        if self.is_replaced:
            worker._refuse(
                Refusal(
                    "a loop over share goes on after another has begun (expected one at a time; a"
                    " validation loop goes through its loader directly)"
                )
            )
        while not self.over and not self.pending:
            if worker._end is not None:
                self.close()
            elif worker._idle:
                self._after_release()
            elif self._order is worker._order:
                self._end_step()
            elif worker._schedules.has_had_its_share(self):
                self.leave()
            else:
                assert worker._order is not None
                self._take(worker._order)
        if self.over:
            self.close()
        return not self.over

    def _after_release(self) -> None:
        """The steps of a worker that has died meanwhile may still be open."""
        if self._is_awake and self._is_behind(self._tell(started=True)):
            self.close()
        else:
            self._is_awake = True
            self._worker._wake()

    def _end_step(self) -> None:
        """The script wants a further batch, although it has not ended the step."""
        worker, order = self._worker, self._order
        if self._latest and threading.current_thread() is not worker._stepping:
            # A thread that reads ahead must not exchange the model in the middle of a step.
            with worker._changed:
                if worker._changed.wait_for(
                    lambda: worker._order is not order or worker._idle or worker._end is not None,
                    _PATIENCE_SECONDS if self._is_short else None,
                ):
                    return
        worker._end_step()

    def _take(self, order: Order) -> None:
        worker, units = self._worker, self._worker._units
        first = max(0, order.first - self.start * units)
        most = order.left if self.steps is None else min(order.left, self.steps - first // units)
        covered = min(most, max(1, self._own_width // self._width)) if order.count == units else 1
        keys = self._keys(first, order.count, covered if most > 0 else 0)
        end = self._batches.end()
        own: list[Optional[Key]] = list(keys[self._rank :: self._ranks])
        has_any = bool(keys or self._latest)
        ranks = worker._link.of_all((len(own), has_any, end))
        count = max(n for n, _, _ in ranks) if all(some for _, some, _ in ranks) else 0
        if all(its_end is not None for _, _, its_end in ranks):
            self._found_steps = -(-max(its_end for _, _, its_end in ranks) // self._width)
        self._order = order
        if self.steps is not None and first >= self.steps * units:
            if self._is_behind(self._tell(started=True)):
                self.close()
            else:
                worker._wait_for_others()
            return
        self.covered = covered if self.steps is None else min(covered, self.steps - first // units)
        # As with DistributedSampler, a rank for which nothing is left repeats a batch.
        self._pending.extend([*own, *[keys[0] if keys else None] * count][:count])
        self._is_short = count < self.plan.batches_per_step
        self._following = self._guesses(first, order.count, covered)
        self.epoch = keys[0][-1].epoch if keys else self.epoch
        self.reach(self.origin + max(0, order.progress - self.start), ahead=1)

    def reach(self, step: float, ahead: int = 0) -> None:
        """The run has come to that step, which is at least so many before the loop's end."""
        last = math.inf if self.steps is None else self.origin + self.steps - ahead
        self._worker._reach(min(step, last))

    def _keys(self, first: int, count: int, steps: int) -> list[Key]:
        """The batches of all ranks for some steps, each of `count` units from `first` on."""
        units, keys = self._worker._units, []
        for begin in range(first, first + steps * count, count):
            spans = [
                (step, max(begin - step * units, 0), min(begin + count - step * units, units))
                for step in range(begin // units, (begin + count - 1) // units + 1)
            ]
            for lane in range(self._width):
                pieces = [self._piece(step * self._width + lane, a, b) for step, a, b in spans]
                keys.append(tuple(piece for piece in pieces if piece is not None))
        return self._for_all_ranks([key for key in keys if key])

    def _for_all_ranks(self, keys: list[Key]) -> list[Key]:
        """Cuts the samples of the batches anew if some ranks would get fewer than others."""
        # A script that drops the last batch may count on their size, and repeats one alone too.
        is_fixed = getattr(self._batches.loader, "drop_last", False) and not self.plan.divide
        if len(keys) % self._ranks == 0 or (is_fixed and self._width % self._ranks == 0):
            return keys
        pieces = [(piece, self._samples(piece) or 0) for key in keys for piece in key]
        samples, parts = sum(n for _, n in pieces), len(keys) + -len(keys) % self._ranks
        if samples < parts * self._fewest_samples() or not all(n for _, n in pieces):
            return keys
        starts = [0, *itertools.accumulate(n for _, n in pieces)]
        cuts = [part * samples // parts for part in range(parts + 1)]
        return [
            tuple(
                piece._replace(
                    first=piece.first + max(first - at, 0), end=piece.first + min(end - at, n)
                )
                for (piece, n), at in zip(pieces, starts)
                if at < end and first < at + n
            )
            for first, end in zip(cuts, cuts[1:])
        ]

    def _piece(self, number: int, first: int, end: int) -> Optional[Piece]:
        piece, units = self._batches.find(number), self._worker._units
        if piece is None or end - first == units:
            return piece
        samples = self._batches.size(piece)
        if samples is None:
            return piece if first == 0 else None
        first, end = first * samples // units, end * samples // units
        return piece._replace(first=first, end=end) if first < end else None

    def _guesses(self, first: int, count: int, steps: int) -> Iterator[Key]:
        """This rank's batches if the worker simply goes on after the present ones."""
        for begin in itertools.count(first + steps * count, steps * count):
            keys = self._keys(begin, count, steps)
            if not keys:
                return
            yield from keys[self._rank :: self._ranks] or keys[:1]

    def take_batch(self) -> Any:
        self._worker._dealt += 1
        key = self._pending.popleft()
        if key is not None:
            rest = [each for each in self._pending if each is not None]
            self._latest = [self._batches.load(key, itertools.chain(rest, self._following))]
        return self._latest[0]

    def leave(self) -> None:
        """Takes no more steps, and waits for the run's model."""
        self._worker._wait_for_others()
        if not self.over and self._worker._queued:
            self._tell(started=True)
        self.close()

    def close(self) -> None:
        """Brings the script's schedule to where the run has ended the loop."""
        worker = self._worker
        if not self._is_closed and worker._end is None:
            self.reach(self._trained if worker._queued else worker._position * worker._shards)
            worker._trained = int(worker._global_step)
            if worker._steps == self._steps_before and worker._ended_steps > self._ended_before + 1:
                worker._refuse(
                    Refusal(
                        "a loop over share has ended without a call of step, so its batches would"
                        " count as trained (expected worker.step after each, and a validation loop"
                        " that goes through its loader directly)"
                    )
                )
        self._drop()

    def _drop(self) -> None:
        self.over = self._is_closed = True
        self._pending.clear()
        self._batches.close()
        self._draw_alike()

    def is_untouched(self) -> bool:
        """Whether the script has at most looked at the batches of a step."""
        worker = self._worker
        return (worker._steps, worker._ended_steps) == (self._steps_before, self._ended_before)

    def forget(self) -> None:
        """The script's next loop is this one again."""
        self._drop()
        self._worker._loops = self.number
        self._worker._epochs -= self.plan.epochs or 1

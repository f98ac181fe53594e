"""The loader that a script's loop goes through."""

from __future__ import annotations

import inspect
import itertools
import math
import sys
from types import FrameType
from typing import TYPE_CHECKING, Any, Generic, Iterable, Iterator, Optional, TypeVar

from ._loop import Loop, Plan
from ._refusal import Refusal
from ._source import after_iterator, instruction

if TYPE_CHECKING:
    from ._worker import Worker

Batch = TypeVar("Batch")

# With these instructions, CPython drops the iterator of a loop that is left without an exception.
_LEAVING = {"POP_TOP", "POP_ITER", "FOR_ITER", "END_FOR"}
_PROGRESS_BARS = {"tqdm", "rich", "alive_progress", "fastprogress"}


class Share(Generic[Batch]):
    """What Worker.share returns: a loader with one worker's batches."""

    def __init__(
        self,
        worker: Worker,
        loader: Iterable[Batch],
        epochs: Optional[int],
        batches_per_step: int,
        seed: int,
        divide: bool = False,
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
        self._divide = divide

    def __getattr__(self, name: str) -> Any:
        if name in ("dataset", "batch_size"):
            return getattr(self._loader, name)
        raise AttributeError(name)

    def __len__(self) -> int:
        """The batches that one loop gives a worker if all are equally fast."""
        if self._epochs is None:
            raise TypeError("a share with epochs=None has no length")
        if sys._getframe(1).f_globals.get("__name__", "").split(".")[0] not in _PROGRESS_BARS:
            self.worker._counts_on_equal_shares = True
        whole: Any = self._loader
        return math.ceil(len(whole) * self._epochs / self.worker._dealer.stride(whole))

    def _kind(self) -> str:
        if self._epochs is None:
            return "endless"
        if self.worker._waits_for_stop:
            return "repeated"
        return "epoch" if self._epochs == 1 else "whole"

    def __iter__(self) -> Iterator[Batch]:
        worker = self.worker
        plan = Plan(self._kind(), self._epochs, self._batches_per_step, self._seed, self._divide)
        loop = worker._begin_loop(self._loader, plan)
        worker._schedules.begin(loop)
        after_iterator(lambda value: value is self, lambda: self._abandon(loop))
        try:
            for batch in self._from_queue(loop) if worker._queued else self._from_shard(loop):
                self._before_batch(batch, loop)
                yield batch
                self._after_batch()
        except GeneratorExit:
            self._leave(loop, sys._getframe().f_back)
            raise

    def _from_queue(self, loop: Loop) -> Iterator[Batch]:
        while loop.ready():
            yield loop.take_batch()

    def _from_shard(self, loop: Loop) -> Iterator[Batch]:
        worker, dealer = self.worker, self.worker._dealer
        worker._wake()
        batches, position = self._dealt(), None
        for batch in self._in_step(batches) if worker._link.ranks > 1 else batches:
            if position != worker._position:
                position = worker._position
                loop.reach(position * worker._shards, ahead=1)
            worker._dealt += 1
            yield batch
        # A process that catches up with its predecessor does not wait after epochs long past. An
        # epoch's last step may have had fewer batches, so it can be less far than it seems.
        is_due = dealer.lead() <= (self._batches_per_step - 1) * dealer.epochs
        if worker._end is not None or all(worker._link.of_all(is_due)):
            worker._wait_for_others()
        loop.close()

    def _dealt(self) -> Iterator[Batch]:
        dealer = self.worker._dealer
        for _ in itertools.islice(itertools.count(), self._epochs):
            yield from dealer.deal(self._loader, self._seed, self._batches_in)
            if self.worker._end is not None or dealer.empty():
                break

    def _in_step(self, batches: Iterator[Batch]) -> Iterator[Batch]:
        """As with DistributedSampler, a rank that runs out before the others repeats a batch."""
        latest: list[Batch] = []
        while self.worker._end is None:
            fresh = list(itertools.islice(batches, 1))
            latest = fresh or latest
            have = self.worker._link.of_all((bool(fresh), bool(latest)))
            if not any(new for new, _ in have) or not all(some for _, some in have):
                return
            yield latest[0]

    def _batches_in(self, steps: int) -> int:
        return steps * self._batches_per_step

    def _before_batch(self, batch: Batch, loop: Loop) -> None:
        """For the loop of a library, which does not call step()."""

    def _after_break(self) -> None:
        """Likewise."""

    def _after_batch(self) -> None:
        # A loader around this one may fetch a little ahead, so that a few steps prove nothing.
        worker = self.worker
        dealt, steps = worker._dealt, worker._steps
        if steps and dealt == 32 * self._batches_per_step and steps <= 20:
            # With a queue, each batch is trained once all the same, and only a schedule suffers.
            if not worker._queued or worker._follows_run or worker._schedules.are_stepped():
                worker._refuse(
                    Refusal(
                        f"the script took {dealt} batches for {steps} steps, so the run would"
                        " miscount its steps (expected worker.share(loader, batches_per_step=N) if"
                        " N batches make a step, and worker.step also for a batch that is skipped)"
                    )
                )

    def _abandon(self, loop: Loop) -> None:
        """The script has left its loop for good, although a variable still holds the iterator."""
        worker = self.worker
        if loop is worker._loop and not (loop.over or loop.is_untouched()):
            if worker._end is None:
                self._after_break()
            worker.finish()

    def _leave(self, loop: Loop, caller: Optional[FrameType]) -> None:
        """The script has dropped the iterator. After `break`, it needs the run's model."""
        worker = self.worker
        if loop.over or loop is not worker._loop:
            return
        while caller is not None and caller.f_code.co_flags & inspect.CO_GENERATOR:
            if instruction(caller) in _LEAVING:
                break
            caller = caller.f_back  # A wrapper, such as tqdm's, is being dropped too.
        has_left = caller is not None and instruction(caller) in _LEAVING
        try:
            if has_left and worker._end is None:
                self._after_break()
            if worker._queued and loop.is_untouched():
                loop.forget()
            elif has_left and not loop.is_untouched():
                worker.finish()
        except BaseException as error:
            assert caller is not None
            _raise_in(caller, error)


def _raise_in(frame: FrameType, error: BaseException) -> None:
    """Python ignores the exceptions of an iterator that is dropped, so the next line raises it."""

    def raise_error(*_: Any) -> None:
        raise error

    frame.f_trace = raise_error
    sys.settrace(lambda *_: None)

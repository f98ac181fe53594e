"""Loops over `share` in a run that hands out their steps from a queue."""

from __future__ import annotations

import contextlib
import io
import itertools
import math
import os
import queue
import random
import runpy
import sys
import threading
import warnings
from pathlib import Path
from typing import Any, Callable, Iterator

import numpy as np
import pytest

from mock_node import FINAL, UNITS, Queue, estafette

torch = pytest.importorskip("torch")
tqdm = pytest.importorskip("tqdm").tqdm
DataLoader, schedulers = torch.utils.data.DataLoader, torch.optim.lr_scheduler


class Stream(torch.utils.data.IterableDataset):  # type: ignore[name-defined]
    def __init__(self, size: int, shuffler: Callable[[], Any] = lambda: random) -> None:
        self.size, self.shuffler = size, shuffler

    def __iter__(self) -> Iterator[int]:
        return iter(self.shuffler().sample(range(self.size), self.size))


class Buckets:
    """Makes batches of any size, and only estimates their number."""

    def __init__(self, size: int) -> None:
        self.size = size

    def __len__(self) -> int:
        return self.size // 8

    def __iter__(self) -> Iterator[list[int]]:
        left = random.sample(range(self.size), self.size)
        while left:
            cut = random.randint(2, 6)
            yield left[:cut]
            left = left[cut:]


LOADERS: dict[str, Callable[[int], Any]] = {
    "sampled": lambda size: DataLoader(range(size), 4, shuffle=True),
    "processes": lambda size: DataLoader(range(size), 4, shuffle=True, num_workers=1),
    "buckets": lambda size: DataLoader(range(size), batch_sampler=Buckets(size)),
    "stream": lambda size: DataLoader(Stream(size), 4),
    "list": lambda size: [np.arange(size)[first : first + 4] for first in range(0, size, 4)],
}


@pytest.fixture(autouse=True)
def quiet() -> Iterator[None]:
    with contextlib.redirect_stderr(io.StringIO()), warnings.catch_warnings():
        warnings.simplefilter("ignore")
        yield


def join(**options: Any) -> tuple[Any, Any]:
    model = {"w": np.zeros(2, "f4")}
    return model, estafette.join(model, **options)


def train(run: Queue, loader: Any, loops: int = 1, **options: Any) -> list[int]:
    seen: list[int] = []
    with run:
        model, worker = join()
        for _ in range(loops):
            for n, batch in enumerate(worker.share(loader, **options), 1):
                seen += batch.tolist()
                if n % options.get("batches_per_step", 1) == 0:
                    worker.step(1.0, tokens=len(batch))
        assert (model["w"] == FINAL).all()
    return seen


@pytest.mark.parametrize("seed", range(20))
def test_any_division_of_the_steps_takes_each_sample_once_an_epoch(seed: int) -> None:
    draw = random.Random(seed)
    kind, size, epochs = list(LOADERS)[seed % 5], draw.randint(9, 40), draw.randint(1, 3)
    divide = draw.random() < 0.5
    options = {"batches_per_step": draw.randint(1, 3), "divide": divide}
    options.update({"loops": epochs} if kind == "list" else {"epochs": epochs})
    # Each worker gets rounds of any size, and the last few of them in any order.
    rounds: list[list[tuple[int, int]]] = [[], []]
    first = 0
    while first < 70 * UNITS:
        count = min(draw.randint(1, 4) * UNITS // 4 if divide else UNITS, UNITS)
        count = min(count, UNITS - first % UNITS) if kind == "list" else count
        draw.choice(rounds).append((first, count))
        first += count
    seen = [train(Queue(orders=iter(own)), LOADERS[kind](size), **options) for own in rounds]
    assert sorted(sum(seen, [])) == sorted(list(range(size)) * epochs)


@pytest.mark.parametrize("kind", LOADERS)
def test_the_steps_of_a_lost_round_get_their_own_batches(kind: str) -> None:
    def steps(*numbers: int) -> list[int]:
        orders = iter([(n * UNITS, UNITS) for n in (*numbers, 999)])
        return train(Queue(orders=orders), LOADERS[kind](48), epochs=2)

    assert steps(14, 1, 9, 0) == steps(14) + steps(1) + steps(9) + steps(0)


def test_the_run_is_told_how_a_loop_ends() -> None:
    def told(script: Callable[[Any], Any], steps: int = 3) -> tuple[str, Any]:
        with Queue(steps=steps) as run:
            _, worker = join()
            for _ in script(worker):
                worker.step()
        return run.loops[0]["kind"], run.loops[0].get("steps")

    def until_stopped(worker: Any) -> Iterator[int]:
        while not worker.should_stop:
            yield from worker.share(data)

    data = list(range(7))
    assert told(lambda worker: worker.share(data)) == ("epoch", 7)
    assert told(lambda worker: worker.share(data, epochs=3)) == ("whole", 21)
    assert told(lambda worker: worker.share(data, epochs=None)) == ("endless", None)
    assert told(until_stopped) == ("repeated", 7)
    assert told(lambda worker: worker.should_stop or worker.share(data)) == ("epoch", 7)
    assert told(lambda worker: range(2)) == ("finite", None)


@pytest.mark.parametrize(("script", "kind"), [
    ("while not worker.should_stop: step()", "own"),
    ("while True: step()", "own"),
    ("for n in enumerate(itertools.count()): step()", "own"),
    ("while True:\n  step()\n  if worker.should_stop: break", "own"),
    ("while True:\n  for n in range(9):\n    step()\n    break", "own"),
    ("for n in range(9):\n  if worker.should_stop: break\n  step()", "finite"),
    ("while True:\n  step()\n  if worker.position > 1: break", "finite"),
    ("while True:\n  step()\n  if worker.position > 1: sys.exit()", "finite"),
    ("while worker.position < 2 and not worker.should_stop: step()", "finite"),
    ("while not worker.should_stop:\n  step()\n  if worker.position > 1: break", "finite"),
    ("while worker.position < 2 and not worker.should_stop:\n  for n in share: step()", "epoch"),
])
def test_only_a_loop_without_an_end_is_left_to_the_default_length(
    script: str, kind: str, tmp_path: Path
) -> None:
    (tmp_path / "train.py").write_text(script)
    with Queue(steps=3) as run, contextlib.suppress(SystemExit):
        _, worker = join()
        names = dict(worker=worker, step=lambda: worker.step(), itertools=itertools, sys=sys)
        if "share" in script:
            names["share"] = worker.share([1, 2])
        runpy.run_path(str(tmp_path / "train.py"), names)
    assert run.loops[0]["kind"] == kind


@pytest.mark.skipif(sys.version_info < (3, 12), reason="needs sys.monitoring")
def test_the_code_after_a_loop_without_share_has_the_model_of_the_run() -> None:
    def epoch() -> None:
        for _ in range(2):
            model["w"] += 1
            worker.step()

    def phase() -> None:
        for _ in range(2):
            epoch()

    with Queue() as run:
        model, worker = join()
        for _ in range(3):
            epoch()
            assert (model["w"] > 1).all()
        assert (model["w"] == FINAL).all()
        phase()
        assert (model["w"] == FINAL).all()
        with contextlib.suppress(OSError):
            for _ in range(2):
                epoch()
                open("no/such/file")
        assert (model["w"] == FINAL + 2).all()
    assert len(run.tokens) == 12


def _breaks_out_of_a_bar(model: Any, worker: Any) -> Any:
    batches = worker.share(list(range(50)))
    for _ in range(2):
        bar = tqdm(enumerate(batches))
        for number, _ in bar:
            model["w"] += 1
            worker.step()
            if number == 2:
                break
    bar.close()
    return model["w"].copy()


def _counts_its_steps(model: Any, worker: Any) -> Any:
    batches = iter(worker.share(list(range(50))))
    for _ in range(6):
        model["w"] += 1 + next(batches)
        worker.step()
    return model["w"].copy()


def _goes_on_in_another_loop(model: Any, worker: Any) -> Any:
    batches = iter(worker.share(list(range(6))))
    for _ in range(2):
        model["w"] += 1 + next(batches)
        worker.step()
    for _ in batches:
        worker.step()
    return model["w"].copy()


@pytest.mark.parametrize(
    "script", [_breaks_out_of_a_bar, _counts_its_steps, _goes_on_in_another_loop]
)
def test_a_variable_with_the_iterator_does_not_keep_the_runs_model_away(script: Any) -> None:
    with Queue() as run:
        assert (script(*join()) == FINAL).all()
    assert len(run.tokens) == 6


def test_the_schedule_of_the_run_is_refused_in_a_loop_of_unknown_length() -> None:
    with Queue(answer={"scheduled": True}), pytest.raises(RuntimeError, match="expected --tokens"):
        _, worker = join()
        for _ in range(9):
            worker.step()
            assert worker.learning_rate_scale


def test_a_loop_over_share_that_trains_nothing_is_refused() -> None:
    with Queue(), pytest.raises(RuntimeError, match="validation loop"):
        list(join()[1].share([1, 2, 3]))


class Pids(torch.utils.data.Dataset):  # type: ignore[name-defined]
    def __len__(self) -> int:
        return 6

    def __getitem__(self, index: int) -> Any:
        return np.array([index, os.getpid()])


@pytest.mark.skipif(sys.platform != "linux", reason="other ways to start a process are slow")
def test_persistent_workers_last_through_epochs_and_loops() -> None:
    options = dict(num_workers=1, persistent_workers=True, multiprocessing_context="fork")
    rows = train(Queue(), DataLoader(Pids(), 2, True, **options), loops=2, epochs=2)
    indices, pids = np.array(rows).T
    assert (np.sort(indices.reshape(4, 6)) == np.arange(6)).all()
    assert len(set(pids)) == 1


def island(ranks: int, loader: Any, width: int, **options: Any) -> list[list[list[int]]]:
    """The batches of each rank, in a run whose rounds have one step of that width."""
    seen = []
    for rank in range(ranks):
        with Queue(answer={"width": width}):
            _, worker = join()
            worker._link.rank, worker._link.ranks = rank, ranks
            seen.append([])
            for batch in worker.share(loader, **options):
                seen[-1].append(batch.tolist())
                worker.step()
    return seen


@pytest.mark.parametrize(("ranks", "width"), [(2, 1), (2, 3), (3, 2), (4, 4)])
def test_an_island_of_any_size_takes_each_sample_once(ranks: int, width: int) -> None:
    seen = island(ranks, LOADERS["sampled"](44), width)
    assert sorted(n for own in seen for batch in own for n in batch) == list(range(44))
    assert len(set(map(len, seen))) == 1


def test_an_island_is_refused_if_it_would_repeat_batches_in_each_step() -> None:
    for loader in DataLoader(range(9), 1), LOADERS["list"](44):
        with pytest.raises(RuntimeError, match="cannot be divided among this island's 2 ranks"):
            island(2, loader, 1)
    assert island(2, LOADERS["list"](4), 1, divide=True) == [[[0, 1]], [[2, 3]]]


@pytest.mark.parametrize("wrap", [iter, enumerate, tqdm, lambda it: itertools.islice(it, 2)])
def test_a_loop_that_is_left_ends_with_the_model_of_the_run(wrap: Any) -> None:
    with Queue():
        model, worker = join()
        steps = 0
        for _ in wrap(worker.share(list(range(9)))):
            worker.step()
            steps += 1
            if steps == 3:
                break
        assert (model["w"] == FINAL).all()


def test_an_exception_in_the_loop_does_not_wait_for_the_others() -> None:
    with Queue() as run:
        model, worker = join()
        with pytest.raises(OSError):
            for n in tqdm(worker.share(list(range(9)))):
                worker.step()
                if n == 2:
                    open("no/such/file")
        assert (model["w"] == 0).all()
    assert run.lasts == [{"last": True}]
    assert "worker.finish()" in run.warnings()


def test_a_look_at_the_first_batch_costs_no_epoch() -> None:
    with Queue() as run:
        _, worker = join()
        batches = worker.share(list(range(5)))
        assert next(iter(batches)) == 0
        kept = iter(batches)
        assert next(kept) == 0
        for _ in batches:
            worker.step()
    assert (len(run.tokens), {loop["number"] for loop in run.loops}) == (5, {0})


def test_a_loop_within_another_is_refused() -> None:
    with Queue():
        _, worker = join()
        with pytest.raises(RuntimeError, match="one at a time"):
            for _ in worker.share([1, 2, 3]):
                worker.step()
                list(worker.share([4]))


def test_a_thread_that_reads_ahead_waits_for_the_steps() -> None:
    with Queue() as run:
        model, worker = join()
        ahead: queue.Queue[Any] = queue.Queue()

        def read() -> None:
            for batch in itertools.chain(worker.share(list(range(1, 6))), [None]):
                ahead.put(batch)

        threading.Thread(target=read).start()
        for batch in iter(ahead.get, None):
            worker.step(tokens=batch)
    assert run.tokens == [1, 2, 3, 4, 5]


def test_a_script_can_stop_the_run_and_tell_that_from_an_interruption() -> None:
    for stops in True, False:
        with Queue(steps=4) as run:
            model, worker = join()
            for n in worker.share(list(range(9))):
                worker.step()
                if stops and n == 1:
                    worker.stop()
        assert (len(run.tokens), worker.interrupted) == ((2, False) if stops else (4, True))
        assert (model["w"] == FINAL).all()


def test_a_refusal_is_raised_and_ends_the_worker() -> None:
    with Queue(answer={"refusal": "its loader is shorter"}) as run:
        _, worker = join()
        with pytest.raises(RuntimeError, match="its loader is shorter"):
            list(worker.share([1]))
    assert run.lasts == [{"refusal": "its loader is shorter"}]


def test_a_narrower_worker_makes_several_steps_of_each_of_the_run() -> None:
    run = Queue(answer={"width": 3})
    assert sorted(train(run, LOADERS["sampled"](28))) == list(range(28))
    assert (run.loops[1]["steps"], run.tokens) == (3, [12, 12, 4])


def test_data_that_differs_is_described_differently() -> None:
    def described(loader: Any) -> Any:
        with Queue(steps=1) as run:
            _, worker = join()
            for _ in worker.share(loader):
                worker.step()
        return [run.loops[0].get(name) for name in ("order", "content", "sketch")]

    class Augmented(list):  # type: ignore[type-arg]
        def __getitem__(self, index: Any) -> Any:
            return super().__getitem__(index) + torch.rand(3) + np.random.default_rng().random()

    data = list(torch.randn(99, 3))
    alike = [
        lambda: DataLoader(data, random.choice([2, 4]), shuffle=True),
        lambda: DataLoader(Augmented(data), 4, shuffle=True),
        lambda: DataLoader(Stream(99), 4),
    ]
    unlike = [
        lambda: DataLoader(torch.utils.data.random_split(data, [50, 49])[0], 4, num_workers=1),
        lambda: DataLoader(list(torch.randn(99, 3)), 4),
        lambda: DataLoader(Stream(99, random.Random), 4),
    ]
    same = [described(make()) == described(make()) for make in alike + unlike]
    assert same == [True] * 3 + [False] * 3


def scheduled(
    run: Queue, make: Callable[[Any, Any], Any], named: bool = False, loops: int = 1
) -> list[float]:
    """The rate of each step, and after the last, in 20 steps of the run."""
    rates = []
    with run:
        model = torch.nn.Linear(1, 1)
        optimizer = torch.optim.SGD(model.parameters(), 1.0)
        worker = estafette.join(model)
        scheduler = make(optimizer, worker)
        options = {"epochs": 2 // loops, "scheduler": scheduler if named else None}
        for _ in range(loops):
            for _ in worker.share(list(range(10)), **options):
                rates.append(optimizer.param_groups[0]["lr"])
                optimizer.step()
                worker.step()
                scheduler.step()
    return [round(rate, 6) for rate in (*rates, optimizer.param_groups[0]["lr"])]


def linear(steps: int) -> Callable[[Any, Any], Any]:
    return lambda optimizer, _: schedulers.LinearLR(optimizer, 1, 0, steps)


def by_function(optimizer: Any, _: Any) -> Any:
    return schedulers.LambdaLR(optimizer, lambda step: 1 - step / 20)


def test_a_schedule_as_long_as_the_loop_or_an_equal_share_ends_with_the_run() -> None:
    assert scheduled(Queue(lambda n: n % 4 == 2), linear(20)) == [0.9, 0.7, 0.5, 0.3, 0.1, 0]
    assert scheduled(Queue(lambda n: n >= 17, at=8), linear(20)) == [0.15, 0.1, 0.05, 0]
    fast = scheduled(Queue(lambda n: n != 5), linear(10))
    assert (len(fast), fast[:3], fast[-3:]) == (20, [1, 1, 0.9], [0.1, 0.1, 0])


def test_a_schedule_of_several_parts_is_followed() -> None:
    def warm(optimizer: Any, _: Any) -> Any:
        parts = [schedulers.ConstantLR(optimizer, 0.5, 4), schedulers.LinearLR(optimizer, 1, 0, 16)]
        return schedulers.SequentialLR(optimizer, parts, [4])

    assert scheduled(Queue(lambda n: n % 6 == 0), warm) == [0.5, 0.875, 0.5, 0.125, 0]


SCHEDULES: dict[str, Callable[[Any], Any]] = {
    "function": lambda o: by_function(o, None),
    "floor": lambda o: schedulers.LambdaLR(o, lambda n: 0.6 + 0.4 * math.cos(n / 20 * math.pi)),
    "halves": lambda o: schedulers.LambdaLR(o, lambda n: 1 if n < 10 else 0.1),
    "milestones": lambda o: schedulers.MultiStepLR(o, [12, 18]),
    "exponential": lambda o: schedulers.ExponentialLR(o, 0.9),
    "cosine": lambda o: schedulers.CosineAnnealingLR(o, 20),
    "shorter": lambda o: schedulers.LinearLR(o, 1, 0.1, 15),
    "cycle": lambda o: schedulers.OneCycleLR(o, 1, total_steps=20),
    "parts": lambda o: schedulers.SequentialLR(
        o, [schedulers.ConstantLR(o, 0.5, 4), schedulers.LambdaLR(o, lambda n: 1 - n / 16)], [4]
    ),
}


@pytest.mark.parametrize(("named", "loops"), [(True, 2), (False, 1), (False, 2)])
@pytest.mark.parametrize("kind", SCHEDULES)
def test_any_schedule_for_one_process_has_its_rates(kind: str, named: bool, loops: int) -> None:
    optimizer = torch.optim.SGD(torch.nn.Linear(1, 1).parameters(), 1.0)
    scheduler, alone = SCHEDULES[kind](optimizer), []
    for _ in range(20):
        scheduler.step()
        alone.append(optimizer.param_groups[0]["lr"])
    run = Queue(lambda n: n % 2 == 0)
    rates = scheduled(run, lambda optimizer, _: SCHEDULES[kind](optimizer), named, loops)
    # Two steps show how often the script calls a scheduler that it has not named.
    assert rates[2:] == pytest.approx(alone[3::2], abs=1e-6)


@pytest.mark.parametrize("limit", ["break", "range"])
def test_a_schedule_for_a_limit_of_own_steps_ends_at_that_limit(limit: str) -> None:
    def batches() -> Iterator[int]:
        while True:
            yield from worker.share(list(range(10 if limit == "range" else 18)))

    def step() -> None:
        rates.append(optimizer.param_groups[0]["lr"])
        scheduler.step()
        worker.step()

    rates: list[float] = []
    with Queue(lambda n: n % 2 == 0):
        model = torch.nn.Linear(1, 1)
        optimizer = torch.optim.SGD(model.parameters(), 1.0)
        scheduler, worker, data = by_function(optimizer, None), estafette.join(model), batches()
        for _ in range(20 if limit == "range" else 0):
            next(data)
            step()
        for _ in data if limit == "break" else ():
            step()
            if len(rates) == 20:
                break
    assert rates == pytest.approx([1 - n / 20 for n in range(20)])


def test_a_scheduler_that_is_stepped_after_each_epoch_is_left_alone() -> None:
    with Queue(lambda n: n % 3 == 0) as run:
        model = torch.nn.Linear(1, 1)
        optimizer = torch.optim.SGD(model.parameters(), 1.0)
        scheduler = schedulers.StepLR(optimizer, 1, 0.5)
        worker = estafette.join(model)
        for _ in range(3):
            for _ in worker.share(list(range(4))):
                worker.step()
            scheduler.step()
    assert (scheduler.get_last_lr(), run.warnings()) == ([0.125], "")


def test_steps_that_a_break_leaves_out_are_not_in_the_schedule() -> None:
    rates = []
    with Queue() as run:
        run.alone, run.shards = True, 1
        model = torch.nn.Linear(1, 1)
        optimizer = torch.optim.SGD(model.parameters(), 1.0)
        scheduler = schedulers.LinearLR(optimizer, 1, 0, 8)
        worker = estafette.join(model)
        for _ in range(2):
            for n in worker.share(list(range(50)), scheduler=scheduler):
                rates.append(scheduler.get_last_lr()[0])
                worker.step()
                scheduler.step()
                if n == 3:
                    break
    assert rates == pytest.approx([1 - step / 8 for step in range(8)])


@pytest.mark.parametrize("second", ["LinearLR", "CosineAnnealingLR", "CosineAnnealingWarmRestarts"])
def test_a_lone_worker_has_the_rates_of_one_process(second: str) -> None:
    def rates(batches: Callable[[], Any], step: Callable[[], None]) -> list[float]:
        seen = []
        warm = schedulers.LambdaLR(optimizer, lambda step: (step + 1) / 6)
        then = getattr(schedulers, second)(optimizer, 1 if second == "LinearLR" else 15)
        for n, _ in enumerate(batches()):
            seen.append(optimizer.param_groups[0]["lr"])
            (warm if n < 5 else then).step()
            step()
        return seen

    model = torch.nn.Linear(1, 1)
    optimizer = torch.optim.SGD(model.parameters(), 1.0)
    with Queue() as run:
        run.shards = 1
        worker = estafette.join(model)
        ours = rates(lambda: worker.share(list(range(10)), epochs=2), worker.step)
    optimizer = torch.optim.SGD(model.parameters(), 1.0)
    assert ours == pytest.approx(rates(lambda: range(20), lambda: None))
    assert not run.warnings()


def by_hand(run: Queue, rate: Callable[[Any, Any, int], float]) -> list[float]:
    rates = []
    with run:
        model = torch.nn.Linear(1, 1)
        optimizer = torch.optim.SGD(model.parameters(), 1.0)
        worker = estafette.join(model)
        worker.state.clear()
        batches = worker.share(list(range(20)), epochs=2)
        for n, _ in enumerate(batches):
            optimizer.param_groups[0]["lr"] = rate(worker, batches, n)
            rates.append(optimizer.param_groups[0]["lr"])
            worker.step()
    return rates


def test_a_script_that_counts_on_equal_shares_gets_no_more() -> None:
    run = Queue()
    assert min(by_hand(run, lambda _, batches, n: 1 - n / len(batches))) == pytest.approx(0.05)
    assert "worker.global_step" in run.warnings()
    run = Queue()
    rates = by_hand(run, lambda worker, _, n: 1 - worker.global_step / 40)
    assert (len(rates), rates[-1], run.warnings()) == (40, pytest.approx(0.025), "")


def test_a_decay_by_a_count_that_cannot_reach_its_end_is_refused() -> None:
    with pytest.raises(RuntimeError, match="count anew.*worker.global_step"):
        by_hand(Queue(lambda n: n >= 30, at=12), lambda _, batches, n: 1 - n / len(batches))
    for rate in lambda *of: 1 - of[2] / 40, lambda *of: 1 if of[2] < 9 else 0.1:
        with pytest.raises(RuntimeError, match="would not end.*worker.global_step"):
            by_hand(Queue(lambda n: n % 2 == 0), rate)
    warm = by_hand(Queue(lambda n: n % 2 == 0), lambda _, batches, n: min(1, (n + 1) / 4))
    assert warm == [0.25, 0.5, 0.75] + [1] * 17


def test_an_evaluation_that_returns_no_number_is_named_and_training_goes_on() -> None:
    class Evaluating(Queue):
        def ask(self, do: str, **fields: Any) -> Any:
            if do == "losses" and not self.tokens:
                self.evaluated = super().ask("evaluate", vector=2)
            return super().ask(do, **fields)

    with Evaluating() as run:
        _, worker = join()
        worker.evaluate(lambda: {"loss": 1.0})
        for _ in worker.share([1, 2]):
            worker.step()
    assert "evaluate has returned {'loss': 1.0} (expected the loss" in run.evaluated["failed"]
    assert len(run.tokens) == 2

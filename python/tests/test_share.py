"""Worker.share: which batches a worker gets, and how its loop ends."""

from __future__ import annotations

import contextlib
import io
import itertools
import random
import unittest
from typing import Any, Callable, Iterator

import numpy as np
from mock_node import FINAL, Run, Worker, estafette

try:
    import torch
except ImportError:
    torch = None


class Shuffled:
    """Has no length, and shuffles with the global generator."""

    def __iter__(self) -> Iterator[int]:
        return iter(random.sample(range(7), 7))


def trained(loader: Any, run: Run, loops: int = 1, per_step: int = 1, **options: Any) -> list[Any]:
    """The batches of a script; after it, the model must be the run's."""
    seen = []
    w = np.zeros(1, "float32")
    with run:
        worker = estafette.join({"w": w})
        for _ in range(loops):
            for batch in worker.share(loader, batches_per_step=per_step, **options):
                seen.append(batch.tolist() if hasattr(batch, "tolist") else batch)
                if len(seen) % per_step == 0:
                    w += 1
                    worker.step(1.5)
        assert w[0] == FINAL
    return seen


class ShareTest(unittest.TestCase):
    def check(self, loader: Callable[[], Any]) -> None:
        """For loaders of seven batches, in processes with different random numbers."""
        whole = trained(loader(), Run(shards=1), epochs=3)
        self.assertEqual(len(whole), 21)
        for shard, (loops, epochs) in itertools.product(range(2), [(1, 3), (3, 1)]):
            before = trained(loader(), Run(shard, steps=5), loops, epochs=epochs)
            after = trained(loader(), Run(shard, at=5), loops, epochs=epochs)
            self.assertEqual(before + after, whole[shard::2])
        self.epochs = [whole[:7], whole[7:14]]

    def test_workers_divide_a_list_and_go_on_where_their_shard_stands(self) -> None:
        self.check(lambda: list("abcdefg"))
        self.assertEqual(self.epochs, [list("abcdefg")] * 2)

    def test_an_iterable_is_shuffled_alike_everywhere_and_anew_in_each_epoch(self) -> None:
        self.check(Shuffled)
        self.assertNotEqual(*self.epochs)
        self.assertCountEqual(*self.epochs)

    def test_an_endless_generator_is_divided_too(self) -> None:
        self.assertEqual(trained(itertools.count(), Run(1, 3, at=2, steps=3)), [7, 10, 13])
        with self.assertRaisesRegex(ValueError, "read once"):
            trained(iter([1]), Run(), epochs=2)

    def test_the_scripts_own_random_numbers_are_left_alone(self) -> None:
        state = random.getstate()
        with Run() as run:
            list(run.join({"w": np.zeros(1)}).share(Shuffled()))
        self.assertEqual(random.getstate(), state)

    def test_a_successor_does_not_wait_after_epochs_that_are_past(self) -> None:
        run = Run(at=5)
        self.assertEqual(trained(range(4), run, loops=4), [2, 0, 2])
        self.assertEqual(run.waits, [3, 4])

    def test_a_worker_follows_the_run_to_another_shard(self) -> None:
        def hop(worker: Worker) -> None:
            for shard, at in (0, 0), (0, 1), (1, 0), (0, 4), (0, 4):
                worker.ask("step", shard=shard, shards=2, at=at)

        for loader in range(100), type("Unsized", (), {"__iter__": lambda _: iter(range(100))})():
            node = Worker(hop)
            worker = node.join({"w": np.zeros(1)})
            seen = []
            with self.assertRaises(estafette.RunOver), contextlib.redirect_stderr(io.StringIO()):
                for batch in worker.share(loader):
                    seen.append(batch)
                    worker.step()
            node.check()
            # Without a final model the script ends, and a refused step's batch is not repeated.
            self.assertEqual(seen, [0, 2, 1, 8, 10])

    def test_accumulated_batches_are_not_repeated(self) -> None:
        self.assertEqual(trained(range(20), Run(at=3), per_step=2), [12, 14, 16, 18])

    def test_undeclared_accumulation_is_refused(self) -> None:
        with self.assertRaisesRegex(RuntimeError, "batches_per_step=N"), Run():
            worker = estafette.join({"w": np.zeros(1)})
            for batch in worker.share(range(200)):
                if batch % 4:
                    worker.step(1.5)

    def test_an_endless_loop_around_a_share_ends_with_the_run(self) -> None:
        with Run(steps=3):
            worker = estafette.join({"w": np.zeros(1)})
            with self.assertRaises(estafette.RunOver):
                while True:
                    for _ in worker.share(range(4)):
                        worker.step()

    def test_finish_brings_the_model_after_a_break(self) -> None:
        w = np.zeros(1)
        with Run():
            worker = estafette.join({"w": w})
            for _ in worker.share(range(10)):
                worker.step()
                break
            worker.finish()
            self.assertEqual(w[0], FINAL)

    @unittest.skipIf(torch is None, "needs torch")
    def test_a_data_loader_is_shuffled_alike_whatever_the_scripts_seed(self) -> None:
        loader = torch.utils.data.DataLoader
        generators = (torch.Generator().manual_seed(seed) for seed in itertools.count())
        for make in (
            lambda: loader(range(13), 2, shuffle=True),
            lambda: loader(range(7), None, shuffle=True),
            lambda: loader(range(14), 2, True, generator=next(generators)),
        ):
            self.check(make)
            self.assertNotEqual(*self.epochs)

    @unittest.skipIf(torch is None, "needs torch")
    def test_only_a_workers_own_batches_are_loaded(self) -> None:
        loaded: list[Any] = []
        loader = torch.utils.data.DataLoader(range(12), 2, collate_fn=loaded.extend)
        trained(loader, Run(1, at=1))
        self.assertEqual(loaded, [6, 7, 10, 11])

    @unittest.skipIf(torch is None, "needs torch")
    def test_loading_in_other_processes_gives_the_same_batches(self) -> None:
        here, there = (
            trained(torch.utils.data.DataLoader(range(12), 2, True, **options), Run(1), epochs=2)
            for options in ({}, {"num_workers": 1, "persistent_workers": True})
        )
        self.assertEqual(here, there)

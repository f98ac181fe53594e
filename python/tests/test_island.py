"""Scripts with several ranks, which use gloo, against one process."""

from __future__ import annotations

import functools
import importlib.util
import json
import os
import socket
import subprocess
import sys
import tempfile
import unittest
from datetime import timedelta
from pathlib import Path
from typing import Any
from unittest import mock

import numpy as np

from mock_node import EVALUATED, IN, OUT, Worker

from estafette import _island, _sharding

if not importlib.util.find_spec("torch") or sys.platform != "linux":
    raise unittest.SkipTest("needs torch on Linux")


@functools.lru_cache(None)
def run(kind: str, ranks: int, batch: int) -> dict[str, Any]:
    """All that the worker learns in an epoch, between whose steps it changes the parameters."""
    heard: dict[str, Any] = {"tokens": [], "losses": []}

    def script(worker: Worker) -> None:
        worker.vectors[IN] = np.linspace(-0.5, 0.5, worker.vectors.shape[1])
        worker.vectors[EVALUATED] = 0.25
        worker.ask("read", vector=IN)
        worker.vectors[IN] /= 20
        while "tokens" in (step := worker.ask("step", at=len(heard["tokens"]))):
            heard["tokens"].append(step["tokens"])
            heard["losses"] += worker.ask("losses")["losses"]
            heard["validation"] = worker.ask("evaluate", vector=EVALUATED)["loss"]
            worker.ask("add", vector=IN)
        worker.ask("write", vector=OUT)
        heard.update(parameters=np.array(worker.vectors[OUT]), tensors=worker.joined["tensors"])
        worker.ask("read", vector=IN, final=True)

    worker = Worker(script)
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    with tempfile.TemporaryDirectory() as out, worker.environment():
        shared = dict(WORLD_SIZE=ranks, BATCH=batch, MASTER_ADDR="127.0.0.1", MASTER_PORT=port)
        processes = [
            subprocess.Popen(
                [sys.executable, Path(__file__).with_name("island_script.py"), kind, out],
                env={**os.environ, **{k: str(v) for k, v in {**shared, "RANK": rank}.items()}},
            )
            for rank in range(ranks)
        ]
        try:
            assert [process.wait(300) for process in processes] == [0] * ranks
        finally:
            for process in processes:
                process.kill()
        heard["seen"] = [json.loads(Path(out, f"{i}.json").read_text()) for i in range(ranks)]
    worker.check()
    return heard


class IslandTest(unittest.TestCase):
    def test_two_ranks_end_where_one_process_with_both_batches_ends(self) -> None:
        alone = run("plain", 1, 8)
        for kind in "sampler", "fsdp":
            with self.subTest(kind):
                island = run(kind, 2, 4)
                self.assertEqual(island["tensors"], alone["tensors"])
                self.assertEqual(island["tokens"], alone["tokens"])
                for name in "losses", "validation", "parameters":
                    np.testing.assert_allclose(island[name], alone[name], atol=1e-5)

    def test_without_a_queue_a_rank_that_runs_out_first_repeats_a_batch(self) -> None:
        first, second = run("ddp", 2, 16)["seen"]
        self.assertEqual(first, [*range(16), *range(32, 48)])
        self.assertEqual(second, 2 * [*range(16, 32)])


def find(store: Any, rank: int, ranks: int, address: str) -> Any:
    """What that rank finds, without a process group."""
    group = mock.Mock(PrefixStore=lambda prefix, whole: whole)
    group.get_rank.return_value, group.get_world_size.return_value = rank, ranks
    group.distributed_c10d._get_default_store.return_value = store
    with mock.patch.dict(sys.modules, {"torch.distributed": group}):
        with mock.patch.object(_island, "_PATIENCE", timedelta(milliseconds=10)):
            return _island.find(address)


class NoIslandTest(unittest.TestCase):
    def setUp(self) -> None:
        self.torch = importlib.import_module("torch")
        self.store = self.torch.distributed.HashStore()

    def test_a_rank_that_comes_too_late_is_alone_too(self) -> None:
        self.assertEqual([find(self.store, rank, 2, "a") for rank in range(2)], [None, None])

    def test_ranks_on_two_machines_are_refused(self) -> None:
        for rank, address in enumerate("aab"):
            self.store.set(str(rank), address)
        with self.assertRaisesRegex(RuntimeError, "4 ranks belong to 2 workers"):
            find(self.store, 3, 4, "b")

    def test_the_stages_of_a_pipeline_are_refused(self) -> None:
        with self.assertRaisesRegex(ValueError, "stages of a pipeline"):
            _island.merged([{"tensors": [["first", [2]]]}, {"tensors": [["second", [2]]]}])

    def test_other_wrappers_are_refused(self) -> None:
        for wrapper in "DeepSpeedEngine", "FullyShardedDataParallel":
            model = type(wrapper, (self.torch.nn.Linear,), {})(1, 1)
            with self.assertRaisesRegex(ValueError, "by " + wrapper.removesuffix("Engine")):
                _sharding.check(model)

    def test_tensor_parallelism_is_refused(self) -> None:
        from torch.distributed.tensor.parallel import ColwiseParallel, parallelize_module

        dist = self.torch.distributed
        dist.init_process_group("gloo", store=self.store, rank=0, world_size=1)
        self.addCleanup(dist.destroy_process_group)
        mesh = dist.device_mesh.init_device_mesh("cpu", (1,))
        model = parallelize_module(self.torch.nn.Linear(2, 2), mesh, ColwiseParallel())
        with self.assertRaisesRegex(ValueError, "weight is divided by tensor parallelism"):
            _sharding.check(model)

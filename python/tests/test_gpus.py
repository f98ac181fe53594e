"""What differs on a machine with GPUs, which the tests play."""

from __future__ import annotations

import contextlib
import io
import os
import re
import tempfile
import unittest
import weakref
from pathlib import Path
from typing import Any
from unittest import mock

import numpy as np
from mock_node import EVALUATED, IN, OUT, Run, Worker
from offer_node import Mapped

try:
    import torch
except ImportError:
    raise unittest.SkipTest("needs torch")

from torch.utils._python_dispatch import TorchDispatchMode

from estafette import _tensors
from estafette._feed import Tally

GUIDE = Path(__file__).parents[2] / "docs/guides/train-with-pytorch.md"


class PlayedCuda:
    """As CUDA does, it keeps an error until the next kernel raises it."""

    def __init__(self, result: int) -> None:
        self.result, self.error = result, 0
        self.calls: list[str] = []

    def cudaHostRegister(self, *_: int) -> int:
        self.calls.append("register")
        self.error = self.result
        return self.result

    def cudaHostUnregister(self, _: int) -> int:
        self.calls.append("unregister")
        return 0

    def tensor(self) -> Any:
        cuda = self

        class OnGpu(torch.Tensor):
            is_cuda = True

            @classmethod
            def __torch_function__(cls, function: Any, *arguments: Any, **named: Any) -> Any:
                if cuda.error and function.__name__ in ("new_ones", "copy_", "add_"):
                    error, cuda.error = cuda.error, 0
                    raise RuntimeError(f"CUDA error {error}")
                return super().__torch_function__(function, *arguments, **named)

        return torch.zeros(2).as_subclass(OnGpu)


class PinningTest(unittest.TestCase):
    def calls_of_a_round(self, result: int) -> tuple[list[str], str]:
        cuda = PlayedCuda(result)
        weight = cuda.tensor()
        with contextlib.ExitStack() as stack:
            stack.enter_context(mock.patch("torch.cuda.cudart", return_value=cuda))
            stack.enter_context(mock.patch("torch.cuda.synchronize"))
            said = stack.enter_context(contextlib.redirect_stderr(io.StringIO()))
            worker = Mapped(stack.enter_context(tempfile.TemporaryDirectory()), {"w": weight})
            worker.read(3)
            weight.add_(1)
            self.assertEqual(worker.write().tolist(), [4, 4])
            worker.replica.unmap()
        return cuda.calls, said.getvalue()

    def test_memory_is_pinned_once_and_released(self) -> None:
        self.assertEqual(self.calls_of_a_round(0), (["register", "unregister"], ""))

    def test_training_goes_on_if_memory_cannot_be_pinned(self) -> None:
        calls, said = self.calls_of_a_round(2)
        self.assertEqual(calls, ["register"])
        self.assertIn("CUDA error 2", said)


class Card(TorchDispatchMode):
    """Counts what is allocated on a device, which torch's `meta` plays. Its tensors hold zeros."""

    def __init__(self) -> None:
        super().__init__()
        self.live = self.peak = 0

    def _free(self, size: int) -> None:
        self.live -= size

    def __torch_dispatch__(self, op: Any, _: Any, arguments: Any = (), named: Any = None) -> Any:
        named, aten = named or {}, torch.ops.aten
        if op is aten._to_copy.default and arguments[0].is_meta and "cpu" in str(named):
            return torch.zeros(arguments[0].shape, dtype=named.get("dtype", arguments[0].dtype))
        if op is aten.copy_.default and arguments[1].is_meta and not arguments[0].is_meta:
            return arguments[0].zero_()
        result = op(*arguments, **named)
        if getattr(result, "is_meta", False) and op._schema.returns[0].alias_info is None:
            self.live += result.nbytes
            self.peak = max(self.peak, self.live)
            weakref.finalize(result.untyped_storage(), self._free, result.nbytes)
        return result


class MemoryTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        small = mock.patch.object(_tensors, "_SLICE", 64)
        small.start()
        self.addCleanup(small.stop)

    @staticmethod
    def fragment(size: int) -> dict[str, Any]:
        return {"block": 8, "every": 4, "tensors": [[0, size, 1]]}

    def test_the_device_holds_at_most_one_slice_beside_the_model(self) -> None:
        for precision in torch.bfloat16, torch.float32:
            weight = torch.zeros(256, 16, dtype=precision, device="meta")
            with Card() as card:
                worker = Mapped(self.folder, {"w": weight})
                worker.read(1.001)
                for part in {}, {"fragment": self.fragment(4096)}:
                    worker.replica.transfer("write", {"vector": OUT, **part})
                    worker.replica.transfer("add", {"vector": IN, **part})
                with worker.replica.evaluating({"vector": EVALUATED}):
                    self.assertEqual(card.live, 0)
            self.assertLessEqual(card.peak, 4 * 64)

    def test_slices_and_fragments_of_bfloat16_lose_no_digit(self) -> None:
        weight = torch.zeros(101, 4, dtype=torch.bfloat16)
        worker, values = Mapped(self.folder, {"w": weight}), np.linspace(1, 2, 404, dtype="f4")
        part, inside = {"fragment": self.fragment(404)}, np.arange(404) // 8 % 4 == 1
        worker.read(values)
        worker.vectors[IN] = 0.001
        worker.replica.transfer("add", {"vector": IN, **part})
        with worker.replica.evaluating({"vector": EVALUATED}):
            self.assertFalse(weight.any())
        worker.replica.transfer("write", {"vector": OUT, **part})
        expected = values + 0.001 * inside
        np.testing.assert_allclose(worker.vectors[OUT], expected * inside, rtol=1e-6)
        np.testing.assert_allclose(worker.write(), expected, rtol=1e-6)
        self.assertTrue(weight.flatten().equal(torch.tensor(worker.write()).bfloat16()))


class GraphTest(unittest.TestCase):
    def test_a_loss_that_the_next_step_overwrites_is_reported(self) -> None:
        for loss in torch.zeros(()), np.zeros(()):
            seen: list[Any] = []

            def round_of_three(node: Worker) -> None:
                for _ in range(3):
                    node.ask("step")
                seen.extend(node.ask("losses")["losses"])

            node = Worker(round_of_three)
            worker = node.join({"w": torch.zeros(1)})
            for value in 3, 2, 1:
                loss[...] = value
                worker.step(loss)
            node.check()
            self.assertEqual(seen, [3, 2, 1])

    def test_a_captured_optimizer_is_reset_in_its_own_memory(self) -> None:
        weight, moment = torch.nn.Parameter(torch.ones(1)), torch.full((1,), torch.nan)
        optimizer = torch.optim.Adam([weight], capturable=True)
        optimizer.state[weight]["exp_avg"] = moment
        node = Worker(lambda node: (node.ask("step"), node.ask("read", vector=IN, diverged=True)))
        node.join({"w": weight}, optimizer=optimizer).step()
        node.check()
        self.assertIs(optimizer.state[weight]["exp_avg"], moment)
        self.assertEqual(moment, 0)

    def test_tokens_are_fetched_before_the_step_and_awaited_alone(self) -> None:
        on_gpu = type("OnGpu", (torch.Tensor,), {"is_cuda": True})
        mask, worker = torch.tensor([[1, 1, 0]]).as_subclass(on_gpu), mock.Mock(_end=None)
        with mock.patch("torch.cuda.current_stream") as stream:
            tally = Tally()
            tally.batch({"input_ids": mask, "attention_mask": mask})
        tally.step(worker, mean=True)
        stream.return_value.record_event.return_value.synchronize.assert_called_once()
        worker.step.assert_called_once_with(None, tokens=2)


class MovedModelTest(unittest.TestCase):
    def test_the_rounding_residual_ends_with_the_low_precision(self) -> None:
        model = torch.nn.Linear(1, 1).bfloat16()
        with tempfile.TemporaryDirectory() as folder:
            worker = Mapped(folder, model)
            worker.read(1.001)
            model.float()
            worker.read(2)
            self.assertEqual(worker.write().tolist(), [2, 2])


@unittest.skipUnless(torch.distributed.is_available(), "needs torch.distributed")
class GuideTest(unittest.TestCase):
    def setUp(self) -> None:
        self.script, self.island = re.findall(r"```python\n(.*?)```", GUIDE.read_text(), re.DOTALL)

    def test_the_island_trains_on_the_cpu_played_that_it_does_not_use(self) -> None:
        dist, begin = torch.distributed, torch.distributed.init_process_group

        def played(backend: str = "cuda:gloo") -> None:
            """Without a backend, torch registers only that of the accelerator."""
            begin(backend, store=dist.HashStore(), rank=0, world_size=1)
            self.addCleanup(dist.destroy_process_group)

        with contextlib.ExitStack() as stack:
            stack.enter_context(mock.patch("torch.cuda.is_available", return_value=False))
            stack.enter_context(mock.patch.object(dist, "init_process_group", played))
            stack.enter_context(contextlib.redirect_stdout(io.StringIO()))
            run = stack.enter_context(Run(steps=2))
            exec(self.script.replace("optimizer = ", f"{self.island}optimizer = "), {})
        self.assertEqual(run.tokens, [40, 40])

    def test_each_rank_puts_its_model_and_data_on_its_own_gpu(self) -> None:
        played = mock.MagicMock(device=torch.device)
        moved = {name: mock.MagicMock() for name in ("model", "points", "inside")}
        names = dict(moved, torch=played, DataLoader=mock.Mock(), TensorDataset=mock.Mock())
        with mock.patch.dict(os.environ, LOCAL_RANK="1"):
            exec(self.island, names)
        played.distributed.init_process_group.assert_called_once_with("nccl")
        for call in played.cuda.set_device, *(each.to for each in moved.values()):
            call.assert_called_once_with(torch.device("cuda", 1))

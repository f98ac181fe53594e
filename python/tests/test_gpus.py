"""What differs on a machine with GPUs, which the tests play."""

from __future__ import annotations

import contextlib
import io
import os
import re
import tempfile
import unittest
from pathlib import Path
from typing import Any
from unittest import mock

from mock_node import Run
from offer_node import Mapped

try:
    import torch
except ImportError:
    raise unittest.SkipTest("needs torch")

from estafette._tensors import tensor_of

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


class MovedModelTest(unittest.TestCase):
    def test_the_rounding_residual_follows_to_another_device(self) -> None:
        tensor = tensor_of("w", torch.zeros(2, dtype=torch.bfloat16), False)
        tensor.read(torch.full((2,), 1.001).numpy())
        tensor.original = tensor.original.to("meta")  # It refuses operands on the CPU too.
        tensor.add(torch.ones(2).numpy())
        self.assertTrue(tensor.residual.is_meta)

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

"""The client against a worker played by the test: python3 -m unittest discover python/tests"""

from __future__ import annotations

import os
import subprocess
import sys
import tarfile
import tempfile
import unittest
import zipfile
from pathlib import Path
from typing import Any
from unittest import mock
from xml.etree import ElementTree

import numpy as np
from mock_node import EVALUATED, IN, OUT, Run, Worker, estafette

try:
    import torch
except ImportError:
    torch = None


class ClientTest(unittest.TestCase):
    def test_a_round_changes_the_arrays_in_place(self) -> None:
        seen: list[Any] = []

        def round_of_two(worker: Worker) -> None:
            worker.vectors[IN] = [1, 2, 3, 4, 5]
            worker.ask("read", vector=IN)
            seen.append(worker.ask("step", rate=0.5, shard=1, shards=4, at=20, tell=True))
            seen.append(worker.ask("step", rate=0.25, shard=1, shards=4, at=21))
            seen.append(worker.ask("losses"))
            worker.ask("write", vector=OUT)
            seen.append(worker.vectors[OUT].tolist())
            worker.vectors[IN] = 10
            worker.ask("add", vector=IN)

        worker = Worker(round_of_two)
        a = np.zeros((2, 2), "float32")
        b = np.zeros(1, "float64")
        client = worker.join({"a": a, "b": b})
        self.assertEqual((client.learning_rate_scale, client.shard, client.shards), (0.5, 1, 4))
        self.assertEqual(client.state, {"seen": 1})
        a += 1
        client.state["seen"] = 2
        client.step(np.float32(3), tokens=7)
        self.assertEqual((client.learning_rate_scale, client.position), (0.25, 21))
        b -= 1
        client.step(float("nan"))
        worker.check()
        self.assertEqual(seen[:2], [{"tokens": 7, "loss": 3}, {"tokens": 1}])
        report = {"losses": [3, None], "finite": True, "state": {"seen": 2}, "evaluates": False}
        self.assertEqual(seen[2], report)
        self.assertEqual(seen[3], [2, 3, 4, 5, 4])
        self.assertEqual(a.tolist(), [[12, 13], [14, 15]])
        self.assertEqual(b.tolist(), [14])
        self.assertTrue(client.should_stop)
        with self.assertRaises(estafette.RunOver) as over:
            client.step(0)
        self.assertEqual(over.exception.code, 0)

    def test_only_a_fragment_is_written_and_added(self) -> None:
        # Every other block of two elements: a has its second and its short last, and b its first.
        fragment = {"block": 2, "every": 2, "tensors": [[0, 7, 1], [7, 4, 0]]}
        inside = np.array([0, 0, 1, 1, 0, 0, 1, 1, 1, 0, 0], bool)
        seen: list[Any] = []

        def exchange(worker: Worker) -> None:
            worker.vectors[IN] = np.arange(11)
            worker.ask("read", vector=IN)
            worker.ask("step")
            worker.ask("write", vector=OUT, fragment=fragment)
            seen.append(worker.vectors[OUT][inside].tolist())
            worker.vectors[IN] = 100
            worker.ask("add", vector=IN, fragment=fragment)

        worker = Worker(exchange)
        a = np.zeros(7, "float32")
        b = np.zeros((2, 2), "float32").T  # It has no flat view.
        client = worker.join({"a": a, "b": b})
        client.step(0)
        worker.check()
        self.assertEqual(seen, [[2, 3, 6, 7, 8]])
        self.assertEqual([*a, *b.flatten()], list(np.arange(11) + 100 * inside))
        self.assertTrue(client.should_stop)

    def test_a_half_precision_array_keeps_its_rounding_residual(self) -> None:
        written: list[float] = []

        def exchange(worker: Worker) -> None:
            worker.vectors[IN] = 1.0001
            worker.ask("read", vector=IN)
            worker.ask("write", vector=OUT)
            written.append(float(worker.vectors[OUT][0]))
            worker.vectors[IN] = 0.0001
            worker.ask("add", vector=IN)
            worker.ask("write", vector=OUT)
            written.append(float(worker.vectors[OUT][0]))
            worker.ask("step")

        worker = Worker(exchange)
        worker.join({"w": np.zeros(1, "float16")}).step(0)
        worker.check()
        np.testing.assert_allclose(written, [1.0001, 1.0002], rtol=1e-6)

    def test_evaluation_restores_the_local_parameters(self) -> None:
        scores: list[Any] = []

        def measure(worker: Worker) -> None:
            scores.append(worker.ask("evaluate", vector=EVALUATED))
            worker.ask("step")
            worker.vectors[EVALUATED] = 5
            for _ in range(3):
                scores.append(worker.ask("evaluate", vector=EVALUATED))

        worker = Worker(measure)
        w = np.ones(2, "float32")
        client = worker.join({"w": w})
        results = iter([lambda: w.sum(), lambda: (w.sum(), 0.5), lambda: 1 / 0])
        client.evaluate(lambda: next(results)())
        with mock.patch("traceback.print_exc"):
            client.step(0)
        worker.check()
        self.assertEqual(scores[:3], [{}, {"loss": 10}, {"loss": 10, "accuracy": 0.5}])
        self.assertIn("ZeroDivisionError", scores[3]["failed"])
        self.assertEqual(w.tolist(), [1, 1])

    def test_a_script_that_ignores_should_stop_exits_with_the_run(self) -> None:
        worker = Worker(lambda worker: worker.ask("step"))
        with mock.patch.dict(os.environ, ESTAFETTE_SOCKET=worker.path):
            client = estafette.join({"w": np.zeros(1, "float32")})
        with self.assertRaises(estafette.RunOver):
            client.step(0)
        worker.check()

    def test_a_script_started_by_hand_says_how_to_start_it(self) -> None:
        with self.assertRaisesRegex(RuntimeError, "estafette train -- python3"):
            estafette.join({})

    def test_the_loss_is_optional(self) -> None:
        with Run(steps=2) as run:
            client = run.join({"w": np.zeros(1, "float32")})
            client.step(None)
            client.step()
        self.assertEqual(run.reports, [{"losses": [None], "finite": True, "evaluates": False}] * 2)

    def test_nan_counts_if_it_is_in_the_parameters_or_does_not_pass(self) -> None:
        w = np.zeros(1, "float32")
        with Run() as run:
            client = run.join({"w": w})
            for _ in range(50):
                client.step(float("inf"))
            w[0] = np.nan
            client.step(None)
        self.assertEqual(["finite" in r for r in run.reports], [True] * 49 + [False] * 2)

    def test_complex_numbers_keep_their_imaginary_part(self) -> None:
        def exchange(worker: Worker) -> None:
            worker.ask("write", vector=OUT)
            self.assertEqual(worker.vectors[OUT].tolist(), [1, 2])
            worker.vectors[IN] = [3, 4]
            worker.ask("read", vector=IN)
            worker.ask("add", vector=IN)
            worker.ask("step")

        values: list[Any] = [np.array([1 + 2j], "complex64")]
        if torch:
            values.append(torch.nn.Parameter(torch.tensor([1 + 2j])))
        for value in values:
            worker = Worker(exchange)
            worker.join({"w": value}).step(0)
            worker.check()
            self.assertEqual(value.tolist(), [6 + 8j])

    def test_the_wheel_is_complete_and_imports_only_numpy(self) -> None:
        import build_wheel

        with tempfile.TemporaryDirectory() as folder:
            wheel = Path(folder, build_wheel.build_wheel(folder))
            with zipfile.ZipFile(wheel) as archive:
                packed = {Path(name).name for name in archive.namelist()}
            self.assertLess({f.name for f in Path(estafette.__file__).parent.glob("*.py")}, packed)
            code = "import estafette, sys; sys.exit('torch' in sys.modules)"
            environment = {**os.environ, "PYTHONPATH": str(wheel)}
            subprocess.run([sys.executable, "-c", code], cwd=folder, env=environment, check=True)

    def test_packages_keep_version_and_licence_outside_the_checkout(self) -> None:
        import build_wheel

        version = ElementTree.parse(build_wheel.HERE.parent / "pom.xml").findtext(".//{*}revision")
        self.assertEqual(estafette.__version__, version)
        name = f"estafette-{version}"
        with tempfile.TemporaryDirectory() as folder:
            with tarfile.open(Path(folder, build_wheel.build_sdist(folder))) as sources:
                sources.extraction_filter = getattr(tarfile, "data_filter", None)
                sources.extractall(folder)
            code = "import build_wheel; build_wheel.build_wheel('..')"
            subprocess.run([sys.executable, "-c", code], cwd=Path(folder, name), check=True)
            with zipfile.ZipFile(Path(folder, f"{name}-py3-none-any.whl")) as wheel:
                self.assertIn(f'"{version}"', wheel.read("estafette/_version.py").decode())
                self.assertIn(b"Apache", wheel.read(f"{name}.dist-info/licenses/LICENSE"))


@unittest.skipIf(torch is None, "needs torch")
class TorchTest(unittest.TestCase):
    def test_parameters_that_need_gradients_take_part(self) -> None:
        model = torch.nn.Sequential(
            torch.nn.Linear(2, 3), torch.nn.BatchNorm1d(3), torch.nn.Linear(3, 1)
        )
        model[0].requires_grad_(False)

        def change(worker: Worker) -> None:
            worker.vectors[IN] = -1
            worker.ask("read", vector=IN)
            worker.ask("step")

        for buffers, names in (
            (False, ["1.weight", "1.bias", "2.weight", "2.bias"]),
            (True, ["1.weight", "1.bias", "2.weight", "2.bias"]
                + ["1.running_mean", "1.running_var"]),
        ):
            worker = Worker(change)
            worker.join(model, buffers=buffers).step(torch.tensor(1.0))
            worker.check()
            self.assertEqual([name for name, _ in worker.joined["tensors"]], names)
        self.assertTrue((model[2].weight == -1).all())
        self.assertFalse((model[0].weight == -1).any())
        self.assertEqual(model[1].running_var.tolist(), [0, 0, 0])

    def test_damped_buffers_settle_under_weights_that_add_up_to_four(self) -> None:
        norm = torch.nn.BatchNorm1d(1, affine=False, momentum=1.0)  # As after a long round.
        seen: list[list[float]] = []

        def sixteen_alike(worker: Worker) -> None:
            model = np.array([0, 1], "float32")
            for _ in range(5):
                worker.vectors[IN] = model
                worker.ask("read", vector=IN)
                worker.ask("step", buffers=0.25)
                worker.vectors[EVALUATED] = 9
                worker.ask("evaluate", vector=EVALUATED)
                worker.ask("write", vector=OUT)
                model -= 4 * (model - worker.vectors[OUT])
                seen.append(model.tolist())

        worker = Worker(sixteen_alike)
        client = worker.join(norm, buffers=True)
        client.evaluate(lambda: 0.0)
        while not client.should_stop:
            norm(torch.tensor([[2.9], [3.1]]))
            client.step(0)
        worker.check()
        np.testing.assert_allclose(seen, [[3, 0.02]] * 5, rtol=1e-4)

    def test_an_overlapped_round_damps_only_its_own_change_of_the_buffers(self) -> None:
        model = torch.nn.Module()
        model.weight = torch.nn.Parameter(torch.zeros(1))
        model.register_buffer("count", torch.zeros(1))
        seen: list[list[float]] = []

        def overlap(worker: Worker) -> None:
            worker.ask("read", vector=IN)
            worker.ask("step", buffers=0.5)
            worker.ask("write", vector=OUT)
            seen.append(worker.vectors[OUT].tolist())
            worker.ask("step", buffers=0.5)
            worker.vectors[IN] = 10
            worker.ask("add", vector=IN)
            worker.ask("write", vector=OUT)
            seen.append(worker.vectors[OUT].tolist())

        worker = Worker(overlap)
        client = worker.join(model, buffers=True)
        while not client.should_stop:
            model.weight.data += 2
            model.count += 2
            client.step(0)
        worker.check()
        self.assertEqual(seen, [[2, 1], [14, 12]])

    def test_bfloat16_keeps_its_rounding_residual(self) -> None:
        def exchange(worker: Worker) -> None:
            worker.vectors[IN] = 1.001
            worker.ask("read", vector=IN)
            worker.ask("write", vector=OUT)
            np.testing.assert_allclose(worker.vectors[OUT], 1.001, rtol=1e-6)
            worker.ask("step")

        worker = Worker(exchange)
        worker.join({"w": torch.zeros(3, dtype=torch.bfloat16)}).step(0)
        worker.check()

    def test_learning_rate_and_gradient_norm_are_reported(self) -> None:
        seen: list[Any] = []

        def round_of_one(worker: Worker) -> None:
            worker.ask("step")
            seen.append(worker.ask("losses"))

        parameters = {name: torch.nn.Parameter(torch.zeros(2)) for name in "ab"}
        optimizer = torch.optim.SGD(parameters.values(), lr=0.25)
        worker = Worker(round_of_one)
        client = worker.join(parameters, optimizer=optimizer)
        (3 * parameters["a"][0] + 4 * parameters["b"][1]).backward()
        client.step(1)
        worker.check()
        self.assertEqual(seen, [{"losses": [1], "rate": 0.25, "norm": 5, "evaluates": False}])

    def test_an_optimizer_is_reset_after_nan(self) -> None:
        parameter = torch.nn.Parameter(torch.ones(1))
        optimizer = torch.optim.Adam([parameter])

        def diverge(worker: Worker) -> None:
            worker.ask("step")
            worker.ask("read", vector=IN, diverged=True)

        worker = Worker(diverge)
        client = worker.join({"w": parameter}, optimizer=optimizer)
        parameter.sum().backward()
        optimizer.step()
        self.assertTrue(optimizer.state)
        client.step(float("nan"))
        worker.check()
        self.assertFalse(optimizer.state)

    def test_a_step_that_the_grad_scaler_skips_keeps_the_round(self) -> None:
        model = torch.nn.Linear(1, 1)
        optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
        scaler = torch.amp.GradScaler("cpu")
        with Run() as run:
            client = run.join(model, optimizer=optimizer)
            loss = model(torch.ones(1)).sum() * float("inf")
            scaler.scale(loss).backward()
            scaler.step(optimizer)
            client.step(loss)
        report = {"losses": [None], "finite": True, "rate": 0.1, "evaluates": False}
        self.assertEqual(run.reports, [report])

    def test_a_frozen_batch_norm_stays_frozen_after_validation(self) -> None:
        def measure(worker: Worker) -> None:
            worker.ask("step")
            self.assertEqual(worker.ask("evaluate", vector=EVALUATED), {"loss": 0})

        model = torch.nn.Sequential(torch.nn.Linear(1, 1), torch.nn.BatchNorm1d(1).eval())
        worker = Worker(measure)
        client = worker.join(model)
        client.evaluate(lambda: sum(module.training for module in model.modules()))
        client.step(0)
        worker.check()
        self.assertEqual([module.training for module in model.modules()], [True, True, False])

    def test_every_gpu_with_a_parameter_is_awaited(self) -> None:
        def on(name: str) -> Any:
            kind = type("OnGpu", (torch.Tensor,), {"is_cuda": True, "device": name})
            return torch.zeros(1).as_subclass(kind)

        worker = Worker(lambda worker: (worker.ask("write", vector=OUT), worker.ask("step")))
        with mock.patch("torch.cuda.cudart"), mock.patch("torch.cuda.synchronize") as synchronize:
            worker.join({"a": on("cuda:0"), "b": on("cuda:1"), "c": on("cuda:1")}).step(0)
        worker.check()
        awaited = sorted(call.args for call in synchronize.call_args_list)
        self.assertEqual(awaited, [("cuda:0",), ("cuda:1",)])


if __name__ == "__main__":
    unittest.main()

"""The client against a worker played by the test: python3 -m unittest discover python/tests"""

from __future__ import annotations

import json
import os
import socket
import sys
import tempfile
import threading
import unittest
from pathlib import Path
from typing import Any, Callable
from unittest import mock

import numpy as np

sys.path.insert(0, str(Path(__file__).parent.parent))
import estafette  # noqa: E402

try:
    import torch
except ImportError:
    torch = None

IN, OUT, EVALUATED = range(3)


class Worker:
    """The worker's side of the protocol, with a script of commands."""

    def __init__(self, script: Callable[[Worker], None]) -> None:
        self.folder = tempfile.TemporaryDirectory()
        self.path = self.folder.name + "/worker"
        self.server = socket.socket(socket.AF_UNIX)
        self.server.bind(self.path)
        self.server.listen()
        self.error: BaseException | None = None
        self.thread = threading.Thread(target=self._run, args=(script,), daemon=True)
        self.thread.start()

    def _run(self, script: Callable[[Worker], None]) -> None:
        connection, _ = self.server.accept()
        self.lines = connection.makefile("rw")
        try:
            self.joined = self.hear()
            sizes = [int(np.prod(shape)) for _, shape in self.joined["tensors"]]
            self.offsets = [sum(sizes[:i]) for i in range(len(sizes))]
            file = self.folder.name + "/vectors"
            self.vectors = np.memmap(file, "float32", "w+", shape=(3, sum(sizes)))
            starts = [i * sum(sizes) * 4 for i in range(3)]
            self.ask("map", file=file, vectors=starts, offsets=self.offsets, state={"seen": 1})
            script(self)
            self.tell("end", reason="over")
        except BaseException as error:
            self.error = error
        finally:
            connection.close()

    def hear(self) -> Any:
        return json.loads(self.lines.readline())

    def tell(self, do: str, **fields: Any) -> None:
        self.lines.write(json.dumps({"do": do, **fields}) + "\n")
        self.lines.flush()

    def ask(self, do: str, **fields: Any) -> Any:
        self.tell(do, **fields)
        return self.hear()

    def join(self, model: Any, **options: Any) -> estafette.Worker:
        with mock.patch.dict(os.environ, ESTAFETTE_SOCKET=self.path):
            client = estafette.join(model, **options)
        assert not client.should_stop  # After this check, step() does not exit.
        return client

    def check(self) -> None:
        self.thread.join(10)
        self.server.close()
        self.folder.cleanup()
        if self.error:
            raise self.error


class ClientTest(unittest.TestCase):
    def test_a_round_changes_the_arrays_in_place(self) -> None:
        seen: list[Any] = []

        def round_of_two(worker: Worker) -> None:
            worker.vectors[IN] = [1, 2, 3, 4, 5]
            worker.ask("read", vector=IN)
            seen.append(worker.ask("step", rate=0.5, shard=1, shards=4, at=20))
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
        self.assertEqual(seen[:2], [{"tokens": 7}, {"tokens": 1}])
        self.assertEqual(seen[2], {"losses": [3, None], "state": {"seen": 2}})
        self.assertEqual(seen[3], [2, 3, 4, 5, 4])
        self.assertEqual(a.tolist(), [[12, 13], [14, 15]])
        self.assertEqual(b.tolist(), [14])
        self.assertTrue(client.should_stop)
        with self.assertRaises(estafette.RunOver) as over:
            client.step(0)
        self.assertEqual(over.exception.code, 0)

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
        self.assertEqual(seen, [{"losses": [1], "rate": 0.25, "norm": 5}])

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


if __name__ == "__main__":
    unittest.main()

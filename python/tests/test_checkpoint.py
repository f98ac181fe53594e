"""Reading checkpoints, against files that safetensors and transformers write."""

from __future__ import annotations

import json
import tempfile
import unittest
from pathlib import Path
from typing import Any

from mock_node import estafette

try:
    import torch
    from safetensors.torch import save_file
except ImportError:
    raise unittest.SkipTest("needs torch and safetensors")


def network(outputs: int = 1) -> Any:
    return torch.nn.Sequential(torch.nn.Linear(2, 3), torch.nn.Linear(3, outputs))


class CheckpointTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.saved = network().state_dict()

    def save(self, tensors: Any) -> None:
        save_file(tensors, self.folder / "model.safetensors")

    def test_compiled_and_wrapped_models_are_loaded(self) -> None:
        for prefix in "", "module.":
            self.save({prefix + name: tensor for name, tensor in self.saved.items()})
            for wrap in torch.nn.DataParallel, lambda m: torch.compile(m, backend="eager"):
                model = network()
                estafette.load_into(wrap(model), self.folder)
                torch.testing.assert_close(model.state_dict(), self.saved)

    def test_what_does_not_fit_is_named_and_nothing_changes(self) -> None:
        self.save({**self.saved, "extra": torch.zeros(1)})
        model = network(outputs=2).append(torch.nn.Linear(2, 1))
        before = model[0].weight.clone()
        with self.assertRaises(ValueError) as refusal:
            estafette.load_into(model, self.folder)
        for problem in "extra is not", "1.bias has shape [1] (expected [2])", "2.bias is missing":
            self.assertIn(problem, str(refusal.exception))
        self.assertTrue(model[0].weight.equal(before))

    def test_frozen_and_tied_parameters_may_be_missing(self) -> None:
        self.save({"0.weight": torch.ones(2, 2)})
        model = torch.nn.Sequential(torch.nn.Linear(2, 2), torch.nn.Linear(2, 2, bias=False))
        model[1].weight = model[0].weight
        estafette.load_into(model, self.folder, partial=True)
        model[0].bias.requires_grad_(False)
        estafette.load_into(model, self.folder)
        self.assertEqual(model[1].weight.tolist(), [[1, 1], [1, 1]])

    def test_shards_of_any_precision_are_read(self) -> None:
        kinds = torch.float32, torch.bfloat16, torch.float16, torch.float64
        saved = {name: t.to(kind) for (name, t), kind in zip(self.saved.items(), kinds)}
        for name, tensor in saved.items():
            save_file({name: tensor}, self.folder / f"{name}.safetensors")
        index = {"weight_map": {name: f"{name}.safetensors" for name in saved}}
        (self.folder / "model.safetensors.index.json").write_text(json.dumps(index))
        torch.testing.assert_close(estafette.load(self.folder), saved, check_dtype=False)

    def test_an_adapter_is_read_under_the_models_own_names(self) -> None:
        save_file({"lora_A.weight": torch.ones(1)}, self.folder / "adapter_model.safetensors")
        names = {"lora_A.default.weight": "lora_A.weight"}
        (self.folder / "adapter_names.json").write_text(json.dumps(names))
        self.assertEqual(list(estafette.load(self.folder)), ["lora_A.default.weight"])

    def test_complex_parameters_get_both_parts(self) -> None:
        self.save({"w": torch.tensor([[1.0, 2.0]])})
        w = torch.nn.Parameter(torch.zeros(1, dtype=torch.complex64))
        estafette.load_into({"w": w}, self.folder)
        self.assertEqual(w.tolist(), [1 + 2j])

    def test_a_truncated_file_is_refused(self) -> None:
        self.save(self.saved)
        file = self.folder / "model.safetensors"
        file.write_bytes(file.read_bytes()[:-1])
        with self.assertRaisesRegex(ValueError, "truncated"):
            estafette.load(self.folder)

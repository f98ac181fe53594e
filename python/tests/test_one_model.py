"""All workers end with one model, and the checkpoint holds it; or the script is told why not."""

from __future__ import annotations

import gc
import importlib.util
import tempfile
import unittest
import warnings
import weakref
from pathlib import Path
from typing import Any, Callable
from unittest import mock

import numpy as np
from mock_node import EVALUATED, estafette
from offer_node import Mapped, train

from estafette._refusal import Refusal

try:
    import torch
    from safetensors.torch import load_file, save_file
    from torch import nn
    from torch.nn.utils import prune
    from torch.optim.optimizer import register_optimizer_step_pre_hook
except ImportError:
    raise unittest.SkipTest("needs torch and safetensors")


def network(*middle: Any) -> Any:
    return nn.Sequential(nn.Linear(4, 8), *middle, nn.Tanh(), nn.Linear(8, 1))


def with_large_base() -> Any:
    base = nn.Sequential(nn.Linear(4, 600), nn.Linear(600, 600)).requires_grad_(False)
    return nn.Sequential(base, nn.Linear(600, 1))


def learn(model: Any, optimizer: Any) -> None:
    model.zero_grad()
    model(torch.randn(16, 4) * 3 + 5).square().mean().backward()
    optimizer.step()


def holding(persistent: bool = True, **buffers: Any) -> Any:
    module = nn.Identity()
    for name, buffer in buffers.items():
        module.register_buffer(name, buffer, persistent)
    return module


class Codebook(nn.Module):
    """Assigns new tensors to its buffers, where batch normalization changes its own in place."""

    def __init__(self) -> None:
        super().__init__()
        self.register_buffer("codes", torch.randn(8))
        self.register_buffer("uses", torch.tensor(0))
        self.register_buffer("begun", torch.tensor(False))
        self.register_buffer("order", torch.randperm(8))

    def forward(self, x: Any) -> Any:
        if self.training:
            self.codes = 0.5 * self.codes + 0.5 * x.detach().mean(0)
            self.uses, self.begun = self.uses + 1, torch.tensor(True)
        return (x - self.codes)[:, self.order]


class Case(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name
        torch.manual_seed(0)

    def join(self, model: Any, *layout: str, **options: Any) -> Mapped:
        return Mapped(self.folder, model, layout, **options)

    def rounds(self, worker: Mapped, step: Callable[[], Any]) -> None:
        """Between which other workers change the model."""
        for _ in range(3):
            step()
            worker.check()
            worker.read(worker.write() + 0.05)


class OneModelTest(Case):
    def assert_one_model(self, make: Callable[[], Any], thaw: bool = False, **options: Any) -> Any:
        """The workers and the reader of the checkpoint all begin with other random numbers."""
        models = [make(), make()]
        optimizers = [torch.optim.SGD(model.parameters(), 0.01) for model in models]
        workers = [self.join(model, **options) for model in models]
        files = Path(tempfile.mkdtemp(dir=self.folder))
        workers[0].save(files)

        def step(index: int, number: int) -> None:
            if thaw and number == 2:
                models[index].requires_grad_(True)
            # In one process, each worker would see the optimizer of the other.
            with mock.patch.object(workers[1 - index].replica.optimizers, "after_step"):
                learn(models[index], optimizers[index])

        vector = torch.from_numpy(train(workers, step))
        saved = {
            name: vector[workers[0].places[name]].reshape(tensor.shape).clone()
            for name, tensor in workers[0].replica.tensors.items()
        }
        if (files / "frozen.safetensors").exists():
            saved.update(load_file(files / "frozen.safetensors"))
        save_file(saved, files / "model.safetensors")
        strict, loaded = make(), make()
        strict.load_state_dict(saved)
        estafette.load_into(loaded, files)
        for other in models[1], strict, loaded:
            torch.testing.assert_close(other.state_dict(), models[0].state_dict(), rtol=0, atol=0)
        self.assertEqual(workers[0].warnings, [])
        return models[0]

    def test_running_statistics_take_part(self) -> None:
        model = self.assert_one_model(lambda: network(nn.BatchNorm1d(8)))
        self.assertTrue((model[1].running_mean != 0).all())

    def test_buffers_of_all_kinds_take_part(self) -> None:
        model = self.assert_one_model(lambda: network(Codebook()))
        self.assertEqual((model[1].uses, model[1].begun), (4, True))
        self.assertEqual(sorted(model[1].order.tolist()), list(range(8)))

    def test_the_vectors_of_a_spectral_norm_take_part(self) -> None:
        for norm in nn.utils.spectral_norm, nn.utils.parametrizations.spectral_norm:
            self.assert_one_model(lambda: network(norm(nn.Linear(8, 8))))

    def test_a_few_frozen_parameters_take_part_and_may_thaw(self) -> None:
        for thaw in False, True:
            self.assert_one_model(lambda: network(nn.Linear(8, 8).requires_grad_(False)), thaw)

    def test_many_frozen_parameters_take_part_if_the_script_asks(self) -> None:
        self.assert_one_model(with_large_base, thaw=True, frozen=True)

    def test_a_causal_mask_is_saved_but_does_not_travel(self) -> None:
        def make() -> Any:
            return network(holding(mask=torch.ones(1, 6, 6).tril()))

        self.assert_one_model(make)
        self.assertNotIn("1.mask", self.join(make()).places)

    def test_a_mask_with_infinities_never_travels(self) -> None:
        model = network(holding(mask=torch.full((6, 6), -torch.inf).triu(1)))
        for buffers in None, True:
            worker = self.join(model, buffers=buffers)
            self.rounds(worker, lambda: None)
            self.assertTrue(np.isfinite(worker.write()).all())

    def test_statistics_that_overflow_are_set_back(self) -> None:
        model = network(nn.BatchNorm1d(8))
        worker = self.join(model)
        before = worker.write()
        model(torch.full((2, 4), torch.inf))
        self.assertTrue(worker.replica.finite())
        np.testing.assert_array_equal(worker.write(), before)

    def test_constants_keep_every_digit(self) -> None:
        model = network(nn.Linear(8, 8).requires_grad_(False).bfloat16(), holding(c=torch.rand(9)))
        model[2].c = model[2].c.double() / 3
        before = {name: tensor.clone() for name, tensor in model.state_dict().items()}
        worker = self.join(model)
        worker.replica.damping = 0.3
        first = worker.write()
        np.testing.assert_array_equal(train([worker], lambda *_: None), first)
        torch.testing.assert_close(model.state_dict(), before, rtol=0, atol=0)

    def test_validation_restores_a_buffer_that_was_assigned_anew(self) -> None:
        model = network(Codebook())
        worker = self.join(model)
        with torch.inference_mode():
            model(torch.ones(2, 4))
        own = model[1].codes.clone()
        worker.vectors[EVALUATED] = 3
        with worker.replica.evaluating({"vector": EVALUATED}):
            self.assertEqual(model[1].codes.tolist(), [3] * 8)
        self.assertTrue(model[1].codes.equal(own))

    def test_a_parameter_that_takes_the_place_of_another_is_exchanged(self) -> None:
        model = network()
        worker = self.join(model)
        model[2] = nn.Linear(8, 1)
        prune.identity(model[0], "weight")
        learn(model, torch.optim.SGD(model.parameters(), 0.1))
        worker.check()
        worker.read(7)
        self.assertTrue(all((parameter == 7).all() for parameter in model.parameters()))


class ChoiceTest(Case):
    def test_a_large_base_does_not_travel_unless_the_run_has_it(self) -> None:
        self.assertEqual(list(self.join(with_large_base()).places), ["1.weight", "1.bias"])
        model = with_large_base()
        self.join(model, "1.weight", "1.bias", "0.1.bias").read(7)
        self.assertEqual(((model[0][1].bias == 7).all(), (model[0][0].bias == 7).any()), (1, 0))

    @unittest.skipUnless(importlib.util.find_spec("peft"), "needs peft")
    def test_no_base_of_an_adapter_travels(self) -> None:
        import peft

        config = peft.LoraConfig(target_modules=["0"], modules_to_save=["3"])
        worker = self.join(peft.get_peft_model(network(holding(scale=torch.ones(1))), config))
        self.assertEqual([n for n in worker.places if "default" not in n], [])
        self.assertEqual([n for n in worker.replica.digests() if ".3." in n], [])

    def test_no_base_of_a_handwritten_lora_travels(self) -> None:
        model = network().requires_grad_(False)
        model[0].lora_A = nn.Parameter(torch.zeros(2, 4))
        self.assertEqual(list(self.join(model).places), ["0.lora_A"])

    def test_the_options_can_keep_everything_else_out(self) -> None:
        model = network(nn.BatchNorm1d(8).requires_grad_(False))
        worker = self.join(model, buffers=False, frozen=False)
        self.assertEqual(list(worker.replica.offer()), ["tensors"])
        self.rounds(worker, lambda: (model(torch.randn(9, 4)), model[1].weight.data.mul_(0.9)))

    def test_a_run_without_statistics_refuses_a_script_that_changes_them(self) -> None:
        model = network(nn.BatchNorm1d(8, affine=False))
        worker = self.join(model, "0.weight", "0.bias", "3.weight", "3.bias")
        with self.assertRaisesRegex(Refusal, "1.running_mean, 1.running_var.*buffers=True"):
            self.rounds(worker, lambda: model(torch.randn(9, 4)))

    def test_a_range_of_tensors_counts_those_that_the_run_lacks(self) -> None:
        model = nn.BatchNorm1d(2)
        worker = self.join(model, "weight", "bias", "running_var")
        worker.vectors[0] = 7
        worker.replica.transfer("read", {"vector": 0, "first": 3, "count": 1})
        self.assertEqual((model.running_var.tolist(), model.bias.tolist()), ([7, 7], [0, 0]))

    def test_a_queue_stays_with_its_worker(self) -> None:
        model = network(holding(queue=torch.randn(8), queue_ptr=torch.tensor([0])))
        worker = self.join(model)
        self.rounds(worker, model[1].queue.normal_)
        self.assertEqual([name for name in worker.places if "queue" in name], [])
        self.assertEqual(worker.replica.digests(), {})

    def test_a_buffer_that_grows_is_left_alone(self) -> None:
        for grow in lambda old: torch.ones(5), lambda old: old.resize_(5).fill_(1):
            model = network(holding(cache=torch.zeros(2)))
            worker = self.join(model)
            model[1].cache = grow(model[1].cache)
            self.rounds(worker, lambda: None)
            self.assertEqual(model[1].cache.tolist(), [1] * 5)


class RefusalTest(Case):
    def test_thawing_a_large_base_is_refused_in_the_first_round(self) -> None:
        def by_hand(model: Any) -> None:
            model[0][1].bias.data += 1

        def by_optimizer(model: Any) -> None:
            learn(model, torch.optim.SGD(model.parameters(), 1e-9))
            model[0].requires_grad_(False)

        for step in by_hand, by_optimizer:
            model = with_large_base()
            worker = self.join(model)
            model[0][1].bias.requires_grad_(True)
            worker.check()
            step(model)
            with self.assertRaisesRegex(Refusal, r"trains 0\.1\.bias, .*frozen=True"):
                worker.check()

    def test_parameters_that_come_after_join_are_refused_once_they_are_trained(self) -> None:
        for change in lambda m: m.append(nn.Linear(1, 1)), lambda m: m.add_module("2", wider):
            model, wider = network(), nn.Linear(8, 3)
            worker = self.join(model)
            change(model)
            worker.check()
            learn(model, torch.optim.SGD(model.parameters(), 0.1))
            with self.assertRaisesRegex(Refusal, r"[23]\.weight, .*Move estafette.join"):
                worker.check()

    def test_a_parameter_that_is_resized_in_place_is_refused(self) -> None:
        model = nn.Embedding(5, 2)
        worker = self.join(model)
        model.weight.data = torch.zeros(6, 2)
        with self.assertRaisesRegex(Refusal, r"weight \[6, 2\] \(expected \[5, 2\]\)"):
            worker.write()

    def test_a_large_average_that_the_script_keeps_in_its_model_is_refused(self) -> None:
        model = with_large_base()
        worker = self.join(model)
        with self.assertRaisesRegex(Refusal, "0.1.weight.*frozen=True"):
            self.rounds(worker, lambda: model[0][1].weight.data.mul_(0.9))

    def with_masters(self, flat: bool, follow: bool, outside: int = 0) -> None:
        model = network()
        parameters = list(model.parameters())

        def copies() -> list[Any]:
            pieces = [p.detach().flatten().clone() for p in parameters]
            return [torch.cat(pieces)] if flat else pieces

        masters = [each.requires_grad_() for each in copies()]
        more = torch.zeros(outside, requires_grad=True)
        more.grad = torch.ones(outside)
        optimizer = torch.optim.SGD([*masters, more], 0.01)
        worker = self.join(model)

        def step() -> None:
            for master, now in zip(masters, copies()):
                master.grad = torch.randn_like(master)
                if follow:
                    master.data.copy_(now)
            optimizer.step()
            nn.utils.vector_to_parameters(torch.cat(masters).detach(), parameters)

        self.rounds(worker, step)
        self.rounds(worker, step)

    def test_master_weights_are_refused_unless_they_follow_the_model(self) -> None:
        for flat in False, True:
            self.with_masters(flat, follow=True)
            with self.assertRaisesRegex(Refusal, "not in the model"):
                self.with_masters(flat, follow=True, outside=1)
            with self.assertRaisesRegex(Refusal, "steps copies of 0.weight"):
                self.with_masters(flat, follow=False)

    def test_a_network_that_has_not_joined_is_refused_whenever_it_begins_to_train(self) -> None:
        both = network(nn.Linear(8, 8))
        worker = self.join(both[:2])
        own, every = (torch.optim.SGD(part.parameters(), 0.01) for part in (both[:2], both))
        self.rounds(worker, lambda: learn(both, own))
        with self.assertRaisesRegex(Refusal, r"\[1, 8\], \[1\] .*ModuleDict"):
            self.rounds(worker, lambda: learn(both, every))

    def test_a_tensor_that_one_step_optimizes_for_itself_is_no_part_of_the_model(self) -> None:
        model, examples = network(), []
        worker = self.join(model)

        def attack() -> None:
            examples.append(torch.zeros(4, requires_grad=True))
            inner = torch.optim.SGD(examples[-1:], 0.1)
            for _ in range(3):
                model(examples[-1]).sum().backward()
                inner.step()

        self.rounds(worker, attack)
        self.assertTrue(all(example.any() for example in examples))

    def test_a_dict_of_the_parameters_memory_is_the_model(self) -> None:
        for view in torch.Tensor.detach, lambda p: p.detach().numpy():
            model = network()
            optimizer = torch.optim.SGD(model.parameters(), 0.01)
            worker = self.join({name: view(p) for name, p in model.named_parameters()})
            self.rounds(worker, lambda: learn(model, optimizer))
            worker.read(7)
            self.assertTrue((model[0].weight == 7).all())

    def test_new_arrays_in_a_dict_are_exchanged_and_new_names_refused(self) -> None:
        class Immutable:
            """As an array of JAX is."""

            def __init__(self, array: Any) -> None:
                self.__array__ = lambda *_, **__: array.copy()

        for kind in np.array, Immutable:
            model = {"w": kind(np.zeros(2, "f4")), "b": np.float32(0)}
            worker = self.join(model)
            self.rounds(worker, lambda: model.update(w=kind(model["w"] + 1), b=model["b"] + 2))
            np.testing.assert_allclose(worker.write(), [3.15, 3.15, 6.15], rtol=1e-6)
            model["head"] = np.zeros(1)
            with self.assertRaisesRegex(Refusal, "added, removed or resized head"):
                worker.check()

    def test_the_hooks_keep_no_model_alive(self) -> None:
        model = network()
        self.join(model)
        parameter = weakref.ref(model[0].weight)
        del model
        gc.collect()
        self.assertIsNone(parameter())

    def test_an_earlier_worker_may_be_collected_during_a_step(self) -> None:
        earlier = [self.join(network())]
        model = network()
        optimizer = torch.optim.SGD(model.parameters(), lr=0.1)

        def collect(*_: Any) -> None:
            earlier.clear()
            gc.collect()

        # Torch is in the middle of its hooks when the collector runs.
        self.addCleanup(register_optimizer_step_pre_hook(collect).remove)
        self.addCleanup(register_optimizer_step_pre_hook(lambda *_: None).remove)
        before = model[0].weight.clone()
        learn(model, optimizer)
        self.assertFalse(torch.equal(before, model[0].weight))


class DigestTest(Case):
    def model(self, seed: int) -> Any:
        torch.manual_seed(seed)
        random = dict(waves=torch.randn(40), phases=torch.rand(40), order=torch.randperm(40))
        fixed = holding(False, rates=1 / 10000 ** torch.linspace(0, 1, 64))
        return with_large_base().extend([holding(False, **random), fixed])

    def test_random_tensors_differ(self) -> None:
        first, second = (self.join(self.model(seed)).replica.digests() for seed in (1, 2))
        self.assertEqual(len(first), 8)
        self.assertEqual([name for name in first if first[name] == second[name]], ["3.rates"])

    def test_precision_and_strides_do_not_count(self) -> None:
        expected = self.join(self.model(1)).replica.digests()
        for precision in torch.bfloat16, torch.float16, torch.float64:
            model = self.model(1).to(precision)
            model[0][1].weight.data = model[0][1].weight.t().contiguous().t()
            self.assertEqual(self.join(model).replica.digests(), expected)

    def test_both_options_together_leave_nothing_to_compare(self) -> None:
        self.assertEqual(self.join(self.model(1), buffers=True, frozen=True).replica.digests(), {})

    def test_quantized_and_offloaded_parameters_are_left_out(self) -> None:
        model = with_large_base()
        model[0][0].to("meta")
        model[0][1].bias.data = torch.ones(600, dtype=torch.uint8)
        self.assertEqual(list(self.join(model).replica.digests()), ["0.1.weight"])

    def test_a_checkpoint_refuses_a_model_with_other_frozen_tensors(self) -> None:
        folder = Path(tempfile.mkdtemp(dir=self.folder))
        model = self.model(1)
        self.join(model).save(folder)
        save_file(model[1].state_dict(prefix="1."), folder / "model.safetensors")
        with warnings.catch_warnings():
            warnings.simplefilter("error")
            estafette.load_into(self.model(1), folder)
        other = self.model(2)
        with self.assertRaisesRegex(ValueError, "other values in 0.0.weight"):
            estafette.load_into(other, folder)
        self.assertFalse(other[1].weight.equal(model[1].weight))
        estafette.load_into(other, folder, partial=True)
        self.assertTrue(other[1].weight.equal(model[1].weight))

    def test_a_checkpoint_warns_that_it_lacks_statistics(self) -> None:
        model = nn.BatchNorm1d(2)
        save_file(dict(model.named_parameters()), Path(self.folder, "model.safetensors"))
        with self.assertWarnsRegex(UserWarning, "lacks the statistics running_mean, running_var"):
            estafette.load_into(model, self.folder)


@unittest.skipUnless(torch.distributed.is_available(), "needs torch.distributed")
class ShardedTest(Case):
    def sharded(self, model: Any) -> Any:
        from torch.distributed.fsdp import fully_shard

        dist = torch.distributed
        dist.init_process_group("gloo", store=dist.HashStore(), rank=0, world_size=1)
        self.addCleanup(dist.destroy_process_group)
        return fully_shard(model, mesh=dist.device_mesh.init_device_mesh("cpu", (1,)))

    def test_statistics_and_frozen_shards_take_part(self) -> None:
        def make() -> Any:
            return network(nn.BatchNorm1d(8), nn.Linear(8, 8).requires_grad_(False))

        alone, model = self.join(make()), self.sharded(make())
        worker = self.join(model, rank=0)
        self.assertEqual(worker.replica.offer(), alone.replica.offer())
        optimizer = torch.optim.SGD(model.parameters(), 0.01)
        self.rounds(worker, lambda: learn(model, optimizer))
        worker.read(7)
        self.assertTrue((model[2].weight.full_tensor() == 7).all())

    def test_a_sharded_base_has_no_digests_and_must_not_thaw(self) -> None:
        model = self.sharded(with_large_base())
        worker = self.join(model, rank=0)
        self.assertEqual(worker.replica.digests(), {})
        model.requires_grad_(True)
        learn(model, torch.optim.SGD(model.parameters(), 0.01))
        with self.assertRaisesRegex(Refusal, "frozen=True"):
            worker.check()

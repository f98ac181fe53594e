"""attach() with the real training libraries, each stopped and resumed on both of two shards."""

from __future__ import annotations

import contextlib
import io
import itertools
import json
import logging
import os
import tempfile
import unittest
import warnings
from pathlib import Path
from typing import Any, Callable

from mock_node import FINAL, UNITS, Queue, Run, Worker, estafette

try:
    import accelerate
    import datasets
    import lightning
    import peft
    import torch
    import transformers
    import trl
    from safetensors.torch import load_file
except ImportError as missing:
    raise unittest.SkipTest(f"needs {missing.name}")

ROWS = [[i, 1, 2] for i in range(4, 28)]
SAMPLES = [{"input_ids": torch.tensor(row), "labels": torch.tensor(row)} for row in ROWS]
TOKENIZER = Path(__file__).parents[2] / "formats/src/test/resources/models/stories260K"
# Two epochs of 12 batches, of which two make a step: 6 steps for each of two workers.
ARGUMENTS: dict[str, Any] = dict(
    output_dir="out", per_device_train_batch_size=2, gradient_accumulation_steps=2,
    num_train_epochs=2, learning_rate=0.6, report_to=[], use_cpu=True, disable_tqdm=True,
)


def llama() -> Any:
    return transformers.LlamaForCausalLM(
        transformers.LlamaConfig(
            vocab_size=512, hidden_size=8, intermediate_size=8, num_hidden_layers=1,
            num_attention_heads=2, tie_word_embeddings=True,
        )
    )


def loader(size: int = 2) -> Any:
    return torch.utils.data.DataLoader(SAMPLES, batch_size=size, shuffle=True)


class LibrariesTest(unittest.TestCase):
    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        stack.callback(os.chdir, os.getcwd())
        os.chdir(folder)
        stack.enter_context(warnings.catch_warnings())
        warnings.simplefilter("ignore")
        stack.enter_context(contextlib.redirect_stdout(io.StringIO()))
        stack.enter_context(contextlib.redirect_stderr(io.StringIO()))
        logging.disable(logging.WARNING)
        stack.callback(logging.disable, logging.NOTSET)

    def samples_of(self, script: Callable[[Any], None], run: Run) -> list[int]:
        seen: list[int] = []
        model = llama()
        model.get_input_embeddings().register_forward_pre_hook(
            lambda _, inputs: seen.extend(inputs[0][:, 0].tolist())
        )
        with run:
            script(model)
        for parameter in model.parameters():
            self.assertTrue((parameter == FINAL).all())
        return seen

    def check(self, script: Callable[[Any], None], schedule: bool = True) -> None:
        seen = []
        for shard, stop in (0, 2), (1, 4):
            runs = Run(shard), Run(shard, steps=stop), Run(shard, at=stop), Run(shard, at=6)
            whole, before, after, none = (self.samples_of(script, run) for run in runs)
            self.assertEqual((before + after, none), (whole, []))
            self.assertEqual(runs[0].tokens, [12] * 6)
            self.assertAlmostEqual(runs[0].reports[0]["losses"][0], 6.2, delta=0.2)  # ln 512
            if schedule:
                rates = [[report["rate"] for report in run.reports] for run in runs]
                self.assertEqual(rates[1] + rates[2], rates[0])
                self.assertGreater(rates[0][0], rates[0][-1])
            seen.append(whole)
        for epoch in slice(12), slice(12, None):
            self.assertEqual(sorted(seen[0][epoch] + seen[1][epoch]), list(range(4, 28)))
        self.assertNotEqual(seen[0][:12], seen[0][12:])

    def check_with_a_queue(
        self, script: Callable[..., None], rates: list[float], own_steps: int = 0
    ) -> None:
        """The script has two epochs of 8 batches, of which 3 make a step, and so 6 steps.

        own_steps: how many show that the script steps its scheduler after each
        """
        whole = Queue()
        alone = self.samples_of(script, whole)
        for epoch in alone[:24], alone[24:]:
            self.assertEqual(sorted(epoch), list(range(4, 28)))
        for rate, report in list(zip(rates, whole.reports))[own_steps:]:
            self.assertAlmostEqual(report["rate"], rate)
        self.assertEqual(whole.tokens, [27, 27, 18] * 2)

        steps = [alone[a:b] for a, b in itertools.pairwise([0, 9, 18, 24, 33, 42, 48])]
        # The short step of an epoch may come before others, and a whole epoch may be left out.
        for order in [0, 2, 1, 5], [4], [0, 1, 2, 3, 4]:
            run = Queue(orders=((n * UNITS, UNITS) for n in [*order, 6]))
            self.assertEqual(self.samples_of(script, run), sum((steps[n] for n in order), []))
            if len(order) > own_steps:
                self.assertAlmostEqual(run.reports[-1]["rate"], rates[order[-1]])
        thirds = Queue(orders=((n * UNITS // 3, UNITS // 3) for n in itertools.count()))
        parts = self.samples_of(lambda model: script(model, divide=True), thirds)
        self.assertEqual((sorted(parts), thirds.loops[0]["parts"]), (sorted(alone), 3))
        self.assertEqual(thirds.tokens, [9] * 6 + [6] * 3 + [9] * 6 + [6] * 3)

    def test_a_trainer_of_transformers_counts_the_steps_of_the_run(self) -> None:
        states = []

        def script(model: Any, divide: bool = False, **more: Any) -> None:
            sizes = {"per_device_train_batch_size": 3, "gradient_accumulation_steps": 3}
            arguments = transformers.TrainingArguments(**{**ARGUMENTS, **sizes, **more})
            trainer = transformers.Trainer(model, arguments, train_dataset=SAMPLES)
            estafette.attach(trainer, divide=divide)
            trainer.train()
            rate = trainer.lr_scheduler.get_last_lr()[0]
            states.append((trainer.state.global_step, trainer.state.epoch, rate))

        self.check_with_a_queue(script, [0.6, 0.5, 0.4, 0.3, 0.2, 0.1])
        self.assertEqual(set(states), {(6, 2, 0)})

        # Its own limit counts for each of the two workers, and this one takes nearly all steps.
        run = Queue(lambda step: step != 3)
        self.samples_of(lambda model: script(model, max_steps=4, save_steps=3), run)
        self.assertEqual((len(run.tokens), states[-1][0], states[-1][2]), (7, 4, 0))
        self.assertAlmostEqual(run.reports[-1]["rate"], 0.15)
        self.assertTrue(os.path.isdir("out/checkpoint-3"))

    def test_a_loop_with_accelerate_follows_the_run_and_ends_with_its_model(self) -> None:
        def script(model: Any, divide: bool = False) -> None:
            accelerator = accelerate.Accelerator(cpu=True, gradient_accumulation_steps=3)
            optimizer = torch.optim.SGD(model.parameters(), lr=0.6)
            rates = transformers.get_linear_schedule_with_warmup(optimizer, 0, 6)
            parts = accelerator.prepare(model, optimizer, loader(3), rates)
            model, optimizer, batches, rates = parts
            batches = estafette.attach(accelerator, batches, divide=divide)
            for _ in range(2):
                for batch in batches:
                    with accelerator.accumulate(model):
                        accelerator.backward(model(**batch).loss)
                        optimizer.step()
                        rates.step()
                        optimizer.zero_grad()
            if batches.worker.position >= 2:
                self.assertEqual(rates.get_last_lr(), [0])

        self.check_with_a_queue(script, [0.6, 0.5, 0.4, 0.3, 0.2, 0.1], own_steps=2)

    def test_a_trainer_of_lightning_ends_each_epoch_with_the_run(self) -> None:
        validated: list[int] = []

        def script(model: Any, divide: bool = False, data: Any = None) -> None:
            class Module(lightning.LightningModule):
                def __init__(self) -> None:
                    super().__init__()
                    self.inner = model

                def training_step(self, batch: Any) -> Any:
                    return self.inner(**batch).loss

                def validation_step(self, batch: Any) -> None:
                    validated.append(self.current_epoch)

                def configure_optimizers(self) -> Any:
                    optimizer = torch.optim.SGD(self.parameters(), lr=0.6)
                    return [optimizer], [torch.optim.lr_scheduler.StepLR(optimizer, 1, 0.5)]

            trainer = lightning.Trainer(
                max_epochs=2, accelerator="cpu", accumulate_grad_batches=3, logger=False,
                enable_checkpointing=False, enable_progress_bar=False, num_sanity_val_steps=0,
            )
            estafette.attach(trainer, divide=divide)
            trainer.fit(Module(), loader(3) if data is None else data, [0])

        self.check_with_a_queue(script, [0.6] * 3 + [0.3] * 3)
        self.assertEqual(validated, [0, 1, 0, 1, 1, 0, 1, 0, 1])

        class Stream(torch.utils.data.IterableDataset):  # type: ignore[type-arg]
            def __iter__(self) -> Any:
                return iter(SAMPLES)

        stream = torch.utils.data.DataLoader(Stream(), 3)
        seen = self.samples_of(lambda model: script(model, data=stream), Queue())
        self.assertEqual(seen, list(range(4, 28)) * 2)

    def test_a_trainer_of_transformers(self) -> None:
        def script(model: Any) -> None:
            arguments = transformers.TrainingArguments(**ARGUMENTS)
            trainer = transformers.Trainer(model, arguments, train_dataset=SAMPLES)
            estafette.attach(trainer)
            trainer.train()

        self.check(script)

    def test_a_trainer_whose_checkpoint_is_ahead_of_the_run_takes_its_other_steps(self) -> None:
        def script(model: Any, checkpoint: Any = None) -> None:
            arguments = transformers.TrainingArguments(**ARGUMENTS, save_steps=3)
            trainer = transformers.Trainer(model, arguments, train_dataset=SAMPLES)
            estafette.attach(trainer)
            trainer.train(checkpoint)

        whole = self.samples_of(script, Run(0))
        # The trainer begins its second epoch, while the run lacks a step of the first.
        resumed = self.samples_of(lambda model: script(model, "out/checkpoint-3"), Run(0, at=2))
        self.assertEqual(resumed, whole[8:20])

    def test_a_trainer_of_trl(self) -> None:
        tokenizer = transformers.AutoTokenizer.from_pretrained(TOKENIZER)

        def script(model: Any) -> None:
            trainer = trl.SFTTrainer(
                model, trl.SFTConfig(**ARGUMENTS, bf16=False, gradient_checkpointing=False),
                train_dataset=datasets.Dataset.from_dict({"input_ids": ROWS}),
                processing_class=tokenizer,
            )
            estafette.attach(trainer)
            trainer.train()

        self.check(script)

    def test_a_loop_with_accelerate(self) -> None:
        def script(model: Any) -> None:
            accelerator = accelerate.Accelerator(cpu=True, gradient_accumulation_steps=2)
            optimizer = torch.optim.SGD(model.parameters(), lr=0.1)
            model, optimizer, batches = accelerator.prepare(model, optimizer, loader())
            batches = estafette.attach(accelerator, batches)
            for _ in range(2):
                for batch in batches:
                    with accelerator.accumulate(model):
                        accelerator.backward(model(**batch).loss)
                        optimizer.step()
                        optimizer.zero_grad()

        self.check(script, schedule=False)

    def test_a_trainer_of_lightning(self) -> None:
        class Module(lightning.LightningModule):
            def __init__(self, model: Any) -> None:
                super().__init__()
                self.model = model

            def training_step(self, batch: Any) -> Any:
                return self.model(**batch).loss

            def configure_optimizers(self) -> Any:
                optimizer = torch.optim.SGD(self.parameters(), lr=0.1)
                steps = self.trainer.estimated_stepping_batches
                assert steps == 6
                scheduler = torch.optim.lr_scheduler.LinearLR(optimizer, 1, 0, steps)
                return [optimizer], [{"scheduler": scheduler, "interval": "step"}]

        def script(model: Any) -> None:
            trainer = lightning.Trainer(
                max_epochs=2, accumulate_grad_batches=2, accelerator="cpu", logger=False,
                enable_progress_bar=False, enable_model_summary=False,
            )
            estafette.attach(trainer)
            trainer.fit(Module(model), loader())

        self.check(script)

    def test_a_trainer_goes_on_in_a_stream(self) -> None:
        def script(model: Any) -> None:
            stream = datasets.Dataset.from_dict({"input_ids": ROWS, "labels": ROWS})
            trainer = transformers.Trainer(
                model, transformers.TrainingArguments(**ARGUMENTS, max_steps=6),
                train_dataset=stream.to_iterable_dataset().shuffle(seed=1),
            )
            estafette.attach(trainer)
            trainer.train()

        self.check(script)

    def test_what_cannot_work_is_refused(self) -> None:
        arguments = transformers.TrainingArguments(**ARGUMENTS)
        trainer = transformers.Trainer(llama(), arguments, train_dataset=SAMPLES)
        arguments.load_best_model_at_end = True
        with self.assertRaisesRegex(ValueError, "load_best_model_at_end"):
            estafette.attach(trainer)
        trainer.args = trl.GRPOConfig(output_dir="out", use_cpu=True, bf16=False)
        with self.assertRaisesRegex(ValueError, "repeats its batches"):
            estafette.attach(trainer)
        with self.assertRaisesRegex(TypeError, "estafette.join"):
            estafette.attach(llama())

    def files_of(self, model: Any) -> Path:
        folder = Path(tempfile.mkdtemp(dir="."))
        node = Worker(lambda node: (node.ask("save", folder=str(folder)), node.ask("step")))
        node.join(model).step()
        node.check()
        return folder

    def test_a_model_whose_state_dict_takes_no_options_is_described(self) -> None:
        from estafette import _files, _link, _replica

        model = llama()
        model.model.norm.requires_grad_(False)
        whole = model.state_dict()
        model.state_dict = lambda: whole
        alone = object.__new__(_link.Link)
        replica = _replica.Replica(model, False, False, None)
        _files.save(Path(), replica, alone, None, self.fail)
        self.assertEqual(list(load_file("frozen.safetensors")), ["model.norm.weight"])

    def test_frozen_tensors_are_saved_once(self) -> None:
        model = llama()
        model.get_input_embeddings().requires_grad_(False)
        frozen = load_file(self.files_of(torch.compile(model)) / "frozen.safetensors")
        self.assertEqual(list(frozen), ["model.embed_tokens.weight"])

    def test_an_adapters_tensors_get_the_names_that_peft_saves(self) -> None:
        for config in (
            peft.LoraConfig(use_dora=True, modules_to_save=["norm"]),
            peft.LoraConfig(target_modules=["embed_tokens", "q_proj"]),
            peft.IA3Config(),
        ):
            model = peft.get_peft_model(llama(), config)
            folder = self.files_of(model)
            names = list(json.loads((folder / "adapter_names.json").read_text()).values())
            if (folder / "frozen.safetensors").exists():
                names += load_file(folder / "frozen.safetensors")
            self.assertCountEqual(names, peft.get_peft_model_state_dict(model))

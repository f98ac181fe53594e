"""A user's script for test_pytorch.py: fine_tune.py LIBRARY MODEL EPOCHS [SECONDS_PER_BATCH]

It notes each sample that it trains on in seen-INDEX.txt, and saves its model to saved-INDEX.
With "-fsdp" after its name, the library shards the model.
"""

from __future__ import annotations

import os
import sys
import time
from types import SimpleNamespace
from typing import Any

import estafette
import torch
import transformers

library, base, epochs = sys.argv[1].removesuffix("-fsdp"), sys.argv[2], int(sys.argv[3])
is_sharded = sys.argv[1].endswith("-fsdp")
index = os.environ["ESTAFETTE_INDEX"]
saved = f"saved-{index}"
torch.manual_seed(0)
model: Any = transformers.AutoModelForCausalLM.from_pretrained(base)
tokenizer = transformers.AutoTokenizer.from_pretrained(base)
tokenizer.pad_token = tokenizer.unk_token
# 240 samples of 8 tokens, each of which begins with its number.
rows = [[i, *range(300, 307)] for i in range(10, 250)]
samples = [{"input_ids": torch.tensor(row), "labels": torch.tensor(row)} for row in rows]
loader: Any = torch.utils.data.DataLoader(samples, batch_size=2, shuffle=True)


def ready() -> None:
    open(f"seen-{index}.txt", "a").close()  # The other worker may take all batches.
    open(f"ready-{index}", "w").close()


def note(module: Any, inputs: Any) -> None:
    if module.training:
        while not os.path.exists(f"ready-{1 - int(index)}"):  # Or it might miss a short run.
            time.sleep(0.05)
        with open(f"seen-{index}.txt", "a") as file:
            print(*inputs[0][:, 0].tolist(), file=file)
        time.sleep(float(sys.argv[4]) if len(sys.argv) > 4 else 0)


model.get_input_embeddings().register_forward_pre_hook(note)
options: dict[str, Any] = dict(
    output_dir="out", per_device_train_batch_size=2, num_train_epochs=epochs, learning_rate=3e-3,
    report_to=[], use_cpu=True, disable_tqdm=True,
)


def allow_fsdp_on_cpus() -> None:
    """Accelerate shards only on accelerators, so gloo's ranks pass for one kind of them."""
    import accelerate.state

    accelerate.PartialState(cpu=True)
    kinds = dict(accelerate.DistributedType.__members__)
    accelerate.state.DistributedType = SimpleNamespace(**{**kinds, "MULTI_MLU": kinds["MULTI_CPU"]})


if is_sharded:
    allow_fsdp_on_cpus()
    options.update(fsdp=True, fsdp_config={"version": 2, "activation_checkpointing": True})

if library == "transformers":
    model.model.layers[0].requires_grad_(False)
    trainer: Any = transformers.Trainer(
        model, transformers.TrainingArguments(**options), train_dataset=samples,
        eval_dataset=samples[:4], processing_class=tokenizer,
    )
    estafette.attach(trainer)
    if is_sharded:
        trainer.evaluate()  # It shards the model, and leaves some of it gathered.
    ready()
    trainer.train()
    trainer.save_model(saved)
elif library == "trl":
    import datasets
    import peft
    import trl

    trainer = trl.SFTTrainer(
        model, trl.SFTConfig(**options, bf16=False, gradient_checkpointing=False),
        train_dataset=datasets.Dataset.from_dict({"input_ids": rows}), processing_class=tokenizer,
        peft_config=peft.LoraConfig(r=2, task_type="CAUSAL_LM", modules_to_save=["lm_head"]),
    )
    estafette.attach(trainer)
    ready()
    trainer.train()
    trainer.save_model(saved)
elif library == "accelerate":
    import accelerate

    fsdp = accelerate.FullyShardedDataParallelPlugin(fsdp_version=2) if is_sharded else None
    accelerator = accelerate.Accelerator(cpu=True, gradient_accumulation_steps=2, fsdp_plugin=fsdp)
    optimizer = torch.optim.AdamW(model.parameters(), lr=3e-3)
    model, optimizer, loader = accelerator.prepare(model, optimizer, loader)
    ready()
    loader = estafette.attach(accelerator, loader)
    model.train()
    for _ in range(epochs):
        for batch in loader:
            with accelerator.accumulate(model):
                accelerator.backward(model(**batch).loss)
                optimizer.step()
                optimizer.zero_grad()
    accelerator.save_model(model, saved)
elif library == "lightning":
    import lightning

    class Module(lightning.LightningModule):
        def __init__(self) -> None:
            super().__init__()
            self.inner = model.train()

        def training_step(self, batch: Any) -> Any:
            return self.inner(**batch).loss

        def configure_optimizers(self) -> Any:
            return torch.optim.AdamW(self.parameters(), lr=3e-3)

    trainer = lightning.Trainer(
        max_epochs=epochs, accelerator="cpu", logger=False, enable_checkpointing=False,
        enable_progress_bar=False, devices=int(os.environ.get("WORLD_SIZE", 1)),
    )
    estafette.attach(trainer)
    ready()
    trainer.fit(Module(), loader)
    model.save_pretrained(saved)
assert any(hasattr(parameter, "device_mesh") for parameter in model.parameters()) == is_sharded

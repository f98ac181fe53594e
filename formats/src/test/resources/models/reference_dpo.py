"""Writes stories260K/reference-dpo.json: the first steps of TRL's DPOTrainer."""

from __future__ import annotations

import json
import tempfile
from pathlib import Path
from typing import Any

import datasets
import peft
import torch
import transformers
import trl

MODEL = Path(__file__).parent / "stories260K"
PAIRS = [
    ("Lily saw a dog.", " She was happy and ran to it.", " She was sad."),
    ("Tom had a red ball.", " He played.", " He threw it away and went home to cry."),
    ("One day it rained.", " Ben jumped in the mud.", " Ben was angry."),
    ("The cat was hungry, so", " Mom gave it some fish.", " it sat."),
    ("Sue found a box.", " It had a toy in it!", " It was empty, and she was sad."),
    ("A bird sang.", " Everyone smiled.", " Nobody cared."),
]


class InOrder(trl.DPOTrainer):
    def _get_train_sampler(self, *_: Any) -> Any:
        return torch.utils.data.SequentialSampler(self.train_dataset)


def train(rate: float, adapters: peft.LoraConfig | None) -> InOrder:
    """Two epochs, with two pairs a step."""
    rows = [{"prompt": p, "chosen": c, "rejected": r} for p, c, r in PAIRS]
    trainer = InOrder(
        transformers.AutoModelForCausalLM.from_pretrained(MODEL, dtype=torch.float32),
        args=trl.DPOConfig(
            tempfile.mkdtemp(), per_device_train_batch_size=2, num_train_epochs=2, beta=0.1,
            learning_rate=rate, lr_scheduler_type="constant", max_grad_norm=1, logging_steps=1,
            use_cpu=True, bf16=False, save_strategy="no", report_to="none",
        ),
        train_dataset=datasets.Dataset.from_list(rows),
        processing_class=transformers.AutoTokenizer.from_pretrained(MODEL),
        peft_config=adapters,
    )
    for name, a in trainer.model.named_parameters():
        if "lora_A" in name:  # Values that the test can make too.
            a.data = (0.1 * torch.arange(a.numel()).double().square().sin()).float().view_as(a)
    trainer.train()
    return trainer


def steps(trainer: InOrder) -> dict[str, Any]:
    log = [line for line in trainer.state.log_history if "loss" in line]
    return {
        "rate": trainer.args.learning_rate,
        "losses": [line["loss"] for line in log],
        "gradient_norms": [line["grad_norm"] for line in log],
    }


def main() -> None:
    full = train(2e-4, None)
    lora = train(2e-3, peft.LoraConfig(r=4, lora_alpha=8, target_modules="all-linear"))
    sides = ("prompt", "chosen", "rejected")
    pairs = [{side: row[f"{side}_ids"] for side in sides} for row in full.train_dataset]
    result = {"trl": trl.__version__, "pairs": pairs, "full": steps(full), "lora": steps(lora)}
    (MODEL / "reference-dpo.json").write_text(json.dumps(result) + "\n")


if __name__ == "__main__":
    main()
